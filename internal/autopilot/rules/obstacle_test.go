// SPDX-License-Identifier: Apache-2.0

package rules_test

import (
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/rules"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

func TestRecommendationStaysInAutoAndNamesTheObstacle(t *testing.T) {
	for obstacle, prepare := range map[string]func(*world){
		"a transaction on db-0": func(w *world) {
			w.edit = func(s *signals.Sample) bool { s.OldestTransaction = time.Minute; return true }
		},
		"a rolling update": func(w *world) { w.cluster.Busy = "a rolling update" },
		"a backup":         func(w *world) { w.cluster.Cloning = true },
		"cooldown":         func(w *world) { w.state.CooldownUntil = map[rules.Job]time.Time{rules.Memory: w.now.Add(time.Hour)} },
	} {
		w := newWorld()
		prepare(w)
		w.policy.Auto = false
		w.run(2, largeData)
		w.policy.Auto = true
		w.run(6, largeData)
		w.expect(t)
		w.expectRecommendation(t, rules.BufferPoolMisses, obstacle)
	}
}

func TestSleepingAndBlockedSessionsAddNoReplica(t *testing.T) {
	for _, waits := range []signals.Waits{{Other: 1}, {CPU: 1, Lock: 9}} {
		w := newWorld()
		w.edit = func(s *signals.Sample) bool { waits.Split(s); return true }
		if w.run(10, demand{cores: 0.1, reads: 4}); len(w.history)+len(w.last.Recommendations) > 0 {
			t.Errorf("%+v: %q, %+v", waits, w.summary(), w.last.Recommendations)
		}
	}
}

func TestCloneDoesNotHoldUpMoreCPU(t *testing.T) {
	w := newWorld()
	w.run(1, manyReads)
	w.cluster.Cloning, w.cluster.Action.Pending = true, "cloning"
	if w.run(2, demand{cores: 1.1, reads: 1.8}); w.value(rules.CPU) == 1000 || w.value(rules.ReadReplicas) != 1 {
		t.Errorf("applied: %v", w.state.Applied)
	}
}

func TestBusyReplicaGetsMoreCPU(t *testing.T) {
	w := newWorld()
	w.adjust = func(c *rules.Cluster) {
		c.Instances[0].Samples = changed(w.samples, func(s *signals.Sample) { s.CPUSeconds = 0 })
	}
	w.run(6, busyCPU)
	w.expect(t, "HighCPUUse 1000m 1500m Kept")
}

func TestRevertedJobIsAtItsBoundWhileTheSignalHolds(t *testing.T) {
	w := newWorld()
	if w.run(10, demand{cores: 0.5, data: 100_000 * mi}); !slices.Equal(w.last.AtBound, []rules.Job{rules.Memory}) {
		t.Errorf("at bound: %v", w.last.AtBound)
	}
	if w.run(2, idle); len(w.last.AtBound) > 0 {
		t.Errorf("at bound without load: %v", w.last.AtBound)
	}
}
