// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Fault is a failure or user action at a given time. A run draws all its faults in advance, so that a failing run can
// be replayed with fewer.
type Fault struct {
	At, For time.Duration
	// During delays the fault until the named step is in progress, when a protocol is most vulnerable.
	During string
	Kind   string
	// A and B are ordinals, or onPrimary.
	A, B int
}

// onPrimary stands for the instance that is the primary when the fault occurs.
const onPrimary = -1

// String describes the fault on one line.
func (f Fault) String() string {
	text := fmt.Sprintf("%s %s", f.Kind, ordinalName(f.A))
	if f.B != f.A {
		text += " " + ordinalName(f.B)
	}
	if f.During != "" {
		text += " during " + f.During
	}
	return fmt.Sprintf("%s for %s", text, f.For.Round(time.Millisecond))
}

func ordinalName(n int) string {
	if n == onPrimary {
		return "primary"
	}
	return fmt.Sprintf("c-%d", n)
}

// faultContext is a fault with its targets resolved.
type faultContext struct {
	w    *World
	a, b *Instance
	f    Fault
}

// faultKind defines how a kind of fault begins and ends. Its weight reflects how common it is in production.
type faultKind struct {
	kind       string
	weight     int
	begin, end func(faultContext)
}

// faultKinds returns all kinds of faults.
func faultKinds() []faultKind {
	return slices.Concat(processFaults(), volumeFaults(), networkFaults(), operatorFaults(), userActions())
}

func processFaults() []faultKind {
	return []faultKind{
		{"kill", 12, func(x faultContext) { x.a.Kill() }, nil},
		{"kill isolated", 6, faultContext.killIsolated, func(x faultContext) { x.others(x.w.HealLink) }},
		{"kill with slow recovery", 4, func(x faultContext) { x.a.Recovery = 10 * x.f.For; x.a.Kill() }, func(x faultContext) { x.a.Recovery = 0 }},
		{"crash", 6, func(x faultContext) { x.a.Crash() }, nil},
		{"power off", 8, func(x faultContext) { x.a.PowerOff() }, func(x faultContext) { x.a.PowerOn() }},
		{"freeze", 5, func(x faultContext) { x.a.Freeze() }, func(x faultContext) { x.a.Thaw() }},
		{"hang", 4, func(x faultContext) { x.a.Hang(planner.HangProbe) }, func(x faultContext) { x.a.Unhang() }},
		{"delete", 5, func(x faultContext) { x.a.Delete() }, nil},
		{"drain", 4, faultContext.drain, func(x faultContext) { x.a.Leave(false) }},
		{"remove pod", 4, func(x faultContext) { x.a.RemovePod() }, func(x faultContext) { x.a.CreatePod() }},
	}
}

func volumeFaults() []faultKind {
	return []faultKind{
		{"wipe", 5, func(x faultContext) { x.ifRedundant(func() { x.a.Wipe(x.f.For) }) }, nil},
		{"swap volume", 2, faultContext.swap, nil},
		{"stall disk", 3, func(x faultContext) { x.a.Hang(planner.HangDisk) }, func(x faultContext) { x.a.Unhang() }},
		{"fill disk", 2, func(x faultContext) { x.a.Fill() }, func(x faultContext) { x.a.Unhang() }},
		{"restore volume", 1, faultContext.restoreVolume, nil},
		{"replace", 3, func(x faultContext) { x.ifRedundant(x.a.Replace) }, nil},
		{"fall behind", 3, func(x faultContext) { x.a.Behind = x.f.For }, func(x faultContext) { x.a.Behind = 0 }},
		// Only withBacklogs adds these two.
		{"rebuild", 0, func(x faultContext) { x.a.Rebuild(x.f.For) }, nil},
		{"block applier", 0, func(x faultContext) { x.a.beginReader() }, func(x faultContext) { x.a.endReader() }},
		{"purge", 2, func(x faultContext) { x.a.Purge() }, nil},
		{"break applier", 2, func(x faultContext) { x.a.BreakApplier() }, nil},
	}
}

