// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func (s session) restoreToNewCluster(ctx context.Context, source *mysqlv1.MySQLCluster, o restoreOptions) error {
	cluster := restoredCluster(source, o)
	s.matchVolumeSize(ctx, source, cluster)
	if err := s.api.Create(ctx, cluster, client.FieldOwner(fieldOwner)); err != nil {
		return fmt.Errorf("create MySQLCluster %s: %w", o.to, err)
	}
	return s.follow(ctx, o.waitOptions, operation{
		kind: "MySQLCluster", object: cluster,
		state: func() operationState {
			state := recoveryState(cluster)
			state.result = fmt.Sprintf("%s is a copy of %s, restored to %s, and accepts writes. "+
				"Its credentials are in the Secret %s. Set spec.backup to back it up.",
				o.to, source.Name, o.describe(), naming.SecretApp(o.to)) + restoreWarning(cluster)
			return state
		},
	})
}

// restoredCluster returns a cluster like source that starts from its backups. A copy is often temporary, so it takes no
// backups of its own and gets the default deletionPolicy.
func restoredCluster(source *mysqlv1.MySQLCluster, o restoreOptions) *mysqlv1.MySQLCluster {
	recovery := &mysqlv1.RecoverySpec{BackupRef: o.backupRef(), Target: o.target()}
	if recovery.BackupRef == nil {
		settings, _ := spec.ForCluster(source)
		recovery.StoragePath, recovery.StorageAccess = settings.StoragePath, settings.StorageAccess
		recovery.SourceCluster = source.Namespace + "/" + source.Name
	}
	c := &mysqlv1.MySQLCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: source.Namespace, Name: o.to}, Spec: copiedSpec(source, recovery),
	}
	c.Spec.DeletionPolicy = ""
	return c
}

// copiedSpec returns the spec of a cluster that starts with the data of source, without what two clusters cannot share.
func copiedSpec(source *mysqlv1.MySQLCluster, recovery *mysqlv1.RecoverySpec) mysqlv1.MySQLClusterSpec {
	copied := *source.Spec.DeepCopy()
	copied.Backup, copied.InitialSQL, copied.Import, copied.Sites = nil, nil, nil, nil
	copied.Services.RW.NodePort, copied.Services.RO.NodePort = 0, 0
	copied.Bootstrap = cmp.Or(copied.Bootstrap, &mysqlv1.BootstrapSpec{})
	copied.Bootstrap.Recovery = recovery
	return copied
}

func (s session) matchVolumeSize(ctx context.Context, source, cluster *mysqlv1.MySQLCluster) {
	// The source's volumes may have grown beyond storage.size. Without permission to read PVCs, that size is kept.
	var pvc corev1.PersistentVolumeClaim
	key := client.ObjectKey{Namespace: source.Namespace, Name: naming.PVC(cmp.Or(source.Status.Primary, naming.Instance(source.Name, 0)))}
	if s.api.Get(ctx, key, &pvc) == nil {
		growStorage(&cluster.Spec.Storage, pvc.Spec.Resources.Requests)
	}
}

func growStorage(storage *mysqlv1.StorageSpec, requests corev1.ResourceList) {
	if size := requests[corev1.ResourceStorage]; size.Cmp(storage.Size) > 0 {
		storage.Size = size
	}
	if storage.MaxSize != nil && storage.MaxSize.Cmp(storage.Size) < 0 {
		storage.MaxSize = nil
	}
}

// recoveryState interprets the status of a cluster with bootstrap.recovery.
func recoveryState(c *mysqlv1.MySQLCluster) operationState {
	restore, available := c.Status.Restore, condition(c, mysqlv1.ConditionAvailable)
	invalid := slices.IndexFunc(c.Status.Conditions, func(one metav1.Condition) bool {
		return one.Reason == string(mysqlv1.ReasonInvalidSpec)
	})
	switch {
	case invalid >= 0:
		return operationState{phase: mysqlv1.OperationFailed, message: c.Status.Conditions[invalid].Message}
	case available.Reason == string(mysqlv1.ReasonAcceptanceRequired):
		return operationState{message: available.Message, awaitsUser: true}
	case restore != nil && restore.Step == mysqlv1.RestoreFailed:
		return operationState{phase: mysqlv1.OperationFailed, message: restore.Message}
	case restore != nil && restore.Step != mysqlv1.RestoreDone:
		return operationState{message: restoreProgress(restore), stage: ptr.Deref(restore.Progress, mysqlv1.Progress{}).Stage}
	case available.Status != metav1.ConditionTrue:
		return operationState{message: cmp.Or(available.Message, waitingForOperator)}
	case restore == nil:
		return operationState{phase: mysqlv1.OperationFailed, message: "it adopted existing PVCs of that name, " +
			"so nothing was restored; choose another name with --to"}
	}
	return operationState{phase: mysqlv1.OperationCompleted}
}

func restoreProgress(r *mysqlv1.ClusterRestoreStatus) string {
	if line := renderProgress(r.Progress); line != "" {
		return line
	}
	if r.Message == "" {
		return string(r.Step)
	}
	return string(r.Step) + ": " + r.Message
}
