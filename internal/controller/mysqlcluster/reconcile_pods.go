// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// +kubebuilder:rbac:groups="",resources=pods,verbs=delete;get;list;watch

// reconcilePods executes the next step of internal/cluster/rollout.
func (r *Reconciler) reconcilePods(ctx context.Context, s *scope) kube.Outcome {
	view := r.updateView(ctx, s)
	next, requeue := rollout.Next(view), kube.Done()
	if rollout.FlushesFirst(view, next) && r.actor(s).Flush(ctx, next.Instance) {
		next, requeue = rollout.WhileFlushing(view, next), kube.Wait(updateInterval, mysqlv1.ReasonRestartPending)
	}
	return r.executeStep(ctx, s, view, next).Merge(requeueUpdate(s.progress())).Merge(requeueWayBack(s)).Merge(requeue)
}

func (r *Reconciler) executeStep(ctx context.Context, s *scope, view rollout.View, next rollout.Step) kube.Outcome {
	if err := rollout.Check(view, next); err != nil {
		return kube.Retry(fmt.Errorf("check step %s for %s: %w", next.Action, next.Instance, err))
	}
	switch next.Action {
	case rollout.ActionRecreate:
		return r.deletePod(ctx, s, next, events.PodReplaced(next.Instance, recreateCause(s, next)))
	case rollout.ActionRestart:
		return r.deletePod(ctx, s, next, events.PodRestarted(view.Request.ID, next.Instance))
	case rollout.ActionStore:
		return r.storeProgress(ctx, s, *next.Progress)
	case rollout.ActionUpdate:
		return r.updatePod(ctx, s, next)
	case rollout.ActionApply:
		return r.updateOnline(ctx, s, next.Instance)
	case rollout.ActionComplete:
		return r.removeRequest(ctx, s, naming.AnnotationRestart)
	case rollout.ActionRefuse:
		subject := cmp.Or(next.Instance, s.cluster.Name)
		return r.removeRequest(ctx, s, naming.AnnotationRestart, events.RestartRefused(view.Request.ID, subject, next.Message))
	case rollout.ActionNone:
	}
	return kube.Done()
}

// deletePod deletes the pod of a step and records the event. The StatefulSet controller recreates the pod.
func (r *Reconciler) deletePod(ctx context.Context, s *scope, next rollout.Step, event events.Event) kube.Outcome {
	logr.FromContextOrDiscard(ctx).Info("Deleting pod", naming.LogInstance, next.Instance, naming.LogReason, next.Reason)
	deleted, err := kube.DeleteExact(ctx, r.Client, s.pods[next.Instance])
	if err != nil {
		return kube.Retry(err)
	}
	if deleted {
		s.found.events = append(s.found.events, event)
	}
	return kube.Wait(kube.ImageInterval, mysqlv1.ReasonRestartPending)
}

// recreateCause describes why a pod is recreated. It is empty for a pod that is only making no progress.
func recreateCause(s *scope, next rollout.Step) string {
	if next.Reason == rollout.ReasonWayBack {
		return "it needs another MySQL series; see the condition WayBack"
	}
	if cause := clusterstate.PodFailure(s.pods[next.Instance]).Message; cause != "" || next.Reason != rollout.ReasonNodeNotReady {
		return cause
	}
	return "its node is not ready"
}

// rolloutView builds the input of internal/cluster/rollout from the observed state. updateView completes it.
func rolloutView(s *scope) rollout.View {
	ha := s.ha()
	view := rollout.View{
		Paused: s.paused, SpecInvalid: s.invalid != nil, Bootstrapped: ha.Bootstrapped, Primary: ha.Primary,
		Request: readRestartRequest(s.cluster, s.now),
	}
	working := []wire.State{
		wire.State_STATE_INITIALIZING, wire.State_STATE_CLONING, wire.State_STATE_STARTING, wire.State_STATE_RUNNING,
	}
	for _, name := range s.names() {
		if n, _ := naming.Ordinal(s.cluster.Name, name); s.pods[name] == nil && n >= s.instanceCount() {
			continue // only a PVC is left
		}
		reported := s.observations[name]
		view.Instances = append(view.Instances, rollout.Instance{
			Name:           name,
			Pod:            rolloutPod(s, s.pods[name]),
			InSync:         clusterstate.IsMember(ha.InSync, name, nil),
			FenceRequested: wantsFence(s.cluster, name),
			PVCTerminating: s.hasTerminatingPVC(name),
			Reachable:      reported.IsRecent(s.now),
			LastContactAge: s.now.Sub(s.lastContact(name)),
			PodAge:         s.now.Sub(s.seen[name].since),
			ReportsReady:   reported.Snapshot.GetReady(),
			Working:        slices.Contains(working, reported.Snapshot.GetState()),
		})
	}
	wayback.Mark(view.Instances, s.cluster, s.progress())
	return view
}

func rolloutPod(s *scope, pod *corev1.Pod) rollout.Pod {
	if pod == nil {
		return rollout.Pod{}
	}
	out := rollout.Pod{
		Exists:           true,
		UID:              string(pod.UID),
		Outdated:         isOutdated(s, pod),
		ManagerImage:     clusterstate.ManagerImage(&pod.Spec),
		Revision:         pod.Annotations[naming.AnnotationRevision],
		Applying:         pod.Annotations[naming.AnnotationApplying] != "",
		Running:          pod.Status.Phase == corev1.PodRunning,
		Ready:            clusterstate.IsReady(pod),
		WasReady:         pod.Labels[naming.LabelRole] != "",
		Failing:          clusterstate.ReportingFailure(pod).Message != "",
		ContainerRunning: clusterstate.RunsMySQL(pod),
		ContainerStarted: hasStartedMySQL(pod),
	}
	if at := pod.DeletionTimestamp; at != nil {
		out.Terminating, out.PastGracePeriod = true, s.now.Sub(at.Time)
	}
	if since := s.nodes[pod.Spec.NodeName].UnreadySince; !since.IsZero() {
		out.NodeNotReadyFor = s.now.Sub(since)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady && c.Status != corev1.ConditionTrue {
			out.NotReadyFor = s.now.Sub(c.LastTransitionTime.Time)
		}
	}
	return out
}

// hasStartedMySQL reports whether the pod's mysql container has run at some time.
func hasStartedMySQL(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		started := c.State.Waiting == nil || c.RestartCount > 0 || c.LastTerminationState.Terminated != nil
		return c.Name == naming.ContainerMySQL && started
	})
}

// isOutdated reports whether a pod was created from an older template than the StatefulSet's current one. It is false
// until the StatefulSet controller has observed the latest template.
func isOutdated(s *scope, pod *corev1.Pod) bool {
	set := s.set
	return clusterstate.IsStatusCurrent(set) && pod.Labels[appsv1.ControllerRevisionHashLabelKey] != set.Status.UpdateRevision &&
		!matchesTemplate(&set.Spec.Template, pod) && !differsOnlyInSeries(s, pod)
}
