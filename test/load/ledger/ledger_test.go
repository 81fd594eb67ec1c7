// SPDX-License-Identifier: Apache-2.0

package ledger

import (
	"reflect"
	"testing"
	"time"
)

func TestReportShowsGapsLossesAndOverlap(t *testing.T) {
	var l Ledger
	for _, e := range []struct {
		id       int64
		server   string
		session  int64
		at, took int
	}{{1, "a", 1, 0, 4}, {2, "a", 1, 10, 5}, {4, "a", 1, 320, 90}, {3, "b", 2, 300, 6}, {5, "b", 2, 400, 7}} {
		l.Acknowledge(Entry{e.id, e.server, e.session, time.UnixMilli(int64(1000 + e.at)), time.Duration(e.took) * time.Millisecond})
	}
	l.RecordUnknown()
	l.AcknowledgeChange(Entry{Server: "a", Session: 1, At: time.UnixMilli(1015)})
	l.AcknowledgeChange(Entry{Server: "b", Session: 2, At: time.UnixMilli(1350)})
	l.RecordLostChange()
	var found Found
	for _, r := range []Row{{1, 1, 1}, {2, 1, 3}, {2, 2, 3}, {2, 2, 3}, {2, 3, 3}, {3, 1, 1}, {4, 1, 3}, {4, 3, 3}, {5, 1, 1}, {6, 2, 3}} {
		found.Add(r)
	}
	want := Report{
		Acknowledged: 5, Unknown: 1, Missing: 2, Changes: 2, Torn: 2, Duplicates: 1, GapMilliseconds: 290, GapSince: time.UnixMilli(1010), GapsAfterMarks: []int64{10, 290, 0}, Servers: 2, OverlapMilliseconds: 20,
		PerSecond: 10, MedianMicroseconds: 6000, P99Microseconds: 90000,
		Tenures: []Tenure{{"a", time.UnixMilli(1000), time.UnixMilli(1320)}, {"b", time.UnixMilli(1300), time.UnixMilli(1400)}},
	}
	marks := []time.Time{time.UnixMilli(1005), time.UnixMilli(1100), time.UnixMilli(1500)}
	if got := l.Report(found, marks...); !reflect.DeepEqual(got, want) {
		t.Errorf("Report() = %+v, want %+v", got, want)
	}
}

func TestChangeOfAnUnknownServerIsNoOverlap(t *testing.T) {
	var l Ledger
	l.Acknowledge(Entry{Server: "a", Session: 1, At: time.UnixMilli(0)})
	l.AcknowledgeChange(Entry{Session: 2, At: time.UnixMilli(10)})
	l.Acknowledge(Entry{Server: "a", Session: 1, At: time.UnixMilli(20)})
	if got := l.Report(Found{}); got.Changes != 1 || got.Servers != 1 || got.OverlapMilliseconds != 0 {
		t.Errorf("%+v, want one change, one server and no overlap", got)
	}
}

// A new primary does not overlap with the previous one, even if that one becomes primary again later.
func TestReportDetectsConcurrentWriters(t *testing.T) {
	type written struct {
		server  string
		session int64
	}
	for name, tc := range map[string]struct {
		writes []written // one each 5 ms
		want   int64
	}{
		"one after the other":       {[]written{{"a", 1}, {"b", 2}}, 0},
		"the first is back":         {[]written{{"a", 1}, {"b", 2}, {"a", 3}}, 0},
		"the first never stopped":   {[]written{{"a", 1}, {"b", 2}, {"a", 1}, {"b", 2}}, 5},
		"a single write went to it": {[]written{{"b", 2}, {"a", 3}, {"b", 2}}, 1},
	} {
		var l Ledger
		for n, w := range tc.writes {
			l.Acknowledge(Entry{Server: w.server, Session: w.session, At: time.UnixMilli(int64(5 * n))})
		}
		if got := l.Report(Found{}).OverlapMilliseconds; got != tc.want {
			t.Errorf("%s: overlap = %d ms, want %d", name, got, tc.want)
		}
	}
}

// Clients next to a partitioned primary may write to it slightly longer than other clients, but not after a new primary
// accepts writes.
func TestOverlapDetectsWritersAcrossLedgers(t *testing.T) {
	tenure := func(server string, first, last int64) Tenure {
		return Tenure{server, time.UnixMilli(first), time.UnixMilli(last)}
	}
	others := Report{Tenures: []Tenure{tenure("a", 0, 100), tenure("b", 200, 300)}}
	for name, tc := range map[string]struct {
		beside []Tenure
		want   time.Duration
	}{
		"it ends in between":      {[]Tenure{tenure("a", 10, 150), tenure("b", 210, 290)}, 0},
		"it goes on for too long": {[]Tenure{tenure("a", 10, 230), tenure("b", 250, 290)}, 30 * time.Millisecond},
		"nothing was written":     {nil, 0},
	} {
		if got := Overlap(others, Report{Tenures: tc.beside}); got != tc.want {
			t.Errorf("%s: Overlap() = %s, want %s", name, got, tc.want)
		}
	}
}

// DDL that an old primary acknowledges after the new primary has opened is split brain too.
func TestReportCountsDDLAsAcknowledgement(t *testing.T) {
	var l Ledger
	l.Acknowledge(Entry{Server: "a", Session: 1, At: time.UnixMilli(0)})
	l.Acknowledge(Entry{Server: "b", Session: 2, At: time.UnixMilli(10)})
	l.Acknowledge(Entry{Server: "b", Session: 2, At: time.UnixMilli(30)})
	l.AcknowledgeChange(Entry{Server: "a", Session: 1, At: time.UnixMilli(20)})
	if got := l.Report(Found{}).OverlapMilliseconds; got != 10 {
		t.Errorf("both acknowledged for %d ms, want 10", got)
	}
}

func TestReportHandlesEmptyLedger(t *testing.T) {
	var l Ledger
	l.RecordUnknown()
	if got, want := l.Report(Found{}), (Report{Unknown: 1}); !reflect.DeepEqual(got, want) {
		t.Errorf("Report() = %+v, want %+v", got, want)
	}
}

func TestPercentile(t *testing.T) {
	five, twenty := []int{5, 1, 4, 2, 3}, make([]int, 20)
	for i := range twenty {
		twenty[i] = i + 1
	}
	for _, tc := range []struct {
		values  []int
		p, want int
	}{{five, 50, 3}, {five, 95, 5}, {five, 100, 5}, {five, 0, 1}, {twenty, 50, 10}, {twenty, 95, 19}, {[]int{7}, 50, 7}} {
		if got := Percentile(tc.values, tc.p); got != tc.want {
			t.Errorf("Percentile(%v, %d) = %d, want %d", tc.values, tc.p, got, tc.want)
		}
	}
}

func TestCheck(t *testing.T) {
	for name, tc := range map[string]struct {
		r  Report
		ok bool
	}{
		"all is there":            {Report{Acknowledged: 1, Unknown: 1}, true},
		"nothing was written":     {Report{}, false},
		"a write is missing":      {Report{Acknowledged: 1, Missing: 1}, false},
		"a transaction is torn":   {Report{Acknowledged: 1, Torn: 1}, false},
		"a row is there twice":    {Report{Acknowledged: 1, Duplicates: 1}, false},
		"two servers acknowledge": {Report{Acknowledged: 1, OverlapMilliseconds: 1}, false},
	} {
		if err := tc.r.Check(); (err == nil) != tc.ok {
			t.Errorf("%s: Check() = %v", name, err)
		}
	}
}
