// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"
	"time"
)

func TestUpdateDeletesAPodOnlyAfterItsFlush(t *testing.T) {
	w := changed(t, "b")
	w.flushing = true
	if w.expect(PhaseCanary, WaitPod); w.v.Update.Progress.Stalled {
		t.Error("the flush is reported as stalled")
	}
	w.flushing = false
	w.expect(PhaseComplete, "", "c-2=b", "c-1=b", "switchover", "c-0=b")
}

func TestRequestedRestartDoesNotExpireDuringTheFlush(t *testing.T) {
	w := newWorld(t, 3)
	w.flushing, w.v.Request = true, Request{ID: "r", Instance: "c-1", PodUID: w.at("c-1").Pod.UID}
	w.expect(PhaseComplete, "")
	w.v.Request.Age = RequestLifetime - time.Minute
	w.expect(PhaseComplete, "", "c-1=a")
}

func TestUpdateWaitsOnlyWhileRecoveryAdvances(t *testing.T) {
	w := changed(t, "b")
	w.checkWhenUpdated(ReplicaCheck{Instance: "c-2"})
	recoverFor := func(seconds int, advancing bool, want Phase) {
		t.Helper()
		w.at("c-2").Reachable, w.at("c-2").Advancing = true, advancing
		for range seconds {
			w.operate()
			w.v.Update.Now = w.v.Update.Now.Add(time.Second)
		}
		if p := w.v.Update.Progress; p.Phase != want {
			t.Fatalf("progress = %+v, want phase %s", p, want)
		}
	}
	recoverFor(3600, true, PhaseCanary)
	recoverFor(62, false, PhaseRollingBack)
}

func TestRunningCheckOutlastsTheTimeout(t *testing.T) {
	w := newWorld(t, 2)
	w.checkWhenUpdated(ReplicaCheck{Instance: "c-1", Pending: "opening tables", Running: true})
	w.expect(PhaseCanary, WaitPreflight, "c-1=b")
	w.v.Update.Checks.Replica.Running = false
	w.runUntil(PhaseRollingBack)
}

func TestUpdateWaitsOnlyWhileAResizeAdvances(t *testing.T) {
	w := changed(t, "b")
	w.online = func(string, string) OnlineState { return OnlineInProgress }
	for range 3600 {
		w.at("c-2").Advancing = true
		w.run(1)
	}
	if p := w.v.Update.Progress; p.Phase != PhaseCanary || w.v.isOverdue(p) {
		t.Fatalf("progress = %+v, want a canary that has time left", p)
	}
	w.at("c-2").Advancing = false
	w.runUntil(PhaseRollingBack)
}
