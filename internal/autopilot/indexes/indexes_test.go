// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/backup/undo"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const secret = "4111-1111"

type world struct{ *legacy.Server }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startWorld(t *testing.T) world {
	t.Helper()
	return world{legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t)})}
}

// series returns a FROM clause with the numbers i from 1 to n.
func series(n int) string {
	return fmt.Sprintf(" FROM JSON_TABLE(CONCAT('[', REPEAT('0,', %d), '0]'), '$[*]' COLUMNS (i FOR ORDINALITY)) s;", n-1)
}

func (w world) reset(t *testing.T) {
	t.Helper()
	w.Exec(t, `DROP DATABASE IF EXISTS shop; CREATE DATABASE shop; USE shop; SET sql_mode = '';
		CREATE TABLE t (id INT PRIMARY KEY, a INT, b INT, card TEXT, paid DATE DEFAULT '0000-00-00');
		INSERT INTO t (id, a, b, card) SELECT i, i % 2, i, i`+series(4000)+`TRUNCATE performance_schema.events_statements_summary_by_digest`)
}

func (w world) run(t *testing.T, queries string) {
	t.Helper()
	// The server counts a statement only after it has answered.
	w.Exec(t, "USE shop;"+strings.Repeat(queries+";", minCalls)+"DO 1")
}

func (w world) instances() map[string]*sql.DB { return map[string]*sql.DB{"db-0": w.DB} }

func (w world) asCopy() Copy { return Copy{Admin: w.DB, Socket: w.Socket, Progress: func() {}} }

func (w world) prove(t *testing.T, drops ...string) *task.IndexesResult {
	t.Helper()
	workload, err := ReadWorkload(t.Context(), w.instances())
	must(t, err)
	result, err := w.asCopy().Prove(t.Context(), task.Indexes{Databases: []string{"shop"}, Drops: drops}, workload)
	must(t, err)
	if strings.Contains(fmt.Sprint(*result), secret) {
		t.Errorf("the result has a literal: %+v", result)
	}
	return result
}

func TestOnServer(t *testing.T) {
	w := startWorld(t)
	t.Run("advice", w.testAdvice)
	t.Run("samples", w.testSamples)
	t.Run("drops", w.testDrops)
	t.Run("foreign keys", w.testForeignKeys)
	t.Run("creation", w.testCreation)
	t.Run("creation beside an older snapshot", w.testOlderSnapshot)
	t.Run("creation on a busy table", w.testBusyTable)
	t.Run("ANSI_QUOTES", w.testANSIQuotes)
	t.Run("creation behind a transaction", w.testBlockedCreation)
}

func (w world) testAdvice(t *testing.T) {
	const odd = "`é``; DROP TABLE t; -- '?`"
	for name, c := range map[string]struct{ setup, queries, want string }{
		"text":                      {"", "SELECT id FROM t WHERE card = '" + secret + "'", "t[card]"},
		"sort order":                {"", "SELECT * FROM t WHERE a = 1 ORDER BY b DESC LIMIT 50", "t[a b]"},
		"range":                     {"", "SELECT * FROM t x WHERE 5 > b", "t[b]"},
		"update":                    {"", "UPDATE t SET a = 7 WHERE b = 5", "t[b]"},
		"delete":                    {"", "DELETE FROM t WHERE b IN (5, 6)", "t[b]"},
		"join":                      {"", "SELECT * FROM t x JOIN t y ON y.b = x.a WHERE x.id < 5", "t[b]"},
		"view":                      {"CREATE VIEW v AS SELECT b AS n FROM t", "SELECT * FROM v WHERE n = 1", "t[b]"},
		"one index for two queries": {"", "SELECT * FROM t WHERE b = 1; SELECT a FROM t WHERE b < 3", "t[b]"},
		"no index helps":            {"", "SELECT id FROM t WHERE card LIKE '%x'", ""},
		"invisible index":           {"CREATE INDEX veto ON t (b) INVISIBLE", "SELECT * FROM t WHERE b = 1", ""},
		"other database":            {"CREATE DATABASE other; RENAME TABLE t TO other.t", "SELECT * FROM other.t WHERE b = 1", ""},
		"names": {
			"ALTER TABLE t RENAME COLUMN b TO " + odd + ", RENAME TO " + odd, "SELECT * FROM " + odd + " WHERE " + odd + " = 1",
			"é`; DROP TABLE t; -- '?[é`; DROP TABLE t; -- '?]",
		},
	} {
		w.reset(t)
		w.Exec(t, "USE shop; SET sql_mode = '';"+c.setup)
		w.run(t, c.queries)
		result := w.prove(t)
		var got []string
		for _, x := range result.Proven {
			if got = append(got, fmt.Sprint(x.Table, x.Columns)); x.RowsBefore < 3990 || x.RowsAfter > 60 || x.Bytes == 0 {
				t.Errorf("%s: measured %+v", name, x)
			}
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: got %+v, want %q", name, result, c.want)
		}
	}
}

