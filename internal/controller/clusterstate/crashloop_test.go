// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestCrashLoopLastsUntilTheReplicaHasCaughtUp(t *testing.T) {
	now := time.Unix(1e9, 0)
	ago := func(d time.Duration) metav1.Time { return metav1.NewTime(now.Add(-d)) }
	// The container is not running if up is zero.
	container := func(restarts int32, lastRun, up time.Duration) []corev1.ContainerStatus {
		c := corev1.ContainerStatus{Name: "mysql", RestartCount: restarts}
		c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{StartedAt: ago(up + lastRun), FinishedAt: ago(up)}
		if up > 0 {
			c.State.Running = &corev1.ContainerStateRunning{StartedAt: ago(up)}
		}
		return []corev1.ContainerStatus{c}
	}
	running := func(exits int64, up, lag time.Duration) *wire.Snapshot {
		return &wire.Snapshot{
			State: wire.State_STATE_RUNNING, MysqldExits: exits, OutOfMemoryAt: ago(up).Unix(),
			Server: &wire.Server{UpMilliseconds: min(up, UptimeCap).Milliseconds(), LagMilliseconds: lag.Milliseconds()},
		}
	}
	for name, test := range map[string]struct {
		containers []corev1.ContainerStatus
		reported   *wire.Snapshot
		want       bool
	}{
		"one exit of mysqld":          {nil, running(1, time.Second, 0), false},
		"mysqld is briefly Ready":     {nil, running(2, time.Second, 0), true},
		"mysqld is starting":          {nil, &wire.Snapshot{State: wire.State_STATE_STARTING, MysqldExits: 2}, true},
		"mysqld had no OOM kill":      {nil, &wire.Snapshot{State: wire.State_STATE_RUNNING, MysqldExits: 2, Server: &wire.Server{}}, false},
		"mysqld is fenced":            {nil, &wire.Snapshot{State: wire.State_STATE_FENCED, MysqldExits: 2}, false},
		"mysqld applies it again":     {nil, running(5, time.Minute, time.Hour), true},
		"mysqld has caught up":        {nil, running(5, time.Minute, 0), false},
		"mysqld lags much later":      {nil, running(5, time.Hour, time.Minute), false},
		"one exit of the container":   {container(1, time.Minute, time.Second), nil, false},
		"the container waits":         {container(1, time.Minute, 0), nil, true},
		"the container is Ready":      {container(2, time.Minute, time.Second), running(0, time.Second, 0), true},
		"the container has caught up": {container(2, time.Minute, time.Minute), running(0, time.Minute, 0), false},
		"the container exits rarely":  {container(9, time.Hour, time.Second), nil, false},
		"the container has stayed up": {container(9, time.Minute, time.Hour), nil, false},
	} {
		pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: test.containers}}
		if got := IsCrashLooping(pod, Observation{Snapshot: test.reported, Received: now}, now); got != test.want {
			t.Errorf("%s: IsCrashLooping() = %t", name, got)
		}
	}
}
