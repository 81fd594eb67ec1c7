// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// A replica syncs and rotates a full relay log after it has reported the transaction as received, and before it
// acknowledges it. If its disk is slower than the network, that must not get the primary replaced.
func TestSlowRelayLogRotationIsNoHangOfThePrimary(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY, v TEXT)")
	w.equal()
	replica := w.admin("db-1")
	replica.exec("SET GLOBAL max_relay_log_size = 32768")
	// The applier is behind, as with a large transaction. At the end of the file, it would block SHOW REPLICA STATUS.
	replica.db.SetMaxIdleConns(1) // keeps the lock
	replica.exec("LOCK TABLES app.ledger READ")
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1, '')")

	// The rotation writes a copy of the index, and a lease blocks it from opening that file.
	index, err := os.OpenFile(replica.query("SELECT @@relay_log_index")+"_crash_safe", os.O_RDONLY|os.O_CREATE, 0o600)
	w.must(err)
	defer func() { _ = index.Close() }() // nothing was written
	w.must(index.Chmod(0o666))           // mysqld may run as another user
	lease := func(kind int) {
		_, err := unix.FcntlInt(index.Fd(), unix.F_SETLEASE, kind)
		w.must(err)
	}
	lease(unix.F_RDLCK)

	hung := w.ever("db-0", hangs(wire.HangKind_HANG_KIND_COMMIT, ""))
	write := w.waiting("UPDATE ledger SET v = REPEAT('x', 60000)")
	w.await("db-0", "a commit has waited for 5 s although the replica has received it", func(s *wire.Snapshot) bool {
		peers := s.GetServer().GetHearsay()
		return s.GetServer().GetOldestWaitMilliseconds() > 5000 && peers != nil && len(peers.GetLacking()) == 0
	})
	lease(unix.F_UNLCK)
	w.must(<-write)
	if hung() {
		t.Error("the primary reported a hang while its replica was writing the relay log")
	}
	replica.exec("UNLOCK TABLES")
	w.equal()
}
