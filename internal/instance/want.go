// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"net"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// readOrder reads the stored order and its passwords under one lock. Read separately, they could come from two orders.
// The receiver would then log in with the wrong password while commits wait for it.
func (m *Manager) readOrder() marker.Record {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.passwords = m.inbox.passwords
	rec, _ := m.store.Get()
	return rec
}

// wantPrimary converts the stored order. It skips names that are not instances of the cluster, which have no account.
func (m *Manager) wantPrimary(rec marker.Record) role.Primary {
	feed := feedOf(rec.Order, m.cfg.Paths)
	// If the node was reset after the election, before the relay log was applied, another member may have more.
	open := (rec.Order.Open || feed.Host != "") && !rec.RelayLogSuspect && m.isolation.closed == ""
	want := role.Primary{
		Epoch: rec.Order.Epoch, WaitFor: int(rec.Order.WaitFor), Open: open, Drain: rec.Order.Drain, Feed: feed, Donor: m.isDonor(),
	}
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

// feedOf returns the feed of an order. Without a valid one, a following primary stays closed.
func feedOf(o marker.Order, paths layout.Paths) mysql.Source {
	host, text, _ := net.SplitHostPort(o.Feed) // empty on an error
	port, err := strconv.Atoi(text)
	if err != nil {
		return mysql.Source{}
	}
	return mysql.Source{Host: host, Port: port, CA: paths.CA(), Cert: paths.Cert(), Key: paths.Key(), Unfiltered: o.SiteGroup != ""}
}

func (m *Manager) wantReplica(rec marker.Record) role.Replica {
	o := rec.Order
	want := role.Replica{
		Source: o.Source, Host: o.SourceHost, Port: int(o.SourcePort), Acking: o.Acking, Following: o.Following,
		Account: naming.AccountCatchup, Password: m.passwords.source, Donor: m.isDonor(),
		CA: m.cfg.Paths.CA(), Cert: m.cfg.Paths.Cert(), Key: m.cfg.Paths.Key(),
		AnyHostName: len(m.certs.Status().Anchors) > 0,
	}
	if o.Acking {
		ordinal, _ := naming.Ordinal(m.cfg.Cluster, m.cfg.Instance) // validated at startup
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

// clearRelayLogSuspect records that no received transaction is missing. Either the replica has caught up with its
// source, or the primary role took effect, and a primary syncs its binlog before it sends a transaction (HA rule A5b).
func (m *Manager) clearRelayLogSuspect(rec marker.Record) {
	led := rec.Order.Role == wire.Role_ROLE_PRIMARY
	if !rec.RelayLogSuspect && rec.WasPrimary == led {
		return
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		// Another order may have arrived since rec was read.
		same := r.Order.Role == rec.Order.Role && r.Order.Epoch == rec.Order.Epoch
		r.RelayLogSuspect, r.WasPrimary = r.RelayLogSuspect && !same, led && same
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store that the relay log is complete")
	}
}

// receivedAll reports whether this instance holds everything that its source had when the receiver was first seen
// connected. GTIDs that the source has dropped since do not count: a session can set gtid_next and disconnect without
// committing, and the replica would wait for that GTID forever.
func (m *Manager) receivedAll(ctx context.Context, rec marker.Record) bool {
	if m.status.Channel.Receiver != mysql.ReceiverConnected {
		m.catchUpTarget = nil
		return false
	}
	if m.catchUpTarget == nil || !m.status.Held().Contains(*m.catchUpTarget) {
		a, err := m.peers.Ask(ctx, rec.Order.Source)
		if err != nil || !a.Known || a.RelayLogSuspect {
			return false // two instances that lost the same transactions must not vouch for each other
		}
		had := a.Held
		if m.catchUpTarget != nil {
			had = had.Intersect(*m.catchUpTarget)
		}
		m.catchUpTarget = &had
	}
	return m.status.Held().Contains(*m.catchUpTarget)
}
