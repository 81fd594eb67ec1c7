// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"testing"
	"time"
)

// request returns a request for the pod that healthy gives an instance.
func request(instance string) Request { return Request{ID: "r", Instance: instance, PodUID: instance} }

func TestNextAnswersRestartRequest(t *testing.T) {
	fence := func(i *Instance) { i.FenceRequested, i.InSync, i.Pod.Ready = true, false, false }
	for name, test := range map[string]struct {
		instance string
		change   func(*View)
		action   Action
		reason   Reason
		blocker  string
	}{
		"replica":           {"c-1", func(*View) {}, ActionRestart, ReasonRequested, ""},
		"primary":           {"c-0", func(*View) {}, ActionRestart, ReasonRequested, ""},
		"broken replica":    {"c-1", func(v *View) { v.Instances[1].InSync, v.Instances[1].Pod.Ready = false, false }, ActionRestart, ReasonRequested, ""},
		"invalid spec":      {"c-1", func(v *View) { v.SpecInvalid = true }, ActionRestart, ReasonRequested, ""},
		"terminating PVC":   {"c-1", func(v *View) { v.Instances[1].PVCTerminating = true }, ActionRestart, ReasonRequested, ""},
		"paused":            {"c-1", func(v *View) { v.Paused = true }, ActionNone, "", ""},
		"pod terminating":   {"c-1", func(v *View) { v.Instances[1].Pod.Terminating = true }, ActionComplete, "", ""},
		"pod deleted":       {"c-1", func(v *View) { v.Instances[1].Pod = Pod{} }, ActionComplete, "", ""},
		"pod replaced":      {"c-1", func(v *View) { v.Instances[1].Pod.UID = "new" }, ActionComplete, "", ""},
		"unknown instance":  {"c-7", func(*View) {}, ActionRefuse, ReasonInvalidRequest, "c-7"},
		"no pod UID":        {"c-1", func(v *View) { v.Request.PodUID = "" }, ActionRefuse, ReasonInvalidRequest, "c-1"},
		"almost expired":    {"c-1", func(v *View) { v.Request.Age = 5 * time.Minute }, ActionRestart, ReasonRequested, ""},
		"expired":           {"c-1", func(v *View) { v.Request.Age = 5*time.Minute + time.Second }, ActionRefuse, ReasonExpired, "c-1"},
		"from the future":   {"c-1", func(v *View) { v.Request.Age = -time.Hour }, ActionRefuse, ReasonExpired, "c-1"},
		"fenced":            {"c-1", func(v *View) { fence(&v.Instances[1]) }, ActionRefuse, ReasonFenced, "c-1"},
		"single instance":   {"c-0", func(v *View) { v.Instances = v.Instances[:1] }, ActionRefuse, ReasonNoReplicaInSync, "c-0"},
		"other fenced":      {"c-1", func(v *View) { fence(&v.Instances[2]) }, ActionRefuse, ReasonOtherFenced, "c-2"},
		"other not Ready":   {"c-1", func(v *View) { v.Instances[2].Pod.Ready = false }, ActionRefuse, ReasonOtherUnavailable, "c-2"},
		"other not in sync": {"c-1", func(v *View) { v.Instances[2].InSync = false }, ActionRefuse, ReasonOtherUnavailable, "c-2"},
	} {
		v := healthy()
		v.Request = request(test.instance)
		test.change(&v)
		got := Next(v)
		if got.Action != test.action || got.Reason != test.reason || got.Blocker != test.blocker {
			t.Errorf("%s: Next() = %+v, want %s %s %s", name, got, test.action, test.reason, test.blocker)
		}
	}
}

func TestCheckRejectsUnsafeRestart(t *testing.T) {
	step := Step{Action: ActionRestart, Instance: "c-0"}
	for name, change := range map[string]func(*View){
		"no request":        func(v *View) { v.Request = Request{} },
		"another instance":  func(v *View) { v.Request = request("c-1") },
		"expired":           func(v *View) { v.Request.Age = time.Hour },
		"another pod":       func(v *View) { v.Instances[0].Pod.UID = "new" },
		"paused":            func(v *View) { v.Paused = true },
		"single instance":   func(v *View) { v.Instances = v.Instances[:1] },
		"other not Ready":   func(v *View) { v.Instances[2].Pod.Ready = false },
		"other not in sync": func(v *View) { v.Instances[2].InSync = false },
	} {
		v := healthy()
		v.Request = request("c-0")
		if err := Check(v, step); err != nil {
			t.Fatal(err)
		}
		change(&v)
		if Check(v, step) == nil {
			t.Errorf("%s: Check() accepted the step", name)
		}
	}
}
