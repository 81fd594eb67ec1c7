// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/resources"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create;get;list;patch;watch
// +kubebuilder:rbac:groups=storage.k8s.io,resources=storageclasses,verbs=get

// reconcileStorage expands the PVCs, if their StorageClass allows it, to storage.size or, with storage.maxSize, to the
// size that each one needs. A PVC that is already larger, such as a retained one, is left unchanged.
func (r *Reconciler) reconcileStorage(ctx context.Context, s *scope) kube.Outcome {
	failed := errors.Join(r.adoptPVCs(ctx, s), r.confirmPVCs(ctx, s))
	for _, name := range s.names() {
		claim := s.claims[name]
		if claim == nil || claim.DeletionTimestamp != nil {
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
		if others := s.newVolumeSize(); others.Cmp(want) > 0 {
			return others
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

// createPVCs creates the PVCs of new instances if the StatefulSet would create them too small. Its volumeClaimTemplates
// are immutable and keep the cluster's original size. Recreating the StatefulSet with orphaned pods is not safe: if
// that happens twice in quick succession, the garbage collector can delete all pods.
//
// Nothing is created if the volumes cannot be expanded, because one larger volume would hide the problem until the
// smaller ones are full.
func (r *Reconciler) createPVCs(ctx context.Context, s *scope) error {
	size := s.newVolumeSize()
	if s.set == nil || s.found.growRefused != "" || size.Cmp(templateSize(s.set)) <= 0 {
		return nil
	}
	var failed error
	for i := range int(resources.Replicas(s.cluster)) {
		name := naming.Instance(s.cluster.Name, i)
		if s.claims[name] != nil {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: s.cluster.Namespace, Name: naming.PVC(name), Labels: resources.Labels(s.cluster)},
			Spec:       claimTemplate(s.set).Spec,
		}
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: size}
		// A PVC that already exists, without the label or just created by the StatefulSet, is found by the next reconcile.
		if err := r.Client.Create(ctx, claim, client.FieldOwner(naming.OwnerCluster)); err != nil && !apierrors.IsAlreadyExists(err) {
			failed = errors.Join(failed, fmt.Errorf("create PVC %s: %w", claim.Name, err))
		}
	}
	return failed
}

// newVolumeSize returns the largest actual size of the cluster's volumes, so that a clone fits. This may be less than
// storage.size: if the driver cannot expand to that size, it cannot provision it either, and no instance could be added
// or re-cloned. The new volume is then expanded with the others. Capacity beyond a PVC's request is ignored, because a
// PVC for 100Gi may be bound to the only disk of 368Gi.
func (s *scope) newVolumeSize() resource.Quantity {
	var largest resource.Quantity
	for _, claim := range s.claims {
		has, asked := claim.Status.Capacity[corev1.ResourceStorage], claim.Spec.Resources.Requests[corev1.ResourceStorage]
		if has.Cmp(asked) > 0 {
			has = asked
		}
		if has.Cmp(largest) > 0 {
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
