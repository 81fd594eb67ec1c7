// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create;get;list;patch;watch
// +kubebuilder:rbac:groups=storage.k8s.io,resources=storageclasses,verbs=get

// reconcileStorage expands the PVCs, if their StorageClass allows it, to storage.size or, with storage.maxSize, to the
// size that each one needs. A PVC that is already larger, such as a retained one, is left unchanged.
func (r *Reconciler) reconcileStorage(ctx context.Context, s *scope) kube.Outcome {
	failed := errors.Join(r.adoptPVCs(ctx, s), r.confirmPVCs(ctx, s))
	replaced := s.outdatedVolumes()
	for _, name := range s.names() {
		claim := s.claims[name]
		if claim == nil || claim.DeletionTimestamp != nil || slices.Contains(replaced, name) {
			continue
		}
		growth, err := r.actor(s).GrowPVC(ctx, name, claim)
		if growth.Progress != "" {
			s.found.growing = append(s.found.growing, growth.Progress)
		}
		failed, s.found.growRefused = errors.Join(failed, err), cmp.Or(growth.Refusal, s.found.growRefused)
	}
	out := kube.From(errors.Join(failed, r.createPVCs(ctx, s)))
	if len(s.found.growing) > 0 {
		out = out.Merge(kube.Wait(kube.VolumeInterval, mysqlv1.ReasonStorageGrowing))
	}
	return out
}

// createPVCs creates the PVCs of new instances if the StatefulSet would create them with another size or StorageClass.
// Its volumeClaimTemplates are immutable and keep the cluster's original settings. Recreating the StatefulSet with
// orphaned pods is not safe: if that happens twice in quick succession, the garbage collector can delete all pods.
//
// No larger PVC is created if the volumes cannot be expanded, because one larger volume would hide the problem until
// the smaller ones are full.
func (r *Reconciler) createPVCs(ctx context.Context, s *scope) error {
	var failed error
	for i := range s.instanceCount() {
		name := naming.Instance(s.cluster.Name, i)
		if s.set == nil || s.claims[name] != nil {
			continue
		}
		volume, template := s.state().NewVolume(), templateSize(s.set)
		largest := s.state().LargestVolume()
		if volume.Generation != 0 || s.found.growRefused == "" && largest.Cmp(template) > 0 {
			failed = errors.Join(failed, r.actor(s).CreatePVC(ctx, name))
		}
	}
	return failed
}

// outdatedVolumes returns the instances whose volume is about to be replaced because of its StorageClass, and is
// therefore not expanded. A volume that is to shrink may still have to grow while its data does not fit.
func (s *scope) outdatedVolumes() []string {
	storage := s.scalingState().Storage
	changed := storage.ClassChanged || storage.Size > 0 && storage.Class != s.state().Storage().Class
	if !changed || storage.ShrinkFrom > 0 {
		return nil
	}
	return scalingView(s, observedView(s)).Outdated()
}

func templateSize(set *appsv1.StatefulSet) resource.Quantity {
	return instanceop.ClaimTemplate(set).Spec.Resources.Requests[corev1.ResourceStorage]
}
