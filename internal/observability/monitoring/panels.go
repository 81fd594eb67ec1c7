// SPDX-License-Identifier: Apache-2.0

package monitoring

// Grafana's units.
const (
	unitCount   = "short"
	unitRate    = "ops"
	unitSeconds = "s"
	unitShare   = "percentunit"
	unitBytes   = "bytes"
)

// Grafana's panel types.
const (
	typeGraph = "timeseries"
	typeStat  = "stat"
)

// The legends of series by cluster, by instance and by query.
const (
	byJob   = "{{job}}"
	byPod   = "{{pod}}"
	byQuery = "{{schema}}: {{text}}"
)

type row struct {
	title  string
	panels []panel
}

type panel struct {
	kind, title, unit, description string
	queries                        []query
}

type query struct{ expr, legend string }

// rows returns the content of the dashboard. Every query has data on a healthy cluster that serves queries and has
// backups, so that an empty panel points to a scrape problem.
func rows(of Cluster) []row {
	// Grafana replaces the variables.
	c := Cluster{Namespace: "${namespace}", Name: "${cluster}"}
	all := []row{
		{"Fleet", fleetPanels()},
		{"Cluster ${namespace}/${cluster}", append(c.replicationPanels(), c.serverPanels()...)},
		{"Queries", c.queryPanels()},
		{"Backups", c.backupPanels()},
	}
	if of.HasRouter {
		all = append(all, row{"Router", c.routerPanels()})
	}
	return all
}

func rate(metric string) string { return "rate(" + metric + "{SCOPE}[$__rate_interval])" }

func fleetPanels() []panel {
	return []panel{
		{typeStat, "Accept writes", unitCount, "Instances that accept clients and writes. Each cluster should have one.", []query{
			{"sum by (job) (mysql_instance_open unless mysql_instance_hung == 1) or 0 * count by (job) (mysql_instance_up)", byJob},
		}},
		{typeStat, "Ready instances", unitCount, "Without read replicas.", []query{
			{"sum by (job) (mysql_instance_ready{" + notReadReplica + "})", byJob},
		}},
		{typeGraph, "Firing alerts", unitCount, "", []query{
			{`count by (namespace, cluster, alertname) (ALERTS{alertname=~"MySQL.+",alertstate="firing"}) or on () vector(0)`, "{{alertname}} {{namespace}} {{cluster}}"},
		}},
		{typeGraph, "Statements per second", unitRate, "", []query{
			{"sum by (job) (rate(mysql_workload_statements_total[$__rate_interval]))", byJob},
		}},
		{typeGraph, "Fullest volume", unitShare, "", []query{
			{"max by (job) (1 - mysql_instance_disk_free_bytes / mysql_instance_disk_size_bytes)", byJob},
		}},
		{typeGraph, "Operator reconciles per second", unitRate, "The outcomes retry and stop are errors.", []query{
			{"sum by (outcome) (rate(mysql_operator_reconciles_total[$__rate_interval]))", "{{outcome}}"},
		}},
	}
}

// perPod returns a query with one series for each instance, also across restarts and changes of its role.
func (c Cluster) perPod(expr, legend string) query {
	return query{c.ofInstances("max by (pod) (" + expr + ")"), legend}
}

func (c Cluster) replicationPanels() []panel {
	const lag = "mysql_instance_replication_lag_seconds{SCOPE}"
	changes := func(metric, legend string) query {
		return query{"round(sum(" + c.ofOperator("increase("+metric+"{SCOPE}[1d])") + "))", legend}
	}
	return []panel{
		{typeGraph, "Transactions per second", unitRate, "Replicas apply the primary's transactions.", []query{
			c.perPod(rate("mysql_instance_gtid_executed_transactions"), byPod),
		}},
		{typeGraph, "Commits that wait for replicas", unitCount, "A sustained value above a few means that replicas are not acknowledging.", []query{
			c.perPod("mysql_instance_semisync_waiting_commits{SCOPE}", byPod),
		}},
		{typeGraph, "Replication lag", unitSeconds, "How far each replica is behind, and when its lag will be gone if it keeps falling as in the last five minutes.", []query{
			c.perPod(lag, byPod),
			c.perPod("0 * ("+lag+" < 1) or "+lag+" / -deriv("+lag+"[5m]) > 0 < 86400", "{{pod}} has no lag in"),
		}},
		{typeGraph, "Unapplied transactions", unitCount, "Transactions that a replica has received but not applied.", []query{
			c.perPod("mysql_instance_gtid_unapplied_transactions{SCOPE}", byPod),
		}},
		{typeGraph, "Catch-up time", unitSeconds, "The time that a replica needs to apply what it has received. A failover waits for it.", []query{
			c.perPod("mysql_instance_catch_up_seconds{SCOPE}", byPod),
		}},
		{typeGraph, "Commit delay", unitSeconds, "What the primary adds to commits to hold spec.failover.maxCatchUpTime.", []query{
			c.perPod("mysql_instance_commit_delay_seconds{SCOPE}", byPod),
		}},
		{typeGraph, "Epoch", unitCount, "Increases each time the primary may change.", []query{
			{c.ofInstances("max(mysql_instance_epoch{SCOPE})"), "epoch"},
		}},
		{typeGraph, "Unexpected mysqld exits", unitCount, "Includes containers that were killed, for example because they ran out of memory.", []query{
			c.perPod("increase(mysql_instance_mysqld_ends_total{SCOPE}[$__rate_interval]) + changes(process_start_time_seconds{SCOPE}[$__rate_interval])", byPod),
		}},
		{typeStat, "Changes in the last 24 hours", unitCount, "The audit records show who requested them.", []query{
			changes("mysql_operator_version_changes_total", "version changes"),
			changes("mysql_operator_scale_ins_total", "scale-ins"),
			changes("mysql_operator_backup_deletions_total", "backup deletions"),
		}},
	}
}

