// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"encoding/json"
	"strings"
	"testing"
)

// queryLog returns the entries of one logger in the manager's log.
func (n *node) queryLog(logger string) (entries []map[string]any) {
	for line := range strings.Lines(n.logText()) {
		var entry map[string]any
		if json.Unmarshal([]byte(line), &entry) == nil && entry["logger"] == logger {
			entries = append(entries, entry)
		}
	}
	return entries
}

func TestQueryLogsReachContainerLogWithoutManagerQueries(t *testing.T) {
	w := newWorld(t, 1)
	w.configure(map[string]string{
		"slow_query_log": "ON", "long_query_time": "0", "log_slow_extra": "ON", "slow_query_log_file": "/var/log/mysql/mysql-slow.log",
		"general_log": "ON", "general_log_file": "/var/log/mysql/mysql.log",
	})
	w.build(1)
	const statement = "SELECT 'a \"b\"',\n# Time: 1\nSLEEP(0.1)"
	w.connect("db-0").exec(statement)
	n := w.instances["db-0"]
	found := map[string]map[string]any{}
	for _, logger := range []string{"querylog/slow", "querylog/general"} {
		w.eventually(logger+" has the statement", func() bool {
			for _, entry := range n.queryLog(logger) {
				if entry["statement"] == statement {
					found[logger] = entry
				}
			}
			return found[logger] != nil
		})
		for _, entry := range n.queryLog(logger) {
			// At startup, thread 0 runs the server's own statements, and the init file turns its logging off.
			atStartup := entry["thread"] == 0.0 || entry["statement"] == "SET SESSION sql_log_bin = 0, SESSION sql_log_off = 1;"
			if entry["thread"] != found[logger]["thread"] && !atStartup {
				t.Fatalf("an entry is not the application's: %v", entry)
			}
		}
	}
	slow := found["querylog/slow"]
	if took, _ := slow["query_time"].(float64); took < 0.1 || slow["user"] != owner || slow["host"] != "127.0.0.1" ||
		slow["database"] != database || slow["rows_sent"] != 1.0 {
		t.Errorf("the slow query was logged as %v", slow)
	}
}
