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
	"github.com/keelson-dev/mysql-operator/internal/wire"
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
		if err := r.growClaim(ctx, s, claim, s.wantedSize(name, claim)); err != nil {
			failed = errors.Join(failed, err)
		}
	}
	out := kube.From(errors.Join(failed, r.createPVCs(ctx, s)))
	if len(s.found.growing) > 0 {
		out = out.Merge(kube.Wait(kube.VolumeInterval, mysqlv1.ReasonStorageGrowing))
	}
	return out
}

// growAtPercent is the usage at which a volume is expanded. The MySQLVolumeFillsUp alert has a higher threshold,
// because it is meant for volumes that cannot be expanded.
const growAtPercent = 80

// wantedSize returns storage.size or, with automatic expansion, the size that this volume needs. Each volume grows
// according to its own usage (ADR 0035).
func (s *scope) wantedSize(instance string, claim *corev1.PersistentVolumeClaim) resource.Quantity {
	want, reported := s.cluster.Spec.Storage.Size, s.observations[instance].Snapshot
	if asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Cmp(want) > 0 {
		want = asked
	}
	// The StatefulSet creates PVCs with the cluster's original size. A clone target needs room for the current data.
	if state := reported.GetState(); state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING {
		if others := s.newVolume().Size; others > want.Value() {
			return *resource.NewQuantity(others, resource.BinarySI)
		}
	}
	// A file system larger than its PVC is the node's own or a shared one, and its usage is not only ours. It may also
	// have just been expanded, before the PVC status is updated.
	most, capacity := s.cluster.Spec.Storage.MaxSize, claim.Status.Capacity[corev1.ResourceStorage]
	if most == nil || reported.GetVolume().GetSizeBytes() > capacity.Value() {
		return want
	}
	return expandedSize(want, reported.GetVolume().GetUsedBytes(), *most)
}

// expandedSize returns a size with enough room for used, up to most. Each step adds 50%, because some providers allow
// only a few expansions a day.
func expandedSize(size resource.Quantity, used int64, most resource.Quantity) resource.Quantity {
	for size.Cmp(most) < 0 && used >= size.Value()/100*growAtPercent {
		size = *resource.NewQuantity(size.Value()/2*3, resource.BinarySI)
		if size.Cmp(most) > 0 {
			size = most
		}
	}
	return size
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
		volume, template := s.newVolume(), templateSize(s.set)
		largest := s.largestVolume()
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

// largestVolume returns the largest actual size of the cluster's volumes, so that a clone fits. This may be less than
// storage.size: if the driver cannot expand to that size, it cannot provision it either, and no instance could be added
// or re-cloned. The new volume is then expanded with the others. Capacity beyond a PVC's request is ignored, because a
// PVC for 100Gi may be bound to the only disk of 368Gi.
func (s *scope) largestVolume() resource.Quantity {
	var largest resource.Quantity
	for _, claim := range s.claims {
		has, asked := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
		if has.Cmp(asked) > 0 {
			has = asked
		}
		if has.Cmp(largest) > 0 && claim.Annotations[naming.AnnotationRetained] == "" {
			largest = has
		}
	}
	return largest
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
