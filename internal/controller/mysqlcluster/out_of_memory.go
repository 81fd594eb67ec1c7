// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// outOfMemoryWindow is how long an OOM kill is reported. The instance restarts automatically, but is likely to be
// killed again.
const outOfMemoryWindow = time.Hour

// outOfMemory describes a recent OOM kill and its remedy, or returns "". The kernel kills either the whole container,
// which the kubelet reports, or only mysqld, which the instance reports.
func outOfMemory(pod *corev1.Pod, reported *wire.Snapshot, now time.Time) string {
	container, last := naming.ContainerMySQL, time.Time{}
	if at := reported.GetOutOfMemoryAt(); at != 0 {
		last = time.Unix(at, 0)
	}
	if pod != nil {
		for _, c := range pod.Status.ContainerStatuses {
			for _, t := range []*corev1.ContainerStateTerminated{c.State.Terminated, c.LastTerminationState.Terminated} {
				if t != nil && t.Reason == "OOMKilled" && t.FinishedAt.After(last) {
					container, last = c.Name, t.FinishedAt.Time
				}
			}
		}
	}
	if last.IsZero() || now.Sub(last) >= outOfMemoryWindow {
		return ""
	}
	return fmt.Sprintf("container %s ran out of memory at %s: raise spec.resources.limits.memory or reduce the load, "+
		"unless you have done so since (this is reported for an hour)",
		container, last.UTC().Format("15:04 UTC"))
}
