// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

var (
	idle       = demand{cores: 0.1, reads: 0.1, data: 100 * mi, redo: 10 * mi}
	busyCPU    = demand{cores: 1.1, data: 100 * mi}
	manyReads  = demand{cores: 0.1, reads: 1.8, data: 100 * mi}
	largeData  = demand{cores: 0.5, data: 800 * mi}
	manyWrites = demand{cores: 0.1, data: 100 * mi, redo: 220 * mi}
)

func (w *world) expect(t *testing.T, history ...string) {
	t.Helper()
	if diff := cmp.Diff(history, w.summary()); diff != "" {
		t.Fatalf("history (-want +got):\n%s", diff)
	}
}

func (w *world) expectRecommendation(t *testing.T, reason rules.Reason, text string) rules.Recommendation {
	t.Helper()
	if list := w.last.Recommendations; len(list) != 1 || list[0].Reason != reason || !strings.Contains(list[0].Message, text) {
		t.Fatalf("recommendations %+v, want only %s with %q", list, reason, text)
	}
	return w.last.Recommendations[0]
}

func TestJobsGrowAndReturnToTheSpec(t *testing.T) {
	for name, test := range map[string]struct {
		load    demand
		history []string
	}{
		"read replicas": {manyReads, []string{"HighReadLoad 0 1 Kept", "LowReadLoad 1 0 Kept"}},
		"CPU":           {busyCPU, []string{"HighCPUUse 1000m 1500m Kept", "LowCPUUse 1500m 1125m Kept", "LowCPUUse 1125m 1000m Kept"}},
		"memory": {largeData, []string{
			"BufferPoolMisses 1024Mi 1536Mi Kept", "BufferPoolUnused 1536Mi 1152Mi Kept", "BufferPoolUnused 1152Mi 1024Mi Kept",
		}},
		"redo log": {manyWrites, []string{"RedoLogFull 256Mi 512Mi Kept", "RedoLogUnused 512Mi 256Mi Kept"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			w.run(20, test.load)
			w.expect(t, test.history[0])
			w.run(600, idle)
			w.expect(t, test.history...)
			if len(w.state.Applied) > 0 || len(w.last.Recommendations) > 0 {
				t.Errorf("at rest: %+v", w.last)
			}
		})
	}
}

func TestIncreaseThatDoesNotHelpIsRevertedAndRecommended(t *testing.T) {
	for name, test := range map[string]struct {
		load            demand
		prepare         func(*world)
		history, remedy string
	}{
		"clients never reconnect": {manyReads, func(w *world) {
			w.adjust = func(c *rules.Cluster) {
				if added := &c.Instances[len(c.Instances)-1]; added.Newest {
					added.Samples = changed(added.Samples, func(s *signals.Sample) { s.Statements = 0 })
				}
			}
		}, "HighReadLoad 0 1 Reverted", "connection lifetime"},
		"more CPU adds no throughput": {demand{cores: 9}, func(w *world) {
			w.edit = func(s *signals.Sample) bool { s.Statements = 1000; return true }
		}, "HighCPUUse 1000m 1500m Reverted", "costly queries"},
		"the data is far larger": {demand{cores: 0.5, data: 100_000 * mi}, func(*world) {}, "BufferPoolMisses 1024Mi 1536Mi Reverted", "indexes"},
		"flushing stays": {manyWrites, func(w *world) {
			w.edit = func(s *signals.Sample) bool { s.PagesFlushed = 100; return true }
		}, "RedoLogFull 256Mi 512Mi Reverted", "faster volumes"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			test.prepare(w)
			w.run(280, test.load)
			w.expect(t, test.history)
			w.expectRecommendation(t, rules.ChangeReverted, test.remedy)
			if len(w.state.Applied) > 0 {
				t.Errorf("applied: %v", w.state.Applied)
			}
			w.run(25, test.load)
			w.expect(t, test.history, test.history)
		})
	}
}

func TestVerificationIsInconclusiveAndKeepsTheChange(t *testing.T) {
	for message, disturb := range map[string]func(*world){
		"the traffic fell":    func(w *world) { w.run(3, idle) },
		"too few samples":     func(w *world) { w.edit = func(*signals.Sample) bool { return false }; w.run(3, busyCPU) },
		"the primary changed": func(w *world) { w.cluster.PrimarySince = w.now; w.run(3, busyCPU) },
		"the mode changed":    func(w *world) { w.policy.Auto = false; w.run(50, idle) },
	} {
		t.Run(message, func(t *testing.T) {
			w := newWorld()
			w.run(2, busyCPU)
			disturb(w)
			w.expect(t, "HighCPUUse 1000m 1500m Inconclusive")
			if got := w.history[0].Message; !strings.Contains(got, message) || w.value(rules.CPU) != 1500 {
				t.Errorf("message %q, CPU %d", got, w.value(rules.CPU))
			}
		})
	}
}

