// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"fmt"
	"strconv"
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/control"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const repairSchema = `SET NAMES utf8mb4; CREATE DATABASE shop; CREATE DATABASE other; USE shop;
	CREATE TABLE parent (id INT PRIMARY KEY, name VARCHAR(9) CHARSET utf8mb4, doc JSON, big MEDIUMBLOB, at TIMESTAMP NULL,
		day DATE AS (DATE(at)) STORED, flag INT AS (ISNULL(name) OR name REGEXP 'x'));
	CREATE TABLE other.child (id INT PRIMARY KEY, parent INT, FOREIGN KEY (parent) REFERENCES shop.parent (id) ON DELETE CASCADE);
	CREATE TABLE plain (id INT PRIMARY KEY, n SMALLINT, CHECK (id > 0)); CREATE TABLE keyless (n INT); CREATE TABLE gone (id INT);
	CREATE TABLE ledger (id SERIAL, writer INT);
	CREATE TRIGGER stamp BEFORE INSERT ON parent FOR EACH ROW SET NEW.id = NEW.id;
	INSERT INTO parent (id, name, doc, big, at) VALUES (1, '👍', JSON_OBJECT('at', NOW()), REPEAT(x'005c27ff', 600000), '2024-03-01 02:00:00');
	INSERT INTO parent (id) VALUES (2), (3), (4); INSERT INTO other.child VALUES (1, 1), (2, 2), (3, 3);
	INSERT INTO plain VALUES (1, 1); INSERT INTO keyless VALUES (1), (2);
	CREATE VIEW named AS SELECT id, ISNULL(name) unnamed FROM parent; CREATE PROCEDURE greet() SELECT 'old'`

// repairSummary has what the cases change, apart from definitions.
const repairSummary = `SELECT CONCAT_WS(' ', (SELECT GROUP_CONCAT(CONCAT_WS('/', id, HEX(name), JSON_TYPE(doc->'$.at'), CRC32(big), day) ORDER BY id)
	FROM shop.parent), (SELECT SUM(id) FROM other.child), (SELECT SUM(n) FROM shop.plain), (SELECT SUM(n) FROM shop.keyless),
	(SELECT COUNT(*) FROM information_schema.SCHEMATA), (SELECT COUNT(*) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA = 'shop'),
	(SELECT COUNT(*) FROM information_schema.TABLE_CONSTRAINTS WHERE TABLE_SCHEMA = 'shop'),
	(SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop'))`

func startRepairRig(t *testing.T, flags ...string) *rig {
	t.Helper()
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: sourceBin(t), Flags: append(flags, "--default-time-zone=+09:00")}))
	r.source.Exec(t, repairSchema)
	r.task.Import.Method, r.task.Import.Config["default_time_zone"] = check.Logical, "+09:00"
	if found := r.run(t, task.KindImportCopy); len(found.Blockers) > 0 {
		t.Fatalf("the blockers are %q", found.Blockers)
	}
	r.follow(t)
	if len(r.verify(t)) > 0 {
		t.Fatalf("an exact copy is repaired: %+v", r.request.Status.Verification)
	}
	return r
}

// settles waits until the cluster has the source's statements and is verified, and returns the repairs.
func (r *rig) settles(t *testing.T) string {
	t.Helper()
	r.source.Exec(t, "INSERT INTO shop.ledger (writer) VALUES (-1)")
	const marks = "SELECT COUNT(*) FROM shop.ledger WHERE writer = -1"
	want := r.source.Value(t, marks)
	r.sync(t, func(report control.Report) bool {
		if report.Problem != "" && !report.Temporary {
			t.Fatal(report.Problem)
		}
		row, err := tables.QueryRow(t.Context(), r.primary(), marks)
		return err == nil && row[0] == want
	})
	v := r.sync(t, func(report control.Report) bool { return report.Verification.CompletionTime != nil }).Verification
	expectValue(t, r.primary(), repairSummary, r.source.Value(t, repairSummary))
	return fmt.Sprint(v.Repairs)
}

