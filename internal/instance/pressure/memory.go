// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"fmt"
	"time"
)

const (
	// trimInterval is how often the statistics of accounts are checked for room.
	trimInterval = 10 * time.Minute
	// notableGrowth is the increase of the usage at which the sessions are read although memory is left.
	notableGrowth = 16 * miB
	// growthWindow is how long a session counts as growing. On a busy server it waits that long for the CPU.
	growthWindow = 3 * time.Second
)

// size is the memory of a session, when that last increased, and when the session was last interrupted.
type size struct {
	memory            int64
	grew, interrupted time.Time
	held              holding
}

// addHistory completes a reading of the sessions from the previous ones.
func (g *guard) addHistory(sessions []session) {
	sizes, now := make(map[int64]size, len(sessions)), time.Now()
	for i, s := range sessions {
		last := g.sizes[s.id]
		if s.memory > last.memory {
			last.grew = now
		}
		last.memory, last.held = s.memory, last.held.at(s.memory)
		sizes[s.id] = last
		sessions[i].growing = now.Sub(last.grew) < growthWindow
		sessions[i].interrupted = now.Sub(last.interrupted) < growthWindow && last.interrupted.After(last.grew)
	}
	g.sizes = sizes
}

// freeMemory interrupts the largest client sessions while the container is nearly out of memory.
func (g *guard) freeMemory(ctx context.Context, used, limit int64) error {
	g.least = min(g.least, used)
	rising := used >= g.least+notableGrowth
	if excess(used, limit) == 0 && !rising && g.suspected == 0 {
		return nil
	}
	sessions, err := g.sessions(ctx)
	if err != nil {
		return err
	}
	if rising {
		g.least = used
		lower(sessions) // new clients would delay the next queries
	}
	if bytes := dangerousStatement(sessions, used, limit); bytes != g.suspected {
		g.suspected = bytes
		g.suspect(bytes)
	}
	g.addAggregates(ctx, sessions)
	for _, s := range victims(sessions, used, limit, rising) {
		last := g.sizes[s.id]
		repeated := time.Since(last.interrupted) < 2*growthWindow
		last.interrupted = time.Now()
		statement := g.statementOf(ctx, s)
		s.retains, last.held = last.held.outlives(statement), holding{statement, s.memory}
		g.sizes[s.id] = last
		// An error means that the session has ended, or the next pass reports it.
		if _, err := g.db.ExecContext(ctx, killStatement(s), s.id); err == nil && !repeated {
			g.interruptions.Inc()
			g.log.Info("Interrupted a session because memory is nearly exhausted; raise the memory limit or reduce the load",
				"connection", s.id, "user", s.user, "sessionMiB", s.memory/miB, "usedMiB", used/miB, "limitMiB", limit/miB)
		}
	}
	return nil
}

// statementOf returns a number that grows with each statement of a session, or 0. Small sessions are not looked up,
// because hundreds of them may have to be interrupted at once.
func (g *guard) statementOf(ctx context.Context, s session) (id int64) {
	if s.memory > 2*notableGrowth {
		_ = g.db.QueryRowContext(ctx, `SELECT MIN(EVENT_ID) FROM performance_schema.events_statements_current
			WHERE THREAD_ID = PS_THREAD_ID(?)`, s.id).Scan(&id) // the session may have ended
	}
	return id
}

// trimAccounts drops the statistics of clients that have disconnected once their table is full. The memory budget
// bounds those tables, and `kubectl mysql why` would otherwise miss the refused logins of new pods.
func (g *guard) trimAccounts(ctx context.Context) error {
	if time.Since(g.trimmed) < trimInterval {
		return nil
	}
	g.trimmed = time.Now()
	for _, table := range []string{"accounts", "users"} {
		var full bool
		err := g.db.QueryRowContext(ctx, `SELECT COUNT(*) = @@performance_schema_`+table+`_size FROM performance_schema.`+table).Scan(&full)
		if err == nil && full {
			_, err = g.db.ExecContext(ctx, `TRUNCATE performance_schema.`+table)
		}
		if err != nil {
			return fmt.Errorf("trim the statistics of %s: %w", table, err)
		}
	}
	return nil
}
