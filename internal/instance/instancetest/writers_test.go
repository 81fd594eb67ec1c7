// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// privilegedWriterDuringSwitchover: its account has GRANT ALL, so neither offline_mode nor read_only restricts it, and
// it reconnects to the old primary at once. No write may be acknowledged there that the new primary lacks.
func privilegedWriterDuringSwitchover(w *world) {
	old := w.ha.primary
	w.withPrivilegedWriters(func() {
		w.sendReplica(old)
		s := w.await(old, "it replicates, and lets clients in", func(s *wire.Snapshot) bool { return w.applied(s) && s.GetReady() || s.GetErrant() != "" })
		if s.GetErrant() != "" {
			w.t.Errorf("the old primary accepted %s, which the new one lacks", s.GetErrant())
		}
	})
	w.grow(old)
	w.equal()
}

// privilegedWriterDuringFence: the same, but the former primary is fenced. It must accept no write while it
// disconnects its replicas.
func privilegedWriterDuringFence(w *world) {
	old := w.ha.primary
	w.withPrivilegedWriters(func() {
		w.order(old, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
		w.await(old, "it is fenced", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_FENCED && w.applied(s) })
	})
	w.sendReplica(old)
	w.grow(old)
	w.equal()
}

// withPrivilegedWriters switches over while a privileged application writes to the old primary until leave returns.
// The new primary must have every acknowledged write.
func (w *world) withPrivilegedWriters(leave func()) {
	w.t.Helper()
	old, others := w.ha.primary, w.others()
	db := w.open(old, w.administrator(old))
	db.SetMaxIdleConns(-1) // each write logs in
	var stop atomic.Bool
	var id atomic.Int64
	var acked sync.Map
	var writers sync.WaitGroup
	for range 8 {
		writers.Go(func() {
			for !stop.Load() {
				n := 7_000_000 + id.Add(1)
				if _, err := db.ExecContext(w.t.Context(), fmt.Sprintf("INSERT INTO ledger VALUES (%d)", n)); err == nil {
					acked.Store(strconv.FormatInt(n, 10), true)
				}
			}
		})
	}
	w.eventually("it writes", func() bool { return id.Load() > 100 })
	w.closeGently()
	w.promote(others[0], others[1])
	leave()
	stop.Store(true)
	writers.Wait()
	for has := range strings.SplitSeq(w.admin(others[0]).query("SELECT id FROM app.ledger"), "\n") {
		acked.Delete(has)
	}
	acked.Range(func(lost, _ any) bool {
		w.t.Errorf("row %s was acknowledged, and the new primary lacks it", lost)
		return true
	})
}

// committedInTwoPhases: XA COMMIT ignores read-only mode. If it succeeded on the former primary, the transaction would
// stay prepared, with its locks, on the new one.
func committedInTwoPhases(w *world) {
	old, others := w.ha.primary, w.others()
	w.must(w.inOneSession(old, "XA START 'x'", "INSERT INTO app.ledger VALUES (8000001)", "XA END 'x'", "XA PREPARE 'x'"))
	session, err := w.connect(old).db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = session.Close() }() // the server has killed it
	w.closeGently()
	w.promote(others[0], others[1])
	if _, err := session.ExecContext(w.t.Context(), "XA COMMIT 'x'"); err == nil {
		w.t.Error("the former primary has committed it")
	}
	w.sendReplica(old)
	w.connect(others[0]).exec("XA COMMIT 'x'")
	w.grow(old)
	w.equal()
}

// shutDownByHand: writes hang, and a user shuts mysqld down. The waiting commits must not be acknowledged, because no
// replica has them.
func shutDownByHand(w *world) {
	before := w.snapshot(w.ha.primary).GetServer().GetStartId()
	var resume []func()
	for _, name := range w.others() {
		resume = append(resume, w.instances[name].pause())
	}
	result := w.waiting("INSERT INTO ledger VALUES (8000002)")
	_ = w.admin(w.ha.primary).try("SHUTDOWN") // it may exit before it responds
	if err := <-result; err == nil {
		w.t.Error("the commit was acknowledged")
	}
	for _, end := range resume {
		end()
	}
	w.await(w.ha.primary, "it asks whether it still is the primary", inState(wire.State_STATE_OFFLINE))
	w.sendRoles()
	w.await(w.ha.primary, "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != before
	})
	w.equal()
}
