// SPDX-License-Identifier: Apache-2.0

package rollout

import "testing"

func TestCatchUpEndsWhenTheSwitchoverAwaitsSomethingElse(t *testing.T) {
	w := newWorld(t, 2)
	w.v.Update.Desired = "b"
	for n := 0; n < 1000 && !w.v.Update.Progress.AwaitsSwitchover(); n++ {
		w.run(1)
	}
	p := w.v.Update.Progress
	for n, c := range []struct {
		wait             string
		backlog, overdue bool
		want             Wait
	}{
		{"a backlog", true, false, WaitCatchUp},
		{"a cooldown", false, false, WaitSwitchover},
		{"a backlog", true, true, WaitCatchUp},
		{"", false, false, WaitCatchUp}, // the switchover is under way
		{"", false, true, WaitSwitchover},
	} {
		w.v.Update.SwitchoverWait, w.v.Update.AwaitsBacklog = c.wait, c.backlog
		if c.overdue {
			w.v.Update.Now = p.Deadline.Add(switchoverRetry)
		}
		if p, _ = advance(w.v, p); p.WaitingFor != c.want {
			t.Fatalf("step %d: the update waits for %q, want %q", n, p.WaitingFor, c.want)
		}
	}
}
