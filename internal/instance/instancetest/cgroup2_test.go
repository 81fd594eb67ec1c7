// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

// The manager's environment declares 512 MiB, so larger sizes can come only from the cgroup.
func TestCgroup2(t *testing.T) {
	if !layout.Exists(filepath.Join(string(cgroup.Container), "cgroup.controllers")) {
		t.Skip("not run: this machine has no cgroup v2; run make test-cgroup2")
	}
	w := limitedWorld(t, 1800, 1024)
	n := w.instances["db-0"]
	n.setCgroup("memory.oom.group", 1) // as the kubelet does
	n.setCgroup("memory.swap.max", 0)
	n.expectVariables("innodb_buffer_pool_size", poolFor(1<<30))
	w.commits("loading", createBulk, insertBulk(16))

	n.readingsMatchTheProcesses()
	n.growingSessionIsInterrupted()
	n.followsTheLimit()
	n.recoversFromAGroupKill()
}

func poolFor(limit int64) string { return strconv.FormatInt(mycnf.DivideMemory(limit, nil).Pool, 10) }

func (n *node) setCgroup(file string, value int64) {
	n.w.must(os.WriteFile(filepath.Join(string(n.setup.Paths.Cgroup), file), fmt.Append(nil, value), 0o600))
}

// fromProc adds the numbers that a pattern captures in a file of the manager's process and of mysqld's.
func (n *node) fromProc(file, pattern string) (total int64) {
	for _, pid := range []int{n.cmd.Process.Pid, n.mysqldPID()} {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
		n.w.must(err)
		for _, field := range regexp.MustCompile(pattern).FindStringSubmatch(string(text))[1:] {
			value, err := strconv.ParseInt(field, 10, 64)
			n.w.must(err)
			total += value
		}
	}
	return total
}

func (n *node) readingsMatchTheProcesses() {
	group := n.setup.Paths.Cgroup
	cpu, _ := group.CPUTime()
	for name, values := range map[string][2]int64{
		"KiB of memory": {group.MemoryInUse() >> 10, n.fromProc("status", `RssAnon:\s+(\d+)`)},
		"CPU ticks":     {int64(cpu / (10 * time.Millisecond)), n.fromProc("stat", `\) (?:\S+ ){11}(\d+) (\d+) (\d+) (\d+)`)},
	} {
		if got, want := values[0], values[1]; got < want*9/10 || got > want*11/10 {
			n.w.t.Errorf("the cgroup has used %d %s, and its processes %d", got, name, want)
		}
	}
}

// mysqld has no limit for user variables, so only the manager can stop the session.
func (n *node) growingSessionIsInterrupted() {
	w := n.w
	w.survives("a growing session", func(ctx context.Context) {
		db := w.connect(n.name).db
		conn, err := db.Conn(ctx)
		w.must(err)
		for i := 0; i < 1024 && (err == nil || isRefusal(err)); i++ {
			_, err = conn.ExecContext(ctx, fmt.Sprintf("SET @v%d = REPEAT(REPEAT('x', 1024), 1024)", i))
		}
		w.t.Logf("the session ended with: %v", err)
		_ = conn.Close() // the server may have closed it
		w.must(db.Close())
	})
	w.scrapeUntil(n.name, "the interruption is counted", func(s scraped) bool { return s["mysql_instance_memory_interruptions_total"] > 0 })
}

// followsTheLimit changes the cgroup first when it grows and last when it shrinks, as the operator does.
func (n *node) followsTheLimit() {
	pid := n.mysqldPID()
	n.setCgroup("memory.max", 1536<<20)
	n.applyOnline(nil, 1536<<20, settingsApplied)
	n.expectVariables("innodb_buffer_pool_size", poolFor(1536<<20))
	n.applyOnline(nil, 1<<30, settingsApplied)
	n.setCgroup("memory.max", 1<<30)
	n.expectVariables("innodb_buffer_pool_size", poolFor(1<<30))
	if n.mysqldPID() != pid {
		n.w.t.Error("the change of the limit restarted mysqld")
	}
}

func (n *node) recoversFromAGroupKill() {
	w := n.w
	writes := w.write()
	writes.progress(20)
	n.setCgroup("memory.max", 128<<20) // the manager alone would fit
	select {
	case <-n.exited:
	case <-time.After(waitTimeout):
		w.t.Fatal("the manager has survived the OOM kill")
	}
	if kills := n.setup.Paths.Cgroup.MemoryKills(); kills < 2 {
		w.t.Errorf("%d processes were OOM-killed, want the manager and mysqld", kills)
	}
	n.setCgroup("memory.max", 1<<30)
	n.start()
	w.await(n.name, "it has reopened", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	n.expectVariables("innodb_buffer_pool_size", "67108864")
	writes.progress(20)
	writes.end()
	writes.verify(n.name)
	w.eventually("the pool is restored", func() bool { return n.variables("innodb_buffer_pool_size") == poolFor(1<<30) })
}
