// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr/testr"
	driver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// env is a server with the restored point, and a primary that is written to with the loader's own privileges.
type env struct {
	source, target *mysqld.Server
	// throttle is called before each batch.
	throttle func()
}

// startServer starts a server that has the time zones, the loader's account and the definer of the test data.
func startServer(t *testing.T, initFlag string, flags ...string) *mysqld.Server {
	t.Helper()
	dir, err := os.MkdirTemp("", "kun") //nolint:usetesting // the path of a socket may have at most 107 characters
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "s")
	common := []string{"--no-defaults", "--datadir=" + filepath.Join(dir, "data"), initFlag, "--innodb-flush-log-at-trx-commit=0"}
	mysqld.Initialize(t, append(common, "--initialize-insecure", "--skip-log-bin")...)
	s := mysqld.Start(t, socket, append(append(common, "--socket="+socket, "--skip-networking", "--mysqlx=OFF", "--sync-binlog=0",
		"--innodb-buffer-pool-size=64M", "--log-bin-trust-function-creators=ON", "--event-scheduler=OFF",
		"--gtid-mode=ON", "--enforce-gtid-consistency=ON"), flags...)...)
	zones, err := timezone.Statements()
	must(t, err)
	s.Query(t, strings.Join(append(zones, mysql.LoaderStatements(naming.AccountLoader, "secret")...), ";\n")+`;
		ALTER USER 'keelson-loader' REQUIRE NONE; CREATE USER clerk; GRANT ALL ON shop.* TO clerk`)
	if v := mysqld.Version(t); v.Major == 8 && v.Minor == 0 {
		s.Query(t, "GRANT SET_USER_ID ON *.* TO 'keelson-loader'")
	}
	return s
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, s *mysqld.Server, user, password string) *sql.DB {
	t.Helper()
	return openTarget(t, s, user, password).DB
}

func openTarget(t *testing.T, s *mysqld.Server, user, password string) tables.Target {
	t.Helper()
	config := driver.NewConfig()
	config.Net, config.Addr, config.User, config.Passwd = "unix", s.Socket, user, password
	db, err := tables.OpenTarget(config)
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func runFile(t *testing.T, s *mysqld.Server, name string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", name))
	must(t, err)
	s.Query(t, string(text))
}

func (e *env) attempt(t *testing.T, number int, objects ...task.Object) Restore {
	t.Helper()
	return Restore{
		Task:   task.Tables{Prefix: naming.StagingPrefix(t.Name()), Attempt: number, Objects: objects},
		Report: &task.Reporter{}, Log: testr.New(t),
		Accept: func(_ context.Context, limits []tables.Limit) error { return fmt.Errorf("not accepted: %v", limits) },
		Connect: func(context.Context) (*Primary, error) {
			db, root := openTarget(t, e.target, naming.AccountLoader, "secret"), open(t, e.target, "root", "")
			return &Primary{
				Target: db, Name: "db-0", Close: func() { _, _ = db.Close(), root.Close() },
				Recoveries: func(ctx context.Context) map[string]string { return recoveries(ctx, map[string]*sql.DB{"db-0": root}) },
				UsedBytes:  func(ctx context.Context) (int64, error) { return usedBytes(ctx, root) },
				Watch:      func(ctx context.Context) error { <-ctx.Done(); return nil },
				Throttle: func(context.Context) {
					if e.throttle != nil {
						e.throttle()
					}
				},
			}, nil
		},
	}
}

// run does what the Job of an attempt does.
func (e *env) run(t *testing.T, r Restore) (task.TablesResult, error) {
	t.Helper()
	err := r.Check(t.Context())
	if err == nil {
		err = r.Run(t.Context(), open(t, e.source, "root", ""))
	}
	return *r.Report.Status().Tables, err
}

// cleanUp does what the cleanup Job does, and returns whether it found the tables published.
func (e *env) cleanUp(t *testing.T) bool {
	t.Helper()
	r := e.attempt(t, 0)
	must(t, r.Cleanup(t.Context()))
	e.expect(t, `SHOW DATABASES LIKE '\_keelson%'`, "")
	return r.Report.Status().Tables != nil && r.Report.Status().Tables.Published
}

func (e *env) restore(t *testing.T, objects ...task.Object) task.TablesResult {
	t.Helper()
	result, err := e.run(t, e.attempt(t, 1, objects...))
	must(t, err)
	if !e.cleanUp(t) {
		t.Error("the cleanup did not find the tables published")
	}
	return result
}

// refused checks that a restore fails for good before it has written anything.
func (e *env) refused(t *testing.T, r Restore, message string) {
	t.Helper()
	before := e.query(t, e.target, "SELECT @@gtid_executed")
	result, err := e.run(t, r)
	if !task.IsPermanent(err) || !strings.Contains(err.Error(), message) || !result.Untouched {
		t.Errorf("got %v and %+v; want a permanent error with %q", err, result, message)
	}
	e.expect(t, "SELECT @@gtid_executed", before)
}

// query is independent of the server's defaults, which differ between the two servers.
func (*env) query(t *testing.T, s *mysqld.Server, query string) string {
	t.Helper()
	return s.Query(t, "SET NAMES utf8mb4, sql_mode = '', time_zone = '+00:00', sql_select_limit = 100000, max_execution_time = 0, "+
		"autocommit = 1, sql_big_selects = 1, sql_quote_show_create = 1, show_gipk_in_create_table_and_information_schema = 1;\n"+query)
}

func (e *env) expect(t *testing.T, query, want string) {
	t.Helper()
	if got := e.query(t, e.target, query); got != want {
		t.Errorf("%s:\n%.2000s\nwant:\n%.2000s", query, got, want)
	}
}

func (e *env) expectSame(t *testing.T, query string) {
	t.Helper()
	e.expect(t, query, e.query(t, e.source, query))
}
