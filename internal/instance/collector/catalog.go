// SPDX-License-Identifier: Apache-2.0

package collector

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// Metric names and their prefixes.
const (
	up                = "mysql_up"
	collectorSuccess  = "mysql_collector_success"
	collectorDuration = "mysql_collector_duration_seconds"
	versionInfo       = "mysql_version_info"
	processlist       = "mysql_info_schema_processlist_threads"
	threadStates      = "mysql_info_schema_threads"
	latency           = "mysql_workload_latency_seconds"
	deadlocks         = "mysql_info_schema_innodb_metrics_lock_lock_deadlocks_total"
	purgeBacklog      = "mysql_info_schema_innodb_metrics_transaction_trx_rseg_history_len"

	prefixStatus    = "mysql_global_status_"
	prefixVariables = "mysql_global_variables_"
	prefixReplica   = "mysql_slave_status_"
	prefixBinlog    = "mysql_binlog_"
	prefixWorkload  = "mysql_workload_"
	prefixQuery     = "mysql_query_"
)

// documentedStatus are the status variables that dashboards and alerts use. The others are exported too.
const documentedStatus = `aborted_clients aborted_connects bytes_received bytes_sent connections created_tmp_disk_tables
	created_tmp_files created_tmp_tables innodb_buffer_pool_read_requests innodb_buffer_pool_reads innodb_data_fsyncs
	innodb_data_reads innodb_data_writes innodb_log_waits innodb_num_open_files innodb_os_log_written innodb_page_size
	innodb_redo_log_logical_size innodb_row_lock_current_waits innodb_row_lock_time innodb_row_lock_waits
	max_used_connections open_files open_table_definitions open_tables opened_files opened_table_definitions opened_tables
	prepared_stmt_count queries questions select_full_join select_full_range_join select_range select_range_check
	select_scan slow_queries sort_merge_passes sort_range sort_rows sort_scan table_locks_immediate table_locks_waited
	table_open_cache_hits table_open_cache_misses table_open_cache_overflows threads_cached threads_connected
	threads_created threads_running uptime`

// kind is the type of a metric.
type kind string

const (
	counter   kind = "counter"
	gauge     kind = "gauge"
	histogram kind = "histogram"
	// untyped is what mysqld_exporter uses where mysqld does not say whether a value is a counter.
	untyped kind = "untyped"
)

type family struct {
	desc *prometheus.Desc
	kind kind
}

// catalog holds the documented metrics.
type catalog struct {
	families map[string]family
	// names are in the order of the documentation.
	names []string
}

func newCatalog() *catalog {
	c := &catalog{families: map[string]family{}}
	c.declare(up, gauge, "1 if mysqld answers the collector. At 0, the metrics of mysqld are omitted.")
	c.declare(collectorSuccess, gauge, "1 if this group of metrics could be read.", "collector")
	c.declare(collectorDuration, gauge, "Time that it took to read this group of metrics.", "collector")
	c.declareWorkload()
	c.declare(versionInfo, gauge, "Always 1. The labels hold the version of mysqld.", "innodb_version", "version", "version_comment")
	c.declare(processlist, gauge, "Number of sessions by command and state.", "command", "state")
	c.declare(threadStates, gauge, "Number of sessions by state.", "state")
	c.declare(prefixBinlog+"size_bytes", gauge, "Size of all binlog files.")
	c.declare(prefixBinlog+"files", gauge, "Number of binlog files.")
	c.declare(prefixBinlog+"file_number", gauge, "Sequence number of the current binlog file.")
	c.declare(deadlocks, counter, "Number of InnoDB deadlocks.")
	c.declare(purgeBacklog, gauge, "Purge backlog: the length of InnoDB's history list. It grows while a transaction stays open.")
	c.declareStatus()
	for name := range strings.FieldsSeq(exportedVariables) {
		c.declare(prefixVariables+name, gauge, "System variable "+name+".")
	}
	for column := range strings.FieldsSeq(exportedColumns) {
		for _, name := range replicaNames(column) {
			c.declare(name, untyped, column+" of SHOW REPLICA STATUS.", "master_host", "master_uuid", "channel_name", "connection_name")
		}
	}
	return c
}

