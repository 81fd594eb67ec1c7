// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"database/sql"
	"fmt"
	"strings"
	"testing"

	_ "github.com/go-sql-driver/mysql" // the driver of the test's connections

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func connect(t *testing.T, s *mysqld.Server, user, database string) *sql.DB {
	t.Helper()
	db, err := sql.Open("mysql", fmt.Sprintf("%s@unix(%s)/%s", user, s.Socket, database))
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func execute(t *testing.T, db *sql.DB, statements ...string) {
	t.Helper()
	for _, statement := range statements {
		if _, err := db.ExecContext(t.Context(), statement); err != nil {
			t.Fatal(err)
		}
	}
}

// readWithRetry repeats a read that exceeded its time limit, which happens on an overloaded machine.
func readWithRetry(t *testing.T, reader *Reader, db *sql.DB) (reading Reading, err error) {
	t.Helper()
	for range 10 {
		if reading, err = reader.Read(t.Context(), db); err == nil || !strings.Contains(err.Error(), "Error 3024") {
			break
		}
	}
	return reading, err
}

func TestReaderCountsEachClientStatementOnce(t *testing.T) {
	s := mysqld.StartBare(t)
	s.Query(t, `CREATE DATABASE app; CREATE USER app, keelson; GRANT ALL ON app.* TO app; GRANT ALL ON *.* TO keelson;
		CREATE TABLE app.t (id INT PRIMARY KEY, note TEXT); INSERT INTO app.t VALUES (1, 'a'), (2, 'b'), (3, 'c');
		CREATE PROCEDURE app.p() SELECT MAX(note) FROM app.t`)
	own, app, reader := connect(t, s, "keelson", ""), connect(t, s, "app", "app"), NewReader()
	read := func(t *testing.T) Reading {
		t.Helper()
		// mysqld counts a statement after it has sent the reply, and before it reads the session's next command.
		if err := app.PingContext(t.Context()); err != nil {
			t.Fatal(err)
		}
		reading, err := readWithRetry(t, reader, own)
		if err != nil {
			t.Fatal(err)
		}
		return reading
	}
	// only returns the one query that work runs, after comparing it with the totals.
	only := func(t *testing.T, calls uint64, work func()) Query {
		t.Helper()
		before := read(t)
		work()
		got := read(t).Since(before)
		if got.Total.Calls != calls || got.Latency.Count() != calls || len(got.Queries) != 1 {
			t.Fatalf("got %+v, want %d calls of one query", got, calls)
		}
		var q Query
		for _, q = range got.Queries {
			if q.Calls != calls || q.Seconds <= 0 || len(q.Digest) != 16 || strings.Contains(q.Text, "secret") || strings.Contains(q.Text, "4711") {
				t.Errorf("got %+v, want %d calls and no literal", q, calls)
			}
		}
		return q
	}

	t.Run("prepared statement", func(t *testing.T) {
		statement, err := app.PrepareContext(t.Context(), "SELECT id FROM t WHERE note NOT IN (?, 'secret') AND id + 0 < 4711 /* secret */")
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = statement.Close() }()
		for range 2 { // the second round must not count the first again
			q := only(t, 50, func() {
				for range 50 {
					if _, err := statement.ExecContext(t.Context(), "a secret"); err != nil {
						t.Fatal(err)
					}
				}
			})
			if !strings.HasPrefix(q.Text, "SELECT ") || q.Schema != "app" || q.RowsExamined != 150 || q.RowsSent != 150 {
				t.Errorf("got %+v, want a SELECT of 150 rows in app", q)
			}
		}
	})
	t.Run("EXECUTE in SQL", func(t *testing.T) {
		execute(t, app, `PREPARE q FROM 'SELECT ''secret'' FROM t'`)
		only(t, 2, func() { execute(t, app, "EXECUTE q", "EXECUTE q") })
	})
	t.Run("stored procedure", func(t *testing.T) { only(t, 1, func() { execute(t, app, "CALL p()") }) })
	t.Run("error", func(t *testing.T) {
		q := only(t, 1, func() { _, _ = app.ExecContext(t.Context(), "INSERT INTO t VALUES (1, 'secret')") })
		if q.Errors != 1 {
			t.Errorf("got %+v, want one error", q)
		}
	})
	t.Run("beside the manager and after TRUNCATE", func(t *testing.T) {
		for range 2 {
			only(t, 2, func() {
				execute(t, own, "TRUNCATE performance_schema.events_statements_summary_by_digest", "SHOW GLOBAL STATUS", "SELECT @@GLOBAL.gtid_executed")
				execute(t, app, "SELECT 'secret' FROM t", "SELECT 4711 FROM t")
			})
		}
	})
	t.Run("a running statement is load", func(t *testing.T) {
		execute(t, own, "DO GET_LOCK('l', 0)")
		before, done := read(t), make(chan error)
		go func() {
			_, err := app.ExecContext(t.Context(), "DO GET_LOCK('l', 120)")
			done <- err
		}()
		for {
			now, err := readWithRetry(t, reader, own)
			got := now.Since(before).Total
			if err != nil || got.Calls != 0 {
				t.Fatalf("the statement was not seen running: %+v, %v", got, err)
			}
			if got.Seconds > 0.05 {
				break
			}
		}
		execute(t, own, "DO RELEASE_LOCK('l')")
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}
