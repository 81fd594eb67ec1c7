// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"
)

// changed returns three instances whose spec was just changed to a revision.
func changed(t *testing.T, revision string) *world {
	t.Helper()
	w := newWorld(t, 3)
	w.v.Update.Desired = revision
	return w
}

func TestUpdateMovesThePrimaryLast(t *testing.T) {
	changed(t, "b").expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
}

func TestUpdateRollsBackTheCanaryAndDoesNotRetry(t *testing.T) {
	w := changed(t, "bad")
	w.expect(PhaseRolledBack, "", "c-2=bad", "c-2=a")
	if got := w.v.Update.Progress.Failure; got != "c-2: mysqld exited" {
		t.Errorf("failure = %q", got)
	}
	w.v.Request = Request{ID: "restart", All: true}
	w.expect(PhaseRolledBack, "", "c-2=a", "c-1=a", "switchover", "c-0=a")
	w.v.Request = Request{ID: "retry", All: true, Retry: true}
	w.expect(PhaseRolledBack, "", "c-2=bad", "c-2=a")
	w.v.Update.Desired = "a"
	w.expect(PhaseComplete, "")
}

func TestUpdateRollsBackTheOnlyInstance(t *testing.T) {
	w := newWorld(t, 1)
	w.v.Update.Desired = "bad"
	w.expect(PhaseRolledBack, "", "c-0=bad", "c-0=a")
}

func TestUpdateRollsBackACrashDuringTheSoak(t *testing.T) {
	w := changed(t, "b")
	w.runUntil(PhaseSoaking)
	w.crashes = func(_, revision string) bool { return revision == "b" }
	w.expect(PhaseRolledBack, "", "c-2=b", "c-2=a")
}

func TestUpdateRollsBackAllIfALaterInstanceFails(t *testing.T) {
	w := changed(t, "b")
	w.crashes = func(instance, revision string) bool { return instance == "c-1" && revision == "b" }
	w.expect(PhaseRolledBack, "", "c-2=b", "c-1=b", "c-1=a", "c-2=a")
}

func TestUpdateGivesAnUnschedulablePodTheWholeTimeout(t *testing.T) {
	w := changed(t, "b")
	for w.at("c-2").Pod.Revision != "b" {
		w.run(1)
	}
	w.at("c-2").Unschedulable, w.at("c-2").PodFailure = true, "no node fits"
	began := w.v.Update.Now
	w.runUntil(PhaseRollingBack)
	if took, cause := w.v.Update.Now.Sub(began), w.v.Update.Progress.Failure; took < time.Minute || !strings.Contains(cause, "no node fits") {
		t.Errorf("rolled back after %s because of %q", took, cause)
	}
	w.expect(PhaseRolledBack, "", "c-2=b", "c-2=a")
}

func TestUpdateWaitsForItsStrategyAndOtherOperations(t *testing.T) {
	for what, set := range map[Wait]func(w *world, on bool){
		WaitRestart: func(w *world, on bool) { w.v.Update.Strategy.Manual = on },
		WaitWindow: func(w *world, on bool) {
			w.v.Update.Strategy.WindowOpens = map[bool]time.Time{true: time.Unix(2e9, 0)}[on]
		},
		WaitOperation:    func(w *world, on bool) { w.at("c-1").Donating = on },
		WaitCluster:      func(w *world, on bool) { w.at("c-2").PVCTerminating = on },
		WaitPreflight:    func(w *world, on bool) { w.v.Update.Checks.PreflightPending = map[bool]string{true: "checking"}[on] },
		WaitPrerequisite: func(w *world, on bool) { w.v.Update.Checks.Gate = map[bool]string{true: "backup"}[on] },
	} {
		w := changed(t, "b")
		set(w, true)
		w.expect(PhasePending, what)
		if exposed := w.v.Update.Template == "b"; exposed != (what == WaitRestart) {
			t.Errorf("waiting for %s, the template has revision %s", what, w.v.Update.Template)
		}
		set(w, false)
		w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
	}
}

func TestUpdateContinuesAfterAFailedPreflightIsFixed(t *testing.T) {
	w := changed(t, "b")
	w.v.Update.Checks.PreflightFailed = "no"
	w.expect(PhasePreflightFailed, WaitPreflight)
	w.v.Update.Checks.PreflightFailed = ""
	w.runUntil(PhaseComplete)
}

func TestSupervisedUpdateWaitsForAPromotion(t *testing.T) {
	w := changed(t, "b")
	w.v.Update.Strategy.Supervised = true
	w.expect(PhaseUpdating, WaitPromotion, "c-2=b", "c-1=b")
	w.v.Primary = "c-2"
	w.expect(PhaseComplete, "", "c-0=b")
}

func TestManualUpdateCompletesWithTheLastRestart(t *testing.T) {
	w := changed(t, "b")
	w.v.Update.Strategy.Manual = true
	for _, name := range []string{"c-2", "c-1"} {
		w.v.Request = Request{ID: name, Instance: name, PodUID: w.at(name).Pod.UID}
		w.expect(PhasePending, WaitRestart, name+"=b")
	}
	w.deletePod("c-0")
	w.expect(PhaseComplete, "")
}

func TestRequestedRestartIgnoresModeAndWindow(t *testing.T) {
	w := changed(t, "bad")
	w.v.Update.Strategy.Manual, w.v.Update.Strategy.WindowOpens = true, time.Unix(2e9, 0)
	w.v.Request = Request{ID: "r", All: true}
	w.expect(PhaseRolledBack, "", "c-2=bad", "c-2=a")
}

