// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/taskpod"
)

// recreate replaces an object and deletes all Jobs, as the loss and the restore of a namespace would. The API server
// drops the status.
func (e *env) recreate(object client.Object) {
	e.t.Helper()
	finalizers := object.GetFinalizers()
	object.SetFinalizers(nil)
	e.must(e.api.Update(e.t.Context(), object))
	e.must(e.api.Delete(e.t.Context(), object))
	for _, job := range list(e, &batchv1.JobList{}).Items {
		e.must(taskpod.DeleteJob(e.t.Context(), e.api, &job))
	}
	object.SetUID("")
	object.SetResourceVersion("")
	object.SetFinalizers(finalizers)
	e.create(object)
}

func TestRecreatedBackupKeepsItsResultAndDeletesNoData(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.newBackup("b", mysqlv1.MySQLBackupSpec{DeletionPolicy: mysqlv1.BackupDelete})
	e.round()
	e.succeed()
	e.round()
	before := e.backup("b")
	before.Status.Conditions[0].Message = "this object was recreated, and was not run again; the earlier result: " + before.Status.Conditions[0].Message
	for range 2 {
		e.recreate(e.backup("b"))
		e.round()
		e.wantNoJob()
		if diff := cmp.Diff(before.Status, e.backup("b").Status); diff != "" {
			t.Fatalf("status (-before +after):\n%s", diff)
		}
	}
	e.must(e.api.Delete(t.Context(), e.backup("b")))
	e.round()
	e.wantNoJob()
	e.wantEvent("only retention deletes its data")

	renamed := &mysqlv1.MySQLBackup{ObjectMeta: e.meta("renamed"), Spec: before.Spec}
	renamed.Annotations = before.Annotations
	e.create(renamed)
	e.round()
	if id := e.succeed().Backup.ID; id == before.Status.SnapshotID {
		t.Errorf("a copy under another name took over backup %s", id)
	}
}

func TestBackupWithAnUnusableRecordFailsWithoutRunning(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	for name, record := range map[string]string{
		"unfinished": `{"uid":"other","name":"unfinished"}`,
		"running":    `{"uid":"other","name":"running","status":{"phase":"Running"}}`,
		"invalid":    `{"uid":"other","name":"invalid","status":{"phase":"Completed","conditions":[{}]}}`,
		"damaged":    `{"uid`,
	} {
		b := &mysqlv1.MySQLBackup{ObjectMeta: e.meta(name)}
		b.Annotations, b.Spec.MySQLClusterRef.Name = map[string]string{naming.AnnotationRun: record}, "shop"
		e.create(b)
		e.round()
		e.wantBackup(name, mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "was not run again")
		e.wantNoJob()
	}
}

func TestRecreatedRestoreDoesNotRunAgain(t *testing.T) {
	t.Parallel()
	for _, want := range []mysqlv1.OperationPhase{mysqlv1.OperationFailed, mysqlv1.OperationCompleted} {
		e := newEnv(t)
		e.newCluster(nil)
		e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
		e.newRestore()
		e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore = nil })
		if undo := get(e, "undo", &mysqlv1.MySQLRestore{}); want == mysqlv1.OperationCompleted { // as release 0.4.0 left it
			undo.Annotations = nil
			e.must(e.api.Update(t.Context(), undo))
			undo.Status.Phase = want
			e.must(e.api.Status().Update(t.Context(), undo))
			e.reconcile(e.restores, "shop")
		}
		e.recreate(get(e, "undo", &mysqlv1.MySQLRestore{}))
		e.reconcile(e.restores, "shop")
		if got, started := get(e, "undo", &mysqlv1.MySQLRestore{}).Status.Phase, e.cluster().Status.Restore; got != want || started != nil {
			t.Errorf("the restore is %s, want %s; status.restore = %+v", got, want, started)
		}
	}
}

