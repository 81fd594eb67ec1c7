// SPDX-License-Identifier: Apache-2.0

package rules

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

// InnoDB never frees the pages of a full pool, so only a trial shows whether a smaller one would do.

// retrialWindows is how long after a failed trial the next one begins. Each failure slows the clients for a while.
const retrialWindows = 7 * dayWindows

// readsFromDisk has half the thresholds of missesOften, so that a pool that passes its trial has a margin.
func readsFromDisk(s *signals.Sample) bool {
	return isFull(s) && s.MissRatio() > highMissRatio/2 && s.PerSecond(s.PoolMisses) > highMissRate/2
}

// tryPool shrinks the pool after a whole day with few disk reads, and the container after another.
func tryPool(v *view) *Action {
	last, since := v.state.Last[Memory], v.now.Sub(v.state.LastAction[Memory])
	failed := last.Reason == PoolRestored || last.Result == Reverted
	fits := func(s *signals.Sample) bool { return !readsFromDisk(s) }
	if since < v.windows(dayWindows) || failed && since < v.windows(retrialWindows) ||
		!v.every(func(i *Instance) bool { return v.calm(Memory, i.Summaries, dayWindows, fits, readsFromDisk) }) {
		return nil
	}
	size := v.value(Memory)
	a := &Action{
		Job: Memory, Reason: PoolTrial, From: size, To: scale(size, shrinkFactor, miB),
		Evidence: fmt.Sprintf("every buffer pool had few disk reads for %s; the limit stays for as long again", v.windows(dayWindows)),
	}
	if v.state.OnTrial > 0 {
		a.Reason, a.To = BufferPoolUnused, size-v.state.OnTrial
		a.Evidence = fmt.Sprintf("the smaller buffer pool had few disk reads for %s", v.windows(dayWindows))
	}
	return a
}

// restorePool ends a trial in which disk reads have risen.
func restorePool(v *view) *Action {
	i := v.find(func(i *Instance) bool { return v.holds(i.Samples, 1, readsFromDisk) })
	if i == nil {
		return nil
	}
	size := v.value(Memory)
	return &Action{
		Job: Memory, Reason: PoolRestored, From: size - v.state.OnTrial, To: size,
		Evidence: fmt.Sprintf("the smaller buffer pool of %s missed %.1f%% of reads", i.Name, v.before(i.Samples).MissRatio()*percentage),
	}
}

// assign gives an action's job a value. A trial changes only the pool, and any other change of the memory ends it.
func (v *view) assign(a *Action, value int64) {
	if a.Reason == PoolTrial || a.Reason == PoolRestored {
		v.state.OnTrial = max(v.value(Memory)-value, 0)
		return
	}
	if v.state.set(v.policy, a.Job, value); a.Job == Memory {
		v.state.OnTrial = 0
	}
}

// assigned returns the value that assign has stored.
func (v *view) assigned(job Job) int64 {
	if job == Memory {
		return v.value(job) - v.state.OnTrial
	}
	return v.value(job)
}
