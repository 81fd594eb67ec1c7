// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
)

// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=create;get;patch

// observePVC reads the default PVC, also without spec.backup, because it may hold earlier backups.
func (r *Reconciler) observePVC(ctx context.Context, s *state) error {
	pvc, key := &corev1.PersistentVolumeClaim{}, client.ObjectKey{Namespace: s.cluster.Namespace, Name: naming.BackupPVC(s.cluster.Name)}
	switch err := r.Uncached.Get(ctx, key, pvc); {
	case err == nil:
		s.pvc = pvc
	case !apierrors.IsNotFound(err):
		return fmt.Errorf("get PVC %s: %w", key.Name, err)
	}
	return nil
}

// usesDefaultPVC reports whether the cluster's settings or an unfinished backup need the default PVC.
func (s *state) usesDefaultPVC() bool {
	var paths []mysqlv1.StoragePath
	if s.enabled && s.cluster.DeletionTimestamp == nil {
		paths = append(paths, s.settings.StoragePath)
	}
	for _, backup := range s.backups.Unfinished() {
		paths = append(paths, spec.BackupPaths(backup.Spec, s.settings.StoragePath)...)
	}
	return slices.ContainsFunc(paths, func(path mysqlv1.StoragePath) bool { return spec.OnDefaultPVC(path, s.cluster.Name) })
}

// storagePVC returns the default PVC if it exists and holds the storage path, or nil.
func (s *state) storagePVC() *corev1.PersistentVolumeClaim {
	if !spec.OnDefaultPVC(s.settings.StoragePath, s.cluster.Name) {
		return nil
	}
	return s.pvc
}

// reconcilePVC creates, expands and protects the default PVC. It never deletes it.
func (r *Reconciler) reconcilePVC(ctx context.Context, s *state) (err error) {
	switch {
	case !s.usesDefaultPVC():
	case s.pvc == nil:
		err = r.createPVC(ctx, s)
	default:
		err = r.expandPVC(ctx, s)
	}
	if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
		s.pvcRefusal = err.Error()
	}
	name := naming.BackupPVC(s.cluster.Name)
	if s.pvcRefusal != "" && s.lacksVolumeSize() {
		s.events = append(s.events, events.BackupVolumeFailed(name, s.pvcRefusal))
	}
	if err = errors.Join(err, r.protectPVC(ctx, s)); err != nil {
		return fmt.Errorf("reconcile PVC %s: %w", name, err)
	}
	return nil
}

// lacksVolumeSize is false if only an automatic expansion is missing. BackupSpaceAvailable reports that once it
// matters.
func (s *state) lacksVolumeSize() bool {
	return s.pvc == nil || s.pvc.Spec.Resources.Requests.Storage().Cmp(*s.settings.VolumeSize) < 0
}

func (r *Reconciler) createPVC(ctx context.Context, s *state) error {
	pvc := backuppod.DefaultPVC(s.cluster)
	err := r.Client.Create(ctx, pvc, client.FieldOwner(naming.OwnerBackup), client.DisableReadYourWritesConsistency)
	if err == nil {
		s.pvc = pvc
	}
	return err
}

// protectPVC makes the finalizer follow spec.deletionProtection. The cluster controller removes it too, because this
// one may not see the cluster again between the end of the protection and the deletion.
func (r *Reconciler) protectPVC(ctx context.Context, s *state) error {
	protected := s.cluster.Spec.DeletionProtection
	if s.pvc == nil || controllerutil.ContainsFinalizer(s.pvc, naming.FinalizerProtection) == protected {
		return nil
	}
	want := s.pvc.DeepCopy()
	switch {
	case !protected:
		controllerutil.RemoveFinalizer(want, naming.FinalizerProtection)
	case s.pvc.DeletionTimestamp == nil && (s.pvc.Labels[naming.LabelBackupOf] != "" || s.usesDefaultPVC()):
		controllerutil.AddFinalizer(want, naming.FinalizerProtection)
	default:
		return nil
	}
	return r.patchPVC(ctx, s, want)
}

