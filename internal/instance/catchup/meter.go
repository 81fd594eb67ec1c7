// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// assumedRate is the number of transactions per second that an applier is credited with until it has been seen working
	// through a backlog. The rate of an applier that keeps up is only that of the writers.
	assumedRate = 1000
	// The rate is measured over as many transactions as are left, but over at least shortWindow and at most longWindow.
	shortWindow, longWindow = time.Second, 5 * time.Second
)

// Reading is the state of an applier at one time.
type Reading struct {
	At time.Time
	// Executed and Backlog count the transactions that are applied, and those that are only received.
	Executed, Backlog int64
	Applying          bool
}

// Meter turns a series of readings into estimates. The zero value is ready to use.
type Meter struct {
	// last is the reading at which the applier last made progress, or had no chance to.
	last Reading
	// steps is the recent progress of an applier that has had a backlog throughout, oldest first.
	steps []step
	// keptUpWith is the rate at which the applier last kept up.
	keptUpWith float64
	// usual is the latest rate of the steps without a long transaction, or 0.
	usual float64
}

type step struct {
	applied int64
	took    time.Duration
}

// Observe returns the estimate for a reading: the backlog at the recent rate, plus the time that the current
// transaction has taken so far. Nothing shows how much of one transaction is left, so it is assumed to be half done.
func (m *Meter) Observe(r Reading) *wire.CatchUp {
	m.record(r)
	if r.Backlog == 0 {
		return &wire.CatchUp{}
	}
	rate, stalled := m.rate(r.Backlog), r.At.Sub(m.last.At)
	return &wire.CatchUp{
		Milliseconds: (stalled + timeFor(r.Backlog, rate)).Milliseconds(), Rate: rate, ApplierStopped: !r.Applying,
		StalledMilliseconds: stalled.Milliseconds(), EarlierMilliseconds: timeFor(m.last.Backlog, m.usual).Milliseconds(),
	}
}

// timeFor returns 0 for an unknown rate.
func timeFor(transactions int64, rate float64) time.Duration {
	if rate == 0 {
		return 0
	}
	return time.Duration(float64(transactions) / rate * float64(time.Second))
}

func (m *Meter) record(r Reading) {
	s := step{applied: r.Executed - m.last.Executed, took: r.At.Sub(m.last.At)}
	switch {
	case m.last.At.IsZero() || s.applied < 0:
		*m = Meter{last: r}
	case s.took <= 0:
	case s.applied >= m.last.Backlog:
		*m = Meter{last: r, keptUpWith: s.rate()}
	case !r.Applying || !m.last.Applying: // the time in which an applier is stopped says nothing about its speed
		m.last = r
	case s.applied > 0:
		// A long transaction that has ended would distort the rate of those that follow for its whole duration.
		m.steps = slices.DeleteFunc(m.steps, func(old step) bool { return old.took > longWindow })
		m.steps = append(m.steps, s)
		m.steps, m.last = m.newest(func(sum step) bool { return sum.took >= longWindow }), r
		if short := slices.DeleteFunc(slices.Clone(m.steps), func(s step) bool { return s.took >= wire.LongTransaction }); len(short) > 0 {
			m.usual = total(short).rate()
		}
	}
}

func (m *Meter) rate(backlog int64) float64 {
	if len(m.steps) == 0 {
		return max(assumedRate, m.keptUpWith)
	}
	return total(m.newest(func(sum step) bool { return sum.took >= shortWindow && sum.applied >= backlog })).rate()
}

// newest returns the fewest of the newest steps whose sum is enough, or all steps.
func (m *Meter) newest(enough func(sum step) bool) []step {
	var sum step
	for i, s := range slices.Backward(m.steps) {
		if sum = sum.plus(s); enough(sum) {
			return m.steps[i:]
		}
	}
	return m.steps
}

func total(steps []step) (sum step) {
	for _, s := range steps {
		sum = sum.plus(s)
	}
	return sum
}

func (s step) plus(o step) step { return step{s.applied + o.applied, s.took + o.took} }

func (s step) rate() float64 { return float64(s.applied) / s.took.Seconds() }
