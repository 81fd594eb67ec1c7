// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"cmp"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// conn is a replica's connection to its source. Either side may notice its end later than the other.
type conn struct {
	w                   *World
	from, to            *server
	member              planner.Member // owner of the account
	acking              bool
	next                int // index in the source's log of the next transaction to send
	sending             bool
	pendingAck          int // position that still has to be acknowledged
	sourceHeldAtConnect counters
	began               time.Duration

	endedAtReplica, endedAtSource, timingOut bool
}

// receiverTimeout is how long a receiver waits for heartbeats.
const receiverTimeout = 3 * time.Second

// connect models the receiver thread. It logs in with the instance's account if it acknowledges, and otherwise with
// the catch-up account.
func (s *server) connect(source *Instance, m *planner.Marker) {
	to := source.server
	member := s.i.member()
	if to == nil || !to.up || to.frozen || !to.isPrimary || to.barrier == nil || to.loginsBlocked() ||
		m.Acking && !slices.Contains(to.admitted, member) && !s.w.Bug.AcksUnlisted {
		return
	}
	d := source.disk
	if !s.i.disk.held.holds(d.gone) {
		if !s.needsClone {
			s.needsClone = true
			s.i.changed()
		}
		return
	}
	c := &conn{w: s.w, from: s, to: to, member: member, acking: m.Acking, next: d.purged, sourceHeldAtConnect: slices.Clone(d.held), began: s.w.now}
	s.conn, s.needsClone = c, false
	s.i.disk.wasPrimary = false
	for _, old := range slices.Clone(to.sessions) {
		if old.member == member {
			old.endAtSource() // mysqld kills the previous binlog dump thread of the same replica
		}
	}
	to.sessions = append(to.sessions, c)
	s.i.changed()
	to.i.changed()
	c.received() // it may already have everything
	c.send()
	to.scheduleStallCheck()
	to.i.schedulePass(s.w.soon())
}

// works reports whether both ends are running and the link is up.
func (c *conn) works() bool {
	return !c.endedAtReplica && !c.endedAtSource && !c.from.ended && !c.to.ended && !c.from.stopped() && !c.to.stopped() &&
		c.w.net.linked(c.from.i.end, c.to.i.end)
}

func (s *server) stopped() bool { return s.frozen || s.i.frozen || s.i.poweredOff }

// send sends what the replica lacks; it is in the source's binlog whether or not it is committed.
func (c *conn) send() {
	log := c.to.i.disk.log
	if c.sending || c.next >= len(log) || c.endedAtSource || c.to.stopped() || !c.w.net.reaches(c.to.i.end, c.from.i.end) {
		return
	}
	c.sending = true
	first, part := c.next, log[c.next:]
	c.w.after(c.w.latency(c.to.i.end, c.from.i.end), func() {
		c.from.awake(func() { c.receive(first, part) })
	})
}

// receive writes new transactions to the relay log and acknowledges them, without a sync (HA rule A5b).
func (c *conn) receive(first int, part []int32) {
	c.sending = false
	if c.endedAtReplica {
		return
	}
	d := c.from.i.disk
	place := 0
	for n, t := range part {
		if tx := c.w.written[t]; tx.number > d.held.of(tx.source) {
			d.add(c.w, t)
			place = first + n + 1
		}
	}
	c.next = first + len(part)
	if c.acking && place > 0 {
		c.pendingAck = place
		c.acknowledge()
	}
	c.received()
	c.from.apply()
	c.send()
}

// received marks an instance as intact once it has caught up with its source.
func (c *conn) received() {
	i := c.from.i
	if !i.disk.held.holds(c.sourceHeldAtConnect) || c.to.i.disk.relayLogSuspect {
		return // a source that may have lost the same transactions proves nothing
	}
	i.disk.lostTransactions = false
	if !i.intact() {
		i.disk.boot, i.disk.relayLogSuspect = i.boot, false
		i.changed()
	}
}

func (c *conn) acknowledge() {
	if c.pendingAck == 0 || !c.w.net.reaches(c.from.i.end, c.to.i.end) {
		return
	}
	place := c.pendingAck
	c.pendingAck = 0
	c.w.after(c.w.latency(c.from.i.end, c.to.i.end), func() {
		c.to.awake(func() {
			if !c.endedAtSource {
				c.to.recordAck(c.member.Incarnation, place)
			}
		})
	})
}

