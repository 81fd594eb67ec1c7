// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// server is one mysqld process.
type server struct {
	i      *Instance
	w      *World
	id     int
	up     bool // it responds
	since  time.Duration
	ended  bool
	frozen bool
	parked []func()

	// epoch is that of the order that was last in effect.
	epoch int64

	// Primary state. isPrimary is true once it has applied its backlog and waits for acknowledgements.
	isPrimary           bool
	count               int
	admitted            []planner.Member
	barrier             counters // nil until it was read for this list and count
	open                bool
	opened              bool // every member has held its transactions once (HA rule B3)
	follows, fetching   bool // it applies the outside history; a delivery of the feed is scheduled
	sessions            []*conn
	slots               []slot
	stallCheckScheduled bool
	lastNoOp            time.Duration
	// rebuildsSince is when its running long statement began, or 0. rebuilt describes the last one that has ended.
	rebuildsSince time.Duration
	rebuilt       planner.LongWrite

	// Replica state.
	conn       *conn
	lost       time.Duration // since when it has not been connected
	needsClone bool
	applying   bool
	// The running applier commits the log up to appliesUpTo at appliesAt.
	appliesAt   time.Duration
	appliesUpTo int
	// appliesLong is the part of that time which is due to long statements.
	appliesLong time.Duration
	// reader is true while a client holds a lock that the applier needs. It has waited for it since blockedAt, if that
	// is not 0.
	reader    bool
	blockedAt time.Duration
}

// slot is the position that one incarnation has acknowledged to this process. It outlives the replica (HA rule A3).
type slot struct {
	incarnation string
	place       int
}

// later schedules an action of this process.
func (s *server) later(after time.Duration, do func()) {
	s.w.after(after, func() { s.awake(do) })
}

func (s *server) awake(do func()) {
	s.i.awake(func() {
		switch {
		case s.ended:
		case s.frozen:
			s.parked = append(s.parked, do)
		default:
			do()
		}
	})
}

// start starts mysqld. Crash recovery commits everything a primary had prepared, so it must not start before the fate
// of those transactions is decided.
func (i *Instance) start() {
	d := i.disk
	if d.wasPrimary && !d.clean {
		d.commit(i.w, len(d.log))
		if !i.w.Bug.KeepsUUID {
			d.source = i.w.newSource(d.marker.Incarnation)
		}
	}
	if d.relayLogSuspect = !i.intact(); !d.relayLogSuspect {
		d.boot = i.boot
	}
	takes := i.w.between(200*time.Millisecond, 2*time.Second)
	if !d.clean {
		takes += i.Recovery
	}
	d.clean = false
	i.w.ids++
	s := &server{i: i, w: i.w, id: i.w.ids, lost: i.w.now}
	i.server, i.effect, i.scanned = s, -1, false
	i.changed()
	s.later(takes, func() {
		s.up, s.since, i.downSince = true, i.w.now, 0
		i.changed()
		i.schedulePass(i.w.soon())
	})
}

// intact reports whether the instance knows that it holds every write it acknowledged (HA rule A5b).
func (i *Instance) intact() bool {
	d := i.disk
	return !d.relayLogSuspect && (d.clean || d.boot == i.boot || d.wasPrimary)
}

// endServer kills the process. Peers see its sockets close, unless the node or the link is down too.
func (i *Instance) endServer() {
	s := i.server
	if s == nil {
		return
	}
	s.ended, s.up, s.open = true, false, false
	i.server, i.effect, i.confirmed, i.scanned, i.errantCheck = nil, -1, false, false, errantCheck{}
	if i.downSince == 0 {
		i.downSince = i.w.now
	}
	i.recipients, i.closedByIsolation, i.isolatedSince = 0, false, 0
	if !i.hang.OfDisk() {
		i.hang = planner.HangNone
	}
	for _, c := range s.sessions {
		c.notifyClosed(c.from, c.endAtReplica)
	}
	if c := s.conn; c != nil {
		c.notifyClosed(c.to, c.endAtSource)
	}
	s.w.disconnected(s)
}

