// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"
)

const (
	// StuckAfter is how long after its grace period a terminating pod still blocks other restarts. A pod on a failed
	// node never finishes terminating, and would otherwise keep a corrected spec from fixing the other pods.
	StuckAfter = time.Minute
	// FailureGrace is how long a pod that has been Ready may be down before it is recreated. The kubelet's container
	// restarts fix most failures within this time.
	FailureGrace = 5 * time.Minute
	// contactGrace is how long a running pod that has never been Ready may be unreachable before it is recreated.
	contactGrace = time.Minute
)

// nextRecreate selects the first pod that recreating would help. This is how a corrected spec reaches broken pods.
func nextRecreate(v View) Step {
	p := v.Update.Progress
	if v.SpecInvalid || p.WaitingFor == WaitPod || slices.ContainsFunc(v.Instances, isTerminating) {
		return Step{}
	}
	for _, i := range v.Instances {
		switch {
		case !mayRecreate(v, i):
		case isStranded(v, i):
			return Step{Action: ActionRecreate, Instance: i.Name, Reason: ReasonNodeNotReady}
		case mayReplaceMisplaced(v, i):
			return Step{Action: ActionRecreate, Instance: i.Name, Reason: ReasonWayBack}
		case isOutdated(v, i) && cannotStart(v, i):
			return Step{Action: ActionRecreate, Instance: i.Name, Reason: ReasonCannotStart}
		}
	}
	return Step{}
}

// mayRecreate is false if the data would be deleted with the pod. Only the user can decide that the other copies are
// enough.
func mayRecreate(v View, i Instance) bool {
	return i.Pod.Exists && !i.Pod.Terminating && (!v.Bootstrapped || !i.PVCTerminating)
}

// isOutdated reports whether a new pod would be newer. A canary differs from the template too, but is ahead of it.
func isOutdated(v View, i Instance) bool {
	p := v.Update.Progress
	return i.Pod.Outdated && (p.isProven() || v.Update.Returning || i.Pod.Revision != i.InPlaceOf(p.Revision))
}

// isTerminating reports whether an instance's pod is terminating and is still expected to finish.
func isTerminating(i Instance) bool { return i.Pod.Terminating && i.Pod.PastGracePeriod < StuckAfter }

// cannotStart reports whether a pod is not serving and is not expected to recover.
func cannotStart(v View, i Instance) bool {
	switch {
	case i.Pod.Ready:
		return false
	case i.Pod.WasReady:
		return failsPersistently(v, i)
	case i.Pod.Failing:
		return true
	}
	return !i.ReportsReady && !isProgressing(i)
}

// failsPersistently reports whether a pod has been failing for FailureGrace, while no pod with the current template is
// failing. Otherwise an unattended crash could spread a bad pending change to one instance after another.
func failsPersistently(v View, i Instance) bool {
	templateFails := slices.ContainsFunc(v.Instances, func(o Instance) bool { return o.Pod.Failing && !o.Pod.Outdated })
	return !templateFails && i.Pod.Failing && i.Pod.NotReadyFor >= FailureGrace
}

// isProgressing reports whether an instance is doing work that a new pod would have to repeat; a clone or a crash
// recovery can take hours. A running pod that has not reported yet counts for contactGrace, because a newly upgraded
// operator sees all pods as outdated before it has connected to them.
func isProgressing(i Instance) bool {
	if !i.Reachable {
		return i.Pod.Running && i.LastContactAge < contactGrace
	}
	return i.Working
}

// isStranded reports whether a pod is useless on its NotReady node: it is down, or it is unreachable and not in sync.
// Pods tolerate such nodes so that Kubernetes does not evict instances that still serve (see resources.tolerations).
// Without this rule, a broken one would stay there until the node is repaired.
func isStranded(v View, i Instance) bool {
	if i.Pod.NodeNotReadyFor < FailureGrace || mayBeLastCandidate(v, i) {
		return false
	}
	if i.Pod.ContainerRunning {
		return !i.InSync && i.LastContactAge >= FailureGrace
	}
	return i.Pod.NotReadyFor >= FailureGrace
}

// mayBeLastCandidate reports whether an instance may have to replace an unreachable primary. If its container was
// killed before syncing the volume, its relay log cannot be trusted in a new pod, and no instance could be promoted
// (ADR 0032). That does not apply to a pod whose container never ran.
func mayBeLastCandidate(v View, i Instance) bool {
	return i.Pod.ContainerStarted && v.Primary != "" && i.Name != v.Primary && !v.instance(v.Primary).Reachable
}
