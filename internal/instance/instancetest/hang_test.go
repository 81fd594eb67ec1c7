// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// hangs tells that the instance reports a hang of that kind, with a reason that contains why.
func hangs(kind wire.HangKind, why string) func(*wire.Snapshot) bool {
	return func(s *wire.Snapshot) bool {
		h := s.GetHang()
		return h.GetKind() == kind && h.GetMilliseconds() > 0 && strings.Contains(h.GetWhy(), why)
	}
}

func goesOn(s *wire.Snapshot) bool { return s.GetServer() != nil && s.GetHang() == nil }

// blockedLoginsAreTold: others decide whether another primary does better than the end of this one's server. It ends it itself
// once all members confirm that it is the primary; here one of them has heard a newer order first.
func blockedLoginsAreTold(w *world) {
	w.instances["db-2"].pause()
	result := w.waitingAccount("told")
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.cas(func(*ha) {})
	w.sendMember("db-1")
	w.instances["db-2"].killMysqld()
	w.await("db-0", "it tells that nobody can log in", hangs(wire.HangKind_HANG_KIND_COMMIT, "logins are blocked"))
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a statement without an acknowledgement was reported as done")
	}
	w.await("db-0", "it is open again, and hangs no more", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start && goesOn(s)
	})
	w.tellAll()
	w.equal()
}

// frozenServerIsSilentSinceTheFirstQuestion: it counted from the end of that question, and a frozen primary was replaced late.
func frozenServerIsSilentSinceTheFirstQuestion(w *world) {
	begin := time.Now()
	resume := w.instances["db-0"].pause()
	s := w.await("db-0", "it tells that mysqld does not answer", hangs(wire.HangKind_HANG_KIND_PROBE, "is not responding"))
	lasts, since := time.Duration(s.GetHang().GetMilliseconds())*time.Millisecond, time.Since(begin)
	if lasts < since/2 {
		w.t.Errorf("%s after mysqld was frozen it is said to hang for %s", since, lasts)
	}
	resume()
	w.await("db-0", "it goes on", goesOn)
}

// stalledDiskIsTold: mysqld answers from memory meanwhile. A pipe that nobody reads stands for the disk.
func stalledDiskIsTold(w *world) {
	probe := w.instances["db-1"].setup.Paths.Probe()
	w.eventually("the pipe is in the place of the file", func() bool { return unix.Mkfifo(probe, 0o600) == nil })
	s := w.await("db-1", "it tells that writes do not return", hangs(wire.HangKind_HANG_KIND_DISK, "are stalled"))
	if s.GetServer() == nil || s.GetState() != wire.State_STATE_RUNNING {
		w.t.Errorf("its server does not answer: %v", s)
	}
	reader, err := os.OpenFile(probe, os.O_RDONLY|unix.O_NONBLOCK, 0)
	w.must(err)
	defer func() { _ = reader.Close() }() // it was only to let the writer go on
	w.await("db-1", "it goes on", goesOn)
}

// slowDisk tells of the machine, and may be true at any time: other tests write hundreds of megabytes.
func slowDisk(s *wire.Snapshot) bool { return s.GetHang().GetKind() == wire.HangKind_HANG_KIND_DISK }

// says puts a line into the log of the running mysqld, as if it had written it: the other end of the pipe is its manager's.
func (n *node) says(line string) {
	n.w.t.Helper()
	log, err := os.OpenFile(fmt.Sprintf("/proc/%d/fd/2", n.mysqldPID()), os.O_WRONLY, 0)
	n.w.must(err)
	_, err = log.WriteString(line + "\n")
	n.w.must(errors.Join(err, log.Close()))
}

// standingEngineIsTold: mysqld logs a long wait after four minutes, and again each half minute while it lasts. One line proves no more
// than a moment: a primary that had got over it would be replaced.
func standingEngineIsTold(w *world) {
	const line = "2026-12-17T09:00:00.000000Z 0 [Warning] [MY-012985] [InnoDB] A long semaphore wait:"
	n := w.instances["db-1"]
	engine := func(s *wire.Snapshot) bool { return s.GetHang().GetKind() == wire.HangKind_HANG_KIND_ENGINE }
	n.says(line)
	w.await("db-1", "it tells of the storage engine", engine)
	w.steady("db-1", "it tells of a moment", func(s *wire.Snapshot) bool { return slowDisk(s) || engine(s) && s.GetHang().GetMilliseconds() == 0 })
	n.says(line)
	w.await("db-1", "it tells that the storage engine hangs", hangs(wire.HangKind_HANG_KIND_ENGINE, "waiting for a semaphore"))
	w.crash("db-1")()
	w.await("db-1", "what another process has logged does not count", goesOn)
	w.equal()
}

// tooManyConnectionsAreNoHang: the manager's own are open already.
func tooManyConnectionsAreNoHang(w *world) {
	const erTooManyConnections = 1040
	server := w.admin("db-0")
	before := server.query("SELECT @@GLOBAL.max_connections")
	server.exec("SET GLOBAL max_connections = 30")
	app := w.crowd("db-0")
	full := func() bool { return app.refused() == erTooManyConnections }
	w.eventually("nobody else is let in", full)
	w.steady("db-0", "it does not hang", func(s *wire.Snapshot) bool { return slowDisk(s) || goesOn(s) })
	if !full() {
		w.t.Error("somebody was let in meanwhile")
	}
	app.leave()
	w.eventually("the manager's account is let in", func() bool { return server.try("SET GLOBAL max_connections = "+before) == nil })
}
