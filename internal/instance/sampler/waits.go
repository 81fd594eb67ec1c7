// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

const (
	// looksPerSample is how often the sessions are examined, unless the load is below idleLoad.
	looksPerSample = 10
	idleLoad       = 0.05

	// The counter of row lock waits is used, because reading InnoDB's lock tables stalls its locking.
	waitsQuery = statements.Select + `COALESCE(PROCESSLIST_USER, ''), COALESCE(PROCESSLIST_STATE, ''), COALESCE(THREAD_OS_ID, 0),
		(SELECT COALESCE(MAX(COUNT), 0) FROM information_schema.INNODB_METRICS WHERE NAME = 'lock_threads_waiting')
		FROM performance_schema.threads WHERE PROCESSLIST_COMMAND IN ('Query', 'Execute', 'Fetch')`
)

// observeWaits adds what the running client sessions wait for.
func observeWaits(ctx context.Context, db resultset.Querier, waits *signals.Waits) error {
	var (
		user, state      string
		thread, rowLocks int
		states           []string
	)
	err := resultset.Each(ctx, db, waitsQuery, []any{&user, &state, &thread, &rowLocks}, func() {
		if !statements.IsClient(user) {
			return
		}
		if waitsForDisk(thread) {
			state = signals.StateDisk
		}
		states = append(states, state)
	})
	if err != nil {
		return fmt.Errorf("read what the sessions wait for: %w", err)
	}
	waits.Observe(states, rowLocks)
	return nil
}

// waitsForDisk asks the kernel, because performance_schema does not record current waits by default.
func waitsForDisk(thread int) bool {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%[1]d/task/%[1]d/stat", thread)) // empty if the thread has exited
	return bytes.Contains(stat, []byte(") D "))
}

// watchWaits looks at the sessions until the next sample is due. It returns early if the settings change.
func (s *sampler) watchWaits(ctx context.Context, db *sql.DB, wait time.Duration) {
	for due := time.After(wait); ; {
		var look <-chan time.Time
		if s.busy && s.previous != nil {
			// The jitter keeps the looks from following the rhythm of a client.
			look = time.After(wait/looksPerSample/2 + rand.N(wait/looksPerSample)) //nolint:gosec // not a secret
		}
		select {
		case <-ctx.Done():
			return
		case <-due:
			return
		case <-s.store.changed:
			s.previous = nil // the sample would have the length of neither window
			return
		case <-look:
			limited, cancel := context.WithTimeout(ctx, passTimeout)
			s.busy = observeWaits(limited, db, &s.waits) == nil // the next sample reports a lasting error
			cancel()
		}
	}
}
