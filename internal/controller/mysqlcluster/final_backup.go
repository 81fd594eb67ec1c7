// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/events"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups,verbs=create;delete;get

const (
	// finalBackupStartTimeout is how long an attempt of the final backup may wait for a primary or a Secret.
	finalBackupStartTimeout = 10 * time.Minute
	finalBackupInterval     = 2 * time.Second
)

// reconcileDeletion applies the deletion policy. It returns done = false while the cluster must keep running for its
// final backup.
func (r *Reconciler) reconcileDeletion(ctx context.Context, s *scope) (out kube.Outcome, done bool) {
	policy := s.cluster.Spec.DeletionPolicy
	if policy == mysqlv1.DeletionBackupThenDelete {
		var err error
		if policy, err = r.takeFinalBackup(ctx, s); policy == mysqlv1.DeletionBackupThenDelete {
			return kube.Wait(finalBackupInterval, mysqlv1.ReasonDeleting).Merge(kube.From(err)), false
		}
	}
	return r.finalize(ctx, s, policy), true
}

// takeFinalBackup returns the policy that now applies: Delete once the backup has completed, Retain if it cannot be
// taken, and BackupThenDelete until then.
func (r *Reconciler) takeFinalBackup(ctx context.Context, s *scope) (mysqlv1.DeletionPolicy, error) {
	const waiting = mysqlv1.DeletionBackupThenDelete
	if s.cluster.Annotations[naming.AnnotationFinalBackupFailed] != "" {
		return mysqlv1.DeletionRetain, nil
	}
	name := naming.WithSuffix(s.cluster.Name, "final-"+naming.ShortHash(string(s.cluster.UID)))
	backup := &mysqlv1.MySQLBackup{}
	err := r.Uncached.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, backup)
	if client.IgnoreNotFound(err) != nil {
		return waiting, fmt.Errorf("get MySQLBackup %s: %w", name, err)
	}
	if backup.Status.Phase == mysqlv1.OperationCompleted && backup.DeletionTimestamp == nil {
		return mysqlv1.DeletionDelete, nil
	}
	cause := finalBackupFailure(s.cluster, s.set, backup, s.now)
	if cause == "" && err != nil {
		cause, err = r.createFinalBackup(ctx, s, name)
	}
	if cause == "" {
		return waiting, err
	}
	if err := r.abandonFinalBackup(ctx, s, backup, cause); err != nil {
		return waiting, err
	}
	return mysqlv1.DeletionRetain, nil
}

// finalBackupFailure returns why the final backup cannot be taken, or "". The backup is empty if it does not exist yet.
func finalBackupFailure(c *mysqlv1.MySQLCluster, set *appsv1.StatefulSet, backup *mysqlv1.MySQLBackup, now time.Time) string {
	complete := spec.Complete(backup)
	switch {
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return fmt.Sprintf("MySQLBackup %s failed: %s", backup.Name, complete.Message)
	case slices.Contains(c.Finalizers, metav1.FinalizerDeleteDependents) || set == nil || set.DeletionTimestamp != nil:
		return "the instances are already being deleted, as they are in a foreground deletion or with their namespace"
	case !haOf(c).Bootstrapped:
		return "the cluster has no data yet"
	case startIsOverdue(backup, c.DeletionTimestamp.Time, now):
		return fmt.Sprintf("the backup did not start within %s: %s", finalBackupStartTimeout,
			cmp.Or(complete.Message, "its MySQLBackup could not be created"))
	}
	return ""
}

// startIsOverdue is false while a Job of this or an earlier backup runs, because every Job has its own deadline.
func startIsOverdue(backup *mysqlv1.MySQLBackup, requested, now time.Time) bool {
	reason := mysqlv1.Reason(spec.Complete(backup).Reason)
	if reason == mysqlv1.ReasonBackupRunning || reason == mysqlv1.ReasonWaitingForBackup {
		return false
	}
	return now.Sub(cmp.Or(spec.TimeOf(backup.Status.RetryTime), requested)) > finalBackupStartTimeout
}

// createFinalBackup returns a cause if the API server refuses the object, as it does in a terminating namespace.
func (r *Reconciler) createFinalBackup(ctx context.Context, s *scope, name string) (cause string, err error) {
	settings, _ := spec.ForCluster(s.cluster)
	backup := spec.NewBackup(s.cluster.Namespace, name, s.cluster.Name, naming.TriggerFinal)
	backup.Spec.RetentionDays = settings.RetentionDays
	switch err := r.Client.Create(ctx, backup, client.FieldOwner(naming.OwnerCluster)); {
	case apierrors.IsForbidden(err) || apierrors.IsInvalid(err):
		return err.Error(), nil
	case err != nil:
		return "", fmt.Errorf("create MySQLBackup %s: %w", name, err)
	}
	s.found.events = append(s.found.events, events.BackupCreated(name, "the cluster is deleted when it completes"))
	return "", nil
}

// abandonFinalBackup records the fallback to Retain on the cluster, so that no later reconcile reverses it. It deletes
// an unfinished backup, which would otherwise run on the next cluster of this name.
func (r *Reconciler) abandonFinalBackup(ctx context.Context, s *scope, backup *mysqlv1.MySQLBackup, cause string) error {
	if backup.UID != "" && !backup.Status.Phase.Finished() {
		if _, err := kube.DeleteExact(ctx, r.Client, backup); err != nil {
			return err
		}
	}
	marked := s.cluster.DeepCopy()
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, naming.AnnotationFinalBackupFailed, cause)
	if err := kube.PatchExact(ctx, r.Client, s.cluster, marked, naming.OwnerCluster); err != nil {
		return err
	}
	s.cluster = marked
	s.found.events = append(s.found.events, events.FinalBackupFailed(cause))
	return nil
}
