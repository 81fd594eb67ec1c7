// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// verifier does what the operator does for the comparison of replicas.
type verifier struct {
	*world

	// interval is that of the next orders. With zero, only requests are compared.
	interval time.Duration
	orders   int
}

func newVerifier(w *world) *verifier {
	for _, n := range w.instances {
		n.setup.Sampling = true
	}
	w.build(len(w.instances))
	return &verifier{world: w}
}

// direct sends an order, which may have a request.
func (v *verifier) direct(order *wire.VerificationOrder) {
	v.t.Helper()
	v.orders++
	order.Id, order.Epoch, order.IntervalSeconds = strconv.Itoa(v.orders), v.ha.epoch, int64(v.interval.Seconds())
	for _, name := range slices.Sorted(slices.Values(v.ha.inSync)) {
		order.Instances = append(order.Instances, &wire.Member{Name: name, Incarnation: v.ha.incarnations[name]})
	}
	v.must(v.pool.DirectVerification(v.t.Context(), v.instances[v.ha.primary].key(), order))
}

func (v *verifier) awaitReport(what string, cond func(*wire.VerificationReport) bool) *wire.VerificationReport {
	v.t.Helper()
	return v.await(v.ha.primary, what, func(s *wire.Snapshot) bool {
		return s.GetVerification().GetOrder() == strconv.Itoa(v.orders) && cond(s.GetVerification())
	}).GetVerification()
}

// verify compares a table, or everything, and returns the report.
func (v *verifier) verify(database, table string) *wire.VerificationReport {
	v.t.Helper()
	request := "request " + strconv.Itoa(v.orders)
	v.direct(&wire.VerificationOrder{Request: request, Database: database, Table: table})
	return v.awaitReport("it has answered", func(r *wire.VerificationReport) bool { return r.GetAnswered() == request })
}

// differences returns a line for each replica and object.
func differences(r *wire.VerificationReport) (lines []string) {
	for _, replica := range r.GetReplicas() {
		for _, d := range replica.GetDifferences() {
			lines = append(lines, replica.GetInstance().GetName()+" "+d)
		}
	}
	slices.Sort(lines)
	return lines
}

func (v *verifier) expect(r *wire.VerificationReport, want ...string) {
	v.t.Helper()
	if slices.Sort(want); !slices.Equal(differences(r), want) || r.GetIncomplete() != "" {
		v.t.Fatalf("the differences are %q, want %q; incomplete: %q", differences(r), want, r.GetIncomplete())
	}
}

// tryPlant runs statements on one instance only. The manager soon sets super_read_only again, so a statement is
// repeated until it has run once.
func (w *world) tryPlant(name string, statements ...string) (err error) {
	w.t.Helper()
	w.eventually(name+" has caught up", func() bool {
		const executed = "SELECT @@GLOBAL.gtid_executed"
		return set(w.admin(name).query(executed)).Contains(set(w.admin(w.ha.primary).query(executed)))
	})
	for i := 0; err == nil && i < len(statements); i++ {
		w.eventually(name+" accepts a statement", func() bool {
			err = w.inOneSession(name, "SET sql_log_bin = 0, foreign_key_checks = 0", "SET GLOBAL super_read_only = 0", statements[i])
			return err == nil || !strings.Contains(err.Error(), "super-read-only")
		})
	}
	return err
}

func (w *world) plant(name string, statements ...string) {
	w.t.Helper()
	w.must(w.tryPlant(name, statements...))
}

// series is a table with the numbers i from 1 to n.
func series(n int) string {
	return fmt.Sprintf("(WITH RECURSIVE s (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < %d) SELECT i FROM s) s", n)
}

func (w *world) fillTable(table, definition, values string, rows int) {
	w.t.Helper()
	w.script(w.ha.primary, fmt.Sprintf("USE app; SET cte_max_recursion_depth = %d; CREATE TABLE %s %s; INSERT INTO %[2]s SELECT %[4]s FROM %[5]s",
		rows+1, table, definition, values, series(rows)))
}

