// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/restore"
	"github.com/keelson-dev/mysql-operator/internal/controller/tablerestore"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// tableEnv has the cluster shop and the MySQLTableRestore undo.
type tableEnv struct {
	*env

	tables *tablerestore.Reconciler
}

func newTableEnv(t *testing.T) tableEnv {
	t.Helper()
	e := newEnv(t)
	e.newCluster(nil)
	e.round()
	shared := e.restores.(*restore.Reconciler)
	return tableEnv{e, &tablerestore.Reconciler{Runner: shared.Tasks, Platform: shared.Platform, Events: shared.Events, Clock: e.clock}}
}

func (e tableEnv) request(edits ...func(*mysqlv1.MySQLTableRestoreSpec)) {
	e.t.Helper()
	r := &mysqlv1.MySQLTableRestore{ObjectMeta: e.meta("undo"), Spec: mysqlv1.MySQLTableRestoreSpec{
		MySQLClusterRef: mysqlv1.ClusterReference{Name: "shop"}, Target: &mysqlv1.RecoveryTarget{Time: "2020-01-02T03:04:05Z"},
		Objects: []mysqlv1.RestoreObject{{Database: "app", Table: "$(t)", AsTable: "u"}},
	}}
	for _, edit := range edits {
		edit(&r.Spec)
	}
	e.create(r)
	e.step()
}

// step reconciles twice, because a restore that has ended is cleaned up in the next reconcile.
func (e tableEnv) step() {
	e.t.Helper()
	e.reconcile(e.tables, "undo")
	e.reconcile(e.tables, "undo")
}

func (e tableEnv) undo() *mysqlv1.MySQLTableRestore {
	return get(e.env, "undo", &mysqlv1.MySQLTableRestore{})
}

// end finishes the active Job, which must be of a kind.
func (e tableEnv) end(kind task.Kind, status task.Status) task.Task {
	e.t.Helper()
	work := e.finish(status)
	if work.Kind != kind {
		e.t.Fatalf("the Job is of kind %s, want %s", work.Kind, kind)
	}
	e.step()
	return work
}

func (e tableEnv) wantUndo(phase mysqlv1.OperationPhase, reason mysqlv1.Reason, message string) {
	e.t.Helper()
	status := e.undo().Status
	if e.want(status.Conditions, mysqlv1.ConditionComplete, reason, message); status.Phase != phase {
		e.t.Fatalf("the restore is %s, want %s", status.Phase, phase)
	}
}

func (e tableEnv) wantSettled() {
	e.t.Helper()
	if e.wantNoJob(); len(e.undo().Finalizers) > 0 {
		e.t.Fatal("the restore still has its finalizer")
	}
}

func TestTableRestoreCompletesAndDropsItsStaging(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	job, _ := e.job()
	if password := get(e.env, "shop.loader", &corev1.Secret{}).Data[naming.KeyLoaderPassword]; string(password) != naming.LoaderPassword("clone") {
		t.Errorf("the loader's password is %q", password)
	}
	if !slices.ContainsFunc(job.Spec.Template.Spec.Volumes, func(v corev1.Volume) bool { return v.Ephemeral != nil }) {
		t.Error("the Job has no work volume")
	}
	work := e.end(task.KindTables, task.Status{
		Restore: &task.RestoreResult{GTIDSet: "a:1"}, Tables: &task.TablesResult{Published: true, Tables: 1, Rows: 2, PendingSQL: "DO 1;"},
	})
	want := &task.Tables{
		Prefix: naming.StagingPrefix(string(e.undo().UID)), Attempt: 1, ClusterUID: "t1", CapacityBytes: 1 << 30,
		Objects: []task.Object{{Database: "app", Table: "$(t)", AsTable: "u"}}, PasswordFile: "/etc/keelson/loader/loader-password",
		AcceptFile: "/etc/keelson/accept/finding",
	}
	if diff := cmp.Diff(want, work.Tables); diff != "" || work.Restore.Time.Year() != 2020 || work.Restore.Current != "t1" {
		t.Errorf("the task has the point %+v, and (-want +got):\n%s", work.Restore, diff)
	}
	e.wantUndo(mysqlv1.OperationCompleted, mysqlv1.ReasonRestoreCompleted, "restored 1 table with 2 rows; status.pendingSQL")
	if status := e.undo().Status; status.GTIDSet != "a:1" || status.PendingSQL != "DO 1;" {
		t.Errorf("the status is %+v", status)
	}
	if cleanup := e.end(task.KindTablesCleanup, task.Status{}); cleanup.Tables.Prefix != want.Prefix || len(cleanup.Stores) > 0 {
		t.Errorf("the cleanup is %+v", cleanup)
	}
	e.wantSettled()
}

