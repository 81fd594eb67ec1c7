// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/events"
)

const (
	// labelSettings identifies the timeline and the settings that an automatic backup was created for.
	labelSettings = naming.LabelBackupSettings
	// The delay between automatic backups grows with their number within retryWindow, from one minute to maxRetryDelay.
	retryWindow   = 24 * time.Hour
	maxRetryDelay = 6 * time.Hour
	// failedAutomaticKept covers a whole retryWindow, because the delay is computed from these objects.
	failedAutomaticKept = 10
	// replicaWait is how long an automatic backup waits for all instances. Their clones would pre-empt it.
	replicaWait = time.Minute
)

// reconcileBackups creates the MySQLBackups that are due and deletes old failed ones.
func (r *Reconciler) reconcileBackups(ctx context.Context, s *state) error {
	var err error
	if due := s.scheduledBackup(); due != nil {
		if err = r.createBackup(ctx, s, due, "it is scheduled"); err == nil {
			s.status.NextScheduleTime = spec.Time(s.schedule.Next(s.now))
		}
	} else if automatic, cause := s.automaticBackup(); automatic != nil {
		err = r.createBackup(ctx, s, automatic, cause)
	}
	for _, failed := range slices.Concat(
		s.backups.TriggeredBy(naming.TriggerCluster).ExcessFailed(spec.FailedBackupsKept),
		s.backups.TriggeredBy(naming.TriggerAutomatic).ExcessFailed(failedAutomaticKept),
	) {
		_, deleteErr := kube.DeleteExact(ctx, r.Client, failed)
		err = errors.Join(err, deleteErr)
	}
	return err
}

func (r *Reconciler) createBackup(ctx context.Context, s *state, backup *mysqlv1.MySQLBackup, cause string) error {
	backup.Spec.RetentionDays = s.settings.RetentionDays
	resources.Inherited(s.cluster).SetOn(backup)
	err := r.Client.Create(ctx, backup, client.FieldOwner(naming.OwnerBackup))
	if err == nil {
		s.events = append(s.events, events.BackupCreated(backup.Name, cause))
	}
	if client.IgnoreAlreadyExists(err) != nil {
		s.createFailure = fmt.Errorf("create MySQLBackup %s: %w", backup.Name, err)
	}
	return s.createFailure
}

// planNextRun updates nextScheduleTime. A run that is due keeps its time until its MySQLBackup has been created.
func (s *state) planNextRun() {
	planned := spec.TimeOf(s.status.NextScheduleTime)
	switch {
	case s.schedule == nil || s.hibernates():
		s.status.NextScheduleTime = nil
	case !s.schedule.Due(planned, s.now):
		next := s.schedule.Next(s.now)
		s.status.NextScheduleTime = spec.Time(next)
		s.checkIn(next.Sub(s.now))
	}
}

// ownBackups returns the backups that this controller created.
func (s *state) ownBackups() spec.Backups {
	return s.backups.TriggeredBy(naming.TriggerCluster, naming.TriggerAutomatic)
}

// scheduledBackup returns the MySQLBackup of the run that is due, or nil. Runs do not overlap.
func (s *state) scheduledBackup() *mysqlv1.MySQLBackup {
	planned := spec.TimeOf(s.status.NextScheduleTime)
	if s.schedule == nil || !s.schedule.Due(planned, s.now) || !s.mayStartWork() || len(s.ownBackups().Unfinished()) > 0 {
		return nil
	}
	return spec.NewBackup(s.cluster.Namespace, spec.RunName(s.cluster, planned), s.cluster.Name, naming.TriggerCluster)
}

// automaticBackup returns a MySQLBackup to create now because the storage path has no usable full backup, or nil.
func (s *state) automaticBackup() (backup *mysqlv1.MySQLBackup, cause string) {
	if !s.mayStartWork() {
		return nil, ""
	}
	running := s.backups.InPhase(mysqlv1.OperationRunning).Where(isFull).Where(s.isCurrent)
	if cause = s.fullBackupNeeded(); cause == "" || len(running) > 0 || len(s.ownBackups().Unfinished()) > 0 {
		return nil, ""
	}
	key := s.settingsKey()
	earlier := s.backups.Where(func(b *mysqlv1.MySQLBackup) bool { return b.Labels[labelSettings] == key })
	if wait := max(s.waitForReplicas(), retryWait(earlier, s.now)); wait > 0 {
		s.checkIn(wait)
		return nil, ""
	}
	// Naming a backup after its predecessor makes a repeated creation fail.
	var predecessor string
	if last := earlier.LastFinished(); last != nil {
		predecessor = string(last.UID)
	}
	name := naming.WithSuffix(s.cluster.Name, "auto-"+naming.ShortHash(key, predecessor))
	backup = spec.NewBackup(s.cluster.Namespace, name, s.cluster.Name, naming.TriggerAutomatic)
	backup.Labels[labelSettings] = key
	return backup, cause
}

