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

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/volume"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// An order that arrives during a disk stall waits for the disk, and the loop waits for the order. If the reported
// duration stopped growing, the operator would never fail over.
func TestDiskHangIsReportedWhileLoopIsBlocked(t *testing.T) {
	path := filepath.Join(t.TempDir(), "probe")
	if err := unix.Mkfifo(path, 0o600); err != nil { // without a reader, a write to it blocks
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
			t.Errorf("snapshot %v, want a disk hang longer than %d ms", s, lasted)
		}
		lasted = s.GetHang().GetMilliseconds()
	}
	cancel()
	tasks.Wait()
	reader, err := os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	_ = reader.Close() // releases the abandoned write
}

// A mysqld that is starting on a full volume waits for space without responding, which is not a hang.
func TestStartingServerReportsFailingVolume(t *testing.T) {
	m := &Manager{volume: volume.New(filepath.Join(t.TempDir(), "missing", "probe"))}
	m.handleUnresponsive(marker.Record{})
	if m.phase != wire.State_STATE_STARTING || m.why != "" {
		t.Errorf("before a probe: state %v, reason %q; want STARTING without a reason", m.phase, m.why)
	}
	m.volume.Resume()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	var tasks sync.WaitGroup
	tasks.Go(func() { m.volume.Run(ctx) })
	for tick := time.Tick(time.Millisecond); m.volume.WriteFailure() == "" && ctx.Err() == nil; {
		<-tick
	}
	cancel()
	tasks.Wait()
	m.handleUnresponsive(marker.Record{})
	if want := "writes to the volume fail: no such file or directory"; m.phase != wire.State_STATE_STARTING || m.why != want {
		t.Errorf("state %v, reason %q; want STARTING, %q", m.phase, m.why, want)
	}
}

// If mysqld freezes after the status was read, the remaining tasks must not each wait for it, and the downtime must
// count from the first unanswered query. A socket that accepts no connections simulates the frozen server.
func TestFreezeDuringPassCountsFromFirstQuery(t *testing.T) {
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
	m := &Manager{log: logr.Discard(), server: &mysqld.Server{DB: db}, answering: true, served: true}
	var asked time.Time
	m.runWhileAnswering(t.Context(),
		func() {},
		func() { asked = time.Now(); _, _ = db.BinlogFile(t.Context()) }, // a task that ignores the error
		func() { t.Error("a task ran although the server is unresponsive") },
	)
	if m.answering || m.downSince.IsZero() || m.downSince.After(asked) {
		t.Errorf("query at %s: answering = %t, downSince = %s", asked, m.answering, m.downSince)
	}
}
