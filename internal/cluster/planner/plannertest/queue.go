// SPDX-License-Identifier: Apache-2.0

package plannertest

import "time"

// event is an action at a virtual time.
type event struct {
	at  time.Duration
	seq int64
	do  func()
}

// queue is a heap of events. Simultaneous events run in the order in which they were scheduled, so that a run depends
// only on its seed.
type queue struct {
	events []event
	seq    int64
}

// alarm coalesces timers: it fires once, at the earliest requested time.
type alarm struct{ at time.Duration }

// set schedules the alarm with its owner's scheduling function.
func (a *alarm) set(now, after time.Duration, later func(time.Duration, func()), ring func()) {
	at := now + after
	if a.at > now && a.at <= at {
		return
	}
	a.at = at
	later(after, func() {
		if a.at == at {
			a.at = 0
			ring()
		}
	})
}

func (e event) before(o event) bool { return e.at < o.at || e.at == o.at && e.seq < o.seq }

func (q *queue) push(at time.Duration, do func()) {
	q.seq++
	q.events = append(q.events, event{at, q.seq, do})
	for n := len(q.events) - 1; n > 0; {
		parent := (n - 1) / 2
		if !q.events[n].before(q.events[parent]) {
			return
		}
		q.events[n], q.events[parent] = q.events[parent], q.events[n]
		n = parent
	}
}

func (q *queue) pop() event {
	first, last := q.events[0], len(q.events)-1
	q.events[0] = q.events[last]
	q.events[last] = event{}
	q.events = q.events[:last]
	for n := 0; ; {
		child := 2*n + 1
		if child >= last {
			return first
		}
		if child+1 < last && q.events[child+1].before(q.events[child]) {
			child++
		}
		if !q.events[child].before(q.events[n]) {
			return first
		}
		q.events[n], q.events[child] = q.events[child], q.events[n]
		n = child
	}
}
