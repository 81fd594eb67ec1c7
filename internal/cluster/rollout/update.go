// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"time"
)

// Update is the part of a View that concerns rolling updates. With the zero value, none is made.
type Update struct {
	// Now has whole seconds, as the stored times do.
	Now time.Time
	// Desired is the revision of the spec.
	Desired string
	// Template is the revision in the StatefulSet's pod template, or empty until its controller has observed it.
	Template string
	// TemplateError is why the API server rejected the pod template.
	TemplateError string
	Progress      Progress
	Strategy      Strategy
	Checks        Checks
	// ManagerImage is the operator's image if the cluster is updated automatically after an operator upgrade.
	ManagerImage string
	// Superseding is the revision of the primary if new pods could not use its data with the last good revision.
	Superseding string
	// WayBack is the state of the way back to store, and Returning is true while the spec asks to take it.
	WayBack   WayBack
	Returning bool
	// Healthy is true if the planner has nothing to do.
	Healthy bool
	// SwitchoverWait is why the planner does not begin the update's switchover, or empty.
	SwitchoverWait string
	// AwaitsBacklog is true if slower writers would end that wait.
	AwaitsBacklog bool
	// Busy names another voluntary disruption that is in progress. No restart begins meanwhile.
	Busy string
	// MayRepair exempts a failing instance from Busy.
	MayRepair bool
	// Stopped names an operation that stops all instances. The current step is abandoned.
	Stopped string
	// Refusal is why other operations do not allow the pending restart request.
	Refusal string
	// Restoring is true while an in-place restore recreates the pods. They must have the version of the restore Job.
	Restoring bool
}

// Strategy is spec.updateStrategy with its defaults.
type Strategy struct {
	Manual, Supervised bool
	Soak, Timeout      time.Duration
	// WindowOpens is the start of the next maintenance window. It is zero if restarts are allowed now.
	WindowOpens time.Time
}

// Checks holds what is known about the change from the last good revision to the desired one.
type Checks struct {
	// PreflightPending describes a check that has not finished, and PreflightFailed one that rejects the change.
	PreflightPending, PreflightFailed string
	// Gate describes a prerequisite that must be met immediately before the first instance is updated.
	Gate string
	// Impossible describes why the update cannot go on, and must be rolled back.
	Impossible string
	// Warning describes what may break applications but does not hold the update. It is nil if that was not checked.
	Warning *string
	// Replica is the first updated replica that has not passed its check, or the zero value.
	Replica ReplicaCheck
}

// ReplicaCheck is the state of a check that an updated replica must pass before the update goes on.
type ReplicaCheck struct {
	Instance string
	// Pending describes a check that has not finished, and Failed one that requires a rollback.
	Pending, Failed string
	// Running is true while the instance works through its tables, each of which has a timeout of its own.
	Running bool
}

// TemplateRevision returns the revision that new pods must get. The StatefulSet has one template for all pods, so an
// unproven revision or an earlier series is in it only while the pod that needs it, and no other, is being recreated.
func TemplateRevision(v View) string { return v.templateOwner().InPlaceOf(commonRevision(v)) }

func commonRevision(v View) string {
	p := v.Update.Progress
	switch {
	case p.LastGood == "":
		return v.Update.Desired
	case v.Update.Restoring:
		return p.LastGood
	case p.isProven(), p.WaitingFor == WaitRestart:
		return p.Goal()
	case p.WaitingFor != WaitPod || v.isRecreatingOther(p.Instance):
		return p.LastGood
	}
	if pod := v.instance(p.Instance).Pod; !pod.Exists || pod.UID == p.PodUID {
		return p.Goal()
	}
	return p.LastGood
}

// nextUpdate returns the next step of the rolling update. A step that acts follows only from stored progress.
func nextUpdate(v View) Step {
	if v.Update.Desired == "" || v.SpecInvalid {
		return Step{}
	}
	stored := v.Update.Progress
	p, step := trackManager(v, trackWayBack(v, track(v))), Step{}
	if p.Equal(stored) && p.LastGood != "" {
		p, step = advance(v.withoutAwaitingMemory(), p)
	}
	if stored.Manager.advances() && p.Manager.Failure != "" {
		p.Manager.Pods = updatedPods(v, stored.Manager)
	}
	if p.Pending = pendingNames(v, p); !p.Equal(stored) {
		return Step{Action: ActionStore, Progress: &p}
	}
	return step
}

