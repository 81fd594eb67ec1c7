// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"slices"
	"testing"
	"time"
)

// looping returns three instances whose spec was just changed to b. The named ones crash-loop with revision a.
func looping(t *testing.T, names ...string) *world {
	t.Helper()
	w := changed(t, "b")
	w.loops = func(instance, revision string) bool { return revision == "a" && slices.Contains(names, instance) }
	return w
}

func TestUpdateRepairsCrashLoopingReplicasOneAtATime(t *testing.T) {
	w := looping(t, "c-1", "c-2")
	w.v.Update.Strategy.WindowOpens = time.Unix(2e9, 0)
	w.runUntil(PhaseUpdating)
	if !slices.Equal(w.log, []string{"c-1=b"}) {
		t.Errorf("actions until the end of the soak = %q", w.log)
	}
	w.expect(PhaseUpdating, WaitWindow, "c-1=b", "c-2=b")
}

func TestResizeRecreatesOnlyCrashLoopingReplicas(t *testing.T) {
	w := looping(t, "c-1")
	w.online = func(string, string) OnlineState { return OnlineDone }
	w.expect(PhaseComplete, "", "c-1=b", "c-2~b", "c-0~b")
}

func TestResizeIsNotRolledBackForACrashLoop(t *testing.T) {
	w := changed(t, "b")
	w.online = func(string, string) OnlineState { return OnlineInProgress }
	for len(w.log) == 0 {
		w.run(1)
	}
	w.at("c-2").CrashLooping, w.at("c-2").Crash = true, "out of memory"
	w.operate()
	w.online = func(string, string) OnlineState { return OnlineDone }
	w.expect(PhaseComplete, "", "c-2~b", "c-2=b", "c-1~b", "c-0~b")
}

func TestWorkingReplicaWaitsForOneThatIsOnlyBrieflyReady(t *testing.T) {
	w := changed(t, "b")
	w.runUntil(PhaseUpdating)
	w.at("c-2").CrashLooping = true
	w.expect(PhaseUpdating, WaitCluster, "c-2=b")
}

func TestCrashLoopingReplicaKeepsItsVolume(t *testing.T) {
	w := looping(t, "c-1")
	w.at("c-1").PVCTerminating = true
	w.expect(PhasePending, WaitCluster)
}

func TestCrashLoopingReplicaIsKeptForAFailover(t *testing.T) {
	w := looping(t, "c-1", "c-2")
	for range 20 {
		w.kubernetes()
		w.at("c-0").MySQLRunning, w.at("c-0").ReportsReady = false, false
		w.operate()
		w.v.Update.Now = w.v.Update.Now.Add(time.Second)
	}
	if len(w.log) > 0 {
		t.Errorf("actions while the primary is down = %q", w.log)
	}
}

func TestOnlyARepairPassesAnOperationThatAllowsIt(t *testing.T) {
	w := looping(t, "c-1")
	w.v.Update.Busy = "a cutover"
	w.expect(PhasePending, WaitOperation)
	w.v.Update.MayRepair = true
	w.expect(PhaseUpdating, WaitOperation, "c-1=b")
}
