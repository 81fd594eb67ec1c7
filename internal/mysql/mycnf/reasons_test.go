// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// reason says why some variables do not have MySQL's default.
type reason struct {
	variables, text string
	// test fails without them. It is empty for the settings of replication, on which the HA protocol relies.
	test string
}

const (
	harmTest   = "TestDefaultsPreventWhatMySQLsValuesCause"
	limitsTest = "TestLimitsHoldWithAFullBufferPool"
	volumeTest = "TestDefaultsFitTheVolumeAndTheCgroup"
)

func reasons() []reason {
	return []reason{
		{keyPool, "The pool gets what the [memory budget](../sizing.md) leaves. MySQL's is 128 MiB at any limit", volumeTest},
		{
			"innodb_buffer_pool_instances innodb_buffer_pool_chunk_size",
			"MySQL rounds the pool up to a multiple of their product, which could exceed the limit", "TestBudgetFitsTheLimitAndTheServersRounding",
		},
		{
			"innodb_log_buffer_size performance_schema_digests_size performance_schema_events_statements_history_long_size",
			"At MySQL's sizes they take up to 120 MiB, which a small instance needs for statements", harmTest,
		},
		{
			"performance_schema_accounts_size performance_schema_hosts_size",
			"Each client address would keep 350 KiB until the next restart, and pods change their addresses", harmTest,
		},
		{
			"performance_schema_users_size",
			"Up to 800Mi, statements need the 21 MiB that MySQL takes for the statistics of 128 users. " +
				"Those of users beyond the 32nd are then missing from the metrics of statements", harmTest,
		},
		{
			"innodb_read_io_threads",
			"MySQL starts one for every two CPUs of the node. They follow the container's CPUs, as far as its memory allows", "TestSmallInstanceIsNotSizedForALargeNode",
		},
		{"innodb_buffer_pool_dump_pct", "A restarted instance would take over with a mostly empty buffer pool", harmTest},
		{
			"max_connections max_user_connections",
			"No account can take the 22 connections that replicas and the instance manager need. From 1Gi on, one gets at least MySQL's 151",
			"TestUserSQLDoesNotBreakDurability",
		},
		{
			keyOpenTables, "Open tables take memory, so their number follows the limit and [their size](../sizing.md#table-caches)",
			"TestLimitsHoldTablesWithTriggers",
		},
		{keyTableInstances, "Each of MySQL's 16 instances would hold too few tables of a smaller cache", "TestLimitsKeepTheTablesOfASessionOpen"},
		{
			keyDefinitions, "It exceeds `table_open_cache`. Otherwise open tables can fill it, and prepared statements on views fail with error 1615",
			"TestLimitsHoldManyOpenTables",
		},
		{"thread_cache_size", "A reused thread would pass a client's [low CPU priority](../sizing.md#cpu) on to a replica or the instance manager", harmTest},
		{"binlog_transaction_dependency_history_size", "With the value of MySQL 9.7, the history of changed rows grows to hundreds of megabytes", harmTest},
		{
			"temptable_max_ram temptable_max_mmap temptable_use_mmap",
			"Together they are at least MySQL's pool for temporary tables, but what does not fit into memory is mapped from " +
				"[files in `/tmp`](../configuration.md#temporary-files)", "TestLimitsHoldManyTemporaryTables",
		},
		{
			keyParser + " connection_memory_limit global_connection_memory_tracking",
			"A statement that would get the primary or a replica OOM-killed gets [an error](../sizing.md#errors-instead-of-oom-kills). " +
				"For the same reason, `global_connection_memory_limit` follows the free memory", limitsTest,
		},
		{"innodb_redo_log_capacity", "It grows with the memory limit, so that heavy writes do not stall, and stays within an eighth of the volume", volumeTest},
		{"innodb_max_undo_log_size", "Each of the two undo tablespaces could keep 1 GiB of a small volume", volumeTest},
		{"innodb_temp_data_file_path", "The file could fill the volume, and shrinks only at a restart", harmTest},
		{
			"log_bin_trust_function_creators",
			"An application could not create functions or triggers. The check protects only statement-based replication, which is not used", harmTest,
		},
		{"max_binlog_size", "It bounds the time until a replica that has just connected can acknowledge, and the scan after a crash", ""},
		{keyWorkers + " " + keyQueue, "Replicas apply with as many workers as the memory budget allows", ""},
		{"binlog_transaction_dependency_tracking", "On MySQL 8.0, a replica would apply in parallel only what the primary committed in parallel", ""},
		{"rpl_stop_replica_timeout", "A `STOP REPLICA` that waits for a long statement would block other sessions for up to a year", ""},
		{
			"innodb_flush_method", "While the pool is less than 60% of the memory, the [page cache](../sizing.md#the-page-cache) holds further pages. " +
				"A spec may say `O_DIRECT`, but that has no effect", "TestLimitsCacheTablesBesideThePool",
		},
		{"log_error_services log_error_verbosity", "They have MySQL's values, and a change is reverted because the instance manager reads the log", ""},
	}
}

func pageOfReasons() string {
	var b strings.Builder
	b.WriteString("\n### Why they differ from MySQL's\n\nA variable that is not listed here or [owned](#variables-that-the-operator-owns) has MySQL's default.\n\n" +
		"| Variable | Reason |\n|---|---|\n")
	for _, r := range reasons() {
		b.WriteString("| `" + strings.Join(strings.Fields(r.variables), "`, `") + "` | " + r.text + " |\n")
	}
	return b.String()
}

func TestEveryDefaultHasAReasonAndATest(t *testing.T) {
	unexplained := map[string]bool{}
	for _, v := range []version.MySQL{{Major: 8, Patch: 32}, v84(), v97()} {
		for _, o := range defaults(Input{Version: v, MemoryLimit: 512 * miB, VolumeSize: giB}) {
			unexplained[o.name] = true
		}
	}
	tests := sourceOf(t, "*_test.go") + sourceOf(t, "../../instance/instancetest/*_test.go")
	for _, r := range reasons() {
		for name := range strings.FieldsSeq(r.variables) {
			if !unexplained[name] {
				t.Errorf("%s has a reason but no default, or two reasons", name)
			}
			delete(unexplained, name)
		}
		if r.test != "" && !strings.Contains(tests, "\nfunc "+r.test+"(") {
			t.Errorf("%s: there is no %s", r.variables, r.test)
		}
	}
	if len(unexplained) > 0 {
		t.Errorf("give a reason and a test for %v, or keep MySQL's default", slices.Sorted(maps.Keys(unexplained)))
	}
}

func sourceOf(t *testing.T, pattern string) string {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		b.Write(text)
	}
	return b.String()
}
