// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
)

// Update is the part of a View that concerns rolling updates.
type Update struct {
	// Target is the revision that read replicas should run.
	Target string
	// TemplateReady is true if a pod that is recreated now gets that revision.
	TemplateReady bool
	// MayBegin is true if all members are healthy and none is being disrupted.
	MayBegin bool
	// MayRestart is false outside the maintenance window.
	MayRestart bool
	// Timeout is how long the update of one read replica may keep other pods waiting.
	Timeout time.Duration
}

// Rollout is the state of the members' rolling update, from which the order of updates follows.
type Rollout struct {
	rollout.Progress
	// PrimaryIsCanary is true if the image is being changed automatically in a cluster with one member. The read
	// replicas then go first, because they must not be older than their source.
	PrimaryIsCanary bool
	// Replicas is status.readReplicas.
	Replicas []mysqlv1.ReadReplicaStatus
}

// Target returns the revision that read replicas should run: the goal once a canary has proven it, and the last good
// one until then.
func (r Rollout) Target() string {
	begun := r.WaitingFor == rollout.WaitOperation || r.Phase != rollout.PhasePending ||
		slices.ContainsFunc(r.Replicas, func(s mysqlv1.ReadReplicaStatus) bool { return s.Revision == r.Goal() })
	if r.Phase == rollout.PhaseUpdating || r.PrimaryIsCanary && begun {
		return r.Goal()
	}
	return r.LastGood
}

// Precedes reports whether a read replica should be updated before the next member. Those that do not work are not
// waited for, so they cannot stall the update of the members.
func (r Rollout) Precedes() bool {
	due := r.Phase == rollout.PhaseUpdating || r.PrimaryIsCanary && r.Phase == rollout.PhasePending
	outdated := func(s mysqlv1.ReadReplicaStatus) bool { return works(s) && s.Revision != r.Goal() }
	return due && slices.ContainsFunc(r.Replicas, outdated) && failedOn(r.Replicas, r.Goal()) == ""
}

// Updating names the read replica that is being updated, or returns "". No other pod may be disrupted meanwhile.
func Updating(stored []mysqlv1.ReadReplicaStatus, now time.Time) string {
	for _, s := range stored {
		if isWithin(s, mysqlv1.ReadReplicaUpdating, now) {
			return s.Name
		}
	}
	return ""
}

func works(s mysqlv1.ReadReplicaStatus) bool {
	return s.State == mysqlv1.ReadReplicaServing || s.State == mysqlv1.ReadReplicaCatchingUp
}

func isDown(s mysqlv1.ReadReplicaStatus) bool {
	return s.State == mysqlv1.ReadReplicaPending || s.State == mysqlv1.ReadReplicaUnreachable
}

// failedOn names a read replica that has a revision and does not run. The revision may be the cause, so no working
// read replica gets it.
func failedOn(all []mysqlv1.ReadReplicaStatus, revision string) string {
	for _, s := range all {
		if s.Revision == revision && isDown(s) {
			return s.Name
		}
	}
	return ""
}

func (p Pod) isLive() bool { return p.Exists && !p.Terminating }

func (v View) isOutdated(r Replica) bool {
	return r.Pod.isLive() && (r.Pod.Revision != v.Update.Target || r.Pod.Applying || r.Pod.OldManager)
}

// update continues the update of one read replica, or begins the next.
func (v View) update(decisions []Decision) {
	busy := false
	for i := range decisions {
		d := &decisions[i]
		switch r := v.replica(d.Name); {
		case d.State == mysqlv1.ReadReplicaDraining:
		case d.State == mysqlv1.ReadReplicaRemoving:
			busy = busy || r.Pod.isLive()
		case v.Update.TemplateReady && v.isStuck(r, *d):
			d.Action, busy = ActionDeletePod, true
		case isWithin(r.Stored, mysqlv1.ReadReplicaUpdating, v.Now):
			busy = v.continueUpdate(r, d) || busy
		}
	}
	if !busy {
		v.beginNext(decisions)
	}
}

