// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/partition"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// isolation tracks whether the primary is partitioned. A primary that can reach neither the operator nor one of its
// members may have been replaced. It cannot acknowledge writes then, but it would serve stale reads.
type isolation struct {
	peers poll.Async[peerView]
	// since is when the partition was first seen, or zero if there is none.
	since time.Time
	// closed explains why the primary stays closed until its role is confirmed. It is empty while it is not closed.
	closed    string
	partition partitionWatch
}

func (i *isolation) reset() { *i = isolation{partition: i.partition} }

// peerView is what a primary learns from its peers while no operator is connected.
type peerView struct {
	members replies
	// otherPrimaryWitness names an instance that knows of another primary in a later epoch, if any.
	otherPrimaryWitness string
}

// partitionWatch connects package partition to the manager.
type partitionWatch struct {
	watch     partition.Watch
	peers     *peers.Client
	wantsPing bool
}

// check returns why an open primary must close, or "". Until an operator has sent wire.Failover, none may answer
// a request for a ping.
func (p *partitionWatch) check(ctx context.Context, m *Manager, rec marker.Record) string {
	client, failover := p.peers, m.hub.Failover()
	if failover == nil || !m.memory.Opened() || rec.Order.Drain || m.isolation.closed != "" {
		*p = partitionWatch{peers: client}
		return ""
	}
	in := partition.Input{Self: m.cfg.Instance, Record: rec, Failover: failover, Pings: m.hub.Pings()}
	verdict := p.watch.Check(&m.tasks, in, func(instance string) *wire.Marker { return client.Marker(ctx, instance) })
	p.wantsPing = verdict.WantsPing
	return verdict.Close
}

// watchIsolation closes a partitioned primary when a successor can open, or after a longer time in any case. A primary
// that is its only member cannot miss another one, but it still asks the other instances: its node may have been frozen
// while an administrator forced a promotion, which would otherwise cause a split brain.
func (m *Manager) watchIsolation(ctx context.Context, rec marker.Record) {
	i := &m.isolation
	if why := i.partition.check(ctx, m, rec); why != "" {
		i.reset() // replies from before the partition would reopen it
		m.closeIsolated(why)
	}
	if m.operatorConnected() {
		i.reset()
		return
	}
	found := i.peers.Poll(&m.tasks, func() peerView {
		return peerView{members: m.askAll(ctx, rec.Order.Members), otherPrimaryWitness: m.otherPrimaryWitness(ctx, rec)}
	})
	if found == nil {
		return
	}
	missing := found.members.missing(rec)
	switch {
	case found.otherPrimaryWitness != "":
		m.closeIsolated("no operator is connected, and " + found.otherPrimaryWitness + " reports another primary")
	case i.closed != "":
		if found.members.unconfirmed(rec) == "" {
			m.log.Info("Reopening to clients: every member confirmed the primary role")
			i.reset()
		}
	case missing == "":
		i.since = time.Time{}
	case i.since.IsZero():
		i.since = time.Now()
	case time.Since(i.since) >= m.cfg.Timeouts.Isolation:
		m.closeIsolated("no operator is connected, and " + missing)
	}
}

// operatorConnected reports whether an operator is connected or, once the primary has closed, has confirmed its role.
func (m *Manager) operatorConnected() bool {
	if m.isolation.closed != "" {
		return m.isConfirmed()
	}
	return m.hub.Watched()
}

// closeIsolated closes the primary until its role is confirmed. If it is already closed, it does nothing, so that a
// confirmation that has just arrived is kept.
func (m *Manager) closeIsolated(why string) {
	if m.isolation.closed != "" {
		return
	}
	m.log.Info("Closing to clients", naming.LogReason, why)
	m.isolation.closed = why
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.inbox.confirmed = false
}
