// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// TestDonors: who gives a clone, and what a clone may replace.
func TestDonors(t *testing.T) {
	w := newWorld(t, 3)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.live([]scenario{
		{"a replica gives a clone with its applier stopped", lendReplica},
		{"a clone can be taken from a replica", cloneFromReplica},
		{"a cloned instance tells its whole set without a server", clonedInstanceIsFenced},
		{"a donor keeps what it has only received", donorKeepsWhatItReceived},
		{"a clone replaces only the data it names", reprovision},
		{"a node reset is seen", nodeReset},
	})
}

func lendReplica(w *world) {
	ctx, cancel := context.WithCancel(w.t.Context())
	defer cancel()
	recipient := w.dial("db-1", instanceIdentity("db-2"))
	stream, err := recipient.LendClone(ctx, &wire.LendCloneRequest{Recipient: "db-2"})
	w.must(err)
	reply, err := stream.Recv()
	w.must(err)
	if !reply.GetReady() {
		w.t.Error("the donor is not ready")
	}
	w.await("db-1", "its applier is stopped", func(s *wire.Snapshot) bool { return s.GetLending() && !s.GetServer().GetApplierRunning() })
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)") // it is received and acknowledged all the same
	second, err := recipient.LendClone(ctx, &wire.LendCloneRequest{Recipient: "db-3"})
	w.must(err)
	_, err = second.Recv()
	w.wantCode(err, "FailedPrecondition")
	cancel() // the recipient is gone
	w.await("db-1", "its applier runs again", func(s *wire.Snapshot) bool { return !s.GetLending() && s.GetServer().GetApplierRunning() })
	w.equal()
}

// lend begins a clone from the donor, which applies nothing until ctx ends.
func (w *world) lend(ctx context.Context, donor, recipient string) {
	w.t.Helper()
	stream, err := w.dial(donor, instanceIdentity(recipient)).LendClone(ctx, &wire.LendCloneRequest{Recipient: recipient})
	w.must(err)
	_, err = stream.Recv()
	w.must(err)
}

// receivedOnly waits until a donor has all that the primary has, some of it in its relay logs only.
func (w *world) receivedOnly(donor string) (all gtid.Set) {
	w.t.Helper()
	all = set(w.admin(w.ha.primary).query("SELECT @@GLOBAL.gtid_executed"))
	s := w.await(donor, "it has received everything", func(s *wire.Snapshot) bool { return held(s).Contains(all) })
	if set(s.GetGtid().GetExecuted()).Contains(all) {
		w.t.Fatal("everything was applied: this would not see what is in relay logs only")
	}
	return all
}

func cloneFromReplica(w *world) {
	w.instances["db-2"].start()
	w.awaitEmpty("db-2")
	_, err := w.pool.Clone(w.t.Context(), w.instances["db-2"].key(), w.cloneOrder("db-1", ""))
	w.must(err)
	w.learn("db-2")
	w.grow("db-2")
	w.equal()
	if got := w.admin("db-2").query("SELECT COUNT(*) FROM performance_schema.replication_connection_configuration WHERE HOST = '127.0.0.1'"); got != "1" {
		w.t.Errorf("db-2 has %s channels", got)
	}
}

// clonedInstanceIsFenced: its past is in no binlog, and the newest it has received is in a relay log only (ha-rules F12).
// In a full outage others decide by exactly this set.
func clonedInstanceIsFenced(w *world) {
	w.shrink("db-2")
	w.sendReplica("db-2")
	w.await("db-2", "it follows without acknowledging", w.applied)
	w.lend(w.t.Context(), "db-2", "db-1")
	for _, kind := range []string{"gtid_next = 'AUTOMATIC'", "gtid_next = 'AUTOMATIC:blue'", "binlog_transaction_compression = ON"} {
		w.must(w.inOneSession("db-0", "SET SESSION "+kind, "INSERT INTO app.ledger SELECT MAX(id) + 100 FROM app.ledger"))
		w.admin("db-2").exec("FLUSH LOCAL RELAY LOGS") // not binlogged: it would be a transaction of its own
	}
	has := w.receivedOnly("db-2")
	w.cas(func(*ha) {})
	_, err := w.pool.SetRole(w.t.Context(), w.instances["db-2"].key(), &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
	w.must(err)
	s := w.await("db-2", "it is fenced and tells what it has", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && s.GetOffline()
	})
	sent := set(w.admin("db-0").query("SELECT @@GLOBAL.gtid_executed")) // one that changes nothing may have come since
	if !held(s).Contains(has) || !sent.Contains(held(s)) {
		w.t.Errorf("without a server it tells %s; it had %s, and the primary has %s", held(s), has, sent)
	}
	w.cas(func(*ha) {})
	w.tellAll()
	w.grow("db-2")
	w.equal()
}

