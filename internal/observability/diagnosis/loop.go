// SPDX-License-Identifier: Apache-2.0

package diagnosis

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const (
	// Threshold is how long an instance must have been crash-looping before it is reported.
	Threshold = 5 * time.Minute
	// Recovery is how long an instance must be Ready without a crash for its incident to end.
	Recovery = 5 * time.Minute
	// minCrashes distinguishes a loop from a crash with a long recovery.
	minCrashes = 3
)

// Server is what an instance manager reports about mysqld. It is zero if the manager is unreachable.
type Server struct {
	// Manager identifies the process that counted Exits.
	Manager string
	Exits   int64
	// Down is true while mysqld waits to be restarted.
	Down bool
}

// Loop is the recent crash history of one instance. The zero value has none.
type Loop struct {
	// since is the first crash of the incident, and unhealthy the last time that the instance crashed or was not Ready.
	since, unhealthy time.Time
	crashes          int64
	// crashing is true if the latest observation showed a new crash or a wait for a restart.
	crashing bool
	// waits counts the consecutive observations of a wait for a restart.
	waits int

	pod      string
	restarts int64
	server   Server
}

// Reported returns the history of an instance whose incident was reported by an earlier operator process.
func Reported(now time.Time) Loop { return Loop{since: now, unhealthy: now} }

// Observe returns the history after an observation. The pod is nil if it does not exist.
func (l Loop) Observe(now time.Time, pod *corev1.Pod, server Server) Loop {
	if pod == nil {
		l.crashing, l.waits = false, 0
		return l.expire(now)
	}
	first := l.isNewSource(server)
	l, crashes := l.count(pod, server)
	if l.waits++; !server.Down && !slices.ContainsFunc(containers(pod), awaitsRestart) {
		l.waits = 0
	}
	l.crashes, l.crashing = l.crashes+crashes, crashes > 0 || l.waits > 0
	if l.crashing && l.since.IsZero() {
		l.since = now
	}
	if first {
		l = l.backdate(pod)
	}
	if l.crashing || !IsReady(pod) {
		l.unhealthy = now
	}
	return l.expire(now)
}

// isNewSource reports whether this is the first observation of the pod or of its manager, whose stream connects later.
func (l Loop) isNewSource(server Server) bool {
	return l.pod == "" || l.server.Manager == "" && server.Manager != ""
}

// count returns the number of crashes since the previous observation.
func (l Loop) count(pod *corev1.Pod, server Server) (Loop, int64) {
	var restarts, crashes int64
	for _, c := range containers(pod) {
		restarts += int64(c.RestartCount)
	}
	if l.pod == string(pod.UID) {
		crashes += max(0, restarts-l.restarts)
	}
	l.pod, l.restarts = string(pod.UID), restarts
	if server.Manager != "" {
		if l.server.Manager == server.Manager {
			crashes += max(0, server.Exits-l.server.Exits)
		}
		l.server = server
	}
	return l, crashes
}

// backdate recognizes a loop that began before this process did. Otherwise an operator that restarts often would never
// report it.
func (l Loop) backdate(pod *corev1.Pod) Loop {
	ready, earlier := readyCondition(pod), l.restarts+l.server.Exits
	if l.crashing && earlier >= minCrashes && ready.Status == corev1.ConditionFalse && !ready.LastTransitionTime.IsZero() {
		l.since, l.crashes = ready.LastTransitionTime.Time, earlier
	}
	return l
}

func (l Loop) expire(now time.Time) Loop {
	if now.Sub(l.unhealthy) >= Recovery {
		l.since, l.crashes = time.Time{}, 0
	}
	return l
}

// IsOpen reports whether the instance has crashed and has not recovered yet.
func (l Loop) IsOpen() bool { return !l.since.IsZero() }

// IsLooping reports whether the instance has crashed repeatedly or keeps waiting for a restart, for however short a
// time.
func (l Loop) IsLooping() bool { return l.crashes >= minCrashes || l.waits >= minCrashes }

// IsDue reports whether the instance has been crash-looping for Threshold, and still is.
func (l Loop) IsDue(now time.Time) bool {
	return l.crashing && l.IsLooping() && now.Sub(l.since) >= Threshold
}

// Since returns when the incident began.
func (l Loop) Since() time.Time { return l.since }

// IsReady reports whether a pod is Ready.
func IsReady(pod *corev1.Pod) bool { return readyCondition(pod).Status == corev1.ConditionTrue }

func readyCondition(pod *corev1.Pod) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c
		}
	}
	return corev1.PodCondition{}
}

func containers(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

// awaitsRestart is also true for a terminated container, because the kubelet may show that state during the backoff.
func awaitsRestart(c corev1.ContainerStatus) bool {
	if waiting := c.State.Waiting; waiting != nil {
		return waiting.Reason == "CrashLoopBackOff" || waiting.Reason == "RunContainerError"
	}
	return c.State.Terminated != nil && c.State.Terminated.ExitCode != 0
}
