// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"bytes"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// archive lets the archiver run and report.
func (e *env) archive(status task.ArchiveStatus, recoverable plan.Range) {
	e.t.Helper()
	template := get(e, "shop-archiver", &appsv1.Deployment{}).Spec.Template
	status.Timeline, status.Primary = e.taskOf(template).Timeline.ID, "shop-0"
	e.setPod("archiver", template, corev1.PodRunning, running)
	e.served[archiverIP] = task.Status{Archive: &status, Range: &recoverable}
	e.round()
}

// backedUp returns a cluster whose first backup has completed.
func backedUp(t *testing.T, settings mysqlv1.BackupSpec) *env {
	t.Helper()
	e := newEnv(t)
	e.newCluster(&settings)
	e.round()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonNoBackupYet, "")
	e.succeed()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	return e
}

func TestClusterWithoutBackupsGetsOnlyRenewedCredentials(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	version := e.cluster().ResourceVersion
	e.round()
	get(e, naming.BackupNetworkPolicy("shop"), &networkingv1.NetworkPolicy{})
	first := get(e, naming.SecretBackup("shop"), &corev1.Secret{})
	if got := string(first.Data[naming.KeyBackupPassword]); got != naming.BackupPassword("clone") {
		t.Errorf("password = %q", got)
	}
	e.after(time.Hour)
	if get(e, first.Name, &corev1.Secret{}).ResourceVersion != first.ResourceVersion || e.cluster().ResourceVersion != version {
		t.Error("an idle reconcile wrote the Secret or the cluster")
	}
	if e.exists("shop-backups", &corev1.PersistentVolumeClaim{}) || e.exists("shop-archiver", &appsv1.Deployment{}) {
		t.Error("a cluster without backups has a backup PVC or an archiver")
	}
	e.after(89 * 24 * time.Hour)
	if bytes.Equal(get(e, first.Name, &corev1.Secret{}).Data[naming.KeyTLSCert], first.Data[naming.KeyTLSCert]) {
		t.Error("the certificate was not renewed")
	}
}

func TestRecoverableRangeIsWrittenAtOnceAndThenEveryMinute(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.wantCluster(mysqlv1.ConditionBinlogsArchived, mysqlv1.ReasonArchiverUnavailable, "has not been created")
	from := e.clock.Now()
	e.archive(task.ArchiveStatus{}, plan.Range{From: from, To: from})
	e.wantCluster(mysqlv1.ConditionBinlogsArchived, mysqlv1.ReasonArchiving, "")
	first := e.cluster()
	if !first.Status.Backup.RecoverableTo.Time.Equal(from) || first.Status.Backup.LastSuccessfulTime == nil {
		t.Fatalf("status = %+v", first.Status.Backup)
	}
	later := from.Add(30 * time.Second)
	e.archive(task.ArchiveStatus{LagSeconds: 2}, plan.Range{From: from, To: later})
	e.after(59 * time.Second)
	if e.cluster().ResourceVersion != first.ResourceVersion {
		t.Error("the status was written twice within a minute")
	}
	e.after(time.Second)
	if got := e.cluster().Status.Backup.RecoverableTo; !got.Time.Equal(later) {
		t.Errorf("recoverableTo = %s, want %s", got, later)
	}
	families, err := e.registry.Gather()
	e.must(err)
	if lag := families[0]; lag.GetName() != "mysql_operator_backup_archive_lag_seconds" || lag.GetMetric()[0].GetGauge().GetValue() != 2 {
		t.Errorf("metric = %v", lag)
	}

	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup = nil })
	e.round()
	if s := e.cluster().Status; s.Backup != nil || len(s.Conditions) != 1 || s.HA.ClusterUID != "t1" {
		t.Errorf("status without spec.backup = %+v", s)
	}
	if e.exists("shop-archiver", &appsv1.Deployment{}) || !e.exists("shop-backups", &corev1.PersistentVolumeClaim{}) {
		t.Error("removing spec.backup must delete the archiver and keep the PVC")
	}
}

