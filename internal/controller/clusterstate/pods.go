// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/status"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// IsReady reports whether a pod is Ready and not terminating.
func IsReady(pod *corev1.Pod) bool {
	if pod == nil || pod.DeletionTimestamp != nil {
		return false
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// IsStatusCurrent reports whether the StatefulSet controller has observed the latest template.
func IsStatusCurrent(set *appsv1.StatefulSet) bool {
	return set != nil && set.DeletionTimestamp == nil &&
		set.Status.ObservedGeneration == set.Generation && set.Status.UpdateRevision != ""
}

// ReportingFailure returns the pod failure that stops an instance from reporting. A failing sidecar does not count
// while the mysql container is running. Otherwise a crash-looping sidecar would be taken as proof that mysqld is down,
// and the pod could be recreated during a clone.
func ReportingFailure(pod *corev1.Pod) status.Problem {
	if pod != nil && RunsMySQL(pod) {
		return status.Problem{}
	}
	return PodFailure(pod)
}

// RunsMySQL reports whether the mysql container is running.
func RunsMySQL(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == naming.ContainerMySQL && c.State.Running != nil
	})
}

// PodFailure returns why a pod cannot start, as reported by the scheduler or the kubelet.
func PodFailure(pod *corev1.Pod) status.Problem {
	if pod == nil {
		return status.Problem{}
	}
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse && c.Reason == corev1.PodReasonUnschedulable {
			return status.Problem{Reason: mysqlv1.ReasonPodUnschedulable, Message: c.Message}
		}
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if o := containerFailure(c); o.Message != "" {
			return o
		}
	}
	return status.Problem{}
}

func containerFailure(c corev1.ContainerStatus) status.Problem {
	waiting := c.State.Waiting
	if waiting == nil {
		return status.Problem{}
	}
	switch waiting.Reason {
	case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "RegistryUnavailable", "ImageInspectError":
		return status.Problem{Reason: mysqlv1.ReasonImagePullFailed, Message: pullMessage(c.Name, waiting)}
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		return status.Problem{Reason: mysqlv1.ReasonContainerFailing, Message: containerMessage(c.Name, waiting.Reason, waiting.Message)}
	case "CrashLoopBackOff":
		// The waiting message contains the growing backoff delay. The last termination is more useful and does not change.
		return status.Problem{Reason: mysqlv1.ReasonContainerFailing, Message: containerMessage(c.Name, waiting.Reason, describeExit(c.LastTerminationState.Terminated))}
	}
	return status.Problem{}
}

// maxPullMessage leaves room for the remedy in a condition message.
const maxPullMessage = 700

// pullMessage describes a failed image pull. The operator's own pull secret is in another namespace, so instance pods
// cannot use it.
func pullMessage(container string, waiting *corev1.ContainerStateWaiting) string {
	text := containerMessage(container, waiting.Reason, waiting.Message)
	if container != naming.ContainerInstall {
		return text
	}
	return kube.Truncate(text, maxPullMessage) + "; this is the operator's image: if its registry is private, " +
		"create a pull secret in the cluster's namespace and add it to spec.imagePullSecrets"
}

func describeExit(t *corev1.ContainerStateTerminated) string {
	if t == nil {
		return ""
	}
	text := fmt.Sprintf("exited with code %d (%s)", t.ExitCode, t.Reason)
	if t.Message != "" {
		text += ": " + t.Message
	}
	return text
}

func containerMessage(container, reason, message string) string {
	text := fmt.Sprintf("container %s: %s", container, reason)
	if message != "" {
		text += ": " + message
	}
	return text
}