// track records what has changed outside the update: the spec, a request, the first primary, a point of no return.
func track(v View) Progress {
	p := v.Update.Progress
	switch primary := v.instance(v.Primary); {
	case p.Revision != v.Update.Desired:
		p = retarget(v, p)
	case p.LastGood == "" && hasStarted(primary):
		p = recordFirst(v, p, primary.Pod)
	case v.Update.Superseding == p.Revision && p.Revision != p.LastGood:
		p = commit(p)
	case v.Update.Superseding != "" && v.Update.Superseding != p.LastGood:
		p.LastGood = v.Update.Superseding
	case v.Request.All && v.Request.ID != p.RestartRequest && restartAllRefusal(v) == "":
		p = acceptRestartAll(v, p)
	}
	return p
}

// hasStarted reports whether the first primary has proven its revision. One that waits for a clone is not Ready.
func hasStarted(primary Instance) bool { return primary.Pod.Ready || primary.AwaitsClone }

// recordFirst records the primary's revision as the last good one. If the status that described it was lost, the spec
// may be one that was rolled back, so it is not applied until the user asks for that.
func recordFirst(v View, p Progress, primary Pod) Progress {
	switch {
	case primary.Recorded:
		p.LastGood = primary.Revision
	case primary.Revision == "" || primary.Revision == p.Revision || v.Request.All:
		p.LastGood = p.Revision
	default:
		p.Phase = PhasePending
		return p.waiting(WaitRestart, "the last good revision is unknown, so the spec could not be rolled back; "+
			"revert it, or apply it with kubectl mysql restart")
	}
	p.Phase, p.Current = PhaseComplete, Current{}
	return p
}

// commit passes the point of no return. A failover to an upgraded replica can do that in the middle of a rollback.
func commit(p Progress) Progress {
	if p.LastGood = p.Revision; p.Failed == "" {
		return p
	}
	p.Failed, p.Failure, p.Phase = "", "", PhaseUpdating
	return p.released()
}

// retarget starts the update to a new revision. If the primary already serves with the previous one, that becomes the
// last good revision, because returning to an older one would be a second, unproven change.
func retarget(v View, p Progress) Progress {
	next := Progress{Revision: v.Update.Desired, LastGood: p.LastGood, RestartRequest: p.RestartRequest, WayBack: p.WayBack}
	if p.LastGood == "" {
		return next
	}
	if primary := v.instance(v.Primary); primary.Pod.Ready && !p.needsUpdate(primary) && !p.isOnTrial() {
		next.LastGood = p.Goal()
	}
	if p.Requested {
		next.Requested, next.RestartPods = true, p.RestartPods
	}
	// A manager that is on trial must still be able to fail, and the rollback of one must finish.
	if next.Phase = PhasePending; p.isOnTrial() || p.Manager.Failure != "" {
		next.Manager = p.Manager
	}
	return next
}

// advance continues the step of the current instance, or selects the next instance.
func advance(v View, p Progress) (Progress, Step) {
	switch {
	case v.Update.Stopped != "" && p.isAtRest():
		return p, Step{}
	case v.Update.Stopped != "":
		return p.suspended(v.Update), Step{}
	case v.Update.Returning:
		return awaitReturn(v, p), Step{}
	case v.Update.Checks.Impossible != "" && p.Goal() != p.LastGood:
		return p.failing(v.Update.Checks.Impossible), Step{}
	}
	return continueStep(v, p, v.instance(p.Instance))
}

func continueStep(v View, p Progress, i Instance) (Progress, Step) {
	switch {
	case i.Name == "":
		return choose(v, p), Step{}
	case p.AwaitsSwitchover():
		return awaitSwitchover(v, p, i), Step{}
	case p.WaitingFor == WaitPod:
		return replacePod(v, p, i)
	case p.WaitingFor == WaitApply:
		return applyOnline(v, p, i)
	}
	return verify(v, p, i), Step{}
}

// pendingNames returns the instances that need an update or are being updated.
func pendingNames(v View, p Progress) []string {
	var names []string
	for _, i := range v.Instances {
		if p.needsUpdate(i) || i.Name == p.Instance && p.WaitingFor != WaitSoak {
			names = append(names, i.Name)
		}
	}
	return names
}
