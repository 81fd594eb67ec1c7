// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"math"
	"strconv"
	"testing"
)

const second = 1e12

func clientSample(calls, picoseconds uint64, running float64) sample {
	return sample{byUser: map[userEvent]counters{{"app", "statement/sql/select"}: {calls: calls, picoseconds: picoseconds}}, running: running}
}

func TestTotalsNeverDecrease(t *testing.T) {
	var total totals
	for _, step := range []struct {
		name    string
		give    sample
		calls   uint64
		seconds float64
	}{
		{"first", clientSample(10, 5*second, 0), 10, 5},
		{"a statement runs", clientSample(10, 5*second, 4), 10, 9},
		{"it finishes between two tables", clientSample(10, 5*second, 0), 10, 9},
		{"it has finished", clientSample(11, 11*second, 0), 11, 11},
		{"another runs for long", clientSample(11, 11*second, 100), 11, 111},
		{"mysqld has crashed", clientSample(2, 1*second, 0), 13, 111},
		{"the statement stays lost", clientSample(2, 1*second, 0), 13, 111},
		{"the load is measured again", clientSample(3, 3*second, 0), 14, 113},
		{"a restart with more calls", clientSample(5, 1*second, 0), 19, 114},
	} {
		total.add(step.give)
		if got := total.reported; got.Calls != step.calls || math.Abs(got.Seconds-step.seconds) > 1e-6 {
			t.Errorf("%s: %+v, want %d calls in %v s", step.name, got, step.calls, step.seconds)
		}
	}
}

func TestTimerOverflowIsNotAReset(t *testing.T) {
	got := counters{calls: 11, picoseconds: second}.since(counters{calls: 10, picoseconds: math.MaxUint64 - second})
	if got.Calls != 1 || math.Abs(got.Seconds-2) > 1e-6 {
		t.Errorf("got %+v, want 1 call in 2 s", got)
	}
}

func TestHistogramOmitsOtherSessions(t *testing.T) {
	s := clientSample(10, second, 0)
	s.byUser[userEvent{"keelson", "statement/sql/select"}] = counters{calls: 5, picoseconds: second / 1000}
	s.byUser[userEvent{"cdc", "statement/com/Binlog Dump GTID"}] = counters{calls: 1, picoseconds: 3600 * second}
	s.latency.Counts[bucketOf(0.1)], s.latency.Counts[buckets-1] = 10, 1
	s.latency.Counts[bucketOf(0.0001)], s.latency.Counts[bucketOf(0.0005)] = 4, 3
	var total totals
	total.add(s)
	var want [buckets]uint64
	want[bucketOf(0.1)] = 10
	if total.latency.Counts != want || math.Abs(total.reported.Seconds-1) > 1e-6 {
		t.Errorf("got %v and %v s, want %v and 1 s", total.latency.Counts, total.reported.Seconds, want)
	}
}

func TestQueriesAreBounded(t *testing.T) {
	q := newQueries()
	for i := range MaxQueries + 10 {
		q.add(Key{Digest: strconv.Itoa(i)}, "", Stats{Calls: 1, Seconds: float64(i)})
	}
	q.reads++
	q.add(Key{Digest: "0"}, "", Stats{Calls: 1})
	q.trim()
	if got := q.snapshot(); len(got) != MaxQueries || got[Key{Digest: "0"}].Calls != 2 || got[Key{Digest: "1"}].Calls != 0 {
		t.Errorf("kept %d queries, want %d with the most recent and without the cheapest", len(got), MaxQueries)
	}
}
