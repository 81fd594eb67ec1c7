// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const misprinted = `SET NAMES utf8mb4, time_zone = '+09:00'; USE app;
	CREATE TABLE odd (e ENUM('👍', '👎'), f FLOAT DEFAULT 1234567.875, j JSON, at TIMESTAMP NULL, day DATE AS (DATE(at)) STORED,
		g TEXT AS (CONCAT(e, '📁'''))) COLLATE utf8mb4_bin;
	INSERT INTO odd (e, j, at) VALUES ('👍', JSON_ARRAY(1.50, NOW()), '2024-03-01 02:00:00');
	CREATE TABLE audit SELECT f, j FROM odd; CREATE USER author; GRANT ALL ON app.* TO author;
	CREATE DEFINER = author FUNCTION unit() RETURNS INT DETERMINISTIC RETURN 1; CREATE VIEW calls AS SELECT unit() AS n;
	CREATE DEFINER = author VIEW b AS SELECT f FROM audit; CREATE VIEW a AS SELECT f FROM b WHERE f > 0 WITH CHECK OPTION;
	SET sql_mode = 'HIGH_NOT_PRECEDENCE,NO_BACKSLASH_ESCAPES'; CREATE EVENT once ON SCHEDULE AT '2037-01-01' DISABLE COMMENT 'a\' DO SET @a = '\';
	SET sql_mode = DEFAULT; CREATE TABLE t (id INT PRIMARY KEY); CREATE TABLE ledger (v INT); INSERT INTO ledger VALUES (1), (2);`

// The first identifier is used twice, and the transactions are in two binlog files.
const preparedTransactions = `USE app;
	XA START 'a'; INSERT INTO t VALUES (1); XA END 'a'; XA PREPARE 'a'; XA COMMIT 'a';
	XA START 'a'; UPDATE t SET id = 2 WHERE id = 1; SAVEPOINT s; INSERT INTO t VALUES (3); XA END 'a'; XA PREPARE 'a';
	FLUSH BINARY LOGS; SET binlog_transaction_compression = ON;
	XA START 'b', x'ff', 7; INSERT INTO t VALUES (4); XA END 'b', x'ff', 7; XA PREPARE 'b', x'ff', 7;
	XA START 'c'; INSERT INTO t VALUES (5); XA END 'c'; XA PREPARE 'c';
	XA START 'empty'; XA END 'empty'; XA PREPARE 'empty';`

func TestLogicalAndPhysicalBackupsKeepValuesAndPreparedTransactions(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	k := w.volumeTasks()
	awaitArchive := k.archive()
	w.script("db-0", misprinted+preparedTransactions)
	w.script("db-0", "CREATE TABLE app.daily (at TIMESTAMP, day DATE AS (at), UNIQUE one_a_day (day))")
	for method, want := range map[plan.Method]string{plan.Physical: "", plan.Logical: "app.daily.one_a_day"} {
		k.backUpWithWarning(method, want)
	}
	w.equal() // the temporary table for the labels has created no GTID
	w.script("db-0", "XA COMMIT 'a'; XA ROLLBACK 'c'; XA COMMIT 'empty'; DELETE FROM app.audit")
	// The rows get another order on the primary than they have in the backups.
	w.script("db-0", "USE app; SET sql_log_bin = 0; UPDATE ledger SET v = 3 - v; SET sql_log_bin = 1;"+addNumbers)
	all := awaitArchive()

	for _, id := range []string{"physical", "logical"} {
		got := k.restoreInPlace(task.Restore{SnapshotID: id, GTIDSet: &all})
		for _, want := range []string{"transactions X'62',X'ff',7 were prepared", "`app`.`ledger` may have other AUTO_INCREMENT", "`app`.`odd`.`day`"} {
			if !strings.Contains(got.Warning, want) {
				t.Errorf("the restore of the %s backup has the warning %q, without %q", id, got.Warning, want)
			}
		}
		if !strings.Contains(got.Finding.Message, "`app`.`ledger` may differ") || !strings.Contains(got.Finding.Message, "`app`.`odd`") {
			t.Errorf("the restore of the %s backup has the finding %+v", id, got.Finding)
		}
		w.script("db-0", "XA COMMIT 'b', x'ff', 7; INSERT INTO app.odd (e) VALUES (2)")
		app := w.connect("db-0")
		app.expectRows("2,3,4")
		app.expect("SELECT COUNT(*) FROM a, calls", "0")
		w.admin("db-0").expect("SELECT CONCAT(Select_priv, Execute_priv, account_locked) FROM mysql.user WHERE User = 'author'", "NNN")
		app.expect("SELECT EVENT_COMMENT FROM information_schema.EVENTS", `a\`)
		app.expect("SELECT GROUP_CONCAT(CONCAT_WS(' ', g, f * 1e0, j -> '$[0]', JSON_TYPE(j -> '$[1]'), day) ORDER BY e) FROM odd",
			"👍📁' 1234567.875 1.50 DATETIME 2024-03-01,👎📁' 1234567.875")
	}

	w.script("db-0", inexactTable)
	w.script("db-0", "CREATE TABLE mysql."+naming.TableImport+" (id INT PRIMARY KEY)")
	w.script("db-0", "XA START 'd'; DELETE FROM app.t; XA END 'd'; XA PREPARE 'd'; FLUSH BINARY LOGS; PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
	k = w.volumeTasks()
	if got := k.tryDump("purged"); got.Error != "" || !strings.Contains(strings.Join(got.Backup.Warnings, ""), "X'64',X'',1") {
		t.Errorf("a dump after the binlog was purged ends with %s %+v", got.Error, got.Backup)
	}
	if got := k.run(k.drill(task.Restore{SnapshotID: "purged"})); got.Error != "" || !strings.Contains(got.Restore.Finding.Message, "X'64',X'',1") ||
		!strings.Contains(got.Restore.Finding.Message, "before the cutover of an import") ||
		!strings.HasPrefix(got.Restore.Finding.Message, "columns of `app`.`clock` may differ") {
		t.Errorf("the restore of that dump ends with %s %+v", got.Error, got.Restore)
	}
}

func (k tasks) backUpWithWarning(method plan.Method, want string) {
	k.w.t.Helper()
	t := k.base
	t.Kind, t.Backup = task.KindBackup, &task.Backup{ID: string(method), Method: method, Donors: []string{"db-1", "db-0"}, RetentionDays: 7}
	if got := k.run(t); got.Error != "" || !strings.Contains(strings.Join(got.Backup.Warnings, ""), want) {
		k.w.t.Fatalf("%s backup: %s %+v, want a warning with %q", method, got.Error, got.Backup, want)
	}
}
