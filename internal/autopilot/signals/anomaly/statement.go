// SPDX-License-Identifier: Apache-2.0

package anomaly

import (
	"math"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// A baseline is valid after learnWindows windows and minCalls executions.
	learnWindows = 6
	minCalls     = 100
	// A statement is abnormal if, for abnormalWindows windows, slowShare of its samples take slowFactor times the baseline
	// and the excess adds minExcess to the load.
	abnormalWindows = 2
	slowFactor      = 3
	slowShare       = 0.8
	minExcess       = 0.1
	// A statement is costly if it examines more than costlyRows rows per row and adds costlyLoad to the load.
	costlyRows = 1000
	costlyLoad = 0.02
	// costlyWindows is how long a costly statement is reported after it last ran. Without it, the advice on a periodic job
	// would come and go.
	costlyWindows = 288
	// minPoints is the number of samples that a statement must have run in. One slow execution proves nothing.
	minPoints = 3
	// hysteresis scales the thresholds for a finding that is already reported, so that it does not flap.
	hysteresis = 0.5
)

// point is one sample in which a statement ran.
type point struct {
	Usage

	time time.Time
	slow bool
}

// statement is what is known about one digest.
type statement struct {
	Query    signals.Query `json:"query"`
	Baseline baseline      `json:"baseline"`
	// First and Last are the first and the latest sample in which it ran.
	First time.Time `json:"first"`
	Last  time.Time `json:"last"`
	// Seconds is its total time up to Last, with a half-life of a day.
	Seconds float64 `json:"seconds"`

	// usual is the baseline in seconds, or 0 while it is not valid.
	usual    float64
	recent   []point
	anomaly  *signals.Anomaly
	costly   *signals.CostlyQuery
	costlyAt time.Time
}

// weight ranks the statements when there are too many.
func (s *statement) weight(now time.Time) float64 {
	return s.Seconds * math.Exp2(-max(now.Sub(s.Last), 0).Hours()/day.Hours())
}

func (s *statement) observe(u Usage, now time.Time, window time.Duration) {
	s.Baseline.age(now)
	usual, calls := s.Baseline.latency()
	if calls < minCalls || now.Sub(s.First) < learnWindows*window {
		usual = 0
	}
	latency := u.Seconds / float64(u.Calls)
	slow := usual > 0 && latency >= slowFactor*usual
	if slow {
		s.Baseline.hold(now, latency, u.Calls)
		usual = max(usual, s.Baseline.atThisTime(now))
		slow = latency >= slowFactor*usual
	} else {
		s.Baseline.Days.at(now.Truncate(day)).add(latency, u.Calls)
	}
	s.usual, s.Seconds, s.Last = usual, s.weight(now)+u.Seconds, now
	u.Query = signals.Query{} // each point would otherwise keep its own copy of the text
	s.recent = append(s.recent, point{Usage: u, time: now, slow: slow})
}

// evaluate updates the findings from the samples of the last two windows.
func (s *statement) evaluate(now time.Time, window time.Duration) {
	period := abnormalWindows * window
	s.recent = slices.DeleteFunc(s.recent, func(p point) bool { return now.Sub(p.time) >= period || p.time.After(now) })
	var sum Usage
	for _, p := range s.recent {
		sum.Calls += p.Calls
		sum.Seconds += p.Seconds
		sum.RowsExamined += p.RowsExamined
		sum.Rows += p.Rows
	}
	s.anomaly = s.findAnomaly(sum, period)
	if now.Sub(s.costlyAt) > costlyWindows*window {
		s.costly = nil
	}
	if len(s.recent) >= minPoints {
		s.updateCostly(sum, now, period)
	}
}

func (s *statement) findAnomaly(sum Usage, period time.Duration) *signals.Anomaly {
	slow := slices.DeleteFunc(slices.Clone(s.recent), func(p point) bool { return !p.slow })
	if s.usual == 0 || len(slow) == 0 {
		return nil
	}
	scale := hysteresis
	if s.anomaly == nil {
		scale = 1
		if len(slow) < minPoints || slow[len(slow)-1].time.Sub(slow[0].time).Seconds() < slowShare*period.Seconds() {
			return nil
		}
	}
	excess := (sum.Seconds - s.usual*float64(sum.Calls)) / period.Seconds()
	if float64(len(slow)) < scale*slowShare*float64(len(s.recent)) || excess < scale*minExcess {
		return nil
	}
	return &signals.Anomaly{
		Query: s.Query, Baseline: duration(s.usual), Latency: duration(sum.Seconds / float64(sum.Calls)), ExcessLoad: excess,
	}
}

func (s *statement) updateCostly(sum Usage, now time.Time, period time.Duration) {
	// An execution that returns nothing counts as one row.
	rows, load := sum.RowsExamined/max(sum.Rows, sum.Calls), sum.Seconds/period.Seconds()
	switch {
	case rows > costlyRows && load >= costlyLoad:
		s.costly, s.costlyAt = &signals.CostlyQuery{Query: s.Query, RowsExamined: rows, Load: load}, now
	case float64(rows) <= hysteresis*costlyRows:
		s.costly = nil
	}
}

func duration(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }
