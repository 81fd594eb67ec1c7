// SPDX-License-Identifier: Apache-2.0

package plannertest_test

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

// maxScenarios is the number of scenarios within which a planted bug must be found.
const maxScenarios = 2000

// TestPlantedBugsAreFound shows that the simulator can fail: each bug violates its invariant in one of the first
// scenarios, and the same scenarios pass without the bug.
func TestPlantedBugsAreFound(t *testing.T) {
	for _, bug := range plannertest.Bugs() {
		t.Run(bug.Name, func(t *testing.T) {
			t.Parallel()
			for seed := range uint64(maxScenarios) {
				s := plannertest.Draw(seed).Only(bug.Faults...)
				if bug.Following {
					s = s.Following()
				} else if bug.Site {
					s = s.Site()
				}
				if r := plannertest.Play(s, plannertest.Options{}); r.Err != nil {
					t.Fatalf("seed %d without the bug: %v", seed, r.Err)
				}
				r := plannertest.Play(s, plannertest.Options{Bug: bug})
				if r.Err != nil && strings.HasPrefix(r.Err.Error(), bug.Breaks+":") {
					t.Logf("found in scenario %d: %v", seed+1, r.Err)
					return
				}
			}
			t.Errorf("not found in %d scenarios", maxScenarios)
		})
	}
}
