// SPDX-License-Identifier: Apache-2.0

package backupschedule

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"

	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// reconcileCluster runs the schedule of a MySQLCluster. The cluster need not exist: a MySQLBackup waits for it.
func (r *Reconciler) reconcileCluster(ctx context.Context, s *state) error {
	key := client.ObjectKey{Namespace: s.object.Namespace, Name: s.object.Spec.MySQLClusterRef.Name}
	var list mysqlv1.MySQLBackupList
	if err := r.Client.List(ctx, &list, client.InNamespace(key.Namespace)); err != nil {
		return fmt.Errorf("list MySQLBackups: %w", err)
	}
	runs := spec.BackupsOf(&list, key.Name).TriggeredBy(naming.TriggerSchedule).Where(func(b *mysqlv1.MySQLBackup) bool {
		return b.Annotations[naming.AnnotationSchedule] == s.object.Name
	})
	cluster := &mysqlv1.MySQLCluster{}
	if err := r.Client.Get(ctx, key, cluster); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("get MySQLCluster %s: %w", key.Name, err)
	}
	answer := operation.Of(cluster, s.now).Ask(operation.ScheduledBackup)
	s.hibernated, s.postponed = answer.By == operation.Hibernation, answer.Message
	s.summarize(runs)
	settings, _ := spec.ForCluster(cluster)
	next := newBackup(s, settings)
	resources.Inherited(cluster).SetOn(next)
	var err error
	s.missingSecrets, err = taskpod.MissingSecrets(ctx, r.Uncached, key.Namespace, backuppod.RequiredSecrets(backuppod.Pod{
		Paths:  spec.BackupPaths(next.Spec, settings.StoragePath),
		Access: spec.MergeAccess(next.Spec.StorageAccess, settings.StorageAccess),
	}))
	if s.due() && !answer.Blocks() && len(runs.Unfinished()) == 0 {
		err = errors.Join(err, r.createBackup(ctx, s, next))
	}
	for _, failed := range runs.ExcessFailed(spec.FailedBackupsKept) {
		_, deleteErr := kube.DeleteExact(ctx, r.Client, failed)
		err = errors.Join(err, deleteErr)
	}
	return err
}

// newBackup returns the MySQLBackup of the planned run.
func newBackup(s *state, settings mysqlv1.BackupSpec) *mysqlv1.MySQLBackup {
	object := s.object
	name := spec.RunName(object, s.planned())
	backup := spec.NewBackup(object.Namespace, name, object.Spec.MySQLClusterRef.Name, naming.TriggerSchedule)
	backup.Annotations = map[string]string{naming.AnnotationSchedule: object.Name}
	if object.Spec.Retention > 0 {
		backup.Annotations[naming.AnnotationKeep] = strconv.Itoa(int(object.Spec.Retention))
	}
	backup.Spec.Method, backup.Spec.RetentionDays = object.Spec.Method, settings.RetentionDays
	backup.Spec.VolumeSnapshotClassName = object.Spec.VolumeSnapshotClassName
	backup.Spec.BackupPath, backup.Spec.StorageAccess = spec.SchedulePath(object.Spec), object.Spec.StorageAccess
	return backup
}

func (r *Reconciler) createBackup(ctx context.Context, s *state, backup *mysqlv1.MySQLBackup) error {
	if err := client.IgnoreAlreadyExists(r.Client.Create(ctx, backup, client.FieldOwner(naming.OwnerBackup))); err != nil {
		err = fmt.Errorf("create MySQLBackup %s: %w", backup.Name, err)
		s.set(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupFailed, err.Error())
		return err
	}
	s.beginRun()
	s.events = append(s.events, events.BackupCreated(backup.Name, "it is scheduled"))
	return nil
}

// summarize updates the status from the schedule's MySQLBackups. Without any, the status keeps the last result.
func (s *state) summarize(runs spec.Backups) {
	const t = mysqlv1.ConditionBackedUp
	status := &s.object.Status
	if last := runs.InPhase(mysqlv1.OperationCompleted).LastFinished(); last != nil &&
		spec.TimeOf(last.Status.CompletionTime).After(spec.TimeOf(status.LastBackupTime)) {
		status.LastBackupTime = last.Status.CompletionTime
	}
	last := runs.LastFinished()
	switch unfinished := runs.Unfinished(); {
	case len(unfinished) > 0:
		status.LastBackupStatus = cmp.Or(unfinished[0].Status.Phase, mysqlv1.OperationPending)
	case last != nil:
		status.LastBackupStatus = last.Status.Phase
	}
	switch late := runs.Overdue(s.now); {
	case late != nil && !s.hibernated:
		s.set(t, mysqlv1.ReasonBackupOverdue,
			fmt.Sprintf("MySQLBackup %s has not finished in time: %s", late.Name, spec.Complete(late).Message))
	case last == nil:
	case last.Status.Phase == mysqlv1.OperationFailed:
		s.set(t, mysqlv1.ReasonBackupFailed, fmt.Sprintf("MySQLBackup %s failed: %s", last.Name, spec.Complete(last).Message))
	case spec.Missing(last) != nil:
		s.set(t, mysqlv1.ReasonBackupMissing, fmt.Sprintf("MySQLBackup %s: %s", last.Name, spec.Missing(last).Message))
	default:
		s.set(t, mysqlv1.ReasonBackupCompleted, "the most recent backup is MySQLBackup "+last.Name)
	}
}
