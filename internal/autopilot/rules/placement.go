// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	slowDiskWindows = 2
	// commitGain is the most that the commit time may be after a switchover, relative to before.
	commitGain = 0.75
)

func isSlow(s *signals.Sample) bool { return s.SlowDisk }

// movePrimary returns a change without a target if the primary's disk is slow and no replica is better.
func movePrimary(v *view) *Action {
	primary := v.primary()
	if !v.holds(primary.Samples, slowDiskWindows, isSlow) {
		return nil
	}
	sum := signals.Merge(v.recent(primary.Samples, slowDiskWindows))
	a := &Action{
		Job: Placement, Reason: PrimaryDiskSlow, Source: primary.Name,
		Evidence: fmt.Sprintf("the disk of %s was slow for %s, and a commit spent %.1f ms on it",
			primary.Name, v.windows(slowDiskWindows), commitMilliseconds(sum)),
		Before: Measurement{Instance: primary.Name, Traffic: sum.PerSecond(sum.Commits), Cost: commitMilliseconds(sum)},
	}
	if target := v.find(func(i *Instance) bool { return canTakeOver(v, i, primary) }); target != nil {
		a.Target = target.Name
	} else if v.every(func(i *Instance) bool { return v.holds(i.Samples, 1, isSlow) }) {
		a.Reason = AllDisksSlow
	}
	return a
}

func canTakeOver(v *view, i, primary *Instance) bool {
	return i.InSync && i.ServesReads && i.Node != primary.Node && !v.before(i.Samples).SlowDisk &&
		v.holds(i.Samples, slowDiskWindows, func(s *signals.Sample) bool { return !s.SlowDisk })
}

func commitMilliseconds(s signals.Sample) float64 {
	return ratio(s.CommitSeconds, float64(s.Commits)) * milli
}

func measurePlacement(v *view, a *Action) outcome {
	sum := v.settled(v.samplesOf(a.Target))
	cost := commitMilliseconds(sum)
	return outcome{
		measured: sum.Commits > 0 && a.Before.Cost > 0,
		traffic:  sum.PerSecond(sum.Commits),
		helped:   cost <= commitGain*a.Before.Cost,
		message:  fmt.Sprintf("the time of a commit on the disk went from %.1f ms to %.1f ms", a.Before.Cost, cost),
		remedy:   "check the storage of both nodes, or move to a faster StorageClass",
	}
}
