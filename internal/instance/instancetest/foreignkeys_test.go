// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const (
	forgetNativeKeys = "DROP TABLE mysql.keelson_native_foreign_keys" // as in release 0.5.0
	hasNativeKeys    = "SELECT @@innodb_native_foreign_keys"
)

// With its own default, MySQL 9.7.4 refuses the update, and the delete leaves a row in c and in d.
func TestForeignKeysCascadeThroughEveryLevel(t *testing.T) {
	const cascade = " ON DELETE CASCADE ON UPDATE CASCADE)"
	w := newWorld(t, 1)
	w.bootstrap()
	w.openAll()
	w.must(w.inOneSession("db-0", "CREATE DATABASE fk", "USE fk", "CREATE TABLE a (id INT PRIMARY KEY)",
		"CREATE TABLE b (a INT, id INT, PRIMARY KEY (a, id), FOREIGN KEY (a) REFERENCES a (id)"+cascade,
		"CREATE TABLE c (id INT PRIMARY KEY, a INT, b INT, FOREIGN KEY (a, b) REFERENCES b (a, id)"+cascade,
		"CREATE TABLE d (id INT PRIMARY KEY, c INT, FOREIGN KEY (c) REFERENCES c (id)"+cascade,
		"INSERT INTO a VALUES (1)", "INSERT INTO b VALUES (1, 1), (1, 2)", "INSERT INTO c VALUES (1, 1, 1), (2, 1, 2)",
		"INSERT INTO d VALUES (1, 1), (2, 2)", "UPDATE a SET id = 2", "DELETE FROM a"))
	w.admin("db-0").expect("SELECT (SELECT COUNT(*) FROM fk.c) + (SELECT COUNT(*) FROM fk.d)", "0")

	k := w.tasks()
	k.backup("logical", plan.Logical)
	k.restoreInPlace(task.Restore{SnapshotID: "logical"})
	w.admin("db-0").expect("SELECT /*!90700 @@innodb_native_foreign_keys AND */ 1", "1")
}

// A change on one instance after another would let REPLACE delete other rows on the replicas than on the primary.
func TestExistingClusterOn97KeepsItsForeignKeys(t *testing.T) {
	w := newWorld(t, 1)
	w.instances["db-0"].setup.Paths.Mysqld = filepath.Join(mysqld.BinOf(t, "9.7.4"), "mysqld")
	w.bootstrap()
	w.openAll()
	w.must(w.inOneSession("db-0", "SET sql_log_bin = 0", forgetNativeKeys))
	for range 2 {
		w.crash("db-0")()
		w.openAll()
		w.admin("db-0").expect(hasNativeKeys, "0")
	}

	// A copy has the value of its source, also without the setting that gave it.
	w.configure(map[string]string{mycnf.NativeKeys: "ON"}, "")
	w.crash("db-0")()
	w.openAll()
	k := w.tasks()
	k.backup("physical", plan.Physical)
	w.configure(nil, "")
	k.restoreInPlace(task.Restore{SnapshotID: "physical"})
	w.admin("db-0").expect(hasNativeKeys, "1")
}

func TestUpgradeTo97KeepsNativeForeignKeys(t *testing.T) {
	next, w := mysqld.BinOf(t, "9.7.4"), newUTF8MB3World(t)
	w.bootstrap()
	w.openAll()
	w.clone("db-1")
	w.grow("db-1")
	w.plant("db-1", forgetNativeKeys)
	w.restartWith("db-1", next, func(*wire.VersionOrder) {})
	w.await("db-1", "it runs the new version", func(s *wire.Snapshot) bool {
		return s.GetMarker().GetVersion() == "9.7.4" && s.GetServer() != nil
	})
	w.admin("db-1").expect(hasNativeKeys+" AND NOT EXISTS (SELECT 1 FROM mysql.keelson_native_foreign_keys)", "1")
}