func TestTableRestoreRestartsOnTheSeriesOfItsTarget(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	c := get(e.env, "shop", &mysqlv1.MySQLCluster{})
	c.Status.MySQL = &mysqlv1.MySQLStatus{Version: "9.7.4", Image: "own:later", PreviousVersion: "8.4.2", PreviousImage: "own:earlier"}
	e.must(e.api.Status().Update(t.Context(), c))
	e.request()
	refusal := task.Status{Error: "it needs 8.4.0", Permanent: true, NeedsVersion: "8.4.0", Tables: &task.TablesResult{Untouched: true}}
	e.end(task.KindTables, refusal)
	job, _ := e.job()
	if image := job.Spec.Template.Spec.Containers[0].Image; image != "own:earlier" || e.undo().Status.Attempts != 1 {
		t.Fatalf("the Job has the image %s, and the status is %+v", image, e.undo().Status)
	}
	e.must(e.api.Delete(t.Context(), get(e.env, job.Name, &corev1.Pod{}))) // as the garbage collector would
	e.end(task.KindTables, refusal)                                        // the tag has moved to another series
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "it needs 8.4.0")
}

func TestTableRestoreFailsBeforeAnyJobForBadInput(t *testing.T) {
	t.Parallel()
	for message, edit := range map[string]func(*mysqlv1.MySQLTableRestoreSpec){
		"MySQLCluster other does not exist": func(s *mysqlv1.MySQLTableRestoreSpec) { s.MySQLClusterRef.Name = "other" },
		"MySQLBackup b does not exist":      func(s *mysqlv1.MySQLTableRestoreSpec) { s.BackupRef = &mysqlv1.ObjectReference{Name: "b"} },
	} {
		e := newTableEnv(t)
		e.request(edit)
		e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, message)
		e.wantSettled()
	}
	e := newTableEnv(t)
	e.request(func(s *mysqlv1.MySQLTableRestoreSpec) { s.Objects[0].AsDatabase = "mysql" })
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonInvalidSpec, "belongs to MySQL")
	e.wantSettled()
}

func TestTableRestoreNeedsNoCleanupIfItWroteNothing(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	e.end(task.KindTables, task.Status{Error: "already exists", Permanent: true, Tables: &task.TablesResult{Untouched: true}})
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "already exists")
	e.wantSettled()
}

func TestTableRestoreReportsTablesThatAFailedAttemptPublished(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	for attempt := 1; attempt <= 3; attempt++ {
		if work := e.end(task.KindTables, task.Status{Error: "evicted"}); work.Tables.Attempt != attempt {
			t.Fatalf("attempt %d has the number %d", attempt, work.Tables.Attempt)
		}
		e.after(time.Minute)
		e.step()
	}
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "evicted")
	e.end(task.KindTablesCleanup, task.Status{Error: "no primary"})
	e.wantEvent("trying again")
	e.must(e.api.DeleteAllOf(t.Context(), &corev1.Pod{}, client.InNamespace(e.namespace))) // as the garbage collector does
	e.end(task.KindTablesCleanup, task.Status{Tables: &task.TablesResult{Published: true}})
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "the tables have been restored, but")
	e.wantSettled()
}

func TestTableRestoreIsCleanedUpAfterItsPodHasStopped(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	job, _ := e.job()
	e.run(task.Status{Stage: task.StageCopying})
	if e.step(); e.undo().Status.Progress.Stage != task.StageCopying {
		t.Errorf("the progress is %+v", e.undo().Status.Progress)
	}
	e.must(e.api.Delete(t.Context(), e.undo()))
	e.step()
	e.wantNoJob()
	e.must(e.api.Delete(t.Context(), get(e.env, job.Name, &corev1.Pod{})))
	e.step()
	if e.end(task.KindTablesCleanup, task.Status{Tables: &task.TablesResult{Published: true}}); e.exists("undo", &mysqlv1.MySQLTableRestore{}) {
		t.Error("the deleted restore still exists")
	}
	e.wantEvent("may be missing: the restore was canceled")
}

