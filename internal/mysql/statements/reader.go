// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// Select begins a SELECT that mysqld aborts after two seconds. A statement that only the client abandons would keep its
// session, and repeated attempts would use up the reserved connections.
const Select = "SELECT /*+ MAX_EXECUTION_TIME(2000) */ "

// Reader accumulates the statistics of one server. It is not safe for concurrent use.
type Reader struct {
	// TotalsOnly makes Read skip the statistics of each query.
	TotalsOnly bool

	totals  totals
	queries queries
	// attributed is the number of client statements when the queries were last read.
	attributed uint64
}

// NewReader returns a Reader. Its first reading includes what ran before, so it serves only as a baseline for rates.
func NewReader() *Reader { return &Reader{queries: newQueries()} }

// Read returns the current counters. After an error the Reader remains usable, and nothing is lost or counted twice.
func (r *Reader) Read(ctx context.Context, db resultset.Querier) (Reading, error) {
	now := time.Now() //nolint:forbidigo // it is compared with mysqld's timestamps
	if err := r.totals.read(ctx, db); err != nil {
		return Reading{}, err
	}
	// Scanning the digest table is the costly part, and an idle server does not need it.
	if calls := r.totals.reported.Calls; calls != r.attributed && !r.TotalsOnly {
		if err := r.queries.read(ctx, db, now); err != nil {
			return Reading{}, err
		}
		r.attributed = calls
	}
	return Reading{At: now, Total: r.totals.reported, Latency: r.totals.latency, Queries: r.queries.snapshot()}, nil
}

// serverMode determines how the digest table is interpreted.
type serverMode struct {
	readOnly bool
	// digestsPrepared is true if the digest table records the executions of prepared statements.
	digestsPrepared bool
}

func readMode(ctx context.Context, db resultset.Querier) (mode serverMode, err error) {
	var release string
	err = resultset.Each(ctx, db, Select+"@@GLOBAL.read_only, @@version", []any{&mode.readOnly, &release}, func() {
		mode.digestsPrepared = !strings.HasPrefix(release, "8.")
	})
	if err != nil {
		return mode, fmt.Errorf("read the server's mode: %w", err)
	}
	return mode, nil
}

func (c *counters) columns() []any {
	return []any{&c.calls, &c.picoseconds, &c.errors, &c.examined, &c.sent, &c.affected, &c.scans}
}
