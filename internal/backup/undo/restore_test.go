// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func TestRestoreOnRealServers(t *testing.T) {
	t.Parallel()
	const sensitive = "--lower-case-table-names=0"
	e := &env{
		source: startServer(t, sensitive, "--skip-log-bin", "--server-id=2"),
		target: startServer(t, sensitive, "--skip-networking=OFF", "--bind-address=127.0.0.1", "--port="+strconv.Itoa(mysqld.FreePort(t))),
	}
	runFile(t, e.source, "values.sql")
	runFile(t, e.source, "shop.sql")
	// Each of these defaults would refuse, change or hide something.
	e.target.Query(t, `SET GLOBAL sql_mode = 'TRADITIONAL,ANSI,NO_BACKSLASH_ESCAPES,PAD_CHAR_TO_FULL_LENGTH', GLOBAL time_zone = 'Europe/Berlin',
		GLOBAL sql_require_primary_key = 1, GLOBAL sql_generate_invisible_primary_key = 1, GLOBAL max_execution_time = 2000,
		GLOBAL max_allowed_packet = 1048576, GLOBAL sql_select_limit = 1, GLOBAL max_join_size = 10, GLOBAL autocommit = 0,
		GLOBAL explicit_defaults_for_timestamp = 0, GLOBAL auto_increment_increment = 7, GLOBAL partial_revokes = 1,
		GLOBAL show_gipk_in_create_table_and_information_schema = 0, GLOBAL sql_quote_show_create = 0`)
	for _, test := range []struct {
		name string
		run  func(*testing.T)
	}{
		{"values and definitions are exact", e.valuesAreExact},
		{"a database gets its programs", e.databaseGetsPrograms},
		{"a table gets its triggers and keys under its own name only", e.tableGetsTriggers},
		{"a renamed original keeps its constraint names", e.originalKeepsNames},
		{"a copied database leaves its programs to the user", e.copiedDatabase},
		{"foreign keys that lead elsewhere are reported", e.strayKeys},
		{"a table that replicas would refuse is not created", e.wideTable},
		{"bad input changes nothing", e.badInput},
		{"rows stay with their owner", e.rowsStayWithOwner},
		{"a copy continues after the primary was read-only", e.continuesAfterReadOnly},
		{"a changed copy is not published", e.changedCopy},
		{"a target that appears meanwhile is kept", e.lateTarget},
		{"a second attempt finishes what the first has published", e.secondAttempt},
		{"a replaced attempt cannot publish", e.replacedAttempt},
		{"labels and programs that MySQL misprints are restored", e.unusualDefinitions},
		{"generated columns keep the time zone of their writer", e.generatedInAnotherZone},
		{"generated columns that differ must be accepted", e.generatedColumns},
		{"a value above max_allowed_packet names the setting", e.valueTooLarge},
		{"only a replica that applies has a lag", e.replicaLag},
	} {
		e.throttle = nil
		e.query(t, e.target, "SET foreign_key_checks = 0; DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS vals; DROP DATABASE IF EXISTS other")
		t.Run(test.name, test.run)
	}
}

var (
	invoices = task.Object{Database: "shop", Table: "invoices"}
	parts    = task.Object{Database: "vals", Table: "parts"}
)

