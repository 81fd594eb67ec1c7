// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/assets"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/components"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/host"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/network"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/nodeinit"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/pki"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/procid"
)

// Options configure a cluster.
type Options struct {
	Nodes int
	components.Choices
	Kubernetes assets.Kubernetes // source of Manager.Programs, recorded for later commands
	Addons     []string          // programs of the optional add-ons to enable
	CRDs       []string          // files with the CRDs of those add-ons
	Images     []string          // archives to load once the registry answers
}

// Up starts the machines that are not running, and leaves the others unchanged.
func (m *Manager) Up(ctx context.Context, o Options) error {
	if err := errors.Join(layout.CheckName(m.Name), layout.CheckNodes(o.Nodes)); err != nil {
		return err
	}
	if err := host.Check(m.Cgroups); err != nil {
		return err
	}
	unlock, err := m.lock()
	if err != nil {
		return err
	}
	defer unlock()
	c, err := m.claim(o.Choices)
	if err != nil {
		return err
	}
	if err := m.prepare(c, o); err != nil {
		return err
	}
	m.logf("starting the control plane and %d nodes", o.Nodes)
	if err := m.start(ctx, c, o); err != nil {
		return err
	}
	return m.settle(ctx, c, o)
}

// prepare writes everything that the machines read when they start.
func (m *Manager) prepare(c layout.Cluster, o Options) error {
	if old, err := loadRecord(c); err == nil && old.Nodes > o.Nodes && m.anyRunning(c) {
		return fmt.Errorf("%w (it has %d nodes)", ErrFewerNodes, old.Nodes)
	}
	for _, dir := range []string{"machines", "registry", "volumes", "bin", "log"} {
		if err := os.MkdirAll(c.Path(dir), 0o755); err != nil {
			return fmt.Errorf("create directory of cluster: %w", err)
		}
	}
	if err := writeJSON(c.Path("cluster.json"), record{Nodes: o.Nodes, Choices: o.Choices, Kubernetes: o.Kubernetes}); err != nil {
		return err
	}
	if err := errors.Join(m.copySelf(c), enableAddons(c, o.Addons)); err != nil {
		return err
	}
	if err := host.SaveState(m.hostStateFile()); err != nil {
		return err
	}
	return m.identities(c)
}

// copySelf copies this executable into the cluster's directory for the machines to use, because `go run` deletes the
// original.
func (m *Manager) copySelf(c layout.Cluster) error {
	text, err := os.ReadFile(m.Programs.Self)
	if err != nil {
		return fmt.Errorf("read own executable: %w", err)
	}
	path := c.Path("bin", "devcluster")
	if old, err := os.ReadFile(path); err == nil && bytes.Equal(old, text) {
		m.Programs.Self = path
		return nil
	}
	if err := os.WriteFile(path+".new", text, 0o755); err != nil {
		return fmt.Errorf("copy own executable: %w", err)
	}
	m.Programs.Self = path
	return os.Rename(path+".new", path)
}

func (m *Manager) identities(c layout.Cluster) error {
	ca, err := pki.Open(c.Path("pki"), time.Now())
	if err != nil {
		return err
	}
	if err := ca.SigningKey("sa"); err != nil {
		return err
	}
	for _, id := range components.Identities(c) {
		if err := ca.Issue(id); err != nil {
			return err
		}
	}
	clients := components.WithKubeconfig()
	for n := 1; n <= layout.MaxNodes; n++ {
		clients = append(clients, components.Kubelet(n))
	}
	for _, client := range clients {
		if err := ca.Kubeconfig(components.Kubeconfig(c, client), client.File, "keelson-"+c.Name, c.APIServer()); err != nil {
			return err
		}
	}
	return ca.Kubeconfig(c.Kubeconfig(), components.Admin.File, "keelson-"+c.Name, c.APIServer())
}

// start starts the machines that do not run.
func (m *Manager) start(ctx context.Context, c layout.Cluster, o Options) error {
	if err := network.EnsureBridge(c); err != nil {
		return err
	}
	if err := writeFiles(components.PlaneFiles(c)); err != nil {
		return err
	}
	if err := m.startMachine(ctx, c, layout.Plane, components.Plane(c, m.Programs, o.Choices)); err != nil {
		return err
	}
	for n := 1; n <= o.Nodes; n++ {
		if err := m.startNode(ctx, c, n, o.Choices); err != nil {
			return err
		}
	}
	return nil
}

func (m *Manager) startNode(ctx context.Context, c layout.Cluster, n int, t components.Choices) error {
	name := layout.NodeName(n)
	if err := m.Cgroups.Create(c.Cgroup(name)); err != nil {
		return err
	}
	for _, dir := range []string{"kubelet", "pods", "containers", "containerd"} {
		if err := os.MkdirAll(c.Path(name, dir), 0o755); err != nil {
			return fmt.Errorf("create directory of node: %w", err)
		}
	}
	if err := writeFiles(components.NodeFiles(c, m.Programs, n, t)); err != nil {
		return err
	}
	return m.startMachine(ctx, c, name, components.Node(c, m.Programs, n, t))
}

// startMachine starts a machine unless it is running. The machine is released only after its record is written, so an
// interrupted command never leaves a machine without a record.
func (m *Manager) startMachine(ctx context.Context, c layout.Cluster, machine string, config nodeinit.Config) error {
	if r, ok := running(c, machine); ok {
		return errors.Join(network.Confine(ctx, c, r.PID), restartOutdated(r))
	}
	configFile := c.Path("machines", machine+".json")
	if err := config.Save(configFile); err != nil {
		return err
	}
	pending, err := nodeinit.Start(m.Programs.Self, configFile, c.Path("log", machine+".log"))
	if err != nil {
		return fmt.Errorf("start %s: %w", machine, err)
	}
	if err := register(ctx, c, machine, pending.PID); err != nil {
		pending.Abandon()
		return fmt.Errorf("start %s: %w", machine, err)
	}
	if err := pending.Go(); err != nil {
		return fmt.Errorf("start %s: %w", machine, err)
	}
	m.logf("started %s", machine)
	return nil
}

// restartOutdated terminates the machine's processes that run an older devcluster binary, so that its init process
// restarts them. It also resumes a stopped init process.
func restartOutdated(first procid.Record) error {
	for _, child := range first.Children() {
		if !child.Replaced() {
			continue
		}
		if err := child.Signal(syscall.SIGTERM); err != nil && !errors.Is(err, procid.ErrGone) {
			return err
		}
	}
	return first.Signal(syscall.SIGCONT)
}

func register(ctx context.Context, c layout.Cluster, machine string, pid int) error {
	r, err := procid.Of(pid)
	if err != nil {
		return err
	}
	if err := r.Save(pidFile(c, machine)); err != nil {
		return err
	}
	if err := network.Confine(ctx, c, pid); err != nil {
		return err
	}
	return network.Attach(c, machine, pid)
}

func (m *Manager) anyRunning(c layout.Cluster) bool {
	for _, machine := range machines(c) {
		if _, ok := running(c, machine); ok {
			return true
		}
	}
	return false
}

func writeFiles(files map[string]string) error {
	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return fmt.Errorf("create directory: %w", err)
		}
		mode := os.FileMode(0o644)
		if strings.HasPrefix(text, "#!") {
			mode = 0o755
		}
		if err := os.WriteFile(path, []byte(text), mode); err != nil {
			return fmt.Errorf("write configuration: %w", err)
		}
	}
	return nil
}
