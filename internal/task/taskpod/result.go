// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// JobEnded reports whether Kubernetes considers a Job complete or failed.
func JobEnded(job *batchv1.Job) bool {
	return jobCondition(job, batchv1.JobComplete, batchv1.JobFailed, batchv1.JobFailureTarget) != nil
}

func jobCondition(job *batchv1.Job, types ...batchv1.JobConditionType) *batchv1.JobCondition {
	for _, c := range job.Status.Conditions {
		if c.Status == corev1.ConditionTrue && slices.Contains(types, c.Type) {
			return &c
		}
	}
	return nil
}

// jobResult returns the outcome of a task that has ended. The pod is nil if the Job has none.
func jobResult(job *batchv1.Job, pod *corev1.Pod) (o Observation, ended bool) {
	exit := taskState(pod).Terminated
	if exit != nil && exit.ExitCode == 0 {
		if status, ok := task.ParseStatus([]byte(exit.Message)); ok {
			return Observation{Finished: true, Succeeded: status.Error == "", Status: status}, true
		}
	}
	// JobFailed is set only after the pod has stopped, which a pod on a lost node never does.
	failed := jobCondition(job, batchv1.JobFailed, batchv1.JobFailureTarget)
	switch {
	case failed != nil && failed.Reason == batchv1.JobReasonDeadlineExceeded:
		return Failed("Job %s did not finish before its deadline", job.Name), true
	case jobCondition(job, batchv1.JobComplete) != nil:
		return Observation{Finished: true, Succeeded: true}, true
	case pod != nil && pod.Status.Phase == corev1.PodFailed, outlivesTask(pod):
		return podFailure(pod), true
	case failed != nil:
		return Failed("the pod of Job %s was deleted before it finished", job.Name), true
	}
	return Observation{}, false
}

// podFailure explains a failed pod. A disruption comes first, because the task itself then only reports that it was
// interrupted.
func podFailure(pod *corev1.Pod) Observation {
	if pod.Status.Reason != "" && !sidecarsStopped(pod) {
		return Failed("pod %s was stopped (%s): %s", pod.Name, pod.Status.Reason, pod.Status.Message)
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return Failed("pod %s was evicted (%s): %s", pod.Name, c.Reason, c.Message)
		}
	}
	if exit := taskState(pod).Terminated; exit != nil { // a sidecar that was stopped has an exit code too
		return Observation{Finished: true, Status: exitStatus(naming.ContainerTask, exit)}
	}
	for _, container := range containers(pod) {
		if exit := container.State.Terminated; exit != nil && exit.ExitCode != 0 {
			return Observation{Finished: true, Status: exitStatus(container.Name, exit)}
		}
	}
	return Failed("pod %s failed", pod.Name)
}

func exitStatus(container string, exit *corev1.ContainerStateTerminated) task.Status {
	// The last lines of a log have the cause.
	const maxLog = 600
	if exit.Reason == "OOMKilled" {
		return task.Status{Error: "the container ran out of memory (OOMKilled); " +
			"raise the memory limit, which for a cluster is in spec.backup.resources"}
	}
	if status, ok := task.ParseStatus([]byte(exit.Message)); ok && status.Error != "" {
		return status
	}
	text := fmt.Sprintf("container %s exited with code %d", container, exit.ExitCode)
	if log := strings.TrimSpace(exit.Message); log != "" {
		text += ": " + strings.ToValidUTF8(log[max(0, len(log)-maxLog):], "")
	}
	return task.Status{Error: text}
}

func containers(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

func taskState(pod *corev1.Pod) corev1.ContainerState {
	if pod != nil {
		for _, container := range pod.Status.ContainerStatuses {
			if container.Name == naming.ContainerTask {
				return container.State
			}
		}
	}
	return corev1.ContainerState{}
}

// isRunning is also true between the exit of a Job's task and the update of the pod's phase. Otherwise a long task
// would count as not started at that moment.
func isRunning(pod *corev1.Pod) bool {
	state := taskState(pod)
	return state.Running != nil || state.Terminated != nil && pod.Spec.RestartPolicy == corev1.RestartPolicyNever ||
		slices.ContainsFunc(pod.Status.InitContainerStatuses, hasBegunRestore)
}

// hasBegunRestore reports whether a container is the first step of a rehearsal and has started. The steps take longer
// than StartTimeout.
func hasBegunRestore(c corev1.ContainerStatus) bool {
	return c.Name == naming.ContainerRestore && (c.State.Running != nil || c.State.Terminated != nil)
}

// startupFailure returns what the status of a pod says about why it does not run.
func startupFailure(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse {
			return "the pod cannot be scheduled: " + c.Message
		}
	}
	for _, container := range containers(pod) {
		if cause := containerFailure(container); cause != "" {
			return cause
		}
	}
	return ""
}

func schedulingFailure(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Reason == corev1.PodReasonUnschedulable {
			return "the pod cannot be scheduled: " + c.Message
		}
	}
	return ""
}

func containerFailure(container corev1.ContainerStatus) string {
	for _, exit := range []*corev1.ContainerStateTerminated{
		container.State.Terminated, container.LastTerminationState.Terminated,
	} {
		if exit != nil && exit.ExitCode != 0 {
			return exitStatus(container.Name, exit).Error
		}
	}
	if waiting := container.State.Waiting; waiting != nil && waiting.Message != "" {
		return waiting.Reason + ": " + waiting.Message + pullAdvice(waiting.Reason)
	}
	return ""
}

// pullAdvice returns the remedy for a failed image pull, or "". The operator's own pull secret is in another namespace,
// so backup pods cannot use it.
func pullAdvice(reason string) string {
	if reason != "ErrImagePull" && reason != "ImagePullBackOff" {
		return ""
	}
	return "; for a private registry, including that of the operator's image, add a pull secret to spec.imagePullSecrets " +
		"of the MySQLCluster or to the pod's ServiceAccount"
}

// Timing converts the timing of a restore or a drill for a status.
func Timing(t task.RestoreTiming) mysqlv1.RestoreTiming {
	methods := map[plan.Method]mysqlv1.BackupMethod{
		plan.Physical: mysqlv1.BackupPhysical, plan.Logical: mysqlv1.BackupLogical, plan.Snapshot: mysqlv1.BackupVolumeSnapshot,
	}
	return mysqlv1.RestoreTiming{
		Method: methods[t.Method], BackupBytes: t.BackupBytes, BackupMilliseconds: t.Backup.Milliseconds(),
		Transactions: t.Transactions, ReplayMilliseconds: t.Replay.Milliseconds(),
	}
}
