// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// stored reads the marker of an instance whose manager does not run.
func (n *node) stored() marker.Record {
	n.w.t.Helper()
	s, err := marker.Open(n.setup.Paths.Marker())
	n.w.must(err)
	r, _ := s.Get()
	n.w.must(s.Close())
	return r
}

func (n *node) awaitExit() {
	n.w.t.Helper()
	n.w.eventually(n.name+"'s manager has exited", func() bool {
		select {
		case <-n.exited:
			return true
		default:
			return false
		}
	})
}

// logText returns what the instance has logged since the scenario began.
func (n *node) logText() string {
	n.w.t.Helper()
	raw, err := os.ReadFile(n.log)
	n.w.must(err)
	return string(raw[n.seen:])
}

func (n *node) logged(text string) bool {
	n.w.t.Helper()
	return strings.Contains(n.logText(), text)
}

// release tells a terminating instance that it is no longer needed, and waits until it exits. It may exit before it
// gets the order.
func (w *world) release(name string) {
	w.t.Helper()
	_, _ = w.pool.SetRole(w.t.Context(), w.instances[name].key(), w.replicaOrder())
	w.instances[name].awaitExit()
}

// replicaLeavesFirst: a terminating replica keeps running until no commit can wait for it.
func replicaLeavesFirst(w *world) {
	l := w.write()
	l.progress(5)
	n := w.instances["db-2"]
	n.terminate()
	w.await("db-2", "it reports that it must stop, and goes on acknowledging", func(s *wire.Snapshot) bool {
		return s.GetStopRequested() && s.GetState() == wire.State_STATE_STOPPING && s.GetServer().GetReplicaStatus()
	})
	w.shrink("db-2")
	w.release("db-2")
	l.progress(5)
	l.end()
	if r := n.stored(); !r.Clean {
		w.t.Errorf("the stop was not clean: %+v", r)
	}
	w.t.Logf("longest pause %s", l.gap)
	n.setup.BootID = "boot-2" // moved to another node
	n.start()
	w.await("db-2", "it is intact after a clean stop on another node", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_RUNNING && s.GetIntact()
	})
	w.grow("db-2")
	w.equal()
	l.verify("db-2")
}

// replicaStopsInATransaction: it is terminated while it receives a large transaction.
func replicaStopsInATransaction(w *world) {
	n := w.instances["db-2"]
	result := w.sendLarge("db-2")
	n.terminate()
	w.shrink("db-2")
	w.release("db-2")
	w.must(<-result)
	if n.logged("deferring to exit until the group completion") {
		w.t.Error("mysqld waited for the rest of a transaction that did not come")
	}
	n.start()
	w.await("db-2", "it is back", func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_RUNNING })
	w.grow("db-2")
	w.connect("db-0").exec("DROP TABLE large")
	w.equal()
}

// primaryStopsCleanly: no commit waits, so the server shuts down cleanly and restarts without a scan.
func primaryStopsCleanly(w *world) {
	n := w.instances["db-0"]
	uuid := w.snapshot("db-0").GetServer().GetServerUuid()
	n.terminate()
	n.awaitExit()
	if r := n.stored(); !r.Clean {
		w.t.Errorf("the stop was not clean: %+v", r)
	}
	n.start()
	s := w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	if s.GetServer().GetServerUuid() != uuid {
		w.t.Error("a clean stop changed the server_uuid")
	}
}

// primaryStopsWhileAdmittingMember: it blocks account changes at that time, and must not wait for its own lock when it
// disconnects its replicas.
func primaryStopsWhileAdmittingMember(w *world) {
	w.shrink("db-1")
	w.admit("db-1")
	n := w.instances["db-0"]
	n.terminate()
	n.awaitExit()
	if r := n.stored(); !r.Clean {
		w.t.Errorf("it did not disconnect its replicas and was killed: %+v", r)
	}
	w.sendMember("db-1")
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.cas(func(h *ha) { h.inSync = append(slices.Clone(h.inSync), "db-1") })
	w.sendRoles()
	w.equal()
}

