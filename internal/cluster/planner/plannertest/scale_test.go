// SPDX-License-Identifier: Apache-2.0

package plannertest_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

// TestSimulationWithScaling adds changes of spec.replicas to the scenarios of TestSimulation.
func TestSimulationWithScaling(t *testing.T) {
	var counts plannertest.Counts
	failed := 0
	for n := range *seeds {
		r := plannertest.Play(plannertest.Draw(*seed+n).WithScaling(), plannertest.Options{})
		if counts = counts.Plus(r.Counts); r.Err == nil {
			continue
		}
		if t.Errorf("seed %d: %v", r.Scenario.Seed, r.Err); failed < maxMinimised {
			r = plannertest.Minimise(r, plannertest.Options{})
			t.Errorf("minimized, with seed %d:\n%s\n%v\n", r.Scenario.Seed, strings.Join(r.Trace, "\n"), r.Err)
		}
		if failed++; failed == maxListed {
			break
		}
	}
	t.Logf("%s; %d PVCs deleted, %d retained, %d reversals", counts, counts.DeletedVolumes, counts.RetainedVolumes, counts.Reversals)
	if *seeds >= 200 && slices.Contains([]int{counts.DeletedVolumes, counts.Reversals, counts.Switchovers, counts.Failovers}, 0) {
		t.Errorf("something never happened: %+v", counts)
	}
}

func TestScaleInNeedsOneSwitchoverAndNoFailover(t *testing.T) {
	for seed := range uint64(24) {
		s := plannertest.Draw(seed)
		s.Fresh, s.Operators, s.Spec.Replicas, s.Spec.MinInSync = false, 1, 5, 2
		remaining := 1 + int(seed%3)
		s.Faults = []plannertest.Fault{
			{Kind: "promote", A: 3 + int(seed%2)},
			{Kind: "scale", B: remaining - 1, At: 20 * time.Second, For: 30 * time.Second},
		}
		r := plannertest.Play(s, plannertest.Options{Trace: true})
		const requested = 1
		if got := r.Counts; r.Err != nil || got.Switchovers != requested+1 || got.Failovers != 0 || got.DeletedVolumes != 5-remaining {
			t.Fatalf("seed %d: %v, %+v\n%s", seed, r.Err, got, strings.Join(r.Trace, "\n"))
		}
	}
}
