// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"syscall"

	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/layout"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/network"
	"github.com/keelson-dev/mysql-operator/test/devcluster/internal/procid"
)

// target is the node that a command applies to.
type target struct {
	cluster layout.Cluster
	record  record
	number  int
	name    string
	process procid.Record // set if the node is running
}

// find looks up a node by the name given on the command line.
func (m *Manager) find(text string) (target, error) {
	c, err := m.Find()
	if err != nil {
		return target{}, err
	}
	r, err := loadRecord(c)
	if err != nil {
		return target{}, err
	}
	n, err := layout.ParseNode(text, r.Nodes)
	return target{cluster: c, record: r, number: n, name: layout.NodeName(n)}, err
}

func (m *Manager) findAlive(text string) (target, error) {
	t, err := m.find(text)
	if err != nil {
		return target{}, err
	}
	r, ok := running(t.cluster, t.name)
	if !ok {
		return target{}, fmt.Errorf("%s is dead: `devcluster kill-node --node %s --revive` starts it", t.name, t.name)
	}
	t.process = r
	return t, nil
}

// findWithIPv4 is findAlive for the network faults, whose rules would not match IPv6 packets.
func (m *Manager) findWithIPv4(text string) (target, error) {
	t, err := m.findAlive(text)
	if err == nil && t.cluster.Strict() {
		err = fmt.Errorf("%w: the strict profile has no network faults: use another cluster", layout.ErrArgument)
	}
	return t, err
}

// Partition isolates a node from the given peers, or from everything if there are none.
func (m *Manager) Partition(ctx context.Context, node string, cut network.Cut, from []string) error {
	t, err := m.findWithIPv4(node)
	if err != nil {
		return err
	}
	if cut.Peers, err = network.Peers(t.cluster, from); err != nil {
		return err
	}
	if err := network.Partition(ctx, t.process.PID, cut); err != nil {
		return err
	}
	m.logf("%s loses %d %% of its packets (%s)", t.name, cut.Loss, cut.Direction)
	return nil
}

// Heal removes the partition of a node.
func (m *Manager) Heal(ctx context.Context, node string) error {
	t, err := m.findAlive(node)
	if err != nil {
		return err
	}
	if err := network.Heal(ctx, t.process.PID); err != nil {
		return err
	}
	m.logf("%s is reachable again", t.name)
	return nil
}

// KillNode simulates a power failure. The link goes down first, so that peers do not receive the FIN or RST packets
// that the kernel would send.
func (m *Manager) KillNode(node string) error {
	unlock, err := m.lock()
	if err != nil {
		return err
	}
	defer unlock()
	t, err := m.findAlive(node)
	if err != nil {
		return err
	}
	if err := network.Unplug(t.cluster, t.name); err != nil {
		return err
	}
	if err := m.kill(t.cluster, t.name, t.process); err != nil {
		return err
	}
	m.logf("%s is dead", t.name)
	return nil
}

// Revive starts a killed node, as after a power failure: its disks are intact and its processes are gone.
func (m *Manager) Revive(ctx context.Context, node string) error {
	unlock, err := m.lock()
	if err != nil {
		return err
	}
	defer unlock()
	t, err := m.find(node)
	if err != nil {
		return err
	}
	if _, ok := running(t.cluster, t.name); ok {
		m.logf("%s is alive", t.name)
		return nil
	}
	m.Programs.Self = t.cluster.Path("bin", "devcluster")
	if err := m.Cgroups.Remove(t.cluster.Cgroup(t.name), teardownTimeout); err != nil {
		return err
	}
	return m.startNode(ctx, t.cluster, t.number, t.record.Choices)
}

// StopAPI kills the API server. The control plane's init process is stopped first, because it would restart the server.
func (m *Manager) StopAPI() error {
	first, err := m.plane()
	if err != nil {
		return err
	}
	children := first.Children()
	server := slices.IndexFunc(children, func(r procid.Record) bool { return r.Program() == "kube-apiserver" })
	if server < 0 {
		return fmt.Errorf("stop API server: %w", procid.ErrGone)
	}
	if err := errors.Join(first.Signal(syscall.SIGSTOP), children[server].Signal(syscall.SIGKILL)); err != nil {
		return fmt.Errorf("stop API server: %w", err)
	}
	m.logf("the API server is stopped: `devcluster stop-api --start` starts it")
	return nil
}

// StartAPI undoes StopAPI.
func (m *Manager) StartAPI() error {
	first, err := m.plane()
	if err != nil {
		return err
	}
	return first.Signal(syscall.SIGCONT)
}

// plane returns the first process of the control plane.
func (m *Manager) plane() (procid.Record, error) {
	c, err := m.Find()
	if err != nil {
		return procid.Record{}, err
	}
	r, ok := running(c, layout.Plane)
	if !ok {
		return procid.Record{}, ErrNotRunning
	}
	return r, nil
}

// MachineStatus is one line of Status.
type MachineStatus struct {
	Name    string
	PID     int // 0: dead
	Ready   string
	Address string
	Cut     bool
	Slow    bool
}

// Status is the current state of a cluster.
type Status struct {
	Name       string
	Kubeconfig string
	APIServer  string
	Registry   string
	Machines   []MachineStatus
}

// Status returns the state of the cluster. An unreachable control plane is reported in the result, not as an error.
func (m *Manager) Status(ctx context.Context) (Status, error) {
	c, err := m.Find()
	if err != nil {
		return Status{}, err
	}
	r, err := loadRecord(c)
	if err != nil {
		return Status{}, err
	}
	s := Status{Name: c.Name, Kubeconfig: c.Kubeconfig(), APIServer: c.APIServer(), Registry: c.Registry()}
	ready := map[string]string{}
	if a, err := newAPI(c); err == nil {
		if _, err := a.get(ctx, "/readyz"); err == nil {
			ready[layout.Plane] = "True"
		}
		nodes, _ := listNodes(ctx, a) // On an error, the nodes are reported as "Unknown".
		for _, n := range nodes {
			ready[n.Metadata.Name] = n.ready()
		}
	}
	names := []string{layout.Plane}
	for n := 1; n <= r.Nodes; n++ {
		names = append(names, layout.NodeName(n))
	}
	for _, name := range names {
		s.Machines = append(s.Machines, machineStatus(ctx, c, name, ready[name]))
	}
	return s, nil
}

func machineStatus(ctx context.Context, c layout.Cluster, name, ready string) MachineStatus {
	line := MachineStatus{Name: name, Ready: ready, Address: c.Address(name).String()}
	if ready == "" {
		line.Ready = "Unknown"
	}
	if r, ok := running(c, name); ok {
		line.PID = r.PID
		line.Cut, line.Slow = network.IsCut(ctx, r.PID), isSlow(c, name)
	}
	return line
}

// Process returns the init process of a running machine.
func (m *Manager) Process(machine string) (int, error) {
	c, err := m.Find()
	if err != nil {
		return 0, err
	}
	r, ok := running(c, machine)
	if !ok {
		return 0, fmt.Errorf("%w: no running machine %q", layout.ErrArgument, machine)
	}
	return r.PID, nil
}
