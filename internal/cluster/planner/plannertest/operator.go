// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/scaling"
)

// Operator is one operator process. Two may act as the leader at once.
type Operator struct {
	w    *World
	end  endpoint
	Name string

	up   bool
	life int
	// Lag is how far its cache may be behind the API server.
	Lag time.Duration
	// Ahead is the skew of its wall clock, which it uses for stored times. Heartbeat ages use a monotonic clock.
	Ahead time.Duration

	ha      planner.HA    // cached copy
	scaling scaling.State // cached copy
	version int           // resourceVersion of the cached copies
	seen    map[*Instance]*observation
	busy    bool
	again   bool // something changed while it was busy
	alarm   alarm
	plans   int
	last    planner.Decision
}

// observation is what one operator knows about an instance.
type observation struct {
	report     planner.Report
	known      bool
	snapshot   int64
	pod        int
	receivedAt time.Duration
	// recreated is true if the operator knew the previous pod and has no report from this one.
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

// Stop kills the process between any two of its actions.
func (o *Operator) Stop() {
	o.up, o.busy, o.alarm = false, false, alarm{}
	o.life++
	o.w.checkSoon()
	for _, i := range o.w.allInstances() {
		i.schedulePass(o.w.between(poll, 2*poll))
	}
}

// Start starts the process with no state.
func (o *Operator) Start() {
	if o.up {
		return
	}
	o.up, o.seen = true, map[*Instance]*observation{}
	o.read()
	o.wake(o.w.between(10*time.Millisecond, 500*time.Millisecond))
}

func (o *Operator) read() {
	o.ha, o.scaling, o.version = o.w.HA.Clone(), o.w.scalingState(), o.w.version
}

// watch delivers a status write to the cache after a delay.
func (o *Operator) watch() {
	if !o.up {
		return
	}
	ha, state, version := o.w.HA, o.w.scalingState(), o.w.version
	o.later(o.w.between(time.Millisecond, 20*time.Millisecond)+o.Lag, func() {
		if version > o.version {
			o.ha, o.scaling, o.version = ha.Clone(), state, version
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

// wake schedules a pass, unless an earlier one is scheduled.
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

// reaches reports whether the operator receives the instance's stream.
func (o *Operator) reaches(i *Instance) bool {
	return o.up && i.up && !i.frozen && o.w.net.reaches(i.end, o.end)
}

// reachedByOperator reports whether any operator is connected to the instance. A world without operators is driven by
// an external one.
func (w *World) reachedByOperator(i *Instance) bool {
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

// sendSnapshot sends a snapshot. The operator ignores one that is older than its current one.
func (o *Operator) sendSnapshot(i *Instance) {
	if !o.reaches(i) {
		return
	}
	s := o.snapshotOf(i)
	o.later(o.w.latency(i.end, o.end), func() {
		if o.acceptSnapshot(i, s) {
			o.wake(o.w.soon())
		}
	})
}

// snapshotOf returns the instance's current state.
func (o *Operator) snapshotOf(i *Instance) observation {
	i.snapshot++
	return observation{report: i.Report(), known: true, snapshot: i.snapshot, pod: i.pods, receivedAt: o.w.now}
}

func (o *Operator) acceptSnapshot(i *Instance, s observation) bool {
	have := o.observationOf(i)
	if s.pod != have.pod || s.snapshot <= have.snapshot {
		return false
	}
	*have = s
	return true
}

// observationOf returns what is known about the current pod.
func (o *Operator) observationOf(i *Instance) *observation {
	s := o.seen[i]
	if s == nil || s.pod != i.pods {
		s = &observation{pod: i.pods, receivedAt: o.w.now, recreated: s != nil}
		o.seen[i] = s
	}
	return s
}

// refresh models a heartbeat. Heartbeats are not separate events; it is enough that each pass sees a recent one.
func (o *Operator) refresh(i *Instance) { o.acceptSnapshot(i, o.snapshotOf(i)) }

// scheduleSilenceCheck wakes the operator once heartbeats have been missing for the failure threshold.
func (o *Operator) scheduleSilenceCheck() {
	o.wake(planner.FailureThreshold + o.w.between(time.Millisecond, time.Second))
}

// View returns the view of an operator that has a current report from every running instance.
func (w *World) View() planner.View {
	return w.view(w.HA, func(i *Instance) observation {
		if !i.up || i.frozen {
			return observation{receivedAt: w.now - time.Minute}
		}
		return observation{report: i.Report(), known: true, receivedAt: w.now}
	})
}

func (w *World) view(ha planner.HA, see func(*Instance) observation) planner.View {
	v := planner.View{
		Now: w.Now(), Spec: w.Spec, HA: ha.Clone(), Request: w.Request, Final: w.outside.final,
		Instances: make([]planner.Instance, 0, len(w.Instances)),
	}
	if !ha.Bootstrapped {
		v.NewUID = fmt.Sprintf("cluster-%08x", w.rng.Uint32())
	}
	for _, i := range w.Instances {
		s := see(i)
		p := planner.Instance{
			Name: i.Name, Ordinal: i.Ordinal, PVC: i.pvc, Pod: i.pod, Deleting: i.deleting, Unbound: i.Unbound,
			StartupFailure: i.StartupFailure, Leaving: i.Leaving, FenceWanted: i.FenceWanted, Gone: !i.pod && !i.up, Silence: w.now - s.receivedAt,
			Recreated: s.recreated && i.pod,
		}
		if s.known && i.pod {
			p.Report = planner.Of(s.report)
			m, _ := s.report.Marker.Get()
			p.Differs = i.differing != "" && i.differing == m.Incarnation && i.Name != ha.Primary
			p.Repair = p.Differs && i.repairFrom == ha.Primary
		}
		v.Instances = append(v.Instances, p)
	}
	return w.withSite(v)
}

// observe returns what the operator knows about an instance. On a healthy link, that is at most a second old.
func (o *Operator) observe(i *Instance) observation {
	s := o.observationOf(i)
	switch {
	case !o.reaches(i):
	case o.w.net.slow[i.end]&(1<<o.end) != 0:
		s.receivedAt = max(s.receivedAt, o.w.now-planner.FailureThreshold)
	case o.w.now-s.receivedAt >= time.Second || o.w.oneIn(2):
		o.refresh(i)
	}
	return *s
}

// pass plans and carries out the decision: the status write or the orders.
func (o *Operator) pass() {
	v := o.w.view(o.ha, o.observe)
	v.Now = v.Now.Add(o.Ahead)
	v = o.w.Bug.view(o.scale(v))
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

// persist stores the new state. After a conflict, the operator plans again.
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
		o.later(o.w.between(5*time.Millisecond, 15*time.Millisecond), o.done) // wait for the replies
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

// arrive delivers an order. Its sender may have stopped by then.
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
