// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"strconv"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxLag is the lag above which the copy pauses. A replica must apply its backlog before it can be promoted.
	maxLag = 2 * time.Second
	// maxDelay is the longest delay of one transaction. Without it, lag that clients cause could stop the copy forever.
	maxDelay = 10 * time.Second
)

// throttle delays transactions while a replica lags. Its zero value is ready.
type throttle struct {
	mu   sync.Mutex
	lags map[string]time.Duration
}

func (t *throttle) set(replica string, lag time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.lags == nil {
		t.lags = map[string]time.Duration{}
	}
	t.lags[replica] = lag
}

func (t *throttle) lagging() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, lag := range t.lags {
		if lag > maxLag {
			return true
		}
	}
	return false
}

func (t *throttle) wait(ctx context.Context) {
	const step = 100 * time.Millisecond
	for waited := time.Duration(0); waited < maxDelay && t.lagging(); waited += step {
		if !backoff.Sleep(ctx, step) {
			return
		}
	}
}

// follow records the lag of a replica until the context ends.
func (t *throttle) follow(ctx context.Context, replica string, db *sql.DB) {
	for more := true; more; more = backoff.Sleep(ctx, lagInterval) {
		t.set(replica, lagOf(ctx, db))
	}
}

// lagOf returns zero for a replica that is unreachable or whose applier is stopped, for example by a backup. A pause
// would not help it.
func lagOf(ctx context.Context, db *sql.DB) time.Duration {
	ctx, cancel := context.WithTimeout(ctx, lagTimeout)
	defer cancel()
	rows, err := resultset.Named(ctx, db, "SHOW REPLICA STATUS")
	if err != nil || len(rows) == 0 {
		return 0
	}
	seconds, _ := strconv.Atoi(rows[0]["Seconds_Behind_Source"]) // NULL means that replication is stopped
	return time.Duration(seconds) * time.Second
}
