// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"slices"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/backuppod"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

func TestBackupsRunInOrderAndReportTheirResult(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newBackup("full", mysqlv1.MySQLBackupSpec{})
	e.newBackup("binlogs", mysqlv1.MySQLBackupSpec{BackupType: mysqlv1.BackupIncremental})
	e.round()
	e.wantBackup("full", mysqlv1.OperationPending, mysqlv1.ReasonWaitingForCluster, "does not exist")

	e.newCluster(nil)
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestoreClosing}
	})
	e.round()
	e.wantBackup("full", mysqlv1.OperationPending, mysqlv1.ReasonWaitingForCluster, "being restored")

	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore = nil })
	e.round()
	e.wantBackup("binlogs", mysqlv1.OperationPending, mysqlv1.ReasonWaitingForBackup, "full")
	if pvc := get(e, "shop-backups", &corev1.PersistentVolumeClaim{}); len(pvc.OwnerReferences) > 0 {
		t.Error("the default PVC has an owner")
	}
	e.run(task.Status{Stage: task.StageUploading, Bytes: 1, Total: 4})
	if got := e.backup("full").Status.Progress; got == nil || got.Percent != 25 {
		t.Errorf("progress = %+v", got)
	}

	work := e.succeed()
	if b := work.Backup; b.Method != plan.Physical || b.WindowDays != 0 || !slices.Equal(b.Donors, []string{"shop-2", "shop-1"}) {
		t.Errorf("task = %+v", b)
	}
	e.wantBackup("full", mysqlv1.OperationCompleted, mysqlv1.ReasonBackupCompleted, "local://shop-backups")
	if s := e.backup("full").Status; s.Size != "312Mi" || s.Timeline != "t1" || s.SnapshotID != work.Backup.ID || s.Progress != nil {
		t.Errorf("status = %+v", s)
	}
	e.round()
	if got := e.succeed(work.Backup.ID).Backup.Method; got != plan.Incremental {
		t.Errorf("method = %s", got)
	}
	e.want(e.backup("full").Status.Conditions, mysqlv1.ConditionExpired, mysqlv1.ReasonRetentionEnded, "")
}

func TestBackupRetriesWithBackoffAndThenFails(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{})
	e.round()
	id := e.backup("b").Status.SnapshotID
	for _, delay := range []time.Duration{5 * time.Second, 10 * time.Second, 20 * time.Second} {
		e.finish(task.Status{Error: "donor is gone"})
		e.wantBackup("b", mysqlv1.OperationRunning, mysqlv1.ReasonBackupRunning, "donor is gone")
		e.after(delay - time.Second)
		e.wantNoJob()
		e.after(time.Second)
	}
	if got := e.finish(task.Status{Error: "donor is gone"}).Backup.ID; got != id {
		t.Errorf("the ID changed from %s to %s", id, got)
	}
	e.wantBackup("b", mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "donor is gone")
	if jobs := list(e, &batchv1.JobList{}).Items; len(jobs) != 1 {
		t.Errorf("%d Jobs hold a work volume, want 1", len(jobs))
	}
}

func TestBackupReportsBadInput(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("a-path", mysqlv1.MySQLBackupSpec{BackupPath: "s3://bucket/../x"})
	e.newBackup("b-secret", mysqlv1.MySQLBackupSpec{BackupPath: "s3://bucket"})
	e.newBackup("c-local", mysqlv1.MySQLBackupSpec{})
	e.round()
	e.wantBackup("a-path", mysqlv1.OperationFailed, mysqlv1.ReasonInvalidSpec, `".." is not allowed`)
	e.wantBackup("b-secret", mysqlv1.OperationPending, mysqlv1.ReasonSecretMissing, "s3-credentials does not exist")
	e.succeed()
	e.wantBackup("c-local", mysqlv1.OperationCompleted, mysqlv1.ReasonBackupCompleted, "")

	e.s3Secret()
	e.round()
	e.finish(task.Status{Error: "no such bucket", Permanent: true})
	e.wantBackup("b-secret", mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "no such bucket")
}

