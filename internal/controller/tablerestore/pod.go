// SPDX-License-Identifier: Apache-2.0

package tablerestore

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// attempt returns the current attempt. A recorded progress shows that its Job has been created.
func (s *state) attempt() taskpod.Attempt {
	attempt := taskpod.AttemptOf(s.restore, task.KindTables, s.restore.Status.Attempts)
	attempt.Stored = s.restore.Status.Progress != nil
	return attempt
}

func (s *state) cleanup() taskpod.Attempt {
	return taskpod.AttemptOf(s.restore, task.KindTablesCleanup, 0)
}

func (s *state) pod(kind task.Kind, platform resources.Platform) backuppod.Pod {
	return backuppod.Pod{
		Namespace: s.restore.Namespace, Owner: backuppod.OwnedBy(s.restore, "MySQLTableRestore"),
		Cluster: s.cluster, Platform: platform,
		Task: task.Task{Kind: kind, Tables: &task.Tables{
			Prefix: naming.StagingPrefix(string(s.restore.UID)), ClusterUID: clusterstate.HAOf(s.cluster).ClusterUID,
		}},
	}
}

// attemptPod describes the Job of the current attempt. The backup is nil without spec.backupRef.
func (s *state) attemptPod(backup *mysqlv1.MySQLBackup, platform resources.Platform) backuppod.Pod {
	pod := s.pod(task.KindTables, platform)
	pod.Task.Tables.Attempt, pod.Task.Tables.ShareWith = int(s.restore.Status.Attempts), s.restore.Spec.ShareWith
	for _, o := range s.restore.Spec.Objects {
		pod.Task.Tables.Objects = append(pod.Task.Tables.Objects, task.Object(o))
	}
	target := cmp.Or(s.restore.Spec.Target, &mysqlv1.RecoveryTarget{})
	pod.Task.Restore = &task.Restore{Current: clusterstate.HAOf(s.cluster).ClusterUID, GTID: target.GTID, BeforeGTID: target.BeforeGTID}
	if at, err := time.Parse(time.RFC3339Nano, strings.ToUpper(target.Time)); err == nil { // validation has refused a bad one
		pod.Task.Restore.Time = at
	}
	settings, _ := spec.ForCluster(s.cluster)
	pod.Paths, pod.Access = []mysqlv1.StoragePath{settings.StoragePath}, settings.StorageAccess
	if backup != nil {
		pod.Paths[0], pod.Access = backup.Status.BackupPath, backup.Status.Access
		pod.Task.Source, pod.Task.Timeline.ID = backup.Spec.MySQLClusterRef.Name, backup.Status.Timeline
		pod.Task.Restore.SnapshotID = backup.Status.SnapshotID
	}
	return pod
}

// namedBackup returns the MySQLBackup of spec.backupRef, if any, or why it can never be restored.
func (r *Reconciler) namedBackup(ctx context.Context, s *state) (backup *mysqlv1.MySQLBackup, problem string, err error) {
	ref := s.restore.Spec.BackupRef
	if ref == nil {
		return nil, "", nil
	}
	backup = &mysqlv1.MySQLBackup{}
	switch err := r.Uncached.Get(ctx, client.ObjectKey{Namespace: s.restore.Namespace, Name: ref.Name}, backup); {
	case apierrors.IsNotFound(err):
		return nil, fmt.Sprintf("MySQLBackup %s does not exist; `kubectl get mysqlbackups` lists the backups", ref.Name), nil
	case err != nil:
		return nil, "", fmt.Errorf("get MySQLBackup %s: %w", ref.Name, err)
	case backup.Status.Phase == mysqlv1.OperationFailed:
		return nil, fmt.Sprintf("MySQLBackup %s has failed; choose a completed one", ref.Name), nil
	case spec.Expired(backup) && spec.Missing(backup) == nil:
		return nil, fmt.Sprintf("retention has deleted the data of MySQLBackup %s; choose a newer one", ref.Name), nil
	}
	return backup, "", nil
}

// runAttempt observes the Job of the attempt that the status has, and creates it unless the restore is aborted.
func (r *Reconciler) runAttempt(ctx context.Context, s *state, aborted bool) (taskpod.Observation, error) {
	attempt := s.attempt()
	attempt.Stored = attempt.Stored || aborted
	attempt.Images = backuppod.Images{Cluster: s.cluster, Platform: r.Platform}
	attempt.Build = func() (pod backuppod.Pod, _ error) {
		s.restore.Status.Progress = &mysqlv1.Progress{Stage: task.StageStarting}
		backup, problem, err := r.namedBackup(ctx, s)
		if err != nil || problem != "" {
			return pod, cmp.Or(err, taskpod.NotStarted(taskpod.Failed("%s", problem)))
		}
		pod = s.attemptPod(backup, r.Platform)
		pod.Task.Tables.CapacityBytes, err = r.Capacity(ctx, s.cluster)
		return pod, err
	}
	return r.Run(ctx, attempt, s.now)
}

// passAcceptance lets a Job continue whose finding the user has accepted.
func (r *Reconciler) passAcceptance(ctx context.Context, s *state, job taskpod.Observation) error {
	found := awaitedFinding(job)
	if found.ID == "" || found.Blocks(s.restore.Annotations) {
		return nil
	}
	pod, err := r.PodOf(ctx, s.restore, task.KindTables)
	if err != nil || pod == nil {
		return err
	}
	return r.Annotate(ctx, pod, naming.AnnotationAccept, found.ID)
}