func TestChangeThatCannotBeAppliedIsReverted(t *testing.T) {
	for message, progress := range map[string]rules.Progress{"quota": {Obstacle: "quota"}, "timed out: slow": {Pending: "slow"}} {
		w := newWorld()
		w.cluster.Action = progress
		for !w.last.Reverting {
			w.run(1, busyCPU)
		}
		w.cluster.Action = rules.Progress{}
		w.run(1, busyCPU)
		w.expect(t, "HighCPUUse 1000m 1500m Reverted")
		w.expectRecommendation(t, rules.ChangeReverted, message)
	}
}

func TestReductionIsUndoneAtOnceAndGrowthDoesNotWait(t *testing.T) {
	w := newWorld()
	w.state.Applied = map[rules.Job]int64{rules.CPU: 2000}
	for !w.last.Started {
		w.run(1, idle)
	}
	w.run(1, demand{cores: 3})
	if w.value(rules.CPU) != 2000 {
		t.Fatalf("CPU is %d one window after the load returned", w.value(rules.CPU))
	}
	w.run(6, demand{cores: 3})
	w.expect(t, "LowCPUUse 2000m 1500m Reverted", "HighCPUUse 2000m 3000m Kept")
}

func TestRecurringBurstPreventsReduction(t *testing.T) {
	w := newWorld()
	w.state.Applied = map[rules.Job]int64{rules.CPU: 2000}
	for range 20 {
		w.run(1, demand{cores: 1.5})
		w.run(8, idle)
	}
	w.expect(t)
}

func TestModesAndBounds(t *testing.T) {
	t.Run("Recommend", func(t *testing.T) {
		w := newWorld()
		w.policy.Auto = false
		w.run(10, busyCPU)
		w.expect(t)
		if r := w.expectRecommendation(t, rules.HighCPUUse, "from 1000m to 1500m"); r.To != 1500 || r.RaiseBound || len(w.state.Applied) > 0 {
			t.Errorf("%+v, applied %v", r, w.state.Applied)
		}
		n := 0
		w.step(func() demand { n++; return demand{cores: float64(n % 2)} })
		w.expectRecommendation(t, rules.HighCPUUse, "") // half of the samples keep it
		w.run(1, idle)
		if len(w.last.Recommendations) > 0 {
			t.Errorf("at rest: %+v", w.last.Recommendations)
		}
	})
	t.Run("Off", func(t *testing.T) {
		w := newWorld()
		w.policy.Auto, w.policy.Off = false, true
		if w.run(10, busyCPU); len(w.last.Recommendations)+len(w.history) > 0 {
			t.Errorf("%+v", w.last)
		}
	})
	t.Run("at the maximum", func(t *testing.T) {
		w := newWorld()
		w.bound(rules.CPU, func(b *rules.Bounds) { b.Max = 1200 })
		w.run(20, demand{cores: 3})
		w.expect(t, "HighCPUUse 1000m 1200m Kept")
		r := w.expectRecommendation(t, rules.HighCPUUse, "spec.autopilot.resources.max")
		if !r.RaiseBound || r.To != 1800 || !slices.Equal(w.last.AtBound, []rules.Job{rules.CPU}) {
			t.Errorf("%+v, at bound %v", r, w.last.AtBound)
		}
	})
	t.Run("the block is removed", func(t *testing.T) {
		w := newWorld()
		w.run(2, busyCPU)
		w.bound(rules.CPU, func(b *rules.Bounds) { b.Permitted = false })
		w.run(1, busyCPU)
		w.expect(t, "HighCPUUse 1000m 1500m Inconclusive")
		if len(w.state.Applied)+len(w.state.CooldownUntil) > 0 {
			t.Errorf("%+v", w.state)
		}
	})
}