func (e *env) valuesAreExact(t *testing.T) {
	t.Helper()
	result := e.restore(t, task.Object{Database: "vals"})
	names, err := tables.Query(t.Context(), open(t, e.source, "root", ""), "SHOW TABLES FROM vals")
	must(t, err)
	if result.Tables != len(names) || result.Warning != "" || result.PendingSQL != "" {
		t.Errorf("got %+v; want %d tables and nothing left to do", result, len(names))
	}
	for _, row := range names {
		name := identifier.Quote("vals", row[0])
		// A column whose collation was stated shows its character set too.
		created := func(s *mysqld.Server) string {
			return strings.ReplaceAll(e.query(t, s, "SHOW CREATE TABLE "+name), "CHARACTER SET latin1 ", "")
		}
		if got, want := created(e.target), created(e.source); got != want {
			t.Errorf("got %s\nwant %s", got, want)
		}
		// This is the server's own checksum of the stored bytes. That of a JSON column depends on its encoding.
		if row[0] != "documents" && row[0] != "large" {
			e.expectSame(t, "CHECKSUM TABLE "+name)
		}
	}
	limit, err := tables.Query(t.Context(), open(t, e.target, naming.AccountLoader, "secret"), "SELECT @@max_execution_time")
	if err != nil || limit[0][0] != "0" {
		t.Errorf("the loader's max_execution_time is %v, %v; reading a large table would time out", limit, err)
	}
	e.expectSame(t, "SHOW CREATE DATABASE vals")
	e.expectSame(t, "SELECT id, j, JSON_TYPE(j), name FROM vals.documents ORDER BY id")
	e.expectSame(t, "SELECT id, CRC32(a), CRC32(b), CRC32(j) FROM vals.large ORDER BY id")
	e.expect(t, `SELECT JSON_TYPE(j -> '$.price'), JSON_TYPE(j -> '$.whole'), JSON_TYPE(JSON_EXTRACT(j -> '$.*[0].""', '$[0]')),
		JSON_TYPE(JSON_EXTRACT(j -> '$.*[2]', '$[0]')) FROM vals.documents WHERE id = 6`, "DECIMAL\tDECIMAL\tDATETIME\tBLOB") //nolint:dupword // two columns
	e.expect(t, "SELECT id FROM vals.articles WHERE MATCH (body) AGAINST ('rudder')", "1")
}

const (
	insertInvoice = "INSERT INTO shop.invoices (id, customer, total) VALUES (9, 1, 1); SELECT note FROM shop.invoices WHERE id = 9"
	triggeredNote = `it's \ é?`
)

func (e *env) databaseGetsPrograms(t *testing.T) {
	t.Helper()
	e.query(t, e.target, "CREATE DATABASE shop") // as a MySQLDatabase does after a DROP DATABASE
	result := e.restore(t, task.Object{Database: "shop"})
	if result.Rows != 4 || result.Warning != "" {
		t.Errorf("got %+v", result)
	}
	e.expectSame(t, "SHOW CREATE TABLE shop.invoices; SHOW CREATE FUNCTION shop.twice; SHOW CREATE VIEW shop.all_totals")
	e.expect(t, "SELECT * FROM shop.all_totals; CALL shop.report(); SELECT DISTINCT STATUS FROM information_schema.EVENTS", "60\n2\nDISABLED")
	e.query(t, e.target, "SET sql_mode = 'ANSI';\n"+result.PendingSQL)
	e.expect(t, "SELECT EVENT_NAME FROM information_schema.EVENTS WHERE STATUS = 'ENABLED' ORDER BY 1", "nightly\nrunning")
	e.expectSame(t, "SELECT EVENT_NAME, DEFINER, SQL_MODE FROM information_schema.EVENTS WHERE EVENT_SCHEMA = 'shop' ORDER BY 1")
	e.expect(t, insertInvoice, triggeredNote)
}

func (e *env) tableGetsTriggers(t *testing.T) {
	t.Helper()
	e.restore(t, task.Object{Database: "shop", Table: "customers"})
	copied := e.restore(t, task.Object{Database: "shop", Table: "invoices", AsTable: "copy"})
	const attached = `SELECT (SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_TABLE = 'copy'),
		(SELECT GROUP_CONCAT(REFERENCED_TABLE_NAME ORDER BY 1) FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE TABLE_NAME = 'copy')`
	e.expect(t, attached, "0\tNULL")
	e.query(t, e.target, copied.PendingSQL)
	e.expect(t, attached, "2\tcopy,customers")

	if own := e.restore(t, invoices); own.Warning != "" || own.PendingSQL != "" {
		t.Errorf("got %+v; want nothing left to do", own)
	}
	e.expectSame(t, "SHOW CREATE TABLE shop.invoices")
	e.expectSame(t, "SELECT * FROM shop.invoices") // no trigger has fired
	e.expect(t, insertInvoice, triggeredNote)
}

func (e *env) originalKeepsNames(t *testing.T) {
	t.Helper()
	e.restore(t, task.Object{Database: "shop"})
	e.query(t, e.target, "RENAME TABLE shop.invoices TO shop.broken")
	result := e.restore(t, invoices)
	for _, name := range []string{"sane_restored", "corrected_restored", "z_first_restored"} {
		if !strings.Contains(result.Warning, name) {
			t.Errorf("the warning does not name %s: %s", name, result.Warning)
		}
	}
	e.expect(t, insertInvoice, triggeredNote)
}

