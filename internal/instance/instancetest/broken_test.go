// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// execUnlogged runs a statement on a replica without binary logging.
func (w *world) execUnlogged(name, statement string) {
	w.t.Helper()
	// The manager restores super_read_only on its next pass, so this may take several attempts.
	w.eventually(statement, func() bool {
		return w.inOneSession(name, "SET GLOBAL super_read_only = 0, SESSION sql_log_bin = 0", statement) == nil
	})
}

// consistently checks every snapshot for a while, because the operator acts on a single one.
func (w *world) consistently(name, what string, cond func(*wire.Snapshot) bool) {
	w.t.Helper()
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	heard := false
	for range 150 {
		<-tick.C
		s := w.snapshot(name)
		if s != nil && !cond(s) {
			w.t.Fatalf("%s: not consistently true: %s; snapshot: %v", name, what, s)
		}
		heard = heard || s != nil
	}
	if !heard {
		w.t.Fatalf("%s sent no snapshot while checking that %s", name, what)
	}
}

// A replica that cannot apply, or whose source has purged what it needs, must report that in every snapshot rather
// than alternate with each retry.
func TestBrokenReplicaReportsConsistently(t *testing.T) {
	w := newWorld(t, 2)
	w.bootstrap()
	w.openAll()
	c := w.connect("db-0")
	c.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	w.clone("db-1")
	w.catchUp("db-1")
	w.execUnlogged("db-1", "INSERT INTO app.t VALUES (1)")
	before := time.Now()
	c.exec("INSERT INTO t VALUES (1)")
	broken := func(s *wire.Snapshot) bool {
		return !s.GetServer().GetApplierRunning() && strings.Contains(s.GetServer().GetApplierError(), " in transaction ")
	}
	w.await("db-1", "its applier is broken", broken)
	if took := time.Since(before); took < 5*time.Second {
		t.Errorf("it is reported as broken after %s, but some errors are transient", took)
	}
	w.consistently("db-1", "its applier is broken", broken)
	const value = "Duplicate entry '1'"
	n := w.instances["db-1"]
	if whole, err := os.ReadFile(n.setup.Paths.ErrorLog()); !strings.Contains(string(whole), value) {
		t.Errorf("the file of the error log lacks the row's value: %v", err)
	}
	if n.logged(value) || !n.logged(" on table app.t: Duplicate entry [redacted]") {
		t.Error("the container's log must name the table and the cause, without the row's value")
	}
	w.execUnlogged("db-1", "DELETE FROM app.t WHERE id = 1")
	w.await("db-1", "it applies again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetApplierRunning() && s.GetServer().GetApplierError() == ""
	})
	if got := w.admin("db-1").query("SELECT COUNT(*) FROM app.t"); got != "1" {
		t.Errorf("db-1 has %s of 1 row", got)
	}

	w.instances["db-1"].kill()
	c.exec("INSERT INTO t VALUES (2)")
	w.admin("db-0").exec("FLUSH BINARY LOGS")
	w.eventually("the binlogs are purged", func() bool {
		w.admin("db-0").exec("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY")
		return !strings.Contains(w.admin("db-0").query("SHOW BINARY LOGS"), "\n")
	})
	w.instances["db-1"].start()
	needsClone := func(s *wire.Snapshot) bool { return s.GetServer().GetNeedsClone() }
	w.await("db-1", "it needs a clone", needsClone)
	w.consistently("db-1", "it needs a clone", needsClone)
}

// brokenReplicaCrashes: a replica that cannot apply is still required to acknowledge each write. After its mysqld
// restarts, reconfiguring its source would purge its unapplied relay logs, and not connecting would block every
// commit. After the primary restarts and briefly refuses it, it must reconnect without reconfiguring.
func brokenReplicaCrashes(w *world) {
	w.execUnlogged("db-2", "INSERT INTO app.ledger VALUES (1900001)")
	c := w.connect("db-0")
	c.exec("INSERT INTO ledger VALUES (1900001)")
	broken := func(s *wire.Snapshot) bool { return s.GetServer() != nil && !s.GetServer().GetApplierRunning() }
	w.await("db-2", "its applier is broken", broken)
	c.exec("INSERT INTO ledger VALUES (1900002)")
	all := set(w.admin("db-0").query("SELECT @@GLOBAL.gtid_executed"))
	had := held(w.await("db-2", "it has both", func(s *wire.Snapshot) bool { return held(s).Contains(all) }))
	resume := w.instances["db-0"].pause()
	w.crash("db-2")()
	w.await("db-2", "its applier is broken again", broken)
	w.consistently("db-2", "it has what it had received", func(s *wire.Snapshot) bool { return held(s).Contains(had) })
	resume()
	c.exec("INSERT INTO ledger VALUES (1900003)")

	w.must(w.inOneSession("db-0", "SET SESSION sql_log_bin = 0", `ALTER USER keelson_repl_2 ATTRIBUTE '{"incarnation": "before"}'`))
	w.instances["db-0"].kill()
	w.instances["db-0"].start() // db-2 is admitted only after the next order
	w.await("db-2", "it is locked out", func(s *wire.Snapshot) bool { return strings.Contains(s.GetServer().GetReceiverError(), "locked") })
	w.sendPrimary()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1900004)")
	w.execUnlogged("db-2", "DELETE FROM app.ledger WHERE id = 1900001")
	w.equal()
}

