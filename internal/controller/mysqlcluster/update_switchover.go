// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
)

// requestUpdateSwitchover asks the planner to move the primary role if the rolling update waits for that.
//
// The planner moves a leaving primary only if enough instances remain without it. If every instance must hold each
// write, as with two instances, it never would, so the update makes a promotion request instead. The ID changes with
// the step's deadline, which limits how often an aborted switchover is repeated.
func requestUpdateSwitchover(s *scope, view *planner.View) {
	p := s.progress()
	if p.WaitingFor != rollout.WaitSwitchover || p.Instance != view.HA.Primary || s.invalid != nil ||
		p.Revision != revision.Of(s.cluster).Name {
		return
	}
	primary := slices.IndexFunc(view.Instances, func(i planner.Instance) bool { return i.Name == p.Instance })
	if primary < 0 {
		return
	}
	if view.Spec.Preferred || view.Spec.Replicas > view.Spec.MinInSync {
		view.Instances[primary].Leaving, view.Instances[primary].Outdated = true, true
		return
	}
	if target := updateSwitchoverTarget(s, view); target != "" && view.Request.ID == "" {
		view.Request = planner.Request{ID: fmt.Sprintf("update-%d", p.Deadline.Unix()), Promote: target}
	}
}

// updateSwitchoverTarget returns the target of the switchover in progress, or else a replica that has caught up and has
// loaded its buffer pool.
func updateSwitchoverTarget(s *scope, view *planner.View) string {
	if view.HA.Target != "" {
		return view.HA.Target
	}
	for _, member := range view.HA.InSync {
		server := s.observations[member.Name].Snapshot.GetServer()
		if member.Name != view.HA.Primary && server != nil && !server.GetLoadingBufferPool() && server.GetLagMilliseconds() <= time.Second.Milliseconds() {
			return member.Name
		}
	}
	return ""
}
