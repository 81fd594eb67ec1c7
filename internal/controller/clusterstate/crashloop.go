// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// crashWindow is how long after a crash an instance that has not caught up is expected to crash again. A large
// transaction can take that long to exhaust the memory.
const crashWindow = 2 * time.Minute

// IsCrashLooping reports whether mysqld has crashed repeatedly in a pod, and has not recovered from the last crash. The
// kernel kills either only mysqld, which the instance counts, or the whole container, which the kubelet counts. It
// needs no history, so it holds across a restart of the operator.
func IsCrashLooping(pod *corev1.Pod, o Observation, now time.Time) bool {
	if pod == nil {
		return false
	}
	var reported *wire.Snapshot
	if o.IsLive(now) && IsReportOf(o.Snapshot, pod) {
		reported = o.Snapshot
	}
	return !hasRecovered(reported.GetServer()) && (mysqldLoops(reported, now) || containerLoops(pod, now))
}

// hasRecovered reports whether a server has stayed up, and is past the transactions from before its start.
func hasRecovered(server *wire.Server) bool {
	lag := Milliseconds(server.GetLagMilliseconds())
	return Milliseconds(server.GetUpMilliseconds()) >= UptimeCap && (server.GetOpen() || lag >= 0 && lag < UptimeCap)
}

func mysqldLoops(reported *wire.Snapshot, now time.Time) bool {
	if reported.GetMysqldExits() <= 1 {
		return false
	}
	switch reported.GetState() { //nolint:exhaustive // in the other states, mysqld is stopped on purpose
	case wire.State_STATE_DOWN, wire.State_STATE_OFFLINE, wire.State_STATE_STARTING:
		return true
	case wire.State_STATE_RUNNING:
		// The exits may be months apart, so they alone do not justify the restart of a running server.
		return now.Sub(time.Unix(reported.GetOutOfMemoryAt(), 0)) < crashWindow
	}
	return false
}

// containerLoops requires the last run to have been short, because the restart count covers the pod's whole life.
func containerLoops(pod *corev1.Pod, now time.Time) bool {
	const longRun = 10 * time.Minute // after which the kubelet resets its backoff
	for _, c := range pod.Status.ContainerStatuses {
		last := cmp.Or(c.State.Terminated, c.LastTerminationState.Terminated)
		if c.Name != naming.ContainerMySQL || last == nil || last.FinishedAt.Sub(last.StartedAt.Time) >= longRun {
			continue
		}
		if running := c.State.Running; running != nil {
			return c.RestartCount > 1 && now.Sub(running.StartedAt.Time) < crashWindow
		}
		return c.RestartCount > 0 // the last exit is not counted yet
	}
	return false
}

// IsAdvancing is false once mysqld or its container has exited. A recovery that always runs out of memory would
// otherwise count as progress forever.
func IsAdvancing(reported *wire.Snapshot, pod *corev1.Pod) bool {
	restarted := slices.ContainsFunc(pod.Status.ContainerStatuses, func(c corev1.ContainerStatus) bool {
		return c.Name == naming.ContainerMySQL && c.RestartCount > 0
	})
	return reported.GetAdvancing() && reported.GetMysqldExits() == 0 && !restarted
}
