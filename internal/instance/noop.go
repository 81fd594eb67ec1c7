// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// areNoOps reports whether none of the errant transactions changed data, and if so reports their GTIDs to the source.
// mysqld assigns a GTID to statements such as FLUSH PRIVILEGES even under super_read_only. Without this check, a
// nightly job that runs them on a replica would cause a re-clone every night.
func (m *Manager) areNoOps(ctx context.Context, rec marker.Record, errant gtid.Set) (noOps, known bool) {
	if m.server == nil || errant.Count() > maxEmptyTransactions {
		return false, true // a rewind can remove them, or the source would reject that many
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

// reportNoOps asks the source to commit empty transactions with these GTIDs. Otherwise, if this instance became primary
// after purging its binlog, it could not send them to its replicas.
func (m *Manager) reportNoOps(ctx context.Context, rec marker.Record, noOps gtid.Set) {
	m.noOpReport.Poll(&m.tasks, func() error {
		m.log.Info("Reporting no-op errant transactions to the source", "source", rec.Order.Source, "gtid", noOps.String())
		err := m.peers.CommitEmpty(ctx, rec.Order.Source, rec.ClusterUID, noOps)
		if err != nil {
			m.log.V(1).Info("The source did not accept the no-op transactions", "err", err.Error())
		}
		return err
	})
}

// donorNoOpTimeout is how long a fresh clone waits for its donor to report a no-op errant transaction to the source.
// The donor checks about every ten seconds and may need two attempts.
const donorNoOpTimeout = 30 * time.Second

// awaitsDonor reports whether errant transactions came with the clone and the donor may still report them. The local
// binlog does not contain them, so they cannot be checked here.
func (m *Manager) awaitsDonor(rec marker.Record, errant gtid.Set) bool {
	if rec.Base == nil || time.Since(m.upSince) > donorNoOpTimeout {
		return false
	}
	base, err := gtid.Parse(*rec.Base)
	return err == nil && !base.Intersect(errant).IsEmpty()
}

// CommitEmpty queues the GTIDs of a replica's no-op errant transactions for the loop. The replica repeats the request
// until the primary has them.
func (m *Manager) CommitEmpty(_ context.Context, req *wire.CommitEmptyRequest) error {
	noOps, err := gtid.Parse(req.GetGtid())
	if err != nil || noOps.Count() > maxEmptyTransactions {
		return status.Errorf(codes.InvalidArgument, "the request must contain a valid set of at most %d GTIDs", maxEmptyTransactions)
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

// injectNoOps commits empty transactions for the queued GTIDs. It runs in the background, because each commit waits for
// acknowledgements. On MySQL 9.7.4 a replica that connected with such a GTID is not sent it and never acknowledges it;
// releaseStalledCommits releases that commit.
func (m *Manager) injectNoOps(ctx context.Context) {
	if !m.memory.MayCommit(m.status) || m.memory.Follows() { // a read-only server refuses them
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
	m.log.Info("Committing empty transactions for a replica's no-op errant transactions", "gtid", noOps.String())
	db := m.server.DB
	m.tasks.Go(func() {
		defer m.injecting.Store(false)
		for _, one := range missing {
			if err := db.CommitEmpty(ctx, one); err != nil {
				m.log.Error(err, "Failed to commit an empty transaction")
				return
			}
		}
	})
}
