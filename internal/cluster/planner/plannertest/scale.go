// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
)

// scaleModel holds the objects that scale-in works on, apart from pods and volumes.
type scaleModel struct {
	// state is what is stored (status.scaling). It shares its resourceVersion with World.HA.
	state scaling.State
	// set is the replica count of the StatefulSet.
	set int
	// uids numbers the PVCs, and retained holds those that are marked as retained.
	uids     map[*disk]string
	retained map[*disk]bool
	// defaultMinInSync is true if minInSync follows the number of instances.
	defaultMinInSync bool
}

// WithScaling returns the scenario with one to three changes of spec.replicas. They follow each other within seconds,
// so a later one often reverses an earlier one that is in progress.
func (s Scenario) WithScaling() Scenario {
	rng := rand.New(rand.NewPCG(s.Seed, 2))
	s.Faults = slices.Clone(s.Faults)
	at, replicas := time.Duration(rng.Int64N(int64(10*time.Second))), 1+rng.IntN(s.Spec.Replicas)
	for range 1 + rng.IntN(3) {
		s.Faults = append(s.Faults, Fault{Kind: "scale", At: at, B: replicas - 1})
		longest := []time.Duration{300 * time.Millisecond, 3 * time.Second, 20 * time.Second}[rng.IntN(3)]
		at, replicas = at+time.Duration(rng.Int64N(int64(longest))), 1+rng.IntN(5)
	}
	return s
}

// ScaleTo sets spec.replicas. From then on the operators run package scaling.
func (w *World) ScaleTo(n int) {
	if w.scale == nil {
		w.scale = &scaleModel{set: len(w.Instances), uids: map[*disk]string{}, retained: map[*disk]bool{}}
	}
	if w.scale.state.Phase != scaling.Idle && n >= w.scale.set {
		w.counts.Reversals++
	}
	w.scale.defaultMinInSync = w.Spec.MinInSync == min(w.Spec.Replicas, 2)
	if w.Spec.Replicas, w.Spec.MinInSync = n, min(w.Spec.MinInSync, n); w.scale.defaultMinInSync {
		w.Spec.MinInSync = min(n, 2)
	}
	w.objectsChanged()
}

// setReplicas returns the number of ordinals for which the StatefulSet controller creates pods.
func (w *World) setReplicas() int {
	if w.scale == nil {
		return math.MaxInt
	}
	return w.scale.set
}

func (w *World) scalingState() scaling.State {
	if w.scale == nil {
		return scaling.State{}
	}
	return w.scale.state
}

// scaled reports whether the cluster has the instances of its spec and no others.
func (w *World) scaled() bool {
	return w.scale == nil || w.scale.set == w.Spec.Replicas && w.scale.state.Phase == scaling.Idle
}

// hasPVCWithoutPod reports whether a removed instance has left a PVC, which an adoption waits for.
func (w *World) hasPVCWithoutPod() bool {
	return slices.ContainsFunc(w.Instances, func(i *Instance) bool { return i.pvc && i.Ordinal >= w.setReplicas() })
}

func (w *World) whyScaling() string {
	if w.scale == nil {
		return ""
	}
	v := w.scalingView(w.View(), w.scale.state)
	return fmt.Sprintf("; the StatefulSet has %d replicas, and scaling is %+v: %s", w.scale.set, w.scale.state, scaling.Next(v).Message)
}

