// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// isolation is what a primary knows of whether it is cut off. One that hears no operator and misses a member of its list may
// have been replaced: it can acknowledge nothing then, but would let clients read what is out of date.
type isolation struct {
	peers poll.Async[peerView]
	// since is since when it has been so; zero: it is not.
	since time.Time
	// closed says why it lets no client in until somebody tells that it still is the primary; empty when it does.
	closed string
}

// peerView is what a primary without an operator hears.
type peerView struct {
	members replies
	// otherPrimaryWitness names an instance that knows another primary of a later epoch; empty when none does.
	otherPrimaryWitness string
}

// watchIsolation looks whether the primary is cut off. One that is alone on its list misses nobody, and is not; but its node may have stood still for an hour
// in which a person took it for dead, and it went on beside the next one.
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
		m.closeIsolated("no operator is connected, and " + found.otherPrimaryWitness + " has heard of another primary")
	case i.closed != "":
		if found.members.unconfirmed(rec) == "" {
			m.log.Info("Letting clients in again: every member confirmed the role")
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

// operatorConnected tells that an operator listens, and once the primary has closed, that it has said who leads.
func (m *Manager) operatorConnected() bool {
	if m.isolation.closed != "" {
		return m.isConfirmed()
	}
	return m.hub.Watched()
}

// closeIsolated keeps clients out until somebody tells that this still is the primary. Once it has closed, a word that has just come must stand.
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
