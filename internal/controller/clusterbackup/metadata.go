// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"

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
	if s.pvc == nil || s.pvc.Labels[naming.LabelBackupOf] != s.cluster.Name {
		return failed
	}
	// The cache does not select this PVC, so reads of other PVCs must not wait for it to show this write.
	return errors.Join(failed, kube.PatchMetadata(ctx, r.Client, s.pvc, inherit, owner, client.DisableReadYourWritesConsistency))
}
