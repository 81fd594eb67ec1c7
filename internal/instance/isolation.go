// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// isolation tracks whether the primary is partitioned. A primary that can reach neither the operator nor one of its
// members may have been replaced. It cannot acknowledge writes then, but it would serve stale reads.
type isolation struct {
	peers poll.Async[peerView]
	// since is when the partition was first seen, or zero if there is none.
	since time.Time
	// closed explains why the primary stays closed until its role is confirmed. It is empty while it is not closed.
	closed string
}

// peerView is what a primary learns from its peers while no operator is connected.
type peerView struct {
	members replies
	// otherPrimaryWitness names an instance that knows of another primary in a later epoch, if any.
	otherPrimaryWitness string
}

// watchIsolation closes a partitioned primary. A primary that is its only member cannot miss another one, but it still
// asks the other instances: its node may have been frozen while an administrator forced a promotion, which would
// otherwise cause a split brain.
func (m *Manager) watchIsolation(ctx context.Context, rec marker.Record) {
	i := &m.isolation
	if m.operatorConnected() {
		*i = isolation{}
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
			*i = isolation{}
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
