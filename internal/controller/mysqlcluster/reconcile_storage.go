// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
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
		if err := r.growClaim(ctx, s, claim, s.state().WantedSize(name, claim)); err != nil {
			failed = errors.Join(failed, err)
		}
	}
	out := kube.From(errors.Join(failed, r.createPVCs(ctx, s)))
	if len(s.found.growing) > 0 {
		out = out.Merge(kube.Wait(kube.VolumeInterval, mysqlv1.ReasonStorageGrowing))
	}
	return out
}

func (r *Reconciler) growClaim(ctx context.Context, s *scope, claim *corev1.PersistentVolumeClaim, want resource.Quantity) error {
	asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity, bound := claim.Status.Capacity[corev1.ResourceStorage]
	switch {
	case asked.Cmp(want) >= 0:
		if bound && capacity.Cmp(asked) < 0 {
			s.found.growing = append(s.found.growing, describeExpansion(claim, capacity, asked))
		}
		return nil
	case claim.Status.Phase != corev1.ClaimBound:
		return nil // only a bound PVC can be expanded
	}
	refusal, err := kube.ExpansionBlocker(ctx, r.Uncached, claim)
	if err != nil {
		return err
	}
	if refusal != "" {
		s.found.growRefused = refusal
		return nil
	}
	larger := claim.DeepCopy()
	larger.Spec.Resources.Requests[corev1.ResourceStorage] = want
	if err := kube.PatchExact(ctx, r.Client, claim, larger, naming.OwnerCluster); err != nil {
		return err
	}
	s.found.growing = append(s.found.growing, describeExpansion(claim, capacity, want))
	if want.Cmp(s.cluster.Spec.Storage.Size) > 0 {
		s.found.events = append(s.found.events, events.VolumeGrows(claim.Name, asked.String(), want.String()))
	}
	return nil
}

func describeExpansion(claim *corev1.PersistentVolumeClaim, from, to resource.Quantity) string {
	parts := []string{fmt.Sprintf("%s from %s to %s", claim.Name, from.String(), to.String())}
	for _, c := range claim.Status.Conditions {
		if c.Status == corev1.ConditionTrue && c.Message != "" {
			parts = append(parts, "("+c.Message+")")
		}
	}
	return strings.Join(parts, " ")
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
			failed = errors.Join(failed, r.createPVC(ctx, s, name))
		}
	}
	return failed
}

// outdatedVolumes returns the instances whose volume is about to be replaced because of its StorageClass, and is
// therefore not expanded. A volume that is to shrink may still have to grow while its data does not fit.
func (s *scope) outdatedVolumes() []string {
	storage := s.scalingState().Storage
	changed := storage.ClassChanged || storage.Size > 0 && storage.Class != ptr.Deref(s.cluster.Spec.Storage.StorageClassName, "")
	if !changed || storage.ShrinkFrom > 0 {
		return nil
	}
	return scalingView(s, observedView(s)).Outdated()
}

func templateSize(set *appsv1.StatefulSet) resource.Quantity {
	return claimTemplate(set).Spec.Resources.Requests[corev1.ResourceStorage]
}

// claimTemplate returns a copy of the PVC template for the data volume.
func claimTemplate(set *appsv1.StatefulSet) *corev1.PersistentVolumeClaim {
	for i := range set.Spec.VolumeClaimTemplates {
		if template := &set.Spec.VolumeClaimTemplates[i]; template.Name == naming.VolumeData {
			return template.DeepCopy()
		}
	}
	return &corev1.PersistentVolumeClaim{}
}
