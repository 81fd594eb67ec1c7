// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strconv"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// prepareRelayLogTruncation creates a cluster of two in which db-1 has acknowledged transactions that it has not
// applied. mysqld 9.7 will truncate that relay log at startup, because it commits the same XA identifier twice, which
// is legal.
func (w *world) prepareRelayLogTruncation() {
	w.t.Helper()
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)")
	w.equal()
	reader, err := w.admin("db-1").db.Conn(w.t.Context())
	w.must(err)
	_, err = reader.ExecContext(w.t.Context(), "LOCK TABLES app.ledger READ") // the applier waits for it
	w.must(err)
	for id := range 3 {
		insert := "INSERT INTO app.ledger VALUES (" + strconv.Itoa(id+2) + ")"
		w.must(w.inOneSession("db-0", "XA START 'x'", insert, "XA END 'x'", "XA PREPARE 'x'", "XA COMMIT 'x'"))
	}
}

// A replica that was elected for the content of its relay logs must not open if mysqld then truncates them.
func TestWinnerWithTruncatedRelayLogStaysClosed(t *testing.T) {
	w := newWorld(t, 2)
	w.prepareRelayLogTruncation()
	w.instances["db-0"].kill()
	w.stopReceivers("db-1")
	w.instances["db-1"].killMysqld()
	all := held(w.await("db-1", "it reports what its files hold", func(s *wire.Snapshot) bool { return s.GetOffline() }))
	w.cas(func(h *ha) { h.epoch, h.primary, h.list, h.waitFor = h.epoch+1, "db-1", []string{"db-1"}, 0 })
	w.sendPrimary()
	w.await("db-1", "it leads, or says that it may lack something", func(s *wire.Snapshot) bool {
		return s.GetServer() != nil && (s.GetServer().GetOpen() || !s.GetIntact())
	})
	w.consistently("db-1", "it is closed unless it has all that it was elected for", func(s *wire.Snapshot) bool {
		return !s.GetServer().GetOpen() || held(s).Contains(all)
	})
}

// If a replica's mysqld crashes and truncates acknowledged transactions at startup, it must not report itself intact:
// the primary may be lost at that moment.
func TestReplicaWithTruncatedRelayLogIsNotIntact(t *testing.T) {
	w := newWorld(t, 2)
	w.prepareRelayLogTruncation()
	all := set(w.admin("db-0").query("SELECT @@GLOBAL.gtid_executed"))
	w.instances["db-0"].kill()
	w.crash("db-1")()
	if s := w.snapshot("db-1"); s.GetIntact() && !held(s).Contains(all) {
		t.Errorf("it acknowledged %s, has %s, and says that it has all", all, held(s))
	}
	w.instances["db-0"].start()
	w.await("db-1", "it has caught up with its source", func(s *wire.Snapshot) bool { return s.GetIntact() && held(s).Contains(all) })
	w.equal()
}
