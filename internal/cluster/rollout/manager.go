// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"time"
)

// ManagerUpdate is the stored state of the update that follows an operator upgrade (ADR 0072). The zero value means
// that there is none. The API type OperatorUpgradeStatus documents the fields.
type ManagerUpdate struct {
	Image, Previous, Failure string
	// Pods is separate from Progress.RestartPods, which an earlier operator would restart in all clusters at once.
	Pods []string
	// AdmittedUntil and StoppedBy are decided by internal/cluster/rollout/fleet.
	AdmittedUntil time.Time
	StoppedBy     string
}

func (m ManagerUpdate) equal(o ManagerUpdate) bool {
	return m.Image == o.Image && m.Previous == o.Previous && m.Failure == o.Failure && slices.Equal(m.Pods, o.Pods) &&
		m.AdmittedUntil.Equal(o.AdmittedUntil) && m.StoppedBy == o.StoppedBy
}

// advances reports whether the instances are being moved to the new manager.
func (m ManagerUpdate) advances() bool { return m.Image != "" && m.Failure == "" }

// changesOnlyManager is false once the spec has been changed too. That change does not wait for other clusters.
func (p Progress) changesOnlyManager() bool { return p.Manager.advances() && p.Goal() == p.LastGood }

// reverts reports whether a pod must return to the previous manager.
func (m ManagerUpdate) reverts(pod Pod) bool {
	return m.Failure != "" && slices.Contains(m.Pods, pod.UID)
}

// ended returns what outlasts the update. A failure does, because it keeps the new manager from all pods.
func (m ManagerUpdate) ended() ManagerUpdate {
	if m.Failure == "" {
		return ManagerUpdate{}
	}
	return ManagerUpdate{Image: m.Image, Previous: m.Previous, Failure: m.Failure}
}

// awaitsTemplate reports whether a pod would be recreated with the manager that it is meant to lose.
func (m ManagerUpdate) awaitsTemplate(pod Pod) bool {
	return !pod.Outdated && (m.reverts(pod) || m.advances() && pod.ManagerImage == m.Previous)
}

// trackManager begins the update if no other is unfinished, and abandons it if the operator has changed again or the
// cluster has opted out.
func trackManager(v View, p Progress) Progress {
	switch m := p.Manager; {
	case m.Image != "" && m.Image != v.Update.ManagerImage:
		p.Manager = ManagerUpdate{}
		if len(m.Pods) > 0 && !p.Requested {
			return p.released()
		}
	case m.Image == "" && p.Phase == PhaseComplete && v.Update.Template == p.Revision:
		if p.Manager = newManagerUpdate(v); p.Manager.advances() {
			p.Phase = PhasePending
		}
	}
	return p
}

// newManagerUpdate returns the update for the pods of another operator, or the zero value. A pod must also be outdated,
// or an admission webhook that rewrites image names would cause endless restarts.
func newManagerUpdate(v View) ManagerUpdate {
	var m ManagerUpdate
	image := v.Update.ManagerImage
	for _, i := range v.Instances {
		if image == "" || !i.Pod.Outdated || i.Pod.ManagerImage == image {
			continue
		}
		if m.Previous == "" || i.Name == v.Primary {
			m.Previous = i.Pod.ManagerImage
		}
		m.Image, m.Pods = image, append(m.Pods, i.Pod.UID)
	}
	return m
}

// requestedManagerUpdate returns the state after a request to restart all instances, which is how a failure is retried.
func requestedManagerUpdate(p Progress) ManagerUpdate {
	if p.Manager.Image == "" || p.Revision != p.LastGood {
		return ManagerUpdate{}
	}
	return ManagerUpdate{Image: p.Manager.Image, Previous: p.Manager.Previous, Pods: p.RestartPods}
}

// updatedPods returns the UIDs of the pods that have the new manager.
func updatedPods(v View, m ManagerUpdate) (uids []string) {
	for _, i := range v.Instances {
		if i.Pod.Exists && !slices.Contains(m.Pods, i.Pod.UID) {
			uids = append(uids, i.Pod.UID)
		}
	}
	return uids
}

// lastBlocker returns what an instance waits for when nothing in its cluster is in the way. The fleet comes last, so
// that only a cluster that can begin at once asks to be admitted.
func lastBlocker(v View, p Progress, i Instance) (what Wait, message string) {
	switch m := p.Manager; {
	case p.Phase == PhasePending && v.Update.Checks.Gate != "":
		return WaitPrerequisite, v.Update.Checks.Gate
	case !p.changesOnlyManager() || p.Requested || !p.needsUpdate(i):
	case m.StoppedBy != "":
		return WaitFleet, "the restart after the operator upgrade is stopped, because it was rolled back in MySQLCluster " +
			m.StoppedBy + "; follow the UpToDate condition of that cluster, or restart this one with kubectl mysql restart"
	case !v.Update.Now.Before(m.AdmittedUntil):
		return WaitFleet, "the restart after the operator upgrade waits for other clusters to finish theirs; " +
			"to begin now, run kubectl mysql restart"
	}
	return "", ""
}
