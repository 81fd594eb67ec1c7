// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// Next decides on all read replicas of a cluster.
func Next(v View) Plan {
	var plan Plan
	desired := v.desired()
	for ordinal, r := range v.Replicas {
		switch {
		case ordinal < desired:
			plan.Decisions = append(plan.Decisions, v.keep(r))
		case r.Pod.Exists || r.PVC && r.Retained == "":
			plan.Decisions = append(plan.Decisions, v.remove(r))
		}
	}
	if v.Stopped == "" {
		plan.Pods = v.pods(desired, plan.Decisions)
		v.assignDonor(plan.Decisions)
		v.update(plan.Decisions)
	}
	return plan
}

// raceWindow is how far apart two pods can be created and scheduled and still compete for the same room on a node.
const raceWindow = 15 * time.Second

// desired gives up read replicas while a member cannot be scheduled: one that may have taken the member's place while
// the member's pod was being recreated, those above it, and those without data if each pod needs its own node.
func (v View) desired() int {
	n := v.Desired
	if at := slices.IndexFunc(v.Replicas, v.displacedMember); at >= 0 {
		n = min(n, at)
	}
	for v.MemberNeedsNode && n > 0 && v.Replicas[n-1].lacksData() {
		n--
	}
	return n
}

func (v View) displacedMember(r Replica) bool {
	return slices.ContainsFunc(v.Unschedulable, func(created time.Time) bool { return r.Pod.ScheduledAt.Sub(created).Abs() < raceWindow })
}

func (r Replica) lacksData() bool {
	removed := r.Stored.State == mysqlv1.ReadReplicaRemoving || r.Retained != "" && r.Stored.State == ""
	return !r.PVC || removed || r.Report != nil && !r.Report.Initialized
}

// WhyRetained returns why the PVC must outlive the read replica, or "". It must be stored on the PVC while the pod
// runs, because there is no report any more when the PVC is due for deletion.
func (r Replica) WhyRetained() string {
	switch {
	case r.Report == nil:
		return r.Retained
	case r.Report.OnlyCopy == "" && r.Report.Errant:
		return "it has errant transactions"
	}
	return r.Report.OnlyCopy
}

// pods returns the replica count of the StatefulSet. It is lowered by one pod at a time.
func (v View) pods(desired int, decisions []Decision) int32 {
	var n, highest int32
	for ordinal, r := range v.Replicas {
		count := int32(ordinal) + 1
		if r.Pod.Exists {
			highest = count
		}
		if ordinal < desired && (r.Pod.Exists || r.Blocker == "") {
			n = count
		}
	}
	for _, d := range decisions {
		if highest > n && d.Name == v.Replicas[highest-1].Name && d.State == mysqlv1.ReadReplicaRemoving {
			return highest - 1
		}
	}
	return max(n, highest)
}

func (v View) replica(name string) Replica {
	for _, r := range v.Replicas {
		if r.Name == name {
			return r
		}
	}
	return Replica{}
}

func (r Replica) in(state mysqlv1.ReadReplicaState, message string) Decision {
	return Decision{
		Name: r.Name, State: state, Message: message, Revision: r.Pod.Revision,
	}
}

func (d Decision) with(action Action) Decision {
	d.Action = action
	return d
}

// whileOpen adds an action that deletes data. Without a writable primary, that data could be the last copy.
func (v View) whileOpen(d Decision, action Action) Decision {
	if v.Open {
		d.Action = action
	}
	return d
}

// after returns a deadline in whole seconds, as it is stored.
func (v View) after(d time.Duration) *metav1.Time {
	return new(metav1.NewTime(v.Now.Add(d).Truncate(time.Second).Add(time.Second)))
}

// isWithin reports whether the stored state is the given one and its deadline has not passed.
func isWithin(stored mysqlv1.ReadReplicaStatus, state mysqlv1.ReadReplicaState, now time.Time) bool {
	return stored.State == state && stored.Deadline != nil && now.Before(stored.Deadline.Time)
}

// remove drains a read replica that is not desired any more, and then deletes it.
func (v View) remove(r Replica) Decision {
	d := r.in(mysqlv1.ReadReplicaDraining, "gets no new connections, and is removed at the deadline")
	switch {
	case r.Pod.Exists && isWithin(r.Stored, mysqlv1.ReadReplicaDraining, v.Now):
		d.Deadline = r.Stored.Deadline
		return d
	case r.Pod.Exists && (r.Pod.Selected || r.Stored.Serving):
		d.Deadline = v.after(v.Drain)
		return d
	case r.Pod.Exists:
		return r.in(mysqlv1.ReadReplicaRemoving, "waiting for its pod to stop")
	case r.PVCTerminating:
		return r.in(mysqlv1.ReadReplicaRemoving, "waiting for its PVC to be deleted")
	}
	return v.whileOpen(r.in(mysqlv1.ReadReplicaRemoving, "its PVC is deleted while the primary accepts writes"), ActionDeletePVC)
}

// keep decides on a desired read replica.
func (v View) keep(r Replica) Decision {
	switch {
	case v.Stopped != "":
		return r.in(mysqlv1.ReadReplicaStopped, v.Stopped)
	case !r.Pod.Exists:
		d := r.in(mysqlv1.ReadReplicaPending, cmp.Or(r.Blocker, "waiting for the StatefulSet to create its pod"))
		if r.Blocker == "" && !r.PVC {
			d.Action = ActionCreatePVC
		}
		return d
	case r.Pod.Terminating:
		return r.in(mysqlv1.ReadReplicaPending, "its pod is terminating")
	case r.PVCTerminating && r.Pod.Scheduled:
		// Kubernetes keeps the PVC for as long as the pod exists.
		return v.whileOpen(r.in(mysqlv1.ReadReplicaPending, "its PVC is being replaced"), ActionDeletePod)
	case r.Report == nil:
		return v.unreachable(r)
	}
	return v.reported(r)
}