func TestTableRestoreStopsItsCleanupIfTheClusterIsDeleted(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	e.end(task.KindTables, task.Status{Error: "refused", Permanent: true})
	e.step()
	job, work := e.job()
	if work.Kind != task.KindTablesCleanup {
		t.Fatalf("the Job runs %s, want the cleanup", work.Kind)
	}
	e.must(e.api.DeleteAllOf(t.Context(), &mysqlv1.MySQLCluster{}, client.InNamespace(e.namespace)))
	if e.step(); e.exists(job.Name, &batchv1.Job{}) {
		t.Error("the cleanup keeps running")
	}
	e.wantSettled()
}

func TestTableRestoreKeepsItsJobOnlyIfTheLogHasMore(t *testing.T) {
	t.Parallel()
	for _, truncated := range []bool{true, false} {
		e := newTableEnv(t)
		e.request()
		job, _ := e.job()
		e.end(task.KindTables, task.Status{
			Restore: &task.RestoreResult{GTIDSet: "a:1"}, Tables: &task.TablesResult{Resumed: true, Truncated: truncated},
		})
		e.end(task.KindTablesCleanup, task.Status{})
		if e.exists(job.Name, &batchv1.Job{}) != truncated || job.Spec.TTLSecondsAfterFinished != nil {
			t.Errorf("the Job must be kept exactly if the result is truncated, which is %t", truncated)
		}
		if set := e.undo().Status.GTIDSet; set != "" {
			t.Errorf("the status has the set %s of an attempt that copied nothing", set)
		}
	}
}

func TestTableRestoreStopsBeforeAVolumeIsFull(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{Type: "Degraded", Status: metav1.ConditionTrue, Reason: "InstancesNotReady"})
		s.Instances = []mysqlv1.InstanceStatus{{Name: "shop-0", Reasons: []string{"VolumeAlmostFull"}}, {Name: "shop-1"}}
	})
	e.step()
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "increase spec.storage.size")
	e.end(task.KindTablesCleanup, task.Status{})
	e.wantSettled()
}

func restoreAt(step mysqlv1.RestoreStep) func(*mysqlv1.MySQLClusterStatus) {
	return func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "all", Step: step}
	}
}

func TestTableRestoreWaitsForAnInPlaceRestoreAndFailsAtItsCutover(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.editStatus(restoreAt(mysqlv1.RestorePreparing))
	e.request()
	e.wantUndo(mysqlv1.OperationPending, mysqlv1.ReasonWaitingForCluster, "a restore of MySQLCluster shop is in progress")
	e.editStatus(restoreAt(mysqlv1.RestoreClosing))
	e.step()
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "is being restored")
	e.wantSettled()
}

func TestTableRestoreContinuesThroughARolloutButNotOnOtherData(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Rollout = &mysqlv1.RolloutStatus{Instance: "shop-1"} })
	e.request()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.HA.Opened = false })
	e.step()
	e.wantUndo(mysqlv1.OperationRunning, mysqlv1.ReasonRestoring, "")
	job, _ := e.job()

	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.HA.Opened, s.HA.ClusterUID = true, "t2" })
	e.step()
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "has been replaced")
	// The restored data may be from a moment at which it had the staging databases.
	if cleanup := e.end(task.KindTablesCleanup, task.Status{}); cleanup.Tables.ClusterUID != "t2" || e.exists(job.Name, &batchv1.Job{}) {
		t.Errorf("the cleanup is %+v, or the first Job still exists", cleanup.Tables)
	}
}

func TestTableRestoreFailsAtHibernationWhichDoesNotBlockItsDeletion(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Scaling = &mysqlv1.ScalingStatus{Step: mysqlv1.ScalingHibernated, StepTime: new(metav1.NewTime(e.clock.Now()))}
	})
	e.reconcile(e.tables, "undo")
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "is hibernated")
	e.wantNoJob() // it would continue if the cluster woke before the next reconcile
	e.step()
	if e.wantNoJob(); len(e.undo().Finalizers) == 0 {
		t.Fatal("the cleanup does not wait for the cluster to wake")
	}
	e.must(e.api.Delete(t.Context(), e.undo()))
	if e.step(); e.exists("undo", &mysqlv1.MySQLTableRestore{}) {
		t.Error("the deleted restore still exists")
	}
	e.wantEvent("were not dropped: the cluster is hibernated")
}
