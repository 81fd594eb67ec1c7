// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	// highRedo and lowRedo are checkpoint ages as shares of the capacity.
	highRedo, lowRedo = 0.6, 0.15
	// flushGain is the most that pages flushed per redo byte may be after an increase, relative to before.
	flushGain = 0.9
)

// growRedoLog ignores an old checkpoint without writes, which costs nothing.
func growRedoLog(v *view) *Action {
	primary, size := v.primary(), v.value(Tuning)
	high := func(s *signals.Sample) bool { return s.RedoRatio() > highRedo }
	if size == 0 || !v.holds(primary.Samples, 1, high) {
		return nil
	}
	sum := v.before(primary.Samples)
	if sum.RedoBytes == 0 {
		return nil
	}
	return &Action{
		Job: Tuning, Reason: RedoLogFull, From: size, To: 2 * max(size, sum.RedoCapacity),
		Evidence: fmt.Sprintf("the checkpoint age of %s exceeded %.0f%% of the redo log's capacity of %s for %s, and reached %.0f%%",
			primary.Name, highRedo*percentage, Tuning.Format(sum.RedoCapacity), v.policy.Window, sum.RedoRatio()*percentage),
		Before: Measurement{Instance: primary.Name, Traffic: sum.PerSecond(sum.RedoBytes), Cost: flushesPerMiB(sum)},
	}
}

func flushesPerMiB(s signals.Sample) float64 {
	return ratio(float64(s.PagesFlushed*miB), float64(s.RedoBytes))
}

// canGrowRedoLog reports whether the change enlarges the running redo log, and every volume has room for it.
func canGrowRedoLog(v *view, a *Action) bool {
	return a.To > v.before(v.primary().Samples).RedoCapacity && hasSpace(v, a)
}

func hasSpace(v *view, a *Action) bool {
	return v.every(func(i *Instance) bool { return i.SpareBytes >= a.To-a.From })
}

func shrinkRedoLog(v *view) *Action {
	primary, size := v.primary(), v.value(Tuning)
	to := size / 2 / miB * miB
	low := func(s *signals.Sample) bool { return float64(s.CheckpointAge) < lowRedo*float64(size) }
	high := func(s *signals.Sample) bool { return float64(s.CheckpointAge) > highRedo*float64(to) }
	if !v.holds(primary.Samples, 1, low) || !v.calm(Tuning, primary.Summaries, dayWindows, low, high) {
		return nil
	}
	return &Action{
		Job: Tuning, Reason: RedoLogUnused, From: size, To: to,
		Evidence: fmt.Sprintf("the checkpoint age of %s stayed below %.0f%% of the redo log's capacity for %s",
			primary.Name, lowRedo*percentage, v.windows(dayWindows)),
	}
}

func measureRedoLog(v *view, a *Action) outcome {
	sum := v.settled(v.samplesOf(a.Before.Instance))
	cost := flushesPerMiB(sum)
	return outcome{
		measured: sum.Duration > 0,
		traffic:  sum.PerSecond(sum.RedoBytes),
		helped:   cost <= flushGain*a.Before.Cost,
		message:  fmt.Sprintf("pages flushed per MiB of redo went from %.1f to %.1f", a.Before.Cost, cost),
		remedy:   "the redo log is not what limits writes, so consider faster volumes or more memory",
	}
}
