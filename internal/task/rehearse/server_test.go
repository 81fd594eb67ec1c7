// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/engine"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// secret is a literal of the statements.
const secret = "4111-1111"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startSource(t *testing.T) *legacy.Server {
	t.Helper()
	return legacy.Start(t, legacy.Options{Bin: mysqld.BinOf(t, "8.4.2"), Flags: []string{"--character-set-server=utf8mb4"}})
}

// series returns a FROM clause with the numbers i from 1 to n.
func series(n int) string {
	return fmt.Sprintf(" FROM JSON_TABLE(CONCAT('[', REPEAT('0,', %d), '0]'), '$[*]' COLUMNS (i FOR ORDINALITY)) s;", n-1)
}

const forget = "TRUNCATE performance_schema.events_statements_summary_by_digest"

// rehearse takes the samples and the data of a source, and runs the steps from 8.4.2 to 9.7.4.
func rehearse(t *testing.T, source *legacy.Server, after task.ServerSettings) (*task.RehearsalResult, error) {
	t.Helper()
	ctx, w := t.Context(), workload{Time: 1_800_000_000}
	j := job{engine.Runner{
		Task:     task.Task{WorkDir: t.TempDir(), Rehearsal: &task.Rehearsal{After: after}},
		Programs: tempserver.Programs{Dir: mysqld.BinOf(t, "8.4.2")}, Report: &task.Reporter{}, Log: logr.Discard(),
	}}
	must(t, w.read(ctx, source.DB))
	must(t, j.save(w))
	source.Stop(t)
	restored, err := j.Programs.Start(ctx, source.DataDir)
	must(t, err)
	defer restored.Kill()
	must(t, j.keep(ctx, restored))
	must(t, j.baseline(ctx))
	j.Programs.Dir = mysqld.BinOf(t, "9.7.4")
	result, err := j.upgrade(ctx)
	text, encodeErr := json.MarshalIndent(result, "", " ")
	must(t, encodeErr)
	if t.Logf("%s %v", text, err); strings.Contains(fmt.Sprint(string(text), err), secret) {
		t.Error("the report has a literal")
	}
	return result, err
}

// planted is a statement that must be found. mark is a part of its digest's text.
type planted struct{ statement, mark, kind, detail string }

func expectExactly(t *testing.T, result *task.RehearsalResult, want ...planted) {
	t.Helper()
	for _, p := range want {
		if !slices.ContainsFunc(result.Findings, func(f task.RehearsalFinding) bool {
			return strings.Contains(f.Statement, p.mark) && f.Kind == p.kind && strings.Contains(f.Detail, p.detail)
		}) {
			t.Errorf("no finding of the kind %s has %q and %q", p.kind, p.mark, p.detail)
		}
	}
	if result.FindingCount != int64(len(want)) || (result.Fingerprint == "") != (len(want) == 0) {
		t.Errorf("got %d findings with the fingerprint %q, want %d", result.FindingCount, result.Fingerprint, len(want))
	}
}

