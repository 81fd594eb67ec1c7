// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// connectionBlock holds what must be restored when connections are unblocked.
type connectionBlock struct {
	since          time.Time
	maxConnections int // the original max_connections
}

// maxBlockDuration limits a connection block, which also keeps a needed member from reconnecting.
const maxBlockDuration = 2 * time.Second

// removesMember reports whether commits wait for more replicas than are listed, which means that one is being removed.
func removesMember(want Primary) bool { return want.WaitFor > len(want.Peers) }

// waitsForRemovedMember reports whether commits wait for the member being removed. A hung replica can appear connected
// for a long time.
func waitsForRemovedMember(st mysql.Status) bool {
	return ackerMissing(st) || st.OldestWait > loginGrace
}

// blockConnections evicts accounts that cannot be locked now, for the given reason. It blocks all new connections and
// kills the accounts' sessions. A nil result means that they are excluded as if they were locked.
//
// A client's CREATE USER that waits for a lost replica prevents locking that replica's account, so commits would keep
// waiting until mysqld is killed, a write outage of about five seconds. With the block, the count can be lowered first.
// The statement then finishes, and the account is locked.
func (p *pass) blockConnections(want Primary, reason error) error {
	m := p.Memory
	var accounts []string
	if m.toEvict != nil {
		accounts = m.toEvict.accounts
	}
	if m.block == nil {
		limit, err := p.DB.MaxConnections(p.ctx)
		if err != nil {
			return err
		}
		p.Log.Info("Blocking new connections to remove a member: an account-management statement is waiting for it", "accounts", accounts)
		m.block = &connectionBlock{since: time.Now(), maxConnections: limit}
	}
	// Allow extra time if the count is about to fall, which may release the statement.
	if blocked := time.Since(m.block.since); blocked > 2*maxBlockDuration || blocked > maxBlockDuration && !countFalls(p.st, want.WaitFor) {
		return asStuck(reason)
	}
	if err := p.DB.SetMaxConnections(p.ctx, 1); err != nil {
		return err
	}
	err := p.untilGone(func(ctx context.Context) (gone bool, err error) { return p.DB.EvictWhileBlocked(ctx, accounts) })
	if err == nil {
		m.toEvict = nil
	}
	return err
}

func asStuck(reason error) error {
	if errors.Is(reason, ErrStuck) {
		return reason
	}
	return fmt.Errorf("%w: new connections are blocked: %w", ErrStuck, reason)
}

// unblockConnections restores max_connections.
func (p *pass) unblockConnections() error {
	m := p.Memory
	if m.block == nil {
		return nil
	}
	if err := p.DB.SetMaxConnections(p.ctx, m.block.maxConnections); err != nil {
		return err
	}
	m.Note(fmt.Sprintf("new connections were blocked for %s: an account-management statement waited for a member that was being removed", time.Since(m.block.since).Round(time.Millisecond)))
	m.block = nil
	return nil
}

// ConnectionsBlocked reports whether new connections are blocked.
func (m *Memory) ConnectionsBlocked() bool { return m.block != nil }
