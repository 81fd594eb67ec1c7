// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

const (
	// fenceTimeout is how long a reachable instance may take to stop. It exceeds the limit of a clean shutdown.
	fenceTimeout = 5 * time.Minute
	// contactTimeout is how long an unreachable instance is waited for. A pod restarts in less time.
	contactTimeout = time.Minute
)

// choice is the instance to take out of service next. Without an instance, message says what prevents that, and
// without a reason there is nothing to do.
type choice struct {
	instance string
	reason   Reason
	message  string
}

// choose selects the instance to take out of service. Scale-in comes first, so that no volume is replaced only to be
// removed.
func (v View) choose() choice {
	var c choice
	switch {
	case v.SpecInvalid || v.Hibernate:
	case v.count() > v.target():
		c = v.chooseRemoval()
	default:
		c = v.chooseReplacement()
	}
	if why := v.waitBefore(c); c.instance != "" && v.State.Phase == Idle && why != "" {
		return choice{reason: c.reason, message: c.message + ": " + why}
	}
	return c
}

// waitBefore returns what a choice must wait for, or "". A re-clone of the primary waits as any replacement does,
// because its switchover could pass the point of no return of an upgrade.
func (v View) waitBefore(c choice) string {
	switch {
	case v.needsReclone(v.instance(c.instance)) && c.instance != v.Cluster.HA.Primary:
		return v.Waits.Reclone
	case c.reason == ReasonScalingIn:
		return v.Waits.ScaleIn
	}
	return v.Waits.Replacement
}

// others returns the instances, apart from one, that are not healthy, and whether enough healthy ones remain for the
// cluster to accept writes.
func (v View) others(list []planner.Instance, except string) (unhealthy []string, enough bool) {
	healthy := 0
	for _, i := range list {
		switch {
		case i.Name == except:
		case v.healthy(i):
			healthy++
		default:
			unhealthy = append(unhealthy, i.Name)
		}
	}
	return unhealthy, healthy >= v.requiredCopies()
}

// whyNeeded returns why an instance cannot be taken out of service now, or "". A member of the in-sync set leaves only
// while all remaining instances are healthy. Any other instance leaves unless writes may come to depend on it.
func (v View) whyNeeded(i planner.Instance, remaining []planner.Instance) string {
	unhealthy, enough := v.others(remaining, i.Name)
	inSync := hasName(v.Cluster.HA.InSync, i.Name)
	r, _ := live(i)
	switch {
	case len(unhealthy) > 0 && (inSync || !enough):
		return "waiting for " + strings.Join(unhealthy, ", ") + " to be running and in sync"
	case !enough:
		return fmt.Sprintf("waiting for %d other instances to be in sync", v.requiredCopies())
	case i.Name == v.Cluster.HA.Primary && !hasSuccessor(remaining, i):
		return "waiting for an instance that remains to get the MySQL version of " + i.Name
	case inSync && r.BackupLease && v.State.Instance != i.Name:
		return "waiting for the backup from " + i.Name + " to finish"
	}
	return ""
}

// hasSuccessor reports whether the primary role can move to an instance with the primary's version. An older one would
// take an upgrade back past its point of no return.
func hasSuccessor(remaining []planner.Instance, primary planner.Instance) bool {
	return slices.ContainsFunc(remaining, func(i planner.Instance) bool { return i.Name != primary.Name && !i.LastResort })
}

// evacuate takes the chosen instance out of service, or ends a step that is no longer wanted or safe.
func (v View) evacuate() Step {
	if surge := v.wantsSurge(); surge != v.State.Surge && v.State.Phase == Idle {
		state := v.State
		state.Surge = surge
		return store(state)
	}
	c := v.choose()
	phase := v.phaseFor(c.instance)
	if want := v.enter(phase, c.instance); phase != v.State.Phase || want.Instance != v.State.Instance ||
		phase == Idle && want.Replicas != v.State.Replicas {
		return store(want)
	}
	switch {
	case phase == Idle:
		return wait(c.reason, c.message)
	case phase == Evacuating:
		return wait(c.reason, c.message+": "+v.whyEvacuating())
	case c.reason == ReasonScalingIn:
		return v.beginRemoval(c)
	}
	return v.beginReplacement(c)
}

// phaseFor returns the phase in which an instance that is to be taken out of service belongs.
func (v View) phaseFor(name string) Phase {
	switch {
	case name == "":
		return Idle
	case v.listed(name) && !v.instance(name).Unbound:
		return Evacuating
	}
	return Fencing
}

func (v View) whyEvacuating() string {
	why := "waiting for it to leave the in-sync set"
	if v.State.Instance == v.Cluster.HA.Primary {
		why = "waiting for the switchover to another instance"
	}
	if v.elapsed() > fenceTimeout {
		why += "; this is overdue: see the Progressing condition for the cause, or revert the change"
	}
	return why
}

// inspect returns why the volume of an instance that is not in sync may hold data that no other instance has, or "" if
// it does not. final is false while a better answer can be expected.
func (v View) inspect(i planner.Instance) (why string, final bool) {
	r, reachable := live(i)
	switch {
	case !i.PVC || i.Unbound:
		return "", true
	case v.Volumes[i.Name].OnlyCopy != "":
		return v.Volumes[i.Name].OnlyCopy, true
	case !reachable:
		return "it is unreachable, so its data cannot be compared with the primary's", i.Silence > contactTimeout
	case r.State == planner.StateEmpty || r.State == planner.StateCloning:
		return "", true
	}
	if why := v.whyIrreplaceable(i); why != "" {
		return why, true
	}
	return v.compareWithPrimary(r)
}

// compareWithPrimary is inspect for the transactions in an instance's data.
func (v View) compareWithPrimary(r planner.Report) (why string, final bool) {
	overdue := v.elapsed() > fenceTimeout
	own, known := r.GTID.Get()
	if r.State != planner.StateFenced || !known {
		return "it has not stopped and reported its GTID set", overdue
	}
	primary, _ := live(v.instance(v.Cluster.HA.Primary))
	// The primary's report may be older than the instance's, so a difference counts only if it lasts.
	if theirs, _ := primary.GTID.Get(); !theirs.Executed.Contains(own.Held()) {
		return "it has transactions that the primary lacks", overdue
	}
	return "", true
}

// whyIrreplaceable returns what a reachable instance with data reports that only the user may discard, or "".
func (v View) whyIrreplaceable(i planner.Instance) string {
	r, _ := live(i)
	m, _ := r.Marker.Get()
	errant, _ := r.Errant.Get()
	switch {
	case r.State == planner.StateQuarantined || m.ClusterUID != v.Cluster.HA.ClusterUID:
		return "its volume is unusable or holds data of another cluster"
	case v.Cluster.HA.Keeps(member(i)):
		return "it may hold acknowledged writes whose loss was accepted (status.ha.kept)"
	case !errant.IsEmpty():
		return "it has errant transactions"
	}
	return ""
}