func (c *catalog) declareWorkload() {
	c.declare(prefixWorkload+"statements_total", counter, "Number of client statements that have finished.")
	c.declare(prefixWorkload+"errors_total", counter, "Number of client statements that returned an error.")
	c.declare(prefixWorkload+"seconds_total", counter, "Time spent in client statements, including running ones. Its rate is the load.")
	c.declare(prefixWorkload+"rows_examined_total", counter, "Number of rows that client statements examined.")
	c.declare(prefixWorkload+"rows_sent_total", counter, "Number of rows that client statements returned.")
	c.declare(latency, histogram, "Latency of client statements.")
	c.declare(prefixQuery+"info", gauge, "Always 1. The text of one of the costliest queries, without literals.", "schema", "digest", "text")
	c.declare(prefixQuery+"calls_total", counter, "Number of executions of the query.", "schema", "digest")
	c.declare(prefixQuery+"errors_total", counter, "Number of executions of the query that returned an error.", "schema", "digest")
	c.declare(prefixQuery+"seconds_total", counter, "Time spent in finished executions of the query.", "schema", "digest")
	c.declare(prefixQuery+"rows_examined_total", counter, "Number of rows that the query examined.", "schema", "digest")
	c.declare(prefixQuery+"rows_sent_total", counter, "Number of rows that the query returned.", "schema", "digest")
}

func (c *catalog) declareStatus() {
	c.declare(prefixStatus+"commands_total", counter, "Status variables Com_*.", "command")
	c.declare(prefixStatus+"handlers_total", counter, "Status variables Handler_*.", "handler")
	c.declare(prefixStatus+"connection_errors_total", counter, "Status variables Connection_errors_*.", "error")
	c.declare(prefixStatus+"innodb_row_ops_total", counter, "Status variables Innodb_rows_*.", "operation")
	c.declare(prefixStatus+"performance_schema_lost_total", counter, "Status variables Performance_schema_*.", "instrumentation")
	c.declare(prefixStatus+"buffer_pool_pages", gauge, "Number of buffer pool pages by state.", "state")
	c.declare(prefixStatus+"buffer_pool_dirty_pages", gauge, "Number of dirty buffer pool pages.")
	c.declare(prefixStatus+"buffer_pool_page_changes_total", counter, "Number of operations on buffer pool pages.", "operation")
	for name := range strings.FieldsSeq(documentedStatus) {
		c.declare(prefixStatus+name, untyped, "Status variable "+name+".")
	}
}

func (c *catalog) declare(name string, k kind, help string, labels ...string) {
	c.families[name] = family{desc: prometheus.NewDesc(name, help, labels, nil), kind: k}
	c.names = append(c.names, name)
}

// batch collects the metrics of one source.
type batch struct {
	catalog *catalog
	metrics []prometheus.Metric
}

// add adds a sample. A name that is not in the catalog must be that of a status variable.
func (b *batch) add(name string, value float64, labels ...string) {
	f, found := b.catalog.families[name]
	if !found {
		f.desc = prometheus.NewDesc(name, "Status variable.", nil, nil)
	}
	valueType := prometheus.UntypedValue
	switch f.kind {
	case counter:
		valueType = prometheus.CounterValue
	case gauge:
		valueType = prometheus.GaugeValue
	case histogram, untyped:
	}
	for i, label := range labels {
		labels[i] = statements.Printable(label)
	}
	b.keep(prometheus.NewConstMetric(f.desc, valueType, value, labels...))
}

// keep adds a metric. The registry logs an invalid one and serves the rest.
func (b *batch) keep(m prometheus.Metric, err error) {
	if err != nil {
		m = prometheus.NewInvalidMetric(prometheus.NewInvalidDesc(err), err)
	}
	b.metrics = append(b.metrics, m)
}
