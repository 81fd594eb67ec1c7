// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/resize"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// markAwaitingMemory lets an update that raises the memory go on while a donor refuses a clone for lack of it, and
// reports whether that applies. Otherwise the update and the clone would wait for each other.
func markAwaitingMemory(s *scope, view *rollout.View) bool {
	p := s.progress()
	memory := func(name string) int64 {
		stored, _ := revision.Stored(s.cluster, name)
		return resize.Memory(stored.Spec.Resources)
	}
	isRefused := func(i rollout.Instance) bool {
		return i.Reachable && strings.Contains(s.observations[i.Name].Snapshot.GetWhy(), naming.AdviceDonorMemory)
	}
	getsMore := func(i rollout.Instance) bool { return i.Pod.Exists && memory(p.RevisionOf(i.Pod)) < memory(p.Goal()) }
	if !slices.ContainsFunc(view.Instances, isRefused) ||
		memory(p.LastGood) >= memory(p.Goal()) && !slices.ContainsFunc(view.Instances, getsMore) {
		return false
	}
	for n, i := range view.Instances {
		// Further empty instances wait in line behind the refused one.
		isEmpty := i.Reachable && s.observations[i.Name].Snapshot.GetState() == wire.State_STATE_EMPTY
		view.Instances[n].AwaitsMemory = !i.InSync && (isRefused(i) || isEmpty)
	}
	cloning := []planner.Reason{planner.ReasonProvisioning, planner.ReasonRepairingReplica, planner.ReasonReseeding}
	view.Update.Healthy = s.found.planned && slices.Contains(cloning, s.found.decision.Reason)
	return true
}
