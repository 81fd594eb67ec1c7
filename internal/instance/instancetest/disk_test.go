// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// volume is a small file system below the folder of an instance's data.
type volume struct {
	n      *node
	filler *os.File
}

// mountVolume gives the instance a volume of its own, of that many MiB.
func (n *node) mountVolume(size string) *volume {
	n.w.t.Helper()
	if os.Geteuid() != 0 {
		n.w.t.Fatal("this test must run as root: it mounts a small file system that can be filled")
	}
	dir := n.setup.Paths.Data
	n.w.must(unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+size))
	n.w.t.Cleanup(func() {
		n.end()
		n.w.must(unix.Unmount(dir, unix.MNT_DETACH))
	})
	return &volume{n: n}
}

// fill takes all the room there is.
func (v *volume) fill() {
	v.n.w.t.Helper()
	if v.filler == nil {
		f, err := os.Create(filepath.Join(v.n.setup.Paths.Data, "filler"))
		v.n.w.must(err)
		v.n.w.t.Cleanup(func() { _ = f.Close() })
		v.filler = f
	}
	var err error
	for err == nil {
		_, err = v.filler.Write(make([]byte, unix.Getpagesize()))
	}
	if !errors.Is(err, unix.ENOSPC) {
		v.n.w.t.Fatalf("filling the volume ended with %v", err)
	}
}

// free gives the room back.
func (v *volume) free() {
	v.n.w.t.Helper()
	v.n.w.must(v.filler.Truncate(0))
	_, err := v.filler.Seek(0, io.SeekStart)
	v.n.w.must(err)
}

// unreserve takes from the marker the room that it has for its next record, as a file system does that writes every
// change to a new place.
func (v *volume) unreserve() {
	v.n.w.t.Helper()
	f, err := os.OpenFile(v.n.setup.Paths.Marker(), os.O_RDWR, 0)
	v.n.w.must(err)
	defer func() { _ = f.Close() }() // nothing was written through it
	info, err := f.Stat()
	v.n.w.must(err)
	half := info.Size() / 2
	var sequence [2]byte // the lowest byte of each slot's sequence number
	for slot := range sequence {
		_, err := f.ReadAt(sequence[slot:slot+1], int64(slot)*half+8)
		v.n.w.must(err)
	}
	older := int64(0)
	if int8(sequence[1]-sequence[0]) < 0 {
		older = 1
	}
	v.n.w.must(unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, older*half, half))
}

// A full volume takes neither the instance's memory of its orders nor, for good, the instance.
func TestAFullVolume(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	v := n.mountVolume("600m")
	w.build(1)
	before := w.write()
	before.progress(5)
	before.end()

	v.fill()
	w.cas(func(*ha) {})
	w.sendPrimary() // its place in the marker is reserved (ha-rules M12)
	w.await("db-0", "an order is stored on a full volume", w.applied)

	w.eventually("an order that cannot be stored is refused", func() bool {
		v.unreserve()
		v.fill()
		w.ha.revision++
		_, err := w.pool.SetRole(t.Context(), n.key(), w.primaryOrder())
		return err != nil && w.code(err) == "Internal"
	})
	stored := w.snapshot("db-0").GetMarker()
	if stored.GetRevision() != w.ha.revision-1 || !w.snapshot("db-0").GetServer().GetOpen() {
		t.Errorf("a refused order has changed something: %v", w.snapshot("db-0"))
	}
	_, err := w.pool.SetRole(t.Context(), n.key(), &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_FENCED})
	w.wantCode(err, "Internal")
	w.await("db-0", "it is fenced all the same", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_FENCED && s.GetServer() == nil
	})
	n.kill()
	if r := n.stored(); r.Order.Revision != stored.GetRevision() || !r.Initialized {
		t.Errorf("the marker lost what was stored: %+v", r)
	}

	v.unreserve() // mysqld made room when it ended
	v.fill()
	n.start()
	noSpace := func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_DOWN && strings.Contains(s.GetWhy(), "no space left")
	}
	w.await("db-0", "it says why it does not start", noSpace)
	w.steady("db-0", "it says why it does not start", noSpace)
	v.free()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	before.verify("db-0")

	l := w.write() // its first statement may end mysqld where the volume is full already
	l.progress(5)
	v.fill()
	w.eventually("mysqld meets the full volume", func() bool { return n.logged("isk is full") || n.logged("No space left") })
	w.await("db-0", "it tells that its volume is full", func(s *wire.Snapshot) bool {
		return noSpace(s) || hangs(wire.HangKind_HANG_KIND_DISK, "no space left")(s) // mysqld waits for room, or ends
	})
	w.cas(func(*ha) {})
	w.sendPrimary()
	v.free()
	w.await("db-0", "it is open and orders are in effect", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetOpen() && goesOn(s)
	})
	l.progress(5)
	l.end()
	l.verify("db-0")
}

