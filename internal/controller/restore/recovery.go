// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/site"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// needsRecovery reports whether bootstrap.recovery must start. It waits until the planner has found every volume
// empty, so that existing data is adopted and never overwritten.
func needsRecovery(cluster *mysqlv1.MySQLCluster) bool {
	bootstrap, status := cluster.Spec.Bootstrap, cluster.Status
	return bootstrap != nil && bootstrap.Recovery != nil && !bootstrap.Recovery.Import &&
		(status.Restore == nil || status.Restore.From == nil) &&
		status.HA != nil && status.HA.Bootstrapping != "" && !status.HA.Bootstrapped
}

// beginRecovery stores the resolved request, or why it cannot be resolved yet.
func (r *Reconciler) beginRecovery(ctx context.Context, s *state) error {
	if !needsRecovery(s.cluster) {
		return nil
	}
	recovery := s.cluster.Spec.Bootstrap.Recovery
	restore := &mysqlv1.ClusterRestoreStatus{
		ID: string(s.cluster.UID), Step: mysqlv1.RestorePreparing, Message: "starting the restore Job", From: recovery.DeepCopy(),
		PVC: naming.PVC(s.cluster.Status.HA.Bootstrapping),
	}
	if recovery.Standby && s.cluster.Spec.Sites != nil {
		restore.From = site.CopySource(s.cluster.Spec.Sites)
	}
	if recovery.BackupRef != nil {
		found, err := r.resolveBackup(ctx, s.cluster.Namespace, recovery.BackupRef.Name, recovery.StorageAccess)
		if err != nil {
			return err
		}
		if restore.From = found.from; found.problem != nil {
			restore.Message = found.problem.Error()
			restore.Step = found.step()
		} else {
			restore.From.Target = recovery.Target
		}
	}
	status := s.cluster.Status.DeepCopy()
	if status.Restore != nil {
		if restore.StepTime = status.Restore.StepTime; equality.Semantic.DeepEqual(restore, status.Restore) {
			return nil
		}
	}
	restore.StepTime, status.Restore = metav1.NewTime(r.Clock.Now()), restore
	return r.store(ctx, s, *status)
}

// resolved is the location of a backup, or the reason that it cannot be restored.
type resolved struct {
	from    *mysqlv1.RecoverySpec
	problem error
}

func (r resolved) unfinished() bool { return errors.Is(r.problem, errBackupUnfinished) }

func (r resolved) step() mysqlv1.RestoreStep {
	if r.unfinished() {
		return mysqlv1.RestorePreparing
	}
	return mysqlv1.RestoreFailed
}

func (r *Reconciler) resolveBackup(ctx context.Context, namespace, name string, access mysqlv1.StorageAccess) (resolved, error) {
	backup := &mysqlv1.MySQLBackup{}
	switch err := r.Tasks.Uncached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, backup); {
	case apierrors.IsNotFound(err):
		return resolved{problem: fmt.Errorf("MySQLBackup %s does not exist in namespace %s; `kubectl get mysqlbackups` "+
			"lists the backups", name, namespace)}, nil
	case err != nil:
		return resolved{}, fmt.Errorf("get MySQLBackup %s: %w", name, err)
	}
	from, problem := fromBackup(backup, access)
	return resolved{from: from, problem: problem}, nil
}