// A GitOps tool applies the manifest, which has no record of the run.
func TestRestoreThatIsAppliedAgainIsRefused(t *testing.T) {
	t.Parallel()
	for name, finish := range map[string]func(*env){
		"it is the latest": func(e *env) {
			e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
				s.Restore.Step, s.Restore.Point = mysqlv1.RestoreDone, &mysqlv1.RestorePoint{}
			})
		},
		"only the object shows it": func(e *env) {
			e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore = nil })
			undo := get(e, "undo", &mysqlv1.MySQLRestore{})
			undo.Status.Phase = mysqlv1.OperationCompleted
			e.must(e.api.Status().Update(e.t.Context(), undo))
		},
	} {
		e := newEnv(t)
		e.newCluster(nil)
		e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
		e.newRestore()
		finish(e)
		e.reconcile(e.restores, "shop")
		first := get(e, "undo", &mysqlv1.MySQLRestore{})
		e.must(e.api.Delete(t.Context(), first))
		for _, again := range []string{"undo", "undo-2"} {
			e.create(&mysqlv1.MySQLRestore{ObjectMeta: e.meta(again), Spec: first.Spec})
			e.reconcile(e.restores, "shop")
		}
		e.want(get(e, "undo", &mysqlv1.MySQLRestore{}).Status.Conditions, mysqlv1.ConditionComplete, mysqlv1.ReasonRestoreFailed, "give it a new name")
		if running := e.cluster().Status.Restore; running == nil || running.Name != "undo-2" {
			t.Errorf("%s: status.restore = %+v, want the restore with the new name", name, running)
		}
	}
}

func TestRestoreIsRefusedByAClusterThatIsRecreatedOverItsData(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	running := e.cluster().Status
	e.newRestore()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.AppliedRestores = []string{"z", "a"}
		s.Restore.Step, s.Restore.Point = mysqlv1.RestoreDone, &mysqlv1.RestorePoint{}
	})
	e.reconcile(e.restores, "shop")
	first := get(e, "undo", &mysqlv1.MySQLRestore{})
	e.must(e.api.Delete(t.Context(), first))
	e.recreate(e.cluster())
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { *s = running })

	e.create(&mysqlv1.MySQLRestore{ObjectMeta: e.meta("undo"), Spec: first.Spec})
	e.reconcile(e.restores, "shop")
	e.want(get(e, "undo", &mysqlv1.MySQLRestore{}).Status.Conditions, mysqlv1.ConditionComplete, mysqlv1.ReasonRestoreFailed, "give it a new name")
	if diff := cmp.Diff([]string{"z", "a", "undo"}, e.cluster().Status.AppliedRestores); diff != "" {
		t.Errorf("status.appliedRestores (-want +got):\n%s", diff)
	}
}

func TestRecreatedTableRestoreDoesNotRunAgain(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	staging := naming.StagingPrefix(string(e.undo().UID))
	e.recreate(e.undo())
	e.step()
	e.wantUndo(mysqlv1.OperationFailed, mysqlv1.ReasonRestoreFailed, "was not run again")
	e.wantEvent(staging)
	e.wantSettled()

	e.must(e.api.Delete(t.Context(), e.undo()))
	e.request()
	e.end(task.KindTables, task.Status{Tables: &task.TablesResult{Published: true, Tables: 1, Rows: 2}})
	e.end(task.KindTablesCleanup, task.Status{})
	e.recreate(e.undo())
	e.step()
	e.wantUndo(mysqlv1.OperationCompleted, mysqlv1.ReasonRestoreCompleted, "1 table with 2 rows")
	e.wantSettled()
}

func TestRecreatedClusterKeepsTheNamesOfRestoredData(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Origin = &mysqlv1.OriginStatus{Timeline: "t0", Database: "a&b", Owner: "clerk", Time: metav1.Now()}
	})
	e.reconcile(e.restores, "shop")
	c := e.cluster()
	for timeline, want := range map[string]string{"t1": "a&b,clerk", "new data": "app,app", "": "app,app"} {
		c.Status = mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{ClusterUID: timeline}}
		if got := resources.InitDB(c); got.Database+","+got.Owner != want {
			t.Errorf("on timeline %q: got %+v, want %s", timeline, got, want)
		}
	}
}
