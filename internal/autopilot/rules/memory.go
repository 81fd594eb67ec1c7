// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

const (
	highMissRatio, highMissRate = 0.01, 100
	// keptFreePages is how many pages InnoDB keeps free in each instance of a full pool (innodb_lru_scan_depth).
	keptFreePages = 1024
	// fullFreeRatio is the share of a full pool that may be free beyond keptFreePages.
	fullFreeRatio   = 0.05
	unusedFreeRatio = 0.5
	// missGain is the most that disk reads per statement may be after an increase, relative to before.
	missGain = 0.75
	// killFactor is the increase after an out-of-memory kill, and killAge how long a kill counts.
	killFactor, killAge = 1.2, time.Hour
	// longTransaction is the age of a transaction that could hold up a resize of the buffer pool.
	longTransaction = 10 * time.Second
)

func isFull(s *signals.Sample) bool {
	return float64(s.PoolFreePages-keptFreePages*s.PoolInstances) <= fullFreeRatio*float64(s.PoolPages)
}

func missesOften(s *signals.Sample) bool {
	return isFull(s) && s.Statements > 0 && s.MissRatio() > highMissRatio && s.PerSecond(s.PoolMisses) > highMissRate
}

// growMemory looks at the busiest of the instances whose pool is too small.
func growMemory(v *view) *Action {
	if v.state.OnTrial > 0 {
		return restorePool(v)
	}
	var name string
	var sum signals.Sample
	for k := range v.Instances {
		if i := &v.Instances[k]; v.holds(i.Samples, 1, missesOften) {
			if own := v.before(i.Samples); own.Statements > sum.Statements {
				name, sum = i.Name, own
			}
		}
	}
	size := v.value(Memory)
	if name == "" || size == 0 {
		return nil
	}
	return &Action{
		Job: Memory, Reason: BufferPoolMisses, From: size, To: scale(size, growFactor, miB),
		Evidence: fmt.Sprintf("the buffer pool of %s (%s) was full and missed %.1f%% of reads, %.0f per second, for %s",
			name, Memory.Format(sum.PoolBytes), sum.MissRatio()*percentage, sum.PerSecond(sum.PoolMisses), v.policy.Window),
		Before: Measurement{Instance: name, Traffic: sum.PerSecond(sum.Statements), Cost: missesPerStatement(sum)},
	}
}

func missesPerStatement(s signals.Sample) float64 {
	return ratio(float64(s.PoolMisses), float64(s.Statements))
}

func shrinkMemory(v *view) *Action {
	unused := func(s *signals.Sample) bool { return s.FreeRatio() >= unusedFreeRatio }
	if !v.every(func(i *Instance) bool {
		return v.holds(i.Samples, 1, unused) && v.calm(Memory, i.Summaries, dayWindows, unused, missesOften)
	}) {
		return tryPool(v)
	}
	size := v.value(Memory)
	return &Action{
		Job: Memory, Reason: BufferPoolUnused, From: size, To: scale(size, shrinkFactor, miB),
		Evidence: fmt.Sprintf("half of every buffer pool was free for %s", v.windows(dayWindows)),
	}
}

// poolObstacle returns why more or less memory would not change the buffer pool at once, or "".
func poolObstacle(v *view) string {
	if v.policy.PoolFixed {
		return "spec.mysql sets innodb_buffer_pool_size"
	}
	for _, i := range v.Instances {
		if samples := v.recent(i.Samples, 1); len(samples) > 0 && samples[len(samples)-1].OldestTransaction > longTransaction {
			return fmt.Sprintf("a transaction on %s is older than %s, and would hold up the resize of the buffer pool", i.Name, longTransaction)
		}
	}
	return ""
}

func measureMemory(v *view, a *Action) outcome {
	sum := v.settled(v.samplesOf(a.Before.Instance))
	cost := missesPerStatement(sum)
	return outcome{
		measured: sum.Duration > 0,
		traffic:  sum.PerSecond(sum.Statements),
		helped:   cost <= missGain*a.Before.Cost,
		message:  fmt.Sprintf("disk reads per statement went from %.3f to %.3f", a.Before.Cost, cost),
		remedy:   "the queries read far more data than the pool holds, so look for missing indexes or set a much larger memory limit",
	}
}

// afterOutOfMemory returns the increase for a recent kill that no change of the memory has followed, or nil.
func afterOutOfMemory(v *view) *Action {
	handled := v.state.LastAction[Memory]
	switch a := v.state.Action; {
	case a == nil:
	case a.Reason == OutOfMemory && a.Phase != Verifying, a.Reason == BufferPoolMisses && a.Phase == Reverting:
		return nil
	case a.Reason == OutOfMemory:
		handled = a.Deadline.Add(-v.windows(verifyWindows))
	}
	killed := v.find(func(i *Instance) bool {
		return i.OutOfMemoryAt.After(handled) && v.now.Sub(i.OutOfMemoryAt) < killAge
	})
	size := v.value(Memory)
	if killed == nil || size == 0 {
		return nil
	}
	return &Action{
		Job: Memory, Reason: OutOfMemory, From: size, To: scale(size, killFactor, miB),
		Evidence: fmt.Sprintf("%s ran out of memory at %s", killed.Name, killed.OutOfMemoryAt.UTC().Format(time.RFC3339)),
	}
}