func TestArchiveGapStartsOneFullBackup(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	seen := plan.Range{From: e.clock.Now(), To: e.clock.Now()}
	e.archive(task.ArchiveStatus{LagSeconds: 90}, seen)
	e.wantCluster(mysqlv1.ConditionBinlogsArchived, mysqlv1.ReasonArchiveLagging, "")
	e.archive(task.ArchiveStatus{LagSeconds: 90, Error: "access denied"}, seen)
	e.wantCluster(mysqlv1.ConditionBinlogsArchived, mysqlv1.ReasonArchiveFailed, "access denied")

	e.after(time.Second)
	seen.Gap = true
	e.archive(task.ArchiveStatus{}, seen)
	e.wantCluster(mysqlv1.ConditionBinlogsArchived, mysqlv1.ReasonArchiveGap, "")
	if got := e.succeed().Backup.WindowDays; got != 7 {
		t.Errorf("WindowDays = %d", got)
	}
	e.after(time.Minute) // The archiver has not noticed the new backup yet.
	e.wantNoJob()
}

func TestRestoreReplacesTheArchiverAndStartsAFullBackup(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	before := get(e, "shop-archiver", &appsv1.Deployment{})
	for _, step := range []mysqlv1.RestoreStep{mysqlv1.RestoreClosing, mysqlv1.RestoreStopping} {
		e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
			s.Restore, s.HA.Opened = &mysqlv1.ClusterRestoreStatus{Step: step}, false
		})
		e.round()
		if get(e, before.Name, &appsv1.Deployment{}).ResourceVersion != before.ResourceVersion {
			t.Fatalf("the archiver changed in step %s", step)
		}
	}
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore.Step, s.HA.ClusterUID, s.HA.Opened = mysqlv1.RestoreDone, "t2", true
		s.Origin = &mysqlv1.OriginStatus{Timeline: "t1"}
	})
	e.round()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonNoBackupYet, "")
	archiver := e.taskOf(get(e, before.Name, &appsv1.Deployment{}).Spec.Template)
	for _, timeline := range []plan.Timeline{archiver.Timeline, e.succeed().Timeline} {
		if timeline.ID != "t2" || timeline.Parent != "t1" {
			t.Errorf("timeline = %+v", timeline)
		}
	}
}

func TestEditedBackupSettingsApply(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	get(e, "shop-archiver", &appsv1.Deployment{})
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Backup = &mysqlv1.BackupSpec{Method: mysqlv1.BackupLogical, RetentionDays: 3, BinlogArchive: mysqlv1.BinlogArchiveDisabled}
	})
	e.newBackup("after-the-edit", mysqlv1.MySQLBackupSpec{})
	e.round()
	if b := e.succeed().Backup; b.Method != plan.Logical || b.WindowDays != 3 {
		t.Errorf("task = %+v", b)
	}
	if archiver := (&appsv1.Deployment{}); e.exists("shop-archiver", archiver) && archiver.DeletionTimestamp == nil {
		t.Error("the archiver still exists")
	}
}

func TestFailedFirstBackupIsRepeatedLaterOrWithNewSettings(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{StoragePath: "s3://typo"})
	e.round()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonSecretMissing, "s3-credentials")
	e.s3Secret()
	e.round()
	for _, delay := range []time.Duration{time.Minute, 4 * time.Minute} {
		e.finish(task.Status{Error: "no such bucket", Permanent: true})
		e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupFailed, "no such bucket")
		e.after(delay - time.Second)
		e.wantNoJob()
		e.after(time.Second)
	}
	e.finish(task.Status{Error: "no such bucket", Permanent: true})
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.StoragePath = "s3://bucket" })
	e.round()
	e.succeed()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
}

