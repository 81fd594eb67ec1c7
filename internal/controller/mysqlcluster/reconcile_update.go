// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// updateInterval is the requeue delay while an update waits for a deadline, the soak or a check.
	updateInterval = time.Second
	// updateIdleInterval is the requeue delay while it waits for something that may take hours.
	updateIdleInterval = 30 * time.Second
)

// selectRevision sets the effective spec, from which the child objects are built.
func (r *Reconciler) selectRevision(_ context.Context, s *scope) kube.Outcome {
	s.in.Platform.OperatorImage = clusterstate.DesiredManagerImage(s.cluster, r.Platform.OperatorImage)
	view := rolloutView(s)
	view.Update = rollout.Update{Desired: revision.Of(s.cluster).Name, Progress: s.progress()}
	view.Update.Restoring = restoreOf(s.cluster).Step == mysqlv1.RestoreStopping || restoreOf(s.cluster).Step == mysqlv1.RestoreLoading
	if name := rollout.TemplateRevision(view); name != view.Update.Desired {
		selected, found := revision.Stored(s.cluster, name)
		if !found {
			err := fmt.Errorf("status.rollout.revisions lacks revision %s, so new pods get the spec; remove status.rollout", name)
			return kube.Stop(err, mysqlv1.ReasonApplyFailed)
		}
		s.in.Cluster = selected.Apply(s.in.Cluster)
	}
	return kube.Done()
}

// storeProgress writes status.rollout if the cluster has not changed since it was read.
func (r *Reconciler) storeProgress(ctx context.Context, s *scope, p rollout.Progress) kube.Outcome {
	updated := s.cluster.DeepCopy()
	updated.Status.Rollout = convert.RolloutStatus(p)
	updated.Status.Rollout.Revisions = revision.Known(s.cluster)
	updated.Status.Rollout.Revisions = wayback.Revisions(updated, p, revisionsOfPods(s))
	if equality.Semantic.DeepEqual(updated.Status.Rollout, s.cluster.Status.Rollout) {
		return kube.Done() // it differed only in text that is truncated
	}
	if err := kube.StoreStatus(ctx, r.Client, naming.OwnerStatus, s.cluster, updated); err != nil {
		return kube.Retry(err)
	}
	s.found.events = append(s.found.events, progressEvents(s.progress(), p)...)
	s.cluster = updated
	return kube.Wait(kube.SoonInterval, mysqlv1.ReasonRollingOut)
}

// revisionsOfPods returns the names of the revisions that a pod refers to, or that a new one would get.
func revisionsOfPods(s *scope) map[string]bool {
	used := map[string]bool{}
	if s.set != nil {
		used[s.set.Spec.Template.Annotations[naming.AnnotationRevision]] = true
	}
	for _, pod := range slices.AppendSeq(slices.Collect(maps.Values(s.pods)), maps.Values(s.readPods)) {
		used[pod.Annotations[naming.AnnotationRevision]], used[pod.Annotations[naming.AnnotationApplying]] = true, true
	}
	return used
}

// progressEvents returns the events for a stored change that no condition records.
func progressEvents(before, after rollout.Progress) (found []events.Event) {
	if after.RestartRequest != before.RestartRequest {
		found = append(found, events.RestartAccepted(after.RestartRequest))
	}
	if w := after.WayBack; w.Returned && !before.WayBack.Returned {
		found = append(found, events.Returned(w.Ended))
	} else if before.WayBack.Exists() && !w.Exists() {
		found = append(found, events.WayBackEnded(w.Ended))
	}
	if after.Warning != "" && kube.Truncate(after.Warning, convert.MaxRolloutText) != before.Warning {
		found = append(found, events.PreflightWarning(after.Warning))
	}
	return found
}

// revisionsOf returns the revision of an instance's pod and the goal of the update. If the former is not recorded, the
// last good revision takes its place.
func revisionsOf(s *scope, instance string) (from, to revision.Revision) {
	p := s.progress()
	from, found := revision.Stored(s.cluster, s.podRevision(instance))
	if !found {
		from = wayback.RevisionOf(s.cluster, p, instance, p.LastGood)
	}
	to = wayback.RevisionOf(s.cluster, p, instance, p.Goal())
	return from, to
}

// updatePod deletes the pod of the instance that is being updated.
func (r *Reconciler) updatePod(ctx context.Context, s *scope, next rollout.Step) kube.Outcome {
	_, to := revisionsOf(s, next.Instance)
	return r.deletePod(ctx, s, next, events.PodUpdated(next.Instance, to.Name))
}

// updateOnline applies the goal of the update to a running instance. The pod is marked first, so that a change that is
// only partly applied is rolled back too.
func (r *Reconciler) updateOnline(ctx context.Context, s *scope, instance string) kube.Outcome {
	from, to := revisionsOf(s, instance)
	marks := s.pods[instance].Annotations
	if from.Name != to.Name {
		return kube.From(r.actor(s).AnnotatePod(ctx, instance, func(meta *metav1.ObjectMeta) {
			metav1.SetMetaDataAnnotation(meta, naming.AnnotationRevision, to.Name)
			metav1.SetMetaDataAnnotation(meta, naming.AnnotationApplying, from.Name)
		})).Merge(kube.Wait(kube.SoonInterval, mysqlv1.ReasonRollingOut))
	}
	if previous, found := revision.Stored(s.cluster, marks[naming.AnnotationApplying]); found {
		from = previous
	}
	result, err := r.actor(s).ApplyOnline(ctx, instance, from, to)
	switch {
	case err != nil:
		return kube.Retry(fmt.Errorf("update %s without a restart: %w", instance, err))
	case result.State != rollout.OnlineDone:
		return r.storeProgress(ctx, s, rollout.AfterOnline(s.progress(), result))
	}
	err = r.actor(s).AnnotatePod(ctx, instance, func(meta *metav1.ObjectMeta) { delete(meta.Annotations, naming.AnnotationApplying) })
	if err == nil {
		s.found.events = append(s.found.events, events.InstanceUpdated(instance, to.Name))
	}
	return kube.From(err)
}

// requeueUpdate schedules the next look at an unfinished update, because no event marks a deadline or a window.
func requeueUpdate(p rollout.Progress) kube.Outcome {
	switch {
	case p.WaitingFor == "":
		return kube.Done()
	case p.Stalled || slices.Contains([]rollout.Wait{rollout.WaitRestart, rollout.WaitWindow, rollout.WaitPromotion}, p.WaitingFor),
		p.Phase == rollout.PhasePreflightFailed, p.WaitingFor == rollout.WaitOperation, p.WaitingFor == rollout.WaitFleet:
		return kube.Wait(updateIdleInterval, mysqlv1.ReasonRestartPending)
	}
	return kube.Wait(updateInterval, mysqlv1.ReasonRollingOut)
}

// matchesTemplate reports whether a pod has everything that a template would give it, possibly without a restart.
func matchesTemplate(template *corev1.PodTemplateSpec, pod *corev1.Pod) bool {
	same := func(key string) bool {
		return pod.Annotations[key] != "" && pod.Annotations[key] == template.Annotations[key]
	}
	return same(naming.AnnotationRevision) && same(naming.AnnotationTemplateHash)
}
