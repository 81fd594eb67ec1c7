// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// watchSkips notices that a person had a replica skip a transaction that it could not apply, as every guide to GTIDs says: by an empty one
// in its place, by GTID_PURGED, or by a filter. All sets are equal afterwards. The instance lacked its rows, gave them to nobody whom it lent
// its data, and might have led.
func (m *Manager) watchSkips(ctx context.Context, rec marker.Record) {
	if rec.SkipReason != "" {
		return
	}
	if c := m.status.Channel; rec.Order.Role == wire.Role_ROLE_REPLICA {
		if c.Filtered {
			m.markSkipped("somebody has set a replication filter")
			return
		}
		if c.ApplierError != "" {
			m.noteFailed(ctx)
		}
	}
	// A new primary goes on looking: one that did so only when it followed again found the binlog purged, and passed for one that had skipped something.
	past := m.failed.Intersect(m.status.Executed)
	if never := past.Intersect(m.status.Purged); !never.IsEmpty() { // what was applied a moment ago is not purged yet
		m.markSkipped(skipReason(never))
		return
	}
	if all, _ := enumerate(past, maxEmptyTransactions); len(all) > 0 {
		m.checkFailed(gtid.MustParse(all[0]))
	}
}

// noteFailed remembers where the applier stopped.
func (m *Manager) noteFailed(ctx context.Context) {
	failed, err := m.server.DB.FailedTransactions(ctx)
	if err != nil {
		m.log.V(1).Info("Looking for what cannot be applied", "err", err.Error())
	}
	m.failed = m.failed.Union(failed)
}

// checkFailed finds out from the binlog how the applier got beyond a transaction. One of which the binlog cannot tell it counts as skipped: the instance
// might lead without its rows.
func (m *Manager) checkFailed(failed gtid.Set) {
	if m.skipCheck = m.ensureNoOpCheck(m.skipCheck, failed); !m.skipCheck.known() {
		return
	}
	switch {
	case m.skipCheck.err != nil:
		m.markSkipped(fmt.Sprintf("%s counts as skipped, since the binlog cannot be read", failed))
	case m.skipCheck.noOps:
		m.markSkipped(skipReason(failed))
	default:
		m.failed = m.failed.Subtract(failed)
	}
}

func skipReason(failed gtid.Set) string { return fmt.Sprintf("somebody has skipped %s", failed) }

// markSkipped stores why changes are missing here although all GTIDs are there.
func (m *Manager) markSkipped(why string) {
	m.log.Info("Changes are missing here, and only a clone helps", "why", why)
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.SkipReason = why
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing that changes are missing")
		return // the next pass finds it out again
	}
	m.failed = gtid.Set{}
}