// scalingView builds the view as the controller does: of the instances beyond the count, it contains those that have a
// pod or a PVC that is not retained.
func (w *World) scalingView(cluster planner.View, state scaling.State) scaling.View {
	m := w.scale
	v := scaling.View{
		State: state, DefaultMinInSync: m.defaultMinInSync, Existing: m.set, SetScaledIn: m.set <= state.Replicas,
		Volumes: map[string]scaling.Volume{}, Storage: scaling.Storage{Size: 1},
	}
	for _, member := range slices.Concat(cluster.HA.InSync, cluster.HA.Joining) {
		v.Existing = max(v.Existing, w.Get(member.Name).Ordinal+1)
	}
	for _, i := range w.Instances {
		if !i.pvc {
			continue
		}
		if m.uids[i.disk] == "" {
			m.uids[i.disk] = strconv.Itoa(len(m.uids) + 1)
		}
		v.Volumes[i.Name] = scaling.Volume{UID: m.uids[i.disk], Retained: m.retained[i.disk]}
	}
	count := state.Count(cluster.Spec.Replicas, v.Existing)
	cluster.Instances = slices.DeleteFunc(cluster.Instances, func(i planner.Instance) bool {
		return i.Ordinal >= count && !i.Pod && (!i.PVC || v.Volumes[i.Name].Retained && cluster.HA.Bootstrapped)
	})
	for n := len(w.Instances); n < count; n++ {
		cluster.Instances = append(cluster.Instances, planner.Instance{Name: ordinalName(n), Ordinal: n})
	}
	v.Cluster = cluster
	return v
}

// scale carries out the next step of package scaling, and returns the view for the planner. Each write is delayed, so
// it races with the planner's and with those of another operator.
func (o *Operator) scale(cluster planner.View) planner.View {
	w := o.w
	if w.scale == nil {
		return cluster
	}
	v := w.scalingView(cluster, o.scaling)
	step, version, spec := scaling.Next(v), o.version, w.Spec
	if err := scaling.Check(v, step); err != nil {
		w.failf("%s decides %s: %w", o.Name, step.Action, err)
	}
	adjusted := scaling.Adjust(v)
	if count := adjusted.Spec.Replicas; count != w.scale.set {
		o.later(w.soon(), func() { w.resize(count) })
	}
	if step.Action != scaling.ActionNone {
		w.counts.Acts++
		o.later(w.soon(), func() {
			if step.Action != scaling.ActionStore || version == w.version && spec == w.Spec {
				w.execute(v.State, step)
			}
		})
	}
	if step.Action != scaling.ActionNone || step.Reason != "" {
		o.wake(time.Second)
	}
	return adjusted
}

// resize models the StatefulSet controller after a change of its replica count.
func (w *World) resize(count int) {
	if count == w.scale.set {
		return
	}
	w.notef("the StatefulSet has %d replicas", count)
	before := w.scale.set
	w.scale.set = count
	for len(w.Instances) < count {
		w.Instances = append(w.Instances, newInstance(w, len(w.Instances)))
	}
	for _, i := range w.Instances {
		switch {
		case i.Ordinal >= count:
			i.Delete()
		case i.Ordinal >= before:
			delete(w.scale.retained, i.disk)
			i.CreatePod()
		}
	}
	w.objectsChanged()
}

func (w *World) execute(state scaling.State, step scaling.Step) {
	if step.Action == scaling.ActionStore {
		w.storeScaling(step)
		return
	}
	i := w.Get(state.Instance)
	switch {
	case !i.pvc || w.scale.retained[i.disk]:
	case step.Action == scaling.ActionRetainVolume:
		w.notef("the PVC of %s is retained", i.Name)
		w.scale.retained[i.disk] = true
		w.counts.RetainedVolumes++
	case w.scale.uids[i.disk] == state.VolumeUID && !i.pod:
		w.notef("the PVC of %s is deleted", i.Name)
		w.overwritten(i, i.disk.log)
		i.disk, i.pvc = &disk{}, false
		w.counts.DeletedVolumes++
	}
	w.objectsChanged()
}

// storeScaling stores a step, and checks that no instance is removed while commits depend on it.
func (w *World) storeScaling(step scaling.Step) {
	w.notef("scaling: %q %s", step.State.Phase, step.State.Instance)
	if step.State.Phase == scaling.Removing && slices.Contains(w.HA.InSync, w.Get(step.State.Instance).member()) {
		w.failf("I6: %s is removed while it is in sync", step.State.Instance)
	}
	w.scale.state = step.State
	if step.HA == nil {
		w.stored()
		return
	}
	w.compareAndSwap(w.version, *step.HA)
}
