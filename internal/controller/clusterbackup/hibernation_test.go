// SPDX-License-Identifier: Apache-2.0

package clusterbackup

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

func TestHibernationReportsWhetherArchiveIsComplete(t *testing.T) {
	const source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	for name, test := range map[string]struct {
		step     mysqlv1.ScalingStep
		archived string
		want     metav1.ConditionStatus // empty if the reason must not be Hibernated
	}{
		"the archive is behind":        {mysqlv1.ScalingClosing, ":1-4", ""},
		"the archive is complete":      {mysqlv1.ScalingClosing, ":1-5", metav1.ConditionTrue},
		"the instances stopped before": {mysqlv1.ScalingHibernated, ":1-4", metav1.ConditionUnknown},
	} {
		cluster := &mysqlv1.MySQLCluster{}
		cluster.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: "s3://backups/db", Schedule: "0 2 * * *"}
		cluster.Status.Scaling = &mysqlv1.ScalingStatus{Step: test.step, ClosedGTIDSet: new(source + ":1-5")}
		s := newState(cluster, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
		s.archiver.Status.Archive = &task.ArchiveStatus{GTIDSet: source + test.archived}
		got := s.binlogsArchived()
		if hibernated := got.Reason == mysqlv1.ReasonHibernated; hibernated != (test.want != "") || hibernated && got.Status != test.want {
			t.Errorf("%s: BinlogsArchived is %+v, want %q", name, got, test.want)
		}
		if s.planNextRun(); s.status.NextScheduleTime != nil || s.mayStartWork() {
			t.Errorf("%s: a backup is planned for %v", name, s.status.NextScheduleTime)
		}
	}
}

func TestWakingDoesNotReportArchiverErrorAsFailure(t *testing.T) {
	cluster := &mysqlv1.MySQLCluster{}
	cluster.Spec.Backup = &mysqlv1.BackupSpec{StoragePath: "s3://backups/db"}
	cluster.Status.Scaling = &mysqlv1.ScalingStatus{Step: mysqlv1.ScalingWaking}
	s := newState(cluster, time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC))
	s.archiver.Status.Archive = &task.ArchiveStatus{Error: "connection refused"}
	if got := s.binlogsArchived(); got.Status != metav1.ConditionUnknown {
		t.Errorf("BinlogsArchived is %+v, want Unknown", got)
	}
}

func TestRequestedRestartDoesNotReportArchiverErrorAsFailure(t *testing.T) {
	const yes, no, unknown = metav1.ConditionTrue, metav1.ConditionFalse, metav1.ConditionUnknown
	for name, test := range map[string]struct {
		available    metav1.ConditionStatus
		ready        mysqlv1.Reason
		since        time.Duration
		before, want metav1.ConditionStatus
	}{
		"the primary restarts": {no, mysqlv1.ReasonChangeInProgress, time.Minute, yes, unknown},
		"the cluster is new":   {no, "PrimaryClosed", time.Minute, unknown, unknown},
		"it has just opened":   {yes, mysqlv1.ReasonInstancesNotReady, time.Second, unknown, unknown},
		"the error lasts":      {yes, mysqlv1.ReasonAllInstancesReady, time.Minute, unknown, no},
		"the primary has gone": {no, mysqlv1.ReasonPrimaryUnreachable, time.Second, yes, no},
	} {
		s := stateWith()
		s.cluster.Status.Conditions = []metav1.Condition{
			{Type: string(mysqlv1.ConditionAvailable), Status: test.available, LastTransitionTime: metav1.NewTime(now.Add(-test.since))},
			{Type: string(mysqlv1.ConditionReady), Reason: string(test.ready)},
			{Type: string(mysqlv1.ConditionBinlogsArchived), Status: test.before},
		}
		s.archiver.Status.Archive = &task.ArchiveStatus{Error: "connection refused", LagSeconds: errorGraceSeconds}
		if got := s.binlogsArchived(); got.Status != test.want {
			t.Errorf("%s: BinlogsArchived is %+v, want %s", name, got, test.want)
		}
	}
}