func (w world) testSamples(t *testing.T) {
	w.reset(t)
	w.run(t, "UPDATE t SET a = a + 1 WHERE b = 2; SELECT id FROM t WHERE card = '"+strings.Repeat(secret, 200)+"'")
	if got := w.prove(t).Message; !strings.Contains(got, "without a usable sample: 1") {
		t.Errorf("a truncated sample gives %q", got)
	}
	if got := w.Value(t, "SELECT a FROM shop.t WHERE id = 2"); got != strconv.Itoa(minCalls) {
		t.Errorf("the sample was committed: a is %s", got)
	}
}

func (w world) testDrops(t *testing.T) {
	w.reset(t)
	w.Exec(t, "SET sql_mode = ''; ALTER TABLE shop.t ADD INDEX b1 (b), ADD INDEX b2 (b), ADD INDEX hinted (a)")
	w.run(t, "SELECT * FROM t WHERE b = 1; SELECT * FROM t FORCE INDEX (hinted) WHERE a = 5")
	var needed []bool
	for _, d := range w.prove(t, "`shop`.`t`.`b1`", "`shop`.`t`.`b2`", "`shop`.`t`.`hinted`").Drops {
		needed = append(needed, d.NeededBy != "")
	}
	if !slices.Equal(needed, []bool{false, true, true}) {
		t.Errorf("needed: %v", needed)
	}
}

func (w world) testForeignKeys(t *testing.T) {
	w.reset(t)
	w.Exec(t, "USE shop; SET sql_mode = ''; UPDATE t SET a = a + 1; ALTER TABLE t ADD FOREIGN KEY (a) REFERENCES t (id)")
	w.run(t, "SELECT * FROM t WHERE a = 1 ORDER BY b LIMIT 50")
	if got := w.prove(t).Proven; len(got) != 1 || !strings.Contains(got[0].Obstacle, "foreign key") {
		t.Errorf("got %+v", got)
	}
}

// creation returns that of a proven index on b. Time passes by calls of clients, which learns whether the index exists.
func (w world) creation(t *testing.T, clients func(created bool) error) Creation {
	t.Helper()
	w.reset(t)
	w.run(t, "SELECT card FROM t WHERE b < 5")
	x := w.prove(t).Proven[0]
	w.Exec(t, "SET sql_mode = '';"+x.Drop())
	config := driver.NewConfig()
	config.User, config.Net, config.Addr = "root", "unix", w.Socket
	loader, err := tables.Open(config)
	must(t, err)
	t.Cleanup(func() { _ = loader.Close() })
	primary := &undo.Primary{DB: loader, Close: func() {}}
	step := func() error { return clients(w.visibility(t) != "") }
	return Creation{
		Create: &x, MaxBuildTime: time.Minute, RoomBytes: 1 << 30, Instances: w.instances(),
		Building: func() {},
		Connect:  func(context.Context) (*undo.Primary, error) { return primary, nil },
		Wait: func(_ context.Context, d time.Duration) error {
			err := step()
			<-time.After(d / 8) // InnoDB renews its list of transactions only if it is not read for 100 ms
			return err
		},
	}
}

func (w world) visibility(t *testing.T) string {
	t.Helper()
	return w.Value(t, "SELECT MAX(IS_VISIBLE) FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = 'shop' AND INDEX_NAME <> 'PRIMARY'")
}

