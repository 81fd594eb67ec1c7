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

// harmless tells whether none of the transactions that the source lacks has changed data. mysqld gives a GTID to FLUSH PRIVILEGES and its like
// also under super_read_only: a job that ran them on a replica each night cost it its data each night. The source is told of such GTIDs.
func (m *Manager) harmless(ctx context.Context, rec marker.Record, errant gtid.Set) (are, known bool) {
	if m.server == nil || errant.Count() > maxFill {
		return false, true // they can be cut off, or are more than the source would take
	}
	if m.awaitsDonor(rec, errant) {
		return false, false
	}
	if m.review = m.reviewed(m.review, errant); !m.review.known() {
		return false, false
	}
	if m.review.harmless {
		m.tellSource(ctx, rec, errant)
	}
	return m.review.harmless, true
}

// tellSource asks the source to commit empty transactions under these GTIDs: as the next primary this instance could not send them any more
// once its binlog is purged.
func (m *Manager) tellSource(ctx context.Context, rec marker.Record, spent gtid.Set) {
	m.telling.Poll(&m.tasks, func() error {
		m.log.Info("Telling the source of transactions that changed no data", "source", rec.Order.Source, "gtid", spent.String())
		err := m.peers.CommitEmpty(ctx, rec.Order.Source, rec.ClusterUID, spent)
		if err != nil {
			m.log.V(1).Info("The source does not take them now", "err", err.Error())
		}
		return err
	})
}

// donorPatience is how long a clone waits for its donor to tell the source of a FLUSH. That looks every ten seconds for what the source
// lacks, and may have to ask twice.
const donorPatience = 30 * time.Second

// awaitsDonor tells that the source lacks what came with the clone, and may have it soon: the binlog here does not tell what it was.
func (m *Manager) awaitsDonor(rec marker.Record, errant gtid.Set) bool {
	if rec.Base == nil || time.Since(m.upSince) > donorPatience {
		return false
	}
	base, err := gtid.Parse(*rec.Base)
	return err == nil && !base.Intersect(errant).IsEmpty()
}

// CommitEmpty leaves GTIDs that a replica has used up to the loop. The replica asks again until they are here.
func (m *Manager) CommitEmpty(_ context.Context, req *wire.CommitEmptyRequest) error {
	spent, err := gtid.Parse(req.GetGtid())
	if err != nil || spent.Count() > maxFill {
		return status.Errorf(codes.InvalidArgument, "this is no set of at most %d GTIDs", maxFill)
	}
	said, _ := m.hub.Latest()
	if !said.GetServer().GetOpen() || said.GetMarker().GetClusterUid() != req.GetClusterUid() {
		return refuse("the instance is not an open primary of that cluster")
	}
	m.inbox.mu.Lock()
	m.inbox.spent = m.inbox.spent.Union(spent)
	m.inbox.mu.Unlock()
	m.poke()
	return nil
}

// commitSpent commits empty transactions in place of what replicas have told of, beside the loop: each waits for its acknowledgements.
// A replica that had connected with such a GTID is not sent it, and never acknowledges it (seen on MySQL 9.7.4); unstick frees the commit.
func (m *Manager) commitSpent(ctx context.Context) {
	if !m.memory.MayCommit(m.status) {
		return
	}
	m.inbox.mu.Lock()
	spent := m.inbox.spent
	m.inbox.spent = gtid.Set{}
	m.inbox.mu.Unlock()
	missing, _ := enumerate(spent.Subtract(m.status.Executed.Union(m.status.Owned)), maxFill)
	if len(missing) == 0 || !m.filling.CompareAndSwap(false, true) {
		return
	}
	m.log.Info("Committing empty transactions for what changed no data on a replica", "gtid", spent.String())
	db := m.server.DB
	m.tasks.Go(func() {
		defer m.filling.Store(false)
		for _, one := range missing {
			if err := db.CommitEmpty(ctx, one); err != nil {
				m.log.Error(err, "Committing an empty transaction")
				return
			}
		}
	})
}
