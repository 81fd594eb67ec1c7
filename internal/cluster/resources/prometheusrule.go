// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/observability/monitoring"
)

// PrometheusRule returns the PrometheusRule with the cluster's alerts.
func PrometheusRule(in Input) *unstructured.Unstructured {
	cluster := monitored(in.Cluster)
	dashboard := "/d/" + cluster.DashboardUID()
	rules := []any{} // the API rejects null, which a nil slice would be if every alert is disabled
	for _, a := range cluster.Alerts() {
		if !wantsAlert(in.Cluster, a) {
			continue
		}
		rules = append(rules, map[string]any{
			"alert": a.Name, "expr": a.Expr, "for": a.For,
			// Aggregating expressions drop the instance labels, so add the cluster's here.
			"labels": map[string]any{"severity": a.Severity, "namespace": cluster.Namespace, "cluster": cluster.Name},
			"annotations": map[string]any{
				"summary": a.Summary, "description": a.Description, "runbook_url": a.RunbookURL(), "dashboard_path": dashboard,
			},
		})
	}
	group := map[string]any{"name": "mysql/" + cluster.Namespace + "/" + cluster.Name, "rules": rules}
	return monitoringObject(in, "PrometheusRule", naming.PrometheusRule(cluster.Name), map[string]any{"groups": []any{group}})
}

// wantsAlert is false for a disabled alert, and for one about missing instances while the cluster hibernates or wakes.
func wantsAlert(cluster *mysqlv1.MySQLCluster, a monitoring.Alert) bool {
	copies := cluster.Status.ImportStep() == mysqlv1.ImportCopying
	if step := cluster.Status.ScalingStep(); a.NeedsInstances && (step.Hibernates() || step == mysqlv1.ScalingWaking || copies) {
		return false
	}
	return !slices.Contains(cluster.Spec.Monitoring.DisabledAlerts, a.Name)
}

func monitored(cluster *mysqlv1.MySQLCluster) monitoring.Cluster {
	out := monitoring.Cluster{Namespace: cluster.Namespace, Name: cluster.Name, Replicas: Replicas(cluster)}
	out.HasRouter = cluster.Spec.Router != nil
	if lag := cluster.Spec.Replication.MaxLag; lag != nil {
		out.MaxLag = lag.Duration
	}
	if bound := cluster.Spec.Failover.MaxCatchUpTime; bound != nil {
		out.MaxCatchUpTime = bound.Duration
	}
	if size := cluster.Spec.Storage.MaxSize; size != nil {
		out.MaxVolumeBytes = size.Value()
	}
	return out
}
