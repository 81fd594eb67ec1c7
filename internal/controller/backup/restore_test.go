// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// runInstances creates the pods of the cluster in the given phases.
func (e *env) runInstances(phases ...corev1.PodPhase) {
	e.t.Helper()
	for ordinal, phase := range phases {
		template := corev1.PodTemplateSpec{Spec: corev1.PodSpec{Containers: []corev1.Container{{
			Name: naming.ContainerMySQL, Image: "mysql",
			SecurityContext: &corev1.SecurityContext{
				AllowPrivilegeEscalation: new(false), RunAsNonRoot: new(true),
				Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
				SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
		}}}}
		e.setPod(naming.Instance("shop", ordinal), template, phase, corev1.ContainerState{})
	}
}

func (e *env) newRestore() {
	e.t.Helper()
	e.secret("shop-app", map[string]string{naming.KeyAppPassword: "app"})
	e.reconcile(e.clusters, "shop") // it writes the Job's other Secret
	e.create(&mysqlv1.MySQLRestore{
		ObjectMeta: e.meta("undo"), Spec: mysqlv1.MySQLRestoreSpec{MySQLClusterRef: mysqlv1.ClusterReference{Name: "shop"}},
	})
	e.reconcile(e.restores, "shop")
}

// wantRestoreStep lets the restore Job offer verified data, and checks the step that follows.
func (e *env) wantRestoreStep(step mysqlv1.RestoreStep, message string) {
	e.t.Helper()
	e.reconcile(e.restores, "shop")
	for _, job := range list(e, &batchv1.JobList{}).Items {
		if job.Labels[naming.LabelTask] == string(task.KindRestore) {
			e.setPod(job.Name, job.Spec.Template, corev1.PodRunning, running)
		}
	}
	e.served[jobIP] = task.Status{Stage: task.StageServing, Restore: &task.RestoreResult{Timeline: "t1"}}
	e.reconcile(e.restores, "shop")
	if got := e.cluster().Status.Restore; got.Step != step || !strings.Contains(got.Message, message) {
		e.t.Fatalf("the restore is in step %s: %q; want %s with %q", got.Step, got.Message, step, message)
	}
}

func TestRestoreStopsTheClusterOnlyAfterTheRequestedBackups(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.newBackup("first", mysqlv1.MySQLBackupSpec{})
	e.newBackup("second", mysqlv1.MySQLBackupSpec{})
	e.newRestore()
	for _, name := range []string{"first", "second"} {
		e.round()
		e.wantRestoreStep(mysqlv1.RestorePreparing, "MySQLBackup "+name+" is unfinished")
		if timeline := e.succeed().Timeline.ID; timeline != "t1" {
			t.Errorf("backup %s has timeline %s", name, timeline)
		}
	}
	e.wantRestoreStep(mysqlv1.RestoreStopping, "")
}

func TestBackupFailsIfItsDataIsReplacedFirst(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Step: mysqlv1.RestoreStopping}
	})
	e.newBackup("seen", mysqlv1.MySQLBackupSpec{})
	e.round()
	e.newBackup("unseen", mysqlv1.MySQLBackupSpec{}) // as if the operator were down
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore.Step, s.HA.ClusterUID = mysqlv1.RestoreDone, "t2"
		s.Origin = &mysqlv1.OriginStatus{ReplacedClusterUID: "t1", Time: metav1.NewTime(e.backup("unseen").CreationTimestamp.Add(time.Minute))}
	})
	e.round()
	for _, name := range []string{"seen", "unseen"} {
		e.wantBackup(name, mysqlv1.OperationFailed, mysqlv1.ReasonBackupFailed, "(timeline t1) has been replaced")
	}
	e.wantNoJob()
}

func TestScheduledBackupsWaitForARestore(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.create(&mysqlv1.MySQLBackupSchedule{ObjectMeta: e.meta("often"), Spec: mysqlv1.MySQLBackupScheduleSpec{
		MySQLClusterRef: &mysqlv1.ClusterReference{Name: "shop"}, Schedule: "* * * * *",
	}})
	e.round()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) {
		s.Restore = &mysqlv1.ClusterRestoreStatus{Name: "undo", Step: mysqlv1.RestorePreparing}
	})
	e.after(2 * time.Minute)
	e.want(get(e, "often", &mysqlv1.MySQLBackupSchedule{}).Status.Conditions, mysqlv1.ConditionScheduled,
		mysqlv1.ReasonScheduleActive, "a restore of MySQLCluster shop is in progress")
	e.wantNoJob()
	e.editStatus(func(s *mysqlv1.MySQLClusterStatus) { s.Restore.Step = mysqlv1.RestoreFailed })
	e.round()
	e.succeed()
}

func TestRestoreIsRefusedWhileAPodIsPending(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodPending)
	e.newRestore()
	e.want(get(e, "undo", &mysqlv1.MySQLRestore{}).Status.Conditions, mysqlv1.ConditionComplete, mysqlv1.ReasonRestoreFailed,
		"shop-2 could not be restarted, because its pod is Pending")
	if restore := e.cluster().Status.Restore; restore != nil {
		t.Errorf("status.restore = %+v", restore)
	}
}

func TestRestoreChecksThePodsAgainBeforeItStopsThem(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.newRestore()
	e.must(e.api.Delete(t.Context(), get(e, "shop-2", &corev1.Pod{})))
	e.wantRestoreStep(mysqlv1.RestorePreparing, "shop-2 could not be restarted")
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, naming.AnnotationFence("shop-2"), string(c.UID))
	})
	e.reconcile(e.restores, "shop")
	if got := e.cluster().Status.Restore; got.Step != mysqlv1.RestoreStopping {
		t.Errorf("without the fenced instance: %+v", got)
	}
}

func TestDeletingAProtectedClusterAbortsItsRestore(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.editCluster(func(c *mysqlv1.MySQLCluster) {
		c.Finalizers, c.Spec.DeletionProtection = []string{naming.Finalizer}, true
	})
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.newRestore()
	e.wantRestoreStep(mysqlv1.RestoreStopping, "")
	e.must(e.api.Delete(t.Context(), e.cluster()))
	e.wantRestoreStep(mysqlv1.RestoreFailed, "is being deleted")
}

func TestRestoreStopsNothingWhileAnInstanceCannotReachItsJob(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(nil)
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.cutOff = "shop-1"
	e.newRestore()
	e.wantRestoreStep(mysqlv1.RestorePreparing, "cannot connect to the restore Job at 192.0.2.1:3306")
	e.clock.SetTime(e.clock.Now().Add(11 * time.Minute))
	e.wantRestoreStep(mysqlv1.RestoreFailed, "the cluster's data was not changed")
}
