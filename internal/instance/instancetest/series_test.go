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
