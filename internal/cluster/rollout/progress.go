// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"
)

// Phase is the phase of an update. The values are those of status.rollout.phase.
type Phase string

// The phases.
const (
	PhasePending         Phase = "Pending"
	PhasePreflightFailed Phase = "PreflightFailed"
	PhaseCanary          Phase = "Canary"
	PhaseSoaking         Phase = "Soaking"
	PhaseUpdating        Phase = "Updating"
	PhaseComplete        Phase = "Complete"
	PhaseRollingBack     Phase = "RollingBack"
	PhaseRolledBack      Phase = "RolledBack"
)

// Wait is what an update waits for. The values are those of status.rollout.waitingFor.
type Wait string

// What an update waits for between two instances.
const (
	WaitPreflight    Wait = "Preflight"
	WaitRestart      Wait = "Restart"
	WaitWindow       Wait = "Window"
	WaitFleet        Wait = "Fleet"
	WaitCluster      Wait = "Cluster"
	WaitOperation    Wait = "Operation"
	WaitPrerequisite Wait = "Prerequisite"
	WaitPromotion    Wait = "Promotion"
)

// The steps of the instance that is being updated.
const (
	WaitSwitchover Wait = "Switchover"
	// WaitCatchUp is WaitSwitchover while the replicas' backlog is what it waits for. Commits are delayed meanwhile.
	WaitCatchUp  Wait = "CatchUp"
	WaitPod      Wait = "Pod"
	WaitApply    Wait = "Apply"
	WaitInstance Wait = "Instance"
	WaitSoak     Wait = "Soak"
)

// Progress is the stored state of an update. The API type RolloutStatus documents the fields.
type Progress struct {
	Revision, LastGood, Failed string
	Failure, Warning           string
	Phase                      Phase
	RestartRequest             string
	Requested                  bool
	RestartPods                []string
	Pending                    []string
	Manager                    ManagerUpdate
	WayBack                    WayBack
	Current
}

// Current is the current step of an update.
type Current struct {
	WaitingFor        Wait
	Message           string
	Stalled           bool
	Instance, PodUID  string
	Deadline, SoakEnd time.Time
}

// AwaitsSwitchover reports whether the primary role must move from the current instance.
func (c Current) AwaitsSwitchover() bool {
	return c.WaitingFor == WaitSwitchover || c.WaitingFor == WaitCatchUp
}

// Goal returns the revision that the instances are being moved to.
func (p Progress) Goal() string {
	if p.Failed != "" {
		return p.LastGood
	}
	return p.Revision
}

// Equal reports whether two states are the same.
func (p Progress) Equal(o Progress) bool {
	names := func(p Progress) []string {
		return []string{p.Revision, p.LastGood, p.Failed, p.Failure, p.Warning, string(p.Phase), p.RestartRequest}
	}
	return slices.Equal(names(p), names(o)) && p.Requested == o.Requested && p.inUTC() == o.inUTC() &&
		slices.Equal(p.RestartPods, o.RestartPods) && slices.Equal(p.Pending, o.Pending) && p.Manager.equal(o.Manager) &&
		p.WayBack.inUTC() == o.WayBack.inUTC()
}

func (c Current) inUTC() Current {
	c.Deadline, c.SoakEnd = c.Deadline.UTC(), c.SoakEnd.UTC()
	return c
}

// needsUpdate reports whether an instance has a pod that is not at the goal, or that must be recreated anyway.
func (p Progress) needsUpdate(i Instance) bool {
	return i.Pod.Exists && (i.Pod.Revision != i.InPlaceOf(p.Goal()) || i.Pod.Applying || p.mustRecreate(i.Pod))
}

// mustRecreate reports whether a pod must be recreated whatever its revision.
func (p Progress) mustRecreate(pod Pod) bool {
	return slices.Contains(p.RestartPods, pod.UID) || slices.Contains(p.Manager.Pods, pod.UID)
}

// isProven reports whether any pod may be created with the goal.
func (p Progress) isProven() bool { return p.Goal() == p.LastGood || p.Phase == PhaseUpdating }

// isUrgent reports whether the update ignores the maintenance window.
func (p Progress) isUrgent() bool { return p.Requested || p.Phase == PhaseRollingBack }

// AwaitsPreflight reports whether the first instance has yet to be released. In the mode Manual that happens once:
// a check that failed while the user restarts the primary would give its new pod the old version.
func (p Progress) AwaitsPreflight() bool {
	return (p.Phase == PhasePending || p.Phase == PhasePreflightFailed) && p.Failed == "" && p.WaitingFor != WaitRestart
}

// isOnTrial reports whether the canary is being updated or is soaking.
func (p Progress) isOnTrial() bool { return p.Phase == PhaseCanary || p.Phase == PhaseSoaking }

// isAtRest reports whether the last update has ended.
func (p Progress) isAtRest() bool { return p.Phase == PhaseComplete || p.Phase == PhaseRolledBack }

// waiting returns the state in which no instance is being updated. An interrupted soak starts again.
func (p Progress) waiting(what Wait, message string) Progress {
	p.Current = Current{WaitingFor: what, Message: message}
	if p.Phase == PhaseSoaking {
		p.Phase = PhaseCanary
	}
	return p
}

// suspended returns the state while the instances are stopped. A change that is not checked yet keeps waiting for its
// preflight, because read replicas take any other wait to mean that it has passed.
func (p Progress) suspended(u Update) Progress {
	if p.Phase == PhasePending && u.Checks.PreflightPending != "" {
		return p.waiting(WaitPreflight, u.Stopped)
	}
	return p.waiting(WaitOperation, u.Stopped)
}

// released ends the step of the current instance, so that the next one is selected.
func (p Progress) released() Progress { return p.waiting("", "selecting the next instance") }

// at moves the current instance to another step.
func (p Progress) at(step Wait, message string) Progress {
	p.WaitingFor, p.Message, p.Stalled = step, message, false
	return p
}

// failing starts the rollback. If there is no other revision or instance manager to return to, the update stalls
// until the instance recovers or the spec changes.
func (p Progress) failing(cause string) Progress {
	if p.Goal() == p.LastGood && !p.Manager.advances() {
		p.Stalled, p.Message = true, cause
		return p
	}
	if p.Manager.advances() {
		p.Manager.Failure = cause
	}
	if p.Goal() != p.LastGood {
		p.Failed, p.Failure = p.Revision, cause
	}
	p.Phase, p.Requested, p.RestartPods = PhaseRollingBack, false, nil
	return p.released()
}