// TestServerIsNotStartedOnAFullVolume: mysqld was started again and again, and the status told that it could not sync its index file.
func TestServerIsNotStartedOnAFullVolume(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	v := n.mountVolume("600m")
	w.build(1)
	v.fill()
	w.await("db-0", "it tells that its volume is full", hangs(wire.HangKind_HANG_KIND_DISK, "no space left"))
	n.killMysqld()
	full := func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_DOWN && s.GetWhy() == "writes to the volume fail: no space left on device"
	}
	w.await("db-0", "it says that the volume is full", full)
	w.steady("db-0", "it says that the volume is full", full)
	v.free()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
}

// TestServerWhoseDataAreGoneEnds: a pod that is deleted by force gives its volume free at once. mysqld went on for as long as it may
// take to stop, asking for its redo log tens of thousands of times a second, and the whole node was slow.
func TestServerWhoseDataAreGoneEnds(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	w.build(1)
	w.must(os.RemoveAll(n.setup.Paths.Datadir()))
	w.await("db-0", "mysqld is ended", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_QUARANTINED && s.GetServer() == nil
	})
	n.terminate()
	n.awaitExit()
}

// busyDisk: a receiver that has ended writes where it stands, and a disk may take a second for that. A table lock is one that does. The replicas that an election
// needed were killed for it, and recovered for minutes.
func busyDisk(w *world) {
	others := w.others()
	name := others[0]
	start := w.snapshot(name).GetServer().GetStartId()
	disk, err := w.admin(name).db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = disk.Close() }() // back to the pool
	// A receiver that is just writing where it stands would keep everybody from asking how it is, which no disk does for as long as this lock.
	w.eventually("the table is locked while the receiver does not write to it", func() bool {
		_, err := disk.ExecContext(w.t.Context(), "UNLOCK TABLES")
		w.must(err)
		_, err = disk.ExecContext(w.t.Context(), "LOCK TABLES mysql.slave_master_info READ")
		w.must(err)
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Second)
		defer cancel()
		_, err = w.admin(name).db.ExecContext(ctx, "SHOW REPLICA STATUS")
		return err == nil
	})
	w.cas(func(h *ha) { h.epoch++ })
	w.order(name, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_REPLICA, InSync: w.members(w.ha.inSync), MinInSync: 1})
	w.eventually("the receiver has been ending for two seconds", func() bool {
		var is bool
		w.must(disk.QueryRowContext(w.t.Context(), `SELECT COUNT(*) FROM performance_schema.processlist WHERE INFO = 'STOP REPLICA IO_THREAD' AND TIME >= 2`).Scan(&is))
		return is || w.snapshot(name).GetServer().GetStartId() != start
	})
	_, _ = disk.ExecContext(w.t.Context(), "UNLOCK TABLES") // it may have been killed
	s := w.await(name, "it follows nobody and tells its sets", func(s *wire.Snapshot) bool { return w.applied(s) && s.GetGtid() != nil })
	if s.GetServer().GetStartId() != start {
		w.t.Error("it was killed")
	}
	w.goOn()
}
