// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const addNumbers = "ALTER TABLE ledger ADD id INT AUTO_INCREMENT PRIMARY KEY"

// insertOutOfOrder creates a table without a key. InnoDB orders it by insertion, and a replica inserts in commit order,
// so adding an auto-increment column numbers the rows differently there although the GTID sets are equal.
func (w *world) insertOutOfOrder(app *session) {
	w.t.Helper()
	app.exec("CREATE TABLE ledger (v INT)")
	slow, err := app.db.BeginTx(w.t.Context(), nil)
	w.must(err)
	_, err = slow.ExecContext(w.t.Context(), "INSERT INTO ledger VALUES (0)")
	w.must(err)
	app.exec("INSERT INTO ledger VALUES (2)")
	// Without a statement after that commit, a replica or a restore could apply both in parallel, in either order.
	_, err = slow.ExecContext(w.t.Context(), "UPDATE ledger SET v = 1 WHERE v = 0")
	w.must(err)
	w.must(slow.Commit())
}

func TestInvisibleKeysKeepRowNumbersEqual(t *testing.T) {
	w := newWorld(t, 2)
	w.configure(map[string]string{"sql_generate_invisible_primary_key": "ON"})
	w.build(2)
	app := w.connect("db-0")
	w.insertOutOfOrder(app)
	if err := app.try(addNumbers); err != nil {
		if !strings.Contains(err.Error(), "there can be only one auto column") {
			t.Error(err)
		}
		app.exec(addNumbers + ", DROP COLUMN my_row_id") // as in docs/troubleshooting.md
	}
	app.exec("UPDATE ledger SET v = 10 WHERE id = 1")
	w.equal()
	const rows = "SELECT id, v FROM app.ledger ORDER BY id"
	w.admin("db-1").expect(rows, w.admin("db-0").query(rows))
}

func TestReplicaWithOtherRowNumbersIsReportedAsBroken(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	k, app := w.volumeTasks(), w.connect("db-0")

	// Rows from one session have the same order everywhere.
	const odd = "`it's ?`"
	app.exec("CREATE TABLE " + odd + " (`a?` TEXT CHARSET latin1, j JSON, p POINT, f FLOAT, at TIMESTAMP NULL, b BIT(3), g INT AS (f))")
	app.exec("INSERT INTO " + odd + " VALUES ('é', '[1]', POINT(1, 2), 0.1, NOW(), 5, DEFAULT), (NULL,NULL,NULL,NULL,NULL,NULL,DEFAULT)")
	app.exec("ALTER TABLE " + odd + " ADD id INT AUTO_INCREMENT PRIMARY KEY")
	w.eventually("the replica passes the comparison", func() bool {
		replica := w.admin("db-1")
		return replica.try("DO (SELECT 1 FROM mysql.keelson_row_checks)") == nil &&
			replica.query("SELECT COUNT(*) FROM mysql.keelson_row_checks") == "1"
	})

	// This lock delays the comparison until the replica has been backed up with its own numbers.
	w.insertOutOfOrder(app)
	delay, err := w.admin("db-0").db.BeginTx(t.Context(), nil)
	w.must(err)
	_, err = delay.ExecContext(t.Context(), "SELECT * FROM mysql.keelson_row_checks FOR UPDATE")
	w.must(err)
	app.exec(addNumbers)
	k.backupFrom("db-1", "physical", plan.Physical)
	w.must(delay.Rollback())
	app.exec("UPDATE ledger SET v = 10 WHERE id = 2")
	w.eventually("the replica has overwritten the other row, or has stopped", func() bool {
		return w.admin("db-1").query("SELECT SUM(v) FROM app.ledger") == "12" || !w.snapshot("db-1").GetServer().GetApplierRunning()
	})
	// The planner re-clones a replica in this state, and does not elect it.
	w.await("db-1", "its applier is broken", func(s *wire.Snapshot) bool {
		return !s.GetServer().GetApplierRunning() && s.GetServer().GetApplierError() != ""
	})
	w.admin("db-1").expect(`SELECT COUNT(*) FROM performance_schema.replication_applier_status_by_worker
		WHERE LAST_ERROR_MESSAGE LIKE '%rows of this table differ%ledger%'`, "1")
	app.expect("SELECT GROUP_CONCAT(v ORDER BY id) FROM ledger", "1,10")

	w.shrink("db-1")
	k.backup("incremental", plan.Incremental)
	if got := k.run(k.drill(task.Restore{SnapshotID: "incremental"})); got.Error != "" {
		t.Errorf("the comparison cannot be replayed: %s", got.Error)
	} else if found := got.Restore.Finding.Message; !strings.Contains(found, "rows of `app`.`ledger` may differ") {
		t.Errorf("the backup of the replica has the finding %q", found)
	}
}

