// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

func restoreToNewCluster(ctx context.Context, s cli.Session, source *mysqlv1.MySQLCluster, o restoreOptions) error {
	cluster := restoredCluster(source, o)
	if err := chooseVersion(ctx, s, source, cluster, o); err != nil {
		return err
	}
	s.MatchVolumeSize(ctx, source, cluster)
	if err := s.API.Create(ctx, cluster); err != nil {
		return fmt.Errorf("create MySQLCluster %s: %w", o.to, err)
	}
	return follow(ctx, s, o.waitOptions, operation{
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
		Namespace: source.Namespace, Name: o.to, Spec: cli.CopiedSpec(source, recovery),
	}
	c.Spec.DeletionPolicy = ""
	return c
}

// recoveryState interprets the status of a cluster with bootstrap.recovery.
func recoveryState(c *mysqlv1.MySQLCluster) operationState {
	restore, available := c.Status.Restore, cli.Condition(c, mysqlv1.ConditionAvailable)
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
		return operationState{message: RestoreProgress(restore), stage: ptr.Deref(restore.Progress, mysqlv1.Progress{}).Stage}
	case available.Status != metav1.ConditionTrue:
		return operationState{message: cmp.Or(available.Message, cli.WaitingForOperator)}
	case restore == nil:
		return operationState{phase: mysqlv1.OperationFailed, message: "it adopted existing PVCs of that name, " +
			"so nothing was restored; choose another name with --to"}
	}
	return operationState{phase: mysqlv1.OperationCompleted}
}

// RestoreProgress returns one line about the restore of a cluster.
func RestoreProgress(r *mysqlv1.ClusterRestoreStatus) string {
	if line := cli.RenderProgress(r.Progress); line != "" {
		return line
	}
	if r.Message == "" {
		return string(r.Step)
	}
	return string(r.Step) + ": " + r.Message
}