// unreachable keeps a read replica in the -ro Service for maxLag. After that, its data may be older than the limit.
func (v View) unreachable(r Replica) Decision {
	switch {
	case r.Pod.Selected && r.Silence <= v.MaxLag:
		d := r.in(mysqlv1.ReadReplicaServing, "")
		d.Serving = true
		return d
	case r.Pod.Failure != "" || r.Stored.State == mysqlv1.ReadReplicaPending || r.Stored.State == mysqlv1.ReadReplicaUpdating:
		return r.in(mysqlv1.ReadReplicaPending, cmp.Or(r.Pod.Failure, "waiting for its pod to start"))
	}
	return r.in(mysqlv1.ReadReplicaUnreachable, "the operator cannot reach its instance manager")
}

// reported decides on a read replica whose manager reports.
func (v View) reported(r Replica) Decision {
	report := r.Report
	switch {
	case report.Cloning:
		return r.in(mysqlv1.ReadReplicaCloning, "")
	case report.Unusable != "":
		return v.replaceVolume(r)
	case report.Empty:
		return v.awaitClone(r)
	case report.mismatched():
		return v.changeVersion(r)
	case report.Errant && v.KeepErrant:
		return r.in(mysqlv1.ReadReplicaDiverged, "it has transactions that the primary lacks, and errantPolicy is Manual; "+
			"delete its PVC to re-clone it")
	case report.Errant:
		return r.in(mysqlv1.ReadReplicaDiverged, "it has transactions that the primary lacks").with(ActionClone)
	case report.Broken != "":
		return r.in(mysqlv1.ReadReplicaDiverged, "it cannot replicate: "+report.Broken).with(ActionClone)
	case report.Repair:
		return r.in(mysqlv1.ReadReplicaDiverged, report.Differs).with(ActionClone)
	}
	return v.follow(r)
}

// replaceVolume deletes an unusable PVC, unless only the user may discard what it holds.
func (v View) replaceVolume(r Replica) Decision {
	d := r.in(mysqlv1.ReadReplicaDiverged, r.Report.Unusable)
	if r.Report.OnlyCopy != "" {
		d.Message += "; it needs a new PVC, but " + r.Report.OnlyCopy + "; copy what you need, and delete the files or the PVC"
		return d
	}
	d.Message += "; it is re-cloned onto a new PVC"
	return v.whileOpen(d, ActionDeletePVC)
}

// mismatched reports whether mysqld refuses to start on the data.
func (r *Report) mismatched() bool {
	return r.Initialized && r.Server.Major != 0 && r.Data.Major != 0 && !r.Server.Opens(r.Data)
}

// changeVersion upgrades the data, or discards it after a rollback.
func (v View) changeVersion(r Replica) Decision {
	d := r.in(mysqlv1.ReadReplicaPending, fmt.Sprintf("its data belongs to MySQL %s, and its image contains %s", r.Report.Data, r.Report.Server))
	switch {
	case r.Pod.Revision != v.Update.Target:
		return d // its pod is recreated first
	case r.Report.Server.Upgrades(r.Report.Data):
		return v.whileOpen(d, ActionUpgrade)
	}
	return v.whileOpen(d, ActionDiscard)
}

// isOlderThanPrimary reports whether a read replica has an earlier series. MySQL does not support such a replica.
func (v View) isOlderThanPrimary(r Replica) bool {
	if r.Report == nil || r.Report.Server.Major == 0 {
		return false
	}
	own, primary := r.Report.Server, v.Primary.Version
	return own.Series() != primary.Series() && own.Compare(primary) < 0
}

// follow points a read replica with usable data at the primary.
func (v View) follow(r Replica) Decision {
	d, source := v.traffic(r), v.Primary.Name
	if v.isOlderThanPrimary(r) {
		d, source = r.in(mysqlv1.ReadReplicaPending, "it does not replicate until it is upgraded to the primary's series"), ""
	}
	if v.Open && r.Report.Initialized && (!r.Report.Ordered || r.Report.Source != source) {
		d.Action, d.From = ActionFollow, source
	}
	return d
}

// traffic decides whether a read replica serves. One that has left the -ro Service returns at half of maxLag, as a
// member does. Without this hysteresis it would flap at the limit.
func (v View) traffic(r Replica) Decision {
	report, limit := r.Report, v.MaxLag
	// One that joins must be known to replicate from the current primary; otherwise its lag means nothing.
	current := r.Pod.Selected || v.Open && report.Source == v.Primary.Name
	if !r.Pod.Selected {
		limit /= 2
	}
	switch {
	case report.Differs != "":
		return r.in(mysqlv1.ReadReplicaDiverged, report.Differs)
	case !report.Ready:
		return r.in(mysqlv1.ReadReplicaPending, cmp.Or(report.Why, "waiting for mysqld to start and connect to the primary"))
	case !current || report.Lag < 0 || report.Lag > limit:
		// The message omits the current lag, which would cause a status write every second.
		why := fmt.Sprintf("will serve reads when it is less than %s behind the primary", v.MaxLag/2)
		if report.LagCause != "" {
			why = "lagging because it " + report.LagCause + "; " + why
		}
		return r.in(mysqlv1.ReadReplicaCatchingUp, why)
	}
	d := r.in(mysqlv1.ReadReplicaServing, "")
	d.Serving = true
	return d
}