func TestRestartRequestIsRefusedDuringAnUpdate(t *testing.T) {
	w := changed(t, "b")
	w.runUntil(PhaseSoaking)
	w.v.Request = Request{ID: "r", Instance: "c-1", PodUID: w.at("c-1").Pod.UID}
	w.expect(PhaseComplete, "", "c-2=b", "refused: a rolling update is in progress", "c-1=b", "switchover", "c-0=b")
}

func TestUpdateStallsIfThereIsNothingToReturnTo(t *testing.T) {
	w := newWorld(t, 3)
	first := w.at("c-2").Pod.UID
	w.crashes = func(instance, revision string) bool {
		return instance == "c-2" && revision == "a" && w.at(instance).Pod.UID != first
	}
	w.v.Request = Request{ID: "r", All: true}
	w.expect(PhaseCanary, WaitInstance, "c-2=a")
	if !w.v.Update.Progress.Stalled {
		t.Error("the update is not reported as stalled")
	}
	w.v.Update.Desired = "b"
	w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
}

func TestCommittedUpdateOnlyGoesForward(t *testing.T) {
	w := changed(t, "b")
	w.crashes = func(instance, revision string) bool { return instance == "c-0" && revision == "b" }
	w.runUntil(PhaseUpdating)
	w.v.Update.Superseding = "b"
	w.expect(PhaseUpdating, WaitInstance, "c-2=b", "c-1=b", "switchover", "c-0=b")
}

func TestFailoverToAnUpgradedReplicaEndsTheRollback(t *testing.T) {
	w := changed(t, "b")
	w.crashes = func(instance, revision string) bool { return instance == "c-1" && revision == "b" }
	w.runUntil(PhaseRollingBack)
	w.crashes = func(string, string) bool { return false }
	w.v.Primary, w.v.Update.Superseding = "c-2", "b"
	w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "c-0=b")
}

func TestLostStatusDoesNotApplyARevisionThatWasRolledBack(t *testing.T) {
	w := changed(t, "bad")
	w.expect(PhaseRolledBack, "", "c-2=bad", "c-2=a")
	w.v.Update.Progress = Progress{}
	for n := range w.v.Instances {
		w.v.Instances[n].Pod.Recorded = false
	}
	w.expect(PhasePending, WaitRestart)
	w.v.Update.Desired = "a"
	w.expect(PhaseComplete, "")
}

func TestRestoreRecreatesPodsWithTheLastGoodRevision(t *testing.T) {
	w := changed(t, "b")
	w.runUntil(PhaseUpdating)
	w.v.Update.Restoring = true
	if got := TemplateRevision(w.v); got != "a" {
		t.Errorf("TemplateRevision() = %s, want a", got)
	}
}

func TestUpdateRepairsAClusterThatIsDown(t *testing.T) {
	w := newWorld(t, 3)
	w.crashes = func(_, revision string) bool { return revision == "a" }
	w.expect(PhaseComplete, "")
	w.v.Update.Desired, w.v.Update.Strategy.WindowOpens = "b", time.Unix(2e9, 0)
	w.expect(PhaseComplete, "", "c-0=b", "c-1=b", "c-2=b")
}

func TestUpdateIsSuspendedWhileTheInstancesAreStopped(t *testing.T) {
	w := changed(t, "b")
	w.runUntil(PhaseSoaking)
	w.v.Update.Stopped = "restoring"
	for _, i := range w.v.Instances {
		w.deletePod(i.Name)
	}
	w.expect(PhaseCanary, WaitOperation, "c-2=b")
	w.v.Update.Stopped = ""
	w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
}

func TestOnlineUpdate(t *testing.T) {
	for name, test := range map[string]struct {
		second OnlineState
		phase  Phase
		want   []string
	}{
		"applies":    {OnlineDone, PhaseComplete, []string{"c-2~b", "c-1~b", "c-0~b"}},
		"falls back": {OnlineNeedsRestart, PhaseComplete, []string{"c-2~b", "c-1~b", "c-1=b", "c-0~b"}},
		"rolls back": {OnlineFailed, PhaseRolledBack, []string{"c-2~b", "c-1~b", "c-2~a", "c-1~a"}},
	} {
		t.Run(name, func(t *testing.T) {
			w := changed(t, "b")
			w.online = func(instance, revision string) OnlineState {
				if instance == "c-1" && revision == "b" {
					return test.second
				}
				return OnlineDone
			}
			w.expect(test.phase, "", test.want...)
		})
	}
}

// Pods are deleted and the spec is edited at random times. The model checks each step; this test checks that a bad
// revision reaches only the canary, and that the last edit decides the end.
func TestUpdateConvergesUnderFaults(t *testing.T) {
	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := newWorld(t, 1+random.IntN(4))
		for range 150 {
			switch random.IntN(25) {
			case 0:
				w.v.Update.Desired = []string{"a", "b", "c", "bad"}[random.IntN(4)]
			case 1:
				w.deletePod(w.v.Instances[random.IntN(len(w.v.Instances))].Name)
			}
			w.run(1)
			if bad := w.v.matching(func(i Instance) bool { return i.Pod.Revision == "bad" }); len(bad) > 1 {
				t.Fatalf("seed %d: %d instances have the bad revision after %q", seed, len(bad), w.log)
			}
		}
		w.run(300)
		p, want := w.v.Update.Progress, PhaseComplete
		if w.v.Update.Desired == "bad" {
			want = PhaseRolledBack
		}
		if p.Phase != want || slices.ContainsFunc(w.v.Instances, func(i Instance) bool { return !isHealthy(i) || i.Pod.Revision != p.Goal() }) {
			t.Fatalf("seed %d: want phase %s with all instances at the goal, got %+v\n%+v", seed, want, p, w.v.Instances)
		}
	}
}
