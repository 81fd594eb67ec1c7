// SPDX-License-Identifier: Apache-2.0

package top

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/sampler"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

// History returns the stored summaries that overlap a period. It does not need mysqld.
func History(paths layout.Paths, from, to time.Time) ([]activity.Period, error) {
	summaries, err := sampler.StoredSummaries(paths)
	return periods(summaries, from, to), err
}

func periods(summaries []signals.Sample, from, to time.Time) (found []activity.Period) {
	for _, s := range summaries {
		p := activity.Period{Start: s.Time.Add(-s.Duration), End: s.Time, Primary: s.Primary, Rate: s.PerSecond(s.Statements)}
		if s.Duration <= 0 || !p.End.After(from) || !p.Start.Before(to) {
			continue
		}
		p.Load[activity.ClassUnknown] = s.Load()
		if seconds := s.Duration.Seconds(); s.WaitsKnown {
			p.Load = activity.Load{
				activity.ClassCPU: s.CPULoad(), activity.ClassIO: s.IOSeconds / seconds,
				activity.ClassLock: s.LockSeconds / seconds, activity.ClassOther: s.OtherSeconds / seconds,
			}
		}
		found = append(found, p)
	}
	return found
}
