// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"context"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	byUserQuery = Select + `COUNT_STAR, SUM_TIMER_WAIT, SUM_ERRORS, SUM_ROWS_EXAMINED, SUM_ROWS_SENT, SUM_ROWS_AFFECTED, SUM_NO_INDEX_USED,
		COALESCE(USER, ''), EVENT_NAME
		FROM performance_schema.events_statements_summary_by_user_by_event_name WHERE COUNT_STAR > 0`
	// The addition forces a hash join. An index lookup in performance_schema scans the whole table for each row.
	runningQuery = Select + `COALESCE(t.PROCESSLIST_USER, ''), s.EVENT_NAME, COALESCE(s.TIMER_WAIT, 0)
		FROM performance_schema.threads t STRAIGHT_JOIN performance_schema.events_statements_current s ON s.THREAD_ID + 0 = t.THREAD_ID
		WHERE s.END_EVENT_ID IS NULL AND s.NESTING_EVENT_LEVEL = 0`
	histogramQuery = Select + `BUCKET_TIMER_HIGH, COUNT_BUCKET
		FROM performance_schema.events_statements_histogram_global WHERE COUNT_BUCKET > 0`
)

// userEvent identifies a row of the summary by user.
type userEvent struct{ user, event string }

// sample is one look at the tables that the totals come from.
type sample struct {
	byUser map[userEvent]counters
	// running is how many seconds the unfinished client statements have taken.
	running float64
	latency Histogram
}

// totals accumulates the statements of all clients.
type totals struct {
	last               sample
	finished, reported Stats
	latency            Histogram
	// lost is the time of statements that were seen running but never finished, because mysqld crashed.
	lost float64
	// behind is true if the last sample had less time than had been reported.
	behind bool
}

func (t *totals) read(ctx context.Context, db resultset.Querier) error {
	s := sample{byUser: map[userEvent]counters{}}
	var (
		a                  userEvent
		c                  counters
		picoseconds, count uint64
	)
	err := resultset.Each(ctx, db, byUserQuery, append(c.columns(), &a.user, &a.event), func() { s.byUser[a] = c })
	if err != nil {
		return fmt.Errorf("read the statement totals: %w", err)
	}
	// In this order, a statement that finishes meanwhile is missing from one sample instead of being counted twice.
	err = resultset.Each(ctx, db, runningQuery, []any{&a.user, &a.event, &picoseconds}, func() {
		if IsClient(a.user) && isWork(a.event) {
			s.running += float64(picoseconds) * picosecond
		}
	})
	if err != nil {
		return fmt.Errorf("read the running statements: %w", err)
	}
	err = resultset.Each(ctx, db, histogramQuery, []any{&picoseconds, &count}, func() {
		s.latency.Counts[bucketOf(float64(picoseconds)*picosecond)] += count
	})
	if err != nil {
		return fmt.Errorf("read the latency histogram: %w", err)
	}
	t.add(s)
	return nil
}

// add accumulates the difference between a sample and the last one.
func (t *totals) add(s sample) {
	var others []Stats
	for a, c := range s.byUser {
		more := c.since(t.last.byUser[a])
		if IsClient(a.user) && isStatement(a.event) {
			t.finished = t.finished.add(more)
			t.latency.Seconds += more.Seconds
			continue
		}
		if more.Calls > 0 {
			others = append(others, more)
		}
		if IsClient(a.user) && isWork(a.event) {
			t.finished = t.finished.add(Stats{Errors: more.Errors, Seconds: more.Seconds})
		}
	}
	t.addLatency(s.latency, others)
	t.report(s.running)
	t.last = s
}

func (t *totals) addLatency(all Histogram, others []Stats) {
	if all.Count() < t.last.latency.Count() {
		t.last.latency = Histogram{}
	}
	var more Histogram
	for i, n := range all.Counts {
		more.Counts[i] = increase(t.last.latency.Counts[i], n)
	}
	more.keep(t.finished.Calls-t.latency.Count(), others)
	for i, n := range more.Counts {
		t.latency.Counts[i] += n
	}
}

// report adds the running statements to the finished ones, without letting the time decrease.
func (t *totals) report(running float64) {
	before := t.reported.Seconds
	t.reported = t.finished
	t.reported.Seconds += running + t.lost
	missing := before - t.reported.Seconds
	if missing > 0 && t.behind {
		t.lost += missing // otherwise the load would be 0 until other statements had made up for it
	}
	t.behind = missing > 0 && !t.behind
	t.reported.Seconds = max(before, t.reported.Seconds)
}