// apply commits the received transactions after the instance's lag.
func (s *server) apply() {
	d := s.i.disk
	if s.applying || s.isPrimary || !s.waits() || s.i.recipients > 0 || d.applierError != "" {
		return
	}
	if s.reader {
		s.blockedAt = cmp.Or(s.blockedAt, s.w.now)
		return
	}
	s.applying = true
	upTo := len(d.log)
	s.appliesLong = s.longStatements()
	takes := s.i.Behind + s.appliesLong + s.w.between(time.Millisecond, 50*time.Millisecond)
	s.appliesAt, s.appliesUpTo = s.w.now+takes, upTo
	s.later(takes, func() {
		s.applying = false
		if s.isPrimary || d.applierError != "" {
			return
		}
		d.commit(s.w, min(upTo, len(d.log)))
		s.apply()
		if !s.waits() && s.i.disk.marker.Role == planner.RolePrimary {
			s.i.schedulePass(s.w.soon())
		}
	})
}

// beginReader opens a transaction on a replica, whose lock blocks the next transaction that it receives.
func (i *Instance) beginReader() {
	if s := i.server; s != nil && s.up && i.disk.marker.Role == planner.RoleReplica {
		s.reader = true
	}
}

// endReader ends that transaction.
func (i *Instance) endReader() {
	if s := i.server; s != nil && s.reader {
		s.reader, s.blockedAt = false, 0
		s.awake(s.apply)
	}
}

// catchUp returns the time until everything received is applied. Like the real estimate, it assumes that a long
// statement or a wait for a lock is half over.
func (s *server) catchUp() (left time.Duration) {
	if s.isPrimary || !s.waits() {
		return 0
	}
	if s.blockedAt > 0 {
		return s.i.since(s.blockedAt)
	}
	if s.applying {
		left = max(0, s.appliesAt-s.w.now)
		if left < s.appliesLong {
			left = s.appliesLong - left
		} else {
			left -= s.appliesLong
		}
	}
	if !s.applying || s.appliesUpTo < len(s.i.disk.log) {
		left += s.i.Behind
	}
	return left
}

// stopReceiver closes the connection on the replica's side.
func (s *server) stopReceiver() {
	c := s.conn
	c.endAtReplica()
	c.notifyClosed(c.to, c.endAtSource)
}

func (c *conn) endAtReplica() {
	if c.endedAtReplica {
		return
	}
	c.endedAtReplica = true
	if s := c.from; s.conn == c && !s.ended {
		s.conn, s.lost = nil, c.w.now
		s.i.changed()
		s.i.schedulePass(c.w.between(10*time.Millisecond, 2*poll))
	}
}

func (c *conn) endAtSource() {
	if c.endedAtSource {
		return
	}
	c.endedAtSource = true
	s := c.to
	s.sessions = slices.DeleteFunc(s.sessions, func(o *conn) bool { return o == c })
	if !s.ended {
		s.i.changed()
	}
}

// notifyClosed lets the other side see the close, or time out if it cannot.
func (c *conn) notifyClosed(other *server, end func()) {
	closer := c.from
	if other == c.from {
		closer = c.to
	}
	if closer.i.poweredOff || !c.w.net.reaches(closer.i.end, other.i.end) {
		c.startTimeout()
		return
	}
	c.w.after(c.w.latency(closer.i.end, other.i.end), func() { other.awake(end) })
}

// startTimeout makes both sides time out a connection on which nothing arrives.
func (c *conn) startTimeout() {
	if c.timingOut || c.works() {
		return
	}
	c.timingOut = true
	c.w.after(c.w.between(receiverTimeout, receiverTimeout+time.Second), func() {
		if c.works() {
			c.timingOut = false
			return
		}
		c.from.awake(c.endAtReplica)
		c.timeOutAtSource(c.w.now + c.w.between(time.Second, 2*time.Minute))
	})
}

// timeOutAtSource ends the connection on the source when the other node responds again and resets it, or when TCP
// retransmission times out, which takes minutes. Until then the source counts a dead replica as connected.
func (c *conn) timeOutAtSource(giveUp time.Duration) {
	if c.w.now >= giveUp || !c.from.i.poweredOff && c.w.net.linked(c.from.i.end, c.to.i.end) {
		c.to.awake(c.endAtSource)
		return
	}
	c.w.after(time.Second, func() { c.timeOutAtSource(giveUp) })
}

// linksChanged updates the connections after a link goes down or up.
func (s *server) linksChanged() {
	if c := s.conn; c != nil {
		c.startTimeout()
		c.acknowledge()
	}
	for _, c := range s.sessions {
		c.startTimeout()
		c.acknowledge()
		c.send()
	}
}
