// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

// +kubebuilder:rbac:groups=mysql.keelson.dev,resources=mysqlbackups,verbs=create;delete;get

const (
	// finalBackupStartTimeout is how long an attempt of the final backup may wait for a primary or a Secret.
	finalBackupStartTimeout = 10 * time.Minute
	finalBackupInterval     = 2 * time.Second
	// finalReportTimeout is how long an operator that has just started waits for the primary's executed GTID set.
	finalReportTimeout = 30 * time.Second
)

// reconcileDeletion applies the deletion policy. It returns done = false while the cluster must keep running for its
// final backup.
func (r *Reconciler) reconcileDeletion(ctx context.Context, s *scope) (out kube.Outcome, done bool) {
	if s.cluster.Spec.DeletionProtection {
		return s.holdDeletion()
	}
	if s.awaitsUnfence() {
		return kube.Wait(kube.DeletionInterval, mysqlv1.ReasonDeleting), false
	}
	if err := errors.Join(r.writePVCMetadata(ctx, s), releaseBackupPVC(ctx, r.Uncached, r.Client, s.cluster)); err != nil {
		return kube.Retry(err), true
	}
	policy := s.cluster.Spec.DeletionPolicy
	if policy == mysqlv1.DeletionBackupThenDelete {
		var err error
		if policy, err = r.takeFinalBackup(ctx, s); policy == mysqlv1.DeletionBackupThenDelete {
			return kube.Wait(finalBackupInterval, mysqlv1.ReasonDeleting).Merge(kube.From(err)), false
		}
	}
	return r.finalize(ctx, s, policy), true
}

// takeFinalBackup returns the policy that now applies: Delete once the backup has been accepted, Retain if it cannot be
// taken or is insufficient, and BackupThenDelete until then.
func (r *Reconciler) takeFinalBackup(ctx context.Context, s *scope) (mysqlv1.DeletionPolicy, error) {
	const waiting = mysqlv1.DeletionBackupThenDelete
	if s.cluster.Annotations[naming.AnnotationFinalBackupFailed] != "" {
		return mysqlv1.DeletionRetain, nil
	}
	// Without its CRD the backup cannot be created or read, and waiting for it would keep the other CRDs terminating.
	switch retain, err := r.isUninstalling(ctx, s); {
	case err != nil:
		return waiting, err
	case retain:
		return mysqlv1.DeletionRetain, nil
	}
	return r.advanceFinalBackup(ctx, s)
}

// advanceFinalBackup creates or observes the MySQLBackup. It returns the policy that now applies.
func (r *Reconciler) advanceFinalBackup(ctx context.Context, s *scope) (mysqlv1.DeletionPolicy, error) {
	const waiting = mysqlv1.DeletionBackupThenDelete
	name := naming.WithSuffix(s.cluster.Name, "final-"+naming.ShortHash(string(s.cluster.UID)))
	backup := &mysqlv1.MySQLBackup{}
	err := r.Uncached.Get(ctx, client.ObjectKey{Namespace: s.cluster.Namespace, Name: name}, backup)
	if client.IgnoreNotFound(err) != nil {
		return waiting, fmt.Errorf("get MySQLBackup %s: %w", name, err)
	}
	if backup.Status.Phase == mysqlv1.OperationCompleted && backup.DeletionTimestamp == nil {
		return r.decideAfterFinalBackup(ctx, s, backup)
	}
	cause := finalBackupFailure(s.cluster, s.set, backup, s.now)
	if cause == "" && err != nil {
		cause, err = r.createFinalBackup(ctx, s, name)
	}
	if cause == "" {
		return waiting, err
	}
	return r.abandonFinalBackup(ctx, s, backup, cause)
}

