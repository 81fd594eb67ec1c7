// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Reasons why a rewind is impossible: the transactions would remain in the tables.
const (
	engineCommitted = "mysqld has committed them"
	mayBeCommitted  = "mysqld was killed during startup and may have committed them"
)

// comparison returns the comparison with the source of the stored order. It starts a new one when the source or the
// epoch has changed.
func (m *Manager) comparison(rec marker.Record) *role.Comparison {
	if c := m.lastComparison; c == nil || c.Epoch != rec.Order.Epoch || c.Source != rec.Order.Source {
		m.lastComparison = &role.Comparison{
			Epoch: rec.Order.Epoch, Source: rec.Order.Source,
			AreNoOps: func(ctx context.Context, errant gtid.Set) (noOps, known bool) { return m.areNoOps(ctx, rec, errant) },
		}
		m.rewindCheck = rewindCheck{}
	}
	return m.lastComparison
}

// stayOffline keeps a stopped mysqld stopped while the instance has no source. An election is in progress then, and an
// offline scan can provide the GTID set. It returns false if mysqld must start to provide it.
func (m *Manager) stayOffline(rec marker.Record) bool {
	if !m.readLogs(rec) {
		return true
	}
	if m.offline.set == nil && !rec.MayHaveTail {
		return false // a starting replica commits only what it had received
	}
	m.setPhase(wire.State_STATE_OFFLINE, m.offline.why())
	m.setApplied(rec)
	return true
}

// mayRejoin reports whether the mysqld of a former primary may start. At startup it would commit its unacknowledged
// binlog tail, so the instance stays offline until the source is known to have those transactions.
func (m *Manager) mayRejoin(ctx context.Context, rec marker.Record) bool {
	switch {
	case !m.readLogs(rec), m.awaitsVolume():
		return false
	case m.offline.err != nil:
		return true // only mysqld can determine the GTID set, and no rewind is possible
	case m.offline.set == nil:
		m.setPhase(wire.State_STATE_OFFLINE, m.offline.why())
		return false
	}
	c := m.comparison(rec)
	if time.Since(c.Tried()) < peerPollInterval {
		return false
	}
	if err := c.Update(ctx, m.peers, rec.ClusterUID, *m.offline.set); err != nil {
		m.setPhase(wire.State_STATE_OFFLINE, err.Error())
		return false
	}
	errant, _ := c.Errant()
	if errant.IsEmpty() {
		return true
	}
	m.checkRewind(rec, errant)
	m.setPhase(wire.State_STATE_OFFLINE, "not replicating from "+c.Source+": this instance has errant transactions")
	return false
}

// rewindCheck caches whether a set of errant transactions can be truncated. blocker is empty if it can.
type rewindCheck struct {
	errant  gtid.Set
	blocker string
}

// checkRewind determines whether the errant transactions can be truncated from the binlog.
func (m *Manager) checkRewind(rec marker.Record, errant gtid.Set) {
	switch {
	case m.rewindCheck.errant.Equal(errant):
		return
	case rec.Clean:
		m.rewindCheck = rewindCheck{errant, engineCommitted}
		return
	case rec.Starting:
		m.rewindCheck = rewindCheck{errant, mayBeCommitted}
		return
	}
	m.rewindCheck = rewindCheck{errant: errant}
	defer m.keepHeartbeat()()
	if _, err := binlog.FindTail(m.cfg.Paths.BinlogIndex(), errant); err != nil {
		m.rewindCheck.blocker = err.Error()
	}
}

// keepHeartbeat keeps the liveness probe passing until end is called. Reading a large binlog on a slow disk can take
// longer than the kubelet waits, and each new container would start over.
func (m *Manager) keepHeartbeat() (end func()) {
	over := make(chan struct{})
	m.tasks.Go(func() {
		tick := time.NewTicker(heartbeatInterval)
		defer tick.Stop()
		for {
			select {
			case <-over:
				return
			case <-tick.C:
				m.heartbeat()
			}
		}
	})
	return func() { close(over) }
}

// beginReceiving clears WasPrimary before the receiver may start. From then on, transactions are acknowledged before
// they are on disk.
func (m *Manager) beginReceiving(rec marker.Record) error {
	if !rec.WasPrimary {
		return nil
	}
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.WasPrimary = r.WasPrimary && r.Order.Role == wire.Role_ROLE_PRIMARY
		return r, nil
	})
}

// clearTail records that the source has every local transaction, so mysqld may start without asking it first.
func (m *Manager) clearTail(rec marker.Record) {
	errant, known := m.comparison(rec).Errant()
	if !rec.MayHaveTail || !known || !errant.IsEmpty() || m.status.Channel.Receiver != mysql.ReceiverConnected {
		return
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.MayHaveTail = r.Order.Role == wire.Role_ROLE_PRIMARY // the instance may have been promoted meanwhile
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store that the source has all transactions")
	}
}
