// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/keelson-dev/mysql-operator/internal/instance/collector"
	"github.com/keelson-dev/mysql-operator/internal/instance/top"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// exporterNames are the metrics of mysqld_exporter that its mixin and Percona's dashboards use, by prefix.
var exporterNames = map[string]string{
	"mysql_": `up version_info info_schema_processlist_threads info_schema_threads binlog_size_bytes binlog_files binlog_file_number`,
	"mysql_global_status_": `aborted_clients aborted_connects buffer_pool_pages bytes_received bytes_sent commands_total
		created_tmp_disk_tables created_tmp_files created_tmp_tables handlers_total innodb_num_open_files innodb_page_size
		max_used_connections open_files open_table_definitions open_tables opened_files opened_table_definitions opened_tables
		queries questions select_full_join select_full_range_join select_range select_range_check select_scan slow_queries
		sort_merge_passes sort_range sort_rows sort_scan table_locks_immediate table_locks_waited table_open_cache_hits
		table_open_cache_misses table_open_cache_overflows threads_cached threads_connected threads_created threads_running
		uptime innodb_log_waits`,
	"mysql_global_variables_": `innodb_buffer_pool_size innodb_log_buffer_size key_buffer_size max_connections open_files_limit
		table_definition_cache table_open_cache thread_cache_size read_only`,
	"mysql_slave_status_": `slave_io_running slave_sql_running seconds_behind_master sql_delay last_errno relay_log_space
		replica_io_running replica_sql_running seconds_behind_source`,
}

// scraped holds the values of a scrape by series, for example mysql_up or mysql_collector_success{collector="status"}.
type scraped map[string]float64

func (w *world) scrapePort(port int) scraped {
	w.t.Helper()
	_, text := w.get(port, "/metrics")
	parser := expfmt.NewTextParser(model.LegacyValidation)
	families, err := parser.TextToMetricFamilies(strings.NewReader(text))
	w.must(err)
	samples, err := expfmt.ExtractSamples(&expfmt.DecodeOptions{}, slices.Collect(maps.Values(families))...)
	w.must(err)
	out := scraped{}
	for _, s := range samples {
		out[s.Metric.String()] = float64(s.Value)
	}
	return out
}

// with returns the series that begin with a prefix.
func (s scraped) with(prefix string) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(s)), func(series string) bool { return !strings.HasPrefix(series, prefix) })
}

const workloadRead = `mysql_collector_success{collector="workload"}`

// scrapeUntil returns the first scrape of an instance that meets a condition.
func (w *world) scrapeUntil(name, what string, cond func(scraped) bool) (s scraped) {
	w.t.Helper()
	w.eventually(what, func() bool {
		s = w.scrapePort(w.instances[name].setup.Ports.Metrics)
		return cond(s)
	})
	return s
}

// scrapeAfter waits until an instance has counted a number of client statements, in a read that followed them.
func (w *world) scrapeAfter(name string, statements float64) scraped {
	w.t.Helper()
	const reads = `mysql_global_status_commands_total{command="show_status"}`
	var first float64
	return w.scrapeUntil(name, "two reads have the client's statements", func(s scraped) bool {
		if s[workloadRead] != 1 || s["mysql_workload_statements_total"] < statements {
			return false
		}
		if first == 0 {
			first = s[reads]
		}
		return s[reads] > first
	})
}

// TestMetrics runs the collector and `top` on a primary and a replica.
func TestMetrics(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.runScenarios([]scenario{
		{"only the work of clients is counted", onlyClientWorkIsCounted},
		{"every name is served", everyNameIsServed},
		{"SQL text stays text", sqlTextStaysText},
		{"topQueries applies to the running instance", topQueriesApplies},
		{"top shows lock waits", topShowsLockWaits},
		{"a stalled scrape does not affect the manager", stalledScrapeIsIsolated},
	})
}

func onlyClientWorkIsCounted(w *world) {
	app := w.connect("db-0")
	app.exec("CREATE TABLE t (id INT PRIMARY KEY, note TEXT)")
	for i := range 20 {
		app.exec("INSERT INTO t VALUES (" + strconv.Itoa(i) + ", 'a')")
	}
	w.eventually("the replica has the rows", func() bool {
		const executed = "SELECT @@GLOBAL.gtid_executed"
		return w.admin("db-1").query(executed) == w.admin("db-0").query(executed)
	})
	w.connect("db-1").exec("SELECT note FROM t")
	for name, want := range map[string]struct {
		statements float64
		queries    int
	}{"db-0": {21, 2}, "db-1": {1, 1}} {
		s := w.scrapeAfter(name, want.statements)
		for _, series := range []string{"mysql_workload_statements_total", "mysql_workload_latency_seconds_count"} {
			if s[series] != want.statements {
				w.t.Errorf("%s: %s = %v, want %v", name, series, s[series], want.statements)
			}
		}
		if got := s.with("mysql_query_info"); len(got) != want.queries {
			w.t.Errorf("%s: want %d queries, got:\n%s", name, want.queries, strings.Join(got, "\n"))
		}
	}
}

func everyNameIsServed(w *world) {
	s := w.scrapeUntil("db-1", "every collector succeeds", func(s scraped) bool {
		failed := slices.ContainsFunc(s.with("mysql_collector_success{"), func(series string) bool { return s[series] != 1 })
		return !failed && s[`mysql_collector_success{collector="replica"}`] == 1
	})
	names := collector.New(w.instances["db-1"].setup.Paths).Collectors[0].(*collector.Collector).Names()
	for prefix, list := range exporterNames {
		for name := range strings.FieldsSeq(list) {
			names = append(names, prefix+name)
		}
	}
	for _, name := range names {
		if _, found := s[name]; !found && len(s.with(name+"{"))+len(s.with(name+"_bucket{")) == 0 {
			w.t.Errorf("%s is not served", name)
		}
	}
	if running := s.with("mysql_slave_status_slave_sql_running"); len(running) != 1 || s[running[0]] != 1 {
		w.t.Errorf("the applier is not reported as running: %q", running)
	}
}

