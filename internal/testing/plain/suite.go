// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// EnvSuite names the directory of MySQL's test suite.
const EnvSuite = "KEELSON_MYSQL_SUITE"

// Suite runs files of MySQL's test suite with mysqltest.
type Suite struct {
	dir string
	// work holds the rewritten scripts. mysqltest sees no others.
	work string
}

// OpenSuite fails the test if the suite is not installed.
func OpenSuite(t *testing.T) Suite {
	t.Helper()
	s := Suite{dir: os.Getenv(EnvSuite), work: t.TempDir()} //nolint:forbidigo // set by the make target
	if _, err := os.Stat(filepath.Join(s.dir, "mysqltest")); err != nil {
		t.Fatalf("this test needs MySQL's test suite: run `make test-plain`, or set %s to the output of "+
			"`go run -C test/devcluster ./cmd/devcluster mysql-suite`", EnvSuite)
	}
	if err := os.WriteFile(filepath.Join(s.work, "first.inc"), []byte("--disable_abort_on_error\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	return s
}

// variant matches the files that repeat another one with other optimizer switches, or with a disabled engine.
var variant = regexp.MustCompile(`myisam|_(bka|bnl|nobnl|nojb|icp|mrr|none|hypergraph)[_.]`)

// plan matches the lines that describe how a query runs. They depend on when InnoDB has last updated its statistics.
var plan = regexp.MustCompile(`(?m)^( *-> |(\d+|NULL)\t[A-Z][A-Z ]{4,}\t|Note\t1003\t|Handler_read_|Last_query_cost).*\n`)

// cardinality matches a row of SHOW INDEX up to its estimate, which is one of those statistics.
var cardinality = regexp.MustCompile(`(?m)^([^\t\n]+\t[01]\t[^\t\n]+\t\d+\t[^\t\n]+\t(?:A|D|NULL)\t)\d+\t`)

func withoutStatistics(output string) string {
	return cardinality.ReplaceAllString(plan.ReplaceAllString(output, ""), "${1}#\t")
}

// Candidates lists the test files of the directories that are about SQL, not about the administration of a server.
func (s Suite) Candidates() (names []string) {
	for _, dir := range []string{"t", "suite/gcol/t", "suite/gis/t", "suite/innodb_fts/t", "suite/json/t"} {
		files, _ := fs.Glob(os.DirFS(s.dir), dir+"/*.test") // fails only for a malformed pattern
		names = append(names, slices.DeleteFunc(files, variant.MatchString)...)
	}
	return names
}

// Prepare must precede Run. It returns ErrUnsuitable for a file that must not run.
func (s Suite) Prepare(name string) error {
	scripts, err := Scripts(os.DirFS(s.dir), name)
	for file, text := range scripts {
		file = filepath.Join(s.work, file)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o750), os.WriteFile(file, []byte(text), 0o600))
	}
	return err
}

// Target is a server on which files run.
type Target struct {
	Socket string
	Admin  *sql.DB
}

// Grants returns the statements that create the account of the suite. It has the name that the files expect, but the
// privileges of an application: MySQL's memory limits do not apply to an administrator, and a file must not change the
// server for the next one. A grant on a schema hides the one on %.
func Grants() []string {
	return []string{
		"DROP USER IF EXISTS root@localhost", "CREATE USER root@localhost", "GRANT ALL ON `%`.* TO root@localhost",
		"GRANT SESSION_VARIABLES_ADMIN, FLUSH_STATUS, FLUSH_TABLES ON *.* TO root@localhost",
		"GRANT SELECT ON performance_schema.* TO root@localhost", "GRANT SELECT, EXECUTE ON sys.* TO root@localhost",
		"GRANT EXECUTE ON mysql.* TO root@localhost", "GRANT EXECUTE ON app.* TO root@localhost",
	}
}

// Outcome is what a file printed, without query plans.
type Outcome struct {
	Output string
	// Complete is true if the file ran to its end.
	Complete bool
	TimedOut bool
}

