// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// World is one cluster with its network, operators and clients. Its behavior depends only on its seed.
type World struct {
	Spec    planner.Spec
	Request planner.Request
	// HA is what is stored (status.ha); Store and the operators write it.
	HA        planner.HA
	Instances []*Instance
	Operators []*Operator
	// Bug is the planted bug, if any.
	Bug Bug

	now   time.Duration
	queue queue
	rng   *rand.Rand
	net   network

	// outside is the zero value unless the cluster follows or has followed.
	outside outside
	site    site
	// scale is nil until ScaleTo is called.
	scale *scaleModel
	// version is the resourceVersion of what is stored.
	version int
	// ghosts are instances on partitioned nodes that keep running although Kubernetes has replaced them.
	ghosts []*Instance
	// destroyed is true if a volume with data was lost.
	destroyed bool

	clients []*client
	// stepFaults are faults that wait for a step.
	stepFaults []Fault
	ledger     ledger
	counts     Counts
	broken     error
	// fixedTimes replaces all random delays with fixed ones.
	fixedTimes bool
	// noted receives events, for traces and scripts.
	noted func(format string, args ...any)
	// decided receives each decision of an operator.
	decided func(o *Operator, d planner.Decision)

	ids     int
	written []transaction
	highest counters
	sources []string
	sets    map[string]gtid.Set
	key     []byte
}

// epochStart is the wall-clock time at which a world starts.
func epochStart() time.Time { return time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC) }

// New makes a world of n empty instances, without an operator.
func New(seed uint64, n, minInSync int) *World {
	w := &World{
		Spec: planner.Spec{Replicas: n, MinInSync: minInSync, Database: "app", Owner: "app"},
		rng:  rand.New(rand.NewPCG(seed, 0)),
		sets: map[string]gtid.Set{},
	}
	w.Grow(n)
	return w
}

// Grow raises the number of instances.
func (w *World) Grow(n int) {
	w.Spec.Replicas = max(w.Spec.Replicas, n)
	for o := len(w.Instances); o < n; o++ {
		w.Instances = append(w.Instances, newInstance(w, o))
	}
	w.objectsChanged()
}

// Get returns an instance by name; it panics for a name that does not exist.
func (w *World) Get(name string) *Instance {
	i := w.find(name)
	if i == nil {
		panic("no instance " + name)
	}
	return i
}

func (w *World) find(name string) *Instance {
	n := slices.IndexFunc(w.Instances, func(i *Instance) bool { return i.Name == name })
	if n < 0 {
		return nil
	}
	return w.Instances[n]
}

// Now returns the wall-clock time.
func (w *World) Now() time.Time { return epochStart().Add(w.now) }

// Err returns the first invariant violation.
func (w *World) Err() error { return w.broken }

// after schedules an event.
func (w *World) after(d time.Duration, do func()) { w.queue.push(w.now+d, do) }

// step runs the next event and checks the invariants.
func (w *World) step() {
	e := w.queue.pop()
	w.now = e.at
	e.do()
	w.check()
}

// Run advances the time by d.
func (w *World) Run(d time.Duration) { w.Until(d, func() bool { return false }) }

// Until advances the time until a condition holds, by at most the given duration. It reports whether the condition
// holds.
func (w *World) Until(most time.Duration, so func() bool) bool {
	for end := w.now + most; w.broken == nil; w.step() {
		if so() {
			return true
		}
		if len(w.queue.events) == 0 || w.queue.events[0].at > end {
			w.now = end
			return so()
		}
	}
	return false
}

// between returns a random duration. Every action is delayed, so that any event can overtake any other.
func (w *World) between(low, high time.Duration) time.Duration {
	if w.fixedTimes {
		return (low + high) / 2
	}
	return low + time.Duration(w.rng.Int64N(int64(high-low)+1))
}

// oneIn returns true with probability 1/n.
func (w *World) oneIn(n int) bool { return !w.fixedTimes && w.rng.IntN(n) == 0 }

func (w *World) id(prefix string) string {
	w.ids++
	return prefix + strconv.Itoa(w.ids)
}

// notef reports an event to the listener.
func (w *World) notef(format string, args ...any) {
	if w.noted != nil {
		w.noted(format, args...)
	}
}

// failf records the first invariant violation, which stops the world.
func (w *World) failf(format string, args ...any) {
	if w.broken == nil {
		w.broken = fmt.Errorf(format, args...)
	}
}

// Store writes the status from outside the operator, as a user or a restore does.
func (w *World) Store(ha planner.HA) {
	w.HA = ha
	w.ledger.authoritative = false
	if w.scale != nil && !ha.Bootstrapped {
		w.scale.state = scaling.State{}
	}
	w.stored()
}

// stored notifies the watchers of the status.
func (w *World) stored() {
	w.version++
	w.ledger.dirty = true
	for _, o := range w.Operators {
		o.watch()
	}
	w.triggerStepFaults()
}

// compareAndSwap writes the status only if it is unchanged since the operator read it.
func (w *World) compareAndSwap(read int, next planner.HA) bool {
	if read != w.version {
		return false
	}
	before := w.HA
	w.HA = next.Clone()
	w.HA.Revision++
	w.stored()
	w.checkStored(before, w.HA)
	return true
}

// objectsChanged wakes the operators after a change to a pod, a PVC, a node or the spec.
func (w *World) objectsChanged() {
	for _, o := range w.Operators {
		o.wake(w.between(time.Millisecond, 50*time.Millisecond))
	}
}
