// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterbackup"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

var renumbered = finding.New("tables", "the rows of `app`.`t` may differ", "t")

func withFinding(stage string) task.Status {
	return task.Status{Stage: stage, Restore: &task.RestoreResult{Timeline: "t1", Finding: renumbered}}
}

func (e *env) accept(object client.Object, id string) {
	e.t.Helper()
	object.SetAnnotations(map[string]string{naming.AnnotationAccept: id, naming.AnnotationRun: object.GetAnnotations()[naming.AnnotationRun]})
	e.must(e.api.Update(e.t.Context(), object))
}

// offerRenumbered lets the restore Job offer data with a finding, and checks the step that follows.
func (e *env) offerRenumbered(step mysqlv1.RestoreStep, message string) {
	e.t.Helper()
	e.reconcile(e.restores, "shop")
	for _, job := range list(e, &batchv1.JobList{}).Items {
		e.setPod(job.Name, job.Spec.Template, corev1.PodRunning, running)
	}
	e.served[jobIP] = withFinding(task.StageServing)
	e.reconcile(e.restores, "shop")
	got := e.cluster().Status.Restore
	if got.Step != step || !strings.Contains(got.Message, message) || (got.Finding != "") != strings.Contains(got.Message, "annotate") {
		e.t.Fatalf("the restore is %+v; want step %s with %q", got, step, message)
	}
}

func TestInPlaceRestoreThatMayDifferWaitsWhileTheClusterServes(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.newRestore()
	undo := func() *mysqlv1.MySQLRestore { return get(e, "undo", &mysqlv1.MySQLRestore{}) }
	command := "mysqlrestore undo " + naming.AnnotationAccept + "=" + renumbered.ID
	e.offerRenumbered(mysqlv1.RestorePreparing, command)
	e.want(undo().Status.Conditions, mysqlv1.ConditionComplete, mysqlv1.ReasonAcceptanceRequired, renumbered.Message)
	e.wantEvent("Warning AcceptanceRequired")
	if stage := undo().Status.Progress.Stage; stage != task.StageAwaitingAcceptance {
		t.Errorf("the stage is %s", stage)
	}

	e.accept(undo(), "tables-00000000")
	e.clock.SetTime(e.clock.Now().Add(finding.Timeout - time.Minute))
	e.offerRenumbered(mysqlv1.RestorePreparing, command)
	e.accept(undo(), renumbered.ID)
	e.offerRenumbered(mysqlv1.RestoreStopping, "")
	if attempts := e.cluster().Status.Restore.Attempts; attempts != 0 {
		t.Errorf("the data was built again %d times", attempts)
	}
}

func TestRecoveryThatMayDifferIsNotLoaded(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.secret("shop-app", map[string]string{naming.KeyAppPassword: "app"})
	e.reconcile(e.clusters, "shop")
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.HA = &mysqlv1.HAStatus{ClusterUID: "t2", Bootstrapping: "shop-0"}
		s.Restore = &mysqlv1.ClusterRestoreStatus{Step: mysqlv1.RestorePreparing, From: &mysqlv1.RecoverySpec{StoragePath: "local://backups"}}
	})
	command := "mysqlcluster shop " + naming.AnnotationAccept + "=" + renumbered.ID
	e.offerRenumbered(mysqlv1.RestorePreparing, command)
	e.clock.SetTime(e.clock.Now().Add(2 * finding.Timeout))
	e.offerRenumbered(mysqlv1.RestorePreparing, command)
	e.accept(e.cluster(), renumbered.ID)
	e.offerRenumbered(mysqlv1.RestoreLoading, "")

	// The acceptance is stored, so the annotation is no longer needed.
	e.accept(e.cluster(), "")
	if e.offerRenumbered(mysqlv1.RestoreLoading, ""); e.cluster().Status.Restore.Source == "" {
		t.Error("the accepted data is no longer offered to the first instance")
	}

	// A Job that replaces the first one can have another finding.
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore.Accepted = "tables-00000000" })
	if e.offerRenumbered(mysqlv1.RestoreLoading, command); e.cluster().Status.Restore.Source != "" {
		t.Error("the data is still offered to the first instance")
	}
}

func TestTableRestoreThatMayDifferWaits(t *testing.T) {
	t.Parallel()
	e := newTableEnv(t)
	e.request()
	job, work := e.job()
	told := func() string { return get(e.env, job.Name, &corev1.Pod{}).Annotations[naming.AnnotationAccept] }
	e.run(withFinding(task.StageAwaitingAcceptance))
	e.step()
	e.wantUndo(mysqlv1.OperationRunning, mysqlv1.ReasonAcceptanceRequired, "mysqltablerestore undo "+naming.AnnotationAccept+"="+renumbered.ID)
	if told() != "" || work.Tables.AcceptFile == "" {
		t.Fatalf("the Job reads %q from %q", told(), work.Tables.AcceptFile)
	}
	e.accept(e.undo(), renumbered.ID)
	e.step()
	if e.wantUndo(mysqlv1.OperationRunning, mysqlv1.ReasonRestoring, ""); told() != renumbered.ID {
		t.Errorf("the Job reads %q", told())
	}
}

type primaryReport struct{ *wire.Snapshot }

func (p primaryReport) Get(key instances.Key) (instances.Observation, bool) {
	if key.Instance != "shop-0" {
		return instances.Observation{}, false
	}
	return instances.Observation{Snapshot: p.Snapshot}, true
}

func TestFullBackupFollowsNumberedRows(t *testing.T) {
	t.Parallel()
	const own, foreign = "11111111-1111-1111-1111-111111111111", "22222222-2222-2222-2222-222222222222"
	e := backedUp(t, mysqlv1.BackupSpec{BinlogArchive: mysqlv1.BinlogArchiveDisabled})
	e.clusters.(*clusterbackup.Reconciler).Reports = primaryReport{&wire.Snapshot{
		Numbered: own + ":7," + foreign + ":3", Gtid: &wire.GTIDs{Executed: own + ":1-9"},
	}}
	e.after(time.Minute)
	e.wantEvent("has numbered existing rows")
	e.finish(task.Status{Backup: &task.BackupResult{Copies: 1, GTIDSet: own + ":1-9"}})
	e.after(10 * time.Minute)
	e.wantNoJob()
}