func TestImportRepairsWhatDiffers(t *testing.T) {
	r := startRepairRig(t, legacy.WithGTIDs()...)
	const sourceHistory = "SELECT @@GLOBAL.gtid_executed"
	before := r.source.Value(t, sourceHistory)
	r.source.Exec(t, `SET NAMES utf8mb4, sql_log_bin = 0; USE shop; UPDATE parent SET name = 'changed' WHERE id = 2; DROP TABLE gone;
		ALTER TABLE plain MODIFY n INT; ALTER TABLE keyless ADD UNIQUE (n); CREATE DATABASE added; CREATE TABLE added.t (id INT);
		CREATE VIEW z AS SELECT id FROM named; CREATE VIEW a AS SELECT id FROM z; CREATE EVENT later ON SCHEDULE AT '2035-01-01' DO SELECT 0;
		CREATE TRIGGER counted BEFORE UPDATE ON ledger FOR EACH ROW DO 0;
		SET sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'; DROP PROCEDURE greet; CREATE PROCEDURE greet() SELECT 'new' || '\' AS "a"`)
	r.request.AlmostFull = "db-0"
	expectText(t, r.repairAll(t), "volume of db-0")
	r.request.AlmostFull = ""
	if left := r.repairAll(t); len(left) > 0 {
		t.Fatalf("objects still differ: %+v", left)
	}
	expectValue(t, r.source.DB, sourceHistory, before)
	r.source.Exec(t, "DELETE FROM shop.parent WHERE id = 3") // it must cascade between the new tables
	expectText(t, r.settles(t), "`parent` the values", "`plain` the definition", "`keyless` the definition", "`added`.`t` the cluster lacks",
		"table `shop`.`gone`", "view `shop`.`a`", "event `shop`.`later`", "triggers of `shop`.`ledger`", "procedure `shop`.`greet`")
	expectValue(t, r.primary(), `SELECT GROUP_CONCAT(DATA_TYPE, COLUMN_KEY ORDER BY TABLE_NAME) FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = 'shop' AND COLUMN_NAME = 'n'`, "intUNI,int")
	expectValue(t, r.primary(), "CALL shop.greet()", `new\`)
	expectValue(t, r.primary(), "SELECT @@super_read_only", "1")
	expectText(t, r.step(t, mysqlv1.ImportFencing).Final.Local, feed.InsertedPrefix)
}

func TestImportGetsPastWhatItCannotApply(t *testing.T) {
	r := startRepairRig(t)
	stop := r.write(t)
	for _, c := range []struct{ name, unlogged, logged, want string }{
		{
			"a missing row", "INSERT INTO parent (id) VALUES (9)",
			`BEGIN; UPDATE plain SET n = n + 1; UPDATE parent SET name = 'x' WHERE id = 9; UPDATE keyless SET n = n + 10; COMMIT;
			DELETE FROM parent WHERE id = 2; ALTER TABLE parent ADD late INT;
			XA START 'x'; INSERT INTO other.child VALUES (9, 9); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'`, "error 1032",
		},
		{"DDL", "ALTER TABLE gone ADD x INT", "ALTER TABLE gone DROP x, RENAME moved; INSERT INTO moved VALUES (1)", "error 1091"},
		{
			"a definer that is not imported yet", "CREATE USER late; GRANT ALL ON shop.* TO late",
			"CREATE DEFINER = late FUNCTION first_id() RETURNS INT DETERMINISTIC RETURN 1; CREATE VIEW calls AS SELECT first_id()", "view `shop`.`calls`",
		},
		{"a missing routine", "CREATE PROCEDURE p() DO 0", "ALTER PROCEDURE p COMMENT 'c'", "procedure `shop`.`p`"},
		{
			"renumbered rows", "DELETE FROM keyless WHERE n = 11; INSERT INTO keyless VALUES (11)",
			"ALTER TABLE keyless ADD id INT AUTO_INCREMENT PRIMARY KEY", "`keyless` the values",
		},
	} {
		t.Log(c.name)
		r.source.Exec(t, "USE shop; SET sql_log_bin = 0; "+c.unlogged+"; SET sql_log_bin = 1; "+c.logged)
		expectText(t, r.settles(t), c.want)
	}
	expectValue(t, r.primary(), "SELECT SECURITY_TYPE FROM information_schema.ROUTINES WHERE ROUTINE_NAME = 'first_id'", "DEFINER")
	r.notesDDLBeforeARestart(t)
	r.undoesACommitInTheCluster(t)
	written := stop()
	r.settles(t)
	expectValue(t, r.primary(), "SELECT COUNT(*) FROM shop.ledger WHERE writer >= 0", strconv.FormatInt(written, 10))
	r.abortsACutoverAfterDDL(t)
}

