// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// replacedPrimary returns a cluster whose first primary, c-0, has just been replaced. It is the only instance that
// holds its last transaction, which was not acknowledged.
func replacedPrimary(t *testing.T, seed uint64, spec planner.Spec) (*World, *Instance) {
	t.Helper()
	w := begin(Scenario{Seed: seed, Spec: spec, Operators: 1}, Options{})
	if !w.Until(time.Minute, w.healthy) {
		t.Fatalf("seed %d: the cluster did not start: %v", seed, w.Err())
	}
	w.Commit()
	w.Run(time.Second)
	old := w.Get("c-0")
	faultContext{w: w, a: old}.others(w.Cut)
	w.Commit()
	if !w.Until(time.Minute, func() bool { return w.HA.Primary != old.Name && w.HA.Opened }) {
		t.Fatalf("seed %d: no failover: %v", seed, w.Err())
	}
	w.Heal()
	return w, old
}

// This is the minimized form of seed 48341. The status is lost while the old primary rewinds. The adoption sees a
// report from before the rewind and adds the instance to HA.Kept, and then the rewind completes.
func TestRewindDuringAdoptionLosesNoAcknowledgedWrite(t *testing.T) {
	overlaps := 0
	for seed := range uint64(40) {
		w, old := replacedPrimary(t, seed, planner.Spec{Replicas: 3, MinInSync: 2})
		if !w.Until(time.Minute, func() bool { return old.rewinding }) {
			t.Fatalf("seed %d: no rewind: %v", seed, w.Err())
		}
		w.Store(planner.HA{})
		w.Until(time.Minute, func() bool { return !old.rewinding })
		if w.HA.Keeps(old.member()) {
			overlaps++
		}
		if !w.Until(recoveryTimeout, func() bool { return w.healthy() && old.inSync() }) {
			t.Fatalf("seed %d: the cluster did not recover: %v; %s", seed, w.Err(), w.why())
		}
		for _, i := range w.Instances {
			if held := w.set(nil, i.disk.held); w.Acked().Count() != 1 || !held.Contains(w.Acked()) {
				t.Errorf("seed %d: %s holds %q; acknowledged: %q", seed, i.Name, held, w.Acked())
			}
		}
	}
	if overlaps == 0 {
		t.Error("no rewind completed on a kept instance, so the case was not tested")
	}
}

func TestRewindOfProtectedTransactionViolatesI6(t *testing.T) {
	keep := func(w *World, i *Instance) { w.HA.Kept = []planner.Member{i.member()} }
	last := func(w *World, i *Instance) transaction { return w.written[i.disk.log[len(i.disk.log)-1]] }
	nothing := func(*World, *Instance) {}
	for name, c := range map[string]struct{ beforeOrder, afterOrder func(*World, *Instance) }{
		"kept before the order": {keep, nothing},
		"acknowledged":          {nothing, func(w *World, i *Instance) { w.ledger.acked = w.ledger.acked.with(last(w, i)) }},
		"acknowledged, then kept by an accepted loss": {nothing, func(w *World, i *Instance) {
			w.ledger.everAcked = w.ledger.everAcked.with(last(w, i))
			keep(w, i)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			w, old := replacedPrimary(t, 1, planner.Spec{Replicas: 3, MinInSync: 2, KeepErrant: true})
			w.Run(time.Minute)
			w.Operators[0].Stop()
			w.ledger.authoritative = false // check I6 only, not I1
			c.beforeOrder(w, old)
			errant, _ := old.Report().Errant.Get()
			order := planner.Order{Kind: planner.OrderRewind, Instance: old.Name, Discard: errant}
			if refused := w.Deliver(w.HA, order); refused != "" {
				t.Fatalf("the rewind was refused: %s", refused)
			}
			c.afterOrder(w, old)
			w.Run(time.Minute)
			if err := w.Err(); err == nil || !strings.HasPrefix(err.Error(), "I6:") {
				t.Errorf("Err() = %v, want a violation of I6", err)
			}
		})
	}
}
