// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// disaster is one way through the manual's steps for a forced promotion of west. Each step is followed by random ones.
type disaster struct {
	*world
	rng *rand.Rand
	err error
}

func (d *disaster) do(action func()) {
	action()
	steps := []func(*node){d.write, (*node).obey, d.publish, d.replicate, d.reconcile, d.round, func(n *node) { d.receive(n, d.rng.IntN(20)) }}
	for range d.rng.IntN(60) {
		steps[d.rng.IntN(len(steps))]([]*node{d.east, d.west}[d.rng.IntN(2)])
		d.err = cmp.Or(d.err, d.check())
	}
}

func (d *disaster) maybe(action func()) {
	if d.rng.IntN(2) == 0 {
		d.do(action)
	}
}

// recreateStandby leaves the new agent with the last state in the archive, or with none.
func (d *disaster) recreateStandby() {
	d.create(d.west, d.west.c.Spec.Sites)
	d.west.received = []*State{nil, new(d.state(d.east))}[d.rng.IntN(2)]
	d.reconcile(d.west)
}

func playDisaster(seed uint64) error {
	d := &disaster{world: newWorld().settle(), rng: rand.New(rand.NewPCG(seed, 0))}
	cut, east := func() { d.cut = true }, d.east.c.Spec.Sites
	forceWest := func() { d.east.forceOther(2); d.round(d.east) }
	d.do(func() { d.archived, d.west.delayed = true, d.rng.IntN(2) == 0 })
	d.maybe(cut)
	d.do([]func(){d.east.hibernate, d.east.hibernate, forceWest}[d.rng.IntN(3)])
	d.maybe(func() { east.Primary = term("west", 2) })
	d.maybe(cut)
	d.maybe(d.recreateStandby)
	d.do(func() { d.west.force(2, "") })
	d.do(func() { d.settle() })
	d.maybe(forceWest)
	d.maybe(func() { east.Force = nil })
	d.do(func() { east.Primary = term("west", 2); d.east.wake() })
	d.do(func() { east.Force = nil })
	if d.cut = false; !d.settle().west.writable || Condition(d.east.c.Status).Status != metav1.ConditionTrue {
		return cmp.Or(d.err, fmt.Errorf("stuck: east: %s; west: %s", Condition(d.east.c.Status).Message, Condition(d.west.c.Status).Message))
	}
	return cmp.Or(d.err, d.check())
}

func TestSimulationOfDisasters(t *testing.T) {
	for seed := range 2 * *seeds {
		if err := playDisaster(seed); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}
