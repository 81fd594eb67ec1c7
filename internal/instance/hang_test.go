// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"net"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// An order that arrived while the disk stalled was waiting for it, and the loop for the order: what was told last was a stall of
// a moment, for ever, and nobody took over.
func TestAStalledDiskIsToldWhileTheLoopWaits(t *testing.T) {
	path := filepath.Join(t.TempDir(), "probe")
	if err := unix.Mkfifo(path, 0o600); err != nil { // that nobody reads: a write to it does not return
		t.Fatal(err)
	}
	m := &Manager{hub: server.NewHub(&wire.Snapshot{State: wire.State_STATE_RUNNING}), volume: volume.New(path)}
	m.volume.Resume()
	ctx, cancel := context.WithCancel(t.Context())
	var tasks sync.WaitGroup
	tasks.Go(func() { m.volume.Run(ctx) })
	tasks.Go(func() { m.reportDiskHangs(ctx) })
	lasted := int64(0)
	for range 2 {
		_, changed := m.hub.Latest()
		<-changed
		s, _ := m.hub.Latest()
		if h := s.GetHang(); h.GetKind() != wire.HangKind_HANG_KIND_DISK || h.GetMilliseconds() <= lasted || s.GetState() != wire.State_STATE_RUNNING {
			t.Errorf("it tells %v, after a hang of %d ms", s, lasted)
		}
		lasted = s.GetHang().GetMilliseconds()
	}
	cancel()
	tasks.Wait()
	reader, err := os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	_ = reader.Close() // the write that was left behind ends
}

// A server froze after it had told its status. The rest of the pass asked it one thing after the other, and its silence was counted from the next pass
// on: it was told after ten seconds, as one of four. A socket at which nobody accepts stands for the server.
func TestAServerThatFreezesInThePassIsSilentSinceThen(t *testing.T) {
	socket := filepath.Join(t.TempDir(), "s")
	frozen, err := new(net.ListenConfig).Listen(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = frozen.Close() }() // nothing was read or written
	db, err := mysql.Open(mysql.Config{Socket: socket})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }() // it never had a connection
	m := &Manager{log: logr.Discard(), state: state{server: &mysqld.Server{DB: db}, answering: true, served: true}}
	var asked time.Time
	m.runWhileAnswering(t.Context(),
		func() {},
		func() { asked = time.Now(); _, _ = db.BinlogFile(t.Context()) }, // as a chore that has no use for the error
		func() { t.Error("a server that is silent is asked something else") },
	)
	if m.answering || m.downSince.IsZero() || m.downSince.After(asked) {
		t.Errorf("asked in vain at %s; it answers: %t, is down since %s", asked, m.answering, m.downSince)
	}
}
