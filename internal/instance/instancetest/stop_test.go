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
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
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
	n.w.eventually(n.name+"'s manager has ended", func() bool {
		select {
		case <-n.exited:
			return true
		default:
			return false
		}
	})
}

// said returns what the instance has logged since the scenario began.
func (n *node) said() string {
	n.w.t.Helper()
	raw, err := os.ReadFile(n.log)
	n.w.must(err)
	return string(raw[n.seen:])
}

func (n *node) logged(text string) bool {
	n.w.t.Helper()
	return strings.Contains(n.said(), text)
}

// release tells an instance that must stop that it is needed no more, and waits until it has ended. It may have before it heard that.
func (w *world) release(name string) {
	w.t.Helper()
	_, _ = w.pool.SetRole(w.t.Context(), w.instances[name].key(), w.replicaOrder())
	w.instances[name].awaitExit()
}

// replicaLeavesFirst: a replica that must stop waits until no commit can wait for it.
func replicaLeavesFirst(w *world) {
	l := w.write()
	l.progress(5)
	n := w.instances["db-2"]
	n.terminate()
	w.await("db-2", "it says that it must stop, and goes on acknowledging", func(s *wire.Snapshot) bool {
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

// replicaStopsInATransaction: it must stop while it receives a large one.
func replicaStopsInATransaction(w *world) {
	n := w.instances["db-2"]
	result := w.sendMuch("db-2")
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

// primaryStopsCleanly: nothing waits, so the server is shut down, and comes back without a scan.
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

// primaryStopsWhileItLetsAMemberIn: it keeps accounts from being changed then, and waited for that itself when it sent its replicas away.
func primaryStopsWhileItLetsAMemberIn(w *world) {
	w.shrink("db-1")
	w.letIn("db-1")
	n := w.instances["db-0"]
	n.terminate()
	n.awaitExit()
	if r := n.stored(); !r.Clean {
		w.t.Errorf("it did not send its replicas away, and was killed: %+v", r)
	}
	w.sendMember("db-1")
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.cas(func(h *ha) { h.inSync = append(slices.Clone(h.inSync), "db-1") })
	w.tellAll()
	w.equal()
}

// primaryIsKilledWhileACommitWaits: a shutdown would commit what no replica has (ha-rules B6).
func primaryIsKilledWhileACommitWaits(w *world) {
	n := w.instances["db-0"]
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000001)")
	n.terminate()
	n.awaitExit()
	if err := <-result; err == nil {
		w.t.Error("a commit without an acknowledgement was reported as done")
	}
	if r := n.stored(); r.Clean || !n.logged("Killing mysqld: a commit waits") || n.logged("Forced shutdown") {
		w.t.Errorf("mysqld was not killed: clean %v", r.Clean)
	}
	resume()
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.equal()
}

// primaryThatHangsIsKilled: what a server waits for that does not answer cannot be told, and SIGTERM would acknowledge it.
func primaryThatHangsIsKilled(w *world) {
	n := w.instances["db-0"]
	n.pause()
	w.await("db-0", "it does not answer", func(s *wire.Snapshot) bool { return s.GetServer() == nil })
	n.terminate()
	n.awaitExit()
	if r := n.stored(); r.Clean {
		w.t.Error("the end is noted as a clean stop")
	}
	n.start()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	w.equal()
}

func TestAnUnusableImageIsTold(t *testing.T) {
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

// A fork without memory, a binary that is being replaced: one failure at the start must not bar an instance until
// somebody deletes its pod.
func TestAnImageThatBecomesUsableHeals(t *testing.T) {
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

// Nobody can replace the only instance, so it must help itself: it hung until somebody deleted its pod.
func TestAServerThatHangsForGoodIsStartedAgain(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	n.setup.Patience.Hang = time.Second
	w.build(1)
	start := w.snapshot("db-0").GetServer().GetStartId()
	n.pause()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start
	})
}

// openPrimaryIsClosedByOrder although a commit waits: only the end of the process ends the wait unacknowledged.
func openPrimaryIsClosedByOrder(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000002)")
	w.cas(func(h *ha) { h.open = false })
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a commit without an acknowledgement was reported as done")
	}
	w.await("db-0", "it is closed", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetSuperReadOnly() && s.GetServer().GetOfflineMode() && !s.GetReady()
	})
	resume()
	w.openAll()
	w.equal()
}

// primaryIsClosedBeforeItStopsWaiting: one order closes it and lets no commit wait any more. Obeyed in the other order,
// the commit that waits would be reported as done without a copy.
func primaryIsClosedBeforeItStopsWaiting(w *world) {
	resume := w.instances["db-2"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000003)")
	list := w.ha.list
	w.cas(func(h *ha) { h.open, h.list, h.waitFor = false, []string{"db-0"}, 0 })
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a commit without an acknowledgement was reported as done")
	}
	w.await("db-0", "it is closed and waits for nobody", func(s *wire.Snapshot) bool {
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