func networkFaults() []faultKind {
	heal := func(x faultContext) { x.w.HealLink(x.a, x.b); x.w.HealLink(x.b, x.a) }
	return []faultKind{
		{"cut", 8, func(x faultContext) { x.w.Cut(x.a, x.b); x.w.Cut(x.b, x.a) }, heal},
		{"cut one way", 4, func(x faultContext) { x.w.Cut(x.a, x.b) }, heal},
		{"slow", 4, func(x faultContext) { x.w.Slow(x.a, x.b); x.w.Slow(x.b, x.a) }, heal},
		{"isolate", 5, func(x faultContext) { x.others(x.w.Cut) }, func(x faultContext) { x.others(x.w.HealLink) }},
		{"hide", 6, func(x faultContext) { x.operators(x.w.Cut) }, func(x faultContext) { x.operators(x.w.HealLink) }},
		{"lose orders", 4, func(x faultContext) { x.w.net.lossy = true }, func(x faultContext) { x.w.net.lossy = false }},
	}
}

func operatorFaults() []faultKind {
	start := func(x faultContext) { x.operator().Lag = 0; x.operator().Start() }
	return []faultKind{
		{"stop operator", 6, func(x faultContext) { x.operator().Stop() }, start},
		{"crash operator", 6, func(x faultContext) { x.operator().Stop(); x.operator().Start() }, nil},
		{"lose status", 1, func(x faultContext) { x.w.Store(planner.HA{}) }, nil},
		{"restore status", 1, faultContext.restoreStatus, nil},
		{"delay cache", 3, func(x faultContext) { x.operator().Lag = x.f.For / 4 }, start},
		{"set clock", 3, faultContext.setClock, nil},
		{"hand over", 4, func(x faultContext) { x.operator().Stop(); x.setClock() }, start},
	}
}

// userActions returns the requests and spec changes that users make.
func userActions() []faultKind {
	return []faultKind{
		{"promote", 6, func(x faultContext) { x.w.Promote(planner.Request{Promote: x.a.Name}) }, nil},
		{"force", 2, func(x faultContext) { x.w.Promote(planner.Request{Promote: x.a.Name, Force: true}) }, nil},
		{"accept loss", 2, faultContext.acceptLoss, nil},
		{"fence", 4, func(x faultContext) { x.a.Fence(true) }, func(x faultContext) { x.a.Fence(false) }},
		{"add instance", 1, func(x faultContext) { x.w.Grow(min(7, len(x.w.Instances)+1)) }, nil},
		// It has no weight, so that only Scenario.WithScaling adds it and the other scenarios keep their seeds.
		{"scale", 0, func(x faultContext) { x.w.ScaleTo(1 + x.f.B) }, nil},
		{"change minInSync", 1, func(x faultContext) {
			x.w.Spec.MinInSync = 1 + x.f.B%x.w.Spec.Replicas
			x.w.objectsChanged()
		}, nil},
	}
}

// scheduleFault schedules a fault.
func (w *World) scheduleFault(f Fault) {
	w.after(f.At, func() {
		if f.During == "" {
			w.inject(f)
		} else {
			w.stepFaults = append(w.stepFaults, f)
		}
	})
}

// triggerStepFaults injects the faults that were waiting for the step that was just stored.
func (w *World) triggerStepFaults() {
	w.stepFaults = slices.DeleteFunc(w.stepFaults, func(f Fault) bool {
		if f.During != w.HA.Step {
			return false
		}
		w.after(w.between(0, 300*time.Millisecond), func() { w.inject(f) })
		return true
	})
}

func (w *World) inject(f Fault) {
	kinds := faultKinds()
	t := kinds[slices.IndexFunc(kinds, func(t faultKind) bool { return t.kind == f.Kind })]
	x := faultContext{w: w, a: w.target(f.A), b: w.target(f.B), f: f}
	w.notef("! %s", f)
	t.begin(x)
	if t.end != nil {
		w.after(f.For, func() {
			w.notef("! end of %s", f)
			t.end(x)
		})
	}
}

