// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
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
	_, err = slow.ExecContext(w.t.Context(), "INSERT INTO ledger VALUES (1)")
	w.must(err)
	app.exec("INSERT INTO ledger VALUES (2)")
	w.equal() // a lagging replica would apply both inserts in parallel, in either order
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
	k, app := w.tasks(), w.connect("db-0")
	k.backup("physical", plan.Physical)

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

	w.insertOutOfOrder(app)
	app.exec(addNumbers)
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
	} else if strings.Contains(got.Restore.Warning, odd) {
		t.Errorf("a table that has passed its comparison is named: %s", got.Restore.Warning)
	}
}
