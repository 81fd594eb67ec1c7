// SPDX-License-Identifier: Apache-2.0

package plannertest

import "time"

// endpoint is the network address of an instance or an operator.
type endpoint int

// network holds, for each sender, bit sets of the receivers that are partitioned from it or have a slow link.
type network struct {
	ends      endpoint
	cut, slow []uint64
	// lossy loses one order in four and repeats another.
	lossy bool
}

func (n *network) join() endpoint {
	n.cut, n.slow = append(n.cut, 0), append(n.slow, 0)
	n.ends++
	return n.ends - 1
}

// reaches reports whether messages from one endpoint arrive at the other.
func (n *network) reaches(from, to endpoint) bool { return n.cut[from]&(1<<to) == 0 }

// linked reports whether messages arrive in both directions.
func (n *network) linked(a, b endpoint) bool { return n.reaches(a, b) && n.reaches(b, a) }

// latency is how long a message takes.
func (w *World) latency(from, to endpoint) time.Duration {
	if w.net.slow[from]&(1<<to) != 0 {
		return w.between(200*time.Millisecond, 3*time.Second)
	}
	return w.between(time.Millisecond, 5*time.Millisecond)
}

// Cut drops all messages in one direction.
func (w *World) Cut(from, to Node) {
	w.disrupt(func() { w.net.cut[from.where()] |= 1 << to.where() })
}

// Heal restores all links.
func (w *World) Heal() {
	clear(w.net.cut)
	clear(w.net.slow)
	w.net.lossy = false
	w.relinked()
}

// HealLink restores one direction of a link.
func (w *World) HealLink(from, to Node) {
	w.net.cut[from.where()] &^= 1 << to.where()
	w.net.slow[from.where()] &^= 1 << to.where()
	w.relinked()
}

// Slow delays all messages in one direction.
func (w *World) Slow(from, to Node) { w.net.slow[from.where()] |= 1 << to.where() }

// Node is an instance or an operator.
type Node interface{ where() endpoint }

// disrupt runs an action that may make instances unreachable, and wakes the operators when real ones would notice:
// after the last heartbeat has aged.
func (w *World) disrupt(do func()) {
	type pair struct {
		o *Operator
		i *Instance
	}
	var heard []pair
	for _, o := range w.Operators {
		for _, i := range w.Instances {
			if o.reaches(i) {
				heard = append(heard, pair{o, i})
			}
		}
	}
	for _, p := range heard {
		p.o.refresh(p.i)
	}
	do()
	for _, p := range heard {
		if !p.o.reaches(p.i) {
			p.o.scheduleSilenceCheck()
		}
	}
	for _, i := range w.allInstances() {
		i.linksChanged()
	}
}

// relinked lets instances and operators notice that links are up again.
func (w *World) relinked() {
	for _, i := range w.allInstances() {
		i.linksChanged()
		i.changed() // snapshots sent in the meantime were lost
	}
	for _, o := range w.Operators {
		o.wake(w.between(100*time.Millisecond, 2*time.Second))
	}
}

// allInstances returns every instance, including those that Kubernetes has replaced.
func (w *World) allInstances() []*Instance {
	if len(w.ghosts) == 0 {
		return w.Instances
	}
	return append(append([]*Instance(nil), w.Instances...), w.ghosts...)
}
