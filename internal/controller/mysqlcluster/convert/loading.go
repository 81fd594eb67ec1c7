// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"slices"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// startGrace is how long an in-place restore waits for all instances before it loads the data without some.
const startGrace = time.Minute

// WhileLoading hides from the planner the instances that cannot take the data of an in-place restore. It would
// otherwise wait for every volume to be reported empty, in a step that cannot be canceled, or adopt older data. An
// instance that starts later sets the replaced data aside and is cloned.
func WhileLoading(v planner.View, restore mysqlv1.ClusterRestoreStatus) planner.View {
	if restore.Step != mysqlv1.RestoreLoading || restore.Name == "" || v.HA.Bootstrapped {
		return v
	}
	ready, silent := loadCandidates(v)
	if len(ready) == 0 || v.Now.Sub(restore.StepTime.Time) < startGrace {
		ready = append(ready, silent...)
	}
	if len(ready) > 0 {
		v.Instances = slices.SortedFunc(slices.Values(ready), func(a, b planner.Instance) int { return a.Ordinal - b.Ordinal })
	}
	return v
}

// loadCandidates returns the instances that can take the data, and those that have not reported whether they can.
func loadCandidates(v planner.View) (ready, silent []planner.Instance) {
	for _, i := range v.Instances {
		r, reported := i.Report.Get()
		switch live := reported && i.Silence <= planner.FailureThreshold; {
		case i.Name == v.HA.Bootstrapping, live && r.State == planner.StateEmpty && !i.FenceWanted:
			ready = append(ready, i)
		case !live && !i.FenceWanted:
			silent = append(silent, i)
		}
	}
	return ready, silent
}