func (r *rig) notesDDLBeforeARestart(t *testing.T) {
	t.Helper()
	stored := r.request.Status.Verification
	r.request.Paused = true
	r.sync(t, func(control.Report) bool { return true })
	r.source.Exec(t, "SET sql_log_bin = 0; UPDATE shop.plain SET n = 70; SET sql_log_bin = 1; ALTER TABLE shop.plain ADD x INT")
	r.sync(t, func(control.Report) bool {
		return tables.Exec(t.Context(), r.primary(), "SELECT x FROM shop.plain") == nil
	})
	r.restartAgent(t)
	r.request.Status.Verification, r.request.Paused = stored, false
	expectText(t, r.settles(t), "`plain` the values")
}

func (r *rig) undoesACommitInTheCluster(t *testing.T) {
	t.Helper()
	r.hold(t, "XA START 'y'; INSERT INTO shop.plain (id, n) VALUES (5, 5); XA END 'y'; XA PREPARE 'y'")()
	r.sync(t, func(control.Report) bool { return tables.Exec(t.Context(), r.primary(), "XA COMMIT 'y'") == nil })
	r.source.Exec(t, "XA ROLLBACK 'y'")
	expectText(t, r.settles(t), "XA transaction", "`plain` the source has 1 rows, and the cluster 2")
}

func (r *rig) abortsACutoverAfterDDL(t *testing.T) {
	t.Helper()
	r.request.Paused = true // like a table that takes long to compare
	r.sync(t, func(control.Report) bool { return true })
	r.source.Exec(t, "ALTER TABLE shop.plain DROP x")
	expectText(t, r.step(t, mysqlv1.ImportFencing).Problem, "changed since they were compared")
}

// Before MySQL 9.7, the source shows a four-byte label only in a row.
func TestImportLearnsALabelBeforeTheCutover(t *testing.T) {
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: sourceBin(t)}))
	r.source.Exec(t, "CREATE DATABASE shop COLLATE utf8mb4_bin; CREATE TABLE shop.t (id INT PRIMARY KEY, mood ENUM('none', '👍'))")
	r.task.Import.AcceptDifferences = []string{"shop.t.mood"}
	r.run(t, task.KindImportCopy)
	r.follow(t)
	expectText(t, r.verify(t), "[]")
	r.source.Exec(t, "INSERT INTO shop.t VALUES (1, '👍')")
	r.request.WantsCutover = true
	r.sync(t, func(report control.Report) bool { return report.Verification.CompletionTime != nil })
	expectText(t, r.step(t, mysqlv1.ImportFencing).Done, "true")
	expectValue(t, r.primary(), "SELECT mood FROM shop.t", "👍")
}

func TestRepairDoesNotGuessAboutHiddenXA(t *testing.T) {
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Privileges: legacy.MinimalPrivileges}))
	r.source.Exec(t, "CREATE DATABASE shop; CREATE TABLE shop.t (id INT PRIMARY KEY)")
	r.task.Import.AcceptDifferences = nil
	r.run(t, task.KindImportCopy)
	r.follow(t)
	expectText(t, r.verify(t), "[]")
	r.source.Exec(t, "XA START 'x'; XA END 'x'; XA ROLLBACK 'x'; SET sql_log_bin = 0; INSERT INTO shop.t VALUES (1)")
	expectText(t, r.repairAll(t), "XA_RECOVER_ADMIN")
	r.source.Exec(t, "GRANT XA_RECOVER_ADMIN ON *.* TO "+legacy.User)
	expectText(t, r.repairAll(t), "[]")
	expectValue(t, r.primary(), "SELECT id FROM shop.t", "1")
}
