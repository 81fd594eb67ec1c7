// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// addUpdateWaits adds the operations that an update waits for. One that raises the memory goes on while a clone is
// refused for lack of it. Otherwise the update and the clone would wait for each other.
func addUpdateWaits(s *scope, view *rollout.View, running operation.Set) operation.Set {
	refused := slices.ContainsFunc(view.Instances, func(i rollout.Instance) bool {
		return i.Reachable && s.observations[i.Name].Snapshot.GetCloneLacksMemory()
	})
	// The first clone of a new cluster is not an update's concern unless it is refused.
	if !raisesMemory(s, view.Instances) || !refused && s.progress().LastGood == "" {
		convert.AddUpdateWaits(view, running)
		return running
	}
	blocked := writesAwaitClone(s, view.Instances)
	for n, i := range view.Instances {
		view.Instances[n].AwaitsClone = blocked && i.Name == view.Primary
	}
	if refused {
		running = bypassRefusedClone(s, view, running)
	}
	convert.AddUpdateWaits(view, running)
	if blocked && running.Has(operation.PendingUpgrade, operation.Upgrade) {
		view.Update.Busy = "the MySQL version is not changed while too few instances hold the data; " +
			"revert spec.version or spec.image until the clone is complete"
	}
	return running
}

// bypassRefusedClone marks the instances that wait for memory, and removes the operations that cannot end before them.
func bypassRefusedClone(s *scope, view *rollout.View, running operation.Set) operation.Set {
	for n, i := range view.Instances {
		// Further empty instances wait in line behind the refused one.
		view.Instances[n].AwaitsMemory = lacksData(s, i) && !isReceivingClone(s, i)
	}
	blocked := writesAwaitClone(s, view.Instances)
	view.Update.Healthy = blocked || hasDecided(s, planner.ReasonProvisioning, planner.ReasonRepairingReplica, planner.ReasonReseeding)
	if blocked {
		running = running.Without(operation.Waking)
	}
	return running.Without(operation.VolumeReplacement)
}

// raisesMemory reports whether the goal of the update has more memory than the last good revision or a pod.
func raisesMemory(s *scope, instances []rollout.Instance) bool {
	p := s.progress()
	memory := func(name string) int64 {
		stored, _ := revision.Stored(s.cluster, name)
		return resize.Memory(stored.Spec.Resources)
	}
	getsMore := func(i rollout.Instance) bool { return i.Pod.Exists && memory(i.Pod.Revision) < memory(p.Goal()) }
	return memory(p.LastGood) < memory(p.Goal()) || slices.ContainsFunc(instances, getsMore)
}

// writesAwaitClone reports whether the primary runs, but can commit nothing until an instance has been cloned. Without
// the count, a primary that is about to open after a failover would be restarted.
func writesAwaitClone(s *scope, instances []rollout.Instance) bool {
	copies := slices.DeleteFunc(slices.Clone(instances), func(i rollout.Instance) bool { return lacksData(s, i) })
	spec := viewSpec(s.cluster)
	return !spec.Preferred && len(copies) < min(spec.MinInSync, len(instances)) &&
		hasDecided(s, planner.ReasonPrimaryClosed, planner.ReasonTooFewInSync)
}

// lacksData asks the instance, because minInSync may keep a member that has lost its volume in the in-sync set.
func lacksData(s *scope, i rollout.Instance) bool {
	state := s.observations[i.Name].Snapshot.GetState()
	return i.Reachable && i.Name != s.ha().Primary && (state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING)
}

// isReceivingClone is false while an instance only repeats a request that was refused.
func isReceivingClone(s *scope, i rollout.Instance) bool {
	reported := s.observations[i.Name].Snapshot
	return reported.GetState() == wire.State_STATE_CLONING && !reported.GetCloneLacksMemory()
}

func hasDecided(s *scope, reasons ...planner.Reason) bool {
	return s.found.planned && slices.Contains(reasons, s.found.decision.Reason)
}
