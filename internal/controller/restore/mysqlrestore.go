// SPDX-License-Identifier: Apache-2.0

package restore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/kube/runrecord"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// report is the state of a MySQLRestore.
type report struct {
	phase   mysqlv1.OperationPhase
	reason  mysqlv1.Reason
	message string
}

func failure(format string, args ...any) report {
	return report{mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, fmt.Sprintf(format, args...)}
}

func (r *Reconciler) reconcileRestores(ctx context.Context, s *state) error {
	for _, restore := range s.restores {
		if err := r.reconcileRestore(ctx, s, restore); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}

// reconcileRestore starts, refuses or reports an unfinished MySQLRestore.
func (r *Reconciler) reconcileRestore(ctx context.Context, s *state, restore *mysqlv1.MySQLRestore) error {
	err := runrecord.Sync(ctx, r.Tasks.Client, naming.OwnerRestore, restore, r.Clock.Now())
	if err != nil || restore.Status.Phase.Finished() {
		return err
	}
	result, decided := reportOf(restore, s.cluster, r.Clock.Now())
	if !decided {
		if result, err = r.begin(ctx, s, restore); err != nil {
			return err
		}
	}
	updated := restore.DeepCopy()
	apply(updated, result, s, r.Clock.Now())
	return kube.StoreStatus(ctx, r.Tasks.Client, naming.OwnerRestore, restore, updated)
}

func (r *Reconciler) recordResults(ctx context.Context, s *state) (err error) {
	for _, restore := range s.unrecorded {
		err = errors.Join(err, client.IgnoreNotFound(runrecord.Sync(ctx, r.Tasks.Client, naming.OwnerRestore, restore, r.Clock.Now())))
	}
	return err
}

// reportOf returns the state of a MySQLRestore; decided is false if it may start. A restore that cannot start now
// fails instead of waiting, so that it cannot replace data at some later, unexpected time.
func reportOf(restore *mysqlv1.MySQLRestore, cluster *mysqlv1.MySQLCluster, now time.Time) (result report, decided bool) {
	name := restore.Spec.MySQLClusterRef.Name
	switch namespace := restore.Spec.MySQLClusterRef.Namespace; {
	case namespace != "" && namespace != restore.Namespace:
		return failure("a MySQLRestore must be in the namespace of its cluster, %s", namespace), true
	case cluster == nil:
		return failure("MySQLCluster %s does not exist; to restore into a new cluster, use spec.bootstrap.recovery", name), true
	case cluster.Status.Restore != nil && cluster.Status.Restore.ID == string(restore.UID):
		return progressOf(cluster.Status, operation.Of(cluster, now)), true
	case restore.Status.Phase == mysqlv1.OperationRunning:
		return failure("the cluster's status no longer has this restore; check the cluster before you try again"), true
	case slices.Contains(cluster.Status.AppliedRestores, restore.Name):
		return failure("a MySQLRestore of this name has already replaced the data of %s, and running it again would remove "+
			"the later writes; delete it, or to restore again, give it a new name", name), true
	}
	if answer := operation.Of(cluster, now).Ask(operation.Restore); answer.Blocks() {
		return failure("%s", answer.Message), true
	}
	if ha := cluster.Status.HA; ha == nil || !ha.Bootstrapped {
		return failure("%s has no data to replace; to restore into a new cluster, use spec.bootstrap.recovery", name), true
	}
	return report{}, false
}

func progressOf(status mysqlv1.MySQLClusterStatus, others operation.Set) report {
	running := report{mysqlv1.OperationRunning, mysqlv1.ReasonRestoring, status.Restore.Message}
	switch {
	case status.Restore.Step == mysqlv1.RestoreFailed:
		return failure("%s", status.Restore.Message)
	case status.Restore.Finding != "":
		running.reason = mysqlv1.ReasonAcceptanceRequired
		return running
	case status.Restore.Step != mysqlv1.RestoreDone:
		return running
	case others.Has(operation.Hibernation):
		message := withWarning("the data has been restored, and the cluster is hibernated", status.Restore.Point)
		return report{mysqlv1.OperationCompleted, mysqlv1.ReasonRestoreCompleted, message}
	case !meta.IsStatusConditionTrue(status.Conditions, string(mysqlv1.ConditionAvailable)):
		running.message = "the data has been restored; waiting for replicas to clone it, so that the primary can open"
		return running
	}
	message := withWarning("the cluster accepts writes on the restored data", status.Restore.Point)
	return report{mysqlv1.OperationCompleted, mysqlv1.ReasonRestoreCompleted, message}
}

// begin stores a new restore in the cluster's status.
func (r *Reconciler) begin(ctx context.Context, s *state, restore *mysqlv1.MySQLRestore) (report, error) {
	members, err := r.observeMembers(ctx, s.cluster)
	if err != nil {
		return report{}, err
	}
	if why := WhyNotStart(s.cluster, members, r.Clock.Now()); why != "" {
		return failure("%s, and create the MySQLRestore again", why), nil
	}
	found := resolved{from: fromCluster(s.cluster)}
	if ref := restore.Spec.BackupRef; ref != nil {
		if found, err = r.resolveBackup(ctx, restore.Namespace, ref.Name, mysqlv1.StorageAccess{}); err != nil {
			return report{}, err
		}
	}
	switch {
	case found.unfinished():
		return report{mysqlv1.OperationPending, mysqlv1.ReasonWaitingForBackup, found.problem.Error()}, nil
	case found.problem != nil:
		return failure("%v", found.problem), nil //nolint:nilerr // the report carries the problem
	}
	found.from.Target = restore.Spec.Target
	status := s.cluster.Status.DeepCopy()
	status.Restore = &mysqlv1.ClusterRestoreStatus{
		Name: restore.Name, ID: string(restore.UID), From: found.from,
		Step: mysqlv1.RestorePreparing, StepTime: metav1.NewTime(r.Clock.Now()), Message: "starting the restore Job",
	}
	return progressOf(*status, nil), r.store(ctx, s, *status)
}

// stageOf returns the progress of the Job, or the step if the Job has done its work.
func stageOf(r *mysqlv1.ClusterRestoreStatus, job *mysqlv1.Progress) *mysqlv1.Progress {
	switch {
	case r.Finding != "":
		return &mysqlv1.Progress{Stage: task.StageAwaitingAcceptance}
	case r.Step != mysqlv1.RestorePreparing:
		return &mysqlv1.Progress{Stage: string(r.Step)}
	}
	return job
}

func apply(restore *mysqlv1.MySQLRestore, result report, s *state, now time.Time) {
	status := &restore.Status
	status.Phase, status.Progress = result.phase, nil
	complete := metav1.Condition{
		Type: string(mysqlv1.ConditionComplete), Status: metav1.ConditionFalse, ObservedGeneration: restore.Generation,
		Reason: string(result.reason), Message: result.message, LastTransitionTime: metav1.NewTime(now),
	}
	switch result.phase {
	case mysqlv1.OperationRunning:
		if status.StartTime == nil {
			status.StartTime = new(metav1.NewTime(now))
		}
		status.Progress = stageOf(s.cluster.Status.Restore, s.progress)
	case mysqlv1.OperationCompleted:
		complete.Status, status.GTIDSet = metav1.ConditionTrue, s.cluster.Status.Restore.Point.GTIDSet
		status.CompletionTime = new(metav1.NewTime(now))
	case mysqlv1.OperationFailed:
		status.CompletionTime = new(metav1.NewTime(now))
	case mysqlv1.OperationPending:
	}
	meta.SetStatusCondition(&status.Conditions, complete)
}
