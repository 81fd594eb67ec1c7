// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"
)

// InnoDB orders a table without a key by insertion, and a replica inserts in commit order. Adding an auto-increment
// column would number the rows differently there, and an update by number would hit another row although the GTID sets
// are equal.
func TestRowsHaveTheSameNumbersEverywhere(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	app := w.connect("db-0")
	app.exec("CREATE TABLE ledger (v INT)")
	slow, err := app.db.BeginTx(t.Context(), nil)
	w.must(err)
	_, err = slow.ExecContext(t.Context(), "INSERT INTO ledger VALUES (1)")
	w.must(err)
	app.exec("INSERT INTO ledger VALUES (2)")
	w.must(slow.Commit())
	const number = "ALTER TABLE ledger ADD id INT AUTO_INCREMENT PRIMARY KEY"
	if err := app.try(number); err != nil {
		if !strings.Contains(err.Error(), "there can be only one auto column") {
			t.Error(err)
		}
		app.exec(number + ", DROP COLUMN my_row_id") // as in docs/troubleshooting.md
	}
	app.exec("UPDATE ledger SET v = 10 WHERE id = 1")
	w.equal()
	const rows = "SELECT id, v FROM app.ledger ORDER BY id"
	if primary, replica := w.admin("db-0").query(rows), w.admin("db-1").query(rows); replica != primary {
		t.Errorf("the primary has\n%s\nand the replica\n%s", primary, replica)
	}
}
