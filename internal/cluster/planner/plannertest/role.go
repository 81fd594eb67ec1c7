// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

func (s *server) roleStep(m *planner.Marker) time.Duration {
	if !m.Open && !m.Drain {
		s.rebuildsSince = 0
	}
	if m.Role == planner.RolePrimary {
		return s.primaryStep(m)
	}
	return s.replicaStep(m)
}

// primaryStep takes one step towards the primary role. Each step is a separate pass, so that faults can occur in
// between.
func (s *server) primaryStep(m *planner.Marker) time.Duration {
	d := s.i.disk
	switch {
	case s.conn != nil:
		s.stopReceiver()
	case s.reader:
		s.i.endReader() // a new primary disconnects its clients before it applies its backlog
	case !s.isPrimary && s.waits():
		s.apply()
		return poll / 5
	case !s.isPrimary:
		s.isPrimary, d.wasPrimary = true, true
	case !m.Open && s.open:
		s.open, s.opened = false, s.opened && m.Drain // only a drained primary may reopen without all members
		s.i.changed()
	case !m.Open && !m.Drain && s.waits():
		// A waiting commit blocks super_read_only, and only killing the process ends it (HA rule B6).
		s.i.Kill()
	case s.admit(m):
	default:
		s.i.markApplied()
		return s.openIfReady(m)
	}
	return s.w.soon()
}

// admit applies the list and the count, one at a time: a higher count before the list, a lower count after it. The
// barrier is read after both. It returns false when nothing is left to do.
func (s *server) admit(m *planner.Marker) bool {
	switch {
	case m.WaitFor > s.count:
		s.count, s.barrier = m.WaitFor, nil
	case !sameMembers(s.admitted, m.Members):
		s.admitted, s.barrier = m.Members, nil
		s.evict()
	case m.WaitFor < s.count:
		s.count, s.barrier = m.WaitFor, nil
		s.release()
	case s.barrier == nil:
		s.barrier = append(counters{}, s.i.disk.held...)
		s.i.changed()
	default:
		return false
	}
	return true
}

// evict disconnects acknowledging replicas that are not on the list. While an account-management statement waits, the
// real manager has to block new connections for this (ADR 0020); in the model, logins are blocked then anyway.
func (s *server) evict() {
	for _, c := range slices.Clone(s.sessions) {
		if c.acking && !slices.Contains(s.admitted, c.member) {
			c.endAtSource()
			c.notifyClosed(c.from, c.endAtReplica)
		}
	}
}

// openIfReady opens the primary once every other member on its list is connected to this process and holds its
// executed set (HA rule B3). It also checks whether the primary is isolated.
func (s *server) openIfReady(m *planner.Marker) time.Duration {
	i := s.i
	if i.isolated(m) {
		s.open = false
		i.changed()
		return poll
	}
	if i.disk.relayLogSuspect {
		return poll // it may lack acknowledged writes
	}
	if !s.switchFeed(m) {
		return poll / 2
	}
	if !m.Open || s.open {
		return i.nextCheck()
	}
	if !s.mayOpen(m) {
		return poll / 2
	}
	s.open, s.opened = true, true
	s.w.opened(s)
	i.changed()
	return i.nextCheck()
}

func (s *server) mayOpen(m *planner.Marker) bool {
	if s.opened {
		return !slices.ContainsFunc(m.Members, func(member planner.Member) bool { return s.i.hearsOfLaterEpoch(m, member.Name) })
	}
	return s.everyMemberHolds(m) || s.w.Bug.OpensEarly
}

func (i *Instance) hearsOfLaterEpoch(m *planner.Marker, from string) bool {
	o := i.ask(from)
	return o != nil && o.disk.marker.ClusterUID == m.ClusterUID && o.disk.marker.Epoch > m.Epoch
}

func (s *server) everyMemberHolds(m *planner.Marker) bool {
	for _, member := range m.Members {
		if member == s.i.member() {
			continue
		}
		n := slices.IndexFunc(s.sessions, func(c *conn) bool { return c.member == member && c.acking && c.works() })
		if n < 0 || !s.sessions[n].from.i.disk.held.holds(s.i.disk.executed) {
			return false
		}
	}
	return s.ackers() >= m.WaitFor
}

// peerStatus polls the other members of the list, once commits have waited for as long as the real poll takes.
func (s *server) peerStatus(m *planner.Marker) planner.Known[planner.PeerStatus] {
	if s.oldestWait() < 2*time.Second {
		return planner.Known[planner.PeerStatus]{}
	}
	d, h := s.i.disk, planner.PeerStatus{BarrierHeld: true}
	waits := s.w.written[d.log[d.applied]]
	for _, member := range m.Members {
		if member == s.i.member() {
			continue
		}
		o := s.i.ask(member.Name)
		if o == nil || o.disk.held.of(waits.source) < waits.number {
			h.Lacking = append(h.Lacking, member.Name)
		}
		h.BarrierHeld = h.BarrierHeld && o != nil && o.member() == member && o.disk.held.holds(s.barrier)
	}
	return planner.Of(h)
}

