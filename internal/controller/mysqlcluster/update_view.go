// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// progress returns the stored progress of the update, including this reconcile's own write.
func (s *scope) progress() rollout.Progress { return s.state().Progress() }

// operations returns the running operations, including those that this reconcile has stored.
func (s *scope) operations() operation.Set { return operation.Of(s.cluster, s.now) }

// updateView returns the complete input of internal/cluster/rollout.
func (r *Reconciler) updateView(ctx context.Context, s *scope) rollout.View {
	view, desired, p := rolloutView(s), revision.Of(s.cluster), s.progress()
	view.Update = rollout.Update{
		Now: s.now.Truncate(time.Second), Desired: desired.Name, Progress: p,
		Strategy:      clusterstate.UpdateStrategy(s.cluster.Spec.UpdateStrategy, s.now),
		TemplateError: s.found.templateError,
		Superseding:   supersedingRevision(s),
		WayBack:       wayback.Next(wayBackView(s)), Returning: wayback.IsRequested(s.cluster),
		Healthy: s.found.planned && s.found.decision.Reason == planner.ReasonHealthy,
	}
	view.Update.SwitchoverWait, view.Update.AwaitsBacklog = updateSwitchoverWait(s)
	if clusterstate.IsStatusCurrent(s.set) {
		view.Update.Template = s.set.Spec.Template.Annotations[naming.AnnotationRevision]
	}
	if clusterstate.FollowsOperator(s.cluster) {
		view.Update.ManagerImage = r.Platform.OperatorImage
	}
	running := addUpdateWaits(s, &view, s.operations())
	view.Update.Busy = cmp.Or(view.Update.Busy, readReplicasFirst(s))
	if good, found := revision.Stored(s.cluster, p.LastGood); found && p.Revision == desired.Name && p.Revision != p.LastGood && !view.Update.Returning {
		if view.Update.Checks.PreflightPending = convert.UpgradeWait(running); view.Update.Checks.PreflightPending == "" {
			view.Update.Checks = r.inspectChange(ctx, s, good, desired)
		}
		view.Update.Checks.Impossible = s.versionView().LacksDonor()
	}
	for n := range view.Instances {
		r.addUpdateFacts(s, &view.Instances[n])
	}
	return view
}

// addUpdateFacts adds what only rolling updates need to know about an instance.
func (r *Reconciler) addUpdateFacts(s *scope, i *rollout.Instance) {
	pod, p := s.pods[i.Name], s.progress()
	if pod == nil {
		i.Problem = s.found.refusedPods[i.Name]
		return
	}
	if reported := s.observations[i.Name].Snapshot; i.Reachable && clusterstate.IsReportOf(reported, pod) {
		addReportedFacts(reported, s.progress(), i)
		i.Advancing = clusterstate.IsAdvancing(reported, pod)
		if s.awaitsVersionCommand(i.Name) {
			i.Crash = ""
		}
	}
	i.CrashLooping = clusterstate.IsCrashLooping(pod, s.observations[i.Name], s.now)
	failure := clusterstate.PodFailure(pod)
	i.PodFailure, i.Unschedulable = failure.Message, failure.Reason == mysqlv1.ReasonPodUnschedulable
	if pod.Status.Phase == corev1.PodFailed && pod.Status.Reason != "" {
		i.Pod.Evicted, i.Crash = true, fmt.Sprintf("the kubelet stopped the pod: %s: %s", pod.Status.Reason, pod.Status.Message)
	}
	if i.Name == p.Instance {
		i.Problem = instanceWhy(s, i.Name)
	}
	from, recorded := revision.Stored(s.cluster, i.Pod.Revision)
	i.Pod.Recorded = recorded
	if to, found := revision.Stored(s.cluster, i.InPlaceOf(p.Goal())); found && recorded {
		i.Pod.Online = r.needsOnlineUpdate(s, i, from, to)
	}
}

// needsOnlineUpdate reports whether an instance needs a revision and can get it without a restart.
func (r *Reconciler) needsOnlineUpdate(s *scope, i *rollout.Instance, from, to revision.Revision) bool {
	if i.Pod.Revision == "" {
		return false
	}
	if from.Name == to.Name {
		return i.Pod.Applying // an attempt is under way
	}
	return !revision.Diff(from, to).NeedsRestart() && r.actor(s).CanApplyOnline(i.Name, from, to)
}

func addReportedFacts(reported *wire.Snapshot, p rollout.Progress, i *rollout.Instance) {
	state := reported.GetState()
	i.MySQLRunning, i.Donating = state == wire.State_STATE_RUNNING, reported.GetLending()
	i.Cloning = state == wire.State_STATE_CLONING
	if state == wire.State_STATE_DOWN || state == wire.State_STATE_QUARANTINED {
		i.Crash = reported.GetWhy()
	}
	// After a first exit, an instance is down too briefly for a busy operator to see it. A canary that has begun to
	// soak was running. The phase does not show that, because a report that mysqld is not responding ends the soak.
	restarts := (state == wire.State_STATE_OFFLINE || state == wire.State_STATE_STARTING) && reported.GetMysqldExits() > 0
	if restarts && !p.SoakEnd.IsZero() && p.Instance == i.Name {
		i.Crash = "mysqld exited and is being restarted"
	}
}
