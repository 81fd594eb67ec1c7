// SPDX-License-Identifier: Apache-2.0

package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Entry is one write that was acknowledged.
type Entry struct {
	ID      int64
	Server  string // identifies the acknowledging server; empty if that is unknown
	Session int64  // identifies the session
	At      time.Time
	Took    time.Duration // from sending it to its acknowledgement
}

// Ledger records acknowledged writes. It is safe for concurrent use.
type Ledger struct {
	mu                   sync.Mutex
	entries              []Entry
	changes              []Entry // of tables and accounts
	unknown, lostChanges int
}

// Acknowledge records an acknowledged write.
func (l *Ledger) Acknowledge(e Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.entries = append(l.entries, e)
}

// Acknowledged returns how many writes were acknowledged so far.
func (l *Ledger) Acknowledged() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.entries)
}

// RecordUnknown records a write that got no response, so that it may or may not be committed.
func (l *Ledger) RecordUnknown() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.unknown++
}

// AcknowledgeChange records an acknowledged CREATE or DROP of a table or an account. The entry has no ID.
func (l *Ledger) AcknowledgeChange(e Entry) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes = append(l.changes, e)
}

// RecordLostChange records that an acknowledged CREATE or DROP was lost.
func (l *Ledger) RecordLostChange() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.lostChanges++
}

// Report is the result of a load.
type Report struct {
	// Acknowledged, Unknown and Missing count writes, which are transactions of one or more rows. A write is missing if
	// it was acknowledged and any of its rows is absent. Lost changes of tables and accounts also count as missing.
	Acknowledged int `json:"acknowledged"`
	Unknown      int `json:"unknown"`
	Missing      int `json:"missing"`
	// Changes is the number of acknowledged CREATE and DROP statements.
	Changes int `json:"changes"`
	// Torn is the number of partially present transactions, whether or not they were acknowledged.
	Torn int `json:"torn"`
	// Duplicates is the number of extra rows. A client sends each row once and never retries, so the servers caused any
	// duplicate.
	Duplicates int `json:"duplicates"`
	// GapMilliseconds is the longest time in which no write of any client was acknowledged.
	GapMilliseconds int64 `json:"gapMilliseconds"`
	// GapSince is the start of that gap, for comparison with logs.
	GapSince time.Time `json:"gapSince"`
	// GapsAfterMarks holds, for each mark, the longest gap that ended between it and the next mark.
	GapsAfterMarks []int64 `json:"gapsAfterMarks,omitempty"`
	// Servers is the number of servers that acknowledged writes or changes. OverlapMilliseconds is how long two of them
	// did so at the same time (split brain).
	Servers             int   `json:"servers"`
	OverlapMilliseconds int64 `json:"overlapMilliseconds"`
	// Tenures holds the period in which each server acknowledged writes, ordered by start time.
	Tenures []Tenure `json:"tenures,omitempty"`
	// PerSecond is the rate of acknowledged writes between the first and the last one.
	PerSecond float64 `json:"perSecond"`
	// MedianMicroseconds and P99Microseconds are the latency of acknowledged writes.
	MedianMicroseconds int64 `json:"medianMicroseconds"`
	P99Microseconds    int64 `json:"p99Microseconds"`
}

// Check returns an error for lost, torn or duplicated writes, for split brain, and if no write was acknowledged.
func (r Report) Check() error {
	if r.Acknowledged > 0 && r.Missing+r.Torn+r.Duplicates == 0 && r.OverlapMilliseconds == 0 {
		return nil
	}
	return fmt.Errorf("of %d acknowledged writes and %d changes %d are missing, %d transactions are torn, %d rows are duplicated, "+
		"and two servers acknowledged at once for %d ms", r.Acknowledged, r.Changes, r.Missing, r.Torn, r.Duplicates, r.OverlapMilliseconds)
}

