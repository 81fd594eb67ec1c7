// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"
	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func login(socket, user string) *mysql.Config {
	config := mysql.NewConfig()
	config.Net, config.Addr, config.User, config.MultiStatements = "unix", socket, user, true
	return config
}

func query(t *testing.T, db Querier, text string) [][]string {
	t.Helper()
	rows, err := Query(t.Context(), db, text)
	must(t, err)
	return rows
}

func inSession(t *testing.T, db *sql.DB, statements ...string) {
	t.Helper()
	conn, err := db.Conn(t.Context())
	must(t, err)
	defer Discard(conn)
	must(t, Exec(t.Context(), conn, statements...))
}

// pair copies the database "original" to "copied". reader has only the SELECT privilege on the source.
type pair struct {
	root, reader    *sql.DB
	target          Target
	socket, version string
}

func TestCopiesAreExactOrNameTheirLimits(t *testing.T) {
	from, to := startServers(t)
	script, err := os.ReadFile("testdata/exact.sql")
	must(t, err)
	p := pair{socket: to}
	p.root, err = OpenReader(login(from, "root"))
	must(t, err)
	p.reader, err = OpenReader(login(from, "reader"))
	must(t, err)
	p.target, err = OpenTarget(login(to, "root"))
	must(t, err)
	defer func() { _, _, _ = p.root.Close(), p.reader.Close(), p.target.Close() }()
	inSession(t, p.root, string(script), "CREATE USER reader; GRANT SELECT ON original.* TO reader")
	inSession(t, p.target.DB, "SET GLOBAL time_zone = '+09:00'")
	p.version = query(t, p.root, "SELECT LEFT(@@version, 1)")[0][0]

	t.Run("copy", func(t *testing.T) { p.check(t, p.copyRows) })
	t.Run("dump", func(t *testing.T) { p.check(t, p.dumpRows) })
	t.Run("the checksum sees the types in JSON", p.seesTypes)
	t.Run("a temporary table shows unused labels", p.findsUnusedLabels)
	t.Run("a program keeps the bytes of its strings", p.keepsIntroducedStrings)
	t.Run("an error shows no value", p.hidesValues)
}

func (p pair) hidesValues(t *testing.T) {
	inSession(t, p.root, "CREATE TABLE original.cards (n CHAR(9) PRIMARY KEY); INSERT original.cards VALUES ('hunter2')")
	inSession(t, p.target.DB, "CREATE DATABASE taken; CREATE TABLE taken.cards (n CHAR(9) PRIMARY KEY); INSERT taken.cards VALUES ('hunter2')")
	table, err := Describe(t.Context(), p.reader, Name{"original", "cards"})
	must(t, err)
	copier := Copier{Target: p.target, Throttle: func(context.Context) {}, Progress: func(int64) {}, Limits: &Limits{}}
	err = copier.CopyPart(t.Context(), Part{From: p.reader, Table: table, Writers: 1, Into: Name{"taken", "cards"}})
	if !IsError(err, 1062) || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want error 1062 without the value", err)
	}
}

func (p pair) copyRows(t *testing.T, table Table, limits *Limits) {
	t.Helper()
	copier := Copier{Target: p.target, Throttle: func(context.Context) {}, Progress: func(int64) {}, Limits: limits}
	must(t, copier.CopyPart(t.Context(), Part{From: p.reader, Table: table, Writers: 4, Into: Name{"copied", table.Name.Table}}))
}

func (p pair) dumpRows(t *testing.T, table Table, limits *Limits) {
	t.Helper()
	script := bytes.NewBufferString("SET NAMES utf8mb4, sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00';\n" +
		"LOCK TABLES " + table.Name.Table + " WRITE;\n")
	must(t, Dumper{From: p.reader, Zone: "SYSTEM", Limits: limits}.Dump(t.Context(), table, "INSERT", script))
	client := exec.CommandContext(t.Context(), filepath.Join(mysqld.Bin(t), "mysql"), "--no-defaults", "-uroot", "--socket="+p.socket, "copied")
	client.Stdin = script
	if out, err := client.CombinedOutput(); err != nil {
		t.Fatalf("load %s: %v: %.1000s", table.Name, err, out)
	}
}

func sumOf(t *testing.T, db Querier, name Name) Checksum {
	t.Helper()
	table, err := Describe(t.Context(), db, name)
	must(t, err)
	sum, err := Copier{Progress: func(int64) {}}.SumLive(t.Context(), db, table, "TRUE")
	must(t, err)
	return sum
}

