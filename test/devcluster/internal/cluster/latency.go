// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/network"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/procid"
)

// holding is the line that HoldPackets prints when it is ready.
const holding = "holding"

// holderFile is the record of the process that delays a machine's packets.
func holderFile(c layout.Cluster, machine string) string {
	return c.Path("machines", machine+".latency")
}

// isSlow reports whether a process is delaying a machine's packets.
func isSlow(c layout.Cluster, machine string) bool {
	holder, err := procid.Load(holderFile(c, machine))
	return err == nil && holder.Alive()
}

// Slow delays every packet from and to a node, until RemoveLatency is called.
func (m *Manager) Slow(ctx context.Context, node string, l network.Latency) error {
	if err := l.Check(); err != nil {
		return err
	}
	t, err := m.findWithIPv4(node)
	if err != nil {
		return err
	}
	if err := removeLatency(ctx, t); err != nil { // remove any earlier latency
		return err
	}
	if err := startHolder(t, l); err != nil {
		return err
	}
	if err := network.Slow(ctx, t.process.PID); err != nil {
		return err
	}
	m.logf("every packet from and to %s takes %s longer", t.name, l.Delay)
	return nil
}

// RemoveLatency undoes Slow.
func (m *Manager) RemoveLatency(ctx context.Context, node string) error {
	t, err := m.findAlive(node)
	if err != nil {
		return err
	}
	if err := removeLatency(ctx, t); err != nil {
		return err
	}
	m.logf("%s has no added latency", t.name)
	return nil
}

// removeLatency removes the rules first, so that no packet is queued for a process that is exiting.
func removeLatency(ctx context.Context, t target) error {
	if err := network.RemoveLatency(ctx, t.process.PID); err != nil {
		return err
	}
	file := holderFile(t.cluster, t.name)
	holder, err := procid.Load(file)
	if errors.Is(err, procid.ErrGone) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := holder.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, procid.ErrGone) {
		return err
	}
	if !awaitExit(holder, teardownTimeout) {
		return fmt.Errorf("remove latency of %s: process %d does not exit", t.name, holder.PID)
	}
	if err := os.Remove(file); err != nil {
		return fmt.Errorf("remove record of the packet holder: %w", err)
	}
	return nil
}

// startHolder runs HoldPackets in a separate process, and returns when that is ready.
func startHolder(t target, l network.Latency) error {
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find own program: %w", err)
	}
	// The caller's open files, such as a shell's lock, must not stay open for as long as the node is slow.
	if err := unix.CloseRange(3, math.MaxInt32, unix.CLOSE_RANGE_CLOEXEC); err != nil {
		return fmt.Errorf("set close-on-exec for the packet holder: %w", err)
	}
	cmd := exec.Command(self, "hold-packets", "--process", strconv.Itoa(t.process.PID), //nolint:noctx // It outlives this command.
		"--record", holderFile(t.cluster, t.name), "--delay", l.Delay.String(), "--jitter", l.Jitter.String())
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	said, err := cmd.StdoutPipe()
	if err != nil {
		return fmt.Errorf("create pipe: %w", err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("hold packets of %s: %w", t.name, err)
	}
	line, err := bufio.NewReader(said).ReadString('\n')
	if strings.TrimSpace(line) != holding {
		return fmt.Errorf("hold packets of %s: %q: %w", t.name, line, errors.Join(err, cmd.Wait()))
	}
	return cmd.Process.Release()
}

// HoldPackets delays the packets of the machine whose init process is pid. It returns when ctx is done or the machine
// exits, because it would keep a dead machine's network namespace alive. It writes its record before it reports
// readiness, so that it can always be stopped, and it exits if that report cannot be delivered.
func HoldPackets(ctx context.Context, pid int, record string, l network.Latency) error {
	first, err := procid.Of(pid)
	if err != nil {
		return err
	}
	self, err := procid.Of(os.Getpid())
	if err != nil {
		return err
	}
	var watch sync.WaitGroup
	defer watch.Wait()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watch.Go(func() {
		defer stop()
		for ctx.Err() == nil && !awaitExit(first, pollInterval) {
		}
	})
	return network.Hold(ctx, pid, l, func() error {
		if err := self.Save(record); err != nil {
			return err
		}
		if _, err := fmt.Println(holding); err != nil {
			return fmt.Errorf("report readiness: %w", err)
		}
		return nil
	})
}
