// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
)

// TestDonors checks which instances can be clone donors, and what a clone may replace.
func TestDonors(t *testing.T) {
	w := newWorld(t, 3)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.runScenarios([]scenario{
		{"a donor replica stops its applier", donorStopsApplier},
		{"a clone can be taken from a replica", cloneFromReplica},
		{"a cloned instance reports its full set offline", clonedInstanceIsFenced},
		{"a donor keeps its unapplied relay logs", donorKeepsWhatItReceived},
		{"a clone replaces only the data it names", reprovision},
		{"a node reset is detected", nodeReset},
	})
}

func donorStopsApplier(w *world) {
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
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)") // still received and acknowledged
	second, err := recipient.LendClone(ctx, &wire.LendCloneRequest{Recipient: "db-3"})
	w.must(err)
	_, err = second.Recv()
	w.wantCode(err, "FailedPrecondition")
	cancel() // the recipient is gone
	w.await("db-1", "its applier runs again", func(s *wire.Snapshot) bool { return !s.GetLending() && s.GetServer().GetApplierRunning() })
	w.equal()
}

// startDonating takes a donor lease. The donor applies nothing until ctx is done.
func (w *world) startDonating(ctx context.Context, donor, recipient string) {
	w.t.Helper()
	stream, err := w.dial(donor, instanceIdentity(recipient)).LendClone(ctx, &wire.LendCloneRequest{Recipient: recipient})
	w.must(err)
	_, err = stream.Recv()
	w.must(err)
}

