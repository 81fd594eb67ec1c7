// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// watchSkips detects that a user made the replica skip a transaction that it could not apply, as GTID guides commonly
// advise: by injecting an empty transaction, by setting GTID_PURGED or with a replication filter. The GTID sets are
// equal afterward. Undetected, the instance would pass its missing rows on to clones and could be promoted.
func (m *Manager) watchSkips(ctx context.Context, rec marker.Record) {
	if rec.SkipReason != "" {
		return
	}
	if c := m.status.Channel; rec.Order.Role == wire.Role_ROLE_REPLICA {
		if c.Filtered {
			m.markSkipped("a replication filter was set")
			return
		}
		if c.ApplierError != "" {
			m.noteFailed(ctx)
		}
	}
	// A promoted replica keeps checking. If it resumed only when it is a replica again, the binlog could be purged by
	// then, and an applied transaction would count as skipped.
	past := m.failed.Intersect(m.status.Executed)
	if never := past.Intersect(m.status.Purged); !never.IsEmpty() { // a transaction that was just applied cannot be purged yet
		m.markSkipped(skipReason(never))
		return
	}
	if all, _ := enumerate(past, maxEmptyTransactions); len(all) > 0 {
		m.checkFailed(gtid.MustParse(all[0]))
	}
}

// noteFailed records the transactions at which the applier stopped.
func (m *Manager) noteFailed(ctx context.Context) {
	failed, err := m.server.DB.FailedTransactions(ctx)
	if err != nil {
		m.log.V(1).Info("Failed to read which transactions the applier stopped at", "err", err.Error())
	}
	m.failed = m.failed.Union(failed)
}

// checkFailed reads the binlog to determine whether a failed transaction was later applied or skipped. If the binlog is
// unreadable, it counts as skipped, because the instance could otherwise be promoted without its rows.
func (m *Manager) checkFailed(failed gtid.Set) {
	if m.skipCheck = m.ensureNoOpCheck(m.skipCheck, failed); !m.skipCheck.known() {
		return
	}
	switch {
	case m.skipCheck.err != nil:
		m.markSkipped(fmt.Sprintf("%s counts as skipped because the binlog cannot be read", failed))
	case m.skipCheck.noOps:
		m.markSkipped(skipReason(failed))
	default:
		m.failed = m.failed.Subtract(failed)
	}
}

func skipReason(failed gtid.Set) string { return fmt.Sprintf("transaction %s was skipped", failed) }

// markSkipped stores why the instance lacks changes although it has all their GTIDs.
func (m *Manager) markSkipped(why string) {
	m.log.Info("The instance has skipped transactions and must be re-cloned", "why", why)
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.SkipReason = why
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store that transactions were skipped")
		return // the next pass detects it again
	}
	m.failed = gtid.Set{}
}
