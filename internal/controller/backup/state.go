// SPDX-License-Identifier: Apache-2.0

package backup

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// maxGTIDSet is the limit of the API field.
const maxGTIDSet = 4096

// state is a backup whose status one reconcile changes. Its methods do no I/O.
type state struct {
	backup *mysqlv1.MySQLBackup
	now    time.Time
	events []events.Event
	// snapshotError is what the VolumeSnapshot of the running attempt reports.
	snapshotError string
}

func hasActiveAttempt(backup *mysqlv1.MySQLBackup) bool {
	return backup.Status.Phase == mysqlv1.OperationRunning && backup.Status.RetryTime == nil
}

// attempt returns the latest attempt that has begun.
func (s *state) attempt() taskpod.Attempt {
	attempt := taskpod.AttemptOf(s.backup, task.KindBackup, s.backup.Status.Attempts)
	attempt.Stored = true
	return attempt
}

func (s *state) requeueAfter() time.Duration {
	retry := spec.TimeOf(s.backup.Status.RetryTime)
	switch {
	case watchesSnapshot(s.backup):
		return snapshotCheckInterval
	case s.backup.Status.Phase.Finished():
		return 0
	case hasActiveAttempt(s.backup):
		return taskpod.PollInterval
	case retry.After(s.now):
		return retry.Sub(s.now)
	}
	return waitInterval
}

func (s *state) setComplete(reason mysqlv1.Reason, message string) {
	c := kube.Condition{Type: mysqlv1.ConditionComplete, Status: metav1.ConditionFalse, Reason: reason, Message: message}
	if reason == mysqlv1.ReasonBackupCompleted {
		c.Status = metav1.ConditionTrue
	}
	s.backup.Status.Conditions = kube.SetCondition(s.backup.Status.Conditions, c, s.backup.Generation, s.now)
}

// wait records why the next attempt cannot start.
func (s *state) wait(reason mysqlv1.Reason, message string) {
	if s.backup.Status.Phase == "" {
		s.backup.Status.Phase = mysqlv1.OperationPending
	}
	s.setComplete(reason, message)
}

// begin records that an attempt has started.
func (s *state) begin(pod backuppod.Pod) {
	status := &s.backup.Status
	if status.StartTime == nil {
		status.StartTime = spec.Time(s.now)
	}
	status.Attempts++
	status.Phase, status.RetryTime = mysqlv1.OperationRunning, nil
	status.BackupPath, status.Access = pod.Paths[0], pod.Access
	status.SnapshotID, status.Timeline = pod.Task.Backup.ID, pod.Task.Timeline.ID
	status.LabelSelector = labels.FormatLabels(backuppod.OwnerSelector(s.backup, task.KindBackup))
	s.events = append(s.events, events.BackupStarted(pod.Name))
}

// record applies the observation of the active attempt.
func (s *state) record(o taskpod.Observation) {
	switch {
	case o.Succeeded && o.Status.Backup != nil:
		s.complete(o.Status)
	case o.Succeeded:
		s.failAttempt(task.Status{Error: "the pod was deleted before its result was recorded"})
	case o.Finished:
		s.failAttempt(o.Status)
	case o.Waiting != "":
		s.setComplete(mysqlv1.ReasonBackupRunning,
			fmt.Sprintf("attempt %d has not started: %s", s.backup.Status.Attempts, o.Waiting))
	case o.Status.Retrying != nil:
		s.backup.Status.Progress = nil
		s.setComplete(mysqlv1.ReasonBackupRunning,
			fmt.Sprintf("attempt %d is retrying a request to the storage path: %s", s.backup.Status.Attempts, o.Status.Retrying.Error))
	case s.snapshotError != "":
		s.setComplete(mysqlv1.ReasonBackupRunning, fmt.Sprintf("attempt %d is waiting for VolumeSnapshot %s: %s",
			s.backup.Status.Attempts, s.backup.Status.VolumeSnapshot, s.snapshotError))
	default:
		if progress := taskpod.Progress(o.Status.Progress); progress != nil {
			s.backup.Status.Progress = progress
		}
		s.setComplete(mysqlv1.ReasonBackupRunning, fmt.Sprintf("attempt %d is running", s.backup.Status.Attempts))
	}
}

func (s *state) failAttempt(result task.Status) {
	status := &s.backup.Status
	retry := taskpod.RetryTime(task.KindBackup, result, status.Attempts, ptr.Deref(s.backup.Spec.Retries, mysqlv1.DefaultBackupRetries), s.now)
	if retry == nil {
		s.fail(mysqlv1.ReasonBackupFailed, result.Error)
		return
	}
	status.Progress, status.RetryTime = nil, retry
	s.setComplete(mysqlv1.ReasonBackupRunning,
		fmt.Sprintf("attempt %d failed and will be retried: %s", status.Attempts, result.Error))
	s.events = append(s.events, events.BackupRetrying(status.Attempts, result.Error))
}

func (s *state) fail(reason mysqlv1.Reason, cause string) {
	s.finish(mysqlv1.OperationFailed)
	s.setComplete(reason, cause)
	s.events = append(s.events, events.BackupFailed(cause))
}

func (s *state) complete(result task.Status) {
	s.finish(mysqlv1.OperationCompleted)
	status, stored := &s.backup.Status, result.Backup
	status.GTIDSet, status.Size = kube.Truncate(stored.GTIDSet, maxGTIDSet), formatSize(stored.Size)
	status.Donor, status.MySQLVersion = stored.Donor, stored.MySQLVersion
	status.CompletedReplicas = int32(stored.Copies) //nolint:gosec // at most five
	if result.Range != nil {
		status.RecoverableFrom, status.RecoverableTo = spec.RoundRange(result.Range.From, result.Range.To)
	}
	message := fmt.Sprintf("backup %s is stored in %s", status.SnapshotID, status.BackupPath)
	if status.VolumeSnapshot = stored.VolumeSnapshot; stored.VolumeSnapshot != "" {
		message = fmt.Sprintf("backup %s is VolumeSnapshot %s, with its manifest in %s", status.SnapshotID, stored.VolumeSnapshot, status.BackupPath)
	}
	s.events = append(s.events, events.BackupCompleted(status.SnapshotID, status.BackupPath))
	if warnings := strings.Join(stored.Warnings, "; "); warnings != "" {
		message += "; " + warnings
		s.events = append(s.events, events.BackupIncomplete(warnings))
	}
	s.setComplete(mysqlv1.ReasonBackupCompleted, message)
}

func (s *state) finish(phase mysqlv1.OperationPhase) {
	status := &s.backup.Status
	status.Phase, status.CompletionTime, status.Progress, status.RetryTime = phase, spec.Time(s.now), nil, nil
}

// formatSize returns a quantity that is rounded up to Ki, or to a larger unit in which it has at least two digits.
func formatSize(bytes int64) string {
	const step, twoDigits = 1024, 10
	unit := int64(step)
	for bytes/unit >= twoDigits*step {
		unit *= step
	}
	return resource.NewQuantity((bytes+unit-1)/unit*unit, resource.BinarySI).String()
}
