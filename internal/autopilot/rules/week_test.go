// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"errors"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/anomaly"
)

const (
	day        = 24 * time.Hour
	dayWindows = int(day / window)
)

// week is a generated load that begins on a Monday: working days, a nightly batch, a large working set on the first
// day, and a release on Friday that regresses a query.
type week struct{ time.Duration }

func (at week) between(from, to time.Duration) bool {
	return at.Duration%day > from && at.Duration%day <= to
}

func (at week) peak() bool      { return at.Duration/day%7 < 5 && at.between(9*time.Hour, 17*time.Hour) }
func (at week) batch() bool     { return at.between(2*time.Hour, 2*time.Hour+40*time.Minute) }
func (at week) regressed() bool { return at.Duration > 4*day+14*time.Hour }

func (at week) demand() demand {
	d := demand{cores: choose(at.peak(), 2.6, choose(at.batch(), 0.7, 0.2)), data: 400 * mi}
	if at.peak() && at.Duration < day {
		d.data = 800 * mi
	}
	return d
}

func (at week) usage() []anomaly.Usage {
	return []anomaly.Usage{
		{Query: signals.Query{Digest: "slowed by the batch"}, Calls: 3000, Seconds: choose(at.batch(), 30, 3)},
		{Query: signals.Query{Digest: "regressed"}, Calls: 3000, Seconds: choose(at.regressed(), 30, 3)},
	}
}

// filled is the edit for a pool that has never had free pages.
func filled(s *signals.Sample) bool {
	s.PoolFreePages = 1024
	return true
}

func TestSimulatedWeek(t *testing.T) {
	w, detector := newWorld(), &anomaly.Detector{}
	began, lastAlert := w.now, map[string]time.Duration{}
	w.edit = func(s *signals.Sample) bool {
		detector.Observe(*s, week{s.Time.Sub(began)}.usage(), window)
		return filled(s)
	}
	check := checker{curve: curve{turns: 100}, w: w, finished: map[rules.Job]rules.Record{}, turns: map[rules.Job]int{}}
	var most int64
	for range 14 * dayWindows { // the second week shows Monday morning, and a weekend that has been learned
		at, cores := week{w.now.Add(window).Sub(began)}, w.sizes().cores
		switch {
		case at.Duration > 3*day && at.demand().cores > 0.8*cores:
			t.Fatalf("after %s, %.1f cores serve a demand of %.1f: %q", at, cores, at.demand().cores, w.summary())
		case (at.Duration > 12*day || at.between(4*time.Hour, 8*time.Hour)) && cores > 1:
			t.Fatalf("after %s, the idle cluster has %.1f cores: %q", at, cores, w.summary())
		}
		if w.step(at.demand); w.last.Finished != nil {
			check.finished[w.last.Finished.Job] = *w.last.Finished
		}
		err := check.bounds()
		if w.last.Started {
			err = errors.Join(err, check.start(w.state.Action))
		}
		if err != nil {
			t.Fatal(err)
		}
		var report signals.Report
		detector.Report(&report, window)
		for _, a := range report.Anomalies {
			lastAlert[a.Digest] = at.Duration
		}
		if most = max(most, w.value(rules.Memory)); at.Duration == 7*day && (most <= 1024*mi || w.value(rules.Memory) != 1024*mi) {
			t.Errorf("the memory rose to %dMi and is %dMi after a week, want it back at the spec", most/mi, w.value(rules.Memory)/mi)
		}
	}
	if batch := lastAlert["slowed by the batch"]; batch == 0 || batch > 3*day || lastAlert["regressed"] < 5*day+14*time.Hour {
		t.Errorf("the last anomalies were at %v, want the batch only in the first three days, and the regression for a whole day", lastAlert)
	}
}

func TestFailedTrialRestoresThePoolAndKeepsTheLimit(t *testing.T) {
	w := newWorld()
	w.state.Applied, w.edit = map[rules.Job]int64{rules.Memory: 1536 * mi}, filled
	pool := w.sizes().pool
	if w.run(dayWindows+100, idle); w.sizes().pool >= pool || w.value(rules.Memory) != 1536*mi {
		t.Fatalf("no trial is running: %+v", w.state)
	}
	if w.run(1, largeData); w.sizes().pool != pool {
		t.Errorf("one window after disk reads rose, the pool has %dMi", w.sizes().pool/mi)
	}
	w.run(6*dayWindows, idle)
	w.expect(t, "BufferPoolTrial 1536Mi 1152Mi Kept", "BufferPoolRestored 1152Mi 1536Mi Kept")
}

func TestCPUGrowsToTheDemandInOneStep(t *testing.T) {
	w := newWorld()
	w.bound(rules.ReadReplicas, func(b *rules.Bounds) { b.Permitted = false })
	w.edit = func(s *signals.Sample) bool {
		s.WaitsKnown, s.StatementSeconds, s.LockSeconds = true, 12.1*tick.Seconds(), 10*tick.Seconds()
		return true
	}
	w.run(12, demand{cores: 2.1})
	w.expect(t, "HighCPUUse 1000m 3000m Kept")
}