// keepWriting repeats each statement in a session of its own, as fast as the replicas can follow. The returned function
// stops that, and returns the longest time that one of them took.
func (w *world) keepWriting(statements ...string) (stop func() time.Duration) {
	const burst = 10
	ctx, cancel := context.WithCancel(w.t.Context())
	db, longest := w.open(w.ha.primary, w.owner()), make([]time.Duration, len(statements))
	var writers sync.WaitGroup
	for i, statement := range statements {
		var servers []*sql.DB
		for name := range w.instances {
			servers = append(servers, w.open(name, w.owner()))
		}
		writers.Go(func() {
			var err error
			for n := 1; err == nil && ctx.Err() == nil; n++ {
				began := time.Now()
				_, err = db.ExecContext(context.WithoutCancel(ctx), statement)
				if longest[i] = max(longest[i], time.Since(began)); err == nil && n%burst == 0 {
					err = awaitApplied(ctx, db, servers)
				}
			}
			if ctx.Err() == nil {
				w.t.Errorf("%s: %v", statement, err)
			}
		})
	}
	stop = func() time.Duration {
		cancel()
		writers.Wait()
		return slices.Max(longest)
	}
	w.t.Cleanup(func() { stop() })
	return stop
}

func awaitApplied(ctx context.Context, primary *sql.DB, servers []*sql.DB) error {
	var executed string
	err := primary.QueryRowContext(ctx, "SELECT @@GLOBAL.gtid_executed").Scan(&executed)
	for _, server := range servers {
		if err == nil {
			_, err = server.ExecContext(ctx, "DO WAIT_FOR_EXECUTED_GTID_SET(?)", executed)
		}
	}
	return err
}

func TestVerification(t *testing.T) {
	v := newVerifier(newWorld(t, 3))
	for _, scenario := range []struct {
		name string
		run  func(*verifier)
	}{
		{"a row that differs is found under any key", anyKeyIsDivided},
		{"definitions and accounts are compared", definitionsAndAccounts},
		{"small tables share their sessions", smallTablesShareSessions},
		{"hot rows are not reported, and hide no difference", hotRows},
		{"a column that depends on the session is reported unasked", sessionDependentColumn},
		{"the results outlast a switchover to the wrong copy", wrongCopyIsPromoted},
	} {
		if !t.Run(scenario.name, func(sub *testing.T) {
			v.t = sub
			defer func() { v.t = t }()
			scenario.run(v)
		}) {
			return
		}
	}
	for name, n := range v.instances {
		if text, err := os.ReadFile(n.log); err != nil || strings.Contains(string(text), "secret-") {
			t.Errorf("the log of %s has a value of a row (%v)", name, err)
		}
	}
}

// forget drops tables, and has their differences withdrawn.
func (v *verifier) forget(tables ...string) {
	v.t.Helper()
	v.script(v.ha.primary, "USE app; DROP TABLE "+strings.Join(tables, ", "))
	v.expect(v.verify("", ""))
}

func anyKeyIsDivided(v *verifier) {
	const rows = 2500 // more than the first step
	keys := map[string][2]string{
		"text":     {"(a VARCHAR(40) COLLATE utf8mb4_0900_ai_ci, b INT, n INT, PRIMARY KEY (a, b DESC))", "CONCAT(ELT(1 + i % 4, 'é', 'E', '''', '\\\\'), 'secret-', i % 50), i"},
		"latin":    {"(a CHAR(9) CHARSET latin1, b BINARY(2), n INT, PRIMARY KEY (a DESC, b))", "CONCAT('ä', i % 70), UNHEX(LPAD(HEX(i), 4, '0'))"},
		"choice":   {"(a ENUM('3', 'b', '1'), b SET('x', 'y'), c BIT(12), n INT, PRIMARY KEY (a, b, c))", "1 + i % 3, i % 4, i"},
		"numbers":  {"(a FLOAT, b DECIMAL(30, 20), n INT, PRIMARY KEY (a, b))", "(i % 300) / 7, -i / 1e4"},
		"times":    {"(a TIME(3), b TIMESTAMP(6), c YEAR, n INT, PRIMARY KEY (a, b, c))", "SEC_TO_TIME(i % 9 - 4.5), FROM_UNIXTIME(1e9 + i / 3), 2000"},
		"prefixed": {"(a TEXT, n INT, PRIMARY KEY (a(20)))", "CONCAT(i, REPEAT('secret-', 900))"},
		"uniq":     {"(a BIGINT UNSIGNED NOT NULL, j JSON, n INT, UNIQUE KEY (a))", "18446744073709551615 - i, JSON_ARRAY(i)"},
		"parted":   {"(a INT, b INT, n INT, PRIMARY KEY (a, b)) PARTITION BY HASH (b) PARTITIONS 4", "i DIV 3, i"},
		"keyless":  {"(a INT, p POINT, n INT)", "i % 2, POINT(i, i)"},
	}
	var names []string
	for name, key := range keys {
		v.fillTable(name, key[0], key[1]+", i", rows)
		names = append(names, name)
	}
	clean := v.verify("", "")
	if v.expect(clean); slices.ContainsFunc(clean.GetReplicas(), func(r *wire.ReplicaVerification) bool { return r.GetPassedAt() == 0 }) {
		v.t.Fatalf("a replica has had no pass: %v", clean)
	}
	// The first and the last row are at the open ends of the spans.
	for _, row := range []int{1, 1277, rows} {
		var want []string
		for _, name := range names {
			v.plant("db-1", fmt.Sprintf("UPDATE app.%s SET n = -n WHERE n = %d", name, row))
			want = append(want, "db-1 table `app`.`"+name+"`: other rows")
		}
		v.expect(v.verify("", ""), want...)
		for _, name := range names {
			v.plant("db-1", fmt.Sprintf("UPDATE app.%s SET n = -n WHERE n < 0", name))
		}
		v.expect(v.verify("", ""))
	}
	if got := v.verify(database, "nothing").GetIncomplete(); !strings.Contains(got, "does not exist") {
		v.t.Errorf("a request for a missing table ends with %q", got)
	}
	v.forget(names...)
}

