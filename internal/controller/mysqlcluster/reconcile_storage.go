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

// reconcileStorage asks for larger volumes, where the StorageClass allows it: as large as the spec says or, with storage.maxSize, as each one needs. A volume that is
// larger than asked for, say one that was kept from before, stays so.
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

// growAtPercent is how much of a volume is used when it grows. The alert MySQLVolumeFillsUp waits for more, since it is for volumes that cannot.
const growAtPercent = 80

// wantedSize is what the spec asks for or, where volumes may grow by themselves, what this one needs. Each grows by its own use (ADR 0035).
func (s *scope) wantedSize(instance string, claim *corev1.PersistentVolumeClaim) resource.Quantity {
	want, reported := s.cluster.Spec.Storage.Size, s.observations[instance].Snapshot
	if asked := claim.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Cmp(want) > 0 {
		want = asked
	}
	// The StatefulSet makes volumes as the cluster had them at first. One that is to be cloned onto must have room for what the others have by now.
	if state := reported.GetState(); state == wire.State_STATE_EMPTY || state == wire.State_STATE_CLONING {
		if others := s.newVolumeSize(); others.Cmp(want) > 0 {
			return others
		}
	}
	// A file system that is larger than its volume is the node's own or a shared one, and full for other reasons. Or it has just grown, and the claim does
	// not say so yet.
	most, capacity := s.cluster.Spec.Storage.MaxSize, claim.Status.Capacity[corev1.ResourceStorage]
	if most == nil || reported.GetVolume().GetSizeBytes() > capacity.Value() {
		return want
	}
	return expandedSize(want, reported.GetVolume().GetUsedBytes(), *most)
}

// roomier returns a size with enough room for what is used, and most at most. A step is by half: a provider may let a volume grow a few times a day only.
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
		return nil // it can grow when it is bound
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

// createPVCs makes the volume claims of instances that are to come, where the StatefulSet would make smaller ones: its template keeps the
// size that the cluster began with. A StatefulSet with another template would have to be deleted and made anew around its pods. Whoever
// let a volume grow twice in a second lost all pods at once: the garbage collector did not know yet whose they were by then.
//
// Where volumes cannot grow nothing is made: one larger volume among smaller ones would hide until the small ones are full.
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
		// One that exists without our label, or was made by the StatefulSet a moment ago, is found by the next look.
		if err := r.Client.Create(ctx, claim, client.FieldOwner(naming.OwnerCluster)); err != nil && !apierrors.IsAlreadyExists(err) {
			failed = errors.Join(failed, fmt.Errorf("create volume claim %s: %w", claim.Name, err))
		}
	}
	return failed
}

// newVolumeSize is the largest that a volume of the cluster has: the data of the others are to fit. It may be less than what the spec asks for, which a driver
// may never get to: it makes no new volume of such a size either, and no instance could be added or cloned anew. A new volume grows with the others. What a
// volume has beyond its claim does not count: a claim for 100Gi may be bound to a disk of 368Gi, and there is no second one.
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

// claimTemplate returns a copy of the template of volume claims.
func claimTemplate(set *appsv1.StatefulSet) *corev1.PersistentVolumeClaim {
	for i := range set.Spec.VolumeClaimTemplates {
		if template := &set.Spec.VolumeClaimTemplates[i]; template.Name == naming.VolumeData {
			return template.DeepCopy()
		}
	}
	return &corev1.PersistentVolumeClaim{}
}
