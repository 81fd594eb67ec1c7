// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// odd is part of every name in these tests.
const odd = "o`d'd\\ ?;\n€ sha2("

func rootSession(t *testing.T, server *mysqld.Server) *sql.Conn {
	t.Helper()
	db, err := mysql.OpenPool(server.Socket, "root", func() (string, error) { return "", nil }, 1)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := connect(t.Context(), db)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = conn.Close(), db.Close() })
	return conn
}

// execAll runs statements in which <x> stands for the quoted name x followed by odd.
func execAll(t *testing.T, server *mysqld.Server, statements ...string) {
	t.Helper()
	conn := rootSession(t, server)
	for _, text := range append([]string{`SET SESSION transaction_read_only = 0`}, statements...) {
		text = strings.NewReplacer("<", "`", ">", identifier.Quote(odd)[1:]).Replace(text)
		if _, err := conn.ExecContext(t.Context(), text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
	}
}

func TestChecksOnARealServer(t *testing.T) {
	server := mysqld.StartBare(t)
	// SHA2() stands in for a removed function, because every series has it.
	execAll(t, server, `CREATE DATABASE <s>`, `USE <s>`,
		`CREATE TABLE <plain> (<c> CHAR(9), d CHAR(9) DEFAULT 'sha2(', g TEXT AS (CONCAT('it''s \\', <c>, 'sha2(')))`,
		`CREATE TABLE <stored> (<c> CHAR(9), g TEXT AS (CONCAT('it''s \\', SHA2(<c>, 0))) STORED)`,
		`CREATE TABLE <default> (<c> CHAR(9), d TEXT DEFAULT (SHA2(<c>, 0)))`,
		`CREATE TABLE <check> (<c> CHAR(9), CONSTRAINT c CHECK (SHA2(<c>, 0) != '\\'))`,
		`CREATE TABLE <index> (<c> CHAR(9), KEY ((LEFT(SHA2(<c>, 0), 5))))`,
		`CREATE VIEW <hashed> AS SELECT 'it''s \\' AS a, SHA2(<c>, 0) AS b FROM <plain>`,
		`CREATE VIEW <harmless> AS SELECT 'sha2(' AS a, <c> FROM <plain>`,
		`CREATE PROCEDURE <p>() SELECT 'it''s \\', Sha2 ('a', 0)`,
		`CREATE FUNCTION <f>() RETURNS TEXT DETERMINISTIC RETURN SHA2('a', 0)`,
		`CREATE TRIGGER <t> BEFORE INSERT ON <plain> FOR EACH ROW SET NEW.d = LEFT(SHA2('a', 0), 9)`,
		`CREATE EVENT <e> ON SCHEDULE EVERY 1 DAY DISABLE DO SET @a = SHA2('a', 0)`,
		`CREATE TABLE gone (c INT)`, `CREATE VIEW <broken> AS SELECT c FROM gone`, `DROP TABLE gone`,
		`USE mysql`, `DO SHA2('a', 0)`, `SET GLOBAL sql_select_limit = 1, GLOBAL max_join_size = 10`)
	t.Run("calls are found in every kind of object", func(t *testing.T) { callsAreFound(t, server) })
	t.Run("words, prepared statements and defaults are found", func(t *testing.T) { otherUsesAreFound(t, server) })
	t.Run("only broken tables fail", func(t *testing.T) { onlyBrokenTablesFail(t, server) })
	t.Run("accounts are described", func(t *testing.T) { accountsAreDescribed(t, server) })
	t.Run("init_connect is prepared", func(t *testing.T) { initConnectIsPrepared(t, server) })
}

func callsAreFound(t *testing.T, server *mysqld.Server) {
	t.Helper()
	reply, err := findCalls(t.Context(), rootSession(t, server), &wire.CallsRequest{Functions: []string{"sha2", "sha"}}, func(_, _ *uses) {})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range reply.GetCalls() {
		if (c.GetKind() == "query") != (c.GetSchema() == "s"+odd) { // the statements above also look like calls
			got = append(got, c.GetKind()+" "+strings.TrimSuffix(c.GetName(), odd))
		}
	}
	got = slices.DeleteFunc(got, func(c string) bool { return strings.Contains(c, "DATABASE") || strings.HasPrefix(c, "query USE") })
	want := []string{
		"table default", "table stored", "table index", "table check", "view hashed", "function f", "procedure p", "trigger t", "event e",
		"query DO `SHA2` (...)",
	}
	if !slices.Equal(got, want) {
		t.Errorf("calls = %q, want %q", got, want)
	}
}

// ENGINES stands in for a new reserved word, and CRC32() for a removed function.
func otherUsesAreFound(t *testing.T, server *mysqld.Server) {
	t.Helper()
	execAll(t, server, slices.Concat([]string{
		`CREATE DATABASE w`, `USE w`, `/*!80400 SET restrict_fk_on_non_standard_key = OFF */`,
		`CREATE TABLE cars (id INT PRIMARY KEY, engines INT, two_engines INT, KEY (engines))`, `CREATE TABLE Engines (id INT, FOREIGN KEY (id) REFERENCES cars (ID))`,
		`CREATE TABLE loose (n INT, FOREIGN KEY (n) REFERENCES cars (engines))`, `CREATE PROCEDURE bare() SELECT 1 AS engines`,
		"CREATE PROCEDURE quoted() SELECT 'engines' AS `engines`, cars.engines, @engines FROM cars", `CREATE PROCEDURE takes(engines INT) DO 1`,
		`DO (SELECT engines FROM cars WHERE id = 4711)`, "DO (SELECT `engines` FROM cars)", `EXPLAIN SELECT 1, 2`,
	}, slices.Repeat([]string{`EXPLAIN SELECT 1`, `EXPLAIN FORMAT=JSON SELECT 1`, `EXPLAIN FORMAT=TREE SELECT 1`, `DESCRIBE cars`}, 20))...)
	client := rootSession(t, server)
	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { // as many drivers do for each statement
		for ctx.Err() == nil {
			if statement, err := client.PrepareContext(context.WithoutCancel(ctx), "DO CRC32(CONCAT('secret', ?))"); err == nil {
				_, _ = statement.ExecContext(context.WithoutCancel(ctx), 1)
				_ = statement.Close() //nolint:sqlclosecheck // before the next one
			}
		}
	})
	var memory preparedUses
	find := func() (got []string) {
		reply, err := findCalls(t.Context(), rootSession(t, server), &wire.CallsRequest{Functions: []string{"crc32"}, Words: []string{"ENGINES"}},
			func(found, into *uses) { memory.merge("key", found, into) })
		if err != nil {
			t.Error(err)
		}
		for _, c := range reply.GetCalls() {
			got = append(got, strings.TrimSpace(c.GetKind()+" "+c.GetName()+" "+c.GetWord()+c.GetVariable()))
		}
		slices.Sort(got)
		return slices.DeleteFunc(got, func(c string) bool { return strings.Contains(c, "`CRC32`") }) // only 9.7 has such digests
	}
	want := []string{
		"column cars.engines ENGINES", "prepared statement DO CRC32(CONCAT(...))", "procedure bare ENGINES", "procedure takes ENGINES",
		"query DO ( SELECT ENGINES FROM `cars` WHERE `id` = ? ) ENGINES", "query EXPLAIN FORMAT = JSON SELECT ? explain_json_format_version",
		"query EXPLAIN SELECT ? explain_format", "table Engines ENGINES", "table loose restrict_fk_on_non_standard_key",
	}
	during := find()
	stop()
	running.Wait()
	if after := find(); !slices.Equal(during, want) || !slices.Equal(after, want) {
		t.Errorf("found %q, and later %q", during, after)
	}
}

