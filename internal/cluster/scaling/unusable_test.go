// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestUnusableVolumeIsReplacedOnlyWhenSafe(t *testing.T) {
	reports := func(do func(*planner.Report)) func(*View, *Volume) {
		return func(v *View, _ *Volume) { v.changeThird(do) }
	}
	more := planner.Of(planner.GTIDs{Executed: gtid.MustParse(source + ":1-6")})
	for name, c := range map[string]struct {
		change                     func(*View, *Volume)
		afterRestore, afterUpgrade bool
	}{
		"during an update":     {func(v *View, _ *Volume) { v.Waits.Replacement = "updating" }, true, true},
		"more transactions":    {reports(func(r *planner.Report) { r.GTID = more }), true, false},
		"unknown transactions": {reports(func(r *planner.Report) { r.GTID = planner.Known[planner.GTIDs]{} }), true, false},
		"during a restore":     {change: func(v *View, _ *Volume) { v.Waits.Reclone = "restoring" }},
		"a closed primary":     {change: func(v *View, _ *Volume) { v.Cluster.HA.Opened = false }},
		"a lost replica":       {change: func(v *View, _ *Volume) { v.Cluster.Instances[1].Silence = time.Minute }},
		"an outdated report":   {change: func(v *View, _ *Volume) { v.Cluster.Instances[2].Silence = time.Hour }},
		"a fenced instance":    {change: func(v *View, _ *Volume) { v.Cluster.Instances[2].FenceWanted = true }},
		"an unconfirmed PVC":   {change: func(_ *View, pvc *Volume) { pvc.Unconfirmed = true }},
		"a retained PVC":       {change: func(_ *View, pvc *Volume) { pvc.Retained = true }},
	} {
		for restored, want := range map[bool]bool{true: c.afterRestore, false: c.afterUpgrade} {
			v := cluster(3, 2)
			pvc := v.Volumes["c-2"]
			if pvc.Superseded, pvc.UpgradeFailed = restored, !restored; restored {
				v.changeThird(func(r *planner.Report) { r.Marker = planner.Of(planner.Marker{ClusterUID: "earlier"}) })
			}
			c.change(&v, &pvc)
			v.Volumes["c-2"] = pvc
			settle(t, &v)
			v.Cluster.Now = v.Cluster.Now.Add(time.Hour)
			if step := settle(t, &v); (step.Action == ActionReplaceVolume) != want {
				t.Errorf("%s, restored %t: Next() = %+v, want a replacement: %t", name, restored, step, want)
			}
		}
	}
}