func (s *state) fullBackupNeeded() string {
	switch {
	case s.missingFull() != nil:
		return "the newest full backup is missing from the storage path"
	case s.lastFull() == nil:
		return "the storage path has no full backup of the current data"
	case spec.PredatesUpgrade(s.cluster, s.lastFull()):
		return "the newest full backup is from before the MySQL series changed"
	case s.lastIsSuspect() && !s.cluster.Status.SiteDiffers(): // there, the next one would be suspect too
		return "the newest full backup may have the data of a replica that differs from the primary"
	case s.hasGap():
		return "the binlog archive has a gap"
	case s.replaysNumbering():
		return "an ALTER TABLE has numbered existing rows, which the binlogs do not reproduce exactly"
	case s.storeIsFull():
		return "the storage path is full, and a backup begins with retention"
	case s.binlogsCrowdOutBackup():
		return "binlogs are filling the backup volume, and can be deleted only after another full backup"
	}
	return ""
}

// storeIsFull reports whether the archiver has no room. It may take a while to notice that the last backup has made
// some.
func (s *state) storeIsFull() bool {
	archive := s.archiver.Status.Archive
	return archive != nil && archive.Full && s.now.Sub(spec.TimeOf(s.lastFull().Status.CompletionTime)) >= settleTime
}

// hasGap reports whether the archiver sees a gap that the newest full backup has not closed. A report from before that
// backup is ignored while the archiver may not have noticed the backup.
func (s *state) hasGap() bool {
	seen, last := s.archiver.Status.Range, s.lastFull()
	if seen == nil || !seen.Gap {
		return false
	}
	return last == nil || !seen.To.Before(spec.TimeOf(last.Status.StartTime)) ||
		s.now.Sub(spec.TimeOf(last.Status.CompletionTime)) >= settleTime
}

// settingsKey changes with the timeline and with each setting that can make a backup fail, which restarts the retries.
func (s *state) settingsKey() string {
	set := s.settings
	return naming.ShortHash(s.timeline()+s.upgradeKey(), string(set.StoragePath), string(set.Method), set.ServiceAccountName,
		spec.StorageSecret(set.StorageAccess, set.StoragePath), fmt.Sprint(set.EncryptionSecretRef),
		set.Resources.String()+spec.PodsKey(set)+set.VolumeSnapshotClassName,
		fmt.Sprint(set.RetentionDays, set.VolumeSize, spec.HandedOver(s.cluster)))
}

// upgradeKey keeps the backup after an upgrade from counting as a retry. It is empty if there was no upgrade.
func (s *state) upgradeKey() string {
	if m := s.cluster.Status.MySQL; m != nil && m.UpgradeTime != nil {
		return m.UpgradeTime.UTC().Format(time.RFC3339)
	}
	return ""
}

func (s *state) waitForReplicas() time.Duration {
	if s.cluster.Status.ReadyReplicas >= resources.Replicas(s.cluster) {
		return 0
	}
	return s.condition(mysqlv1.ConditionAvailable).LastTransitionTime.Add(replicaWait).Sub(s.now)
}

// retryWait returns how long the next automatic backup must wait: 1, 4, 16 and 64 minutes after the previous one, and
// so on up to maxRetryDelay. Successful backups after the first count too, so that a gap which keeps returning cannot
// fill the storage path.
func retryWait(earlier spec.Backups, now time.Time) time.Duration {
	const factor = 4
	recent := earlier.Where(func(b *mysqlv1.MySQLBackup) bool {
		return now.Sub(spec.TimeOf(b.Status.CompletionTime)) < retryWindow
	})
	repeats := len(recent.InPhase(mysqlv1.OperationFailed)) + max(len(recent.InPhase(mysqlv1.OperationCompleted))-1, 0)
	if repeats == 0 {
		return 0
	}
	delay := time.Minute
	for range repeats - 1 {
		delay = min(factor*delay, maxRetryDelay)
	}
	return spec.TimeOf(recent.LastFinished().Status.CompletionTime).Add(delay).Sub(now)
}
