// SPDX-License-Identifier: Apache-2.0

package statements

import "time"

const (
	// MaxQueries limits Reading.Queries. The queries that ran least recently are dropped.
	MaxQueries = 2000
	// Overflow is the digest of all statements for which mysqld's digest table had no room.
	Overflow = "other"
)

// Stats are the counters of a set of statements.
type Stats struct {
	Calls, Errors, RowsExamined, RowsSent uint64
	Seconds                               float64
	// Scans counts the executions that read a table without an index.
	RowsAffected, Scans uint64
}

// Sub returns the increase since an earlier value of the same counters.
func (s Stats) Sub(earlier Stats) Stats {
	if s.Calls < earlier.Calls {
		return s // the query was dropped and has returned
	}
	return Stats{
		Calls: s.Calls - earlier.Calls, Errors: increase(earlier.Errors, s.Errors),
		RowsExamined: increase(earlier.RowsExamined, s.RowsExamined), RowsSent: increase(earlier.RowsSent, s.RowsSent),
		Seconds: max(0, s.Seconds-earlier.Seconds), RowsAffected: increase(earlier.RowsAffected, s.RowsAffected), Scans: increase(earlier.Scans, s.Scans),
	}
}

func (s Stats) add(more Stats) Stats {
	return Stats{
		Calls: s.Calls + more.Calls, Errors: s.Errors + more.Errors, RowsExamined: s.RowsExamined + more.RowsExamined,
		RowsSent: s.RowsSent + more.RowsSent, Seconds: s.Seconds + more.Seconds,
		RowsAffected: s.RowsAffected + more.RowsAffected, Scans: s.Scans + more.Scans,
	}
}

// increase returns how much a counter has grown. A lower value means that it has started again from zero.
func increase(before, after uint64) uint64 {
	if after < before {
		return after
	}
	return after - before
}

// Key identifies a query.
type Key struct {
	// Schema is the session's default database, or empty.
	Schema string
	// Digest is 16 hexadecimal digits, or Overflow. It is the start of MySQL's digest where mysqld computes one.
	Digest string
}

// Query is all statements that differ only in their literals.
type Query struct {
	Key
	Stats

	// Text has no literals and no control characters. It is valid UTF-8 of at most MaxText bytes.
	Text string
}

// Reading holds cumulative counters. They do not decrease when mysqld restarts or its tables are truncated.
type Reading struct {
	At time.Time
	// Total covers all client statements. Its Seconds include statements that are still running, so their rate is the
	// load even while one statement runs for minutes.
	Total   Stats
	Latency Histogram
	Queries map[Key]Query
}

// Since returns the work between an earlier reading of the same Reader and this one. Its Queries are those that ran.
func (r Reading) Since(earlier Reading) Reading {
	out := Reading{At: r.At, Total: r.Total.Sub(earlier.Total), Queries: map[Key]Query{}}
	out.Latency.Seconds = r.Latency.Seconds - earlier.Latency.Seconds
	for i, n := range r.Latency.Counts {
		out.Latency.Counts[i] = increase(earlier.Latency.Counts[i], n)
	}
	for key, q := range r.Queries {
		if q.Stats = q.Sub(earlier.Queries[key].Stats); q.Calls > 0 {
			out.Queries[key] = q
		}
	}
	return out
}

// picosecond is the unit of performance_schema's timers, in seconds.
const picosecond = 1e-12

// counters is a row of a summary table.
//
//nolint:recvcheck // only scanning needs a pointer
type counters struct{ calls, picoseconds, errors, examined, sent, affected, scans uint64 }

// since returns the increase over an earlier value of the row.
func (c counters) since(earlier counters) Stats {
	// The timer overflows after 213 days of statement time, which a busy server reaches in weeks. The unsigned
	// difference is then small, whereas it is huge if the row was reset and has already passed its earlier calls.
	const implausible = 1 << 63
	if c.calls < earlier.calls || c.picoseconds < earlier.picoseconds && c.picoseconds-earlier.picoseconds >= implausible {
		earlier = counters{}
	}
	return Stats{
		Calls: c.calls - earlier.calls, Errors: increase(earlier.errors, c.errors),
		RowsExamined: increase(earlier.examined, c.examined), RowsSent: increase(earlier.sent, c.sent),
		RowsAffected: increase(earlier.affected, c.affected), Scans: increase(earlier.scans, c.scans),
		Seconds: float64(c.picoseconds-earlier.picoseconds) * picosecond,
	}
}