// expandPVC grows a bound PVC that the operator created. A PVC that the user created keeps its size.
func (r *Reconciler) expandPVC(ctx context.Context, s *state) (err error) {
	from, to := s.pvc.Spec.Resources.Requests.Storage(), s.wantedSize()
	if s.pvc.Labels[naming.LabelBackupOf] == "" || s.pvc.Status.Phase != corev1.ClaimBound || s.pvc.DeletionTimestamp != nil ||
		from.Cmp(to) >= 0 {
		return nil
	}
	if s.pvcRefusal, err = kube.ExpansionBlocker(ctx, r.Uncached, s.pvc); err != nil || s.pvcRefusal != "" {
		return err
	}
	want := s.pvc.DeepCopy()
	want.Spec.Resources.Requests[corev1.ResourceStorage] = to
	if err = r.patchPVC(ctx, s, want); err == nil {
		s.events = append(s.events, events.VolumeGrows(want.Name, from.String(), to.String()))
	}
	return err
}

func (r *Reconciler) patchPVC(ctx context.Context, s *state, want *corev1.PersistentVolumeClaim) error {
	patch := client.MergeFromWithOptions(s.pvc, client.MergeFromWithOptimisticLock{})
	// The cache does not select this PVC, so reads of other PVCs must not wait for it to show this write.
	err := r.Client.Patch(ctx, want, patch, client.FieldOwner(naming.OwnerBackup), client.DisableReadYourWritesConsistency)
	if err == nil {
		s.pvc = want
	}
	return err
}

// wantedSize returns volumeSize, or the size at which the PVC has room for the next full backup.
func (s *state) wantedSize() resource.Quantity {
	size := *s.settings.VolumeSize
	if requested := s.pvc.Spec.Resources.Requests.Storage(); requested.Cmp(size) > 0 {
		size = *requested
	}
	v := s.ownVolume()
	if v == nil {
		return size
	}
	used := v.Bytes - v.FreeBytes
	// A running backup is already taking that room.
	if len(s.backups.InPhase(mysqlv1.OperationRunning)) == 0 {
		used += s.nextFullSize()
	}
	if v.Inodes > 0 { // A larger volume has more inodes too.
		used = max(used, v.Bytes/v.Inodes*(v.Inodes-v.FreeInodes))
	}
	return clusterstate.ExpandedSize(size, used, spec.MaxVolumeSize(s.cluster))
}

// ownVolume returns the measurement of the default PVC, or nil. A file system that is larger than its PVC is the node's
// own or a shared one, and its usage is not only ours.
func (s *state) ownVolume() *task.Volume {
	if v, pvc := s.volume(), s.storagePVC(); v != nil && pvc != nil && v.Bytes <= pvc.Status.Capacity.Storage().Value() {
		return v
	}
	return nil
}

// isExpanding reports whether the default PVC holds the storage path and is smaller than requested.
func (s *state) isExpanding() bool {
	pvc := s.storagePVC()
	return pvc != nil && pvc.Status.Phase == corev1.ClaimBound &&
		pvc.Status.Capacity.Storage().Cmp(*pvc.Spec.Resources.Requests.Storage()) < 0
}

// pvcDeletion describes a pending deletion of the PVC that holds the storage path, or returns "".
func (s *state) pvcDeletion() string {
	pvc := s.storagePVC()
	if pvc == nil || pvc.DeletionTimestamp == nil {
		return ""
	}
	release := "delete the pods that mount it"
	if s.cluster.Spec.DeletionProtection && controllerutil.ContainsFinalizer(pvc, naming.FinalizerProtection) {
		release = "do the same for any deleted data PVC, set spec.deletionProtection to false, and " + release
	}
	return fmt.Sprintf("PVC %s was deleted, so no new backup or restore can mount it. To keep its backups, set "+
		"persistentVolumeReclaimPolicy: Retain on its PersistentVolume. Then %s; the operator creates an empty PVC", pvc.Name, release)
}
