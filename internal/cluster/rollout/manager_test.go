// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"
	"time"
)

func (w *world) upgradeOperator(image string) { w.operator, w.v.Update.ManagerImage = image, image }

func (w *world) admit() { w.v.Update.Progress.Manager.AdmittedUntil = w.v.Update.Now.Add(time.Hour) }

// queuedWorld returns three instances that wait for their admission.
func queuedWorld(t *testing.T, image string) *world {
	t.Helper()
	w := newWorld(t, 3)
	w.upgradeOperator(image)
	w.expect(PhasePending, WaitFleet)
	return w
}

func TestManagerUpdateWaitsForWindowAndFleet(t *testing.T) {
	w := queuedWorld(t, "new")
	w.admit()
	w.v.Update.Strategy.WindowOpens = w.v.Update.Now.Add(time.Hour)
	w.expect(PhasePending, WaitWindow)
	w.v.Update.Strategy.WindowOpens = time.Time{}
	w.runUntil(PhaseSoaking)
	w.v.Update.Progress.Manager.StoppedBy = "other/c"
	w.expect(PhaseUpdating, WaitFleet, "c-2=a")
	w.v.Update.Progress.Manager.StoppedBy = ""
	w.expect(PhaseComplete, "", "c-1=a", "switchover", "c-0=a")
}

func TestManagerUpdateIsRetriedWithTheNextOperator(t *testing.T) {
	w := queuedWorld(t, "bad")
	w.admit()
	w.expect(PhaseComplete, "", "c-2=a", "c-2=a")
	w.v.Update.Desired = "b"
	w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
	if w.v.Update.Progress.Manager.Failure == "" {
		t.Error("a change of the spec cleared the failure")
	}
	w.upgradeOperator("fixed")
	w.expect(PhasePending, WaitFleet)
}

func TestManagerUpdateEndsWhenTheClusterOptsOut(t *testing.T) {
	w := queuedWorld(t, "new")
	w.admit()
	w.runUntil(PhaseCanary)
	w.v.Update.ManagerImage = ""
	w.expect(PhaseComplete, "")
}

func TestManagerUpdateLeavesABrokenInstanceAlone(t *testing.T) {
	w := queuedWorld(t, "new")
	w.crashes = func(instance, _ string) bool { return instance == "c-2" }
	w.admit()
	w.expect(PhasePending, WaitCluster)
}

func TestManagerUpdateIgnoresRewrittenImageNames(t *testing.T) {
	w := queuedWorld(t, "new")
	w.operator = "mirror/new"
	w.admit()
	w.expect(PhaseComplete, "", "c-2=a", "c-1=a", "switchover", "c-0=a")
}

func TestManagerUpdateIsNotContinuedByAnEarlierOperator(t *testing.T) {
	w := queuedWorld(t, "new")
	w.v.Update.ManagerImage, w.v.Update.Progress.Manager = "", ManagerUpdate{}
	w.expect(PhaseComplete, "")
}

func TestManagerIsRolledBackDespiteAChangeOfTheSpec(t *testing.T) {
	w := queuedWorld(t, "bad")
	w.admit()
	w.runUntil(PhaseCanary)
	w.v.Update.Desired = "b"
	w.expect(PhaseRolledBack, "", "c-2=b", "c-2=a")
	if w.v.Update.Progress.Manager.Failure == "" {
		t.Error("only the spec has failed, so the other clusters would continue")
	}
}

func TestChangeOfTheSpecKeepsThePodsOfAManagerRollback(t *testing.T) {
	w := queuedWorld(t, "bad")
	w.admit()
	w.runUntil(PhaseRollingBack)
	w.v.Update.Desired = "b"
	if p := track(w.v); !p.mustRecreate(w.v.instance("c-2").Pod) {
		t.Errorf("the canary keeps the failed manager: %+v", p)
	}
}
