// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// Why transactions cannot be cut off the binlog: they would stay in the tables.
const (
	engineCommitted = "mysqld has committed them"
	mayBeCommitted  = "mysqld was killed while it started, and may have committed them"
)

// comparison returns what is known of the source of the stored order. What was found out about another source, or the same
// one in another epoch, says nothing.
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

// stayOffline leaves mysqld stopped where it is, while the instance is to follow nobody: somebody is being elected, and what
// each member has can be told without a server. It returns false where it cannot.
func (m *Manager) stayOffline(rec marker.Record) bool {
	if !m.readLogs(rec) {
		return true
	}
	if m.offline.set == nil && !rec.MayHaveTail {
		return false // a replica that starts commits only what it had received
	}
	m.setPhase(wire.State_STATE_OFFLINE, m.offline.why())
	m.setApplied(rec)
	return true
}

// mayRejoin tells whether mysqld of a former primary may start. It would commit what clients were waiting for when it
// ended; so the source is asked first whether it has that, and until it does the instance stays as it is.
func (m *Manager) mayRejoin(ctx context.Context, rec marker.Record) bool {
	switch {
	case !m.readLogs(rec), m.awaitsVolume():
		return false
	case m.offline.err != nil:
		return true // only the server can tell what is there, and nothing can be cut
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
	m.setPhase(wire.State_STATE_OFFLINE, "not following "+c.Source+": this instance has transactions that it lacks")
	return false
}

// rewindCheck is why transactions cannot be cut off the binlog; an empty text: they can.
type rewindCheck struct {
	errant  gtid.Set
	blocker string
}

// checkRewind finds out whether the errant transactions can be cut.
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

// keepHeartbeat says that the manager goes on, until it is ended: a binlog of gigabytes on a slow disk takes longer to read than the kubelet waits, and it would
// begin anew in each new container.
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

// beginReceiving notes, before the receiver may start, that what comes from now on is not on the disk when it is
// acknowledged.
func (m *Manager) beginReceiving(rec marker.Record) error {
	if !rec.WasPrimary {
		return nil
	}
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.WasPrimary = r.WasPrimary && r.Order.Role == wire.Role_ROLE_PRIMARY
		return r, nil
	})
}

// clearTail notes that the source has all that is here: from now on mysqld may start without asking.
func (m *Manager) clearTail(rec marker.Record) {
	errant, known := m.comparison(rec).Errant()
	if !rec.MayHaveTail || !known || !errant.IsEmpty() || m.status.Channel.Receiver != mysql.ReceiverConnected {
		return
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.MayHaveTail = r.Order.Role == wire.Role_ROLE_PRIMARY // it may have been ordered meanwhile
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing that the source has everything")
	}
}