// receivedOnly waits until a donor has all of the primary's transactions, some only in its relay logs.
func (w *world) receivedOnly(donor string) (all gtid.Set) {
	w.t.Helper()
	all = set(w.admin(w.ha.primary).query("SELECT @@GLOBAL.gtid_executed"))
	s := w.await(donor, "it has received everything", func(s *wire.Snapshot) bool { return held(s).Contains(all) })
	if set(s.GetGtid().GetExecuted()).Contains(all) {
		w.t.Fatal("everything was applied, so the relay logs are not tested")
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

// clonedInstanceIsFenced: its history is in no binlog, and its newest transactions are only in relay logs (HA rule
// F12). The election after a full outage depends on this set.
func clonedInstanceIsFenced(w *world) {
	w.shrink("db-2")
	w.sendReplica("db-2")
	w.await("db-2", "it replicates without acknowledging", w.applied)
	w.startDonating(w.t.Context(), "db-2", "db-1")
	for _, kind := range []string{"gtid_next = 'AUTOMATIC'", "gtid_next = 'AUTOMATIC:blue'", "binlog_transaction_compression = ON"} {
		w.must(w.inOneSession("db-0", "SET SESSION "+kind, "INSERT INTO app.ledger SELECT MAX(id) + 100 FROM app.ledger"))
		w.admin("db-2").exec("FLUSH LOCAL RELAY LOGS") // LOCAL, or it would be an errant transaction
	}
	has := w.receivedOnly("db-2")
	w.cas(func(*ha) {})
	_, err := w.pool.SetRole(w.t.Context(), w.instances["db-2"].key(), &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
	w.must(err)
	s := w.await("db-2", "it is fenced and reports what it has", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && s.GetOffline()
	})
	sent := set(w.admin("db-0").query("SELECT @@GLOBAL.gtid_executed")) // may include a later no-op transaction
	if !held(s).Contains(has) || !sent.Contains(held(s)) {
		w.t.Errorf("without a server it tells %s; it had %s, and the primary has %s", held(s), has, sent)
	}
	w.cas(func(*ha) {})
	w.sendRoles()
	w.grow("db-2")
	w.equal()
}

// donorKeepsWhatItReceived: a donor is removed from the set, and then the primary is lost. mysqld deletes its relay
// logs if its source is changed while the applier is stopped, which would lose acknowledged writes that exist only
// there (HA rule A5d).
func donorKeepsWhatItReceived(w *world) {
	ctx, end := context.WithCancel(w.t.Context())
	defer end()
	w.startDonating(ctx, "db-2", "db-1")
	w.connect("db-0").exec("INSERT INTO ledger VALUES (3)")
	all := w.receivedOnly("db-2")
	w.shrink("db-2")
	w.instances["db-0"].kill() // the transaction cannot be fetched again
	w.sendReplica("db-2")      // switches to the catch-up account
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

// replace re-clones an instance from the primary.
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
	refusedCloneKeepsFiles(w)
	if s := w.replace("db-2"); s.GetServer().GetServerUuid() == uuid {
		w.t.Error("the new incarnation has the old server_uuid (HA rule F6)")
	}
	// A clone copies the primary's unlocked member accounts. On a replica they must be locked (HA rule A6).
	const open = `SELECT COUNT(*) FROM mysql.user WHERE User LIKE 'keelson\_repl\__' AND account_locked = 'N'`
	if here, there := w.admin("db-2").query(open), w.admin("db-0").query(open); here != "0" || there == "0" {
		w.t.Errorf("%s replication accounts are open on the clone, and %s on the primary", here, there)
	}
	w.grow("db-2")
	w.equal()
}

func refusedCloneKeepsFiles(w *world) {
	ctx, cancel := context.WithCancel(w.t.Context())
	defer cancel()
	w.startDonating(ctx, "db-1", "db-0")
	n := w.instances["db-2"]
	_, err := w.pool.Clone(ctx, n.key(), w.cloneOrder("db-1", n.stored().Incarnation))
	w.must(err)
	w.await("db-2", "the donor has refused", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_EMPTY && strings.Contains(s.GetWhy(), "already the clone donor")
	})
	n.kill()
	n.start()
	w.awaitEmpty("db-2")
	if _, err := os.Stat(filepath.Join(n.setup.Paths.Datadir(), database, "ledger.ibd")); err != nil {
		w.t.Errorf("the data was deleted although the donor refused: %v", err)
	}
	cancel()
	w.await("db-1", "it is no donor", func(s *wire.Snapshot) bool { return !s.GetLending() })
}

func nodeReset(w *world) {
	n := w.instances["db-2"]
	n.kill()
	resume := w.instances["db-0"].pause() // so that it cannot catch up
	n.setup.BootID = "boot-2"
	n.start()
	s := w.await("db-2", "it runs again", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_RUNNING && s.GetServer() != nil })
	if s.GetIntact() {
		w.t.Error("after a node reset it claims to have everything it acknowledged (HA rule A5b)")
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

func TestDonorVolumeIsNotFilledByRelayLogs(t *testing.T) {
	const donor = "db-1"
	w := newWorld(t, 2)
	v := w.instances[donor].mountVolume("700m")
	w.build(2)
	app := w.connect("db-0")
	app.exec("CREATE TABLE blobs (id INT PRIMARY KEY, b LONGBLOB)")
	write := func() { app.exec("REPLACE INTO blobs VALUES (1, REPEAT(RANDOM_BYTES(1024), 128))") }
	leaveLittleSpace := func() {
		v.fill()
		info, err := v.filler.Stat()
		w.must(err)
		w.must(v.filler.Truncate(info.Size() - 64<<20))
	}

	// Outside the in-sync set, the lease and the relay logs outlast the stopped receiver, until the donor is needed.
	leaveLittleSpace()
	stream, err := w.dial(donor, instanceIdentity("db-0")).LendClone(t.Context(), &wire.LendCloneRequest{Recipient: "db-0"})
	w.must(err)
	_, err = stream.Recv()
	w.must(err)
	w.eventually("the donor is low on space", func() bool { write(); return w.snapshot(donor).GetDonorSpaceLow() })
	acknowledged := w.receivedOnly(donor)
	w.shrink(donor)
	pause := w.replicaOrder()
	pause.Source, pause.SourceHost, pause.SourcePort = "", "", 0
	_, err = w.pool.SetRole(t.Context(), w.instances[donor].key(), pause)
	w.must(err)
	before := held(w.await(donor, "its receiver is stopped", w.applied))
	for range 100 {
		write()
	}
	if s := w.snapshot(donor); !s.GetLending() || !held(s).Equal(before) || !before.Contains(acknowledged) {
		t.Fatalf("the paused donor had %s of %s, and reports %v", before, acknowledged, s)
	}
	v.free()
	w.sendReplica(donor)
	_, err = stream.Recv()
	w.wantCode(err, "Canceled")
	w.grow(donor)
	w.equal()

	// In the set, it acknowledges every write and ends the lease.
	cluster := w.backupCluster()
	backup, err := source.New(*cluster, w.ha.uid)
	w.must(err)
	t.Cleanup(func() { _ = backup.Close() })
	leaveLittleSpace()
	lease, err := backup.Lease(t.Context(), cluster.Instances[1], 0)
	w.must(err)
	w.await(donor, "it is a donor", (*wire.Snapshot).GetLending)
	w.eventually("the lease ends", func() bool { write(); return !w.snapshot(donor).GetLending() })
	v.free()
	if <-lease.Lost; !strings.Contains(lease.Cause().Error(), "no space for more relay logs") {
		t.Errorf("the lease ended with %v, want the lack of space", lease.Cause())
	}
	w.equal()
	if s := w.snapshot(donor); !s.GetDonorSpaceLow() || s.GetMysqldExits() > 0 {
		t.Errorf("want a running donor that is avoided for the next clone: %v", s)
	}
	if _, err := backup.Lease(t.Context(), cluster.Instances[1], 0); !source.LacksSpace(err) {
		t.Errorf("the next Lease() = %v, want a refusal for lack of space", err)
	}
}
