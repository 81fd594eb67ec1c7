// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"cmp"
	"slices"
	"time"
)

const (
	// creationGrace is how long the StatefulSet controller may take to create a pod. After that the API server is
	// assumed to reject it, for example because of a quota.
	creationGrace = time.Minute
	// pullGrace is how long a new pod may fail to start. It lets the kubelet retry a failed image pull once.
	pullGrace = 20 * time.Second
	// repairGrace is how long an instance that has served must be failing before it is updated out of turn.
	repairGrace = time.Minute
)

// isHealthy reports whether an instance serves and holds every acknowledged write. The pod's condition lags behind the
// instance's own report, so both are required.
func isHealthy(i Instance) bool { return i.Pod.Ready && i.InSync && i.Reachable && i.ReportsReady }

// isWorking reports whether an instance is as healthy as it can be. A primary that waits for a clone may not be Ready.
func isWorking(i Instance) bool { return isHealthy(i) || i.AwaitsClone && i.MySQLRunning }

// isLoopingReplica reports whether a replica is about to exit again, however healthy it looks at the moment.
func isLoopingReplica(v View, i Instance) bool { return i.CrashLooping && i.Name != v.Primary }

// isDispensable reports whether a crash-looping replica may be restarted at any point of its loop. Without a running
// primary, it may be needed for a failover.
func isDispensable(v View, i Instance) bool {
	return isLoopingReplica(v, i) && !i.Donating && v.instance(v.Primary).MySQLRunning
}

// unreliableOthers returns the instances that the cluster cannot count on while the named one is updated.
func (v View) unreliableOthers(name string) []Instance {
	return v.matching(func(o Instance) bool {
		return o.Name != name && !o.AwaitsMemory && (!isWorking(o) || isLoopingReplica(v, o))
	})
}

// isDown reports whether the cluster loses nothing if an instance is restarted.
func isDown(v View, i Instance) bool {
	return i.Name != v.Primary && !i.InSync || !i.Pod.Ready && !i.MySQLRunning || isDispensable(v, i)
}

// needsRepair reports whether an instance is updated without waiting for a healthy cluster or the maintenance window.
// Without this exemption, a spec change could never reach the pods that it is meant to fix. An operator upgrade is
// not exempt, because an instance that was broken before would stop it for all clusters.
func needsRepair(v View, p Progress, i Instance) bool {
	if !i.Pod.Exists {
		return !p.isProven() && i.PodAge >= creationGrace
	}
	if p.changesOnlyManager() || !p.needsUpdate(i) || !isDown(v, i) || i.Cloning || i.Misplaced || mayBeLastCandidate(v, i) {
		return false
	}
	return isAbandoned(v, p, i) || isFailing(v, i)
}

// isFailing reports whether an instance cannot start, and has had the time to recover if it has served before. A
// replica that is Ready between its crashes would never use up that time.
func isFailing(v View, i Instance) bool {
	broken := i.CrashLooping || cmp.Or(i.Crash, i.PodFailure) != ""
	return isDispensable(v, i) || broken && (!i.Pod.WasReady || i.Pod.NotReadyFor >= repairGrace)
}

// isAbandoned reports whether an instance is down with a revision that has failed or was replaced before it was proven.
func isAbandoned(v View, p Progress, i Instance) bool {
	unwanted := i.Pod.Revision != i.InPlaceOf(p.LastGood) && i.Pod.Revision != i.InPlaceOf(p.Goal()) || p.Manager.reverts(i.Pod)
	return i.Pod.Exists && isDown(v, i) && unwanted
}

// failureOf returns the evidence that an updated instance has failed, or "". A pod that cannot be scheduled is given
// the whole timeout, because a cluster autoscaler may be adding a node.
func failureOf(i Instance) string {
	if i.Crash == "" && !i.Unschedulable && i.PodAge >= pullGrace {
		return i.PodFailure
	}
	return i.Crash
}

// isOnline reports whether an instance can reach the goal without a restart.
func isOnline(v View, p Progress, i Instance) bool {
	return i.Pod.Online && !isDown(v, i) && !p.mustRecreate(i.Pod)
}

// needsSwitchover reports whether the primary role must be moved before an instance is restarted.
func needsSwitchover(v View, p Progress, i Instance) bool {
	return canSwitchOver(v, i) && !needsRepair(v, p, i)
}

// canSwitchOver reports whether an instance is the primary and another one could accept writes in its place.
func canSwitchOver(v View, i Instance) bool {
	return i.Name == v.Primary && len(v.Instances) > 1 && !i.AwaitsClone
}

// isRecreatingOther reports whether the StatefulSet controller is about to create the pod of another instance.
func (v View) isRecreatingOther(name string) bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool {
		return i.Name != name && (isTerminating(i) || !i.Pod.Exists && i.PodAge < creationGrace)
	})
}

// withoutAwaitingMemory omits the instances that wait for the update, which therefore must not wait for them. They get
// it last, and are not verified, because each may wait behind another.
func (v View) withoutAwaitingMemory() View {
	p := v.Update.Progress
	isLast := p.isProven() && !slices.ContainsFunc(v.Instances, func(i Instance) bool {
		return !i.AwaitsMemory && i.Pod.Exists && !i.Pod.Terminating && (p.needsUpdate(i) || i.Name == p.Instance)
	})
	v.Instances = v.matching(func(i Instance) bool { return !i.AwaitsMemory || isLast && p.needsUpdate(i) })
	return v
}

// matching returns the instances for which test is true.
func (v View) matching(test func(Instance) bool) []Instance {
	return slices.DeleteFunc(slices.Clone(v.Instances), func(i Instance) bool { return !test(i) })
}

func (v View) after(d time.Duration) time.Time { return v.Update.Now.Add(d).Truncate(time.Second) }

func (v View) isOverdue(p Progress) bool { return v.Update.Now.After(p.Deadline) }

// extend keeps the deadline at least half of d ahead. It renews it in steps, because each renewal is a write.
func (v View) extend(p Progress, d time.Duration) Progress {
	if p.Deadline.Before(v.after(d / 2)) {
		p.Deadline = v.after(d)
	}
	return p
}
