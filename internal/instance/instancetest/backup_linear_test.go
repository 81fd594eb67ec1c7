// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// tablesWithPrograms returns a script for a range of tables, each with a foreign key, a trigger and a view.
func tablesWithPrograms(from, to int) string {
	var script strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&script, `CREATE TABLE t_%[1]d (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES t_%[1]d (id));
			CREATE TRIGGER g_%[1]d BEFORE INSERT ON t_%[1]d FOR EACH ROW SET @n = 1; CREATE VIEW v_%[1]d AS SELECT id FROM t_%[1]d;`, i)
	}
	return script.String()
}

// expectLinear dumps a database at three sizes, and expects the second step to add as many row reads as the first.
func expectLinear(t *testing.T, run func(script string) string, dump func(id string) task.Status) {
	t.Helper()
	const step = 40
	reads := func() int {
		n, err := strconv.Atoi(strings.TrimSpace(run(`SELECT COALESCE(SUM(SUM_ROWS_EXAMINED), 0)
			FROM performance_schema.events_statements_summary_by_user_by_event_name WHERE USER IN ('dump', '` + naming.AccountBackup + `')`)))
		if err != nil {
			t.Fatal(err)
		}
		return n
	}
	var cost [3]int
	for i := range cost {
		run("USE app;" + tablesWithPrograms(i*step, (i+1)*step))
		cost[i] -= reads()
		if got := dump("dump-" + strconv.Itoa(i)); got.Error != "" {
			t.Fatal(got.Error)
		}
		cost[i] += reads()
	}
	// The lookups of mysqldump would add 24 × step² reads. The margin is for plans that change with the statistics.
	if first, second := cost[1]-cost[0], cost[2]-cost[1]; cost[0] < step || second-first > 3*step*step {
		t.Errorf("%d more tables cost %d reads, and the next %[1]d cost %[3]d", step, first, second)
	}
}

func TestLogicalBackupIsLinearInTheNumberOfTables(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	expectLinear(t, func(script string) string {
		if strings.HasPrefix(script, "SELECT") {
			return w.admin("db-0").query(script)
		}
		w.script("db-0", script)
		return ""
	}, w.volumeTasks().tryDump)
}

func TestBackupOfAnExternalServerIsLinearInTheNumberOfTables(t *testing.T) {
	w := newWorld(t, 1)
	port := mysqld.FreePort(t)
	external := mysqld.StartBare(t, "--skip-networking=OFF", "--bind-address=127.0.0.1", "--port="+strconv.Itoa(port), "--tls-version=")
	external.Query(t, `CREATE DATABASE app; CREATE USER dump IDENTIFIED BY 'p';
		GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, SHOW_ROUTINE ON *.* TO dump`)
	k := w.volumeTasks()
	k.base.Source, k.base.Timeline.ID = task.ExternalSource("legacy"), task.ExternalTimeline
	k.base.Cluster, k.base.External = nil, &task.External{
		Host: "127.0.0.1", Port: port, User: "dump", PasswordFile: w.file("p"), SSLMode: "PREFERRED",
	}
	expectLinear(t, func(script string) string { return external.Query(t, script) }, k.tryDump)
}

func TestLogicalBackupKeepsTheTriggersOfTablesWithPatternsInTheirNames(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	script := "SET NAMES utf8mb4; USE app;"
	for i, name := range []string{"a_b", "axb", "A_b", "a%", "it's", `a\_b`, `a\`, "é", "e"} {
		script += fmt.Sprintf("CREATE TABLE `%s` (id INT PRIMARY KEY);", name)
		for _, order := range []string{"z", "a"} {
			script += fmt.Sprintf("CREATE TRIGGER %s%d BEFORE INSERT ON `%s` FOR EACH ROW SET @n = 1;", order, i, name)
		}
	}
	w.script("db-0", script)
	const triggers = `SELECT GROUP_CONCAT(EVENT_OBJECT_TABLE, TRIGGER_NAME, ACTION_ORDER ORDER BY TRIGGER_NAME)
		FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'app'`
	want, k := w.admin("db-0").query(triggers), w.volumeTasks()
	if got := k.tryDump("logical"); got.Error != "" {
		t.Fatal(got.Error)
	}
	k.restoreInPlace(task.Restore{})
	w.admin("db-0").expect(triggers, want)
}
