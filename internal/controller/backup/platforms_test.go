// SPDX-License-Identifier: Apache-2.0

package backup_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/resources"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// editJobPod creates the pod of the active Job, and changes its status.
func (e *env) editJobPod(state corev1.ContainerState, change func(*corev1.PodStatus)) (name string) {
	e.t.Helper()
	job, _ := e.job()
	e.setPod(job.Name, job.Spec.Template, corev1.PodPending, state)
	pod := get(e, job.Name, &corev1.Pod{})
	change(&pod.Status)
	e.must(e.api.Status().Update(e.t.Context(), pod))
	return pod.Name
}

func TestBackupEndsWithItsTaskAlthoughASidecarRuns(t *testing.T) {
	t.Parallel()
	for want, exit := range map[mysqlv1.OperationPhase]*corev1.ContainerStateTerminated{
		mysqlv1.OperationCompleted: {Message: `{"backup":{}}`},
		mysqlv1.OperationFailed:    {ExitCode: 1, Message: `{"error":"no bucket","permanent":true}`},
	} {
		e := newEnv(t)
		e.newCluster(nil)
		e.newBackup("b", mysqlv1.MySQLBackupSpec{})
		e.round()
		pod := e.editJobPod(corev1.ContainerState{Terminated: exit}, func(s *corev1.PodStatus) {
			s.Phase, s.ContainerStatuses = corev1.PodRunning, append(s.ContainerStatuses, corev1.ContainerStatus{Name: "proxy", State: running})
		})
		e.round()
		if got, deadline := e.backup("b").Status.Phase, get(e, pod, &corev1.Pod{}).Spec.ActiveDeadlineSeconds; got != want || deadline == nil {
			t.Errorf("the backup is %s, want %s; its pod has the deadline %v", got, want, deadline)
		}
	}
}

func TestArchiverMakesWayForAJobThatDoesNotFitBesideIt(t *testing.T) {
	t.Parallel()
	const full = "0/3 nodes are available: 1 Insufficient memory, 2 node(s) didn't match "
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	e.round()
	for _, step := range []struct {
		message  string
		after    time.Duration
		archives bool
	}{
		{full + "pod affinity rules.", 0, true},
		{full + "PersistentVolume's node affinity.", 2 * time.Minute, true},
		{full + "pod affinity rules.", 0, false},
		{full + "pod affinity rules.", 5 * time.Minute, true},
	} {
		e.editJobPod(corev1.ContainerState{}, func(s *corev1.PodStatus) {
			s.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: step.message}}
		})
		if e.after(step.after); e.exists(naming.Archiver("shop"), &appsv1.Deployment{}) != step.archives {
			t.Fatalf("wrong state of the archiver at %+v", step)
		}
	}
}

func TestBackupPodsSuitMeshesAndAutoscalers(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	e.round()
	job, _ := e.job()
	pod, service := job.Spec.Template, get(e, naming.ServiceTasks("shop"), &corev1.Service{}).Spec
	undeclared := slices.ContainsFunc(service.Ports, func(p corev1.ServicePort) bool { return p.AppProtocol == nil })
	if service.ClusterIP != corev1.ClusterIPNone || undeclared || !labels.SelectorFromSet(service.Selector).Matches(labels.Set(pod.Labels)) {
		t.Errorf("want a headless Service with declared protocols for the Job's pod, got %+v", service)
	}
	if pod.Spec.Affinity.PodAffinity != nil && pod.Annotations["cluster-autoscaler.kubernetes.io/safe-to-evict"] != "" {
		t.Error("GKE Autopilot would refuse the Job's pod")
	}
	archiver := get(e, naming.Archiver("shop"), &appsv1.Deployment{}).Spec.Template
	for _, v := range archiver.Spec.Volumes {
		if v.EmptyDir != nil && !slices.Contains(strings.Split(archiver.Annotations[resources.AnnotationEvictableVolumes], ","), v.Name) {
			t.Errorf("the archiver's volume %s blocks the removal of its node", v.Name)
		}
	}
}

func TestRestoreKeepsThePrimaryOpenWhileTheArchiverHasNoNode(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	e.newCluster(&mysqlv1.BackupSpec{})
	e.runInstances(corev1.PodRunning, corev1.PodRunning, corev1.PodRunning)
	e.round()
	e.succeed()
	e.setPod("archiver", get(e, naming.Archiver("shop"), &appsv1.Deployment{}).Spec.Template, corev1.PodPending, corev1.ContainerState{})
	pod := get(e, "archiver", &corev1.Pod{})
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable}}
	e.must(e.api.Status().Update(t.Context(), pod))
	e.newRestore()
	e.wantRestoreStep(mysqlv1.RestorePreparing, "the archiver cannot be scheduled")
	pod.Status.Conditions = nil
	e.must(e.api.Status().Update(t.Context(), pod))
	e.wantRestoreStep(mysqlv1.RestoreClosing, "")
}
