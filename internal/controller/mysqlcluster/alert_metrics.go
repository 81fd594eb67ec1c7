// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// exportFailure records whether a reconcile failed. The outcome alone does not show it, because a step that waits hides
// one that stopped.
func (r *Reconciler) exportFailure(s *scope, out kube.Outcome) {
	name := metrics.Cluster{Namespace: s.cluster.Namespace, Name: s.cluster.Name}
	failing := 0.0
	if out.Err() != nil || len(s.found.failed) > 0 || s.invalid != nil {
		failing = 1
	}
	r.Metrics.ObserveFailing(name, failing)
}