func onlyBrokenTablesFail(t *testing.T, server *mysqld.Server) {
	t.Helper()
	broken := table{"s" + odd, "broken" + odd}
	for _, named := range [][]table{nil, {{"s" + odd, "stored" + odd}, broken}} {
		reply, err := openTables(t.Context(), rootSession(t, server), named)
		if got := reply.GetFailures(); err != nil || len(got) != 1 || got[0].GetTable().GetName() != broken.name || !strings.Contains(got[0].GetError(), "1356") {
			t.Errorf("openTables(%q) = %v, %v; want only the broken view", named, reply, err)
		}
	}
}

func accountsAreDescribed(t *testing.T, server *mysqld.Server) {
	t.Helper()
	execAll(t, server, `CREATE USER aged IDENTIFIED BY 'x'`, `CREATE USER cipher1 REQUIRE CIPHER 'A' PASSWORD EXPIRE NEVER`,
		`CREATE USER member, proxy1, keelson_x PASSWORD EXPIRE NEVER`, `CREATE USER locked1 ACCOUNT LOCK`, `CREATE ROLE role1`,
		"GRANT SELECT ON `my\\_db`.* TO role1, keelson_x, locked1", `GRANT SELECT ON my_db.* TO aged`, `GRANT role1 TO member, aged`,
		`GRANT PROXY ON aged TO proxy1`, `UPDATE mysql.user SET password_last_changed = NOW() - INTERVAL 10 DAY WHERE User = 'aged'`)
	reply, err := checkLogins(t.Context(), rootSession(t, server), "")
	if err != nil {
		t.Fatal(err)
	}
	got := slices.DeleteFunc(reply.GetAccounts(), func(a *wire.LoginAccount) bool { return strings.HasPrefix(a.GetName(), "'root'") })
	for _, a := range got {
		a.Plugin, a.PasswordAgeSeconds = "", a.GetPasswordAgeSeconds()/3600*3600
	}
	want := []*wire.LoginAccount{
		{Name: "'aged'@'%'", PasswordAgeSeconds: 10 * 24 * 3600},
		{Name: "'cipher1'@'%'", Cipher: "A"},
		{Name: "'member'@'%'", OnlyRoles: true},
		{Name: "'proxy1'@'%'", Proxy: true},
		{Name: "'role1'@'%'", Locked: true, PatternGrant: true},
	}
	if !slices.EqualFunc(got, want, func(a, b *wire.LoginAccount) bool { return proto.Equal(a, b) }) {
		t.Errorf("accounts = %v, want %v", got, want)
	}
}