func definitionsAndAccounts(v *verifier) {
	v.script(v.ha.primary, `USE app; CREATE TABLE t (id INT PRIMARY KEY AUTO_INCREMENT, n INT); CREATE TABLE gone (id INT PRIMARY KEY);
		CREATE VIEW w AS SELECT 1; CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 1; CREATE PROCEDURE p() SELECT 1;
		CREATE EVENT e ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01' DO SELECT 1; CREATE USER 'it''s'@'%' IDENTIFIED BY 'secret-1';
		GRANT SELECT (n) ON app.t TO 'it''s'@'%'; BEGIN; INSERT INTO t VALUES (); ROLLBACK;
		SET sql_mode = 'NO_BACKSLASH_ESCAPES'; CREATE PROCEDURE slashed() COMMENT 'a\b' SELECT 1`)
	v.expect(v.verify("", ""))
	for _, statement := range []string{
		"ALTER TABLE app.t ADD KEY (n)", "DROP TABLE app.gone", "CREATE TABLE app.extra (id INT)", "ALTER VIEW app.w AS SELECT 2", "DROP TRIGGER app.g",
		"DROP PROCEDURE app.p", "ALTER EVENT app.e DO SELECT 2", "GRANT DELETE ON app.* TO 'it''s'@'%'", "CREATE DATABASE other",
	} {
		v.plant("db-2", statement)
	}
	// A writer keeps the positions from being equal, so that the primary needs a lock.
	v.fillTable("busy", "(id INT PRIMARY KEY, n INT)", "i, 0", 2)
	stop := v.keepWriting("UPDATE busy SET n = n + 1 WHERE id = 1", "UPDATE busy SET n = n + 1 WHERE id = 2")
	v.expect(v.verify("", ""), "db-2 table `app`.`t`: other definition", "db-2 table `app`.`gone`: missing",
		"db-2 table `app`.`extra`: not on the primary", "db-2 view `app`.`w`: other definition", "db-2 triggers of `app`.`t`: missing",
		"db-2 procedure `app`.`p`: missing", "db-2 event `app`.`e`: other definition", "db-2 account `it's`@`%`: other definition",
		"db-2 database `other`: not on the primary")
	stop()
	v.script(v.ha.primary, "USE app; DROP TABLE IF EXISTS t, gone, extra; DROP VIEW w; DROP PROCEDURE IF EXISTS p; DROP EVENT e; DROP USER 'it''s'@'%'; DROP DATABASE IF EXISTS other")
	v.forget("busy")
}