func TestClusterThatRelease020StoredIsBackedUpAfterARestart(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Annotations = map[string]string{naming.AnnotationV1Alpha1Backup: `{"retentionDays":3,"schedule":"0 2 * * *"}`}
	})
	runs := func(release string) {
		e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
			s.Instances = []mysqlv1.InstanceStatus{{Name: "shop-1", ManagerVersion: release}}
		})
	}
	runs("0.2.0")
	e.newBackup("manual", mysqlv1.MySQLBackupSpec{})
	e.round()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonRestartRequired, "shop-1")
	e.wantBackup("manual", mysqlv1.OperationPending, mysqlv1.ReasonWaitingForCluster, "shop-1 runs the instance manager")

	runs("dev")
	e.reconcile(e.backups, "manual")
	if got := e.succeed().Backup.WindowDays; got != 3 {
		t.Errorf("WindowDays = %d", got)
	}
}

func TestClusterScheduleMakesUpOneRunAfterAPause(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{Schedule: "0 2 * * *", TimeZone: "Asia/Tokyo"})
	first, planned := e.allBackups()[0], e.cluster().Status.Backup.NextScheduleTime
	if planned.UTC().Hour() != 17 {
		t.Errorf("nextScheduleTime = %s", planned)
	}
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
	e.after(planned.Sub(e.clock.Now()) + 75*time.Hour)
	e.wantNoJob()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupOverdue, "paused")

	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Annotations = nil })
	e.round()
	e.succeed(first.Status.SnapshotID)
	e.wantNoJob()
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	if next := e.cluster().Status.Backup.NextScheduleTime; next.Sub(planned.Time) != 96*time.Hour {
		t.Errorf("the run after %s is planned for %s", planned, next)
	}
	if left := e.allBackups(); len(left) != 1 || left[0].Name == first.Name || len(left[0].OwnerReferences) > 0 {
		t.Errorf("want only the scheduled backup, without an owner; got %+v", left)
	}
}

func TestDrillsReportTheirResult(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{VerifySchedule: "@yearly", BinlogArchive: mysqlv1.BinlogArchiveDisabled})
	const year = 366 * 24 * time.Hour
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonNoDrillYet, "")
	startDrill := func() {
		e.clock.SetTime(e.clock.Now().Add(year))
		e.reconcile(e.clusters, "shop")
	}
	startDrill()
	if work := e.finish(task.Status{Error: "part 3 is corrupt"}); work.Kind != task.KindDrill || work.Timeline.ID != "t1" {
		t.Errorf("task = %+v", work)
	}
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillFailed, "part 3 is corrupt")
	e.wantNoJob()

	startDrill()
	e.finish(task.Status{Restore: &task.RestoreResult{Tables: 12, Finding: renumbered}})
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillSucceeded, "12 tables")
	e.wantCluster(mysqlv1.ConditionBackupVerified, mysqlv1.ReasonDrillSucceeded, renumbered.Message)
	verified := e.cluster()
	e.after(time.Second)
	if verified.Status.Backup.LastVerifiedTime == nil || e.cluster().ResourceVersion != verified.ResourceVersion {
		t.Errorf("status = %+v, then %+v", verified.Status.Backup, e.cluster().Status.Backup)
	}
}

func TestDefaultPVCGrowsButNeverShrinks(t *testing.T) {
	t.Parallel()
	e := backedUp(t, mysqlv1.BackupSpec{})
	e.allowExpansion()
	e.provision()
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.VolumeSize = new(resource.MustParse("5Gi")) })
	e.eventually(func() bool { e.round(); return e.requested() == "5Gi" })
	e.editCluster(func(c *mysqlv1.MySQLCluster) { c.Spec.Backup.VolumeSize = nil })
	e.round()
	if got := e.requested(); got != "5Gi" {
		t.Errorf("size = %s", got)
	}
}

func TestStatusIsNotWrittenRightAfterAnHADecision(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Decisions = []mysqlv1.DecisionStatus{{Time: metav1.NewMicroTime(e.clock.Now()), Reason: "Electing"}}
	})
	version := e.cluster().ResourceVersion
	e.after(time.Second)
	if e.cluster().ResourceVersion != version {
		t.Error("the status was written during a failover")
	}
	e.after(time.Second)
	e.wantCluster(mysqlv1.ConditionBackedUp, mysqlv1.ReasonNoBackupYet, "")
}