func (w *World) target(ordinal int) *Instance {
	if ordinal != onPrimary {
		return w.Instances[ordinal%min(len(w.Instances), w.setReplicas())]
	}
	if i := w.find(w.HA.Primary); i != nil {
		return i
	}
	return w.Instances[0]
}

func (x faultContext) operator() *Operator { return x.w.Operators[max(0, x.f.B)%len(x.w.Operators)] }

func (x faultContext) operators(do func(from, to Node)) {
	for _, o := range x.w.Operators {
		do(x.a, o)
		do(o, x.a)
	}
}

// others applies do to all links of the target.
func (x faultContext) others(do func(from, to Node)) {
	x.operators(do)
	for _, i := range x.w.Instances {
		if i != x.a {
			do(x.a, i)
			do(i, x.a)
		}
	}
}

// ifRedundant destroys data only if another member of the in-sync set is intact. A cluster that has lost every copy
// can only refuse, which the scripted scenarios cover.
func (x faultContext) ifRedundant(destroy func()) {
	for _, i := range x.w.Instances {
		if i != x.a && i.intactMember() {
			destroy()
			return
		}
	}
}

// swap removes a volume and later mounts it in place of its replacement.
func (x faultContext) swap() {
	x.ifRedundant(func() {
		old := x.a.Wipe(x.f.For / 4)
		x.w.after(x.f.For, func() { x.ifRedundant(func() { x.a.Mount(old) }) })
	})
}

// restoreStatus restores an older copy of the status. The planner trusts it while no instance with a newer marker is
// reachable (ADR 0008), so all instances must be reachable.
func (x faultContext) restoreStatus() {
	old := x.w.HA.Clone()
	x.w.after(x.f.For, func() {
		if !slices.ContainsFunc(x.w.Instances, func(i *Instance) bool { return !i.up || i.frozen || !x.w.reachedByOperator(i) }) {
			x.w.Store(old)
		}
	})
}

// restoreVolume restores an older copy of the volume of a replica that is not in sync. Two cases are excluded because
// they cannot be detected: a member that has forgotten writes it acknowledged, and a former primary that is still
// running and would ask a peer that has forgotten the failover.
func (x faultContext) restoreVolume() {
	old := x.a.Backup()
	x.a.RemovePod()
	x.w.after(x.f.For, func() {
		if ha := x.w.HA; x.a.Name != ha.Primary && !slices.Contains(ha.InSync, x.a.member()) && len(x.w.ghosts) == 0 {
			x.ifRedundant(func() { x.a.Mount(old) })
		}
		x.w.after(5*time.Second, x.a.CreatePod)
	})
}

// setClock permanently skews an operator's clock. Stored deadlines range from seconds to a minute, so small and large
// skews have different effects.
func (x faultContext) setClock() {
	most := []time.Duration{10 * time.Second, time.Minute, time.Hour}[x.w.rng.IntN(3)]
	x.operator().Ahead = x.w.between(-most, most)
	x.w.notef("%s: clock is ahead by %s", x.operator().Name, x.operator().Ahead)
}

// killIsolated kills mysqld when no replica has received its last transactions.
func (x faultContext) killIsolated() {
	x.others(x.w.Cut)
	x.w.after(min(x.f.For/2, time.Second), x.a.Kill)
}

// acceptLossDelay is how long the user waits before accepting data loss.
const acceptLossDelay = 5 * time.Second

// acceptLoss promotes an instance with data loss if the cluster is not available. The user adds force only if no old
// primary is running and none can start where the operator cannot reach it.
func (x faultContext) acceptLoss() {
	x.w.after(acceptLossDelay, func() {
		if available, _ := x.operator().last.Available.Get(); available {
			return
		}
		runs := slices.ContainsFunc(x.w.allInstances(), func(i *Instance) bool {
			return i.server != nil && i.server.open || !x.w.net.linked(i.end, x.operator().end)
		})
		x.w.Promote(planner.Request{Promote: x.b.Name, AcceptDataLoss: true, Force: !runs})
	})
}

// drain cordons the node and then deletes the pod.
func (x faultContext) drain() {
	x.a.Leave(true)
	x.w.after(x.f.For/2, x.a.Delete)
}
