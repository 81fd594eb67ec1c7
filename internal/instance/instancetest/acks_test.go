// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// ackOfLostMemberStillCounts: a member acknowledges and is lost, and the server keeps counting that acknowledgement.
// The count must not be lowered until the other member holds the write (HA rule A3).
func ackOfLostMemberStillCounts(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (9000001)")
	waits := w.waitingGTID()
	w.await("db-1", "it has acknowledged", func(s *wire.Snapshot) bool { return held(s).Contains(waits) })
	w.instances["db-1"].kill()
	w.cas(func(h *ha) { h.inSync = without(h.inSync, "db-1") })
	w.ha.list = without(w.ha.list, "db-1")
	w.sendPrimary()
	p := w.await("db-0", "the shorter list is in effect", w.applied)
	if barrier := set(p.GetServer().GetBarrier()); !barrier.Contains(waits) {
		w.t.Errorf("the other member is to have %s, and what waits is %s", barrier, waits)
	}
	select {
	case err := <-result:
		w.t.Errorf("a commit returned while only the primary had it: %v", err)
	default:
	}
	resume()
	w.must(<-result)
	w.await("db-2", "it has what waited", func(s *wire.Snapshot) bool { return held(s).Contains(waits) })
	w.ha.waitFor = len(w.ha.list) - 1
	w.sendRoles()
	w.instances["db-1"].start()
	w.await("db-1", "it is back", func(s *wire.Snapshot) bool { return s.GetServer() != nil })
	w.grow("db-1")
	w.equal()
}

// loginBeforeTheLock: a member's receiver has logged in but not requested the binlog when the member is removed.
// Locking its account does not end the session, which could still acknowledge (HA rule A6).
func loginBeforeTheLock(w *world) {
	const name = "db-2"
	receiver := login{naming.AccountReplication(2), w.member(name).GetPassword(), w.certificate(instanceIdentity(name))}
	conn, err := w.open("db-0", receiver).Conn(w.t.Context())
	w.must(err)
	defer func() { _ = conn.Close() }() // only used here
	w.shrink(name)
	if _, err := conn.ExecContext(w.t.Context(), "DO 0"); err == nil {
		w.t.Error("a session of a removed member is still open")
	}
	w.grow(name)
	w.equal()
}