func smallTablesShareSessions(v *verifier) {
	const count = 100
	var names []string
	script := "USE app;"
	for n := range count {
		names = append(names, fmt.Sprint("small", n))
		script += fmt.Sprintf("CREATE TABLE small%d (id INT PRIMARY KEY); INSERT INTO small%[1]d VALUES (1);", n)
	}
	v.script(v.ha.primary, script)
	v.plant("db-1", "UPDATE app.small50 SET id = 2")
	v.plant("db-2", "DROP TABLE app.small51", "CREATE TABLE app.small51 (id INT PRIMARY KEY)")
	connections := func() int {
		n, err := strconv.Atoi(v.admin("db-1").query("SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Connections'"))
		v.must(err)
		return n
	}
	before := connections()
	v.expect(v.verify("", ""), "db-1 table `app`.`small50`: other rows", "db-2 table `app`.`small51`: other rows")
	if opened := connections() - before; opened > count/2 {
		v.t.Errorf("comparing %d tables took %d connections", count, opened)
	}
	v.forget(names...)
}

func hotRows(v *verifier) {
	v.fillTable("hot", "(id INT PRIMARY KEY AUTO_INCREMENT, n INT)", "i, 0", 3000)
	v.fillTable("heap", "(id INT, n INT)", "i, 0", 50)
	v.fillTable("pair", "(z INT NOT NULL UNIQUE, a INT NOT NULL UNIQUE, n INT)", "i, -i, 0", 50)
	stop := v.keepWriting("UPDATE pair SET n = n + 1 WHERE z = 7", "UPDATE hot SET n = n + 1 WHERE id = 7", "UPDATE hot SET n = 1 - n WHERE id = 1500",
		"INSERT INTO hot (n) VALUES (0)", "UPDATE heap SET n = 1 - n WHERE id = 1", "CREATE TABLE IF NOT EXISTS brief (id INT PRIMARY KEY)", "DROP TABLE IF EXISTS brief")
	verify := func() *wire.VerificationReport {
		r := v.verify("", "")
		// On a slow machine, each attempt may meet the creation or the removal of that table.
		if strings.HasPrefix(r.GetIncomplete(), "table `app`.`brief`: not compared (") {
			r.Incomplete = ""
		}
		return r
	}
	for range 2 {
		v.expect(verify())
	}
	v.plant("db-1", "UPDATE app.hot SET n = 5 WHERE id = 8", "DELETE FROM app.heap WHERE id = 9")
	v.plant("db-2", "INSERT INTO app.hot VALUES (-1, 0)")
	v.expect(verify(), "db-1 table `app`.`hot`: other rows", "db-1 table `app`.`heap`: other rows", "db-2 table `app`.`hot`: other rows")
	v.t.Logf("the longest write took %s", stop())
	v.forget("IF EXISTS hot", "heap", "pair", "brief")
}

// MySQL logs a transaction's time zone only if its first write uses it.
func sessionDependentColumn(v *verifier) {
	v.interval = time.Hour
	defer func() { v.interval = 0 }()
	v.direct(&wire.VerificationOrder{})
	v.script(v.ha.primary, `USE app; CREATE TABLE visit (id INT PRIMARY KEY);
		CREATE TABLE sale (id INT PRIMARY KEY, at TIMESTAMP, d DATE AS (DATE(at)) STORED); SET time_zone = '+09:00';
		BEGIN; INSERT INTO visit VALUES (1); INSERT INTO sale (id, at) VALUES (1, '2027-01-01 05:00:00'); COMMIT`)
	found := v.awaitReport("both replicas differ", func(r *wire.VerificationReport) bool { return len(differences(r)) == 2 })
	v.expect(found, "db-1 table `app`.`sale`: other generated values (`d`)", "db-2 table `app`.`sale`: other generated values (`d`)")
	for _, r := range found.GetReplicas() {
		if !strings.Contains(r.GetObstacle(), "can return") {
			v.t.Errorf("%s would be repaired again and again: %v", r.GetInstance().GetName(), r)
		}
	}
	v.forget("visit", "sale")
}

