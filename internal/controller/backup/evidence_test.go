// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// list lets a minute pass, and the archiver report what it has just found in the storage path.
func (e *env) list(inventory plan.Inventory, recoverable plan.Range) {
	e.t.Helper()
	e.setPod("archiver", get(e, "shop-archiver", &appsv1.Deployment{}).Spec.Template, corev1.PodRunning, running)
	e.served[archiverIP] = task.Status{
		Archive: &task.ArchiveStatus{Timeline: "t1", Primary: "shop-0"}, Range: &recoverable, Inventory: &inventory,
	}
	e.after(time.Minute)
}

func holding(ids ...string) plan.Inventory {
	return plan.Inventory{Backups: slices.Sorted(slices.Values(ids))}
}

func (e *env) wantRange(to time.Time) {
	e.t.Helper()
	if s := e.cluster().Status.Backup; !spec.TimeOf(s.RecoverableTo).Equal(to) || (s.RecoverableFrom == nil) != to.IsZero() {
		e.t.Fatalf("the range is %v to %v; want it to end at %v", s.RecoverableFrom, s.RecoverableTo, to)
	}
}

func TestDeletedBackupIsReportedAndReplaced(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	first, now := e.allBackups()[0], e.clock.Now()
	e.list(holding(first.Status.SnapshotID), plan.Range{From: now, To: now})
	e.wantRange(now)

	e.list(holding(), plan.Range{})
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupMissing, first.Name)
	e.want(e.backup(first.Name).Status.Conditions, mysqlv1.ConditionExpired, mysqlv1.ReasonBackupMissing, "local://shop-backups")
	e.wantRange(time.Time{})
	e.wantEvent("BackupMissing")

	second := e.succeed().Backup.ID // The archiver's listing is older than this backup.
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	e.list(holding(first.Status.SnapshotID, second), plan.Range{From: now, To: now})
	if spec.Expired(e.backup(first.Name)) {
		t.Error("a backup that was copied back is still reported as missing")
	}
	e.list(holding(second), plan.Range{From: now, To: now})
	e.after(8 * 24 * time.Hour)
	e.wantNoJob()
	if e.exists(first.Name, &mysqlv1.MySQLBackup{}) {
		t.Error("the MySQLBackup without data was never deleted")
	}
}

func TestUnreportedDeletionByRetentionIsNoLoss(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{RetentionDays: 1, Schedule: "@daily"})
	first := e.allBackups()[0]
	e.after(25 * time.Hour)
	e.list(holding(e.succeed().Backup.ID), plan.Range{})
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	if e.exists(first.Name, &mysqlv1.MySQLBackup{}) {
		t.Errorf("the expired MySQLBackup is left with %+v", e.backup(first.Name).Status.Conditions)
	}
}

func TestRangeOfABackupDoesNotOutliveTheArchive(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	e.round()
	from := e.clock.Now().Add(-time.Hour)
	seen := plan.Range{From: from, To: e.clock.Now()}
	id := e.finish(task.Status{Backup: &task.BackupResult{}, Range: &seen}).Backup.ID
	e.wantRange(seen.To)
	e.list(holding(id), plan.Range{From: from, To: from})
	e.wantRange(from)
	delete(e.served, archiverIP)
	e.after(time.Minute)
	e.wantRange(from)
}

func TestArchiverOfThePreviousPathIsNoEvidence(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.list(holding(e.allBackups()[0].Status.SnapshotID), plan.Range{})
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.StoragePath = "local://other" })
	e.round()
	e.succeed()
	e.after(time.Minute)
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
}

func TestInspectionFindsADeletedBackupWithoutAnArchiver(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	// A Job has the API server's time, so the backup must be older than that.
	present := e.clock.Now()
	e.clock.SetTime(present.Add(-time.Minute))
	e.newCluster(&mysqlv1.BackupSpec{BinlogArchive: mysqlv1.BinlogArchiveDisabled, VerifySchedule: "@hourly"})
	e.round()
	e.succeed()
	e.clock.SetTime(present.Truncate(time.Hour).Add(3 * time.Hour))
	e.reconcile(e.clusters, "shop")
	e.finish(task.Status{Restore: &task.RestoreResult{}})
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillSucceeded, "")

	e.inspections = true
	e.finish(task.Status{Inventory: &plan.Inventory{}})
	e.wantNoJob()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupMissing, "")
	e.inspections = false
	e.succeed()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonNoDrillYet, "")
}

func TestSecondWriterAndUnownedTimelinesAreReported(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	ids := []string{e.allBackups()[0].Status.SnapshotID}
	e.list(plan.Inventory{Backups: ids, SecondWriters: []string{"t0"}}, plan.Range{})
	e.wantCluster(mysqlv1.ConditionStoragePathExclusive, mysqlv1.ReasonSecondWriter, "timeline t0")
	e.list(plan.Inventory{Backups: ids, Unowned: []string{"t0"}}, plan.Range{})
	e.wantCluster(mysqlv1.ConditionStoragePathExclusive, mysqlv1.ReasonSoleWriter, naming.AnnotationPruneTimelines)

	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationPruneTimelines: "t0, x"}
	})
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Origin = &mysqlv1.OriginStatus{ReplacedClusterUID: "before"} })
	e.newBackup("b", mysqlv1.MySQLBackupSpec{})
	e.round()
	if _, work := e.job(); !slices.Equal(work.Backup.HandedOver, []string{"t0", "x"}) || work.Timeline.Replaces != "before" ||
		work.Writer.ID != string(e.cluster().UID) {
		t.Errorf("task = %+v with %+v", work, work.Backup)
	}
}

func TestLowerRetentionFreesAFullStoragePathAtOnce(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{RetentionDays: 30})
	first := e.allBackups()[0]
	e.newBackup("own-period", mysqlv1.MySQLBackupSpec{RetentionDays: 30})
	e.round()
	e.succeed()
	e.after(10 * 24 * time.Hour)
	const full = "the backup volume is full"
	e.archive(task.ArchiveStatus{Error: full, Full: true}, plan.Range{})
	if got := e.finish(task.Status{Error: full, Permanent: true}).Backup.Shortened; len(got) > 0 {
		t.Errorf("shortened %v before retentionDays was lowered", got)
	}
	e.wantNoJob()

	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.RetentionDays = 3 })
	e.round()
	deleted := []string{first.Status.SnapshotID}
	work := e.finish(task.Status{Error: "donor is gone", Backup: &task.BackupResult{Deleted: deleted}})
	if !slices.Equal(work.Backup.Shortened, deleted) || e.exists(first.Name, &mysqlv1.MySQLBackup{}) {
		t.Errorf("shortened %v; want only %v, and its MySQLBackup deleted although the attempt failed", work.Backup.Shortened, deleted)
	}
}

func TestDeletionWaitsForARestoreFromItsDirectory(t *testing.T) {
	t.Parallel()
	e := completedWithPolicyDelete(t, "a")
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{
			Step: mysqlv1.RestorePreparing,
			From: &mysqlv1.RecoverySpec{StoragePath: "local://shop-backups", SourceCluster: e.namespace + "/shop"},
		}
	})
	e.must(e.api.Delete(t.Context(), e.backup("a")))
	e.round()
	e.wantNoJob()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore.Step = mysqlv1.RestoreDone })
	e.round()
	e.succeed()
	e.wantNoBackups()
}
