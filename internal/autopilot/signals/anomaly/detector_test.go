// SPDX-License-Identifier: Apache-2.0

package anomaly

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"strconv"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// series feeds a detector with one statement.
type series struct {
	Detector

	window time.Duration
	now    time.Time
	random *rand.Rand
	// rate is the executions per second, and examined the rows that each examines to return one.
	rate     float64
	examined int64
}

func newSeries(window time.Duration, seed uint64) *series {
	return &series{window: window, now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), random: rand.New(rand.NewPCG(seed, 0)), rate: 20, examined: 1}
}

func (s *series) report() (r signals.Report) {
	s.Report(&r, s.window)
	return r
}

// run adds samples with up to 30% noise, of which every twentieth is missing. It returns for how long the statement was
// abnormal, and how often that changed.
func (s *series) run(length time.Duration, latency float64) (abnormal time.Duration, changes int) {
	interval := s.window / signals.SamplesPerWindow
	was := len(s.report().Anomalies) > 0
	for range length / interval {
		if s.now = s.now.Add(interval); s.random.IntN(20) > 0 {
			calls := int64(s.rate * interval.Seconds())
			s.Observe(signals.Sample{Time: s.now, Duration: interval}, []Usage{{
				Query: signals.Query{Digest: "d"}, Calls: calls, Rows: calls, RowsExamined: calls * s.examined,
				Seconds: float64(calls) * latency * (0.7 + 0.6*s.random.Float64()),
			}}, s.window)
		}
		is := len(s.report().Anomalies) > 0
		if is {
			abnormal += interval
		}
		if is != was {
			was, changes = is, changes+1
		}
	}
	return abnormal, changes
}

func TestRegressionIsReportedOnceAndClears(t *testing.T) {
	for seed := range uint64(200) {
		s := newSeries(time.Minute, seed)
		if s.run(5*s.window, 0.002); s.report().Learned {
			t.Fatal("learned before six windows")
		}
		_, steady := s.run(5*s.window, 0.002)
		_, early := s.run(s.window*3/2, 0.02)
		_, reported := s.run(s.window, 0.02)
		_, later := s.run(20*s.window, 0.02)
		r := s.report()
		_, cleared := s.run(2*s.window, 0.002)
		if steady+early+later != 0 || reported != 1 || cleared != 1 {
			t.Fatalf("seed %d: changes by phase: %v", seed, []int{steady, early, reported, later, cleared})
		}
		if a := r.Anomalies[0]; !r.Learned || a.Baseline < 2*time.Millisecond || a.Baseline > 3*time.Millisecond || math.Abs(a.ExcessLoad-0.33) > 0.12 {
			t.Fatalf("seed %d: got %+v", seed, r)
		}
	}
}

func TestHarmlessChangesAreNotReported(t *testing.T) {
	for name, play := range map[string]func(*series) (time.Duration, int){
		"twice as slow":          func(s *series) (time.Duration, int) { return s.run(time.Hour, 0.04) },
		"ten times the traffic":  func(s *series) (time.Duration, int) { s.rate *= 10; return s.run(time.Hour, 0.02) },
		"slow but without load":  func(s *series) (time.Duration, int) { s.rate = 0.2; return s.run(time.Hour, 0.2) },
		"no longer runs":         func(s *series) (time.Duration, int) { s.rate = 0; return s.run(time.Hour, 1) },
		"a spike for one window": func(s *series) (time.Duration, int) { s.run(s.window, 5); return s.run(time.Hour, 0.02) },
	} {
		for seed := range uint64(20) {
			s := newSeries(time.Minute, seed)
			s.run(time.Hour, 0.02)
			if abnormal, _ := play(s); abnormal > 0 {
				t.Errorf("%s, seed %d: abnormal for %s", name, seed, abnormal)
			}
		}
	}
}

func TestBaselineNeedsAHundredExecutions(t *testing.T) {
	s := newSeries(time.Minute, 1)
	s.rate = 0.17 // one in each sample
	s.run(7*s.window, 0.01)
	if abnormal, _ := s.run(time.Hour, 5); abnormal > 0 {
		t.Errorf("abnormal for %s", abnormal)
	}
}

func TestLastingChangeIsLearnedAfterADay(t *testing.T) {
	s := newSeries(signals.DefaultWindow, 1)
	s.run(2*day, 0.002)
	if abnormal, changes := s.run(3*day, 0.02); abnormal < day || abnormal > day+8*time.Hour || changes != 2 {
		t.Errorf("abnormal for %s, with %d changes", abnormal, changes)
	}
}

func TestDailyPeakIsLearnedAndExpires(t *testing.T) {
	s := newSeries(20*time.Minute, 1)
	peak := func() time.Duration {
		s.run(21*time.Hour, 0.002)
		abnormal, _ := s.run(3*time.Hour, 0.02)
		return abnormal
	}
	if first, _, _, fourth := peak(), peak(), peak(), peak(); first == 0 || fourth > 0 {
		t.Errorf("the first peak was abnormal for %s, and the fourth for %s", first, fourth)
	}
	if s.run(8*day, 0.002); peak() == 0 {
		t.Error("peaks from more than a week ago still count")
	}
	if b := s.Statements["d/"].Baseline; len(b.Days) > 8 || len(b.Held) > 25 {
		t.Errorf("%d days and %d hours are kept", len(b.Days), len(b.Held))
	}
}

func TestBaselineSurvivesEncoding(t *testing.T) {
	s := newSeries(time.Minute, 1)
	s.run(time.Hour, 0.002)
	data, err := json.Marshal(&s.Detector)
	if err != nil {
		t.Fatal(err)
	}
	s.Detector = Detector{}
	if err := json.Unmarshal(data, &s.Detector); err != nil {
		t.Fatal(err)
	}
	if abnormal, _ := s.run(3*s.window, 0.02); abnormal == 0 {
		t.Error("the regression was not reported")
	}
}

func TestCostlyQueryIsReportedUntilItIsFixed(t *testing.T) {
	s := newSeries(time.Minute, 1)
	for _, step := range []struct {
		rate, latency float64
		examined      int64
		want          int
	}{{20, 0.01, 1000, 0}, {0, 0, 0, 0}, {0.2, 0.01, 5000, 0}, {20, 0.01, 5000, 1}, {0, 0, 0, 1}, {20, 0.01, 900, 1}, {20, 0.01, 3, 0}} {
		s.rate, s.examined = step.rate, step.examined
		if s.run(3*s.window, step.latency); len(s.report().Costly) != step.want {
			t.Errorf("%+v: got %+v", step, s.report().Costly)
		}
	}
}

func TestOnlyTheCostliestStatementsAreKept(t *testing.T) {
	s := newSeries(time.Minute, 1)
	s.run(time.Hour, 0.002)
	var usage []Usage
	for i := range 2000 {
		usage = append(usage, Usage{Query: signals.Query{Digest: strconv.Itoa(i)}, Calls: 1, Seconds: 0.5})
	}
	s.Observe(signals.Sample{Time: s.now}, usage, s.window)
	if len(s.Statements) != maxStatements || s.Statements["d/"] == nil {
		t.Errorf("%d statements are kept, and the costliest is %v", len(s.Statements), s.Statements["d/"])
	}
}
