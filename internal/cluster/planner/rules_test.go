// SPDX-License-Identifier: Apache-2.0

package planner_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// The tests in this file change one fact in the view of a healthy cluster and check the decision.

// healthyView returns the view of a healthy cluster of n instances.
func healthyView(t *testing.T, n, minInSync int) planner.View {
	t.Helper()
	w := plannertest.New(1, n, minInSync)
	w.Operate()
	mustBecome(t, w, planner.ReasonHealthy)
	w.Commit()
	mustBecome(t, w, planner.ReasonHealthy)
	return w.View()
}

// change edits one instance in a view.
func change(v planner.View, name string, do func(*planner.Instance, *planner.Report)) {
	for n := range v.Instances {
		if i := &v.Instances[n]; i.Name == name {
			r, _ := i.Report.Get()
			do(i, &r)
			i.Report = planner.Of(r)
		}
	}
}

// The write that starts a switchover raises the watermark, and the target's last report is older. That must not be
// mistaken for a restored volume.
func TestSwitchoverIgnoresReportOlderThanWatermark(t *testing.T) {
	v := healthyView(t, 3, 2)
	v.HA.Step, v.HA.Target, v.HA.StepDeadline = "Switchover", "c-1", v.Now.Add(time.Second)
	v.HA.Watermark = gtid.MustParse("00000000-0000-0000-0000-000000000001:1-9")
	change(v, "c-0", func(_ *planner.Instance, r *planner.Report) {
		r.GTID = planner.Of(planner.GTIDs{Executed: v.HA.Watermark})
	})
	if d := planner.Plan(v); d.Reason != planner.ReasonSwitchoverGivenUp {
		t.Errorf("a volume that was restored from an older copy: %s %q", d.Reason, d.Because)
	}
	v.HA.Revision++ // no instance has applied this revision yet
	if d := planner.Plan(v); d.Reason == planner.ReasonSwitchoverGivenUp {
		t.Errorf("an old report: %s %q", d.Reason, d.Because)
	}
}

// gaps returns a GTID set so long that only one fits in the status.
func gaps(source string) gtid.Set {
	text := "00000000-0000-0000-0000-00000000000" + source + ":1"
	for n := 3; len(text) < 60_000; n += 2 {
		text += ":" + strconv.Itoa(n)
	}
	return gtid.MustParse(text)
}

// If the API server rejected the discarded set, the same decision would repeat forever and no order would be sent.
func TestOversizedDiscardDoesNotBlockDecisions(t *testing.T) {
	v := healthyView(t, 3, 2)
	v.HA.InSync = v.HA.InSync[:2]
	has := func(errant gtid.Set) {
		change(v, "c-2", func(_ *planner.Instance, r *planner.Report) { r.Errant = planner.Of(errant) })
	}
	has(gaps("2"))
	v.HA.Discarded = gaps("3")
	if d := planner.Plan(v); d.Persist == nil || !d.Persist.Discarded.Equal(gaps("2")) {
		t.Errorf("the earlier discarded set was not dropped: %s, stores %t", d.Reason, d.Persist != nil)
	}
	has(gaps("2").Union(gaps("3")))
	if d := planner.Plan(v); d.Reason != planner.ReasonReplicaRefused {
		t.Errorf("a set that is too long to store was not left to the user: %s, stores %t", d.Reason, d.Persist != nil)
	}
}

func TestSwitchoverWaitsWhileRoutersMoveSessions(t *testing.T) {
	for moving, givesUp := range map[time.Duration]bool{0: true, 2 * time.Second: true, 4 * time.Second: false} {
		v := healthyView(t, 3, 2)
		v.HA.Step, v.HA.Target, v.HA.StepDeadline = "Switchover", "c-1", v.Now.Add(-3*time.Second)
		change(v, "c-0", func(_ *planner.Instance, r *planner.Report) { r.Moving = moving })
		if d := planner.Plan(v); (d.Reason == planner.ReasonSwitchoverGivenUp) != givesUp {
			t.Errorf("3s after the deadline, with a move of %s: %s %q", moving, d.Reason, d.Because)
		}
	}
}
