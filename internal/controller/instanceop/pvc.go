// SPDX-License-Identifier: Apache-2.0

package instanceop

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// CreatePVC creates an instance's PVC from the StatefulSet's template and the current storage settings.
func (a Actor) CreatePVC(ctx context.Context, name string) error {
	if a.State.Set == nil {
		return errors.New("create PVC " + naming.PVC(name) + ": the StatefulSet does not exist")
	}
	volume := a.State.NewVolume()
	claim := &corev1.PersistentVolumeClaim{
		Namespace: a.State.Cluster.Namespace, Name: naming.PVC(name), Labels: resources.Labels(a.State.Cluster),
		Spec: ClaimTemplate(a.State.Set).Spec,
	}
	claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: *resource.NewQuantity(volume.Size, resource.BinarySI)}
	if volume.ClassChanged {
		claim.Spec.StorageClassName = resources.StorageClass(a.State.Cluster)
	}
	if volume.Generation != 0 {
		metav1.SetMetaDataAnnotation(&claim.ObjectMeta, naming.AnnotationStorageGeneration, strconv.FormatInt(volume.Generation, 10))
	}
	// A PVC that already exists, without the label or just created by the StatefulSet, is found by the next reconcile.
	resources.Inherited(a.State.Cluster).SetOn(claim)
	if err := client.IgnoreAlreadyExists(a.Client.Create(ctx, claim, client.FieldOwner(naming.OwnerCluster))); err != nil {
		return fmt.Errorf("create PVC %s: %w", claim.Name, err)
	}
	return nil
}

// ClaimTemplate returns a copy of the PVC template for the data volume.
func ClaimTemplate(set *appsv1.StatefulSet) *corev1.PersistentVolumeClaim {
	for i := range set.Spec.VolumeClaimTemplates {
		if template := &set.Spec.VolumeClaimTemplates[i]; template.Name == naming.VolumeData {
			return template.DeepCopy()
		}
	}
	return &corev1.PersistentVolumeClaim{}
}

// Growth is the state of a PVC's expansion. It is zero if there is none.
type Growth struct {
	// Progress describes an expansion that is under way.
	Progress string
	// Refusal explains why the PVC cannot be expanded.
	Refusal string
}

// GrowPVC expands an instance's PVC to the size that it needs, if its StorageClass allows it.
func (a Actor) GrowPVC(ctx context.Context, instance string, claim *corev1.PersistentVolumeClaim) (Growth, error) {
	want, asked := a.State.WantedSize(instance, claim), claim.Spec.Resources.Requests[corev1.ResourceStorage]
	capacity, bound := claim.Status.Capacity[corev1.ResourceStorage]
	switch {
	case asked.Cmp(want) >= 0:
		if bound && capacity.Cmp(asked) < 0 {
			return Growth{Progress: describeExpansion(claim, capacity, asked)}, nil
		}
		return Growth{}, nil
	case claim.Status.Phase != corev1.ClaimBound:
		return Growth{}, nil // only a bound PVC can be expanded
	}
	if refusal, err := kube.ExpansionBlocker(ctx, a.Uncached, claim); err != nil || refusal != "" {
		return Growth{Refusal: refusal}, err
	}
	larger := claim.DeepCopy()
	larger.Spec.Resources.Requests[corev1.ResourceStorage] = want
	if err := kube.PatchExact(ctx, a.Client, claim, larger, naming.OwnerCluster); err != nil {
		return Growth{}, err
	}
	if want.Cmp(a.State.Cluster.Spec.Storage.Size) > 0 {
		a.record(events.VolumeGrows(claim.Name, asked.String(), want.String()))
	}
	return Growth{Progress: describeExpansion(claim, capacity, want)}, nil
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
