// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"cmp"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/runrecord"
)

const (
	// maxLagSeconds is the lag from which the archive is reported as lagging.
	maxLagSeconds = 60
	// errorGraceSeconds keeps the reconnection after a failover from being reported as a failure.
	errorGraceSeconds = 15
)

func isFalse(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) kube.Condition {
	return kube.Condition{Type: t, Status: metav1.ConditionFalse, Reason: reason, Message: message}
}

// conditions returns the conditions that apply to the cluster's settings. Their messages hold no running values,
// because each change is a write to the cluster's status.
func (s *state) conditions() []kube.Condition {
	if !s.enabled {
		return nil
	}
	list := []kube.Condition{s.backedUp()}
	if s.archives() {
		list = append(list, s.binlogsArchived())
	}
	if s.settings.VerifySchedule != "" || !s.drillRequest().IsZero() {
		list = append(list, s.backupVerified())
	}
	if c, applies := s.storagePathExclusive(); applies {
		list = append(list, c)
	}
	if c, applies := s.backupSpaceAvailable(); applies {
		list = append(list, c)
	}
	return list
}

func (s *state) backedUp() kube.Condition {
	const t = mysqlv1.ConditionBackedUp
	if reason, message := s.blocked(); message != "" {
		return isFalse(t, reason, message)
	}
	if message := s.pvcDeletion(); message != "" {
		return isFalse(t, mysqlv1.ReasonBackupVolumeDeleted, message)
	}
	last, failed, missing, overdue := s.lastFull(), s.lastFailure(), s.missingFull(), s.overdue()
	switch {
	case s.invalidSchedule != nil:
		return isFalse(t, mysqlv1.ReasonInvalidSpec, s.invalidSchedule.Error())
	case s.createFailure != nil:
		return isFalse(t, mysqlv1.ReasonBackupFailed, s.createFailure.Error())
	case failed != nil:
		return isFalse(t, mysqlv1.ReasonBackupFailed, fmt.Sprintf("MySQLBackup %s failed: %s", failed.Name, spec.Complete(failed).Message))
	case missing != nil:
		return isFalse(t, mysqlv1.ReasonBackupMissing, fmt.Sprintf("MySQLBackup %s: %s", missing.Name, spec.Missing(missing).Message))
	case last == nil:
		return isFalse(t, mysqlv1.ReasonNoBackupYet, fmt.Sprintf("%s has no full backup of the current data yet", s.settings.StoragePath))
	case overdue != "":
		return isFalse(t, mysqlv1.ReasonBackupOverdue, overdue)
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonBackupCompleted,
		Message: "the most recent full backup is MySQLBackup " + last.Name,
	}
}

// lastFailure returns this controller's failed backup, unless a full backup has completed since.
func (s *state) lastFailure() *mysqlv1.MySQLBackup {
	failed := s.ownBackups().InPhase(mysqlv1.OperationFailed).Where(func(b *mysqlv1.MySQLBackup) bool {
		// A backup that was recreated without a result says nothing about the store.
		return b.Status.Attempts == 0 && runrecord.RunUID(b) == b.UID || s.isCurrent(b)
	})
	if last := append(failed, s.completedFull()...).LastFinished(); last != nil && last.Status.Phase == mysqlv1.OperationFailed {
		return last
	}
	return nil
}

func (s *state) overdue() string {
	own := s.ownBackups()
	if late := own.Overdue(s.now); late != nil && !s.hibernates() {
		return fmt.Sprintf("MySQLBackup %s has not finished in time: %s", late.Name, spec.Complete(late).Message)
	}
	planned := spec.TimeOf(s.status.NextScheduleTime)
	if planned.IsZero() || s.now.Sub(planned) <= spec.OverdueAfter || len(own.Unfinished()) > 0 {
		return ""
	}
	return fmt.Sprintf("the backup scheduled for %s has not started: %s",
		planned.UTC().Format(time.RFC3339), cmp.Or(operation.WaitForPrimary(operation.ScheduledBackup, s.cluster), "the cluster is paused"))
}

func (s *state) binlogsArchived() kube.Condition {
	if c, applies := s.archivedForHibernation(); applies {
		return c
	}
	return s.archiverCondition()
}

