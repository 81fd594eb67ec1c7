// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const day = 24 * time.Hour

func (e *env) schedule() *mysqlv1.MySQLBackupSchedule {
	return get(e, "nightly", &mysqlv1.MySQLBackupSchedule{})
}

// newSchedule creates a daily schedule whose first run is half a day away.
func (e *env) newSchedule(s mysqlv1.MySQLBackupScheduleSpec) {
	s.Schedule = e.clock.Now().UTC().Add(day/2).Format("4 15") + " * * *"
	e.create(&mysqlv1.MySQLBackupSchedule{ObjectMeta: e.meta("nightly"), Spec: s})
	e.round()
}

func (e *env) editSchedule(change func(*mysqlv1.MySQLBackupScheduleSpec)) {
	s := e.schedule()
	change(&s.Spec)
	e.must(e.api.Update(e.t.Context(), s))
	e.round()
}

func (e *env) wantSchedule(t mysqlv1.ConditionType, reason mysqlv1.Reason, message string) {
	e.t.Helper()
	e.want(e.schedule().Status.Conditions, t, reason, message)
}

func TestScheduleRunsNeitherOverlapNorDrift(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newSchedule(mysqlv1.MySQLBackupScheduleSpec{MySQLClusterRef: &mysqlv1.ClusterReference{Name: "shop"}, Retention: 2})
	first := e.schedule().Status.NextBackupTime
	e.wantNoJob()
	e.after(day)
	e.run(task.Status{})
	e.after(3 * day)
	e.wantSchedule(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupOverdue, "")
	if b := e.succeed().Backup; b.Keep != 2 || b.Schedule != "nightly" {
		t.Errorf("task = %+v", b)
	}
	e.round()
	e.succeed()
	e.wantNoJob()
	e.wantSchedule(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "")
	if s := e.schedule().Status; len(e.allBackups()) != 2 || s.NextBackupTime.Sub(first.Time) != 4*day || s.LastBackupTime == nil {
		t.Errorf("%d backups, status %+v", len(e.allBackups()), s)
	}

	e.editSchedule(func(s *mysqlv1.MySQLBackupScheduleSpec) { s.Suspend = true })
	e.after(2 * day)
	e.wantSchedule(mysqlv1.ConditionScheduled, mysqlv1.ReasonSuspended, "")
	e.editSchedule(func(s *mysqlv1.MySQLBackupScheduleSpec) { s.Suspend = false })
	e.wantNoJob()
	e.editSchedule(func(s *mysqlv1.MySQLBackupScheduleSpec) { s.Schedule = "nightly" })
	e.wantSchedule(mysqlv1.ConditionScheduled, mysqlv1.ReasonInvalidSpec, "invalid schedule")
}

func TestScheduleKeepsOnlyTheNewestFailedBackups(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newSchedule(mysqlv1.MySQLBackupScheduleSpec{MySQLClusterRef: &mysqlv1.ClusterReference{Name: "shop"}})
	for range 4 {
		e.after(day)
		e.finish(task.Status{Error: "disk full", Permanent: true})
	}
	e.wantSchedule(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupFailed, "disk full")
	if got := len(e.allBackups()); got != 3 {
		t.Errorf("%d failed backups are kept, want 3", got)
	}
}

func TestScheduleDumpsAnExternalServerWithRetries(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.s3Secret()
	e.secret("ca", map[string]string{"ca.crt": "certificate"})
	e.newSchedule(mysqlv1.MySQLBackupScheduleSpec{
		DatabaseHost: "legacy", DatabaseName: "$(shop)", S3Bucket: "shop-backups", S3Prefix: "mysql/", Retention: 7,
		TLS: &mysqlv1.ExternalTLS{CASecretRef: &mysqlv1.ObjectReference{Name: "ca"}},
	})
	e.after(day)
	e.wantSchedule(mysqlv1.ConditionScheduled, mysqlv1.ReasonSecretMissing, "db-secret")
	e.wantNoJob()
	// One reconcile only: the clock is far ahead of the Job's creation, so a second would time out its pod.
	start := func(after time.Duration) {
		e.clock.SetTime(e.clock.Now().Add(after))
		e.reconcile(e.schedules, "nightly")
	}
	e.secret("db-secret", map[string]string{"password": "secret"})
	start(0)
	failed := e.finish(task.Status{Error: "connection refused"})
	e.wantNoJob()
	start(5 * time.Second)
	work := e.succeed()
	want := &task.External{
		Host: "legacy", Port: 3306, User: "root", Database: "$(shop)", SSLMode: "VERIFY_IDENTITY",
		PasswordFile: "/etc/keelson/external-password/password", CAFile: "/etc/keelson/external-ca/ca.crt",
	}
	if diff := cmp.Diff(want, work.External); diff != "" {
		t.Errorf("server (-want +got):\n%s", diff)
	}
	if b := work.Backup; b.ID != failed.Backup.ID || b.Method != plan.Logical || b.Keep != 7 || work.Source != "nightly.external" {
		t.Errorf("task = %+v, backup = %+v", work, b)
	}
	e.wantSchedule(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupCompleted, "s3://shop-backups/mysql")

	for _, delay := range []time.Duration{day, 5 * time.Second, 10 * time.Second, 20 * time.Second} {
		start(delay)
		e.finish(task.Status{Error: "connection refused"})
	}
	e.wantSchedule(mysqlv1.ConditionBackedUp, mysqlv1.ReasonBackupFailed, "connection refused")
}

// newExternalSchedule creates a schedule of an external server, which the operator has not seen yet.
func (e *env) newExternalSchedule(tls *mysqlv1.ExternalTLS) {
	e.s3Secret()
	e.secret("db-secret", map[string]string{"password": "secret"})
	e.create(&mysqlv1.MySQLBackupSchedule{ObjectMeta: e.meta("nightly"), Spec: mysqlv1.MySQLBackupScheduleSpec{
		Schedule: e.clock.Now().UTC().Add(day/2).Format("4 15") + " * * *", DatabaseHost: "legacy", S3Bucket: "bucket", TLS: tls,
	}})
}

func (e *env) startDump() *batchv1.Job {
	e.t.Helper()
	e.reconcile(e.schedules, "nightly")
	e.clock.SetTime(e.clock.Now().Add(day))
	e.reconcile(e.schedules, "nightly")
	job, _ := e.job()
	return job
}

func TestOnlyNewSchedulesNeedTLSByDefault(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		tls      *mysqlv1.ExternalTLS
		existing bool
		want     string
	}{{want: "REQUIRED"}, {tls: &mysqlv1.ExternalTLS{Mode: mysqlv1.TLSDisabled}, want: "DISABLED"}, {existing: true, want: "PREFERRED"}} {
		e := newEnv(t)
		e.newExternalSchedule(test.tls)
		if s := e.schedule(); test.existing {
			s.Status.ObservedGeneration = s.Generation
			e.must(e.api.Status().Update(t.Context(), s))
			e.editSchedule(func(s *mysqlv1.MySQLBackupScheduleSpec) { s.Retention = 3 })
		}
		if got := e.taskOf(e.startDump().Spec.Template).External.SSLMode; got != test.want {
			t.Errorf("%+v: the mode is %s", test, got)
		}
	}
}
