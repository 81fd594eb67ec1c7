// SPDX-License-Identifier: Apache-2.0

package rollout

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// world is a model of a cluster, its StatefulSet controller and the operator. One tick is a second.
type world struct {
	t *testing.T
	v View
	// crashes reports whether mysqld fails with a revision on an instance.
	crashes func(instance, revision string) bool
	// loops reports whether mysqld is killed every few seconds with the revision that its pod was created with.
	loops func(instance, revision string) bool
	// online is the result of applying a revision without a restart. If it is nil, every change needs a restart.
	online func(instance, revision string) OnlineState
	// log has one entry for each action of the operator that affects an instance.
	log  []string
	uids int
	// flushing is true while instances have dirty pages to write.
	flushing bool
	// operator is the operator's image, and manager the one in the pod template.
	operator, manager string
}

// newWorld returns n healthy instances with revision a and c-0 as the primary.
func newWorld(t *testing.T, n int) *world {
	t.Helper()
	w := &world{t: t, crashes: func(_, revision string) bool { return revision == "bad" }}
	w.v = View{Bootstrapped: true, Primary: "c-0", Update: Update{
		Now: time.Unix(1e9, 0), Desired: "a", Template: "a", Strategy: Strategy{Soak: 10 * time.Second, Timeout: time.Minute},
	}}
	for i := range n {
		w.v.Instances = append(w.v.Instances, Instance{Name: fmt.Sprint("c-", i)})
	}
	w.run(20)
	return w
}

func (w *world) at(name string) *Instance {
	return &w.v.Instances[slices.IndexFunc(w.v.Instances, func(i Instance) bool { return i.Name == name })]
}

func (w *world) run(ticks int) {
	w.t.Helper()
	for range ticks {
		w.kubernetes()
		w.plan()
		w.operate()
		w.v.Update.Now = w.v.Update.Now.Add(time.Second)
	}
}

// runUntil ticks until the update is in a phase.
func (w *world) runUntil(phase Phase) {
	w.t.Helper()
	for range 500 {
		if w.run(1); w.v.Update.Progress.Phase == phase {
			return
		}
	}
	w.t.Fatalf("phase %s was not reached: %+v\n%q", phase, w.v.Update.Progress, w.log)
}

// kubernetes moves each pod one step from terminating over missing and starting to Ready.
func (w *world) kubernetes() {
	for n := range w.v.Instances {
		i := &w.v.Instances[n]
		i.PodAge += time.Second
		switch {
		case i.Pod.Terminating:
			*i = Instance{Name: i.Name}
		case !i.Pod.Exists && w.v.Update.Stopped == "":
			w.uids++
			*i = Instance{Name: i.Name, Pod: Pod{Exists: true, UID: fmt.Sprint(w.uids), Revision: w.v.Update.Template, Recorded: true}}
			i.Pod.ManagerImage = w.manager
		case i.Pod.Exists && i.PodAge > 2*time.Second:
			w.start(i)
		}
		i.Pod.Outdated = i.Pod.Exists && i.Pod.ManagerImage != w.manager
		i.Pod.Online = w.online != nil
	}
}

func (w *world) start(i *Instance) {
	up := !w.crashes(i.Name, i.Pod.Revision) && !i.Unschedulable && i.Pod.ManagerImage != "bad"
	i.Reachable, i.Working, i.Crash = !i.Unschedulable, true, ""
	i.Pod.Ready, i.InSync, i.ReportsReady, i.MySQLRunning = up, up, up, up
	i.Pod.WasReady = i.Pod.WasReady || up
	if !up && !i.Unschedulable {
		i.Crash = "mysqld exited"
		i.Pod.NotReadyFor += time.Second
	}
	i.CrashLooping = i.CrashLooping || w.loops != nil && w.loops(i.Name, i.Pod.Revision)
	if i.CrashLooping && (w.v.Update.Now.Unix()+3*int64(i.Name[2]))%6 < 3 { // neighbours take turns, and stay in sync
		i.Pod.Ready, i.ReportsReady, i.MySQLRunning, i.Crash = false, false, false, "out of memory"
	}
}

// plan does the planner's part: a switchover on request, and a failover.
func (w *world) plan() {
	p := w.v.Update.Progress
	others := w.v.matching(func(i Instance) bool { return i.Name != w.v.Primary && isHealthy(i) })
	switch {
	case len(others) == 0:
	case !isHealthy(w.v.instance(w.v.Primary)):
		w.v.Primary = others[0].Name
	case p.AwaitsSwitchover() && p.Instance == w.v.Primary:
		w.v.Primary, w.log = others[0].Name, append(w.log, "switchover")
	}
	w.v.Update.Healthy = len(w.v.matching(isHealthy)) == len(w.v.Instances)
}

// operate is one reconcile.
func (w *world) operate() {
	w.t.Helper()
	w.v.Update.Template = TemplateRevision(w.v)
	w.manager = w.operator
	if m := w.v.Update.Progress.Manager; m.Failure != "" {
		w.manager = m.Previous
	}
	step := Next(w.v)
	if w.flushing && FlushesFirst(w.v, step) {
		step = WhileFlushing(w.v, step)
	}
	if err := Check(w.v, step); err != nil {
		w.t.Fatalf("%+v: %v\n%+v", step, err, w.v)
	}
	switch goal := w.v.Update.Progress.Goal(); step.Action {
	case ActionStore:
		w.v.Update.Progress = *step.Progress
	case ActionUpdate, ActionRestart, ActionRecreate:
		w.log = append(w.log, step.Instance+"="+w.v.Update.Template)
		w.deletePod(step.Instance)
	case ActionApply:
		w.log = append(w.log, step.Instance+"~"+goal)
		result, pod := OnlineResult{State: w.online(step.Instance, goal), Message: "rejected"}, &w.at(step.Instance).Pod
		pod.Revision, pod.Applying = goal, result.State != OnlineDone
		w.v.Update.Progress = AfterOnline(w.v.Update.Progress, result)
	case ActionRefuse:
		w.log, w.v.Request = append(w.log, "refused: "+step.Message), Request{}
	case ActionComplete:
		w.v.Request = Request{}
	case ActionNone:
	}
}

func (w *world) deletePod(name string) {
	if i := w.at(name); i.Pod.Exists {
		i.Pod.Terminating, i.Pod.Ready, i.ReportsReady, i.InSync = true, false, false, false
	}
}

// expect runs until nothing more can happen, and checks the phase and the actions since the last call.
func (w *world) expect(phase Phase, what Wait, actions ...string) {
	w.t.Helper()
	w.run(300)
	if p := w.v.Update.Progress; p.Phase != phase || p.WaitingFor != what || !slices.Equal(w.log, actions) {
		w.t.Fatalf("actions = %q, want %q; want phase %s waiting for %q, got %+v", w.log, actions, phase, what, p)
	}
	w.log = nil
}
