// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// hangs returns a condition for a hang of that kind whose message contains why.
func hangs(kind wire.HangKind, why string) func(*wire.Snapshot) bool {
	return func(s *wire.Snapshot) bool {
		h := s.GetHang()
		return h.GetKind() == kind && h.GetMilliseconds() > 0 && strings.Contains(h.GetWhy(), why)
	}
}

func notHung(s *wire.Snapshot) bool { return s.GetServer() != nil && s.GetHang() == nil }

// blockedLoginsAreReported: the operator decides whether a failover is better than killing this mysqld. The manager
// kills it only once all members confirm its role; here one of them has a newer order first.
func blockedLoginsAreReported(w *world) {
	w.instances["db-2"].pause()
	result := w.waitingAccount("told")
	start := w.snapshot("db-0").GetServer().GetStartId()
	w.cas(func(*ha) {})
	w.sendMember("db-1")
	w.instances["db-2"].killMysqld()
	w.await("db-0", "it reports that logins are blocked", hangs(wire.HangKind_HANG_KIND_COMMIT, "logins are blocked"))
	w.sendPrimary()
	if err := <-result; err == nil {
		w.t.Error("a statement returned success without an acknowledgement")
	}
	w.await("db-0", "it is open again, and hangs no more", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && s.GetServer().GetStartId() != start && notHung(s)
	})
	w.sendRoles()
	w.equal()
}

// slowLoginsDoNotKill: commits wait for a disconnected replica, and logins time out, as they can on a busy node. A
// listener that never answers takes the place of mysqld's socket; the open connections are unaffected.
func slowLoginsDoNotKill(w *world) {
	admin, start := w.admin("db-0"), w.snapshot("db-0").GetServer().GetStartId()
	dump := admin.query("SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '" + naming.AccountReplication(2) + "'")
	resume := w.instances["db-2"].pause()
	admin.exec("KILL " + dump)
	write := w.waiting("INSERT INTO ledger VALUES (9100001)")
	socket := w.instances["db-0"].setup.Paths.Socket()
	w.must(os.Rename(socket, socket+".real"))
	silent, err := new(net.ListenConfig).Listen(w.t.Context(), "unix", socket)
	w.must(err)
	s := w.await("db-0", "it reports a hang or is killed", func(s *wire.Snapshot) bool {
		return s.GetHang() != nil || s.GetServer().GetStartId() != start
	})
	w.must(silent.Close())
	w.must(os.Rename(socket+".real", socket))
	resume()
	if h := s.GetHang(); !strings.Contains(h.GetWhy(), "answers no login") || h.GetMilliseconds() < 10_000 {
		w.t.Errorf("the hang is %v, want one after ten seconds without a login", h)
	}
	w.must(<-write)
	if w.await("db-0", "it hangs no more", notHung).GetServer().GetStartId() != start {
		w.t.Error("mysqld was killed")
	}
	w.equal()
}

// hangStartsAtFirstUnansweredQuery: if the hang were timed from the end of that query, a frozen primary would be
// replaced late.
func hangStartsAtFirstUnansweredQuery(w *world) {
	begin := time.Now()
	resume := w.instances["db-0"].pause()
	s := w.await("db-0", "it reports that mysqld does not answer", hangs(wire.HangKind_HANG_KIND_PROBE, "is not responding"))
	lasts, since := time.Duration(s.GetHang().GetMilliseconds())*time.Millisecond, time.Since(begin)
	if lasts < since/2 {
		w.t.Errorf("%s after mysqld was frozen it is said to hang for %s", since, lasts)
	}
	resume()
	w.await("db-0", "it goes on", notHung)
}

// stalledDiskIsReported: mysqld keeps answering from memory. A pipe without a reader simulates the disk.
func stalledDiskIsReported(w *world) {
	probe := w.instances["db-1"].setup.Paths.Probe()
	w.eventually("the pipe is in the place of the file", func() bool { return unix.Mkfifo(probe, 0o600) == nil })
	s := w.await("db-1", "it reports that writes do not return", hangs(wire.HangKind_HANG_KIND_DISK, "are stalled"))
	if s.GetServer() == nil || s.GetState() != wire.State_STATE_RUNNING {
		w.t.Errorf("its server does not answer: %v", s)
	}
	reader, err := os.OpenFile(probe, os.O_RDONLY|unix.O_NONBLOCK, 0)
	w.must(err)
	defer func() { _ = reader.Close() }() // only opened to unblock the writer
	w.await("db-1", "it goes on", notHung)
}

// slowDisk depends on the machine and may be true at any time, because other tests write hundreds of megabytes.
func slowDisk(s *wire.Snapshot) bool { return s.GetHang().GetKind() == wire.HangKind_HANG_KIND_DISK }

// injectLogLine writes a line to the standard error of the running mysqld, which its manager reads.
func (n *node) injectLogLine(line string) {
	n.w.t.Helper()
	log, err := os.OpenFile(fmt.Sprintf("/proc/%d/fd/2", n.mysqldPID()), os.O_WRONLY, 0)
	n.w.must(err)
	_, err = log.WriteString(line + "\n")
	n.w.must(errors.Join(err, log.Close()))
}

// stalledEngineIsReported: mysqld logs a long semaphore wait after four minutes, and every 30 seconds while it lasts.
// One line proves only a moment, and must not get a primary replaced that has recovered.
func stalledEngineIsReported(w *world) {
	const line = "2026-12-17T09:00:00.000000Z 0 [Warning] [MY-012985] [InnoDB] A long semaphore wait:"
	n := w.instances["db-1"]
	engine := func(s *wire.Snapshot) bool { return s.GetHang().GetKind() == wire.HangKind_HANG_KIND_ENGINE }
	n.injectLogLine(line)
	w.await("db-1", "it reports the storage engine", engine)
	w.consistently("db-1", "it reports a hang of zero duration", func(s *wire.Snapshot) bool { return slowDisk(s) || engine(s) && s.GetHang().GetMilliseconds() == 0 })
	n.injectLogLine(line)
	w.await("db-1", "it reports that the storage engine hangs", hangs(wire.HangKind_HANG_KIND_ENGINE, "waiting for a semaphore"))
	w.crash("db-1")()
	w.await("db-1", "what another process has logged does not count", notHung)
	w.equal()
}

// tooManyConnectionsAreNoHang: the manager's connections are already open.
func tooManyConnectionsAreNoHang(w *world) {
	const erTooManyConnections = 1040
	server := w.admin("db-0")
	before := server.query("SELECT @@GLOBAL.max_connections")
	server.exec("SET GLOBAL max_connections = 30")
	app := w.crowd("db-0")
	full := func() bool { return app.refused() == erTooManyConnections }
	w.eventually("max_connections is reached", full)
	w.consistently("db-0", "it does not hang", func(s *wire.Snapshot) bool { return slowDisk(s) || notHung(s) })
	if !full() {
		w.t.Error("another connection was accepted meanwhile")
	}
	app.leave()
	w.eventually("the manager's account is let in", func() bool { return server.try("SET GLOBAL max_connections = "+before) == nil })
}