// brokenReplicaHasMore: a replica that cannot apply has received an unacknowledged transaction that the new primary
// lacks. It cannot change its source without losing its relay logs, but must still report the errant set so that it
// can be re-cloned.
func brokenReplicaHasMore(w *world) {
	old, others := w.ha.primary, w.others()
	name, next := others[0], others[1]
	w.execUnlogged(name, "INSERT INTO app.ledger VALUES (5000001)")
	w.connect(old).exec("INSERT INTO ledger VALUES (5000001)")
	w.await(name, "its applier is broken", func(s *wire.Snapshot) bool { return s.GetServer() != nil && !s.GetServer().GetApplierRunning() })
	w.crashWaiting("INSERT INTO ledger VALUES (5000002)", next)
	w.stopReceivers(others...)
	w.promote(next)
	w.sendReplica(name)
	s := w.awaitErrant(name)
	if s.GetCannotRewind() == "" || !set(s.GetGtid().GetReceived()).Contains(set(s.GetErrant())) {
		w.t.Errorf("snapshot: %v", s)
	}
	w.replace(name)
	w.grow(name)
	w.sendReplica(old)
	w.must(w.rewind(old, w.awaitErrant(old).GetErrant()))
	w.grow(old)
	w.equal()
	if got := w.admin(name).query("SELECT COUNT(*) FROM app.ledger WHERE id IN (5000001, 5000002)"); got != "1" {
		w.t.Errorf("%s has %s rows; one was acknowledged, and one was not", name, got)
	}
}

// skipping returns the ways in which administrators make an applier skip a transaction.
func skipping(gtid string) map[string][]string {
	return map[string][]string{
		"an empty transaction in its place": {"SET GTID_NEXT = '" + gtid + "'", "BEGIN", "COMMIT", "SET GTID_NEXT = AUTOMATIC"},
		"GTID_PURGED":                       {"SET GLOBAL GTID_PURGED = '+" + gtid + "'"},
	}
}

// A replica on which a failed transaction was skipped must not count as healthy, or it could be promoted without those
// rows.
func TestSkippedTransactionRequiresClone(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	row := 0
	for name := range skipping("") {
		row += 3
		w.execUnlogged("db-1", fmt.Sprintf("INSERT INTO app.ledger VALUES (%d)", row))
		w.connect("db-0").exec(fmt.Sprintf("INSERT INTO ledger VALUES (%d), (%d)", row, row+1))
		all := w.admin("db-0").query("SELECT @@GLOBAL.gtid_executed")
		w.connect("db-0").exec(fmt.Sprintf("INSERT INTO ledger VALUES (%d)", row+2)) // its worker stops too
		w.await("db-1", "its applier is broken", func(s *wire.Snapshot) bool { return !s.GetServer().GetApplierRunning() })
		last := all[:strings.LastIndex(all, ":")+1] + all[strings.LastIndexAny(all, ":-")+1:]
		w.must(w.inOneSession("db-1", skipping(last)[name]...))
		w.await("db-1", "it needs a clone after "+name, func(s *wire.Snapshot) bool {
			return s.GetServer().GetNeedsClone() && strings.Contains(s.GetServer().GetReceiverError(), last)
		})
		w.shrink("db-1")
		w.replace("db-1")
		w.grow("db-1")
		w.equal()
	}
	w.eventually("a filter is set", func() bool { // the manager restarts the applier on its next pass
		return w.inOneSession("db-1", "STOP REPLICA SQL_THREAD", "CHANGE REPLICATION FILTER REPLICATE_IGNORE_TABLE = (app.ledger)") == nil
	})
	w.await("db-1", "it needs another", func(s *wire.Snapshot) bool { return s.GetServer().GetNeedsClone() })
}
