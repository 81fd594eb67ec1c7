// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// A tag such as latest may hold any MySQL series. A newer one would upgrade the data directory irreversibly at
// startup.
func TestImageOfAnotherSeriesLeavesDataUnchanged(t *testing.T) {
	w := newWorld(t, 1)
	w.bootstrap()
	w.openAll()
	n := w.instances["db-0"]
	series := n.stored().Series
	if series == "" {
		t.Fatal("the marker does not say which series the data is of")
	}
	n.terminate()
	n.awaitExit()

	right, other := n.setup.Paths.Mysqld, filepath.Join(t.TempDir(), "mysqld")
	script := "#!/bin/sh\n" + `case "$*" in *--version*) echo "mysqld  Ver 8.4.6 for Linux on x86_64 (test)"; exit;; esac` + "\n" +
		"exec " + right + ` "$@"` + "\n"
	if strings.HasPrefix(series, "8.4") {
		script = strings.Replace(script, "8.4.6", "9.7.4", 1)
	}
	w.must(os.WriteFile(other, []byte(script), 0o755))
	n.setup.Paths.Mysqld = other
	n.start()
	s := w.await("db-0", "it refuses", inState(wire.State_STATE_QUARANTINED))
	if !strings.Contains(s.GetWhy(), "the data belongs to MySQL "+series) || s.GetMarker().GetSeries() != series ||
		strings.HasPrefix(s.GetMysqlVersion(), series) || s.GetMysqlVersion() == "" {
		t.Errorf("it reports %q, data of %q and mysqld %q", s.GetWhy(), s.GetMarker().GetSeries(), s.GetMysqlVersion())
	}
	n.terminate()
	n.awaitExit()

	n.setup.Paths.Mysqld = right
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
}

// The operator replaces such an instance only after it has compared the GTID set with the primary's.
func TestFailedUpgradeIsReportedWithTheGTIDSet(t *testing.T) {
	const name = "db-0"
	w := newWorld(t, 1)
	w.build(1)
	w.connect(name).exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	n, executed := w.instances[name], set(w.admin(name).query("SELECT @@GLOBAL.gtid_executed"))
	n.terminate()
	n.awaitExit()

	newer := filepath.Join(t.TempDir(), "mysqld")
	script := "#!/bin/sh\n" + `case "$*" in *--version*) echo "mysqld  Ver ` + n.stored().Series + `.99 for Linux"; exit;; esac` + "\n" +
		"exec " + n.setup.Paths.Mysqld + ` "$@"` + "\n"
	w.must(os.WriteFile(newer, []byte(script), 0o755))
	dictionary := filepath.Join(n.setup.Paths.Datadir(), "mysql.ibd")
	w.must(os.Rename(dictionary, dictionary+".away"))
	n.setup.Paths.Mysqld = newer
	n.start()
	if s := w.await(name, "its upgrade has failed", (*wire.Snapshot).GetUpgradeFailed); s.GetMysqldExits() < 3 {
		t.Errorf("the upgrade counts as failed after %d exits", s.GetMysqldExits())
	}
	w.cas(func(*ha) {})
	_, err := w.pool.SetRole(t.Context(), n.key(), &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
	w.must(err)
	w.await(name, "it is fenced and reports what it has", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && s.GetUpgradeFailed() && held(s).Contains(executed)
	})

	w.must(os.Rename(dictionary+".away", dictionary))
	w.cas(func(*ha) {})
	w.sendPrimary()
	w.await(name, "it runs, and the failure is cleared", func(s *wire.Snapshot) bool { return s.GetServer() != nil && !s.GetUpgradeFailed() })
}