// donorKeepsWhatItReceived: a donor is left out, and then the primary is lost. mysqld deletes its relay logs when it is told anew whom to
// receive from while it applies nothing: what was acknowledged, and is in no other place than these, would be gone (ha-rules A5d).
func donorKeepsWhatItReceived(w *world) {
	ctx, end := context.WithCancel(w.t.Context())
	defer end()
	w.lend(ctx, "db-2", "db-1")
	w.connect("db-0").exec("INSERT INTO ledger VALUES (3)")
	all := w.receivedOnly("db-2")
	w.shrink("db-2")
	w.instances["db-0"].kill() // nobody gives it again
	w.sendReplica("db-2")      // it is not to acknowledge any more, and has another account for that
	lost := func(s *wire.Snapshot) bool { return s.GetServer() != nil && !held(s).Contains(all) }
	s := w.await("db-2", "it has taken in the order", func(s *wire.Snapshot) bool {
		return lost(s) || strings.Contains(s.GetWhy(), "the source cannot be changed while the applier is stopped")
	})
	if lost(s) {
		w.t.Fatalf("it had %s and has %s", all, held(s))
	}
	end()
	w.await("db-2", "it has applied everything", func(s *wire.Snapshot) bool { return set(s.GetGtid().GetExecuted()).Contains(all) })
	w.instances["db-0"].start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.grow("db-2")
	w.equal()
}

// replace gives an instance new data from the primary.
func (w *world) replace(name string) *wire.Snapshot {
	w.t.Helper()
	old := w.ha.incarnations[name]
	_, err := w.pool.Clone(w.t.Context(), w.instances[name].key(), w.cloneOrder(w.ha.primary, old))
	w.must(err)
	s := w.await(name, "it has new data", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_RUNNING && s.GetMarker().GetInitialized() && s.GetMarker().GetIncarnation() != old && s.GetServer() != nil
	})
	w.learn(name)
	return s
}

func reprovision(w *world) {
	n := w.instances["db-2"]
	uuid := w.snapshot("db-2").GetServer().GetServerUuid()
	_, err := w.pool.Clone(w.t.Context(), n.key(), w.cloneOrder("db-0", "another"))
	w.wantCode(err, "FailedPrecondition")
	w.shrink("db-2")
	if s := w.replace("db-2"); s.GetServer().GetServerUuid() == uuid {
		w.t.Error("the new incarnation has the old server_uuid (ha-rules F6)")
	}
	// A clone has the accounts as they are on the primary, where members may log in. Nobody may follow a replica (ha-rules A6).
	const open = `SELECT COUNT(*) FROM mysql.user WHERE User LIKE 'keelson\_repl\__' AND account_locked = 'N'`
	if here, there := w.admin("db-2").query(open), w.admin("db-0").query(open); here != "0" || there == "0" {
		w.t.Errorf("%s replication accounts are open on the clone, and %s on the primary", here, there)
	}
	w.grow("db-2")
	w.equal()
}

func nodeReset(w *world) {
	n := w.instances["db-2"]
	n.kill()
	resume := w.instances["db-0"].pause() // so that it cannot catch up
	n.setup.BootID = "boot-2"
	n.start()
	s := w.await("db-2", "it runs again", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_RUNNING && s.GetServer() != nil })
	if s.GetIntact() {
		w.t.Error("after a node reset it claims to have everything it acknowledged (ha-rules A5b)")
	}
	resume()
	w.await("db-2", "it has all that its source had", func(s *wire.Snapshot) bool { return s.GetIntact() })

	before := w.snapshot("db-0").GetServer().GetServerUuid()
	n = w.instances["db-0"]
	n.kill()
	n.setup.BootID = "boot-2"
	n.start()
	s = w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	if s.GetServer().GetServerUuid() == before || !s.GetIntact() {
		w.t.Errorf("a primary after a node reset: intact %v, server_uuid %s as before", s.GetIntact(), s.GetServer().GetServerUuid())
	}
	w.connect("db-0").exec("INSERT INTO ledger VALUES (2)")
	w.equal()
}