func wrongCopyIsPromoted(v *verifier) {
	v.fillTable("amounts", "(id INT PRIMARY KEY, n INT)", "i, 100", 10)
	v.plant("db-1", "UPDATE app.amounts SET n = 1 WHERE id = 3")
	v.expect(v.verify(database, "amounts"), "db-1 table `app`.`amounts`: other rows")
	v.awaitReport("db-2 is a witness", func(r *wire.VerificationReport) bool { return r.GetReplicas()[0].GetObstacle() == "" })

	v.closeGently()
	v.promote("db-1", "db-2")
	v.grow("db-0")
	v.direct(&wire.VerificationOrder{})
	want := []string{"db-0 table `app`.`amounts`: other rows", "db-2 table `app`.`amounts`: other rows"}
	v.expect(v.awaitReport("it has taken over", func(*wire.VerificationReport) bool { return true }), want...)
	again := v.verify("", "")
	v.expect(again, want...)
	for _, r := range again.GetReplicas() {
		if !strings.Contains(r.GetObstacle(), "wrong copy") {
			v.t.Errorf("the right data of %s would be replaced: %v", r.GetInstance().GetName(), r)
		}
	}
}

func TestVerificationYieldsToDDLAndResumes(t *testing.T) {
	v := newVerifier(newWorld(t, 2))
	// The server takes seconds to hash these values.
	v.fillTable("heap", "(n INT, b LONGBLOB)", "i, REPEAT('x', 1000000)", 20)
	for range 4 {
		v.connect("db-0").exec("INSERT INTO heap SELECT * FROM heap")
	}
	v.fillTable("tail", "(id INT PRIMARY KEY)", "i", 10)
	v.plant("db-1", "DELETE FROM app.tail WHERE id = 1")
	primary := v.admin("db-0")
	const scanning = "SELECT COALESCE(MAX(ID), 0) FROM information_schema.PROCESSLIST WHERE INFO LIKE 'SELECT%`heap` USE INDEX ()'"
	v.direct(&wire.VerificationOrder{Request: "all"})
	v.eventually("the primary scans the table", func() bool { return primary.query(scanning) != "0" })
	aborted := func() string {
		return primary.query("SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Aborted_clients'")
	}
	before := aborted()
	v.connect("db-0").exec("ALTER TABLE heap ADD m INT, ALGORITHM = INSTANT")
	v.eventually("the scan was ended", func() bool { return aborted() != before })

	// The restarted primary has neither the order nor the progress in memory.
	v.eventually("the progress is stored", func() bool {
		text, _ := os.ReadFile(v.instances["db-0"].setup.Paths.Datadir() + "/keelson-verification.json")
		return strings.Contains(string(text), `"request":"all"`)
	})
	v.instances["db-0"].kill()
	v.instances["db-0"].start()
	v.await("db-0", "it reports", func(*wire.Snapshot) bool { return true })
	v.openAll()
	v.direct(&wire.VerificationOrder{Request: "all"})
	v.expect(v.awaitReport("it has answered", func(r *wire.VerificationReport) bool { return r.GetAnswered() == "all" }), "db-1 table `app`.`tail`: other rows")
}

func TestRestorePrefersBackupsThatAreNotSuspect(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	k := w.volumeTasks()
	awaitArchive := k.archive()
	w.connect("db-0").exec("CREATE TABLE amounts (id INT PRIMARY KEY, n INT, third DECIMAL(20, 10) AS (n / 3) STORED)")
	k.backupFrom("db-0", "good", plan.Physical)
	w.connect("db-0").exec("INSERT INTO amounts (id, n) VALUES (2, 100)")
	w.plant("db-1", "UPDATE app.amounts SET n = 1")
	if donor := k.backupFrom("db-1", "wrong", plan.Physical).Donor; donor != "db-1" {
		t.Errorf("the donor is %q", donor)
	}
	point := awaitArchive()
	w.connect("db-0").exec("INSERT INTO amounts (id, n) VALUES (3, 100)")
	k.base.Suspect = []string{"wrong"}
	k.backupFrom("db-0", "new", plan.Physical)

	k.base.Suspect = nil // another cluster has only the manifests
	for _, c := range []struct {
		target      task.Restore
		base, found string
	}{
		{task.Restore{GTIDSet: &point}, "good", "div_precision_increment"},
		{task.Restore{SnapshotID: "wrong"}, "wrong", "found to differ from the primary"},
	} {
		if got := k.run(k.drill(c.target)); got.Error != "" || got.Restore.SnapshotID != c.base || !strings.Contains(got.Restore.Finding.Message, c.found) {
			t.Errorf("%+v gives %+v (%s), want backup %s and a finding with %q", c.target, got.Restore, got.Error, c.base, c.found)
		}
	}
}