func sqlTextStaysText(w *world) {
	app := w.connect("db-0")
	app.exec("SELECT 'secret' AS `a\"} 1\nmysql_up 7 \\ \x1b[2J é`, 4711 FROM t")
	prepared, err := app.db.PrepareContext(w.t.Context(), "SELECT 'secret' AS prepared, 4711 FROM t WHERE note != ? /* secret */")
	w.must(err)
	defer func() { _ = prepared.Close() }() // only used here
	_, err = prepared.ExecContext(w.t.Context(), "secret")
	w.must(err)
	s := w.scrapeAfter("db-0", 23)
	var texts string
	for _, series := range s.with("mysql_query_info") {
		_, text, _ := strings.Cut(series, "text=")
		texts += text + "\n"
	}
	if s["mysql_up"] != 1 || !strings.Contains(texts, "a\\\"} 1\ufffdmysql_up 7 \\\\ \ufffd[2J é") || !strings.Contains(texts, "prepared") ||
		strings.Contains(texts, "secret") || strings.Contains(texts, "4711") {
		w.t.Errorf("mysql_up is %v, and the queries are:\n%s", s["mysql_up"], texts)
	}
}

func topQueriesApplies(w *world) {
	for _, limit := range []int32{0, 1} {
		text, err := json.Marshal(mycnf.Settings{TopQueries: &limit})
		w.must(err)
		w.must(os.WriteFile(w.instances["db-0"].setup.Paths.Settings(), text, 0o600))
		w.scrapeUntil("db-0", fmt.Sprintf("%d queries are exported", limit), func(s scraped) bool {
			return s[workloadRead] == 1 && len(s.with("mysql_query_")) == int(6*limit)
		})
	}
}

// hold runs statements in a transaction that stays open, and returns its connection ID and a function that ends it.
func (s *session) hold(statements ...string) (id uint64, release func()) {
	tx, err := s.db.BeginTx(s.w.t.Context(), nil)
	s.w.must(err)
	s.w.must(tx.QueryRowContext(s.w.t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	for _, statement := range statements {
		_, err := tx.ExecContext(s.w.t.Context(), statement)
		s.w.must(err)
	}
	return id, func() { s.w.must(tx.Rollback()) }
}

func topShowsLockWaits(w *world) {
	app := w.connect("db-0")
	app.exec("CREATE TABLE u (id INT PRIMARY KEY)")
	holder, release := app.hold("UPDATE t SET note = 'secret' WHERE id = 1", "SELECT * FROM u")
	const update = "UPDATE t SET note = 'secret' WHERE id = 1"
	blocked := []string{update, update, "DROP TABLE u"}
	done := make(chan error, len(blocked))
	for _, statement := range blocked {
		go func() { done <- app.try(statement) }()
	}
	var report activity.Report
	w.eventually("top shows three waits", func() bool {
		var err error
		if report, err = top.Observe(w.t.Context(), w.instances["db-0"].setup.Paths, time.Second); err != nil {
			w.t.Log(err)
		}
		return len(report.LockWaits) == len(blocked) && len(report.Running) == len(blocked) && report.Total.Seconds > report.Seconds
	})
	release()
	var got []string
	for _, wait := range report.LockWaits {
		got = append(got, wait.Lock+": "+wait.Waiting.Text)
		if b := wait.Blocking; b.ID != holder || b.User != owner || b.Text != "" {
			w.t.Errorf("%+v is not blocked by the idle session %d", wait, holder)
		}
		w.must(<-done)
	}
	const row = "row: UPDATE t SET note = ? WHERE id = ?"
	if slices.Sort(got); !slices.Equal(got, []string{"metadata " + database + ".u: DROP TABLE u", row, row}) {
		w.t.Errorf("the waits are %q", got)
	}
}

func stalledScrapeIsIsolated(w *world) {
	// A TRUNCATE that waits for an open transaction blocks every later reader of the table.
	const table = "performance_schema.events_statements_histogram_global"
	admin, pid := w.admin("db-0"), w.instances["db-0"].mysqldPID()
	_, release := admin.hold("SELECT COUNT(*) FROM " + table)
	done := make(chan error, 1)
	go func() { done <- admin.try("TRUNCATE " + table) }()
	s := w.scrapeUntil("db-0", "the workload cannot be read", func(s scraped) bool { return s[workloadRead] == 0 && s["mysql_up"] == 1 })
	if s["mysql_instance_open"] != 1 || s["mysql_global_status_uptime"] == 0 {
		w.t.Errorf("the other metrics are missing: %v", s.with("mysql_instance"))
	}
	const waiting = "SELECT COUNT(*) FROM performance_schema.processlist WHERE INFO LIKE 'SELECT%histogram_global%' AND ID != CONNECTION_ID()"
	w.scrapeUntil("db-0", "the collector is blocked again", func(scraped) bool { return admin.query(waiting) == "1" })
	w.connect("db-0").exec("INSERT INTO t VALUES (100, 'stalled')")
	all := set(admin.query("SELECT @@GLOBAL.gtid_executed"))
	w.await("db-0", "it is open and reports the commit", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() && held(s).Contains(all) })
	if got := admin.query(waiting); got != "0" && got != "1" || w.instances["db-0"].mysqldPID() != pid {
		w.t.Errorf("%s sessions of the collector wait, or mysqld was restarted", got)
	}
	release()
	w.must(<-done)
	w.scrapeUntil("db-0", "the workload is read again", func(s scraped) bool { return s[workloadRead] == 1 })
}
