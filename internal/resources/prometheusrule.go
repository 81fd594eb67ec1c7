// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// runbooks is where somebody who was woken goes on reading.
const runbooks = "https://github.com/keelson-dev/mysql-operator/blob/main/docs/troubleshooting.md#"

// Severities, as the rules of kube-prometheus have them: somebody is woken, or looks in the morning.
const (
	severityCritical = "critical"
	severityWarning  = "warning"
)

// Alert is one reason to call a person.
type Alert struct {
	Name string
	// Expr is PromQL; the alert fires when it returned something at each evaluation for the time For.
	Expr string
	// For is a duration as Prometheus writes it.
	For      string
	Severity string
	Summary  string
	// Runbook is a heading of docs/troubleshooting.md, as part of a link.
	Runbook string
}

// Alerts returns the alerts of one cluster, over what its PodMonitor brings. Prometheus names the job of a PodMonitor after it.
func Alerts(in Input) []Alert {
	id := in.Cluster.Namespace + "/" + in.Cluster.Name
	job := fmt.Sprintf("{job=%q}", in.Cluster.Namespace+"/"+naming.PodMonitor(in.Cluster.Name))
	return []Alert{
		{
			// Where nothing is told nothing is known to be open: without vector(0) a cluster whose pods are all gone would be silent.
			Name: "MySQLClusterNotWritable", For: "1m", Severity: severityCritical,
			Expr:    "(max(mysql_instance_open" + job + ") or vector(0)) == 0",
			Summary: "No instance of " + id + " is known to accept writes.", Runbook: "fewer-than-mininsync-instances-are-left",
		},
		{
			Name: "MySQLWritesHang", For: "1m", Severity: severityCritical,
			Expr: "mysql_instance_semisync_waiting_commits" + job + " > 0 and " +
				"delta(mysql_instance_gtid_executed_transactions" + job + "[2m]) == 0",
			Summary: "Commits on {{ $labels.pod }} of " + id + " wait for replicas that do not answer.", Runbook: "fewer-than-mininsync-instances-are-left",
		},
		{
			Name: "MySQLInstancesMissing", For: "10m", Severity: severityWarning,
			Expr:    fmt.Sprintf("(sum(mysql_instance_ready%s) or vector(0)) < %d", job, Replicas(in.Cluster)),
			Summary: fmt.Sprintf("Only {{ $value }} of %d instances of %s are ready.", Replicas(in.Cluster), id), Runbook: "fewer-than-mininsync-instances-are-left",
		},
		{
			// An operator that cannot read the cluster's authority hears no pod that is new, and replaces no primary.
			Name: "MySQLOperatorMissing", For: "10m", Severity: severityWarning,
			Expr:    "mysql_instance_watched" + job + " == 0",
			Summary: "No operator hears {{ $labels.pod }} of " + id + ": there is no failover.", Runbook: "instances-do-not-hear-each-other-or-the-operator",
		},
		{
			// Volumes that may grow by themselves do so before (growAtPercent in reconcile_storage.go).
			Name: "MySQLVolumeFillsUp", For: "5m", Severity: severityWarning,
			Expr:    "mysql_instance_disk_free_bytes" + job + " / mysql_instance_disk_size_bytes" + job + " < 0.15",
			Summary: "The volume of {{ $labels.pod }} of " + id + " has {{ $value | humanizePercentage }} left.", Runbook: "a-volume-is-full",
		},
		{
			Name: "MySQLDiskIsSlow", For: "5m", Severity: severityWarning,
			Expr:    fmt.Sprintf("quantile_over_time(0.5, mysql_instance_disk_write_seconds%s[5m]) > %g", job, naming.SlowDiskWrite.Seconds()),
			Summary: "The disk of {{ $labels.pod }} of " + id + " takes {{ $value | humanizeDuration }} for a small write.", Runbook: "a-disk-is-slow",
		},
		{
			// The manager counts the ends that it survives. For want of memory the kubelet has the whole container killed, and the manager
			// begins to count anew, so its own starts count too.
			Name: "MySQLServerKeepsEnding", For: "0m", Severity: severityWarning,
			Expr:    "increase(mysql_instance_mysqld_ends_total" + job + "[1h]) + changes(process_start_time_seconds" + job + "[1h]) > 3",
			Summary: "mysqld of {{ $labels.pod }} of " + id + " ended by itself, or was killed, several times within an hour.", Runbook: "an-instance-is-killed-for-want-of-memory",
		},
	}
}

// PrometheusRule has a Prometheus operator watch the metrics of the instances.
func PrometheusRule(in Input) *unstructured.Unstructured {
	var rules []any
	for _, a := range Alerts(in) {
		rules = append(rules, map[string]any{
			"alert": a.Name, "expr": a.Expr, "for": a.For,
			// An expression over all instances has lost their labels.
			"labels":      map[string]any{"severity": a.Severity, "namespace": in.Cluster.Namespace, "cluster": in.Cluster.Name},
			"annotations": map[string]any{"summary": a.Summary, "runbook_url": runbooks + a.Runbook},
		})
	}
	group := map[string]any{"name": "mysql/" + in.Cluster.Namespace + "/" + in.Cluster.Name, "rules": rules}
	return monitoringObject(in, "PrometheusRule", naming.PrometheusRule(in.Cluster.Name), map[string]any{"groups": []any{group}})
}
