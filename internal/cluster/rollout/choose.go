// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"strings"
	"time"
)

// choose finishes the update, begins the step of the next instance, or records what that has to wait for.
func choose(v View, p Progress) Progress {
	todo := v.matching(p.needsUpdate)
	if len(todo) == 0 && (p.isProven() || v.isManual(p) && len(v.matching(isHealthy)) == len(v.Instances)) {
		return finish(p)
	}
	p = noteWarning(reopen(p), v.Update.Checks)
	if held, is := hold(v, p); is {
		return held
	}
	i, found := candidate(v, p, todo)
	if !found {
		return p.waiting(WaitCluster, "waiting for the pods to be created")
	}
	if what, message := blocker(v, p, i); what != "" {
		return p.waiting(what, message)
	}
	if what, message := lastBlocker(v, p, i); what != "" {
		return p.waiting(what, message)
	}
	return begin(v, p, i)
}

func finish(p Progress) Progress {
	p.LastGood, p.Phase, p.Current = p.Goal(), PhaseComplete, Current{}
	p.Requested, p.RestartPods, p.Manager = false, nil, p.Manager.ended()
	if p.Failed != "" {
		p.Phase = PhaseRolledBack
	}
	return p
}

// reopen returns the phase in which to continue. A finished update continues if a pod turns up with another revision.
func reopen(p Progress) Progress {
	switch p.Phase { //nolint:exhaustive // the other phases continue as they are
	case PhaseComplete, PhasePreflightFailed:
		p.Phase = PhasePending
	case PhaseRolledBack:
		p.Phase = PhaseRollingBack
	}
	return p
}

// noteWarning stores the warning of the checks. It stays when they are no longer made.
func noteWarning(p Progress, checks Checks) Progress {
	if checks.Warning != nil {
		p.Warning = *checks.Warning
	}
	return p
}

// hold applies the waits that concern the revision as a whole: its preflight and the mode Manual.
func hold(v View, p Progress) (Progress, bool) {
	checks := v.Update.Checks
	switch {
	case p.Phase == PhasePending && checks.PreflightFailed != "":
		p.Phase = PhasePreflightFailed
		return p.waiting(WaitPreflight, checks.PreflightFailed), true
	case p.Phase == PhasePending && checks.PreflightPending != "":
		return p.waiting(WaitPreflight, checks.PreflightPending), true
	case v.isManual(p):
		p.Phase = PhasePending
		message := "waiting for the restarted instances to be Ready and in sync"
		if names := pendingNames(v, p); len(names) > 0 {
			message = "updateStrategy.mode is Manual; restart required to apply the change: " + strings.Join(names, ", ")
		}
		return p.waiting(WaitRestart, message), true
	}
	return p, false
}

// isManual reports whether the user restarts the instances. A rollback is always automatic.
func (v View) isManual(p Progress) bool {
	return v.Update.Strategy.Manual && !p.Requested && p.Failed == "" && p.Phase != PhaseRollingBack
}

// candidate returns the next instance: a broken one, then one that needs only to be verified, then the replicas from
// the highest ordinal down, one that stays behind, and the primary last.
func candidate(v View, p Progress, todo []Instance) (Instance, bool) {
	order := v.matching(func(i Instance) bool { return needsRepair(v, p, i) })
	order = append(order, v.matching(func(i Instance) bool { return needsVerification(v, p, i) })...)
	for _, i := range slices.Backward(todo) {
		if i.Name != v.Primary && !i.staysBehind() {
			order = append(order, i)
		}
	}
	order = append(order, v.matching(func(i Instance) bool { return i.staysBehind() && p.needsUpdate(i) })...)
	if order = append(order, todo...); len(order) == 0 {
		return Instance{}, false
	}
	return order[0], true
}

// needsVerification reports whether an instance has the goal but has yet to prove it: as the canary, or in its check.
func needsVerification(v View, p Progress, i Instance) bool {
	unproven := p.Phase == PhaseCanary || !p.isProven() || i.Name == v.Update.Checks.Replica.Instance
	return unproven && i.Pod.Exists && !i.Pod.Terminating && !p.needsUpdate(i) && !i.staysBehind()
}