// primaryIsKilledWhileACommitWaits: a shutdown would commit what no replica has (HA rule B6).
func primaryIsKilledWhileACommitWaits(w *world) {
	n := w.instances["db-0"]
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000001)")
	n.terminate()
	n.awaitExit()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	if r := n.stored(); r.Clean || !n.logged("Killing mysqld: a commit waits") || n.logged("Forced shutdown") {
		w.t.Errorf("mysqld was not killed: clean %v", r.Clean)
	}
	resume()
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.equal()
}

// hungPrimaryIsKilled: an unresponsive server may have waiting commits, which SIGTERM would commit.
func hungPrimaryIsKilled(w *world) {
	n := w.instances["db-0"]
	n.pause()
	w.await("db-0", "it does not answer", func(s *wire.Snapshot) bool { return s.GetServer() == nil })
	n.terminate()
	n.awaitExit()
	if r := n.stored(); r.Clean {
		w.t.Error("the exit is recorded as a clean stop")
	}
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.equal()
}

func TestUnusableImageIsReported(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.setup.Paths.Mysqld = "/bin/false"
	n.start()
	s := w.await("db-0", "it is quarantined", inState(wire.State_STATE_QUARANTINED))
	if !strings.Contains(s.GetWhy(), "get the mysqld version") {
		t.Errorf("the reason is %q", s.GetWhy())
	}
	n.terminate()
	n.awaitExit()
}

// A transient failure at startup, such as a failed fork, must not quarantine an instance until its pod is deleted.
func TestQuarantineEndsWhenImageWorks(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	usable, program := n.setup.Paths.Mysqld, filepath.Join(t.TempDir(), "mysqld")
	script := func(line string) {
		if err := os.WriteFile(program+".new", []byte("#!/bin/sh\n"+line+"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.Rename(program+".new", program); err != nil {
			t.Fatal(err)
		}
	}
	script("exit 1")
	n.setup.Paths.Mysqld = program
	n.start()
	w.await("db-0", "it is quarantined", inState(wire.State_STATE_QUARANTINED))
	script("exec " + usable + ` "$@"`)
	w.await("db-0", "it is empty and can be used", inState(wire.State_STATE_EMPTY))
	n.terminate()
	n.awaitExit()
}

// A single instance cannot fail over, so its manager must restart a hung mysqld.
func TestHungSingleInstanceIsRestarted(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.setup.Timeouts.Hang = time.Second
	w.build(1)
	start := w.snapshot("db-0").GetServer().GetStartId()
	n.pause()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
}

// openPrimaryIsClosedByOrder: a commit is waiting, and only killing mysqld ends that wait without acknowledging it.
func openPrimaryIsClosedByOrder(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000002)")
	w.cas(func(h *ha) { h.open = false })
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	w.await("db-0", "it is closed", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetSuperReadOnly() && s.GetServer().GetOfflineMode() && !s.GetReady()
	})
	resume()
	w.openAll()
	w.equal()
}

// primaryIsClosedBeforeItStopsWaiting: one order both closes the primary and disables semi-sync. In the wrong
// sequence, the waiting commit would be acknowledged without a copy.
func primaryIsClosedBeforeItStopsWaiting(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000003)")
	list := w.ha.list
	w.cas(func(h *ha) { h.open, h.list, h.waitFor = false, []string{"db-0"}, 0 })
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a commit returned success without an acknowledgement")
	}
	w.await("db-0", "it is closed with semi-sync off", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetSuperReadOnly() && !s.GetServer().GetSourceEnabled()
	})
	resume()
	w.cas(func(h *ha) { h.list, h.waitFor = list, len(list)-1 })
	w.openAll()
	w.equal()
}

func TestLostSecretsHealAtTheNextStart(t *testing.T) {
	w := newWorld(t, 1)
	w.bootstrap()
	w.openAll()
	w.connect("db-0").exec("CREATE TABLE t (id INT PRIMARY KEY)")
	n := w.instances["db-0"]
	n.kill()
	for _, key := range []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword, naming.KeyAppPassword} {
		w.secrets[key] = `new\'"` + key
	}
	n.writeSecrets()
	n.start()
	w.await("db-0", "it is open with the new passwords", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.eventually("the owner's new password is taken", func() bool { return w.connect("db-0").try("INSERT INTO t VALUES (1)") == nil })
	w.admin("db-0").exec("SELECT 1")
}