func (w world) testCreation(t *testing.T) {
	const few, all, other = "SELECT card FROM t WHERE b < 5", "SELECT card FROM t WHERE b < 5000", ";SELECT a FROM t WHERE id < 5"
	for name, c := range map[string]struct{ before, after, want, visible string }{
		"helps":                  {few, few, task.IndexKept, "YES"},
		"does not help":          {all, all, task.IndexReverted, "NO"},
		"another query is worse": {few + other, few + other + "000", task.IndexReverted, "NO"},
		"interrupted":            {few, "", "was dropped", ""},
		"the query has stopped":  {few, "DO 1", task.IndexInconclusive, "YES"},
		"the query does not run": {"DO 1", few, "not created", ""},
	} {
		result, err := w.creation(t, func(created bool) error {
			queries := map[bool]string{false: c.before, true: c.after}[created]
			if queries == "" {
				return context.Canceled
			}
			w.run(t, queries)
			return nil
		}).Run(t.Context())
		if got := w.visibility(t); !strings.Contains(fmt.Sprint(result, err), c.want) || got != c.visible {
			t.Errorf("%s: got %v, %v; visible: %q", name, result, err, got)
		}
	}
}

func (w world) testBlockedCreation(t *testing.T) {
	c := w.creation(t, func(bool) error { w.run(t, "SELECT card FROM t WHERE b < 5"); return nil })
	tx, err := w.DB.BeginTx(t.Context(), nil)
	must(t, err)
	must(t, execAll(t.Context(), tx, "SELECT * FROM shop.t LIMIT 1"))
	full := c
	full.RoomBytes = c.Create.Bytes
	for want, c := range map[string]Creation{"long transaction": c, "too little room": full} {
		if _, err := c.Run(t.Context()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	conn, err := w.DB.Conn(t.Context())
	must(t, err)
	defer func() { _ = conn.Close() }()
	must(t, execAll(t.Context(), conn, "SET sql_mode = ''"))
	if err := execWithin(t.Context(), w.DB, conn, c.Create.Create(), time.Second); mysql.ErrorNumber(err) != errInterrupted {
		t.Errorf("a statement that exceeds its time ends with %v", err)
	}
	if must(t, tx.Commit()); w.visibility(t) != "" {
		t.Error("the index exists")
	}
}

// An open handler holds the table's lock without a transaction that the creation could wait for.
func (w world) testBusyTable(t *testing.T) {
	conn, err := w.DB.Conn(t.Context())
	must(t, err)
	defer func() { _ = conn.Close() }()
	held, rounds := false, 0
	c := w.creation(t, func(created bool) error {
		w.run(t, "SELECT card FROM t WHERE b < 5")
		if !held && (rounds == 0 || rounds == 1 && created) {
			held = true
			return execAll(t.Context(), conn, "USE shop", "HANDLER t OPEN AS busy")
		}
		return nil
	})
	wait := c.Wait
	c.Wait = func(ctx context.Context, d time.Duration) error {
		if d != roundPause {
			return wait(ctx, d)
		}
		held, rounds = false, rounds+1
		return execAll(ctx, conn, "HANDLER busy CLOSE")
	}
	if result, err := c.Run(t.Context()); err != nil || result.Outcome != task.IndexKept || rounds != 2 {
		t.Errorf("got %+v, %v after %d more rounds, want one for the build and one to make it visible", result, err, rounds)
	}
}

func (w world) testOlderSnapshot(t *testing.T) {
	tx, err := w.DB.BeginTx(t.Context(), nil)
	must(t, err)
	waits := 0
	c := w.creation(t, func(created bool) error {
		w.run(t, "SELECT card FROM t WHERE b < 5")
		if waits++; !created {
			waits = 0
			return execAll(t.Context(), tx, "START TRANSACTION WITH CONSISTENT SNAPSHOT")
		} else if waits == 2 {
			return errors.Join(execAll(t.Context(), tx, "SELECT card FROM shop.t WHERE b = 1"), tx.Commit())
		}
		return nil
	})
	if result, err := c.Run(t.Context()); err != nil || result.Outcome != task.IndexKept || waits < 2 {
		t.Errorf("got %+v, %v after %d waits", result, err, waits)
	}
}

func (w world) testANSIQuotes(t *testing.T) {
	w.reset(t)
	w.Exec(t, "SET GLOBAL sql_mode = 'ANSI'")
	defer w.Exec(t, "SET GLOBAL sql_mode = DEFAULT")
	w.run(t, `SELECT id FROM t WHERE "b" = 5`)
	if got := w.prove(t); len(got.Proven) != 1 {
		t.Errorf("got %+v", got)
	}
}