func (c Cluster) serverPanels() []panel {
	return []panel{
		{typeGraph, "Connections", unitCount, "", []query{
			c.perPod("mysql_global_status_threads_connected{SCOPE}", byPod),
			{c.ofInstances("min(mysql_global_variables_max_connections{SCOPE})"), "max_connections"},
		}},
		{typeGraph, "Buffer pool misses per second", unitRate, "Pages read from disk. A sustained rate means that the working set does not fit in memory.", []query{
			c.perPod(rate("mysql_global_status_innodb_buffer_pool_reads"), byPod),
		}},
		{typeGraph, "Row lock waits per second", unitRate, "kubectl mysql top shows the current ones.", []query{
			c.perPod(rate("mysql_global_status_innodb_row_lock_waits"), byPod),
		}},
		{typeGraph, "Free space of the volumes", unitShare, "", []query{
			c.perPod("mysql_instance_disk_free_bytes{SCOPE} / mysql_instance_disk_size_bytes{SCOPE}", byPod),
		}},
		{typeGraph, "Size of the binlogs", unitBytes, "", []query{c.perPod("mysql_instance_binlog_bytes{SCOPE}", byPod)}},
		{typeGraph, "Lag of binlog consumers", unitSeconds, "", []query{c.perPod("mysql_instance_binlog_consumer_lag_seconds{SCOPE}", "{{user}}")}},
		{typeGraph, "Disk write latency", unitSeconds, "Time to write and sync a small file. A commit needs two syncs.", []query{
			c.perPod("mysql_instance_disk_write_seconds{SCOPE}", byPod),
		}},
	}
}

func (c Cluster) queryPanels() []panel {
	quantile := func(q, legend string) query {
		return query{c.ofInstances("histogram_quantile(" + q + ", sum by (le) (" + rate("mysql_workload_latency_seconds_bucket") + "))"), legend}
	}
	sum := func(metric string) string { return "sum by (schema, digest) (" + rate(metric) + ")" }
	top := func(expr string) []query {
		// The inner topk keeps one text for each digest. With two, the join would fail.
		const text = " * on (schema, digest) group_left (text) topk by (schema, digest) (1, mysql_query_info{SCOPE})"
		return []query{{c.ofInstances("topk(10, " + expr + ")" + text), byQuery}}
	}
	perCall := " / (" + sum("mysql_query_calls_total") + " > 0)"
	return []panel{
		{typeGraph, "Statements per second", unitRate, "Statements of clients only.", []query{c.perPod(rate("mysql_workload_statements_total"), byPod)}},
		{typeGraph, "Errors per second", unitRate, "Statements that returned an error.", []query{c.perPod(rate("mysql_workload_errors_total"), byPod)}},
		{typeGraph, "Statement latency", unitSeconds, "", []query{quantile("0.5", "median"), quantile("0.95", "95%"), quantile("0.99", "99%")}},
		{typeGraph, "Load", unitCount, "The average number of running client statements.", []query{c.perPod(rate("mysql_workload_seconds_total"), byPod)}},
		{typeGraph, "Rows examined per second", unitCount, "", []query{c.perPod(rate("mysql_workload_rows_examined_total"), byPod)}},
		{typeGraph, "Top queries by load", unitCount, "", top(sum("mysql_query_seconds_total"))},
		{typeGraph, "Top queries by calls per second", unitRate, "", top(sum("mysql_query_calls_total"))},
		{typeGraph, "Top queries by mean latency", unitSeconds, "", top(sum("mysql_query_seconds_total") + perCall)},
		{typeGraph, "Top queries by rows examined per call", unitCount, "A high value suggests a missing index.", top(sum("mysql_query_rows_examined_total") + perCall)},
	}
}

func (c Cluster) backupPanels() []panel {
	of := func(metric string) string { return "(" + c.ofOperator(metric+"{SCOPE}") + ")" }
	age := func(metric, legend string) query { return query{"time() - max" + of(metric), legend} }
	return []panel{
		{typeStat, "Backup conditions", unitCount, "", []query{
			{"max by (condition, status, reason) " + of("mysql_operator_backup_condition"), "{{condition}}={{status}} ({{reason}})"},
		}},
		{typeStat, "Backup age", unitSeconds, "", []query{
			age("mysql_operator_backup_last_success_timestamp_seconds", "last backup"),
			age("mysql_operator_backup_recoverable_from_timestamp_seconds", "oldest recoverable point"),
		}},
		{typeGraph, "Binlog archive lag", unitSeconds, "The transactions of this period could not be restored from the storage path.", []query{
			{"max" + of("mysql_operator_backup_archive_lag_seconds"), "lag"},
		}},
	}
}
