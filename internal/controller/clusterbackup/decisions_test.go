// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// The tests against an API server are in package backup, which runs all three backup controllers.

var now = time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC)

func finished(phase mysqlv1.OperationPhase, age time.Duration) *mysqlv1.MySQLBackup {
	return &mysqlv1.MySQLBackup{Status: mysqlv1.MySQLBackupStatus{
		Phase: phase, Timeline: "t1", BackupPath: spec.DefaultPath("shop"),
		StartTime: spec.Time(now.Add(-age - time.Minute)), CompletionTime: spec.Time(now.Add(-age)),
	}}
}

func stateWith(backups ...*mysqlv1.MySQLBackup) *state {
	c := &mysqlv1.MySQLCluster{}
	c.Name, c.Spec.Backup = "shop", &mysqlv1.BackupSpec{}
	c.Status.HA = &mysqlv1.HAStatus{ClusterUID: "t1", Bootstrapped: true}
	s := newState(c, now)
	s.backups = backups
	return s
}

func TestRetryWaitGrowsUpToItsLimit(t *testing.T) {
	failed, completed := finished(mysqlv1.OperationFailed, 0), finished(mysqlv1.OperationCompleted, 0)
	for name, test := range map[string]struct {
		earlier spec.Backups
		want    time.Duration
	}{
		"first backup":   {},
		"first gap":      {spec.Backups{completed}, 0},
		"second gap":     {spec.Backups{completed, completed}, time.Minute},
		"three failed":   {spec.Backups{failed, failed, failed}, 16 * time.Minute},
		"seven failed":   {spec.Backups{failed, failed, failed, failed, failed, failed, failed}, maxRetryDelay},
		"an old failure": {spec.Backups{finished(mysqlv1.OperationFailed, 2*retryWindow), failed}, time.Minute},
	} {
		if got := retryWait(test.earlier, now); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestHasGapIgnoresAReportFromBeforeTheLastBackup(t *testing.T) {
	for name, test := range map[string]struct {
		backupAge, reportAge time.Duration
		want                 bool
	}{
		"report includes the backup":     {time.Second, 30 * time.Second, true},
		"report is older":                {time.Second, time.Hour, false},
		"archiver had time to notice it": {settleTime, time.Hour, true},
	} {
		s := stateWith(finished(mysqlv1.OperationCompleted, test.backupAge))
		s.archiver.Status.Range = &plan.Range{To: now.Add(-test.reportAge), Gap: true}
		if got := s.hasGap(); got != test.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

func TestBinlogsArchivedToleratesAShortReconnection(t *testing.T) {
	for name, test := range map[string]struct {
		was     metav1.ConditionStatus
		archive task.ArchiveStatus
		want    mysqlv1.Reason
	}{
		"failover":          {metav1.ConditionTrue, task.ArchiveStatus{Error: "EOF", LagSeconds: 3}, mysqlv1.ReasonArchiving},
		"lasting error":     {metav1.ConditionTrue, task.ArchiveStatus{Error: "EOF", LagSeconds: 20}, mysqlv1.ReasonArchiveFailed},
		"store error":       {metav1.ConditionUnknown, task.ArchiveStatus{Error: "denied", StoreCause: "denied"}, mysqlv1.ReasonArchiveFailed},
		"first attempt":     {metav1.ConditionUnknown, task.ArchiveStatus{Error: "refused", LagSeconds: 1}, mysqlv1.ReasonArchiverUnavailable},
		"never connects":    {metav1.ConditionUnknown, task.ArchiveStatus{Error: "refused", LagSeconds: 20}, mysqlv1.ReasonArchiveFailed},
		"connected":         {metav1.ConditionUnknown, task.ArchiveStatus{Error: "corrupt", Primary: "shop-0"}, mysqlv1.ReasonArchiveFailed},
		"failed before":     {metav1.ConditionFalse, task.ArchiveStatus{Error: "refused", LagSeconds: 1}, mysqlv1.ReasonArchiveFailed},
		"not connected yet": {metav1.ConditionUnknown, task.ArchiveStatus{}, mysqlv1.ReasonArchiverUnavailable},
	} {
		s := stateWith()
		s.cluster.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionBinlogsArchived), Status: test.was}}
		s.archiver.Status.Archive = &test.archive
		if got := s.binlogsArchived().Reason; got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestBinlogsArchivedToleratesAReconnectionAtTheEndOfTheInterval(t *testing.T) {
	for lag, want := range map[float64]mysqlv1.Reason{33: mysqlv1.ReasonArchiving, 50: mysqlv1.ReasonArchiveFailed} {
		s := stateWith()
		s.settings.ArchiveInterval = &metav1.Duration{Duration: 30 * time.Second}
		s.cluster.Status.Conditions = []metav1.Condition{{Type: string(mysqlv1.ConditionBinlogsArchived), Status: metav1.ConditionTrue}}
		s.archiver.Status.Archive = &task.ArchiveStatus{Error: "EOF", LagSeconds: lag}
		if got := s.binlogsArchived().Reason; got != want {
			t.Errorf("with a lag of %v s: got %s, want %s", lag, got, want)
		}
	}
}

func TestRecoverableRangeUsesTheMostRecentSource(t *testing.T) {
	backup := finished(mysqlv1.OperationCompleted, 0)
	backup.Status.RecoverableFrom, backup.Status.RecoverableTo = spec.RoundRange(now.Add(-time.Hour), now)
	for name, test := range map[string]struct {
		backups          spec.Backups
		stored, reported time.Time
		want             time.Time
	}{
		"backup only":          {backups: spec.Backups{backup}, want: now},
		"archiver is ahead":    {backups: spec.Backups{backup}, reported: now.Add(1500 * time.Millisecond), want: now.Add(time.Second)},
		"archiver is down":     {backups: spec.Backups{backup}, stored: now.Add(time.Minute), want: now.Add(time.Minute)},
		"new timeline or path": {stored: now},
	} {
		s := stateWith(test.backups...)
		s.status.RecoverableFrom, s.status.RecoverableTo = spec.RoundRange(test.stored, test.stored)
		s.archiver.Status.Range = &plan.Range{From: test.reported.Truncate(time.Hour), To: test.reported}
		if _, to := s.recoverableRange(); !spec.TimeOf(to).Equal(test.want) {
			t.Errorf("%s: the range ends at %v, want %v", name, to, test.want)
		}
	}
}

func TestBinlogsArchivedNamesAStoreThatIsDown(t *testing.T) {
	s := stateWith()
	s.cluster.Status.Conditions = []metav1.Condition{
		{Type: string(mysqlv1.ConditionBinlogsArchived), Status: metav1.ConditionTrue, Reason: string(mysqlv1.ReasonArchiving)},
	}
	s.settings.StoragePath = "s3://backups/prod"
	s.archiver.Status.Retrying = &task.StoreFailure{Cause: "timeout", Error: "dial tcp: i/o timeout"}
	s.archiver.Status.Archive = &task.ArchiveStatus{Primary: "shop-0", LagSeconds: 2}
	if got := s.binlogsArchived(); got.Status != metav1.ConditionTrue {
		t.Errorf("one retry gives %+v", got)
	}
	s.archiver.Status.Archive.LagSeconds = 90
	const want = "requests to s3://backups/prod fail and are being retried: dial tcp: i/o timeout"
	got := s.binlogsArchived()
	if _, cause := s.archiveFailure(); got.Reason != mysqlv1.ReasonArchiveFailed || got.Message != want || cause != "timeout" {
		t.Errorf("an outage gives %+v and the cause %q", got, cause)
	}
}

func TestRecreatedClusterCountsTheBackupsOfItsData(t *testing.T) {
	own, other := finished(mysqlv1.OperationCompleted, time.Hour), finished(mysqlv1.OperationCompleted, time.Minute)
	other.Status.Timeline = "t0"
	interrupted := spec.NewBackup("ns", "b", "shop", naming.TriggerCluster)
	interrupted.UID, interrupted.Annotations = "new", map[string]string{naming.AnnotationRun: `{"uid":"old","name":"b"}`}
	interrupted.Status.Phase, interrupted.Status.CompletionTime = mysqlv1.OperationFailed, spec.Time(now)
	s := stateWith(own, other, interrupted)
	s.cluster.CreationTimestamp = metav1.NewTime(now)
	if s.updateStatus(now); !own.Status.CompletionTime.Equal(s.status.LastSuccessfulTime) || s.lastFailure() != nil {
		t.Errorf("the last success is %v and the last failure %v", s.status.LastSuccessfulTime, s.lastFailure())
	}
}
