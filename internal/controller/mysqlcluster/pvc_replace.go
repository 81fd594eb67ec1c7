// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

const (
	// finalizerInUse is Kubernetes' finalizer on a PVC that a scheduled pod uses.
	finalizerInUse = "kubernetes.io/pvc-protection"
	// handoverDelay is how long a deleted PVC is kept after its pod is gone. The StatefulSet controller retries to create
	// the pod with a growing backoff, and would otherwise often be first to create the next PVC from its old template.
	handoverDelay = 2 * time.Second
)

// patchPVC writes a changed copy of an instance's PVC, and makes it the one that later steps see.
func (r *Reconciler) patchPVC(ctx context.Context, s *scope, instance string, changed *corev1.PersistentVolumeClaim) error {
	if err := kube.PatchExact(ctx, r.Client, s.claims[instance], changed, naming.OwnerCluster); err != nil {
		return client.IgnoreNotFound(err)
	}
	s.claims[instance] = changed
	return nil
}

// isBeingReplaced reports whether the operator is replacing the instance's current PVC.
func (s *scope) isBeingReplaced(name string) bool {
	state, claim := s.scalingState(), s.claims[name]
	return state.Phase == scaling.Replacing && claim != nil && string(claim.UID) == state.VolumeUID
}

// replacePVC takes the next step towards a new PVC. A finalizer keeps the old one until the operator is ready to create
// its successor. If the StatefulSet controller is faster after all, its PVC is outdated and is replaced in turn.
func (r *Reconciler) replacePVC(ctx context.Context, s *scope) error {
	name := s.scalingState().Instance
	claim, pod := s.claims[name], s.pods[name]
	switch {
	case claim == nil:
		return r.actor(s).CreatePVC(ctx, name)
	case claim.DeletionTimestamp == nil:
		if err := r.deleteHeldPVC(ctx, s, name); err != nil {
			return err
		}
		return r.deleteRunningPod(ctx, pod)
	case controllerutil.ContainsFinalizer(claim, finalizerInUse) || pod != nil && pod.Spec.NodeName != "":
		return r.deleteRunningPod(ctx, pod)
	case s.now.Sub(s.seen[name].since) < handoverDelay:
		return nil
	}
	if released := claim.DeepCopy(); controllerutil.RemoveFinalizer(released, naming.FinalizerReplacement) {
		if err := r.patchPVC(ctx, s, name, released); err != nil {
			return err
		}
	}
	return r.actor(s).CreatePVC(ctx, name)
}

func (r *Reconciler) deleteHeldPVC(ctx context.Context, s *scope, name string) error {
	if held := s.claims[name].DeepCopy(); controllerutil.AddFinalizer(held, naming.FinalizerReplacement) {
		if err := r.patchPVC(ctx, s, name, held); err != nil {
			return err
		}
	}
	_, err := kube.DeleteExact(ctx, r.Client, s.claims[name])
	return err
}

func (r *Reconciler) deleteRunningPod(ctx context.Context, pod *corev1.Pod) error {
	if pod == nil || pod.DeletionTimestamp != nil {
		return nil
	}
	_, err := kube.DeleteExact(ctx, r.Client, pod)
	return err
}
