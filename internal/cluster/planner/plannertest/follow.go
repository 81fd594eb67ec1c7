// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"math/rand/v2"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// outsideOrdinal is in the server_uuid of the outside server.
const outsideOrdinal = 99

// outside is the server that a following cluster applies transactions from. The feed sends only committed ones, so its
// history only grows.
type outside struct {
	source, committed int32
	// final is known once the server accepts no more writes.
	final planner.Known[gtid.Set]
}

// Following returns the scenario for a cluster that follows. In most, the outside history ends close to a fault.
func (s Scenario) Following() Scenario {
	rng := rand.New(rand.NewPCG(s.Seed, 2))
	if s.Spec.Follow = true; rng.IntN(4) > 0 {
		near := s.Faults[rng.IntN(len(s.Faults))].At
		s.EndAt = max(time.Millisecond, near-time.Second+time.Duration(rng.Int64N(int64(4*time.Second))))
	}
	return s
}

func (w *World) startOutside() {
	if w.Spec.Follow {
		w.outside.source = w.newSource(w.newIncarnation(outsideOrdinal))
	}
}

func (w *World) writeOutside() {
	if _, ended := w.outside.final.Get(); ended || !w.Spec.Follow {
		return
	}
	w.outside.committed++
	for _, i := range w.allInstances() {
		if i.server != nil {
			i.server.fetch()
		}
	}
}

func (w *World) endOutside() {
	w.notef("the outside history ends")
	w.outside.final = planner.Of(w.set(nil, counters{}.with(transaction{source: w.outside.source, number: w.outside.committed})))
	w.objectsChanged()
}

func (s *server) acceptsWrites() bool { return s.open && !s.follows && !s.stopped() }

// switchFeed starts or ends the feed. It returns false while the change must wait for commits.
func (s *server) switchFeed(m *planner.Marker) bool {
	if s.follows != m.Following && (s.follows || s.opened) && s.waits() {
		return false
	}
	s.follows = m.Following
	s.fetch()
	return true
}

// fetch applies what the server lacks of the outside history. The feed also serves a primary that has been replaced,
// and sends again what a rewind has removed.
func (s *server) fetch() {
	if !s.follows || s.fetching || !s.w.Spec.Follow {
		return
	}
	s.fetching = true
	s.later(s.w.between(time.Millisecond, 300*time.Millisecond), func() {
		d, o := s.i.disk, s.w.outside
		if s.fetching = false; !s.open || !s.follows || d.held.of(o.source) == o.committed {
			return
		}
		for n := d.held.of(o.source); n < o.committed; n++ {
			s.w.written = append(s.w.written, transaction{source: o.source, number: n + 1, at: s.w.now})
			d.add(s.w, int32(len(s.w.written)-1))
		}
		s.replicate()
	})
}

// caughtUp reports whether a primary has applied the outside history, and accepts writes if that has ended.
func (w *World) caughtUp(s *server) bool {
	if _, ended := w.outside.final.Get(); ended || !w.Spec.Follow {
		return s.follows == w.site.standby
	}
	return s.i.disk.executed.of(w.outside.source) == w.outside.committed
}

// checkWritable checks I11: a cluster accepts a write only after the outside history has ended, and with all of it.
func (w *World) checkWritable(s *server) {
	switch _, ended := w.outside.final.Get(); {
	case !w.Spec.Follow:
	case !ended:
		w.failf("I11: %s accepts writes, and so does the outside server", s.i.Name)
	case s.i.disk.executed.of(w.outside.source) < w.outside.committed && w.counts.Losses == 0:
		w.failf("I11: %s accepts writes and lacks a part of the outside history", s.i.Name)
	}
}

func followingBugs() []Bug {
	return []Bug{
		{Name: "forget following in an adoption", Following: true, View: hideFollowing, Breaks: "I11", Faults: []string{"lose status", "kill"}},
		{Name: "reopen a standby site after a failover", Site: true, View: reopenAfterFailover, Breaks: "I11", Faults: []string{"kill", "promote"}},
		{Name: "end following before the history is applied", Following: true, View: endAtOnce, Breaks: "I11"},
	}
}

func hideFollowing(v planner.View) planner.View {
	return changeReports(v, func(_ planner.Instance, r *planner.Report) {
		if m, marked := r.Marker.Get(); marked {
			m.Following = false
			r.Marker = planner.Of(m)
		}
	})
}

func endAtOnce(v planner.View) planner.View {
	if _, ended := v.Final.Get(); ended {
		v.Final = planner.Of(gtid.Set{})
	}
	return v
}
