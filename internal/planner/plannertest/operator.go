// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/planner"
)

// Operator is one process of the operator. Two may believe to be the leader.
type Operator struct {
	w    *World
	end  endpoint
	Name string

	up   bool
	life int
	// Lag is how far what it reads of the API server may be behind.
	Lag time.Duration
	// Ahead is by how much its clock is ahead of the true time. It measures by it what is stored, as another operator may have
	// stored it; how long ago it heard somebody is measured by a clock that nobody sets.
	Ahead time.Duration

	ha      planner.HA // as its cache has it
	version int        // the resourceVersion of that
	seen    map[*Instance]*sight
	busy    bool
	again   bool // something changed while it was busy
	alarm   alarm
	plans   int
	last    planner.Decision
}

// sight is what one operator knows of an instance.
type sight struct {
	report   planner.Report
	known    bool
	snapshot int64
	pod      int
	heard    time.Duration
	// recreated: the operator knew the pod before this one, and has not heard this one.
	recreated bool
}

// Operate starts an operator.
func (w *World) Operate() *Operator {
	o := &Operator{w: w, end: w.net.join(), Name: "operator"}
	if len(w.Operators) > 0 {
		o.Name = "other operator"
	}
	w.Operators = append(w.Operators, o)
	o.Start()
	return o
}

func (o *Operator) where() endpoint { return o.end }

// Stop ends the process between any two things it does.
func (o *Operator) Stop() {
	o.up, o.busy, o.alarm = false, false, alarm{}
	o.life++
	o.w.checkSoon()
	for _, i := range o.w.everybody() {
		i.poke(o.w.between(poll, 2*poll))
	}
}

// Start starts it with an empty memory.
func (o *Operator) Start() {
	if o.up {
		return
	}
	o.up, o.seen = true, map[*Instance]*sight{}
	o.read()
	o.wake(o.w.between(10*time.Millisecond, 500*time.Millisecond))
}

func (o *Operator) read() { o.ha, o.version = o.w.HA.Clone(), o.w.version }

// watch lets the cache learn of a write, some time later.
func (o *Operator) watch() {
	if !o.up {
		return
	}
	ha, version := o.w.HA, o.w.version
	o.later(o.w.between(time.Millisecond, 20*time.Millisecond)+o.Lag, func() {
		if version > o.version {
			o.ha, o.version = ha.Clone(), version
			o.wake(o.w.soon())
		}
	})
}

func (o *Operator) later(after time.Duration, do func()) {
	life := o.life
	o.w.after(after, func() {
		if o.up && o.life == life {
			do()
		}
	})
}

// wake plans after a while, unless it does so sooner.
func (o *Operator) wake(after time.Duration) {
	if !o.up {
		return
	}
	o.alarm.set(o.w.now, after, o.later, func() {
		if o.busy {
			o.again = true
			return
		}
		o.pass()
	})
}

// hears tells whether the instance's stream arrives.
func (o *Operator) hears(i *Instance) bool {
	return o.up && i.up && !i.frozen && o.w.net.reaches(i.end, o.end)
}

// heard tells whether any operator talks to the instance. A world that has none is played by one from outside.
func (w *World) heard(i *Instance) bool {
	if len(w.Operators) == 0 {
		return true
	}
	for _, o := range w.Operators {
		if o.up && !i.ghost && w.net.linked(o.end, i.end) {
			return true
		}
	}
	return false
}

// tell sends a snapshot; the operator takes in none that is older than what it has.
func (o *Operator) tell(i *Instance) {
	if !o.hears(i) {
		return
	}
	s := o.look(i)
	o.later(o.w.latency(i.end, o.end), func() {
		if o.take(i, s) {
			o.wake(o.w.soon())
		}
	})
}

// look is the instance's present word.
func (o *Operator) look(i *Instance) sight {
	i.snapshot++
	return sight{report: i.Report(), known: true, snapshot: i.snapshot, pod: i.pods, heard: o.w.now}
}

func (o *Operator) take(i *Instance, s sight) bool {
	have := o.sight(i)
	if s.pod != have.pod || s.snapshot <= have.snapshot {
		return false
	}
	*have = s
	return true
}

// sight returns what is known of the pod that exists now.
func (o *Operator) sight(i *Instance) *sight {
	s := o.seen[i]
	if s == nil || s.pod != i.pods {
		s = &sight{pod: i.pods, heard: o.w.now, recreated: s != nil}
		o.seen[i] = s
	}
	return s
}

// refresh is a heartbeat. They are not events of their own: it is enough that whoever looks has heard one not long ago.
func (o *Operator) refresh(i *Instance) { o.take(i, o.look(i)) }

