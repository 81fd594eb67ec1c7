// SPDX-License-Identifier: Apache-2.0

package plannertest_test

import (
	"flag"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

// make simulate sets these flags. Plain go test plays the first 200 seeds.
var (
	seeds = flag.Uint64("seeds", 200, "how many scenarios TestSimulation plays")
	seed  = flag.Uint64("seed", 0, "the first seed")
)

// maxMinimised is how many failing seeds are minimized and traced, and maxListed how many are listed. Many seeds
// usually fail for the same reason.
const (
	maxMinimised = 3
	maxListed    = 30
)

// TestSimulation plays random scenarios on all processors. Each depends only on its seed, so a failure can be
// replayed.
func TestSimulation(t *testing.T) {
	t.Run("writable", func(t *testing.T) { simulate(t, plannertest.Draw) })
	t.Run("following", func(t *testing.T) {
		simulate(t, func(n uint64) plannertest.Scenario { return plannertest.Draw(n).Following() })
	})
	t.Run("site", func(t *testing.T) {
		simulate(t, func(n uint64) plannertest.Scenario { return plannertest.Draw(n).Site() })
	})
}

func simulate(t *testing.T, draw func(uint64) plannertest.Scenario) {
	t.Helper()
	next, results := make(chan uint64), make(chan plannertest.Result)
	var players sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		players.Go(func() {
			for n := range next {
				results <- plannertest.Play(draw(n), plannertest.Options{})
			}
		})
	}
	go func() {
		for n := range *seeds {
			next <- *seed + n
		}
		close(next)
		players.Wait()
		close(results)
	}()
	counts, failed, slowest := collect(t, results)
	slices.SortFunc(failed, func(a, b plannertest.Result) int { return int(a.Scenario.Seed) - int(b.Scenario.Seed) })
	for n, r := range failed {
		if t.Errorf("seed %d: %v", r.Scenario.Seed, r.Err); n < maxMinimised {
			r = plannertest.Minimise(r, plannertest.Options{})
			t.Errorf("minimized, with seed %d:\n%s\n%v\n", r.Scenario.Seed, strings.Join(r.Trace, "\n"), r.Err)
		}
		if n == maxListed {
			break
		}
	}
	t.Logf("%d of %d scenarios failed; the slowest was healthy %s after its faults; %s", len(failed), *seeds, slowest, counts)
	// A simulation that exercises nothing proves nothing.
	if *seeds >= 200 && slices.Contains([]int{
		counts.Acknowledged, counts.Failovers, counts.Switchovers, counts.Rewinds, counts.Clones, counts.Refusals, counts.RefusedOrders,
	}, 0) {
		t.Errorf("something never happened: %s", counts)
	}
}

// collect sums the results and logs progress.
func collect(t *testing.T, results <-chan plannertest.Result) (counts plannertest.Counts, failed []plannertest.Result, slowest time.Duration) {
	t.Helper()
	began := time.Now() //nolint:forbidigo // only the progress depends on it
	every := max(1000, *seeds/20)
	played := uint64(0)
	for r := range results {
		counts = counts.Plus(r.Counts)
		slowest = max(slowest, r.Took)
		if r.Err != nil {
			failed = append(failed, r)
		}
		if played++; played%every == 0 {
			took := time.Since(began) //nolint:forbidigo // only the progress depends on it
			t.Logf("%d of %d scenarios, %.0f a second, %d failed", played, *seeds, float64(played)/took.Seconds(), len(failed))
		}
	}
	return counts, failed, slowest
}

// TestAcceptedLossMakesNoSecondPrimary makes the only member of the in-sync set unreachable, running or not, and has
// the user accept data loss.
func TestAcceptedLossMakesNoSecondPrimary(t *testing.T) {
	const alone = 8 * time.Second
	var counts plannertest.Counts
	for seed := range uint64(100) {
		s := plannertest.Draw(seed)
		s.Fresh, s.Spec.Replicas, s.Spec.Preferred = false, 2, true
		s.Faults = []plannertest.Fault{
			{Kind: "isolate", A: 1, For: alone},
			{Kind: []string{"isolate", "power off", "freeze"}[seed%3], At: alone + time.Millisecond, For: 30 * time.Second},
			{Kind: "accept loss", B: 1, At: alone},
		}
		r := plannertest.Play(s, plannertest.Options{Trace: true})
		if counts = counts.Plus(r.Counts); r.Err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, r.Err, strings.Join(r.Trace, "\n"))
		}
	}
	if counts.Losses == 0 {
		t.Errorf("no instance was promoted with data loss: %s", counts)
	}
	t.Log(counts)
}

func TestRareScenarios(t *testing.T) {
	for name, seed := range map[string]uint64{"lagging donors": 9334, "rebuilding donors": 26223, "paused reopening": 53677} {
		if r := plannertest.Play(plannertest.Draw(seed), plannertest.Options{}); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}

func TestRareSiteScenarios(t *testing.T) {
	for name, seed := range map[string]uint64{
		"aborted drain": 19065, "hidden primary": 24086, "restored status": 63843, "required errant replica": 78790,
	} {
		if r := plannertest.Play(plannertest.Draw(seed).Site(), plannertest.Options{}); r.Err != nil {
			t.Errorf("%s: %v", name, r.Err)
		}
	}
}
