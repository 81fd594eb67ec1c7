// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// noOps tells whether none of the transactions that the source lacks has changed data. mysqld gives a GTID to FLUSH PRIVILEGES and its like
// also under super_read_only: a job that ran them on a replica each night cost it its data each night. The source is told of such GTIDs.
func (m *Manager) areNoOps(ctx context.Context, rec marker.Record, errant gtid.Set) (noOps, known bool) {
	if m.server == nil || errant.Count() > maxEmptyTransactions {
		return false, true // they can be cut off, or are more than the source would take
	}
	if m.awaitsDonor(rec, errant) {
		return false, false
	}
	if m.errantCheck = m.ensureNoOpCheck(m.errantCheck, errant); !m.errantCheck.known() {
		return false, false
	}
	if m.errantCheck.noOps {
		m.reportNoOps(ctx, rec, errant)
	}
	return m.errantCheck.noOps, true
}

// reportNoOps asks the source to commit empty transactions under these GTIDs: as the next primary this instance could not send them any more
// once its binlog is purged.
func (m *Manager) reportNoOps(ctx context.Context, rec marker.Record, noOps gtid.Set) {
	m.noOpReport.Poll(&m.tasks, func() error {
		m.log.Info("Telling the source of transactions that changed no data", "source", rec.Order.Source, "gtid", noOps.String())
		err := m.peers.CommitEmpty(ctx, rec.Order.Source, rec.ClusterUID, noOps)
		if err != nil {
			m.log.V(1).Info("The source does not take them now", "err", err.Error())
		}
		return err
	})
}

// donorNoOpTimeout is how long a clone waits for its donor to tell the source of a FLUSH. That looks every ten seconds for what the source
// lacks, and may have to ask twice.
const donorNoOpTimeout = 30 * time.Second

// awaitsDonor tells that the source lacks what came with the clone, and may have it soon: the binlog here does not tell what it was.
func (m *Manager) awaitsDonor(rec marker.Record, errant gtid.Set) bool {
	if rec.Base == nil || time.Since(m.upSince) > donorNoOpTimeout {
		return false
	}
	base, err := gtid.Parse(*rec.Base)
	return err == nil && !base.Intersect(errant).IsEmpty()
}

// CommitEmpty leaves GTIDs that a replica has used up to the loop. The replica asks again until they are here.
func (m *Manager) CommitEmpty(_ context.Context, req *wire.CommitEmptyRequest) error {
	noOps, err := gtid.Parse(req.GetGtid())
	if err != nil || noOps.Count() > maxEmptyTransactions {
		return status.Errorf(codes.InvalidArgument, "this is no set of at most %d GTIDs", maxEmptyTransactions)
	}
	snapshot, _ := m.hub.Latest()
	if !snapshot.GetServer().GetOpen() || snapshot.GetMarker().GetClusterUid() != req.GetClusterUid() {
		return refuse("the instance is not an open primary of that cluster")
	}
	m.inbox.mu.Lock()
	m.inbox.noOpGTIDs = m.inbox.noOpGTIDs.Union(noOps)
	m.inbox.mu.Unlock()
	m.wakeLoop()
	return nil
}

// injectNoOps commits empty transactions in place of what replicas have told of, beside the loop: each waits for its acknowledgements.
// A replica that had connected with such a GTID is not sent it, and never acknowledges it (seen on MySQL 9.7.4); unstick frees the commit.
func (m *Manager) injectNoOps(ctx context.Context) {
	if !m.memory.MayCommit(m.status) {
		return
	}
	m.inbox.mu.Lock()
	noOps := m.inbox.noOpGTIDs
	m.inbox.noOpGTIDs = gtid.Set{}
	m.inbox.mu.Unlock()
	missing, _ := enumerate(noOps.Subtract(m.status.Executed.Union(m.status.Owned)), maxEmptyTransactions)
	if len(missing) == 0 || !m.injecting.CompareAndSwap(false, true) {
		return
	}
	m.log.Info("Committing empty transactions for what changed no data on a replica", "gtid", noOps.String())
	db := m.server.DB
	m.tasks.Go(func() {
		defer m.injecting.Store(false)
		for _, one := range missing {
			if err := db.CommitEmpty(ctx, one); err != nil {
				m.log.Error(err, "Committing an empty transaction")
				return
			}
		}
	})
}
