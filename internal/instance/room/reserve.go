// SPDX-License-Identifier: Apache-2.0

package room

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

const (
	watchInterval = 100 * time.Millisecond
	// resizeTimeout is needed because InnoDB cannot shrink the pool while a transaction holds locks in the part to remove.
	resizeTimeout = 2 * time.Minute
)

// Hold makes room for work and then calls run. It returns a ShortageError if the work cannot fit. If memory runs out
// nevertheless, it cancels the context of run, and returns one too. Calls must not overlap. A nil Keeper only calls
// run.
func (k *Keeper) Hold(ctx context.Context, db Querier, r Request, run func(context.Context) error) error {
	if k == nil || k.cgroup.MemoryLimit() == 0 {
		return run(ctx)
	}
	defer k.reserve(0)
	need, err := k.makeRoom(ctx, db, r)
	if err != nil {
		return err
	}
	if r.Work == Clone && need > 0 {
		k.update(func() { k.crowding.clone = need })
	}
	ctx, cancel := context.WithCancelCause(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		cancel(k.watch(ctx, r.Work, need))
	}()
	err = run(ctx)
	cancel(nil)
	<-watched
	if shortage, is := errors.AsType[ShortageError](context.Cause(ctx)); is {
		return shortage
	}
	return err
}

func (k *Keeper) reserve(pool int64) { k.update(func() { k.reserved = pool }) }

// makeRoom returns the memory that the work needs. That must be free beforehand: MySQL ignores KILL while a clone reads
// the definitions, and keeps much of what a dump has loaded.
func (k *Keeper) makeRoom(ctx context.Context, db Querier, r Request) (need int64, _ error) {
	s, err := readSchema(ctx, db)
	if err != nil {
		return 0, err
	}
	m, err := readMemory(ctx, db, k.cgroup)
	if need = s.need(r.Work, m.dictionary); err != nil || need < notable {
		return 0, err
	}
	forRecipient := r.checkRecipient(s.tables, need)
	if r.Work == Clone && m.cloned {
		return 0, forRecipient
	}
	// The donor's refusal proposes a limit that is enough for both. The pool is left alone if only the recipient lacks it.
	if _, possible := m.plan(need); forRecipient != nil && possible {
		return 0, forRecipient
	}
	d := donor{db: db, container: k.cgroup, resize: func(_, pool int64) error {
		k.reserve(pool)
		return nil
	}}
	return need, d.shrinkPool(ctx, r, s.tables, need)
}

// PrepareRestore makes room on the server of a restore Job for its clone by an instance, whose memory limit may be 0.
// It returns a ShortageError for each of the two whose limit is too low.
func PrepareRestore(ctx context.Context, db *sql.DB, job cgroup.Dir, instanceLimit int64) error {
	if instanceLimit == 0 && job.MemoryLimit() == 0 {
		return nil
	}
	s, err := readSchema(ctx, db)
	need := s.definitions()
	if err != nil || need < notable {
		return err
	}
	r := Request{Work: Clone, RecipientLimit: instanceLimit, restore: true}
	forRecipient := r.checkRecipient(s.tables, need)
	if job.MemoryLimit() == 0 {
		return forRecipient
	}
	d := donor{db: db, container: job, resize: func(current, pool int64) error {
		if pool == current { // InnoDB would report a resize again
			return nil
		}
		if _, err := db.ExecContext(ctx, fmt.Sprintf("SET GLOBAL innodb_buffer_pool_size = %d", pool)); err != nil {
			return fmt.Errorf("shrink the buffer pool: %w", err)
		}
		return nil
	}}
	return errors.Join(forRecipient, d.shrinkPool(ctx, r, s.tables, need))
}

// donor is the mysqld of an instance or of a restore Job.
type donor struct {
	db        Querier
	container cgroup.Dir
	// resize requests a size of the buffer pool, and does not wait for it.
	resize func(current, pool int64) error
}

func (d donor) shrinkPool(ctx context.Context, r Request, tables, need int64) error {
	for deadline := time.Now().Add(resizeTimeout); time.Now().Before(deadline); backoff.Sleep(ctx, watchInterval) {
		m, err := readMemory(ctx, d.db, d.container)
		if err != nil {
			return err
		}
		if m.resizing {
			continue
		}
		pool, possible := m.plan(need)
		if !possible {
			return m.shortage(r, tables, need)
		}
		if err := d.resize(m.pool, pool); err != nil || pool == m.pool {
			return err
		}
	}
	return fmt.Errorf("%s needs about %d MiB of memory on the donor, whose buffer pool has not shrunk within %s; "+
		"end long transactions, or raise the memory limit", r.Work, need/miB, resizeTimeout)
}

// watch returns a ShortageError if the work must be aborted, or nil when ctx ends.
func (k *Keeper) watch(ctx context.Context, work Work, need int64) error {
	c := course{start: k.cgroup.MemoryInUse(), calm: time.Now()}
	for backoff.Sleep(ctx, watchInterval) {
		used, limit := k.cgroup.MemoryInUse(), k.cgroup.MemoryLimit()
		if limit > 0 && c.observe(used, limit, time.Now()) {
			return ShortageError{message: fmt.Sprintf("%s was aborted, because the donor used %d MiB of its memory limit of %d MiB; "+
				"raise the limit or reduce the load", work, used/miB, limit/miB)}
		}
		if work == Clone && need > 0 && c.isPastPeak(used, need) {
			k.update(func() { k.reserved, k.crowding = 0, crowding{} })
			need = 0
		}
	}
	return nil
}