func (e *env) copiedDatabase(t *testing.T) {
	t.Helper()
	result := e.restore(t, task.Object{Database: "shop", AsDatabase: "other"})
	e.expect(t, "SHOW TABLES FROM other; SHOW TRIGGERS FROM other; SHOW DATABASES LIKE 'shop'", "customers\ninvoices")
	for _, want := range []string{"REFERENCES `other`.`customers`", "USE `other`", "TRIGGER `z_first`", "VIEW `totals`"} {
		if !strings.Contains(result.PendingSQL, want) {
			t.Errorf("the pending SQL lacks %s:\n%s", want, result.PendingSQL)
		}
	}
	e.query(t, e.target, "GRANT ALL ON other.* TO clerk;"+result.PendingSQL)
	e.expect(t, "SELECT * FROM other.all_totals", "60")
}

func (e *env) strayKeys(t *testing.T) {
	t.Helper()
	customers := task.Object{Database: "shop", Table: "customers"}
	if result := e.restore(t, invoices); !strings.Contains(result.Warning, "`shop`.`customers`, which does not exist") {
		t.Errorf("got %+v; want a warning about the parent", result)
	}
	e.restore(t, customers)
	e.query(t, e.target, "RENAME TABLE shop.customers TO shop.broken")
	result := e.restore(t, customers)
	if !strings.Contains(result.Warning, "refers to `shop`.`broken` instead of") {
		t.Errorf("got %+v; want a warning about the child", result)
	}
	e.query(t, e.target, "DELETE FROM shop.customers")
	first, _, _ := strings.Cut(result.PendingSQL, ";")
	primary, err := e.attempt(t, 1).Connect(t.Context())
	must(t, err)
	defer primary.Close()
	conn, err := primary.Conn(t.Context())
	must(t, err)
	defer tables.Discard(conn)
	if err := tables.Exec(t.Context(), conn, "SET foreign_key_checks = 1", first); !tables.IsError(err, 1452) {
		t.Errorf("with missing parents, the first statement ended with %v; want it to fail before a key is dropped", err)
	}
	e.query(t, e.target, "INSERT INTO shop.customers TABLE shop.broken;"+result.PendingSQL)
	e.expectSame(t, `SELECT CONSTRAINT_NAME, REFERENCED_TABLE_NAME, DELETE_RULE FROM information_schema.REFERENTIAL_CONSTRAINTS
		WHERE CONSTRAINT_SCHEMA = 'shop' AND TABLE_NAME = 'invoices' ORDER BY 1`)
	e.expect(t, "DELETE FROM shop.broken; SELECT COUNT(*) FROM shop.invoices", "2")
}

func (e *env) wideTable(t *testing.T) {
	t.Helper()
	var columns strings.Builder
	for i := range 40 {
		columns.WriteString(", c" + strconv.Itoa(i) + " BINARY(255)")
	}
	e.source.Query(t, "SET innodb_strict_mode = 0; CREATE TABLE vals.wide (id INT PRIMARY KEY"+columns.String()+")")
	e.failsUnpublished(t, "innodb_strict_mode", task.Object{Database: "vals", Table: "wide"})
}

func (e *env) badInput(t *testing.T) {
	t.Helper()
	e.refused(t, e.attempt(t, 1, parts, task.Object{Database: "shop", Table: "Invoices"}), "where its database has `customers`, `invoices`")
	e.refused(t, e.attempt(t, 1, task.Object{Database: "shop", Table: "totals"}), "`shop`.`totals` does not exist")
	e.refused(t, e.attempt(t, 1, task.Object{Database: "sho'p"}), "which has `shop`, `vals`")
	small := e.attempt(t, 1, parts)
	small.Task.CapacityBytes = 1 << 20
	e.refused(t, small, "increase spec.storage.size")

	e.query(t, e.target, "CREATE DATABASE shop; CREATE VIEW shop.invoices AS SELECT 1")
	e.refused(t, e.attempt(t, 1, invoices), "table `shop`.`invoices` already exists")
	e.refused(t, e.attempt(t, 1, task.Object{Database: "shop"}), "database `shop` already exists and is not empty")

	e.query(t, e.target, "RENAME USER 'keelson-loader' TO elsewhere")
	defer e.query(t, e.target, "RENAME USER elsewhere TO 'keelson-loader'")
	e.refused(t, e.attempt(t, 1, parts), "restart the instances")
}

