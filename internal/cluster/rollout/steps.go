// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// switchoverRetry is how long a switchover may be outstanding before the update is reported as stalled.
const switchoverRetry = 5 * time.Minute

// awaitSwitchover waits for the planner to move the primary role. The planner is not Healthy meanwhile, so only the
// other conditions are checked again.
func awaitSwitchover(v View, p Progress, i Instance) Progress {
	v.Update.Healthy = true
	if what, _ := blocker(v, p, i); what != "" || !p.needsUpdate(i) || !needsSwitchover(v, p, i) || v.isManual(p) {
		return p.released()
	}
	return reportSwitchover(v, p, i)
}

func reportSwitchover(v View, p Progress, i Instance) Progress {
	overdue := v.isOverdue(p)
	if overdue {
		p.Stalled, p.Deadline = true, v.after(switchoverRetry)
	}
	// Without a wait nothing changes, because a status write during the switchover would prolong it.
	switch wait := v.Update.SwitchoverWait; {
	case wait != "":
		p.WaitingFor, p.Message = WaitSwitchover, "waiting to move the primary role from "+i.Name+": "+wait
		if v.Update.AwaitsBacklog {
			p.WaitingFor = WaitCatchUp
		}
	case overdue:
		p.WaitingFor = WaitSwitchover
		p.Message = "the primary role could not be moved from " + i.Name + "; kubectl mysql why gives the cause"
	}
	return p
}

// replacePod deletes an instance's pod once the template has the goal, and waits for the new pod.
func replacePod(v View, p Progress, i Instance) (Progress, Step) {
	switch {
	case v.Update.TemplateError != "":
		return p.failing("the pod template was rejected: " + v.Update.TemplateError), Step{}
	case !i.Pod.Exists || i.Pod.UID != p.PodUID || i.Pod.Terminating:
		return awaitPod(v, p, i), Step{}
	}
	if what, _ := blocker(v, p, i); what != "" || needsSwitchover(v, p, i) || v.isManual(p) {
		return p.released(), Step{}
	}
	if v.isOverdue(p) {
		p.Stalled = true
		p.Message = "the pod of " + i.Name + " could not be deleted yet; check the StatefulSet and the operator's log"
	}
	if v.Update.Template != i.InPlaceOf(p.Goal()) || p.Manager.awaitsTemplate(i.Pod) {
		return p, Step{}
	}
	return p, Step{Action: ActionUpdate, Instance: i.Name, Reason: ReasonUpdate}
}

// awaitPod waits for the StatefulSet controller to replace a deleted pod.
func awaitPod(v View, p Progress, i Instance) Progress {
	// A pod that was missing before the step began has had no attempt with the new template yet.
	tried := p.PodUID != "" || v.isOverdue(p)
	switch {
	case !i.Pod.Exists && tried && i.PodAge >= creationGrace:
		return p.failing("the pod of " + i.Name + " was not created; the events of the StatefulSet give the cause")
	case !i.Pod.Exists:
	case i.Pod.UID != p.PodUID && p.needsUpdate(i):
		return p.released() // it was created while the template was withdrawn for the sake of another pod
	case i.Pod.UID != p.PodUID:
		p.Deadline = v.after(v.Update.Strategy.Timeout)
		return p.at(WaitInstance, awaitingMessage(i))
	case !isTerminating(i):
		p.Stalled, p.Message = true, "the pod of "+i.Name+" does not finish terminating; check its node"
	}
	return p
}

// verify waits until an updated instance is healthy, and until a canary has stayed so.
func verify(v View, p Progress, i Instance) Progress {
	switch cause := failureOf(i); {
	case !i.Pod.Exists || i.Pod.Terminating && !i.Pod.Evicted || p.needsUpdate(i):
		return p.released()
	case cause != "":
		return p.failing(i.Name + ": " + cause)
	case !isWorking(i):
		return awaitHealth(v, p, i)
	case i.Name == v.Update.Checks.Replica.Instance:
		return awaitCheck(v, p, v.Update.Checks.Replica)
	}
	return soak(v, p, i)
}

// checkExtension is shorter than the time for which an instance reports a failed check. Otherwise a check that fails
// and starts again would never time out.
const checkExtension = time.Minute

// awaitCheck waits for the check of a healthy replica. The check has a timeout of its own, because the first start of
// a new version may have used up most of the instance's.
func awaitCheck(v View, p Progress, check ReplicaCheck) Progress {
	switch timeout := v.Update.Strategy.Timeout; {
	case check.Failed != "":
		return p.failing(check.Failed)
	case p.WaitingFor != WaitPreflight:
		p.Deadline = v.after(timeout)
	case check.Running:
		p = v.extend(p, checkExtension)
	case v.isOverdue(p):
		return p.failing(fmt.Sprintf("the check of %s did not finish within %s: %s", check.Instance, timeout, check.Pending))
	}
	return p.at(WaitPreflight, check.Pending)
}

