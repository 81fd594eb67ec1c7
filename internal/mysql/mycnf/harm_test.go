// SPDX-License-Identifier: Apache-2.0

package mycnf

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// harm is what happens with MySQL's value of some variables.
type harm struct {
	variables string
	// since is the first series that has it.
	since string
	// occurs provokes it.
	occurs func(t *testing.T, s *mysqld.Server) bool
}

func harms() []harm {
	return []harm{
		{"performance_schema_digests_size", "", uses("performance_schema/events_statements_summary_by_digest%", 10*miB)},
		{"performance_schema_events_statements_history_long_size", "", uses("performance_schema/events_statements_history_long%", 2*miB)},
		{"performance_schema_users_size", "", uses("performance_schema/%by_user%", 10*miB)},
		{"innodb_log_buffer_size", "", uses("innodb/log_buffer_memory", 9*miB)},
		{"performance_schema_accounts_size performance_schema_hosts_size", "", keepsMemoryForEachAddress},
		{"thread_cache_size", "", reusesThreads},
		{"binlog_transaction_dependency_history_size", "9.7", keepsMemoryForEachRow},
		{"log_bin_trust_function_creators", "", refusesFunctions},
		{"innodb_temp_data_file_path", "", fillsTheVolumeWithTemporaryUndo},
		{"innodb_buffer_pool_dump_pct", "", forgetsPagesAtARestart}, // last, because it stops the server
	}
}

// Each harm must occur with MySQL's values, or its default is not needed.
func TestDefaultsPreventWhatMySQLsValuesCause(t *testing.T) {
	v := mysqld.Version(t)
	var names []string
	for _, h := range harms() {
		names = append(names, strings.Fields(h.variables)...)
	}
	options := slices.DeleteFunc(defaults(Input{Version: v, MemoryLimit: 512 * miB, VolumeSize: 256 * miB}), func(o option) bool {
		return !slices.Contains(names, o.name)
	})
	for name, flags := range map[string][]string{"ours": formatFlags(options), "MySQL's": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := mysqld.StartBare(t, append(flags, "--skip-networking=OFF", "--bind-address=127.0.0.1", "--skip-name-resolve",
				"--port="+strconv.Itoa(mysqld.FreePort(t)), "--log-bin=binlog", "--innodb-buffer-pool-size=16M")...)
			s.Query(t, "CREATE DATABASE app; CREATE USER app; GRANT ALL ON app.* TO app")
			for _, h := range harms() {
				if v.Series() >= h.since && h.occurs(t, s) != (flags == nil) {
					t.Errorf("%s: the harm must occur only with MySQL's value", h.variables)
				}
			}
		})
	}
}

func queryNumber(t *testing.T, s *mysqld.Server, query string) int64 {
	t.Helper()
	n, err := strconv.ParseInt(s.Query(t, query), 10, 64)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	return n
}

func uses(instruments string, more int64) func(*testing.T, *mysqld.Server) bool {
	return func(t *testing.T, s *mysqld.Server) bool {
		t.Helper()
		return more < queryNumber(t, s, `SELECT SUM(CURRENT_NUMBER_OF_BYTES_USED)
			FROM performance_schema.memory_summary_global_by_event_name WHERE EVENT_NAME LIKE 'memory/`+instruments+`'`)
	}
}

// asApplication runs SQL over TCP from a loopback address.
func asApplication(t *testing.T, s *mysqld.Server, port, from, sql string) (string, error) {
	t.Helper()
	return s.Client(t, sql, "--user=app", "--database=app", "--host=127.0.0.1", "--port="+port, "--bind-address="+from)
}

func keepsMemoryForEachAddress(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	port := s.Query(t, "SELECT @@port")
	for i := range 140 {
		if out, err := asApplication(t, s, port, fmt.Sprintf("127.0.1.%d", i+1), "DO 1"); err != nil {
			t.Fatal(err, out)
		}
	}
	return uses("performance_schema/%by_account%", 15*miB)(t, s) || uses("performance_schema/%by_host%", 5*miB)(t, s)
}

// rows is a table expression of a thousand rows.
const rows = "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000) SELECT i FROM n) n"

func forgetsPagesAtARestart(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	// Otherwise the page cleaner could free three quarters of so small a pool, and temporary pages, which are never
	// dumped, could hold the rest.
	s.Query(t, "SET GLOBAL innodb_lru_scan_depth = 100, GLOBAL innodb_old_blocks_pct = 95")
	s.Query(t, "CREATE TABLE app.pages (id INT PRIMARY KEY, body BLOB) SELECT i AS id, REPEAT('x', 50000) AS body FROM "+rows)
	pages, file := queryNumber(t, s, "SELECT @@innodb_buffer_pool_size DIV @@innodb_page_size"), filepath.Join(s.Query(t, "SELECT @@datadir"), "ib_buffer_pool")
	s.Stop(t)
	dump, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return int64(strings.Count(string(dump), "\n")) <= pages/4+1
}

// A thread keeps the CPU priority of its previous session.
func reusesThreads(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	const sessions = 30
	threads := map[string]bool{}
	for range sessions {
		threads[s.Query(t, "SELECT THREAD_OS_ID FROM performance_schema.threads WHERE PROCESSLIST_ID = CONNECTION_ID()")] = true
	}
	return len(threads) < sessions
}

func keepsMemoryForEachRow(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	insert := "INSERT INTO app.ids SELECT NULL FROM " + rows + ";"
	s.Query(t, "CREATE TABLE app.ids (id INT AUTO_INCREMENT PRIMARY KEY);"+strings.Repeat(insert, 50))
	before := s.ResidentMiB(t)
	s.Query(t, strings.Repeat(insert, 600))
	return s.ResidentMiB(t)-before > 15
}

func refusesFunctions(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	out, _ := asApplication(t, s, s.Query(t, "SELECT @@port"), "127.0.0.1", "CREATE FUNCTION one() RETURNS INT DETERMINISTIC RETURN 1")
	return strings.Contains(out, "ERROR 1419")
}

// The file never shrinks while the server runs.
func fillsTheVolumeWithTemporaryUndo(t *testing.T, s *mysqld.Server) bool {
	t.Helper()
	_, _ = asApplication(t, s, s.Query(t, "SELECT @@port"), "127.0.0.1", // with our value, it fails
		"CREATE TEMPORARY TABLE undone (id INT PRIMARY KEY, body VARBINARY(5000)) SELECT i AS id, RANDOM_BYTES(1) AS body FROM "+rows+
			"; BEGIN;"+strings.Repeat("UPDATE undone SET body = REPEAT(RANDOM_BYTES(10), 500);", 10))
	info, err := os.Stat(filepath.Join(s.Query(t, "SELECT @@datadir"), "ibtmp1"))
	if err != nil {
		t.Fatal(err)
	}
	return info.Size() > 32*miB
}
