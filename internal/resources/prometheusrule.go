// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// troubleshootingURL is the page that has one section for each alert, with the alert's name as its heading.
const troubleshootingURL = "https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#"

// Severities, as in kube-prometheus: critical pages immediately, and warning can wait for working hours.
const (
	severityCritical = "critical"
	severityWarning  = "warning"
)

// Alert is one Prometheus alerting rule.
type Alert struct {
	Name string
	// Expr is a PromQL expression. The alert fires when it has returned a result for the duration For.
	Expr string
	// For is a Prometheus duration.
	For      string
	Severity string
	Summary  string
}

// Alerts returns the alerts of one cluster. They select its metrics by job, which Prometheus names after the
// PodMonitor.
func Alerts(in Input) []Alert {
	id := in.Cluster.Namespace + "/" + in.Cluster.Name
	job := fmt.Sprintf("{job=%q}", in.Cluster.Namespace+"/"+naming.PodMonitor(in.Cluster.Name))
	return []Alert{
		{
			// Without vector(0), the alert would not fire when all pods are gone and there are no series.
			Name: "MySQLClusterNotWritable", For: "1m", Severity: severityCritical,
			Expr:    "(max(mysql_instance_open" + job + " unless mysql_instance_hung" + job + " == 1) or vector(0)) == 0",
			Summary: "No instance of " + id + " is known to accept writes.",
		},
		{
			Name: "MySQLWritesHang", For: "1m", Severity: severityCritical,
			Expr: "mysql_instance_semisync_waiting_commits" + job + " > 0 and " +
				"delta(mysql_instance_gtid_executed_transactions" + job + "[2m]) == 0",
			Summary: "Commits on {{ $labels.pod }} of " + id + " are waiting for replicas that do not acknowledge.",
		},
		{
			Name: "MySQLInstancesMissing", For: "10m", Severity: severityWarning,
			Expr:    fmt.Sprintf("(sum(mysql_instance_ready%s) or vector(0)) < %d", job, Replicas(in.Cluster)),
			Summary: fmt.Sprintf("Only {{ $value }} of %d instances of %s are ready.", Replicas(in.Cluster), id),
		},
		{
			// An operator that cannot read the cluster's CA cannot connect to new pods, and so cannot fail over.
			Name: "MySQLOperatorMissing", For: "10m", Severity: severityWarning,
			Expr:    "mysql_instance_watched" + job + " == 0",
			Summary: "No operator is connected to {{ $labels.pod }} of " + id + ": automatic failover is unavailable.",
		},
		{
			// Automatic expansion starts before this threshold (growAtPercent in reconcile_storage.go).
			Name: "MySQLVolumeFillsUp", For: "5m", Severity: severityWarning,
			Expr:    "mysql_instance_disk_free_bytes" + job + " / mysql_instance_disk_size_bytes" + job + " < 0.15",
			Summary: "The volume of {{ $labels.pod }} of " + id + " has {{ $value | humanizePercentage }} left.",
		},
		{
			Name: "MySQLNeededBinlogsPurged", For: "0m", Severity: severityWarning,
			Expr:    "increase(mysql_instance_needed_binlogs_purged_total" + job + "[1h]) > 0",
			Summary: "{{ $labels.pod }} of " + id + " ran out of space and purged binlogs that a replica or the archive still needed.",
		},
		{
			Name: "MySQLEventsNotRunning", For: "5m", Severity: severityWarning,
			Expr:    "mysql_instance_unrecorded_events" + job + " > 0",
			Summary: "{{ $value }} scheduled events of " + id + " do not run, because their state on the previous primary is unknown.",
		},
		{
			Name: "MySQLDiskIsSlow", For: "5m", Severity: severityWarning,
			Expr:    fmt.Sprintf("quantile_over_time(0.5, mysql_instance_disk_write_seconds%s[5m]) > %g", job, naming.SlowDiskWrite.Seconds()),
			Summary: "The disk of {{ $labels.pod }} of " + id + " takes {{ $value | humanizeDuration }} for a small write.",
		},
		{
			// The manager counts the mysqld exits that it survives. An OOM kill can take the whole container and reset that
			// counter, so manager restarts are counted too.
			Name: "MySQLServerKeepsEnding", For: "0m", Severity: severityWarning,
			Expr:    "increase(mysql_instance_mysqld_ends_total" + job + "[1h]) + changes(process_start_time_seconds" + job + "[1h]) > 3",
			Summary: "mysqld of {{ $labels.pod }} of " + id + " exited unexpectedly or was killed several times in the last hour.",
		},
	}
}

// PrometheusRule returns the PrometheusRule with the cluster's alerts.
func PrometheusRule(in Input) *unstructured.Unstructured {
	var rules []any
	for _, a := range withoutAbsenceAlerts(in.Cluster, Alerts(in)) {
		rules = append(rules, map[string]any{
			"alert": a.Name, "expr": a.Expr, "for": a.For,
			// Aggregating expressions drop the instance labels, so add the cluster's here.
			"labels":      map[string]any{"severity": a.Severity, "namespace": in.Cluster.Namespace, "cluster": in.Cluster.Name},
			"annotations": map[string]any{"summary": a.Summary, "runbook_url": troubleshootingURL + strings.ToLower(a.Name)},
		})
	}
	group := map[string]any{"name": "mysql/" + in.Cluster.Namespace + "/" + in.Cluster.Name, "rules": rules}
	return monitoringObject(in, "PrometheusRule", naming.PrometheusRule(in.Cluster.Name), map[string]any{"groups": []any{group}})
}