// atBatch runs something before the batch of that number, and holds back later batches meanwhile.
func (e *env) atBatch(number int, do func()) {
	var mu sync.Mutex
	e.throttle = func() {
		mu.Lock()
		defer mu.Unlock()
		if number--; number == 0 {
			do()
		}
	}
}

func (e *env) continuesAfterReadOnly(t *testing.T) {
	t.Helper()
	r := e.attempt(t, 1, invoices, parts)
	e.atBatch(3, func() { e.query(t, e.target, "SET GLOBAL read_only = 1") })
	var connections atomic.Int32
	connect := r.Connect
	r.Connect = func(ctx context.Context) (*Primary, error) {
		if connections.Add(1) == 3 { // the check, the first pass, and then this one
			e.expect(t, "SHOW DATABASES LIKE 'shop'; SHOW DATABASES LIKE 'vals'; SET GLOBAL read_only = 0", "") //nolint:contextcheck // it uses the test's
		}
		return connect(ctx)
	}
	result, err := e.run(t, r)
	if err != nil || connections.Load() != 3 || result.Rows != 12002 {
		t.Fatalf("got %+v and %v after %d connections", result, err, connections.Load())
	}
	e.expectSame(t, "CHECKSUM TABLE vals.parts, shop.invoices")
	e.cleanUp(t)
}

// failsUnpublished checks that a restore fails for good, and that its cleanup finds nothing published.
func (e *env) failsUnpublished(t *testing.T, message string, objects ...task.Object) {
	t.Helper()
	result, err := e.run(t, e.attempt(t, 1, objects...))
	if !task.IsPermanent(err) || !strings.Contains(err.Error(), message) || result.Untouched || e.cleanUp(t) {
		t.Errorf("got %v and %+v; want a permanent error with %q", err, result, message)
	}
}

func (e *env) changedCopy(t *testing.T) {
	t.Helper()
	e.atBatch(2, func() { e.query(t, e.target, "UPDATE "+naming.StagingPrefix(t.Name())+"_1_0.invoices SET note = ''") })
	e.failsUnpublished(t, "the checksums differ", invoices, parts)
	e.expect(t, "SHOW DATABASES LIKE 'shop'", "")
}

func (e *env) lateTarget(t *testing.T) {
	t.Helper()
	e.atBatch(1, func() { e.query(t, e.target, "CREATE DATABASE vals; CREATE TABLE vals.parts (mine INT PRIMARY KEY)") })
	e.failsUnpublished(t, "already exists", invoices, parts)
	e.expect(t, "SELECT COUNT(mine) FROM vals.parts; SHOW TABLES FROM shop", "0")
}

func (e *env) secondAttempt(t *testing.T) {
	t.Helper()
	whole := task.Object{Database: "shop"}
	_, err := e.run(t, e.attempt(t, 1, whole))
	must(t, err)
	// This is what a pod leaves that is killed after the rename.
	e.query(t, e.target, "DROP TRIGGER shop.a_second; ALTER TABLE shop.invoices DROP FOREIGN KEY corrected; INSERT INTO shop.customers VALUES (3)")
	result, err := e.run(t, e.attempt(t, 2, whole))
	if err != nil || !result.Resumed || !strings.Contains(result.Warning, "interrupted after the rename") {
		t.Errorf("got %+v and %v", result, err)
	}
	e.expectSame(t, "SHOW CREATE TABLE shop.invoices")
	e.expect(t, insertInvoice+"; SELECT COUNT(*) FROM shop.customers", triggeredNote+"\n3")
	e.cleanUp(t)
}

func (e *env) replacedAttempt(t *testing.T) {
	t.Helper()
	second := e.attempt(t, 2, parts)
	connect := second.Connect
	second.Connect = func(ctx context.Context) (*Primary, error) {
		p, err := connect(ctx)
		p.Throttle = func(context.Context) {}
		return p, err
	}
	e.atBatch(2, func() {
		if _, err := e.run(t, second); err != nil {
			t.Error(err)
		}
	})
	if _, err := e.run(t, e.attempt(t, 1, parts)); !task.IsPermanent(err) {
		t.Errorf("the first attempt ended with %v; want a permanent error", err)
	}
	e.expectSame(t, "CHECKSUM TABLE vals.parts")
	e.cleanUp(t)
}

