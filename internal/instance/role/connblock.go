// SPDX-License-Identifier: Apache-2.0

package role

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// block is what must be undone before everybody can connect again.
type connectionBlock struct {
	since          time.Time
	maxConnections int // who may be connected at a time
}

// maxBlockDuration is for how long nobody may be able to connect: a member that must come back could not either.
const maxBlockDuration = 2 * time.Second

// removesMember tells that commits wait for more than those on the list: somebody is being left out.
func removesMember(want Primary) bool { return want.WaitFor > len(want.Peers) }

// waitsForRemovedMember tells that commits wait for whoever is being left out. One that hangs may seem to be connected for long.
func waitsForRemovedMember(st mysql.Status) bool {
	return ackerMissing(st) || st.OldestWait > loginGrace
}

// blockConnections is for accounts that cannot be locked now, for the reason given: nobody can connect, and their sessions end. nil means that they are out, as if they were locked.
// A client's CREATE USER waited for the acknowledgement of just the replica that was lost, and kept its account from being locked; so commits went on waiting for it. mysqld
// was killed for that, and nobody could write for five seconds. Now the statement ends as soon as commits wait for one less, and then the account is locked.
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
		p.Log.Info("Letting nobody connect while a member is left out: a statement about accounts waits for it", "accounts", accounts)
		m.block = &connectionBlock{since: time.Now(), maxConnections: limit}
	}
	if blocked := time.Since(m.block.since); blocked > 2*maxBlockDuration || blocked > maxBlockDuration && !countFalls(p.st, want.WaitFor) { // one that falls now may end it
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
	return fmt.Errorf("%w: nobody can connect: %w", ErrStuck, reason)
}

// unblockConnections lets everybody connect again.
func (p *pass) unblockConnections() error {
	m := p.Memory
	if m.block == nil {
		return nil
	}
	if err := p.DB.SetMaxConnections(p.ctx, m.block.maxConnections); err != nil {
		return err
	}
	m.Note(fmt.Sprintf("nobody could connect for %s: a statement about accounts waited for a member that was left out", time.Since(m.block.since).Round(time.Millisecond)))
	m.block = nil
	return nil
}

// ConnectionsBlocked tells that nobody can connect.
func (m *Memory) ConnectionsBlocked() bool { return m.block != nil }
