// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
)

// requestUpdateSwitchover asks the planner to move the primary role if the rolling update waits for that.
//
// The planner moves a leaving primary only if enough instances remain without it. If every instance must hold each
// write, as with two instances, it never would, so the update makes a promotion request instead. So does a return,
// which stops no instance. The ID changes with the cooldown, after which an aborted switchover is repeated.
func requestUpdateSwitchover(s *scope, view *planner.View) {
	p := s.progress()
	if !p.AwaitsSwitchover() || p.Instance != view.HA.Primary || s.invalid != nil ||
		p.Revision != revision.Of(s.cluster).Name {
		return
	}
	primary := slices.IndexFunc(view.Instances, func(i planner.Instance) bool { return i.Name == p.Instance })
	if primary < 0 {
		return
	}
	view.Instances[primary].Outdated = true
	if (view.Spec.Preferred || view.Spec.Replicas > view.Spec.MinInSync) && !wayback.IsRequested(s.cluster) {
		view.Instances[primary].Leaving = true
		return
	}
	next, _ := planner.SwitchoverTarget(*view)
	if target := cmp.Or(view.HA.Target, next); target != "" && view.Request.ID == "" {
		view.Request = planner.Request{ID: fmt.Sprintf("update-%d-%d", p.Deadline.Unix(), max(0, view.HA.RestUntil.Unix())), Promote: target}
	}
}

// updateSwitchoverWait returns what the switchover of a rolling update waits for, or "", and whether that is a backlog.
func updateSwitchoverWait(s *scope) (wait string, backlog bool) {
	if !s.found.planned || !s.progress().AwaitsSwitchover() {
		return "", false
	}
	_, wait = planner.SwitchoverTarget(s.view)
	return wait, planner.AwaitsBacklog(s.view)
}
