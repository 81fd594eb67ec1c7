// SPDX-License-Identifier: Apache-2.0

package lifecycletest

import (
	"flag"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

// make simulate-lifecycle sets these flags.
var (
	seeds = flag.Uint64("seeds", 100, "how many scenarios TestSimulation plays")
	seed  = flag.Uint64("seed", 0, "the first seed")
)

const (
	// maxTraced is how many failing seeds are traced, and maxListed how many are listed.
	maxTraced = 2
	maxListed = 40
	// coveringSeeds is enough for every action to meet every operation.
	coveringSeeds = 20000
)

// TestSimulation plays random scenarios on all processors. Each depends only on its seed.
func TestSimulation(t *testing.T) {
	var mu sync.Mutex
	failures, overlaps := map[uint64]error{}, map[overlap]int{}
	var players sync.WaitGroup
	workers := uint64(runtime.GOMAXPROCS(0))
	for worker := range workers {
		players.Go(func() {
			for n := *seed + worker; n < *seed+*seeds; n += workers {
				var seen []overlap
				w := newWorld(n, "")
				play(w, func(o overlap) { seen = append(seen, o) })
				mu.Lock()
				for _, o := range seen {
					overlaps[o]++
				}
				if w.err != nil {
					failures[n] = w.err
				}
				mu.Unlock()
			}
		})
	}
	players.Wait()
	for n, failed := range slices.Sorted(maps.Keys(failures))[:min(len(failures), maxListed)] {
		if t.Errorf("seed %d: %v", failed, failures[failed]); n < maxTraced {
			w := newWorld(failed, "")
			w.trace = []string{}
			play(w, func(overlap) {})
			t.Log("\n" + strings.Join(w.trace, "\n"))
		}
	}
	t.Logf("%d of %d scenarios failed; %d different actions met different operations", len(failures), *seeds, len(overlaps))
	// The model has every operation but the deletion of the cluster.
	const operations = 14
	if want := operations * (len(userActions) + len(faults)); *seeds >= coveringSeeds && len(overlaps) < want {
		t.Errorf("only %d of %d pairs of an action and an operation occurred", len(overlaps), want)
	}
}

// These seeds are too rare for the default range. They must be found again if the scenarios change.
func TestSimulationPassesSeedsThatHaveFailed(t *testing.T) {
	for n, fault := range map[uint64]string{
		11308: "a failover to an old replica needs the upgraded instance to open",
		13618: "a restart of the primary completes an upgrade that was reverted",
		24480: "an upgrade and a scale-in wait for each other over an empty instance",
		29139: "a failover to an old replica leaves an upgraded instance without a donor",
		29219: "a promotion of an old replica lets a scale-in remove the last upgraded instance",
		34204: "hibernation begins before the point of no return is recorded",
	} {
		w := newWorld(n, "")
		if play(w, func(overlap) {}); w.err != nil {
			t.Errorf("seed %d, in which %s: %v", n, fault, w.err)
		}
	}
}

func TestSimulationFindsPlantedBugs(t *testing.T) {
	for planted, invariant := range map[bug]string{
		retentionPrunesItsParent: "L2", retentionNeedsABackup: "L6", backupsIgnoreRestores: "L1",
		restoreIgnoresPods: "L3", hibernationIgnoresUpgrades: "L4", restoreHasNoPin: "L2",
	} {
		t.Run(string(planted), func(t *testing.T) {
			t.Parallel()
			const limit = 3000
			for n := range uint64(limit) {
				w := newWorld(n, planted)
				if play(w, func(overlap) {}); w.err != nil && strings.HasPrefix(w.err.Error(), invariant) {
					t.Logf("seed %d: %v", n, w.err)
					return
				}
			}
			t.Errorf("no seed below %d violates %s", limit, invariant)
		})
	}
}
