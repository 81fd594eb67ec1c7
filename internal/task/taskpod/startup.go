// SPDX-License-Identifier: Apache-2.0

package taskpod

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	podStarting = "the pod is starting"
	// schedulingGrace is how long a pod is normally unschedulable or unmounted while its volumes are provisioned.
	schedulingGrace = time.Minute
	// listenGrace is how long the task may take to open its status port, and the network to reach a new pod.
	listenGrace = 15 * time.Second
)

// normalUntil returns the time until which it is normal that a pod waits for its volumes or does not answer.
func normalUntil(pod *corev1.Pod) time.Time {
	switch state := taskState(pod); {
	case state.Running != nil:
		return state.Running.StartedAt.Add(listenGrace)
	case state.Terminated != nil && isRunning(pod):
		return state.Terminated.FinishedAt.Add(listenGrace)
	}
	for _, container := range containers(pod) {
		if containerFailure(container) != "" {
			return time.Time{}
		}
	}
	return pod.CreationTimestamp.Add(schedulingGrace)
}

// WithoutStartupNoise replaces the errors that every pod has for a moment, such as FailedScheduling and a refused
// connection, with a plain message. They are shown if they last.
func (o Observation) WithoutStartupNoise(now time.Time) Observation {
	if !now.Before(o.normalUntil) {
		return o
	}
	if o.Waiting != "" {
		o.Waiting = podStarting
	}
	if o.Unreachable != "" {
		o.Unreachable, o.Starting = podStarting, true
	}
	return o
}
