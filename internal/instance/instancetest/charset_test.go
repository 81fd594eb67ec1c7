// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// collations shows the server's default if connections have it too. Theirs is the one in the server's greeting.
const collations = "SELECT IF(@@GLOBAL.collation_server = @@GLOBAL.collation_connection, @@GLOBAL.collation_server, 'mixed')"

// newUTF8MB3World returns instances of a build whose default character set is utf8mb3.
func newUTF8MB3World(t *testing.T) *world {
	t.Helper()
	bin := mysqld.BinOf(t, "8.4.2")
	w := newWorld(t, 2)
	w.bin = bin
	for _, n := range w.instances {
		n.setup.Paths.Mysqld = filepath.Join(bin, "mysqld")
	}
	return w
}

func TestNewClusterHasUTF8MB4WithEveryBuild(t *testing.T) {
	const want = "utf8mb4_0900_ai_ci"
	w := newUTF8MB3World(t)
	w.build(2)
	app := w.connect("db-0")
	app.exec("CREATE TABLE note (body VARCHAR(10) PRIMARY KEY)")
	app.exec("INSERT INTO note VALUES ('😀')")
	w.admin("db-0").expect(collations, want)
	w.admin("db-1").expect(collations, want)

	k := w.tasks()
	for id, method := range map[string]plan.Method{"physical": plan.Physical, "logical": plan.Logical} {
		k.backup(id, method)
	}
	for _, id := range []string{"physical", "logical"} {
		k.restoreInPlace(task.Restore{SnapshotID: id})
		w.admin("db-0").expect(collations, want)
	}
}

func TestExistingClusterKeepsUTF8MB3AcrossAnUpgrade(t *testing.T) {
	const want = "utf8mb3_general_ci"
	next := mysqld.BinOf(t, "9.7.4")
	w := newUTF8MB3World(t)
	w.bootstrap()
	w.openAll()
	w.must(w.inOneSession("db-0", "SET sql_log_bin = 0", "DROP TABLE IF EXISTS mysql.keelson_charset_utf8mb4")) // as in release 0.5.0
	w.crash("db-0")()
	w.openAll()
	w.admin("db-0").expect(collations, want)

	w.clone("db-1")
	w.grow("db-1")
	w.restartWith("db-1", next, func(*wire.VersionOrder) {})
	w.await("db-1", "it runs the new version", func(s *wire.Snapshot) bool {
		return s.GetMarker().GetVersion() == "9.7.4" && s.GetServer() != nil
	})
	w.admin("db-1").expect(collations, want)
}
