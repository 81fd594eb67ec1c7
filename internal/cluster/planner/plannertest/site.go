// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"math/rand/v2"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// site is the role of a cluster that accepts writes, closes for another site, and may open again. The two sites
// together are simulated in package site.
type site struct {
	// standby and promoted are the stored role; both are false until it first changes.
	standby, promoted bool
	// closed is the set that the other site relies on, from the moment at which the primary was seen to be read-only.
	closed planner.Known[gtid.Set]
}

// Site returns the scenario for a site whose role changes close to a fault, and then up to twice more.
func (s Scenario) Site() Scenario {
	rng := rand.New(rand.NewPCG(s.Seed, 3))
	at := max(time.Millisecond, s.Faults[rng.IntN(len(s.Faults))].At-2*time.Second)
	for range 1 + rng.IntN(3) {
		at += time.Duration(rng.Int64N(int64(4*time.Second))) >> (4 * rng.IntN(3))
		s.RoleChanges = append(s.RoleChanges, at)
	}
	return s
}

// changeRole writes the status, so a decision that was made for the old role is not stored.
func (w *World) changeRole() {
	w.site = site{standby: !w.site.standby, promoted: w.site.standby}
	w.notef("the site's role changes; standby: %t", w.site.standby)
	if w.site.standby {
		w.stored() // status.ha keeps its revision, by which a restored status is recognized
	}
	w.objectsChanged()
}

func (w *World) withSite(v planner.View) planner.View {
	if v.Standby = w.site.standby; w.site.promoted {
		v.Final = planner.Of(gtid.Set{})
	}
	return v
}

// checkClosed checks I11: once a site has been seen to be read-only, it acknowledges nothing outside that set.
func (w *World) checkClosed() {
	if closed, seen := w.site.closed.Get(); seen && w.counts.Losses == 0 && !closed.Contains(w.Acked()) {
		w.failf("I11: the site has acknowledged %s, which it did not have when it closed", w.Acked().Subtract(closed))
	} else if !seen && w.site.standby {
		w.site.closed = w.closedSet()
	}
}

func (w *World) closedSet() (closed planner.Known[gtid.Set]) {
	p := w.find(w.HA.Primary)
	if !w.HA.Following || !w.HA.Opened || p == nil || p.server == nil || !p.server.open || !p.server.follows {
		return closed
	}
	r := p.Report()
	if sets, known := r.GTID.Get(); known && r.AppliedEpoch == w.HA.Epoch && r.AppliedRevision == w.HA.Revision {
		return planner.Of(sets.Executed)
	}
	return closed
}

// reopenAfterFailover takes a site for the primary one once another instance has been elected.
func reopenAfterFailover(v planner.View) planner.View {
	if v.Standby && v.HA.Primary != v.Instances[0].Name {
		v.Standby, v.Final = false, planner.Of(gtid.Set{})
	}
	return v
}
