// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// A query is worth an index if it has run minCalls times, reads minRows rows, and needs at most one in minWaste.
	minCalls, minRows, minWaste = 10, 1000, 10
	// tolerance is the ratio at which two row counts differ. slack is the least difference in rows.
	tolerance, slack = 1.2, 10
	// gain is the ratio that justifies an index, and also what counts as worse in the cluster, where literals vary.
	gain, liveSlack = 2, 100
)

// probe is a query that runs on the copy.
type probe struct {
	query
	accesses []*index.Access
	// original is the number of rows that it read on the unchanged copy, and rows with the indexes chosen so far.
	original, rows int64
}

func (p *probe) isCostly() bool {
	return p.calls >= minCalls && p.rows >= minRows && float64(p.rows) > minWaste*p.needed/p.calls
}

func exceeds(rows, other int64) bool {
	return float64(rows) > tolerance*float64(other) && rows > other+slack
}

// reading is the number of rows that each query of a table reads.
type reading map[*probe]int64

// harmed returns the digest of a query that is worse than it was at any time, or "".
func (r reading) harmed() (digest string) {
	for p, rows := range r {
		if exceeds(rows, min(p.original, p.rows)) {
			digest = max(digest, p.digest)
		}
	}
	return digest
}

func (r reading) adopt() {
	for p, rows := range r {
		p.rows = rows
	}
}

// mostDependent takes a reading without an index, and returns the query that misses it most, if any needs it.
func (r reading) mostDependent() (most *probe) {
	saving := func(p *probe) float64 { return p.calls * float64(r[p]-p.rows) }
	for p, rows := range r {
		needs := rows >= minRows && rows >= gain*p.rows || exceeds(rows, p.original)
		if needs && (most == nil || saving(p) > saving(most)) {
			most = p
		}
	}
	return most
}

// judge compares the executions in the cluster before and after an index was created.
func judge(x index.Proven, before, after map[key]query) (outcome, message string) {
	for k, a := range after {
		if b := before[k]; b.calls >= minCalls && a.names(x.Table) && regressed(b, a) {
			return task.IndexReverted, compared(b, a)
		}
	}
	switch b, a := target(x, before), target(x, after); {
	case a.calls == 0:
		return task.IndexInconclusive, fmt.Sprintf("query %s did not run after the index was created", x.Digest)
	case exceeds(int64(b.mean()), int64(a.mean())):
		return task.IndexKept, compared(b, a)
	default:
		return task.IndexReverted, compared(b, a)
	}
}

// target returns the query for which an index is created. With a database for each tenant, several have its digest.
func target(x index.Proven, queries map[key]query) (found query) {
	if own, ran := queries[key{x.Database, x.Digest}]; ran {
		return own
	}
	for _, q := range queries {
		if q.digest == x.Digest && strings.Contains(q.text, identifier.Quote(x.Database)+" . ") && q.calls > found.calls {
			found = q
		}
	}
	return found
}

func (q query) mean() float64 { return q.examined / q.calls }

func (q query) latency() time.Duration {
	return time.Duration(q.seconds / q.calls * float64(time.Second))
}

func (q query) names(table string) bool {
	return strings.Contains(strings.ToLower(q.text), strings.ToLower(identifier.Quote(table)))
}

// regressed also compares times, because a server does not count the rows that it rejects inside an index.
func regressed(before, after query) bool {
	const slower, noise = 3, 100 * time.Millisecond
	return after.mean() > gain*before.mean()+liveSlack || after.latency() > slower*before.latency()+noise
}

func compared(before, after query) string {
	return fmt.Sprintf("query %s examined %.0f rows in %s without the index, and %.0f in %s with it",
		after.digest, before.mean(), before.latency().Round(time.Microsecond), after.mean(), after.latency().Round(time.Microsecond))
}