// Report summarizes the ledger against the rows that were found. marks must be sorted; they divide the time into
// intervals for GapsAfterMarks.
func (l *Ledger) Report(found Found, marks ...time.Time) Report {
	l.mu.Lock()
	defer l.mu.Unlock()
	r := Report{
		Acknowledged: len(l.entries), Unknown: l.unknown, Missing: l.lostChanges, Changes: len(l.changes), Torn: found.torn, Duplicates: found.duplicates,
	}
	if len(l.entries) == 0 {
		return r
	}
	inTime := func(a, b Entry) int { return a.At.Compare(b.At) }
	slices.SortFunc(l.entries, inTime)
	took := make([]time.Duration, 0, len(l.entries))
	for n, e := range l.entries {
		if !found.complete[e.ID] {
			r.Missing++
		}
		if before := l.entries[max(n-1, 0)].At; e.At.Sub(before).Milliseconds() > r.GapMilliseconds {
			r.GapMilliseconds, r.GapSince = e.At.Sub(before).Milliseconds(), before
		}
		took = append(took, e.Took)
	}
	r.GapsAfterMarks = gapsAfter(marks, l.entries)
	if span := l.entries[len(l.entries)-1].At.Sub(l.entries[0].At); span > 0 {
		r.PerSecond = float64(len(l.entries)-1) / span.Seconds()
	}
	r.MedianMicroseconds, r.P99Microseconds = Percentile(took, 50).Microseconds(), Percentile(took, 99).Microseconds()
	// DDL is also acknowledged only by a primary.
	all := slices.SortedStableFunc(slices.Values(slices.Concat(l.entries, l.changes)), inTime)
	all = slices.DeleteFunc(all, func(e Entry) bool { return e.Server == "" })
	sessions := tenures(all, func(e Entry) any { return e.Session })
	for n, a := range sessions {
		for _, b := range sessions[:n] {
			r.OverlapMilliseconds = max(r.OverlapMilliseconds, overlap(a, b).Milliseconds())
		}
	}
	r.Tenures = tenures(all, func(e Entry) any { return e.Server })
	r.Servers = len(r.Tenures)
	return r
}

// Overlap returns how long one server acknowledged writes to the clients of a while another did so to those of b. It
// assumes one change of primary: a server that was primary twice would appear to have been primary throughout.
func Overlap(a, b Report) time.Duration {
	var most time.Duration
	for _, x := range a.Tenures {
		for _, y := range b.Tenures {
			most = max(most, overlap(x, y))
		}
	}
	return most
}

// gapsAfter returns the longest gap that ended between each mark and the next. entries must be sorted by time.
func gapsAfter(marks []time.Time, entries []Entry) []int64 {
	gaps := make([]int64, len(marks))
	at := -1 // index of the last mark passed
	for n, e := range entries[1:] {
		for at+1 < len(marks) && e.At.After(marks[at+1]) {
			at++
		}
		if at >= 0 {
			gaps[at] = max(gaps[at], e.At.Sub(entries[n].At).Milliseconds())
		}
	}
	return gaps
}

// Percentile returns the nearest-rank percentile p of values, which must not be empty. With few values, a high
// percentile is the maximum.
func Percentile[T cmp.Ordered](values []T, p int) T {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[max((len(sorted)*p+99)/100, 1)-1]
}

// Tenure is the time from the first to the last write that a server acknowledged.
type Tenure struct {
	Server string    `json:"server"` // the CRC32 of server_uuid
	First  time.Time `json:"first"`
	Last   time.Time `json:"last"`
}

// tenures returns the tenure of each session or server. A server may become primary again, but its sessions are closed
// when it is demoted. entries must be sorted by time.
func tenures(entries []Entry, of func(Entry) any) []Tenure {
	by := map[any]int{}
	var out []Tenure
	for _, e := range entries {
		n, known := by[of(e)]
		if !known {
			n = len(out)
			by[of(e)], out = n, append(out, Tenure{Server: e.Server, First: e.At})
		}
		out[n].Last = e.At
	}
	return out
}

// overlap returns how long two servers acknowledged writes at the same time. A single write between two writes of the
// other server counts as one millisecond.
func overlap(a, b Tenure) time.Duration {
	if a.Server == b.Server {
		return 0
	}
	from, to := a.First, a.Last
	if b.First.After(from) {
		from = b.First
	}
	if b.Last.Before(to) {
		to = b.Last
	}
	if a.within(b) || b.within(a) {
		return max(to.Sub(from), time.Millisecond)
	}
	return to.Sub(from)
}

func (r Tenure) within(o Tenure) bool { return r.First.After(o.First) && r.Last.Before(o.Last) }
