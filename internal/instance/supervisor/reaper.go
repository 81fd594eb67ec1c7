// SPDX-License-Identifier: Apache-2.0

package supervisor

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/support/linux"
)

// table holds the processes that have their own waiter, so that the reaper skips them.
type table struct {
	mu  *sync.Mutex
	own map[int]chan struct{} // closed once the process was reaped
}

func newTable() table { return table{mu: &sync.Mutex{}, own: map[int]chan struct{}{}} }

// start holds the lock, so that a process which exits immediately is registered before the reaper sees it.
func (t table) start(cmd *exec.Cmd) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := cmd.Start(); err != nil {
		return err
	}
	t.own[cmd.Process.Pid] = make(chan struct{})
	return nil
}

func (t table) remove(pid int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	close(t.own[pid])
	delete(t.own, pid)
}

// ReapOrphans reaps orphaned processes until ctx is canceled. It is only useful in PID 1 or a child subreaper. All
// children of this process must be started through the Supervisor.
func (s *Supervisor) ReapOrphans(ctx context.Context) {
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGCHLD)
	defer signal.Stop(signals)
	for {
		s.reapAll(ctx)
		select {
		case <-ctx.Done():
			return
		case <-signals:
		}
	}
}

// reapAll reaps until no exited child is left. It first peeks at a child without reaping it. A registered child is left
// to its waiter, after which the next peek sees the child behind it.
func (s *Supervisor) reapAll(ctx context.Context) {
	for {
		pid, mine, err := s.table.peek()
		if err != nil || pid == 0 {
			return
		}
		if mine == nil {
			var status unix.WaitStatus
			_, _ = unix.Wait4(pid, &status, unix.WNOHANG, nil) // an orphan that has exited
			continue
		}
		select {
		case <-mine:
		case <-ctx.Done():
			return
		}
	}
}

func (t table) peek() (pid int, mine <-chan struct{}, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	pid, err = linux.ExitedChild()
	return pid, t.own[pid], err
}