func (p pair) check(t *testing.T, transfer func(*testing.T, Table, *Limits)) {
	t.Helper()
	inSession(t, p.target.DB, "DROP DATABASE IF EXISTS copied; CREATE DATABASE copied COLLATE utf8mb4_bin")
	inSession(t, p.root, "DELETE FROM original.defaults")
	var limits Limits
	for _, row := range query(t, p.reader, "SHOW TABLES FROM original") {
		table, err := Describe(t.Context(), p.reader, Name{"original", row[0]})
		must(t, err)
		limits.Add(table.Limits...)
		inSession(t, p.target.DB, "USE copied", table.Statement)
		transfer(t, table, &limits)
		want, got := sumOf(t, p.reader, table.Name), sumOf(t, p.target, Name{"copied", row[0]})
		if !got.SameValues(want) || (got == want) == strings.HasPrefix(row[0], "odd_") {
			t.Errorf("the checksum of %s is %v, and that of its copy %v", row[0], want, got)
		}
	}
	p.expectLimits(t, limits.List())
	inSession(t, p.root, "INSERT INTO original.defaults (id) VALUES (1)")
	inSession(t, p.target.DB, "INSERT INTO copied.defaults (id) VALUES (1)")
	for _, probe := range probes() {
		want, got := query(t, p.reader, fmt.Sprintf(probe, "original")), query(t, p.target, fmt.Sprintf(probe, "copied"))
		if difference := cmp.Diff(want, got); difference != "" || len(want) == 0 {
			t.Errorf("%s differs:\n%.2000s", probe, difference)
		}
	}
}

// probes are queries that do not rely on the checksum.
func probes() []string {
	list := []string{
		"SELECT *, e + 0, s + 0 FROM %s.labels", "SELECT *, f * 1e0, m * 1e0, r * 1e0 FROM %s.defaults", "SELECT * FROM %s.parts PARTITION (b)",
		"SELECT *, f * 1e0 FROM %s.scalars", "SELECT * FROM %s.zoned", "SELECT id, ts FROM %s.odd_zone", "SELECT * FROM %s.keyless USE INDEX ()",
		"SELECT * FROM %s.checked", "SELECT j FROM %s.documents WHERE id IN (4, 5, 6, 7, 8, 9, 10, 3000, 3001)", "SELECT j -> '$.price' FROM %s.wide",
	}
	for i := range 12 {
		list = append(list, fmt.Sprintf("SELECT id, JSON_TYPE(%[1]s), IF(JSON_TYPE(%[1]s) = 'DOUBLE', %[1]s * 1e0, 0), "+
			"IF(JSON_TYPE(%[1]s) = 'DOUBLE', '', REPLACE(%[1]s, CHAR(10), CHAR(92, 110))) FROM %%s.documents", fmt.Sprintf("j -> '$[%d]'", i)))
	}
	return list
}

func (p pair) expectLimits(t *testing.T, got []Limit) {
	t.Helper()
	limit := func(table, column string, cause Cause) Limit { return Limit{Name{"original", table}, column, cause} }
	want := []Limit{limit("odd_locale", "month", UnknownZone), limit("odd_zone", "clock", UnknownZone)}
	if p.version == "5" {
		want = append(want, limit("old", "a", InvalidText), limit("old", "u", InvalidText), limit("old", "j", DegradedJSON))
	}
	if p.version != "9" {
		want = append(want, limit("unused", "mood", HiddenLabel))
	}
	if want = append(want, limit("wide", "j", UnknownJSON)); !slices.Equal(got, want) {
		t.Errorf("the limits are\n%.40v, want\n%.40v", got, want)
	}
}

func (p pair) seesTypes(t *testing.T) {
	t.Helper()
	inSession(t, p.root, "CREATE TABLE original.one (id INT PRIMARY KEY, j JSON)")
	seen := map[Checksum]string{}
	for _, scalar := range []string{
		"1", "CAST(1 AS UNSIGNED)", "1e0", "CAST(1 AS DECIMAL)", "1.0", "1.5", "1.5e0", "0e0", "-0e0",
		"ts", "CAST(ts AS DATETIME(6))", "CONCAT(CAST(ts AS DATETIME(6)))", "bl", "'base64:type252:XA=='",
	} {
		inSession(t, p.root, "REPLACE original.one SELECT 1, JSON_OBJECT('a', JSON_ARRAY("+scalar+")) FROM original.scalars WHERE id = 1")
		sum := sumOf(t, p.reader, Name{"original", "one"})
		if seen[sum] != "" {
			t.Errorf("%s and %s have the same checksum", seen[sum], scalar)
		}
		seen[sum] = scalar
	}
}

func (p pair) findsUnusedLabels(t *testing.T) {
	t.Helper()
	table, err := DescribeOwn(t.Context(), p.root, Name{"original", "unused"})
	if err != nil || len(table.Limits) > 0 || !strings.Contains(table.Statement, "enum('none',x'f09f918d')") {
		t.Errorf("got %s with %v and %v", table.Statement, table.Limits, err)
	}
}

func (p pair) keepsIntroducedStrings(t *testing.T) {
	t.Helper()
	const value = "CONCAT_WS(' ', HEX('\xe9'), HEX(_utf8mb4 '👍'), HEX(_binary'é'))"
	inSession(t, p.root, "SET NAMES latin1", "CREATE FUNCTION original.f() RETURNS TEXT DETERMINISTIC RETURN "+value,
		"CREATE VIEW original.v AS SELECT "+value+" AS a")
	programs, err := ReadPrograms(t.Context(), p.root, "original", "SELECT 'FUNCTION', 'f' UNION SELECT 'VIEW', 'v'")
	must(t, err)
	for _, program := range programs {
		inSession(t, p.target.DB, "USE copied", program.Session, program.Create)
	}
	if got := fmt.Sprint(query(t, p.target, "SELECT copied.f(), a FROM copied.v")); got != "[[E9 F09F918D C3A9 E9 F09F918D C3A9]]" {
		t.Errorf("the copies return %s", got)
	}
}
