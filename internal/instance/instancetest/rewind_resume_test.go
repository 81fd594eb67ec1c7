// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// A rewind may be interrupted at any point and continues from the stored state (HA rule C12).
func TestRewindResumesAfterInterruption(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Timeouts.Operator = waitTimeout // so that it waits for orders
	}
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.crashWaiting("INSERT INTO ledger VALUES (1)", "db-1")
	w.stopReceivers("db-1")
	w.promote("db-1")
	w.sendReplica("db-0")
	discard := w.awaitErrant("db-0").GetErrant()
	n := w.instances["db-0"]
	n.kill()
	data, kept := n.setup.Paths.Data, filepath.Join(w.dir, "kept")
	w.copy(data, kept)
	tail, err := binlog.FindTail(n.setup.Paths.BinlogIndex(), set(discard))
	w.must(err)
	placed := marker.Rewind{Discard: discard, File: filepath.Base(tail.Path), Offset: tail.Offset}
	for _, c := range []struct {
		name   string
		stored marker.Rewind
		cut    bool
	}{
		{"when it was ordered", marker.Rewind{Discard: discard}, false},
		{"when the offset was stored", placed, false},
		{"when it was truncated", placed, true},
	} {
		t.Run(c.name, func(t *testing.T) {
			w.t = t
			w.must(os.RemoveAll(data))
			w.copy(kept, data)
			n.store(func(r *marker.Record) { r.Rewind = &c.stored })
			if c.cut {
				w.must(binlog.Cut(tail.Path, tail.Offset))
			}
			n.start()
			w.await("db-0", "it replicates", func(s *wire.Snapshot) bool {
				return s.Errant != nil && s.GetErrant() == "" && s.GetServer().GetReceiver() == wire.ReceiverState_RECEIVER_STATE_CONNECTED
			})
			if got := w.admin("db-0").query("SELECT COUNT(*) FROM app.ledger"); got != "0" {
				t.Errorf("it has %s rows that were cut", got)
			}
			n.kill()
			if r := n.stored(); r.Rewind != nil || r.MayHaveTail {
				t.Errorf("it has stored %+v", r)
			}
		})
		w.t = t
	}
}

// copy copies a directory recursively.
func (w *world) copy(from, to string) {
	w.t.Helper()
	if out, err := exec.CommandContext(w.t.Context(), "cp", "-a", from, to).CombinedOutput(); err != nil {
		w.t.Fatalf("copy %s: %v\n%s", from, err, out)
	}
}

// store changes the marker of an instance whose manager does not run.
func (n *node) store(change func(*marker.Record)) {
	n.w.t.Helper()
	s, err := marker.Open(n.setup.Paths.Marker())
	n.w.must(err)
	n.w.must(s.Update(func(r marker.Record) (marker.Record, error) {
		change(&r)
		return r, nil
	}))
	n.w.must(s.Close())
}