func (s *state) archiverCondition() kube.Condition {
	const t = mysqlv1.ConditionBinlogsArchived
	if reason, message := s.blocked(); message != "" {
		return isFalse(t, reason, message)
	}
	archive := s.archiver.Status.Archive
	if archive == nil {
		return archiverUnavailable(s.archiver.Waiting)
	}
	wasArchiving := s.condition(t).Status == metav1.ConditionTrue
	failure, storeCause := s.archiveFailure()
	switch {
	case s.hasGap():
		return isFalse(t, mysqlv1.ReasonArchiveGap,
			"binlogs were purged before they were archived, or stored objects are missing; the next full backup starts a "+
				"new recoverable range")
	case failure != "" && storeCause == "" && s.awaitsPrimary():
		return archiverUnavailable("it is waiting for the primary to start")
	case failure != "":
		return isFalse(t, mysqlv1.ReasonArchiveFailed, failure)
	case archive.LagSeconds > maxLagSeconds:
		return isFalse(t, mysqlv1.ReasonArchiveLagging, "the archive is more than a minute behind the primary")
	case archive.Primary == "" && !wasArchiving:
		return archiverUnavailable("it is not connected to the primary")
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionTrue, Reason: mysqlv1.ReasonArchiving,
		Message: fmt.Sprintf("committed transactions are archived to %s", s.settings.StoragePath),
	}
}

// awaitsPrimary reports whether the primary is down for a requested change, has not opened since the cluster was
// created or restored, or has only just opened. The archiver's connection errors are no failure then.
func (s *state) awaitsPrimary() bool {
	available, archived := s.condition(mysqlv1.ConditionAvailable), s.condition(mysqlv1.ConditionBinlogsArchived)
	switch {
	case archived.Reason == string(mysqlv1.ReasonArchiveFailed), archived.Reason == string(mysqlv1.ReasonArchiveLagging):
		return false
	case available.Status == metav1.ConditionTrue:
		return s.now.Sub(available.LastTransitionTime.Time) < errorGraceSeconds*time.Second
	}
	return s.condition(mysqlv1.ConditionReady).Reason == string(mysqlv1.ReasonChangeInProgress) ||
		available.Status == metav1.ConditionFalse && archived.Status != metav1.ConditionTrue
}

// isArchiverStarting reports whether a new archiver is making its first attempts to connect. They can fail until
// NetworkPolicies admit its pod. The lag counts from the archiver's start.
func (s *state) isArchiverStarting() bool {
	archive := s.archiver.Status.Archive
	return s.condition(mysqlv1.ConditionBinlogsArchived).Status == metav1.ConditionUnknown &&
		archive.Primary == "" && !archive.Full && archive.LagSeconds < errorGraceSeconds
}

// archiveFailure returns the error that keeps the archiver from working, or "". storeCause is set if the error is the
// store's. A request that is still being retried counts, because it returns its error only after minutes.
func (s *state) archiveFailure() (message, storeCause string) {
	archive, retrying := s.archiver.Status.Archive, s.archiver.Status.Retrying
	if archive == nil || archive.StoreCause == "" && s.isArchiverStarting() {
		return "", ""
	}
	grace := float64(errorGraceSeconds)
	if interval := s.settings.ArchiveInterval; interval != nil {
		grace += interval.Seconds() // A lag of up to the interval is normal.
	}
	lasting := archive.LagSeconds >= grace
	switch {
	case retrying != nil && lasting:
		return fmt.Sprintf("requests to %s fail and are being retried: %s", s.settings.StoragePath, retrying.Error), retrying.Cause
	case lasting || s.condition(mysqlv1.ConditionBinlogsArchived).Status != metav1.ConditionTrue:
		return archive.Error, archive.StoreCause
	}
	return "", ""
}

func archiverUnavailable(cause string) kube.Condition {
	return kube.Condition{
		Type: mysqlv1.ConditionBinlogsArchived, Status: metav1.ConditionUnknown,
		Reason: mysqlv1.ReasonArchiverUnavailable, Message: "the archiver is unavailable: " + cause,
	}
}

func (s *state) backupVerified() kube.Condition {
	const t = mysqlv1.ConditionBackupVerified
	c, found := s.storedCondition(t)
	if s.drillResult != nil {
		c, found = *s.drillResult, true
	}
	// A success says nothing about another timeline or storage path, or about backups that have disappeared or become
	// suspect since.
	if outdated := s.lastFull() == nil || s.missingFull() != nil || s.lastIsSuspect(); found && (c.Status != metav1.ConditionTrue || !outdated) {
		return c
	}
	return kube.Condition{
		Type: t, Status: metav1.ConditionUnknown, Reason: mysqlv1.ReasonNoDrillYet,
		Message: "no restore drill of the current backups has finished",
	}
}