// silent lets the operator notice that heartbeats do not come any more.
func (o *Operator) silent() {
	o.wake(planner.FailureThreshold + o.w.between(time.Millisecond, time.Second))
}

// View is what an operator that hears everything at once would know.
func (w *World) View() planner.View {
	return w.view(w.HA, func(i *Instance) sight {
		if !i.up || i.frozen {
			return sight{heard: w.now - time.Minute}
		}
		return sight{report: i.Report(), known: true, heard: w.now}
	})
}

func (w *World) view(ha planner.HA, see func(*Instance) sight) planner.View {
	v := planner.View{
		Now: w.Now(), Spec: w.Spec, HA: ha.Clone(), Request: w.Request,
		Instances: make([]planner.Instance, 0, len(w.Instances)),
	}
	if !ha.Bootstrapped {
		v.NewUID = fmt.Sprintf("cluster-%08x", w.rng.Uint32())
	}
	for _, i := range w.Instances {
		s := see(i)
		p := planner.Instance{
			Name: i.Name, Ordinal: i.Ordinal, PVC: i.pvc, Pod: i.pod, Deleting: i.deleting, Unbound: i.Unbound,
			Obstacle: i.Obstacle, Leaving: i.Leaving, FenceWanted: i.FenceWanted, Gone: !i.pod && !i.up, Silence: w.now - s.heard,
			Recreated: s.recreated && i.pod,
		}
		if s.known && i.pod {
			p.Report = planner.Of(s.report)
		}
		v.Instances = append(v.Instances, p)
	}
	return v
}

// see returns what the operator knows of an instance; a heartbeat is never older than a second.
func (o *Operator) see(i *Instance) sight {
	s := o.sight(i)
	switch {
	case !o.hears(i):
	case o.w.net.slow[i.end]&(1<<o.end) != 0:
		s.heard = max(s.heard, o.w.now-planner.FailureThreshold)
	case o.w.now-s.heard >= time.Second || o.w.oneIn(2):
		o.refresh(i)
	}
	return *s
}

// pass decides, and carries the decision out: the write, or the orders.
func (o *Operator) pass() {
	v := o.w.view(o.ha, o.see)
	v.Now = v.Now.Add(o.Ahead)
	v = o.w.Bug.view(v)
	d := o.w.Bug.decision(v, planner.Plan(v))
	o.plans++
	o.last = d
	o.w.counts.Plans++
	o.w.checkDecision(o, v, d)
	if o.w.decided != nil {
		o.w.decided(o, d)
	}
	if d.Wait > 0 {
		o.wake(d.Wait)
	}
	if d.Persist == nil && len(d.Orders) == 0 {
		return
	}
	o.busy = true
	o.w.counts.Acts++
	if d.Persist != nil {
		o.persist(*d.Persist)
		return
	}
	o.send(v.HA, d.Orders)
}

// persist stores the state decided on. After a conflict the operator looks again.
func (o *Operator) persist(next planner.HA) {
	version := o.version
	o.later(o.w.between(2*time.Millisecond, 20*time.Millisecond), func() {
		if o.w.compareAndSwap(version, next) && o.Lag == 0 {
			o.read()
			o.again = true
		}
		o.done()
	})
}

// send sends orders one after the other, so that the process may end between any two.
func (o *Operator) send(from planner.HA, orders []planner.Order) {
	if len(orders) == 0 {
		o.later(o.w.between(5*time.Millisecond, 15*time.Millisecond), o.done) // the answers
		return
	}
	i := o.w.find(orders[0].Instance)
	if i == nil {
		o.send(from, orders[1:])
		return
	}
	o.transmit(i, from, orders[0])
	if o.w.net.lossy && o.w.oneIn(4) {
		o.w.after(o.w.between(0, 10*time.Second), func() { o.arrive(i, from, orders[0]) })
	}
	o.later(o.w.between(time.Millisecond, 10*time.Millisecond), func() { o.send(from, orders[1:]) })
}

func (o *Operator) transmit(i *Instance, from planner.HA, order planner.Order) {
	if !o.w.net.reaches(o.end, i.end) || o.w.net.lossy && o.w.oneIn(4) {
		return
	}
	o.w.after(o.w.latency(o.end, i.end), func() { o.arrive(i, from, order) })
}

// arrive hands an order over. Whoever sent it may be gone by then.
func (o *Operator) arrive(i *Instance, from planner.HA, order planner.Order) {
	i.awake(func() {
		if refused := o.w.Deliver(from, order); refused != "" {
			o.w.notef("%s refuses %s: %s", i.Name, order.Kind, refused)
		}
	})
}

// done ends a pass.
func (o *Operator) done() {
	o.busy = false
	if o.again {
		o.again = false
		o.wake(o.w.soon())
	}
}