// begin starts the step of an instance.
func begin(v View, p Progress, i Instance) Progress {
	if p.Phase == PhasePending {
		p.Phase = PhaseCanary
		if p.isProven() && !p.Requested && !p.Manager.advances() {
			p.Phase = PhaseUpdating // a return to the last good revision needs no canary
		}
	}
	p.Current = Current{Instance: i.Name, PodUID: i.Pod.UID, Deadline: v.after(v.Update.Strategy.Timeout)}
	switch {
	case i.Pod.Exists && !p.needsUpdate(i):
		return p.at(WaitInstance, awaitingMessage(i))
	case isOnline(v, p, i):
		return p.at(WaitApply, "updating "+i.Name+" without a restart")
	case needsSwitchover(v, p, i):
		p.Deadline = v.after(switchoverRetry)
		return p.at(WaitSwitchover, "moving the primary role from "+i.Name+" to an updated replica")
	}
	return p.at(WaitPod, "restarting "+i.Name)
}

// blocker returns what keeps an instance from being updated now, or nothing.
func blocker(v View, p Progress, i Instance) (what Wait, message string) {
	switch {
	case i.Pod.Exists && !p.needsUpdate(i):
		return "", "" // it is only verified
	case awaitsOperation(v, p, i):
		return WaitOperation, v.Update.Busy
	case isOnline(v, p, i) && p.Phase == PhaseRollingBack:
		return "", "" // the failed change may be why the cluster is not healthy
	case isOnline(v, p, i):
		return healthBlocker(v, p, i)
	}
	if what, message = podBlocker(v, p, i); what != "" || needsRepair(v, p, i) {
		return what, message
	}
	if what, message = policyBlocker(v, p, i); what != "" {
		return what, message
	}
	return healthBlocker(v, p, i)
}

func awaitsOperation(v View, p Progress, i Instance) bool {
	return v.Update.Busy != "" && !isAbandoned(v, p, i) && (!v.Update.MayRepair || !needsRepair(v, p, i))
}

// podBlocker applies to every deletion of a pod.
func podBlocker(v View, p Progress, i Instance) (what Wait, message string) {
	switch {
	case i.Pod.Terminating || v.isRecreatingOther(i.Name):
		return WaitCluster, "waiting for a pod that is being recreated"
	case i.PVCTerminating && !mayDiscardData(v, p, i):
		return WaitCluster, "the PVC of " + i.Name + " is being deleted and would be removed with its pod; " +
			"to re-clone the instance, restart it with kubectl mysql restart"
	}
	return "", ""
}

// mayDiscardData reports whether a pod may be deleted together with its PVC. That is how a replica is rolled back when
// the last good version cannot read its data.
func mayDiscardData(v View, p Progress, i Instance) bool {
	return p.Phase == PhaseRollingBack && i.Name != v.Primary && isHealthy(v.instance(v.Primary))
}

// policyBlocker applies to the restart of an instance that works. While writes wait for a clone, waiting for the window
// would prolong the outage, and no replica could be promoted.
func policyBlocker(v View, p Progress, i Instance) (what Wait, message string) {
	strategy := v.Update.Strategy
	if v.instance(v.Primary).AwaitsClone {
		strategy = Strategy{}
	}
	urgent := p.isUrgent() || i.Ahead
	donors := v.matching(func(o Instance) bool { return o.Donating })
	supervised := i.Name == v.Primary && strategy.Supervised
	switch {
	case supervised && len(v.Instances) > 1:
		return WaitPromotion, "updateStrategy.primary is Supervised; to update " + i.Name +
			", promote a replica with kubectl mysql promote, which gives the primary the new MySQL version"
	case supervised && !urgent:
		return WaitPromotion, "updateStrategy.primary is Supervised; to update " + i.Name +
			", restart the cluster with kubectl mysql restart"
	case !urgent && !strategy.WindowOpens.IsZero():
		return WaitWindow, "the restart of " + i.Name + " waits for the maintenance window at " +
			strategy.WindowOpens.UTC().Format(time.RFC3339)
	case len(donors) > 0:
		return WaitOperation, "waiting for a backup or a clone that reads from " + donors[0].Name
	}
	return "", ""
}

// healthBlocker lets an update advance only in a healthy cluster. A replica is rolled back even if the planner is busy,
// because that replica may be the cause.
func healthBlocker(v View, p Progress, i Instance) (what Wait, message string) {
	if others := v.unreliableOthers(i.Name); len(others) > 0 {
		return WaitCluster, awaitingMessage(others[0])
	}
	if !v.Update.Healthy && (p.Phase != PhaseRollingBack || i.Name == v.Primary) {
		return WaitCluster, "waiting for the cluster to be healthy"
	}
	return "", ""
}

func awaitingMessage(i Instance) string { return "waiting for " + i.Name + " to be Ready and in sync" }
