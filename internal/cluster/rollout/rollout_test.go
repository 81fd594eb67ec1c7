// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"math/rand/v2"
	"testing"
	"time"
)

// healthy returns three Ready, in-sync instances with c-0 as the primary.
func healthy() View {
	v := View{Bootstrapped: true, Primary: "c-0"}
	for _, name := range []string{"c-0", "c-1", "c-2"} {
		v.Instances = append(v.Instances, Instance{
			Name: name, InSync: true, Reachable: true, ReportsReady: true, Working: true,
			Pod: Pod{Exists: true, UID: name, Running: true, Ready: true, WasReady: true, ContainerRunning: true, ContainerStarted: true},
		})
	}
	return v
}

// The recreate policy is tested case by case from real pod objects, in the controller's TestPodToReplace.
func TestNextRecreatesOnlyBrokenPods(t *testing.T) {
	down := Pod{Exists: true, WasReady: true, Failing: true, NotReadyFor: FailureGrace}
	for name, test := range map[string]struct {
		change func(*Pod)
		want   Reason
	}{
		"healthy and outdated":          {func(p *Pod) { p.Outdated = true }, ""},
		"failing with current template": {func(p *Pod) { *p = down }, ""},
		"failing and outdated":          {func(p *Pod) { *p = down; p.Outdated = true }, ReasonCannotStart},
		"down on a NotReady node":       {func(p *Pod) { *p = down; p.NodeNotReadyFor = FailureGrace }, ReasonNodeNotReady},
	} {
		v, want := healthy(), Step{}
		test.change(&v.Instances[1].Pod)
		if test.want != "" {
			want = Step{Action: ActionRecreate, Instance: "c-1", Reason: test.want}
		}
		if got := Next(v); got != want {
			t.Errorf("%s: Next() = %+v, want %+v", name, got, want)
		}
	}
}

func TestCheckRejectsUnsafeRecreate(t *testing.T) {
	step := Step{Action: ActionRecreate, Instance: "c-1"}
	if err := Check(healthy(), step); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]func(*View){
		"paused":                  func(v *View) { v.Paused = true },
		"invalid spec":            func(v *View) { v.SpecInvalid = true },
		"no pod":                  func(v *View) { v.Instances[1].Pod = Pod{} },
		"another pod terminating": func(v *View) { v.Instances[2].Pod.Terminating = true },
		"PVC terminating":         func(v *View) { v.Instances[1].PVCTerminating = true },
	} {
		v := healthy()
		change(&v)
		if Check(v, step) == nil {
			t.Errorf("%s: Check() accepted the step", name)
		}
	}
}

// randomView returns a healthy view in which each fact is changed with a small probability.
func randomView(random *rand.Rand) View {
	flip := func(values ...*bool) {
		for _, value := range values {
			*value = *value != (random.IntN(5) == 0)
		}
	}
	duration := func() time.Duration { return time.Duration(random.IntN(2)) * FailureGrace }
	v := healthy()
	flip(&v.Paused, &v.SpecInvalid, &v.Bootstrapped)
	for n := range v.Instances {
		i, p := &v.Instances[n], &v.Instances[n].Pod
		flip(&i.InSync, &i.FenceRequested, &i.PVCTerminating, &i.Reachable, &i.ReportsReady, &i.Working)
		flip(&p.Exists, &p.Terminating, &p.Outdated, &p.Ready, &p.WasReady, &p.Failing, &p.ContainerRunning)
		i.LastContactAge, p.PastGracePeriod, p.NotReadyFor, p.NodeNotReadyFor = duration(), duration(), duration(), duration()
		p.Ready = p.Ready && !p.Terminating
		if !p.Exists {
			*p = Pod{}
		}
	}
	if random.IntN(2) == 0 {
		v.Request = request(v.Instances[random.IntN(len(v.Instances))].Name)
	}
	return v
}

func TestNextAlwaysPassesCheck(t *testing.T) {
	random, actions := rand.New(rand.NewPCG(1, 0)), map[Action]int{}
	for range 20_000 {
		v := randomView(random)
		step := Next(v)
		actions[step.Action]++
		if err := Check(v, step); err != nil {
			t.Fatalf("step %+v for %+v: %v", step, v, err)
		}
	}
	if len(actions) != 5 {
		t.Errorf("the random views do not cover every action: %v", actions)
	}
}