// waits reports whether the log has transactions that the engine has not committed.
func (s *server) waits() bool { return s.i.disk.applied < len(s.i.disk.log) }

// commitWaits reports whether a client's commit is waiting, as opposed to the applier.
func (s *server) commitWaits() bool { return s.isPrimary && s.waits() }

// write adds a client's transaction to the binlog and sends it. It commits when enough replicas have acknowledged it.
func (s *server) write(c *client, accounts bool) {
	d := s.i.disk
	number := d.held.of(d.source) + 1
	d.add(s.w, s.w.wrote(transaction{source: d.source, number: number, at: s.w.now, aclStatement: accounts, client: c}))
	s.replicate()
}

// replicate sends the end of the binlog, and commits what needs no further acknowledgement.
func (s *server) replicate() {
	s.release()
	for _, session := range s.sessions {
		session.send()
	}
	s.scheduleStallCheck()
}

// release commits what enough replicas have acknowledged, whether or not they are members or still running.
func (s *server) release() {
	d := s.i.disk
	if !s.isPrimary || s.ended || !s.waits() {
		return
	}
	upTo := len(d.log)
	if s.count > 0 {
		if len(s.slots) < s.count {
			return
		}
		slices.SortFunc(s.slots, func(a, b slot) int { return b.place - a.place })
		upTo = min(upTo, s.slots[s.count-1].place)
	}
	for d.applied < upTo {
		t := d.log[d.applied]
		d.commit(s.w, d.applied+1)
		s.w.committed(s, t)
	}
	if !s.open && !s.waits() {
		s.i.changed() // it is closed now
	}
}

// recordAck records an acknowledgement. Those of a dead replica still count (HA rule A3).
func (s *server) recordAck(incarnation string, place int) {
	n := slices.IndexFunc(s.slots, func(o slot) bool { return o.incarnation == incarnation })
	if n < 0 {
		s.slots = append(s.slots, slot{incarnation, place})
	} else {
		s.slots[n].place = max(s.slots[n].place, place)
	}
	s.release()
}

// loginsBlocked reports whether a waiting account-management statement blocks all logins (HA rule B1).
func (s *server) loginsBlocked() bool {
	d := s.i.disk
	return s.isPrimary && slices.ContainsFunc(d.log[d.applied:], func(t int32) bool { return s.w.written[t].aclStatement })
}

// oldestWait is how long the oldest commit has waited.
func (s *server) oldestWait() time.Duration {
	d := s.i.disk
	if !s.isPrimary || !s.waits() {
		return 0
	}
	return max(time.Millisecond, s.w.now-s.w.written[d.log[d.applied]].at)
}

// scheduleStallCheck schedules a check for stalled commits.
func (s *server) scheduleStallCheck() {
	if s.stallCheckScheduled || !s.waits() {
		return
	}
	s.stallCheckScheduled = true
	first := s.i.disk.applied
	s.later(s.w.between(300*time.Millisecond, time.Second), func() {
		s.stallCheckScheduled = false
		if s.i.disk.applied == first {
			s.i.changed() // report the stall to the operator
		}
		s.releaseStall()
		s.scheduleStallCheck()
	})
}

// blockedLoginTimeout is how long logins may be blocked before the manager kills mysqld.
const blockedLoginTimeout = time.Second

// releaseStall resolves two stalls that would never end. A replica that received a transaction before it started to
// acknowledge does so only with a later one, so a no-op is written. While an account-management statement waits, no
// replica can reconnect to acknowledge it, so mysqld is killed.
func (s *server) releaseStall() {
	waited := s.oldestWait()
	switch {
	case waited == 0:
	case s.loginsBlocked() && s.ackers() < s.count && waited > blockedLoginTimeout:
		s.i.Kill()
	case s.ackers() >= s.count && waited > 200*time.Millisecond && s.w.now-s.lastNoOp > time.Second:
		s.lastNoOp = s.w.now
		s.write(nil, false)
	}
	s.i.schedulePass(s.w.soon())
}

// ackers counts the replicas that are connected and acknowledge.
func (s *server) ackers() int {
	n := 0
	for _, c := range s.sessions {
		if c.acking {
			n++
		}
	}
	return n
}