func (e *env) generatedColumns(t *testing.T) {
	t.Helper()
	e.query(t, e.source, "SET time_zone = '+00:07'; CREATE TABLE vals.odd (ts TIMESTAMP, t TIME AS (ts) STORED) SELECT NOW() ts")
	defer e.query(t, e.source, "DROP TABLE vals.odd")
	r, asked := e.attempt(t, 1, task.Object{Database: "vals", Table: "odd"}), 0
	target := open(t, e.target, "root", "")
	r.Accept = func(ctx context.Context, limits []tables.Limit) error {
		if asked++; limits[0].Column != "t" {
			t.Errorf("asked to accept %v", limits)
		}
		published, err := tables.Query(ctx, target, "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'vals'")
		if len(published) > 0 {
			t.Error("the table has its name before it was accepted")
		}
		return err
	}
	if result, err := e.run(t, r); err != nil || asked != 1 || !strings.Contains(result.Warning, "column `t` of") {
		t.Errorf("got %+v and %v after %d questions; want one, and a warning", result, err, asked)
	}
	e.cleanUp(t)
	e.expectSame(t, "SELECT ts FROM vals.odd")
}

func (e *env) valueTooLarge(t *testing.T) {
	t.Helper()
	e.query(t, e.target, "SET GLOBAL max_allowed_packet = 524288")
	e.failsUnpublished(t, "max_allowed_packet is 524288", task.Object{Database: "vals", Table: "large"})
}

// replicaLag makes the source a delayed replica of the target.
func (e *env) replicaLag(t *testing.T) {
	t.Helper()
	e.query(t, e.target, "SET GLOBAL max_execution_time = 0, GLOBAL autocommit = 1; CREATE USER replica; GRANT REPLICATION SLAVE ON *.* TO replica")
	e.source.Query(t, "SET GLOBAL gtid_purged = '"+e.query(t, e.target, "SELECT @@gtid_executed")+`';
		CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_USER = 'replica', SOURCE_AUTO_POSITION = 1, SOURCE_DELAY = 3600,
		SOURCE_PORT = `+e.query(t, e.target, "SELECT @@port")+"; START REPLICA")
	e.query(t, e.target, "CREATE DATABASE other")
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	brake, replica := &throttle{}, open(t, e.source, "root", "")
	go brake.follow(ctx, "source", replica)
	await := func(lagging bool) {
		for brake.lagging() != lagging {
			if !backoff.Sleep(ctx, lagInterval) {
				t.Fatalf("lagging() never returned %t", lagging)
			}
		}
	}
	await(true)
	brake.set("healthy", &lagSample{at: time.Now()})
	await(false)
	brake.set("healthy", nil)
	await(true)
	e.source.Query(t, "STOP REPLICA SQL_THREAD")
	await(false)
}

func TestRestoreOutlastsInterruptionsWhileItCompletesTables(t *testing.T) {
	t.Parallel()
	server := startServer(t, "--lower-case-table-names=0")
	e := &env{source: server, target: server}
	for n := range maxInterruptions + 2 {
		server.Query(t, fmt.Sprintf("CREATE DATABASE IF NOT EXISTS many; CREATE TABLE many.t%d (id INT PRIMARY KEY); INSERT INTO many.t%[1]d VALUES (1)", n))
	}
	r := e.attempt(t, 1, task.Object{Database: "many", AsDatabase: "restored"})
	connect, interruptions := r.Connect, 0
	r.Connect = func(ctx context.Context) (*Primary, error) {
		p, err := connect(ctx)
		if err != nil {
			return nil, err
		}
		batches := 0
		p.Throttle = func(context.Context) {
			if batches++; batches == 2 {
				interruptions++
				p.Close()
			}
		}
		return p, nil
	}
	if result, err := e.run(t, r); err != nil || result.Rows != maxInterruptions+2 || interruptions <= maxInterruptions {
		t.Errorf("got %+v and %v after %d interruptions", result, err, interruptions)
	}
}

func TestRestoreIgnoresCaseWithLowerCaseTableNames(t *testing.T) {
	t.Parallel()
	server := startServer(t, "--lower-case-table-names=1")
	e := &env{source: server, target: server}
	runFile(t, server, "shop.sql")
	e.restore(t, task.Object{Database: "Shop", Table: "INVOICES", AsTable: "Copy"})
	e.expect(t, "SELECT SUM(total) FROM shop.copy", "30")
	e.refused(t, e.attempt(t, 1, task.Object{Database: "shop", Table: "invoices", AsTable: "COPY"}), "`shop`.`copy` already exists")
}
