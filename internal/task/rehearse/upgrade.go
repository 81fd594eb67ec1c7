// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"context"
	"math"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	// upgradedLimit and upgradedBudget leave room for a slower node and a cold cache.
	upgradedLimit, upgradedBudget = 4 * baselineLimit, 4 * baselineBudget
	// A finding must repeat in confirmations further runs, or in all that begin within confirmationTime.
	confirmations, confirmationTime = 20, 10 * time.Second
)

// upgrade starts the new version on the copy, and compares the statements with their baseline.
func (j job) upgrade(ctx context.Context) (*task.RehearsalResult, error) {
	j.begin(task.StageUpgrading)
	w, err := j.load()
	if err != nil {
		return nil, err
	}
	s, err := j.start(ctx, j.Task.Rehearsal.After, w.Time)
	if err != nil {
		return nil, err
	}
	defer s.Kill()
	j.begin(task.StageComparing)
	sum, end := newTally(w), time.Now().Add(upgradedBudget)
	for _, t := range w.Trials {
		if t.Before == nil || time.Now().After(end) {
			continue
		}
		if err := s.compare(ctx, t, sum); err != nil {
			return nil, s.lost(t, "after the upgrade", err)
		}
		j.Report.Add(1)
	}
	return sum.result(int64(math.Ceil(s.startup.Seconds()))), nil
}

func (s *server) compare(ctx context.Context, t trial, sum *tally) error {
	first, err := s.observe(ctx, t)
	if err != nil {
		return err
	}
	if sum.count(t, first); t.judge(first) == "" {
		return nil
	}
	for n, end := 0, time.Now().Add(confirmationTime); n < confirmations && time.Now().Before(end); n++ {
		again, err := s.observe(ctx, t)
		if err != nil || !t.repeats(first, again) {
			return err
		}
		first.RowsRead = min(first.RowsRead, again.RowsRead)
	}
	name, err := s.errorName(ctx, first.Error)
	sum.findings = append(sum.findings, t.finding(first, name))
	return err
}

func (s *server) observe(ctx context.Context, t trial) (outcome, error) {
	o, err := s.run(ctx, t.Sample.Schema, s.modeOf(t), t.Sample.SQL, upgradedLimit)
	if err != nil {
		return o, err
	}
	return s.probe(ctx, t, o)
}
