// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxCrashes lets a restore outlast one crash, which may have another cause.
	maxCrashes    = 2
	crashInterval = 2 * time.Second

	memoryRemedy = "raise spec.resources.limits.memory or wait for less load, and create the table restore again"
)

// crashes records the instances that have crashed during a copy. The zero value is ready.
type crashes struct {
	// last is the latest known value of Primary.Recoveries.
	last map[string]string
	// primaries have received rows directly. crashed has a name for each crash that counts.
	primaries, crashed []string
	// interruptedBy is the primary that last interrupted a statement, as its manager does when memory runs out.
	interruptedBy string
}

// observe returns an error if the copy must stop. A replica counts only once; otherwise one that is crash-looping for
// another reason would prevent every restore.
func (c *crashes) observe(recovered map[string]string) error {
	if c.last == nil {
		c.last = map[string]string{}
	}
	for _, name := range slices.Sorted(maps.Keys(recovered)) {
		before, known := c.last[name]
		counts := slices.Contains(c.primaries, name) || !slices.Contains(c.crashed, name)
		if known && counts && recovered[name] != "" && recovered[name] != before {
			c.crashed = append(c.crashed, name)
		}
		c.last[name] = recovered[name]
	}
	if len(c.crashed) < maxCrashes {
		return nil
	}
	return refuse("the copy was stopped, because mysqld crashed %d times while it ran (%s); if kubectl mysql why reports "+
		"OutOfMemory, %s", len(c.crashed), strings.Join(c.crashed, ", "), memoryRemedy)
}

// guard runs work, and fails for good if that harms the cluster. A repetition would take the next primary down.
func (c *crashes) guard(ctx context.Context, p *Primary, work func(context.Context, *Primary) error) error {
	c.primaries = append(c.primaries, p.Name)
	if err := c.observe(p.Recoveries(ctx)); err != nil {
		return err
	}
	err := watched(ctx, func(ctx context.Context) error { return work(ctx, p) }, func(ctx context.Context) (err error) {
		for err == nil && backoff.Sleep(ctx, crashInterval) {
			err = c.observe(p.Recoveries(ctx))
		}
		return err
	})
	if isOutOfMemory(err) || c.isInterruptedAgain(p.Name, err) {
		return refuse("the copy was stopped, because a server has no memory left for it; %s: %w", memoryRemedy, err)
	}
	return err
}

func (c *crashes) isInterruptedAgain(primary string, err error) bool {
	const interrupted = 1317
	if !tables.IsError(err, interrupted) {
		return false
	}
	again := primary != "" && c.interruptedBy == primary
	c.interruptedBy = primary
	return again
}

// isOutOfMemory reports whether a server has ended a session at one of its limits on the memory of connections.
func isOutOfMemory(err error) bool {
	const globalLimit, sessionLimit = 4081, 4082
	return tables.IsError(err, globalLimit, sessionLimit)
}

// recoveries implements Primary.Recoveries. Unlike the uptime, the log tells a crash from the restart in an update.
func recoveries(ctx context.Context, pools map[string]*sql.DB) map[string]string {
	// The code is that of "Starting XA crash recovery".
	const query = `SELECT UNIX_TIMESTAMP(MAX(LOGGED)) FROM performance_schema.error_log WHERE ERROR_CODE = 'MY-010229'`
	ctx, cancel := context.WithTimeout(ctx, lagTimeout)
	defer cancel()
	var mu sync.Mutex
	var asking sync.WaitGroup
	found := map[string]string{}
	for name, db := range pools {
		asking.Go(func() {
			if row, err := tables.QueryRow(ctx, db, query); err == nil {
				mu.Lock()
				defer mu.Unlock()
				found[name] = row[0]
			}
		})
	}
	asking.Wait()
	return found
}
