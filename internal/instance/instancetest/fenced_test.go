// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// The binlog of a primary that crashed holds rows that the server does not know any more, and a replica has them: under
// their GTID something else would be written, and the replica would skip it (ha-rules A2). Rows of an engine without
// transactions make it happen here; the operator's instances do not let them be made.
func TestAPrimaryThatLostRowsStaysFenced(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Options = append(n.setup.Options, "--disabled-storage-engines=")
	}
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE lost (id INT) ENGINE = MyISAM")
	resume := w.instances["db-1"].pause()
	result := w.waiting("INSERT INTO lost VALUES (1)")
	number := w.waitingGTID().String()
	number = number[:strings.LastIndexByte(number, '-')] // the second one changed nothing, and may be lost
	w.admin("db-0").exec("FLUSH BINARY LOGS")
	w.instances["db-0"].killMysqld()
	<-result
	resume()
	fenced := func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && strings.Contains(s.GetWhy(), number) && strings.Contains(s.GetWhy(), "must be re-cloned")
	}
	w.await("db-0", "it is fenced and says why", fenced)
	w.cas(func(*ha) {})
	w.sendPrimary() // the operator may repeat itself
	w.steady("db-0", "it is fenced and says why", fenced)

	n := w.instances["db-0"]
	n.kill()
	n.start() // nor does another pod forget
	w.await("db-0", "it is fenced and says why", func(s *wire.Snapshot) bool {
		if s.GetServer().GetOpen() || s.GetReady() {
			t.Fatalf("it has opened: %v", s)
		}
		return fenced(s)
	})
}
