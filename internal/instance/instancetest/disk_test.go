// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// volume is a small file system mounted on an instance's data directory.
type volume struct {
	n      *node
	filler *os.File
}

// mountVolume gives the instance a volume of its own, of that many MiB.
func (n *node) mountVolume(size string) *volume {
	n.w.t.Helper()
	n.mountSmall(n.setup.Paths.Data, size)
	return &volume{n: n}
}

func (n *node) mountSmall(dir, size string) {
	n.w.t.Helper()
	if os.Geteuid() != 0 {
		n.w.t.Fatal("this test must run as root: it mounts a small file system that can be filled")
	}
	n.w.must(unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+size))
	n.w.t.Cleanup(func() {
		n.end()
		n.w.must(unix.Unmount(dir, unix.MNT_DETACH))
	})
}

// fill uses up all free space.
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

// free releases that space.
func (v *volume) free() {
	v.n.w.t.Helper()
	v.n.w.must(v.filler.Truncate(0))
	_, err := v.filler.Seek(0, io.SeekStart)
	v.n.w.must(err)
}

// unreserve frees the space that the marker has reserved for its next record, as a copy-on-write file system does.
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

// A full volume neither loses the stored orders nor disables the instance permanently.
func TestFullVolumeKeepsOrdersAndRecovers(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	v := n.mountVolume("600m")
	w.build(1)
	before := w.write()
	before.progress(5)
	before.end()

	v.fill()
	w.cas(func(*ha) {})
	w.sendPrimary() // the marker has reserved space (HA rule M12)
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

	v.unreserve() // mysqld freed space when it exited
	v.fill()
	n.start()
	noSpace := func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_DOWN && strings.Contains(s.GetWhy(), "no space left")
	}
	w.await("db-0", "it reports why it does not start", noSpace)
	w.consistently("db-0", "it reports why it does not start", noSpace)
	v.free()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	before.verify("db-0")

	l := w.write() // before the volume is full, or its first statement may crash mysqld
	l.progress(5)
	v.fill()
	w.eventually("mysqld meets the full volume", func() bool { return n.logged("isk is full") || n.logged("No space left") })
	w.await("db-0", "it reports that its volume is full", func(s *wire.Snapshot) bool {
		return noSpace(s) || hangs(wire.HangKind_HANG_KIND_DISK, "no space left")(s) // mysqld waits for space, or exits
	})
	w.cas(func(*ha) {})
	w.sendPrimary()
	v.free()
	w.await("db-0", "it is open and orders are in effect", func(s *wire.Snapshot) bool {
		return w.applied(s) && s.GetServer().GetOpen() && notHung(s)
	})
	l.progress(5)
	l.end()
	l.verify("db-0")
}

// Restarting mysqld repeatedly on a full volume would only report that it cannot sync its index file.
func TestServerIsNotStartedOnAFullVolume(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	v := n.mountVolume("600m")
	w.build(1)
	const noSpace = "writes to the volume fail: no space left on device"
	full := func(s *wire.Snapshot) bool { return s.GetState() == wire.State_STATE_DOWN && s.GetWhy() == noSpace }
	// If mysqld crashes before a probe has failed, it is restarted, and then runs or waits for space while starting. So it
	// is killed whenever the failure is reported for a live process.
	w.eventually("it reports that the volume is full", func() bool {
		v.fill()
		s := w.snapshot("db-0")
		if s.GetHang().GetWhy() == noSpace || s.GetState() == wire.State_STATE_STARTING && s.GetWhy() == noSpace {
			n.killChildren()
		}
		if !full(s) {
			return false
		}
		v.fill() // mysqld freed space when it exited
		return full(w.snapshot("db-0"))
	})
	w.consistently("db-0", "it reports that the volume is full", full)
	v.free()
	w.await("db-0", "it is open again", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
}

// A force-deleted pod releases its volume at once. A mysqld that kept running would retry its redo log tens of
// thousands of times a second and slow down the whole node.
func TestServerIsKilledWhenDataIsGone(t *testing.T) {
	w := newWorld(t, 1)
	n := w.instances["db-0"]
	w.build(1)
	// The removal fails if mysqld creates a file meanwhile.
	w.eventually("the datadir is removed", func() bool { return os.RemoveAll(n.setup.Paths.Datadir()) == nil })
	w.await("db-0", "mysqld is ended", func(s *wire.Snapshot) bool {
		return s.GetState() == wire.State_STATE_QUARANTINED && s.GetServer() == nil
	})
	n.terminate()
	n.awaitExit()
}

// busyDisk: a stopping receiver writes its position, which can take a second on a busy disk; a table lock simulates
// that. Killing the replica for it would delay the election by minutes of crash recovery.
func busyDisk(w *world) {
	w.eventually("the lock delays the end of the receiver", func() bool { return stopReceiverUnderLock(w, w.others()[0]) })
}

// stopReceiverUnderLock reports whether the lock delayed STOP REPLICA. If the receiver writes its position first, as it
// does at a Rotate event, the lock blocks SHOW REPLICA STATUS instead, and the manager never gets to that statement.
func stopReceiverUnderLock(w *world, name string) (delayed bool) {
	start := w.snapshot(name).GetServer().GetStartId()
	disk, err := w.admin(name).db.Conn(w.t.Context())
	w.must(err)
	defer func() { _ = disk.Close() }() // back to the pool
	_, err = disk.ExecContext(w.t.Context(), "LOCK TABLES mysql.slave_master_info READ")
	w.must(err)
	w.cas(func(h *ha) { h.epoch++ })
	w.order(name, &wire.RoleOrder{Order: w.header(), Role: wire.Role_ROLE_REPLICA, InSync: w.members(w.ha.inSync), MinInSync: 1})
	w.eventually("the manager has waited for two seconds", func() bool {
		const longest = `SELECT COALESCE(MAX(IF(INFO = 'STOP REPLICA IO_THREAD', TIME, -1)), -1),
			COALESCE(MAX(IF(INFO LIKE 'SHOW REPLICA STATUS%', TIME, -1)), -1) FROM performance_schema.processlist`
		var stop, show int
		w.must(disk.QueryRowContext(w.t.Context(), longest).Scan(&stop, &show))
		delayed = stop >= 2
		return delayed || stop < 0 && show >= 2 || w.snapshot(name).GetServer().GetStartId() != start
	})
	_, _ = disk.ExecContext(w.t.Context(), "UNLOCK TABLES") // it may have been killed
	s := w.await(name, "its receiver is stopped and reports its sets", func(s *wire.Snapshot) bool { return w.applied(s) && s.GetGtid() != nil })
	if s.GetServer().GetStartId() != start {
		w.t.Fatal("it was killed")
	}
	w.abortElection()
	return delayed
}
