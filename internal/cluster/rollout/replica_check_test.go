// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"strings"
	"testing"
)

// checkWhenUpdated runs the update and reports a check for the instance as soon as it has revision b.
func (w *world) checkWhenUpdated(check ReplicaCheck) {
	w.t.Helper()
	w.v.Update.Desired = "b"
	for range 300 {
		if w.run(1); w.at(check.Instance).Pod.Revision == "b" {
			w.v.Update.Checks.Replica = check
			return
		}
	}
	w.t.Fatalf("%s was not updated", check.Instance)
}

func TestUpdateWaitsForTheCheckOfEachReplica(t *testing.T) {
	for instance, updated := range map[string]int{"c-2": 1, "c-1": 2} {
		w := newWorld(t, 3)
		w.checkWhenUpdated(ReplicaCheck{Instance: instance, Pending: "opening tables"})
		w.run(50)
		if p := w.v.Update.Progress; p.WaitingFor != WaitPreflight || p.Message != "opening tables" || len(w.log) != updated {
			t.Fatalf("%s: actions %q and progress %+v", instance, w.log, p)
		}
		w.v.Update.Checks.Replica = ReplicaCheck{}
		w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
	}
}

func TestFailedOrEndlessCheckRollsBackBeforeTheSwitchover(t *testing.T) {
	for want, check := range map[string]ReplicaCheck{
		"cannot open a.b":            {Instance: "c-1", Failed: "cannot open a.b"},
		"did not finish within 1m0s": {Instance: "c-1", Pending: "opening tables"},
	} {
		w := newWorld(t, 2)
		w.checkWhenUpdated(check)
		w.runUntil(PhaseRollingBack)
		w.v.Update.Checks.Replica = ReplicaCheck{}
		w.expect(PhaseRolledBack, "", "c-1=b", "c-1=a")
		if got := w.v.Update.Progress.Failure; !strings.Contains(got, want) {
			t.Errorf("the failure is %q, want %q in it", got, want)
		}
	}
}

// The check is repeated until the point of no return, which may be days after the canary's.
func TestCheckThatFailsWhileAwaitingPromotionRollsBack(t *testing.T) {
	w := newWorld(t, 2)
	w.v.Update.Desired, w.v.Update.Strategy.Supervised = "b", true
	w.expect(PhaseUpdating, WaitPromotion, "c-1=b")
	w.v.Update.Checks.Replica = ReplicaCheck{Instance: "c-1", Failed: "cannot open a.b"}
	w.runUntil(PhaseRollingBack)
	w.v.Update.Checks.Replica = ReplicaCheck{}
	w.expect(PhaseRolledBack, "", "c-1=a")
}

func TestWarningOutlastsThePreflightButNotTheRevision(t *testing.T) {
	w := newWorld(t, 2)
	w.v.Update.Desired, w.v.Update.Checks.Warning = "b", new("a routine will fail")
	w.runUntil(PhaseCanary)
	w.v.Update.Checks.Warning = nil
	w.runUntil(PhaseComplete)
	if got := w.v.Update.Progress.Warning; got != "a routine will fail" {
		t.Errorf("the warning is %q", got)
	}
	w.v.Update.Desired = "c"
	if w.run(1); w.v.Update.Progress.Warning != "" {
		t.Errorf("the warning of the previous revision remains: %+v", w.v.Update.Progress)
	}
}
