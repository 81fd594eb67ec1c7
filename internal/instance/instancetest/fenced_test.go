// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// A crashed primary's binlog has rows whose GTID the server has forgotten, and a replica has them. The GTID would be
// reused for another transaction, which the replica would skip (HA rule A2). The test provokes this with a
// non-transactional engine, which real instances disable.
func TestPrimaryWithLostRowsStaysFenced(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Options = append(n.setup.Options, "--disabled-storage-engines=")
	}
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE lost (id INT) ENGINE = MyISAM")
	resume := w.instances["db-1"].pause()
	result := w.waiting("INSERT INTO lost VALUES (1)")
	number := w.waitingGTID().String()
	number = number[:strings.LastIndexByte(number, '-')] // the second is a no-op and may be lost
	w.admin("db-0").exec("FLUSH BINARY LOGS")
	w.instances["db-0"].killMysqld()
	<-result
	resume()
	fenced := func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && strings.Contains(s.GetWhy(), number) && strings.Contains(s.GetWhy(), "must be re-cloned")
	}
	w.await("db-0", "it is fenced and reports why", fenced)
	w.cas(func(*ha) {})
	w.sendPrimary() // the operator may repeat the order
	w.consistently("db-0", "it is fenced and reports why", fenced)

	n := w.instances["db-0"]
	n.kill()
	n.start() // it also survives a restart
	w.await("db-0", "it is fenced and reports why", func(s *wire.Snapshot) bool {
		if s.GetServer().GetOpen() || s.GetReady() {
			t.Fatalf("it has opened: %v", s)
		}
		return fenced(s)
	})
}