// soak ends the step of a healthy instance, or for a canary waits until it has stayed healthy.
func soak(v View, p Progress, i Instance) Progress {
	switch {
	case i.staysBehind():
		return p.released()
	case p.Phase == PhaseCanary:
		strategy := v.Update.Strategy
		if p.SoakEnd.IsZero() { // only once, so that a canary that keeps dropping out times out
			p.Deadline = v.after(strategy.Soak + strategy.Timeout)
		}
		p.Phase, p.SoakEnd = PhaseSoaking, v.after(strategy.Soak)
	case p.Phase != PhaseSoaking:
		return p.released()
	case !v.Update.Now.Before(p.SoakEnd):
		p.Phase = PhaseUpdating
		return p.released()
	case p.WaitingFor == WaitPreflight: // the check replaced the deadline, which must outlast the soak
		p.Deadline = p.SoakEnd.Add(v.Update.Strategy.Timeout)
	}
	return p.at(WaitSoak, i.Name+" is updated and must stay healthy until "+p.SoakEnd.UTC().Format(time.RFC3339))
}

// awaitHealth waits for an updated instance that has not failed. It does not time out while it is being cloned, while
// it recovers or catches up, or while it has no primary to replicate from.
func awaitHealth(v View, p Progress, i Instance) Progress {
	unavailable := !v.instance(v.Primary).Pod.Ready && i.Reachable
	switch {
	case unavailable && slices.ContainsFunc(v.Instances, func(o Instance) bool { return needsRepair(v, p, o) }):
		return p.released() // it may need the other broken instances to become Ready
	case p.Phase == PhaseSoaking:
		p.Phase = PhaseCanary
		return p.at(WaitInstance, awaitingMessage(i))
	case p.Stalled:
	case i.Cloning, i.Advancing, unavailable && i.Name != v.Primary:
		return v.extend(p, v.Update.Strategy.Timeout)
	case v.isOverdue(p):
		return p.failing(fmt.Sprintf("%s was not Ready and in sync within %s: %s",
			i.Name, v.Update.Strategy.Timeout, cmp.Or(i.PodFailure, i.Problem, "it reported no error")))
	}
	return p
}

// applyOnline changes a running instance, and waits for the result.
func applyOnline(v View, p Progress, i Instance) (Progress, Step) {
	switch {
	case !i.Pod.Exists || i.Pod.Terminating || i.Pod.UID != p.PodUID:
		return p.released(), Step{}
	case !p.needsUpdate(i):
		return p.at(WaitInstance, awaitingMessage(i)), Step{}
	case crashedFromChange(v, i):
		return AfterOnline(p, OnlineResult{State: OnlineFailed, Message: i.Crash}), Step{}
	case !isOnline(v, p, i):
		return p.released(), Step{}
	case !i.Pod.Applying:
	case i.Advancing:
		p = v.extend(p, v.Update.Strategy.Timeout)
	case v.isOverdue(p):
		message := fmt.Sprintf("the change was not applied within %s", v.Update.Strategy.Timeout)
		return AfterOnline(p, OnlineResult{State: OnlineFailed, Message: message}), Step{}
	}
	return p, Step{Action: ActionApply, Instance: i.Name, Reason: ReasonUpdate}
}

// crashedFromChange reports whether mysqld has exited during an online change. A replica that had crashed before gets
// the change in a new pod instead; otherwise the memory that it lacks would be rolled back before it has arrived.
func crashedFromChange(v View, i Instance) bool {
	return i.Crash != "" && i.Pod.Applying && !isDispensable(v, i)
}

// OnlineState is the state of a change that is applied without a restart.
type OnlineState int

const (
	// OnlineInProgress means that the attempt must be repeated.
	OnlineInProgress OnlineState = iota
	// OnlineDone means that the instance runs the revision.
	OnlineDone
	// OnlineNeedsRestart means that the instance must be restarted to get the revision.
	OnlineNeedsRestart
	// OnlineFailed means that the instance rejected the revision.
	OnlineFailed
)

// OnlineResult is the result of an ActionApply.
type OnlineResult struct {
	State OnlineState
	// Message is the cause of a failure.
	Message string
}

// AfterOnline returns the progress after an ActionApply. An instance that cannot return to the last good revision
// online is restarted with it.
func AfterOnline(p Progress, result OnlineResult) Progress {
	switch {
	case result.State == OnlineFailed && p.Goal() != p.LastGood:
		return p.failing(p.Instance + ": " + result.Message)
	case result.State == OnlineFailed, result.State == OnlineNeedsRestart:
		p.RestartPods = append(slices.Clone(p.RestartPods), p.PodUID)
		return p.released()
	}
	return p
}