// No time zone that a logical copy tries reproduces the generated value.
const inexactTable = "SET time_zone = '+00:07'; CREATE TABLE app.clock (ts TIMESTAMP, t TIME AS (ts) STORED) SELECT NOW() ts"

func TestRestoreOfRenumberedRowsWaitsForTheUser(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k, app := w.volumeTasks(), w.connect("db-0")
	awaitArchive := k.archive()
	w.script("db-0", inexactTable)
	k.backupFrom("db-0", "before", plan.Physical)
	w.script("db-0", "USE app; CREATE TABLE exact (v INT); INSERT INTO exact VALUES (1); ALTER TABLE exact ADD id SERIAL PRIMARY KEY")
	w.insertOutOfOrder(app)
	app.exec(addNumbers)
	app.exec("DELETE FROM ledger WHERE id = 1")
	w.eventually("both tables are compared", func() bool {
		admin := w.admin("db-0")
		return admin.try("DO (SELECT 1 FROM mysql.keelson_row_checks LIMIT 1)") == nil &&
			admin.query("SELECT COUNT(*) FROM mysql.keelson_row_checks") == "2"
	})
	statement := w.admin("db-0").query("SELECT gtid FROM mysql.keelson_row_checks WHERE table_name LIKE '%ledger%'")
	w.await("db-0", "it asks for a full backup", func(s *wire.Snapshot) bool { return s.GetNumbered() == statement })
	awaitArchive()

	restore := k.base
	restore.Kind, restore.Restore = task.KindTables, &task.Restore{}
	restore.Tables = &task.Tables{
		Prefix: "_keelson_restore_test", Attempt: 1, ClusterUID: w.ha.uid, AcceptFile: w.file("tables-00000000"),
		Objects:      []task.Object{{Database: database, AsDatabase: "copy"}},
		PasswordFile: w.file(naming.LoaderPassword(w.secrets[naming.KeyClonePassword])),
	}
	report, _ := k.start(restore)
	ended := func() bool { s := report.Status(); return s.Error != "" || s.Tables != nil && s.Tables.Tables > 0 }
	w.eventually("the restore waits", func() bool { return report.Status().Stage == task.StageAwaitingAcceptance || ended() })
	if ended() {
		t.Fatalf("the restore did not wait: %+v", report.Status())
	}
	found := report.Status().Restore.Finding
	if !strings.Contains(found.Message, "rows of `app`.`ledger` may differ") {
		t.Errorf("the finding is %+v", found)
	}
	w.admin("db-0").expect("SHOW DATABASES WHERE `Database` RLIKE 'copy|keelson'", "")
	w.must(os.WriteFile(restore.Tables.AcceptFile, []byte(found.ID), 0o600))
	w.eventually("the restore waits again", func() bool {
		s := report.Status()
		return s.Stage == task.StageAwaitingAcceptance && s.Restore.Finding != found || ended()
	})
	first := found
	if found = report.Status().Restore.Finding; ended() || !strings.HasPrefix(found.Message, "columns of `app`.`clock` may differ") {
		t.Fatalf("the inexact copy did not wait: %+v, %+v", report.Status(), found)
	}
	if first.Blocks(map[string]string{naming.AnnotationAccept: found.ID}) || !found.Blocks(map[string]string{naming.AnnotationAccept: first.ID}) {
		t.Errorf("%s must also accept %s for a retry, but not the reverse", found.ID, first.ID)
	}
	w.admin("db-0").expect("SHOW DATABASES LIKE 'copy'", "")
	w.must(os.WriteFile(restore.Tables.AcceptFile, []byte(found.ID), 0o600))
	w.eventually("the restore ends", ended)
	w.admin("db-0").expect("SELECT CONCAT(c.v, ' instead of ', a.v) FROM copy.ledger c, app.ledger a", "1 instead of 2")

	w.script("db-0", "DROP TABLE app.clock, copy.clock")
	k.backupFrom("db-0", "after", plan.Physical)
	app.exec("INSERT INTO ledger (v) VALUES (3)")
	awaitArchive()
	if got := k.run(k.drill(task.Restore{})); got.Error != "" || got.Restore.Finding.ID != "" {
		t.Errorf("after the next full backup: %s %+v", got.Error, got.Restore)
	}
}
