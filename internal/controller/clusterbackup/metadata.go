// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups,verbs=patch

// reconcileMetadata updates spec.inheritedMetadata on the MySQLBackups and the PVC that the operator has created. A Job
// keeps the metadata that it was created with.
func (r *Reconciler) reconcileMetadata(ctx context.Context, s *state) error {
	inherit, owner := resources.Inherited(s.cluster).SetOn, client.FieldOwner(naming.OwnerBackup)
	var failed error
	for _, backup := range s.backups {
		if backup.Labels[naming.LabelTrigger] != "" {
			failed = errors.Join(failed, kube.PatchMetadata(ctx, r.Client, backup, inherit, owner))
		}
	}
	if !s.enabled && len(s.backups) == 0 {
		return failed
	}
	pvc, key := &corev1.PersistentVolumeClaim{}, client.ObjectKey{Namespace: s.cluster.Namespace, Name: naming.BackupPVC(s.cluster.Name)}
	if err := r.Uncached.Get(ctx, key, pvc); client.IgnoreNotFound(err) != nil {
		return errors.Join(failed, fmt.Errorf("get PVC %s: %w", key.Name, err))
	}
	if pvc.Labels[naming.LabelBackupOf] != s.cluster.Name {
		return failed
	}
	// The cache does not select this PVC, so reads of other PVCs must not wait for it to show this write.
	return errors.Join(failed, kube.PatchMetadata(ctx, r.Client, pvc, inherit, owner, client.DisableReadYourWritesConsistency))
}
