// SPDX-License-Identifier: Apache-2.0

package collector

import (
	"cmp"
	"context"
	"database/sql"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

const (
	// defaultTopQueries and maxTopQueries are those of spec.monitoring.topQueries.
	defaultTopQueries, maxTopQueries = 20, 100
	// halfLife is the time after which a query's past cost counts half. Ranking by the last interval would replace the
	// series at every scrape, and ranking by the total would hide a new query for days.
	halfLife = 5 * time.Minute
)

// workload exports the statement statistics.
type workload struct {
	paths  layout.Paths
	reader *statements.Reader
	last   statements.Reading
	// cost is the recent statement time of each query of last.
	cost map[statements.Key]float64
}

func newWorkload(paths layout.Paths) *workload {
	return &workload{paths: paths, reader: statements.NewReader()}
}

func (w *workload) read(ctx context.Context, db *sql.DB, b *batch) error {
	settings, err := w.paths.ReadSettings()
	if err != nil {
		return err
	}
	limit := defaultTopQueries
	if n := settings.TopQueries; n != nil {
		limit = min(max(int(*n), 0), maxTopQueries)
	}
	w.reader.TotalsOnly = limit == 0
	reading, err := w.reader.Read(ctx, db)
	if err != nil {
		return err
	}
	b.add(prefixWorkload+"statements_total", float64(reading.Total.Calls))
	b.addStats(prefixWorkload, reading.Total)
	b.addLatency(reading.Latency)
	for _, key := range w.rank(reading, limit) {
		q := reading.Queries[key]
		b.add(prefixQuery+"info", 1, q.Schema, q.Digest, q.Text)
		b.add(prefixQuery+"calls_total", float64(q.Calls), q.Schema, q.Digest)
		b.addStats(prefixQuery, q.Stats, q.Schema, q.Digest)
	}
	return nil
}

// rank records a reading and returns the queries with the highest recent cost.
func (w *workload) rank(reading statements.Reading, limit int) []statements.Key {
	decay := math.Exp2(-reading.At.Sub(w.last.At).Seconds() / halfLife.Seconds())
	cost := make(map[statements.Key]float64, len(reading.Queries))
	for key, q := range reading.Queries {
		cost[key] = w.cost[key]*decay + q.Sub(w.last.Queries[key].Stats).Seconds
	}
	w.last, w.cost = reading, cost
	keys := slices.SortedFunc(maps.Keys(cost), func(a, b statements.Key) int {
		return cmp.Or(cmp.Compare(cost[b], cost[a]), cmp.Compare(a.Digest, b.Digest), cmp.Compare(a.Schema, b.Schema))
	})
	return keys[:min(limit, len(keys))]
}

func (b *batch) addStats(prefix string, s statements.Stats, labels ...string) {
	b.add(prefix+"errors_total", float64(s.Errors), labels...)
	b.add(prefix+"seconds_total", s.Seconds, labels...)
	b.add(prefix+"rows_examined_total", float64(s.RowsExamined), labels...)
	b.add(prefix+"rows_sent_total", float64(s.RowsSent), labels...)
}

func (b *batch) addLatency(h statements.Histogram) {
	var below uint64
	cumulative := map[float64]uint64{}
	for i, bound := range statements.Bounds() {
		below += h.Counts[i]
		cumulative[bound] = below
	}
	b.keep(prometheus.NewConstHistogram(b.catalog.families[latency].desc, h.Count(), h.Seconds, cumulative))
}
