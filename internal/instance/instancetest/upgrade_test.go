// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// restartWith restarts an instance with another mysqld, and sends the command for which it must then wait.
func (w *world) restartWith(name, bin string, change func(*wire.VersionOrder)) {
	w.t.Helper()
	n := w.instances[name]
	n.terminate()
	n.awaitExit()
	n.setup.Paths.Mysqld = filepath.Join(bin, "mysqld")
	n.start()
	s := w.await(name, "it waits for a command", inState(wire.State_STATE_QUARANTINED))
	order := &wire.VersionOrder{Order: w.header(), Incarnation: s.GetMarker().GetIncarnation(), Version: s.GetMysqlVersion()}
	change(order)
	w.must(w.pool.ChangeVersion(w.t.Context(), n.key(), order))
}

func TestReplicaIsUpgradedAndRolledBackOnCommand(t *testing.T) {
	old, next := mysqld.BinOf(t, "8.0.32"), mysqld.BinOf(t, "8.4.2")
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Paths.Mysqld = filepath.Join(old, "mysqld")
	}
	const primary, replica = "db-0", "db-1"
	w.bootstrap()
	w.clone(replica)
	w.openAll()
	admin := w.admin(primary)
	admin.exec("CREATE TABLE app.t (id INT PRIMARY KEY)")
	admin.exec("CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'")
	w.catchUp(replica)
	reply, err := w.pool.Preflight(t.Context(), w.instances[primary].key())
	if err != nil || !slices.Equal(reply.GetNativeAccounts(), []string{"'legacy'@'%'"}) || reply.GetPreparedXa() {
		t.Errorf("Preflight() = %v, %v; want only the account legacy", reply, err)
	}
	replicates := func(version, id string) {
		t.Helper()
		admin.exec("INSERT INTO app.t VALUES (" + id + ")")
		all := set(admin.query("SELECT @@GLOBAL.gtid_executed"))
		w.sendReplica(replica)
		w.await(replica, "it has applied everything on "+version, func(s *wire.Snapshot) bool {
			return s.GetMarker().GetVersion() == version && set(s.GetGtid().GetExecuted()).Equal(all) && s.GetServer() != nil
		})
	}

	replicates("8.0.32", "0") // 8.4 could not apply the CREATE USER, because its plugin is disabled there
	w.restartWith(replica, next, func(*wire.VersionOrder) {})
	w.learn(replica)
	replicates("8.4.2", "1")

	w.restartWith(replica, old, func(o *wire.VersionOrder) { o.Discard = true })
	w.clone(replica)
	replicates("8.0.32", "2")
}