func initConnectIsPrepared(t *testing.T, server *mysqld.Server) {
	t.Helper()
	execAll(t, server, `CREATE DATABASE audit`, `CREATE TABLE audit.log (c TEXT)`, `SET GLOBAL sql_mode = 'ANSI_QUOTES'`)
	defer execAll(t, server, `SET GLOBAL sql_mode = DEFAULT`)
	for text, want := range map[string]string{
		`SELECT c AS "\" FROM "audit".log; DO 1`:                                "",
		"DO 1 -- it's\n; DO 2; # end":                                           "",
		`SET NAMES utf8mb4; INSERT INTO audit.log VALUES ('a;''b'); `:           "",
		`USE audit; INSERT INTO log VALUES (1) /* ; */`:                         "",
		`CREATE TEMPORARY TABLE audit.t (c INT); INSERT INTO audit.t SET c = 1`: "",
		`SET NAMES utf8mb4; SET autocomit = 0`:                                  "1193",
		`INSERT INTO audit.missing VALUES (1)`:                                  "1146",
		`SET NAMES 'utf8mb4`:                                                    "1064",
	} {
		got, err := prepareAll(t.Context(), rootSession(t, server), text)
		if err != nil || (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("prepareAll(%q) = %q, %v; want %q", text, got, err, want)
		}
	}
	if rows := server.Query(t, `SELECT COUNT(*) FROM audit.log`); rows != "0" {
		t.Errorf("%s statements were executed", rows)
	}
}

func TestChecksCopeWithTenThousandTables(t *testing.T) {
	const tables, views = 10_000, maxFailures + 1
	server := mysqld.StartBare(t, "--innodb-flush-log-at-trx-commit=0", "--innodb-file-per-table=OFF", "--innodb-doublewrite=OFF",
		"--innodb-stats-persistent=OFF", "--table-open-cache=400", "--table-definition-cache=400")
	statements := []string{`CREATE DATABASE <s>`, `USE <s>`, `CREATE TABLE gone (c INT)`}
	for i := range tables {
		statements = append(statements, fmt.Sprintf(`CREATE TABLE <t%d> (id INT PRIMARY KEY, c TEXT CHECK (c != ''), g TEXT AS (SHA2(c, 0)) STORED)`, i))
	}
	for i := range views {
		statements = append(statements, fmt.Sprintf(`CREATE VIEW <v%d> AS SELECT c FROM gone`, i))
	}
	execAll(t, server, append(statements, `DROP TABLE gone`)...)
	began := time.Now()
	calls, err := findCalls(t.Context(), rootSession(t, server), &wire.CallsRequest{Functions: []string{"sha2"}}, func(_, _ *uses) {})
	searched := time.Now()
	if got := len(calls.GetCalls()); err != nil || got < maxCalls || got > 2*maxCalls {
		t.Errorf("findCalls() found %d: %v", got, err)
	}
	opened, err := openTables(t.Context(), rootSession(t, server), nil)
	if err != nil || len(opened.GetFailures()) != maxFailures || !opened.GetTruncated() || proto.Size(opened) > 4<<20 {
		t.Errorf("openTables() returned %d failures in %d bytes: %v", len(opened.GetFailures()), proto.Size(opened), err)
	}
	t.Logf("the search took %s, and opening took %s", searched.Sub(began), time.Since(searched))
}
