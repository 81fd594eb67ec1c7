// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// The sum of these three times is the longest that a client waits for a lock of the comparison.
const (
	// acquireTimeout matters because LOCK TABLES holds a table while it waits for those that its foreign keys name.
	acquireTimeout = 30 * time.Millisecond
	waiterInterval = 10 * time.Millisecond
	// waiterGrace lets a replica open its snapshot although the locked rows are written all the time.
	waiterGrace = 30 * time.Millisecond
)

// held is a lock on the primary, in a session of its own.
type held struct {
	*session

	lock lock
	// position contains every transaction that has changed what is locked.
	position string
}

// acquire returns nil if the lock is not available at once.
func (p Pools) acquire(ctx context.Context, l lock, statement string) *held {
	opening, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	s, err := p.open(opening, p.Locking)
	if err != nil {
		return nil
	}
	locking, cancel := context.WithTimeout(ctx, acquireTimeout)
	defer cancel()
	h := &held{session: s, lock: l}
	if _, err = s.ExecContext(locking, `START TRANSACTION`); err == nil {
		_, err = tables.Query(locking, s, statement)
	}
	if err == nil {
		executed, owned, failure := s.positions(locking)
		h.position, err = executed.Union(owned).String(), failure
	}
	if err != nil {
		s.kill(ctx)
		s.close()
		return nil
	}
	return h
}

// keepUntil releases the lock when done is closed, or soon after a client has begun to wait. It reports whether the
// lock has lasted. A lock that hinders no one can wait for a replica that lags.
func (h *held) keepUntil(ctx context.Context, done <-chan struct{}) (lasted bool) {
	defer h.close()
	tick := time.NewTicker(waiterInterval)
	defer tick.Stop()
	for poll, expired := tick.C, (<-chan time.Time)(nil); ; {
		select {
		case <-done:
			return h.PingContext(ctx) == nil
		case <-expired:
			return false
		case <-poll:
			if awaited, err := h.isAwaited(ctx); err != nil {
				h.kill(ctx)
				return false
			} else if awaited {
				poll, expired = nil, time.After(waiterGrace)
			}
		}
	}
}

func (h *held) isAwaited(ctx context.Context) (awaited bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, waiterGrace)
	defer cancel()
	err := h.QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM performance_schema.metadata_locks
			WHERE LOCK_STATUS = 'PENDING' AND OBJECT_TYPE <> 'USER LEVEL LOCK')
		OR EXISTS (SELECT 1 FROM performance_schema.data_lock_waits WHERE BLOCKING_THREAD_ID = ?)`, h.thread).Scan(&awaited)
	return awaited, err
}
