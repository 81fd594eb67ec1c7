// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"cmp"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// This file decides which scans exist, and which one takes the next step.

const (
	// recheckInterval is how soon an object with a finding is compared again, so that a correction is noticed.
	recheckInterval = 30 * time.Second
	// requestTimeout is how long a request waits for a replica that takes no step.
	requestTimeout = 5 * time.Minute
	// newestSteps is the length of a scan of a table's newest rows.
	newestSteps = 3
	// burst is the work that a pace may do without a pause, which is enough for a small cluster.
	burst = 500 * time.Millisecond
)

// pace is how much of the time a scan may take. Each has its own budget, and the lowest comes first.
type pace int

const (
	requested pace = iota
	// witnessing decides whether a replica is repaired. It serves no reads meanwhile.
	witnessing
	// watching is for single objects, which must not wait for a pass.
	watching
	passing
	paces
)

// period returns the time from the start of some work to that of the next.
func (p pace) period(work time.Duration) time.Duration {
	return work * time.Duration([paces]int{1, 5, 50, 50}[p])
}

// budget holds the time of each pace's next step.
type budget [paces]time.Time

func (b *budget) spend(p pace, work time.Duration, now time.Time) {
	if earliest := now.Add(-work - p.period(burst)); b[p].Before(earliest) {
		b[p] = earliest
	}
	b[p] = b[p].Add(p.period(work))
}

// schedule begins the scans that are due, and ends those that are not wanted any more.
func (l *ledger) schedule(order *wire.VerificationOrder, now time.Time) {
	l.scheduleRequest(order, now)
	interval := time.Duration(order.GetIntervalSeconds()) * time.Second
	idle := func(r *record) bool { return r.scan(scope{}) == nil && r.differences() < maxFindings }
	// Replicas begin together, so that the primary reads its rows once.
	due := slices.ContainsFunc(l.replicas(), func(r *record) bool { return idle(r) && now.Sub(r.Passed) >= interval })
	for _, r := range l.replicas() {
		if pass := r.scan(scope{}); interval == 0 && pass != nil && pass.Pace != requested {
			r.end(scope{})
		} else if interval > 0 && due && idle(r) {
			r.begin(scope{}, passing, now)
		}
		for _, f := range r.Findings {
			l.scheduleFinding(r, f, now)
		}
	}
}

func (l *ledger) scheduleFinding(r *record, f finding, now time.Time) {
	of := scope{Object: f.Object}
	if r.scan(of) == nil && now.Sub(f.Checked) >= recheckInterval {
		r.begin(of, watching, now)
	}
	if !f.Verdict.isDifference() || l.record(f.Witness) != nil {
		return
	}
	for _, other := range l.replicas() {
		if s := other.scan(of); s == nil && other.finding(f.Object) == nil && l.mayWitness(other, r, f) {
			other.begin(of, witnessing, now)
		}
	}
}

func (l *ledger) scheduleRequest(order *wire.VerificationOrder, now time.Time) {
	if id := order.GetRequest(); id != l.Request && (id != "" || l.Request != l.Answered) {
		l.cancelRequest()
		l.Request, l.Incomplete = id, ""
		l.beginRequest(order, now)
	}
	if l.Request == l.Answered || l.Request == "" {
		return
	}
	pending := false
	for _, r := range l.replicas() {
		pending = pending || slices.ContainsFunc(r.Scans, func(s *scan) bool { return s.Pace == requested })
	}
	if !pending {
		l.Answered, l.Incomplete = l.Request, cmp.Or(l.Incomplete, l.omission(order))
	}
}

// omission names an instance whose current data the request has not included, or is empty.
func (l *ledger) omission(order *wire.VerificationOrder) string {
	for _, m := range order.GetInstances() {
		if m.GetName() != naming.StandbySite && !slices.ContainsFunc(l.Records, func(r *record) bool { return r.Name == m.GetName() }) {
			return m.GetName() + " has no data yet"
		}
	}
	if r := find(l.replicas(), func(r *record) bool { return r.Request != l.Request }); r != nil {
		return r.Name + " was cloned during the comparison; run the command again"
	}
	return ""
}

func (l *ledger) beginRequest(order *wire.VerificationOrder, now time.Time) {
	if order.GetRequest() == "" {
		return
	}
	for _, r := range l.Records {
		r.Request = l.Request
	}
	for _, r := range l.replicas() {
		if order.GetTable() != "" {
			name := tables.Name{Database: order.GetDatabase(), Table: order.GetTable()}
			r.begin(scope{Object: content.Key{Kind: content.KindTable, Name: name}}, requested, now)
			continue
		}
		for _, f := range r.Findings {
			r.begin(scope{Object: f.Object}, requested, now)
		}
		r.begin(scope{}, requested, now)
	}
}

func (l *ledger) cancelRequest() {
	for _, r := range l.Records {
		r.slowDown()
	}
}

// slowDown lets the requested scans continue in the background.
func (r *record) slowDown() {
	for _, s := range r.Scans {
		if s.Pace == requested {
			s.Pace = map[bool]pace{true: passing, false: watching}[s.scope == scope{}]
		}
	}
}

// abandon ends the part of a request that concerns a replica.
func (l *ledger) abandon(r *record, why string) {
	if slices.ContainsFunc(r.Scans, func(s *scan) bool { return s.Pace == requested }) {
		l.Incomplete = cmp.Or(l.Incomplete, r.Name+" was not compared completely: "+why)
		r.slowDown()
	}
}

// watch notes that a table with a generated column that depends on the session has changed. A long scan of it
// continues, and the newest rows are compared meanwhile.
func (l *ledger) watch(table content.Key, now time.Time) {
	whole, newest := scope{Object: table}, scope{Object: table, Newest: true}
	for _, r := range l.replicas() {
		switch s := r.scan(whole); {
		case r.finding(table) != nil:
		case s == nil:
			r.begin(whole, watching, now)
		case s.At.Steps > 0:
			if s.Again = true; r.scan(newest) == nil {
				r.begin(newest, watching, now)
			}
		}
	}
}

// task is the next step of some replicas, whose scans have the same scope and position.
type task struct {
	scan

	replicas []*record
}

// next chooses among the replicas that are available. Scopes take turns. Within one, the replica that is furthest
// behind goes first, so that one that was away joins the others again. wake is zero unless a scan waits for its budget.
func (l *ledger) next(available func(*record) bool, b budget, now time.Time) (t *task, wake time.Time) {
	var ready []*scan
	replicas := slices.DeleteFunc(l.replicas(), func(r *record) bool { return !available(r) })
	stepped := map[scope]time.Time{}
	for _, r := range replicas {
		for _, s := range r.Scans {
			if s.Stepped.After(stepped[s.scope]) {
				stepped[s.scope] = s.Stepped
			}
			if at := b[s.Pace]; !at.After(now) {
				ready = append(ready, s)
			} else if wake.IsZero() || at.Before(wake) {
				wake = at
			}
		}
	}
	if len(ready) == 0 {
		return nil, wake
	}
	t = &task{scan: *slices.MinFunc(ready, func(a, b *scan) int {
		return cmp.Or(cmp.Compare(a.Pace, b.Pace), stepped[a.scope].Compare(stepped[b.scope]), a.At.Object.Compare(b.At.Object))
	})}
	t.replicas = slices.DeleteFunc(replicas, func(r *record) bool {
		s := r.scan(t.scope)
		return s == nil || !s.At.equal(t.At)
	})
	return t, wake
}