// The new settings change the plans, and with them the order in which the rows are read.
func TestUndeterminedResultsAndWritesAreNoFindings(t *testing.T) {
	source := startSource(t)
	source.Exec(t, `CREATE DATABASE shop; USE shop; SET GLOBAL log_bin_trust_function_creators = ON;
		CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, a INT, x DOUBLE, card VARCHAR(40), KEY hidden (a, x, card) INVISIBLE);
		INSERT INTO t SELECT i, 100 - i % 7, 1 / (i + 0e0), IF(i = 1, 'bob', 'Bob')`+series(200)+`
		CREATE VIEW some_rows AS SELECT id FROM t WHERE a > 0 LIMIT 3;
		CREATE FUNCTION coin() RETURNS INT NO SQL RETURN RAND() < 0.5;
		CREATE PROCEDURE erase() BEGIN DELETE FROM t WHERE id = 200; COMMIT; END;
		CREATE TABLE pending (id INT PRIMARY KEY);
		XA START 'open'; INSERT INTO pending VALUES (1); XA END 'open'; XA PREPARE 'open'`)
	source.Exec(t, forget)
	compared := []string{
		"SELECT NOW(6), SYSDATE(6), UNIX_TIMESTAMP(), CURDATE() FROM t", "SELECT id FROM t WHERE a > 0", "SELECT id FROM t WHERE a > 0 LIMIT 3",
		"SELECT id, a FROM t WHERE a > 0 ORDER BY card /* ties */ LIMIT 2, 3", "SELECT SUM(x) FROM t WHERE a > 0",
		"SELECT DISTINCT card FROM t WHERE a > 0", "SELECT COUNT(*), MAX(id) FROM t",
		"INSERT INTO t (a, card) VALUES (1, '" + secret + "')", "UPDATE t SET x = x + 1 WHERE id = 3", "DELETE FROM t WHERE id = 199",
		"SELECT MD5(card) FROM t WHERE id = 2",
	}
	notCompared := []string{
		"SELECT RAND(), UUID() FROM t", "SELECT id FROM t ORDER BY RAND() LIMIT 1", "SELECT VERSION()", "SELECT @@version_comment LIMIT 1",
		"SELECT * FROM some_rows", "SELECT coin()", "SELECT GROUP_CONCAT(id) FROM t WHERE a > 0", "SELECT id, ROW_NUMBER() OVER () FROM t WHERE a > 0",
		"SELECT * FROM (SELECT id FROM t WHERE a > 0 LIMIT 1) d", "SELECT COUNT(*) FROM information_schema.TABLES", "SHOW VARIABLES",
		"INSERT INTO t (id) VALUES (1000)", "DELETE FROM t WHERE a = 1 LIMIT 1", "SET sql_mode = ''", "SELECT id, card FROM t WHERE a > 0 GROUP BY card",
	}
	source.Exec(t, "USE shop;"+strings.Join(slices.Concat(compared, notCompared), ";")+"; CALL erase(); CREATE TABLE u (id INT); USE mysql")
	prepared, err := source.DB.PrepareContext(t.Context(), "SELECT id FROM shop.t WHERE id = ?")
	must(t, err)
	defer func() { must(t, prepared.Close()) }()
	must(t, prepared.QueryRowContext(t.Context(), 1).Scan(new(int)))

	result, err := rehearse(t, source, task.ServerSettings{
		Variables: map[string]string{"optimizer_switch": "use_invisible_indexes=on"}, Components: []string{mycnf.ClassicHashing},
	})
	must(t, err)
	expectExactly(t, result)
	rehearsed := int64(len(compared) + len(notCompared))
	want := task.RehearsalCoverage{
		Statements: rehearsed + 2, RehearsedStatements: rehearsed, ComparedStatements: int64(len(compared)),
		Executions: rehearsed + 3, RehearsedExecutions: rehearsed, UnsampledExecutions: 1,
	}
	if result.Coverage != want {
		t.Errorf("the coverage is %+v, want %+v", result.Coverage, want)
	}
}

func TestErrorIsReportedWithoutItsMessage(t *testing.T) {
	source := startSource(t)
	source.Exec(t, "CREATE DATABASE shop;"+forget+"; USE shop; SELECT 1 library, '"+secret+"'; USE mysql")
	result, err := rehearse(t, source, task.ServerSettings{})
	must(t, err)
	expectExactly(t, result, planted{mark: "`library`", kind: kindError, detail: "1064 (ER_PARSE_ERROR)"})
}

func TestServerThatDoesNotStartFailsWithTheCause(t *testing.T) {
	_, err := rehearse(t, startSource(t), task.ServerSettings{Variables: map[string]string{"sql_mode": "NO_AUTO_CREATE_USER"}})
	if text := fmt.Sprint(err); !strings.Contains(text, "start MySQL 9.7.4") || !strings.Contains(text, "sql_mode") {
		t.Errorf("got %v", err)
	}
}