// Errors returns the lines that report errors.
func (o Outcome) Errors() []string {
	return slices.DeleteFunc(strings.Split(o.Output, "\n"), func(line string) bool { return !strings.HasPrefix(line, "ERROR ") })
}

// Administers reports whether the file is mostly about something that an application may not do.
func (o Outcome) Administers() bool {
	denied := strings.Count(o.Output, "Access denied") + strings.Count(o.Output, "command denied")
	return denied*25 > strings.Count(o.Output, "\n")
}

// Run runs a file in an empty schema named test.
func (s Suite) Run(ctx context.Context, on Target, name string, timeout time.Duration) (Outcome, error) {
	if err := on.reset(ctx); err != nil {
		return Outcome{}, err
	}
	logs, err := os.MkdirTemp(s.work, "log")
	if err != nil {
		return Outcome{}, fmt.Errorf("create the log directory: %w", err)
	}
	defer func() { _ = os.RemoveAll(logs) }()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	cmd := exec.CommandContext(limited, filepath.Join(s.dir, "mysqltest"), //nolint:gosec // a test's own program
		"--no-defaults", "--protocol=socket", "--socket="+on.Socket, "--user=root", "--database=test", "--ssl-mode=DISABLED",
		"--max-connect-retries=1", "--logdir="+logs, "--tmpdir="+logs, "--include=first.inc", "--test-file="+name)
	cmd.Dir = s.work
	cmd.Env = []string{"MYSQLTEST_VARDIR=" + s.work, "MYSQL_TMP_DIR=" + s.work, "MYSQL_TEST_DIR=" + s.work, "MASTER_MYSOCK=" + on.Socket}
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited && limited.Err() == nil {
		return Outcome{}, fmt.Errorf("run mysqltest: %w", err)
	}
	text := strings.NewReplacer(logs, "LOGS", on.Socket, "SOCKET").Replace(withoutStatistics(string(output)))
	return Outcome{Output: text, Complete: err == nil, TimedOut: limited.Err() != nil}, nil
}

// reset removes the sessions and schemas that the previous file has left.
func (on Target) reset(ctx context.Context) error {
	sessions, err := column(ctx, on.Admin, "SELECT ID FROM performance_schema.processlist WHERE USER = 'root'")
	if err != nil {
		return err
	}
	for _, id := range sessions {
		_, _ = on.Admin.ExecContext(ctx, "KILL "+id) // it may have ended
	}
	schemas, err := column(ctx, on.Admin, `SELECT SCHEMA_NAME FROM information_schema.SCHEMATA
		WHERE SCHEMA_NAME NOT IN ('app', 'information_schema', 'mysql', 'performance_schema', 'sys')`)
	if err != nil {
		return err
	}
	var statements []string
	for _, schema := range schemas {
		statements = append(statements, "ALTER SCHEMA "+identifier.Quote(schema)+" READ ONLY = 0")
	}
	for _, schema := range schemas {
		statements = append(statements, "DROP SCHEMA "+identifier.Quote(schema))
	}
	return on.Exec(ctx, append(statements, "CREATE SCHEMA test")...)
}

// Exec runs statements as the administrator. Foreign keys do not prevent a schema from being dropped.
func (on Target) Exec(ctx context.Context, statements ...string) error {
	conn, err := on.Admin.Conn(ctx)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	defer func() { _ = conn.Close() }() // only used here
	for _, statement := range slices.Concat([]string{"SET foreign_key_checks = 0"}, statements) {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return fmt.Errorf("%s: %w", statement, err)
		}
	}
	return nil
}

func column(ctx context.Context, db *sql.DB, query string) (values []string, err error) {
	rows, err := db.QueryContext(ctx, query)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", query, err)
	}
	defer func() { _ = rows.Close() }() // rows.Err reports any failure
	for rows.Next() {
		var value string
		if err := rows.Scan(&value); err != nil {
			return nil, fmt.Errorf("%s: %w", query, err)
		}
		values = append(values, value)
	}
	return values, rows.Err()
}