func TestBackupFailsWithTheCauseIfItsPodCannotStart(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{Retries: new(int32(0))})
	e.round()
	job, _ := e.job()
	e.create(&corev1.Event{
		ObjectMeta: e.meta("refused"), Type: corev1.EventTypeWarning, Reason: "FailedCreate", Message: "exceeded quota",
		InvolvedObject: corev1.ObjectReference{Namespace: e.namespace, Name: job.Name, UID: job.UID},
	})
	e.round()
	e.wantBackup("b", mysqlv1.OperationRunning, mysqlv1.ReasonBackupRunning, "exceeded quota")
	e.after(2 * taskpod.StartTimeout)
	e.wantBackup("b", mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "exceeded quota")
	e.wantNoJob()
}

func TestBackupRetriesIfItsJobIsDeleted(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{})
	e.round()
	job, _ := e.job()
	e.must(taskpod.DeleteJob(t.Context(), e.api, job))
	e.round()
	e.after(5 * time.Second)
	e.succeed()
	e.wantBackup("b", mysqlv1.OperationCompleted, mysqlv1.ReasonBackupCompleted, "")
}

func TestWorkVolumeFollowsExpandedInstancePVCs(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	pvc := backuppod.DefaultPVC(e.cluster()) // twice storage.size
	pvc.Name, pvc.Labels = "data-shop-1", resources.Selector(e.cluster())
	e.create(pvc)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{})
	e.round()
	job, _ := e.job()
	volumes := job.Spec.Template.Spec.Volumes
	work := volumes[slices.IndexFunc(volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil })]
	if got := work.Ephemeral.VolumeClaimTemplate.Spec.Resources.Requests.Storage().String(); got != "2Gi" {
		t.Errorf("the work volume has %s, want 2Gi", got)
	}
}

// completedWithPolicyDelete returns completed backups with deletionPolicy Delete.
func completedWithPolicyDelete(t *testing.T, names ...string) *env {
	t.Helper()
	e := newEnv(t)
	e.newCluster(nil)
	for _, name := range names {
		e.newBackup(name, mysqlv1.MySQLBackupSpec{DeletionPolicy: mysqlv1.BackupDelete})
		e.round()
		e.succeed()
	}
	return e
}

func (e *env) wantNoBackups() {
	e.t.Helper()
	if left := e.allBackups(); len(left) > 0 {
		e.t.Fatalf("MySQLBackup %s still exists", left[0].Name)
	}
}

func TestDeletionsRunOneAtATimeAlsoWithoutTheCluster(t *testing.T) {
	t.Parallel()
	e := completedWithPolicyDelete(t, "a", "b")
	id := e.backup("a").Status.SnapshotID
	e.must(e.api.Delete(t.Context(), e.cluster()))
	e.must(e.api.DeleteAllOf(t.Context(), &mysqlv1.MySQLBackup{}, client.InNamespace(e.namespace)))
	e.round()
	if work := e.succeed(id); work.Kind != task.KindDelete || work.Backup.ID != id || work.Source != "shop" || work.Timeline.ID != "t1" {
		t.Errorf("task = %+v", work)
	}
	e.wantEvent("BackupDataDeleted")
	e.finish(task.Status{Error: "access denied"})
	e.wantEvent("was not deleted: access denied")
	e.wantNoBackups()
}

func TestDeletionKeepsTheDataInATerminatingNamespace(t *testing.T) {
	t.Parallel()
	e := completedWithPolicyDelete(t, "a")
	e.must(e.api.Delete(t.Context(), get(e, e.namespace, &corev1.Namespace{})))
	e.eventually(func() bool {
		return e.api.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: e.meta("probe")}, client.DryRunAll) != nil
	})
	e.must(e.api.Delete(t.Context(), e.backup("a")))
	e.reconcile(e.backups, "a")
	e.wantNoJob()
	e.wantNoBackups()
	e.wantEvent("is being terminated")
}

func TestDeletionStopsARunningBackupAndEndsAfterItsDeadline(t *testing.T) {
	t.Parallel()
	e := completedWithPolicyDelete(t)
	e.newBackup("a", mysqlv1.MySQLBackupSpec{DeletionPolicy: mysqlv1.BackupDelete})
	e.round()
	e.run(task.Status{})
	e.must(e.api.Delete(t.Context(), e.backup("a")))
	e.round()
	e.wantNoJob() // The deletion waits for the pod, which never stops here.
	e.backup("a")
	e.after(2 * time.Hour)
	e.wantNoBackups()
	e.wantEvent("did not finish within")
}