// decideAfterFinalBackup decides whether the completed backup allows deleting the PVCs. The primary stayed open during
// the backup, so it may have acknowledged later writes. The decision is stored before the pods are stopped, because
// nothing is reported afterwards.
func (r *Reconciler) decideAfterFinalBackup(ctx context.Context, s *scope, backup *mysqlv1.MySQLBackup) (mysqlv1.DeletionPolicy, error) {
	if s.cluster.Annotations[naming.AnnotationFinalBackupAccepted] == string(backup.UID) {
		return mysqlv1.DeletionDelete, nil
	}
	// The GTID set in the status is not used, because it is updated only together with other changes.
	primary := s.ha().Primary
	reported := r.Instances.Observe(s.state().Key(primary))
	if cause := unsavedWrites(s.cluster, backup, reported, s.now); cause != "" {
		justSeen := s.now.Sub(s.seen[primary].since) < finalReportTimeout
		if reported.Snapshot == nil && justSeen && !instancesAreDeleted(s.cluster, s.set) {
			return mysqlv1.DeletionBackupThenDelete, nil
		}
		return r.abandonFinalBackup(ctx, s, backup, cause)
	}
	if err := r.annotate(ctx, s, naming.AnnotationFinalBackupAccepted, string(backup.UID)); err != nil {
		return mysqlv1.DeletionBackupThenDelete, err
	}
	return mysqlv1.DeletionDelete, nil
}

// unsavedWrites returns why acknowledged writes may be in neither the completed backup nor the binlog archive, or "".
func unsavedWrites(c *mysqlv1.MySQLCluster, backup *mysqlv1.MySQLBackup, primary Observation, now time.Time) string {
	if meta.IsStatusConditionTrue(c.Status.Conditions, string(mysqlv1.ConditionBinlogsArchived)) {
		return ""
	}
	const prefix = "BinlogsArchived is not True, and "
	written, known := clusterstate.Executed(primary.Snapshot)
	saved, err := gtid.Parse(backup.Status.GTIDSet)
	switch {
	case !known || !primary.IsRecent(now):
		return prefix + "the primary does not report whether it has transactions that are not in MySQLBackup " + backup.Name
	case err != nil:
		return prefix + "the GTID set in the status of MySQLBackup " + backup.Name + " is truncated or invalid"
	case !saved.Contains(written):
		return prefix + "the primary has transactions that are not in MySQLBackup " + backup.Name
	}
	return ""
}

func instancesAreDeleted(c *mysqlv1.MySQLCluster, set *appsv1.StatefulSet) bool {
	return slices.Contains(c.Finalizers, metav1.FinalizerDeleteDependents) || set == nil || set.DeletionTimestamp != nil
}

// finalBackupFailure returns why the final backup cannot be taken, or "". The backup is empty if it does not exist yet.
func finalBackupFailure(c *mysqlv1.MySQLCluster, set *appsv1.StatefulSet, backup *mysqlv1.MySQLBackup, now time.Time) string {
	complete := spec.Complete(backup)
	switch {
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return fmt.Sprintf("MySQLBackup %s failed: %s", backup.Name, complete.Message)
	case instancesAreDeleted(c, set):
		return "the instances are already being deleted, as they are in a foreground deletion or with their namespace"
	case c.Status.ScalingStep().Hibernates():
		return "the cluster is hibernated"
	case !clusterstate.HAOf(c).Bootstrapped:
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
	resources.Inherited(s.cluster).SetOn(backup)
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
func (r *Reconciler) abandonFinalBackup(ctx context.Context, s *scope, backup *mysqlv1.MySQLBackup, cause string) (mysqlv1.DeletionPolicy, error) {
	if backup.UID != "" && !backup.Status.Phase.Finished() {
		if _, err := kube.DeleteExact(ctx, r.Client, backup); err != nil {
			return mysqlv1.DeletionBackupThenDelete, err
		}
	}
	if err := r.annotate(ctx, s, naming.AnnotationFinalBackupFailed, cause); err != nil {
		return mysqlv1.DeletionBackupThenDelete, err
	}
	s.found.events = append(s.found.events, events.FinalBackupFailed(cause))
	return mysqlv1.DeletionRetain, nil
}

// annotate sets an annotation on the cluster. It fails if the cluster has changed since it was read.
func (r *Reconciler) annotate(ctx context.Context, s *scope, key, value string) error {
	marked := s.cluster.DeepCopy()
	metav1.SetMetaDataAnnotation(&marked.ObjectMeta, key, value)
	if err := kube.PatchExact(ctx, r.Client, s.cluster, marked, naming.OwnerCluster); err != nil {
		return err
	}
	s.cluster = marked
	return nil
}