func TestActionWaits(t *testing.T) {
	for name, test := range map[string]struct {
		load    demand
		prepare func(*world)
	}{
		"for a long transaction": {largeData, func(w *world) {
			w.edit = func(s *signals.Sample) bool { s.OldestTransaction = time.Minute; return true }
		}},
		"while the user sets the pool": {largeData, func(w *world) { w.policy.PoolFixed = true }},
		"for the pods":                 {busyCPU, func(w *world) { w.cluster.Pods.Pending = "resizing" }},
		"for samples":                  {busyCPU, func(w *world) { w.edit = func(s *signals.Sample) bool { return s.Time.Second() == 0 } }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld()
			test.prepare(w)
			w.run(10, test.load)
			w.expect(t)
		})
	}
}

func TestRedoLogDoesNotFillAVolume(t *testing.T) {
	w := newWorld()
	w.adjust = func(c *rules.Cluster) { c.Instances[2].SpareBytes = mi }
	w.run(10, manyWrites)
	w.expect(t)
	w.expectRecommendation(t, rules.RedoLogFull, "spec.storage.size")
}

func TestPodWithoutTheAppliedValuesIsReportedUntilItHasThem(t *testing.T) {
	w := newWorld()
	for _, w.cluster.Pods = range []rules.Progress{{Obstacle: "infeasible"}, {Pending: "trying again"}} {
		w.run(1, idle)
		w.expectRecommendation(t, rules.NotApplied, "")
	}
	w.cluster.Pods = rules.Progress{}
	if w.run(1, idle); len(w.last.Recommendations) > 0 {
		t.Errorf("%+v", w.last.Recommendations)
	}
}

func TestOutOfMemoryAddsHeadroomOncePerKill(t *testing.T) {
	w := newWorld()
	w.run(2, busyCPU)
	killed := w.now
	w.cluster.Busy, w.adjust = "not Ready", func(c *rules.Cluster) { c.Instances[1].OutOfMemoryAt = killed }
	pool := w.sizes().pool
	w.run(10, busyCPU)
	w.expect(t, "HighCPUUse 1000m 1500m Inconclusive", "OutOfMemory 1024Mi 1228Mi Kept")
	killed = w.now
	w.cluster.Busy = ""
	w.run(400, demand{cores: 0.7})
	if w.value(rules.Memory) != 1473*mi || w.sizes().pool != pool {
		t.Errorf("memory %dMi, pool %dMi (was %dMi): %q", w.value(rules.Memory)/mi, w.sizes().pool/mi, pool/mi, w.summary())
	}
}

func TestLargerPoolIsRevertedAfterOutOfMemoryAtTheMaximum(t *testing.T) {
	w := newWorld()
	w.bound(rules.Memory, func(b *rules.Bounds) { b.Max = 1536 * mi })
	w.run(2, largeData)
	killed := w.now
	w.adjust = func(c *rules.Cluster) { c.Instances[1].OutOfMemoryAt = killed }
	w.run(8, largeData)
	w.expect(t, "BufferPoolMisses 1024Mi 1536Mi Reverted")
	w.expectRecommendation(t, rules.ChangeReverted, "db-1 ran out of memory")
}

func TestPlacement(t *testing.T) {
	// start makes the disks of some instances slow, and moves the primary role as the action asks.
	start := func(slow ...string) *world {
		w, primary := newWorld(), "db-0"
		w.adjust = func(c *rules.Cluster) {
			if a := w.state.Action; a != nil {
				primary = a.Target
			}
			for n := range c.Instances {
				i := &c.Instances[n]
				i.Primary = i.Name == primary
				i.ServesReads = !i.Primary
				if slices.Contains(slow, i.Name) {
					i.Samples = changed(i.Samples, func(s *signals.Sample) { s.SlowDisk, s.CommitSeconds = true, 500 })
				}
			}
		}
		return w
	}
	w := start("db-0", "db-1")
	w.run(100, idle)
	w.expect(t, "PrimaryDiskSlow db-0 db-2 Kept")

	w = start("db-0", "db-1", "db-2")
	w.run(10, idle)
	w.expect(t)
	w.expectRecommendation(t, rules.AllDisksSlow, "StorageClass")

	w = start("db-0")
	w.cluster.Action.Obstacle = "refused"
	w.run(10, idle)
	w.expect(t, "PrimaryDiskSlow db-0 db-1 Failed")
	w.expectRecommendation(t, rules.ChangeFailed, "refused")
}

func TestValuesSurviveFormatting(t *testing.T) {
	for _, job := range rules.Jobs() {
		for _, value := range []int64{0, 1, 1500, mi, 1_000_000_000, 1536 * mi} {
			if got := rules.ParseValue(job.Format(value)); got != value {
				t.Errorf("%s: %d became %d", job, value, got)
			}
		}
	}
}
