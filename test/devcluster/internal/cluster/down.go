// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/host"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/network"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/procid"
)

// teardownTimeout is how long the kernel may take to release the resources of killed processes.
const teardownTimeout = 20 * time.Second

// Down stops the cluster and removes everything from the host except its data.
func (m *Manager) Down(ctx context.Context) error {
	return m.down(ctx, func(layout.Cluster) error { return nil })
}

// Purge is like Down, but also removes the data.
func (m *Manager) Purge(ctx context.Context) error {
	return m.down(ctx, func(c layout.Cluster) error {
		if err := os.RemoveAll(c.State); err != nil {
			return fmt.Errorf("remove data: %w", err)
		}
		return m.release()
	})
}

func (m *Manager) down(ctx context.Context, then func(layout.Cluster) error) error {
	unlock, err := m.lock()
	if err != nil {
		return err
	}
	defer unlock()
	c, err := m.Find()
	if errors.Is(err, ErrNotRunning) {
		m.logf("cluster %s does not exist", m.Name)
		return m.restoreHost()
	}
	if err != nil {
		return err
	}
	if err := m.stop(ctx, c); err != nil {
		return err
	}
	if err := then(c); err != nil {
		return err
	}
	return m.restoreHost()
}

// stop stops every machine, nodes first, so that no kubelet runs without its API server.
func (m *Manager) stop(ctx context.Context, c layout.Cluster) error {
	names := machines(c)
	slices.SortFunc(names, func(a, b string) int { return rank(a) - rank(b) })
	for _, machine := range names {
		if machine == layout.Plane {
			markDown(ctx, c)
		}
		if err := m.end(c, machine); err != nil {
			return err
		}
	}
	return errors.Join(
		network.Remove(c),
		host.ReleaseLoops(ctx, c.Volumes(), teardownTimeout),
		m.Cgroups.Remove(c.CgroupParent(), teardownTimeout),
	)
}

func rank(machine string) int {
	if machine == layout.Plane {
		return 1
	}
	return 0
}

// end stops a machine and removes its record. The control plane is first stopped gracefully, so that etcd closes its
// files.
func (m *Manager) end(c layout.Cluster, machine string) error {
	if r, ok := running(c, machine); ok {
		if err := requestStop(machine, r); err != nil {
			return err
		}
		if err := m.kill(c, machine, r); err != nil {
			return err
		}
		m.logf("stopped %s", machine)
	}
	if err := os.Remove(pidFile(c, machine)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove record of %s: %w", machine, err)
	}
	return nil
}

func requestStop(machine string, r procid.Record) error {
	if machine != layout.Plane {
		return nil
	}
	if err := r.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, procid.ErrGone) {
		return err
	}
	awaitExit(r, teardownTimeout/2)
	return nil
}

// kill kills a machine. Frozen volumes are thawed first, because a process that waits for one cannot be killed, and a
// file system that is no longer reachable would stay frozen permanently.
func (m *Manager) kill(c layout.Cluster, machine string, r procid.Record) error {
	frozen := openFrozen(c, r.PID)
	defer frozen.close()
	if err := r.Signal(syscall.SIGKILL); err != nil && !errors.Is(err, procid.ErrGone) {
		return fmt.Errorf("kill %s: %w", machine, err)
	}
	frozen.thaw()
	if !awaitExit(r, teardownTimeout) {
		return fmt.Errorf("kill %s: process %d does not exit", machine, r.PID)
	}
	return nil
}

func awaitExit(r procid.Record, limit time.Duration) bool {
	deadline := time.Now().Add(limit)
	tick := time.NewTicker(pollInterval / 10)
	defer tick.Stop()
	for r.Alive() {
		if time.Now().After(deadline) {
			return false
		}
		<-tick.C
	}
	return true
}

// restoreHost restores the host's settings if no cluster is running, and removes the state directory if it is empty.
func (m *Manager) restoreHost() error {
	slots, err := m.slots()
	if err != nil {
		return err
	}
	for name, slot := range slots {
		other := Manager{State: m.State, Name: name}
		if other.anyRunning(other.place(slot)) {
			return nil
		}
	}
	if err := host.RestoreState(m.hostStateFile()); err != nil {
		return err
	}
	if len(slots) == 0 {
		_ = os.Remove(filepath.Join(m.State, ".lock"))
		_ = os.Remove(m.State) // Fails if the directory is still in use.
	}
	return nil
}

// Names returns the names of all clusters, running or not.
func (m *Manager) Names() ([]string, error) {
	slots, err := m.slots()
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(slots)), nil
}
