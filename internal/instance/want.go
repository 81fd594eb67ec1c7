// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// readOrder reads what this pass goes by: the stored order and the passwords that came with it. Read one after the other they
// could be of two orders; a receiver that came with the account of the one and the password of the other was refused, while
// commits waited for it.
func (m *Manager) readOrder() marker.Record {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.passwords = m.inbox.passwords
	rec, _ := m.store.Get()
	return rec
}

// wantPrimary translates the stored order. A name that is no instance of the cluster has no account to admit.
func (m *Manager) wantPrimary(rec marker.Record) role.Primary {
	// Elected, and then reset with its node before it had applied what it received: another member may have more.
	open := rec.Order.Open && !rec.RelayLogSuspect && m.isolation.closed == ""
	want := role.Primary{WaitFor: int(rec.Order.WaitFor), Open: open, Drain: rec.Order.Drain}
	for _, member := range rec.Order.Members {
		ordinal, ok := naming.Ordinal(m.cfg.Cluster, member.Name)
		if !ok || member.Name == m.cfg.Instance {
			continue
		}
		want.Peers = append(want.Peers, role.Peer{
			Name: member.Name, Incarnation: member.Incarnation, Account: naming.AccountReplication(ordinal),
			Subject: pki.MySQLSubject(m.cfg.Namespace, member.Name), Password: m.passwords.members[member],
		})
	}
	return want
}

func (m *Manager) wantReplica(rec marker.Record) role.Replica {
	o := rec.Order
	want := role.Replica{
		Source: o.Source, Host: o.SourceHost, Port: int(o.SourcePort), Acking: o.Acking,
		Account: naming.AccountCatchup, Password: m.passwords.source, Donor: m.isDonor(),
		CA: m.cfg.Paths.CA(), Cert: m.cfg.Paths.Cert(), Key: m.cfg.Paths.Key(),
	}
	if o.Acking {
		ordinal, _ := naming.Ordinal(m.cfg.Cluster, m.cfg.Instance) // checked when the process started
		want.Account = naming.AccountReplication(ordinal)
		return want
	}
	if want.Password == "" {
		if c, err := m.cfg.Paths.ReadCredentials(); err == nil {
			want.Password = c.Catchup
		}
	}
	return want
}

// clearRelayLogSuspect notes that nothing received is missing: the source was heard out, or the role of primary took effect, whose
// binlog is synced before anybody hears of a transaction (A5b).
func (m *Manager) clearRelayLogSuspect(rec marker.Record) {
	led := rec.Order.Role == wire.Role_ROLE_PRIMARY
	if !rec.RelayLogSuspect && rec.WasPrimary == led {
		return
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		// Another order may have come since rec was read.
		same := r.Order.Role == rec.Order.Role && r.Order.Epoch == rec.Order.Epoch
		r.RelayLogSuspect, r.WasPrimary = r.RelayLogSuspect && !same, led && same
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing that nothing is missing")
	}
}

// receivedAll tells whether this instance holds what its source had when the receiver was first seen connected to it. What the source has given up
// since does not count: a session had set gtid_next and went away, and the replica waited for ever for what was never committed.
func (m *Manager) receivedAll(ctx context.Context, rec marker.Record) bool {
	if m.status.Channel.Receiver != mysql.ReceiverConnected {
		m.catchUpTarget = nil
		return false
	}
	if m.catchUpTarget == nil || !m.status.Held().Contains(*m.catchUpTarget) {
		a, err := m.peers.Ask(ctx, rec.Order.Source)
		if err != nil || !a.Known || a.RelayLogSuspect {
			return false // two that had lost the same end confirmed each other, and led without it
		}
		had := a.Held
		if m.catchUpTarget != nil {
			had = had.Intersect(*m.catchUpTarget)
		}
		m.catchUpTarget = &had
	}
	return m.status.Held().Contains(*m.catchUpTarget)
}
