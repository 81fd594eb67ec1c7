// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Rebuild starts a long statement on a primary. It keeps a drain from closing the primary, and any other close ends it.
func (i *Instance) Rebuild(takes time.Duration) {
	s := i.server
	if s == nil || !s.acceptsWrites() || s.rebuildsSince > 0 {
		return
	}
	began := i.w.now
	s.rebuildsSince = began
	s.later(takes, func() {
		if s.rebuildsSince != began {
			return
		}
		s.rebuildsSince = 0
		if d := i.disk; s.isPrimary && !s.follows && (s.open || d.marker.Drain) {
			d.add(s.w, s.w.wrote(transaction{source: d.source, number: d.held.of(d.source) + 1, at: s.w.now, takes: takes}))
			s.rebuilt = planner.LongWrite{Ended: takes, Executed: s.w.set(nil, d.held)}
			s.replicate()
		}
		i.changed()
	})
}

func (s *server) longWrite() (w planner.LongWrite) {
	if s.isPrimary {
		w = s.rebuilt
		w.Running = s.i.since(s.rebuildsSince)
	}
	return w
}

// longStatements returns the time for the long statements among the transactions that are not applied.
func (s *server) longStatements() (takes time.Duration) {
	d := s.i.disk
	for _, t := range d.log[d.applied:] {
		takes += s.w.written[t].takes
	}
	return takes
}