// isolation is how long a primary stays open while it reaches no operator and misses a member.
const isolation = 15 * time.Second

// isolated reports whether the primary has reached no operator and missed a member for too long. It then closes, and
// reopens when an order or all members confirm its role.
func (i *Instance) isolated(m *planner.Marker) bool {
	switch {
	case i.closedByIsolation && !i.confirmed && !i.peersConfirm(m):
		return true
	case i.closedByIsolation || i.w.reachedByOperator(i) || i.peersConfirm(m):
		i.closedByIsolation, i.isolatedSince = false, 0
	case i.isolatedSince == 0:
		i.isolatedSince = i.w.now
	case i.w.now-i.isolatedSince > isolation:
		i.closedByIsolation, i.confirmed = true, false
		return true
	}
	return false
}

func (i *Instance) nextCheck() time.Duration {
	if i.isolatedSince > 0 {
		return poll * 2
	}
	return 0
}

// peersConfirm reports whether all other members of the stored list confirm this primary, and no reachable instance
// has a higher epoch.
func (i *Instance) peersConfirm(m *planner.Marker) bool {
	deposed := slices.ContainsFunc(i.w.Instances, func(o *Instance) bool { return i.hearsOfLaterEpoch(m, o.Name) })
	return !deposed && !slices.ContainsFunc(m.Members, func(member planner.Member) bool {
		return member != i.member() && !i.confirmedBy(m, member)
	})
}

func (i *Instance) confirmedBy(m *planner.Marker, member planner.Member) bool {
	o := i.ask(member.Name)
	if o == nil {
		return false
	}
	theirs := &o.disk.marker
	newer := theirs.Epoch > m.Epoch || theirs.Epoch == m.Epoch && theirs.Revision > m.Revision
	return theirs.Initialized && theirs.Epoch > 0 && theirs.ClusterUID == m.ClusterUID &&
		theirs.Incarnation == member.Incarnation && !newer
}

// ask returns another instance if it is reachable. The name resolves to the current pod.
func (i *Instance) ask(name string) *Instance {
	o := i.w.find(name)
	if o == nil || !o.up || o.frozen || !i.w.net.linked(i.end, o.end) {
		return nil
	}
	return o
}

// replicaStep takes one step towards the replica role.
func (s *server) replicaStep(m *planner.Marker) time.Duration {
	i := s.i
	switch {
	case s.commitWaits():
		s.open = false
		i.Kill()
	case s.isPrimary:
		s.stepDown()
	case s.conn != nil && s.mustWait(m):
		return i.retryInterval()
	case s.conn != nil && (s.conn.to.i.Name != m.Source || s.conn.acking != m.Acking):
		s.stopReceiver()
	case m.Source == "":
		i.markApplied()
		return 0
	case s.conn != nil:
		i.compare(m.Source)
		i.markApplied()
		return 0
	default:
		return s.attach(m)
	}
	return s.w.soon()
}

// mustWait reports whether a replica was ordered to acknowledge and is not admitted yet. It keeps receiving meanwhile.
func (s *server) mustWait(m *planner.Marker) bool {
	c := s.conn
	return c.to.i.Name == m.Source && m.Acking && !c.acking && c.works() && !slices.Contains(c.to.admitted, s.i.member()) && !s.w.Bug.AcksUnlisted
}

// stepDown closes a former primary on which no commit waits.
func (s *server) stepDown() {
	s.open, s.opened, s.isPrimary = false, false, false
	s.count, s.admitted, s.barrier, s.slots = 0, nil, nil, nil
	for _, c := range slices.Clone(s.sessions) {
		c.endAtSource()
		c.notifyClosed(c.from, c.endAtReplica)
	}
	s.w.disconnected(s)
	s.i.changed()
}

// fastRetryPeriod is how long after an order a manager polls its peers more often.
const fastRetryPeriod = 2 * time.Second

func (i *Instance) retryInterval() time.Duration {
	if i.w.now-i.ordered < fastRetryPeriod {
		return poll / 10
	}
	return poll
}

// attach connects the receiver if the instance has no errant transactions.
func (s *server) attach(m *planner.Marker) time.Duration {
	i := s.i
	source := i.compare(m.Source)
	switch {
	case source == nil:
		return i.retryInterval()
	case i.errantCheck.errant():
		if i.disk.wasPrimary {
			i.Kill() // a rewind requires a stopped mysqld
		}
		return 2 * poll
	}
	i.markApplied()
	s.connect(source, m)
	if s.conn == nil {
		return i.retryInterval()
	}
	return 0
}
