// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

const (
	// closeTimeout bounds the wait for the primary to close and for the archive. Stopping without them loses nothing: it
	// is a full outage, and the binlogs stay on the volumes.
	closeTimeout = 90 * time.Second
	// stopTimeout is how long waking waits for the old pods. It exceeds their grace period.
	stopTimeout = 6 * time.Minute
	// assembleTimeout is how long the planner is held back for members that have not started.
	assembleTimeout = 2 * time.Minute
	// wakeTimeout is how long a primary may take to open before failover works as usual.
	wakeTimeout = 3 * time.Minute
	// maxGTIDSetLength is the CRD's limit for closedGTIDSet.
	maxGTIDSetLength = 65536
)

// beginHibernation starts to stop the cluster, unless that could lose data.
func (v View) beginHibernation() Step {
	why := v.whyNoHibernation()
	switch {
	case why != "" && (v.State.Phase != Idle || v.enter(Idle, "").Replicas != v.State.Replicas):
		return store(v.enter(Idle, ""))
	case why != "":
		return wait(ReasonHibernationBlocked, why)
	case !v.Cluster.HA.Bootstrapped:
		return store(v.enter(Stopping, ""))
	}
	return store(v.enter(Closing, ""))
}

func (v View) whyNoHibernation() string {
	var terminating []string
	for _, i := range v.Cluster.Instances {
		if i.Pod && v.Volumes[i.Name].Terminating {
			terminating = append(terminating, i.Name)
		}
	}
	switch {
	case v.SpecInvalid:
		return "the spec is invalid; see the UpToDate condition"
	case v.Waits.Hibernation != "":
		return v.Waits.Hibernation
	case len(terminating) > 0:
		return "PVC deletion is pending for " + strings.Join(terminating, ", ") +
			", so stopping the pods would delete data; restart these instances one at a time first"
	}
	return ""
}

func (v View) hibernation() Step {
	switch {
	case v.State.Phase == Waking:
		return v.wake()
	case v.State.Phase == Stopping:
		return v.stop()
	case !v.Hibernate:
		// The new revision makes the primary refuse a late command to close, and gives the replicas the new addresses.
		return v.commit(v.enter(Waking, ""))
	case v.State.Phase == Closing:
		return v.closePrimary()
	}
	return wait(ReasonHibernated, "the pods are stopped and the PVCs are retained; set spec.hibernate to false to start them")
}

// closePrimary waits until no commit is in flight and the archive has the last one.
func (v View) closePrimary() Step {
	executed, closed := v.closedSet()
	switch {
	case v.whyNoHibernation() != "":
		return v.commit(v.enter(Waking, ""))
	case v.elapsed() > closeTimeout || closed && !v.ArchivePending:
		return store(v.enter(Stopping, ""))
	case !closed:
		return wait(ReasonHibernating, "closing the primary to writes")
	case (!v.State.Closed || v.State.ClosedGTIDs != executed) && len(executed) <= maxGTIDSetLength:
		state := v.State
		state.Closed, state.ClosedGTIDs = true, executed
		return store(state)
	}
	return wait(ReasonHibernating, "waiting for the last binlogs to be archived")
}

// FlushesFirst reports whether a step stops pods whose instances should write their dirty pages beforehand.
func (v View) FlushesFirst(step Step) bool {
	return v.State.Phase == Closing && step.Action == ActionStore && step.State.Phase == Stopping
}

// WhileFlushing returns what replaces such a step for as long as a flush makes progress.
func WhileFlushing() Step {
	return wait(ReasonHibernating, "flushing dirty pages before the pods stop")
}

// closedSet returns the executed set of the primary once it has closed on a drain order.
func (v View) closedSet() (executed string, closed bool) {
	r, _ := live(v.instance(v.Cluster.HA.Primary))
	m, _ := r.Marker.Get()
	s, _ := r.Server.Get()
	sets, known := r.GTID.Get()
	return sets.Executed.String(), known && m.Drain && !m.Open && s.Closed
}

// stop waits for the pods. Waking waits for them too, or it would take terminating instances for started ones.
func (v View) stop() Step {
	var pods []string
	for _, i := range v.Cluster.Instances {
		if i.Pod {
			pods = append(pods, i.Name)
		}
	}
	message := "waiting for pods to stop: " + strings.Join(pods, ", ")
	switch overdue := v.elapsed() > stopTimeout; {
	case len(pods) == 0:
		return store(v.enter(Hibernated, ""))
	case overdue && !v.Hibernate:
		return v.commit(v.enter(Waking, ""))
	case overdue:
		message += "; this is overdue: check their nodes"
	}
	return wait(ReasonHibernating, message)
}

func (v View) wake() Step {
	if v.SitePending {
		return wait(ReasonWaking, "waiting for the site to become a standby")
	}
	if v.serving() || v.elapsed() > wakeTimeout || !v.Cluster.HA.Bootstrapped || v.Hibernate {
		return store(v.enter(Idle, ""))
	}
	if starting := v.starting(); len(starting) > 0 {
		return wait(ReasonWaking, "waiting for instances to start: "+strings.Join(starting, ", "))
	}
	return wait(ReasonWaking, "waiting for "+v.Cluster.HA.Primary+" to accept writes")
}

// starting returns the members of the in-sync set that are not back yet. The primary is back when it reports, because
// it starts mysqld only on the planner's order.
func (v View) starting() []string {
	var names []string
	pending := []planner.State{planner.StateOffline, planner.StateStarting, planner.StateDown}
	for _, m := range v.Cluster.HA.InSync {
		r, reachable := live(v.instance(m.Name))
		if !reachable || m.Name != v.Cluster.HA.Primary && slices.Contains(pending, r.State) {
			names = append(names, m.Name)
		}
	}
	return names
}

// HoldsPlanner reports whether the planner must not run. It would take the stopped or starting instances for failed
// ones, elect another primary and shrink the in-sync set.
func (v View) HoldsPlanner() bool {
	assembling := v.State.Phase == Waking && v.Cluster.HA.Bootstrapped && v.elapsed() <= assembleTimeout
	return v.State.Stopped() || assembling && len(v.starting()) > 0
}

// withStartupGrace gives the primary time to start and the replicas time to connect to it.
func withStartupGrace(v planner.View) planner.View {
	v.Spec.FailoverDelay = max(v.Spec.FailoverDelay, wakeTimeout)
	v.Instances = slices.Clone(v.Instances)
	for n, i := range v.Instances {
		r, _ := i.Report.Get()
		if s, running := r.Server.Get(); running {
			s.ReceiverDown = 0
			r.Server = planner.Of(s)
			v.Instances[n].Report = planner.Of(r)
		}
	}
	return v
}
