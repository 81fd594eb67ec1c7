// SPDX-License-Identifier: Apache-2.0

package room

import (
	"context"
	"database/sql"
	"sync"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/support/cgroup"
)

const (
	checkInterval = time.Second
	// queryTimeout is long because a blocked statement keeps its session after the client has left.
	queryTimeout = 10 * time.Minute
)

// Keeper decides how large the buffer pool may be.
type Keeper struct {
	cgroup  cgroup.Dir
	db      func() *sql.DB
	changed chan struct{}

	mu sync.Mutex
	// reserved is the size of the pool during a clone or a dump, or 0.
	reserved int64
	crowding crowding
}

// New returns the Keeper of a container. db returns a pool for short queries, or nil.
func New(container cgroup.Dir, db func() *sql.DB) *Keeper {
	return &Keeper{cgroup: container, db: db, changed: make(chan struct{}, 1)}
}

// PoolSize returns the most that a buffer pool may have now whose settings ask for normal.
func (k *Keeper) PoolSize(normal int64) int64 {
	k.mu.Lock()
	defer k.mu.Unlock()
	size := k.crowding.pool(normal)
	if k.reserved > 0 {
		size = min(size, k.reserved)
	}
	return size
}

// Workers returns how many applier workers fit beside what mysqld keeps until it restarts, or 0 if that is little.
func (k *Keeper) Workers() int64 {
	if k == nil {
		return 0
	}
	k.mu.Lock()
	crowded := k.crowding.fits > 0
	k.mu.Unlock()
	if !crowded {
		return 0
	}
	return workersBeside(k.cgroup.MemoryInUse(), k.cgroup.MemoryLimit())
}

// Changed signals its only receiver that PoolSize may have a new result.
func (k *Keeper) Changed() <-chan struct{} { return k.changed }

// update changes the state, and signals a change of a size.
func (k *Keeper) update(change func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	reserved, fits := k.reserved, k.crowding.fits
	if change(); reserved != k.reserved || fits != k.crowding.fits {
		select {
		case k.changed <- struct{}{}:
		default:
		}
	}
}

// Run watches InnoDB's dictionary until ctx is canceled. server returns the start ID of the running mysqld, or "".
func (k *Keeper) Run(ctx context.Context, log logr.Logger, server func() string) {
	var startID string
	var limit int64
	for backoff.Sleep(ctx, checkInterval) {
		id, current, yielding := server(), k.cgroup.MemoryLimit(), false
		k.update(func() {
			if id != "" && id != startID {
				k.crowding, startID = crowding{}, id
			}
			if current != limit {
				k.crowding.fits, limit = 0, current
			}
			yielding = k.crowding.fits > 0 || k.reserved > 0
		})
		if id != "" && limit > 0 && (yielding || isTight(k.cgroup.MemoryInUse(), limit)) {
			k.check(ctx, log)
		}
	}
}

func (k *Keeper) check(ctx context.Context, log logr.Logger) {
	db := k.db()
	if db == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	m, err := readMemory(ctx, db, k.cgroup)
	if err != nil {
		log.V(1).Info("Failed to check InnoDB's dictionary", "err", err.Error())
		return
	}
	var before, after crowding
	k.update(func() {
		before, k.crowding = k.crowding, k.crowding.after(m, time.Now())
		after = k.crowding
	})
	if after.fits != before.fits && after.pool(m.pool) < m.pool {
		log.Info("Reducing the buffer pool, because the tables are many; raise the memory limit",
			"dictionaryMiB", m.dictionary/miB, "usedMiB", m.used/miB, "limitMiB", m.limit/miB)
	}
}
