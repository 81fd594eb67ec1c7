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

	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
)

// make simulate-lifecycle sets these flags.
var (
	seeds = flag.Uint64("seeds", 100, "how many seeds TestSimulation plays")
	seed  = flag.Uint64("seed", 0, "the first seed")
)

const (
	// maxTraced is how many failing seeds are traced, and maxListed how many are listed.
	maxTraced = 2
	maxListed = 40
	// coveringSeeds is enough for every action to meet every operation.
	coveringSeeds = 20000
)

// TestSimulation plays each seed with a cluster on its own, with one that has a way back, and with one that imports
// or is a site.
func TestSimulation(t *testing.T) {
	// The model has every operation but the deletion of the cluster.
	t.Run("alone", func(t *testing.T) {
		const operations = 14
		overlaps := simulate(t, newWorld)
		if want := operations * (len(userActions) + len(faults)); *seeds >= coveringSeeds && len(overlaps) < want {
			t.Errorf("only %d of %d pairs of an action and an operation occurred", len(overlaps), want)
		}
	})
	t.Run("upgraded", func(t *testing.T) {
		overlaps := simulate(t, newUpgradedWorld)
		for _, a := range slices.Concat(harmlessActions, endingActions, faults) {
			if *seeds >= coveringSeeds/2 && overlaps[overlap{a.name, operation.Update}] == 0 {
				t.Errorf("%q never occurred during an update", a.name)
			}
		}
	})
	t.Run("connected", func(t *testing.T) {
		overlaps := simulate(t, newConnectedWorld)
		for _, kind := range []operation.Kind{
			operation.Following, operation.ImportCutover, operation.SiteSwitchover, operation.TableRestore, operation.IndexBuild,
		} {
			for _, a := range slices.Concat(userActions, faults, connectedActions) {
				if *seeds >= coveringSeeds/2 && overlaps[overlap{a.name, kind}] == 0 {
					t.Errorf("%q never occurred during %s", a.name, kind)
				}
			}
		}
	})
}

// simulate plays random scenarios on all processors. Each depends only on its seed.
func simulate(t *testing.T, create func(uint64, bug) *world) map[overlap]int {
	t.Helper()
	var mu sync.Mutex
	failures, overlaps := map[uint64]error{}, map[overlap]int{}
	var players sync.WaitGroup
	workers := uint64(runtime.GOMAXPROCS(0))
	for worker := range workers {
		players.Go(func() {
			for n := *seed + worker; n < *seed+*seeds; n += workers {
				var seen []overlap
				w := create(n, "")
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
			w := create(failed, "")
			w.trace = []string{}
			play(w, func(overlap) {})
			t.Log("\n" + strings.Join(w.trace, "\n"))
		}
	}
	t.Logf("%d of %d scenarios failed; %d different actions met different operations", len(failures), *seeds, len(overlaps))
	return overlaps
}

// These seeds are too rare for the default range. They must be found again if the scenarios change.
func TestSimulationPassesSeedsThatHaveFailed(t *testing.T) {
	for n, fault := range map[uint64]string{
		8526:  "a pod gets a revision whose content has just been dropped",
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
	for n, fault := range map[uint64]string{
		1180:  "a drain moves the primary role to the later series after a return",
		11631: "a scale-in and the upgrade of the last instance wait for each other over an empty one",
		1815:  "a failover changes the series during a restore in place",
		12649: "a scale-in during a restore forgets an instance that is out of sync",
		5381:  "the instance of the way back is recreated while it tries a change",
	} {
		w := newUpgradedWorld(n, "")
		if play(w, func(overlap) {}); w.err != nil {
			t.Errorf("seed %d, in which %s: %v", n, fault, w.err)
		}
	}
	for _, n := range []uint64{20761, 37798} {
		w := newConnectedWorld(n, "")
		if play(w, func(overlap) {}); w.err != nil {
			t.Errorf("seed %d, in which a site reopens after an aborted switchover: %v", n, w.err)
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
			expectViolation(t, newWorld, planted, invariant)
		})
	}
	t.Run(string(upgradeIgnoresWayBack), func(t *testing.T) {
		t.Parallel()
		expectViolation(t, newUpgradedWorld, upgradeIgnoresWayBack, "L9")
	})
}

// The scenarios have only cutovers and one other action, so that few seeds are needed.
func TestSimulationFindsPermissiveCells(t *testing.T) {
	type test struct{ action, violation string }
	tests := map[bug]test{
		permissive(operation.SiteSwitchover, operation.TableRestore): {"restore tables", "L8: the staging"},
		permissive(operation.SiteSwitchover, operation.IndexBuild):   {"prove an index", "L8: the site closes"},
		permissive(operation.IndexBuild, operation.Following):        {"prove an index", "L8: an index"},
		handoverIgnoresTableRestores:                                 {"restore tables", "L8: the staging"},
	}
	for request, name := range map[operation.Kind]string{
		operation.Update: "change a setting", operation.ReadReplicaUpdate: "change a setting", operation.Restart: "restart one",
		operation.ScaleIn: "scale", operation.VolumeReplacement: "change the StorageClass",
	} {
		for _, cutover := range []operation.Kind{operation.ImportCutover, operation.SiteSwitchover} {
			tests[permissive(request, cutover)] = test{name, "L7: " + string(request)}
		}
	}
	for planted, tc := range tests {
		t.Run(string(planted), func(t *testing.T) {
			t.Parallel()
			expectViolation(t, func(n uint64, b bug) *world {
				w := newConnectedWorld(n, b)
				w.only = slices.DeleteFunc(slices.Concat(userActions, connectedActions), func(a action) bool {
					return a.name != tc.action && !strings.HasPrefix(a.name, "cut over")
				})
				return w
			}, planted, tc.violation)
		})
	}
}

func expectViolation(t *testing.T, create func(uint64, bug) *world, planted bug, invariant string) {
	t.Helper()
	const limit = 3000
	for n := range uint64(limit) {
		w := create(n, planted)
		if play(w, func(overlap) {}); w.err != nil && strings.HasPrefix(w.err.Error(), invariant) {
			t.Logf("seed %d: %v", n, w.err)
			w = create(n, "")
			if play(w, func(overlap) {}); w.err != nil {
				t.Errorf("it also fails without the bug: %v", w.err)
			}
			return
		}
	}
	t.Errorf("no seed below %d violates %s", limit, invariant)
}
