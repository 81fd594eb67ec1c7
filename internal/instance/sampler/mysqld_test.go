// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	driver "github.com/go-sql-driver/mysql"
	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// rows is the size of the table big.
const rows = 30_000

// fixture is a mysqld with the manager's account, and the users app and other of the database shop.
type fixture struct {
	server  *mysqld.Server
	manager *sql.DB
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func eventually(t *testing.T, what string, done func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); <-time.After(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

func TestWithMysqld(t *testing.T) {
	// The time zone differs from the system's, in which InnoDB reports the start of a transaction.
	server := mysqld.StartBare(t, "--log-bin=binlog", "--default-time-zone=+05:00", "--innodb-lock-wait-timeout=600")
	server.Query(t, fmt.Sprintf(`CREATE USER %[1]s@localhost, app@localhost, other@localhost; GRANT ALL ON *.* TO %[1]s@localhost;
		CREATE DATABASE shop; GRANT ALL ON shop.* TO app@localhost, other@localhost; USE shop;
		CREATE TABLE small (id INT PRIMARY KEY, v INT); INSERT INTO small VALUES (1, 0), (2, 0), (3, 0), (4, 0);
		CREATE TABLE big (id INT PRIMARY KEY, k INT, v INT, KEY k (k)); SET cte_max_recursion_depth = %[2]d;
		INSERT INTO big WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < %[2]d) SELECT n AS id, n AS k, 0 FROM s`,
		naming.AccountManager, rows))
	manager, err := mysql.OpenPool(server.Socket, naming.AccountManager, func() (string, error) { return "", nil }, 2)
	must(t, err)
	t.Cleanup(func() { _ = manager.Close() })
	f := fixture{server: server, manager: manager}
	t.Run("sample", f.sampleMeasuresTheWork)
	t.Run("long queries", f.guardCancelsOnlyListedSelects)
	t.Run("idle transactions", f.guardClosesOnlyBlockers)
	t.Run("lock queue", f.guardEndsOnlyTheRootBlocker)
	t.Run("wait classes", f.waitsAreClassified)
	t.Run("missing indexes", f.onlyMissingIndexesCount)
	t.Run("dropped index", f.droppedIndexIsDetected)
	t.Run("schema", f.schemaIsInspected)
	t.Run("keyless tables", f.keylessTablesAreNamedWithinAWindow)
}

// client is one session of an application.
type client struct {
	*sql.Conn

	id int64
}

// client connects a user. A statement with arguments is prepared on the server.
func (f fixture) client(t *testing.T, user string, setup ...string) client {
	t.Helper()
	db, err := sql.Open("mysql", user+"@unix("+f.server.Socket+")/shop")
	must(t, err)
	conn, err := db.Conn(t.Context())
	must(t, err)
	c := client{Conn: conn}
	must(t, conn.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&c.id))
	t.Cleanup(func() { _, _ = conn.Close(), db.Close() })
	for _, statement := range setup {
		_, err := conn.ExecContext(t.Context(), statement)
		must(t, err)
	}
	return c
}

// block starts a statement in a new session, and returns when it waits for a lock or sleeps.
func (f fixture) block(t *testing.T, user, statement string, args ...any) (id int64, result <-chan error) {
	t.Helper()
	c, done := f.client(t, user), make(chan error, 1)
	go func() {
		_, err := c.ExecContext(t.Context(), statement, args...)
		done <- err
	}()
	eventually(t, statement+" waits", func() bool {
		if len(done) > 0 {
			t.Fatalf("%s ended with %v", statement, <-done)
		}
		var waits bool
		must(t, f.manager.QueryRowContext(t.Context(), `SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_ID = ?
			AND (PROCESSLIST_STATE RLIKE 'metadata lock|User sleep' OR THREAD_ID IN (SELECT REQUESTING_THREAD_ID FROM performance_schema.data_lock_waits))`,
			c.id).Scan(&waits))
		return waits
	})
	return c.id, done
}

// guard runs the guard until done, and returns the last report.
func (f fixture) guard(t *testing.T, g signals.Guard, done func(signals.Report) bool) (report signals.Report) {
	t.Helper()
	s, settings := loadedStore(), signals.Settings{Window: time.Hour, Guard: g}
	conn, err := connect(t.Context(), f.manager, time.Minute)
	must(t, err)
	defer func() { _ = conn.Close() }()
	s.exchange(settings, time.Now())
	eventually(t, "the guard has reported", func() bool {
		must(t, runGuard(t.Context(), conn, s, logr.Discard()))
		report, _ = s.exchange(settings, time.Now())
		<-time.After(150 * time.Millisecond) // InnoDB refreshes INNODB_TRX only if it was not read for 100 ms
		return done(report)
	})
	// Whatever else the guard would kill, it kills now.
	must(t, runGuard(t.Context(), conn, s, logr.Discard()))
	s.update(func(h *history) {
		if extra := h.Guard.Verifying(); len(extra) > 0 {
			t.Errorf("the guard also killed %v", extra)
		}
	})
	return report
}

func killed(r signals.Report) (connections []int64) {
	for _, k := range r.Kills {
		if k.Gone {
			connections = append(connections, k.Connection)
		}
	}
	return slices.Sorted(slices.Values(connections))
}

func (f fixture) guardCancelsOnlyListedSelects(t *testing.T) {
	const slow = "SELECT v FROM small WHERE id + SLEEP(600) = 0"
	f.client(t, "other", "CREATE PROCEDURE p(n INT) "+slow, "CREATE TABLE slow (v INT)")
	spared := map[int64]<-chan error{}
	spare := func(id int64, result <-chan error) { spared[id] = result }
	spare(f.block(t, "other", slow))
	spare(f.block(t, "app", "INSERT INTO slow SELECT SLEEP(600)"))
	spare(f.block(t, "app", "INSERT INTO slow SELECT SLEEP(?)", 600))
	spare(f.block(t, "app", "CALL p(1)"))
	spare(f.block(t, "app", "CALL p(?)", 1))
	plain, plainResult := f.block(t, "app", slow+" AND 'secret' <> ''")
	prepared, preparedResult := f.block(t, "app", "/* c */ "+slow+" AND ? <> ''", "secret")

	g := signals.Guard{Users: []string{"app"}, MaxQueryTime: time.Second}
	if r := f.guard(t, g, func(r signals.Report) bool { return len(r.Offenders) > 0 }); len(r.Kills) > 0 || r.Offenders[0].Connection != plain {
		t.Errorf("without permission, the guard reported %+v", r)
	}
	g.Enforce = true
	r := f.guard(t, g, func(r signals.Report) bool { return len(r.Kills) >= 2 })
	if diff := cmp.Diff([]int64{plain, prepared}, killed(r)); diff != "" {
		t.Fatalf("killed (-want +got):\n%s", diff)
	}
	for _, k := range r.Kills {
		if strings.Contains(k.Text, "secret") || !strings.Contains(k.Text, "FROM small") {
			t.Errorf("the kill has the text %q", k.Text)
		}
	}
	for _, result := range []<-chan error{plainResult, preparedResult} {
		const interrupted = 1317
		if err := <-result; !errors.Is(err, &driver.MySQLError{Number: interrupted}) {
			t.Errorf("a long query ended with %v", err)
		}
	}
	for id, result := range spared {
		if len(result) > 0 {
			t.Errorf("connection %d was interrupted", id)
		}
		f.server.Query(t, fmt.Sprint("KILL QUERY ", id))
		<-result
	}
}

func (f fixture) guardClosesOnlyBlockers(t *testing.T) {
	f.server.Query(t, "CREATE TABLE shop.altered (id INT PRIMARY KEY)")
	spared := []client{
		f.client(t, "app", "BEGIN", "UPDATE small SET v = 9 WHERE id = 2"), // blocks no one
		f.client(t, "other", "BEGIN", "UPDATE small SET v = 9 WHERE id = 3"),
		f.client(t, "app", "BEGIN", "UPDATE big SET v = 9 WHERE id <= 10001"),
	}
	_, behindOther := f.block(t, "app", "UPDATE small SET v = 8 WHERE id = 3")
	_, behindLarge := f.block(t, "app", "UPDATE big SET v = 8 WHERE id = 1")
	inserter := f.client(t, "app", "BEGIN", "INSERT INTO small VALUES (5, 0)") // an implicit lock
	_, behindInserter := f.block(t, "app", "INSERT INTO small VALUES (5, 1)")
	reader := f.client(t, "app", "BEGIN", "SELECT * FROM altered")
	_, behindReader := f.block(t, "other", "DROP TABLE altered")

	g := signals.Guard{Enforce: true, Users: []string{"app"}, MaxIdleInTransaction: time.Second}
	r := f.guard(t, g, func(r signals.Report) bool { return len(r.Kills) >= 2 })
	if diff := cmp.Diff([]int64{inserter.id, reader.id}, killed(r)); diff != "" {
		t.Fatalf("killed (-want +got):\n%s", diff)
	}
	if len(r.Offenders) != 1 || r.Offenders[0].Connection != spared[2].id {
		t.Errorf("got the offenders %+v, want the large transaction", r.Offenders)
	}
	must(t, errors.Join(<-behindInserter, <-behindReader))
	for _, c := range spared {
		_, err := c.ExecContext(t.Context(), "ROLLBACK")
		must(t, err)
	}
	must(t, errors.Join(<-behindOther, <-behindLarge))
}

func (f fixture) sampleMeasuresTheWork(t *testing.T) {
	c := f.client(t, "app")
	s := &sampler{store: loadedStore()}
	pass := func(startID string) []signals.Sample {
		snapshot := &wire.Snapshot{State: wire.State_STATE_RUNNING, Server: &wire.Server{StartId: startID, Open: true}}
		must(t, s.pass(t.Context(), f.manager, snapshot, logr.Discard()))
		return s.store.history.samples
	}
	pass("a")
	conn, err := connect(t.Context(), f.manager, time.Minute)
	must(t, err)
	defer func() { _ = conn.Close() }()
	var before, after signals.Sample
	must(t, readStatus(t.Context(), conn, &before))
	for range 5 {
		_, err := c.ExecContext(t.Context(), "UPDATE small SET v = v + 1 WHERE id = 4")
		must(t, err)
	}
	eventually(t, "a background thread of InnoDB has published the redo log position", func() bool {
		must(t, readStatus(t.Context(), conn, &after))
		return after.RedoBytes > before.RedoBytes
	})
	f.client(t, "other", "BEGIN", "SELECT * FROM small")
	got := pass("a")[0]
	if !got.Primary || got.Statements < 5 || got.Statements > 15 || got.Commits != 5 || got.PoolBytes != 64<<20 ||
		got.PoolBytes%(got.PoolChunkBytes*got.PoolInstances) != 0 || got.OldestTransaction > time.Hour ||
		min(got.Load(), got.CommitSeconds, got.FreeRatio(), float64(min(got.PoolReads, got.RedoBytes, got.RedoCapacity))) <= 0 {
		t.Errorf("implausible sample: %+v", got)
	}
	if n := len(pass("b")); n != 1 {
		t.Errorf("there are %d samples: one covers a restart of mysqld", n)
	}
}

// So that the result does not depend on the machine or its load, the time between samples is scaled to about one table
// scan, and the latencies with the index are capped.
func (f fixture) droppedIndexIsDetected(t *testing.T) {
	c := f.client(t, "app")
	prepared, err := c.PrepareContext(t.Context(), "SELECT id, v FROM big WHERE k = ?")
	must(t, err)
	defer func() { _ = prepared.Close() }()
	conn, err := connect(t.Context(), f.manager, time.Minute)
	must(t, err)
	defer func() { _ = conn.Close() }()
	work, now := statements.NewReader(), time.Now()
	previous, err := read(t.Context(), conn, work, "")
	must(t, err)
	h := history{Window: 50 * time.Millisecond}
	step := func(calls int, maxLatency time.Duration) signals.Report {
		for i := range calls {
			_, preparedErr := prepared.ExecContext(t.Context(), 4711+i)
			_, plainErr := c.ExecContext(t.Context(), fmt.Sprintf("SELECT v FROM big WHERE k = %d", 4711+i))
			must(t, errors.Join(preparedErr, plainErr))
		}
		current, err := read(t.Context(), conn, work, "")
		must(t, err)
		sample, usage, _ := current.since(previous)
		for i, u := range usage {
			usage[i].Seconds = min(u.Seconds, maxLatency.Seconds()*float64(u.Calls))
		}
		sample.Duration = h.Window / signals.SamplesPerWindow
		now = now.Add(sample.Duration)
		previous, sample.Time = current, now
		h.add(sample, usage)
		return h.report(now)
	}
	var r signals.Report
	for range 65 {
		r = step(2, 200*time.Microsecond)
	}
	if !r.Learned || len(r.Costly) > 0 {
		t.Fatalf("with the index: learned %t, costly %+v", r.Learned, r.Costly)
	}
	f.server.Query(t, "ALTER TABLE shop.big DROP INDEX k")
	for range 22 {
		r = step(1, time.Hour)
	}
	if len(r.Anomalies) != 2 || len(r.Costly) != 2 {
		t.Fatalf("got the anomalies %+v and the costly queries %+v, want two each", r.Anomalies, r.Costly)
	}
	for _, a := range r.Anomalies {
		if a.Schema != "shop" || !strings.Contains(a.Text, "big") || strings.Contains(a.Text, "4711") {
			t.Errorf("wrong query: %+v", a)
		}
	}
}

func (f fixture) schemaIsInspected(t *testing.T) {
	f.server.Query(t, "CREATE DATABASE `a.b`; USE `a.b`;"+
		"CREATE TABLE `t``1` (id TINYINT AUTO_INCREMENT PRIMARY KEY, a INT, b INT, c INT, d INT, e INT, body TEXT,"+
		" KEY a (a), KEY ab (a, id, b), UNIQUE b (b), KEY used (c), KEY unused (d), KEY hidden (d) INVISIBLE, KEY e (e), FULLTEXT (body)) AUTO_INCREMENT = 100;"+
		"CREATE TABLE child (id INT UNSIGNED AUTO_INCREMENT PRIMARY KEY, Parent TINYINT, FOREIGN KEY (parent) REFERENCES `t``1` (id)) AUTO_INCREMENT = 2000000000;"+
		"SELECT a FROM `t``1` FORCE INDEX (used) WHERE c = 1; SELECT e FROM `t``1` FORCE INDEX (e) WHERE e = 1")
	// WHERE tenant_id = ? ORDER BY id needs the index tenant.
	f.server.Query(t, "CREATE TABLE shop.orders (id INT PRIMARY KEY, tenant_id INT, created DATETIME, KEY tenant (tenant_id), KEY tenant_date (tenant_id, created))")
	f.server.Query(t, "CREATE TABLE shop.visits (at TIMESTAMP, day DATE AS (DATE(at)) STORED, utc DATETIME AS (CAST(at AT TIME ZONE '+00:00' AS DATETIME)) STORED)")
	in, now := &inspector{}, time.Now()
	want := &signals.Schema{
		Zoned:          [][]string{{"shop", "visits", "day"}},
		KnowsKeys:      true,
		Redundant:      []signals.Index{{Schema: "a.b", Table: "t`1", Name: "a", CoveredBy: "ab"}},
		AutoIncrements: []signals.AutoIncrement{{Schema: "a.b", Table: "t`1", Column: "id", Type: "tinyint", Percent: 78}},
	}
	check := func(at time.Time) {
		t.Helper()
		conn, err := connect(t.Context(), f.manager, time.Minute)
		must(t, err)
		defer func() { _ = conn.Close() }()
		got, err := in.inspect(t.Context(), conn, at)
		must(t, err)
		got.Unused = slices.DeleteFunc(got.Unused, func(x signals.Index) bool { return x.Schema == "shop" })
		if diff := cmp.Diff(fmt.Sprintf("%+v", want), fmt.Sprintf("%+v", got)); diff != "" {
			t.Errorf("findings (-want +got):\n%s", diff)
		}
	}
	check(now)
	want.Unused = []signals.Index{{Schema: "a.b", Table: "t`1", Name: "unused"}}
	check(now.Add(31 * 24 * time.Hour))
}