// beginNext recreates the pod of a crash-looping read replica, or if there is none begins to update a working one. The
// former waits only for other read replicas, because it would lose its clients within moments anyway.
func (v View) beginNext(decisions []Decision) {
	at := slices.IndexFunc(decisions, v.needsRepair)
	switch {
	case at < 0 && v.Update.MayBegin:
		v.beginUpdate(decisions)
	case at >= 0 && v.Update.TemplateReady && !slices.ContainsFunc(decisions, v.isRestarting):
		decisions[at] = v.replica(decisions[at].Name).in(mysqlv1.ReadReplicaPending, "it is crash-looping, and is updated first").
			with(ActionDeletePod)
	}
}

// needsRepair reports whether an outdated read replica is crash-looping, and is not being cloned or removed.
func (v View) needsRepair(d Decision) bool {
	r := v.replica(d.Name)
	return r.Pod.CrashLooping && v.isOutdated(r) && (works(d.ReadReplicaStatus) || isDown(d.ReadReplicaStatus))
}

// isRestarting reports whether a read replica is getting a new pod, which has neither started nor failed yet.
func (v View) isRestarting(d Decision) bool {
	r := v.replica(d.Name)
	return d.State == mysqlv1.ReadReplicaPending && r.Blocker == "" && !v.isOutdated(r) && r.Pod.Failure == "" && !r.Pod.CrashLooping
}

// isStuck reports whether an outdated read replica cannot work with its current revision. It serves nothing, so its pod
// is recreated without waiting for its turn.
func (v View) isStuck(r Replica, d Decision) bool {
	down := r.Report != nil && (r.Report.Down || r.Report.Empty)
	return v.isOutdated(r) && !d.Serving && (r.Pod.Failure != "" || down || v.isOlderThanPrimary(r))
}

// beginUpdate selects the working read replica with the highest ordinal. It only changes the state; the action follows
// from the stored state, because storing it is what excludes the update of a member.
func (v View) beginUpdate(decisions []Decision) {
	failed := failedOn(Plan{Decisions: decisions}.Statuses(), v.Update.Target)
	for i := range slices.Backward(decisions) {
		d := &decisions[i]
		switch r := v.replica(d.Name); {
		case !works(d.ReadReplicaStatus) || !v.isOutdated(r) || r.Report == nil || r.Report.Donating:
		case failed != "":
			d.Message = "its update waits for " + failed + " to start"
		case !r.Pod.Online && !v.Update.MayRestart:
			d.Message = "its restart waits for the maintenance window"
		default:
			d.State, d.Message, d.Deadline = mysqlv1.ReadReplicaUpdating, "", v.after(v.Update.Timeout)
			return
		}
	}
}

// continueUpdate reports whether the update of a read replica is still in progress.
func (v View) continueUpdate(r Replica, d *Decision) bool {
	online := v.staysOnline(r)
	switch {
	case !v.isOutdated(r):
		if d.Serving || r.Pod.Failure != "" {
			return false
		}
	case online:
		d.Action = ActionApply
	case !v.Update.MayRestart:
		return false
	case v.Update.TemplateReady:
		d.Action, d.Serving = ActionDeletePod, false
	}
	d.State, d.Deadline = mysqlv1.ReadReplicaUpdating, r.Stored.Deadline
	if r.Advancing && (online || !v.isOutdated(r)) {
		v.extend(d, v.Update.Timeout)
	}
	return true
}

// staysOnline reports whether a change is applied without a restart. It gives way to one at half of the timeout.
func (v View) staysOnline(r Replica) bool {
	return r.Pod.Online && !r.Pod.CrashLooping && r.Stored.Deadline.Sub(v.Now) > v.Update.Timeout/2
}

// extend keeps the deadline about limit ahead. It renews it in steps, because each renewal is a write.
func (v View) extend(d *Decision, limit time.Duration) {
	if d.Deadline.Sub(v.Now) < limit-limit/4 {
		d.Deadline = v.after(limit)
	}
}

// FlushesFirst reports whether a decision deletes a pod whose mysqld should write its dirty pages beforehand.
func (d Decision) FlushesFirst() bool {
	return d.Action == ActionDeletePod && d.State == mysqlv1.ReadReplicaUpdating
}

// WhileFlushing returns what replaces such a decision for as long as the flush makes progress.
func (v View) WhileFlushing(d Decision) Decision {
	limit := v.Update.Timeout
	if v.replica(d.Name).Pod.Online {
		limit = limit/2 - time.Second // more would resume the online change that has timed out
	}
	d.Action, d.Message = ActionNone, "flushing its dirty pages before the restart"
	v.extend(&d, limit)
	return d
}
