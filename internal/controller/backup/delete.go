// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// deleteTimeout bounds how long the finalizer keeps a MySQLBackup. After it, the data is left to retention.
const deleteTimeout = time.Hour

// syncFinalizer keeps the finalizer on exactly the backups with deletionPolicy Delete.
func (r *Reconciler) syncFinalizer(ctx context.Context, backup *mysqlv1.MySQLBackup) error {
	change := controllerutil.RemoveFinalizer
	if backup.Spec.DeletionPolicy == mysqlv1.BackupDelete {
		change = controllerutil.AddFinalizer
	}
	before := backup.DeepCopy()
	if !change(backup, naming.BackupFinalizer) {
		return nil
	}
	return kube.PatchExact(ctx, r.Client, before, backup, naming.OwnerBackup)
}

// finalize stops the Job of a deleted backup, deletes its data if the policy says so, and removes the finalizer.
func (r *Reconciler) finalize(ctx context.Context, backup *mysqlv1.MySQLBackup) kube.Outcome {
	if err := r.DeleteJobs(ctx, backup, "", task.KindBackup); err != nil {
		return kube.Retry(err)
	}
	if !controllerutil.ContainsFinalizer(backup, naming.BackupFinalizer) {
		return kube.Done()
	}
	var report []events.Event
	if deletesData(backup) {
		observed, err := r.deleteData(ctx, backup)
		if err := errors.Join(err, r.deleteSnapshotsOf(ctx, backup.Namespace, observed.Status.Backup)); err != nil {
			return kube.Retry(err)
		}
		if !observed.Finished {
			return kube.Wait(taskpod.PollInterval, mysqlv1.ReasonDeleting)
		}
		report = append(report, deletionEvent(backup.Status.SnapshotID, observed))
	}
	released := backup.DeepCopy()
	controllerutil.RemoveFinalizer(released, naming.BackupFinalizer)
	if err := kube.PatchExact(ctx, r.Client, backup, released, naming.OwnerBackup); err != nil {
		return kube.From(client.IgnoreNotFound(err))
	}
	r.Events.Publish(backup, report)
	return kube.Done()
}

// deletesData reports whether a deleted backup may have stored data that is to be deleted with it.
func deletesData(backup *mysqlv1.MySQLBackup) bool {
	// Expired describes only the first copy, and a backup that is missing may have left parts.
	gone := spec.Expired(backup) && spec.Missing(backup) == nil && len(backup.Spec.AdditionalPaths) == 0
	return backup.Spec.DeletionPolicy == mysqlv1.BackupDelete && backup.Status.SnapshotID != "" && !gone
}

func deletionEvent(id string, o taskpod.Observation) events.Event {
	result := o.Status.Backup
	switch {
	case !o.Succeeded:
		return events.BackupDataRetained(id, o.Status.Error)
	case result != nil && len(result.Warnings) > 0:
		return events.BackupDataRetained(id, strings.Join(result.Warnings, "; "))
	}
	return events.BackupDataDeleted(id)
}

// deleteData starts or observes the Job that deletes the data. A failed observation means that the data is retained.
func (r *Reconciler) deleteData(ctx context.Context, backup *mysqlv1.MySQLBackup) (taskpod.Observation, error) {
	if !spec.OwnsData(backup) {
		return taskpod.Failed("this MySQLBackup was recreated from another, so only retention deletes its data"), nil
	}
	now := r.Clock.Now()
	if now.Sub(backup.DeletionTimestamp.Time) > deleteTimeout {
		return taskpod.Failed("the deletion did not finish within %s", deleteTimeout), nil
	}
	attempt := taskpod.AttemptOf(backup, task.KindDelete, 0)
	attempt.Build = func() (backuppod.Pod, error) { return r.deletionPod(ctx, backup) }
	return r.Run(ctx, attempt, now)
}

// storeIsBusy reports whether the deletion must wait. Two concurrent deletions could each rely on the other's backup
// and delete the last two, and a running backup may need this one as its parent.
func (r *Reconciler) storeIsBusy(ctx context.Context, backup *mysqlv1.MySQLBackup) (bool, error) {
	// During a foreground deletion, the garbage collector would delete the new Job.
	if slices.Contains(backup.Finalizers, metav1.FinalizerDeleteDependents) {
		return true, nil
	}
	if job, err := r.activeJob(ctx, backup, task.KindBackup, task.KindDelete); err != nil || job != "" {
		return true, err
	}
	if restoring, err := r.restoreReads(ctx, backup); err != nil || restoring {
		return true, err
	}
	pod, err := r.PodOf(ctx, backup, task.KindBackup)
	return pod != nil && pod.Status.Phase == corev1.PodRunning, err
}

// restoreReads reports whether a cluster in the namespace is being restored from the directory of a backup. The pin of
// a restore does not protect it before its pod runs, or if the store is full.
func (r *Reconciler) restoreReads(ctx context.Context, backup *mysqlv1.MySQLBackup) (bool, error) {
	var list mysqlv1.MySQLClusterList
	if err := r.Client.List(ctx, &list, client.InNamespace(backup.Namespace)); err != nil {
		return false, fmt.Errorf("list MySQLClusters: %w", err)
	}
	return slices.ContainsFunc(list.Items, func(c mysqlv1.MySQLCluster) bool {
		restore := c.Status.Restore
		if restore == nil || restore.From == nil || restore.Step == mysqlv1.RestoreDone || restore.Step == mysqlv1.RestoreFailed {
			return false
		}
		source := strings.TrimPrefix(cmp.Or(restore.From.SourceCluster, c.Name), backup.Namespace+"/")
		return source == backup.Spec.MySQLClusterRef.Name && slices.ContainsFunc(
			spec.BackupPaths(backup.Spec, backup.Status.BackupPath),
			func(path mysqlv1.StoragePath) bool { return spec.SamePath(path, restore.From.StoragePath) })
	}), nil
}

// deletionPod describes the Job once it may start. A terminating namespace refuses it, which retains the data.
func (r *Reconciler) deletionPod(ctx context.Context, backup *mysqlv1.MySQLBackup) (none backuppod.Pod, _ error) {
	if cause, err := kube.UninstallCause(ctx, r.Uncached, backup); err != nil || cause != "" {
		return none, cmp.Or(err, taskpod.NotStarted(taskpod.Failed("%s", cause)))
	}
	if busy, err := r.storeIsBusy(ctx, backup); err != nil || busy {
		return none, cmp.Or(err, taskpod.NotStarted(taskpod.Observation{}))
	}
	cluster, err := r.clusterOf(ctx, backup)
	source := backup.Spec.MySQLClusterRef.Name
	return backuppod.Pod{
		Owner:     backuppod.OwnedBy(backup, kind),
		Namespace: backup.Namespace,
		Cluster:   cluster,
		Platform:  r.Platform,
		Paths:     spec.BackupPaths(backup.Spec, backup.Status.BackupPath),
		Access:    backup.Status.Access,
		Labels:    backuppod.Selector(source),
		Deadline:  deleteTimeout,
		Task: task.Task{
			Kind:     task.KindDelete,
			Source:   source,
			Timeline: plan.Timeline{ID: backup.Status.Timeline},
			Backup:   &task.Backup{ID: backup.Status.SnapshotID, Name: backup.Name},
			Suspect:  spec.SuspectIDs(cluster),
		},
	}, err
}
