// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// stuckAfter is how long a commit waits, without any progress and with everybody connected who must acknowledge,
// until a transaction is sent after it.
const stuckAfter = 200 * time.Millisecond

// patience is stuckAfter, or one more look shortly after an order: it may have let somebody in, or locked somebody out whose dump
// ends only when there is something to send.
func (m *Manager) patience() time.Duration {
	if m.untilNext() == eagerEvery {
		return eagerEvery
	}
	return stuckAfter
}

// waiting is a primary whose commits make no progress.
type waiting struct {
	since    time.Time
	executed int64
	// first is what was there, or waited, at that moment: what has come since may still be on its way to everybody.
	first gtid.Set
	stall poll.Async[stall]
}

// look begins anew when anything was committed since the last time. Where all was that is in first, the commit that waits came after the server had been
// asked for its GTIDs: every member would have had first, and a healthy primary that sends a large transaction would have been replaced.
func (w *waiting) look(st mysql.Status) {
	executed := st.Executed.Count()
	switch {
	case w.since.IsZero() || executed != w.executed:
		*w = waiting{since: time.Now(), executed: executed, first: st.Executed.Union(st.Owned)}
	case st.Executed.Contains(w.first):
		w.first = st.Executed.Union(st.Owned)
	}
}

// stall is why commits make no progress.
type stall struct {
	members replies
	// lacking are those that did not answer, or lack what waits.
	lacking []string
	// hangs says why they never will, although every member is there to acknowledge them; empty when they may.
	hangs string
	// loginsBlocked tells that nobody can log in, and refused who does not confirm that this instance is still the primary.
	loginsBlocked bool
	refused       string
}

// unstick frees a commit that everybody holds and nobody acknowledges. A replica that received a transaction while it
// did not acknowledge yet (it was catching up, or its connection broke in between) does not get it again when it
// reconnects, since it asks by GTID; so it never acknowledges it, and with a single writer nothing ever follows that it
// could acknowledge instead. Seen on MySQL 9.7.4 as a writer that hung for ever after a replica joined.
//
// Acknowledgements are positions, so one for any later transaction frees all before it; the statement sent is logged
// and changes nothing. There is at most one at a time while nobody connects: where a replica is merely slow, it waits like the others.
func (m *Manager) unstick(ctx context.Context, rec marker.Record) {
	st := m.status
	if !m.commitsWait() {
		m.commits = waiting{}
		m.echo(ctx)
		return
	}
	m.commits.look(st)
	waited := time.Since(m.commits.since)
	if waited < m.patience() {
		return
	}
	server, first := m.server, m.commits.first
	found := m.commits.stall.Poll(&m.tasks, func() stall {
		return m.askAll(ctx, rec.Order.Members).explain(rec, st, first, func() bool { return server.DB.LoginsBlocked(ctx) })
	})
	if st.Clients < st.WaitFor {
		m.unblockLogins(found, waited)
		return
	}
	most := int32(1)
	if newest := newestDump(st); newest != m.nudgedFor {
		most, m.nudgedFor = mostNudges, newest
		m.echoLater()
	}
	m.nudge(ctx, &m.nudging, most)
}

// mostNudges bounds how many transactions that change nothing wait at a time. When a member has connected anew, and the binlog was rotated before, the last one may be
// among those that it is never sent (see role.Comparison): a single writer waited for ever.
const mostNudges = 2

// echoesSent is how many are sent, in case that the first comes too early for somebody.
const echoesSent = 2

// echoEvery is longer than it takes until each replica has looked what the primary has.
const echoEvery = 10 * time.Second

// echoLater has something sent after this, from which replicas know that they were passed over.
func (m *Manager) echoLater() { m.echoes, m.echoed = echoesSent, time.Now() }

// echo sends something later, from which a replica that was passed over knows it. Where nobody writes nothing else would come.
func (m *Manager) echo(ctx context.Context) {
	if m.echoes > 0 && time.Since(m.echoed) >= echoEvery && m.memory.MayCommit(m.status) {
		m.echoes, m.echoed = m.echoes-1, time.Now()
		m.nudge(ctx, &m.nudging, 1)
	}
}

// newestDump is the newest connection of a replica; 0 when there is none.
func newestDump(st mysql.Status) (id uint64) {
	for _, d := range st.Dumps {
		id = max(id, d.ID)
	}
	return id
}

// hearsay tells an operator what the other members said, since commits wait. It may not hear one of them: then it would leave out the wrong one, or
// never learn that the shorter list may come into effect, and each write would go on waiting for a member that was left out.
func (m *Manager) hearsay(rec marker.Record) *wire.Hearsay {
	found := m.commits.stall.Last()
	if found == nil {
		return nil
	}
	barrier, known := m.memory.Barrier()
	return &wire.Hearsay{Lacking: found.lacking, BarrierHeld: known && found.members.hold(rec, m.cfg.Instance, barrier)}
}

// commitsWait tells that commits of clients wait for an acknowledgement.
func (m *Manager) commitsWait() bool { return m.status.WaitSessions > 0 && m.memory.Opened() }

// explain tells why commits wait, of which st tells; the first of them are in first.
func (r replies) explain(rec marker.Record, st mysql.Status, first gtid.Set, loginsBlocked func() bool) stall {
	found := stall{members: r, lacking: r.lacking(first), refused: r.refuse(rec)}
	there := r.missing(rec) == ""
	switch {
	case st.Clients >= st.WaitFor:
		if len(found.lacking) == 0 {
			found.hangs = nobodyAcknowledges
		}
	case loginsBlocked():
		found.loginsBlocked = true
		if there {
			found.hangs = nobodyCanLogIn
		}
	}
	return found
}

// What it says of a server whose commits may wait for ever.
const (
	nobodyAcknowledges = "every member has the commits that wait, and they are not acknowledged"
	nobodyCanLogIn     = "nobody can log in while a statement about accounts waits for its acknowledgement"
)

// blockedPatience keeps a statement about accounts that ends in a moment from being taken for one that never will.
const blockedPatience = time.Second

// unblockLogins ends a deadlock: a statement about accounts waits for the acknowledgement of a replica that lost its
// connection, and while it waits nobody can log in, the replica neither (B1). Nothing but the end of the process frees
// it, unless an operator leaves the replica out; the statement is committed when the server comes back, and resumes as primary when the others confirm it. So they
// must be there to do so: while one does not even answer, the end of the process would only take the sessions that are
// left.
func (m *Manager) unblockLogins(found *stall, waited time.Duration) {
	if found == nil || !found.loginsBlocked || waited < blockedPatience || m.memory.Shut() { // then that replica is being left out
		return
	}
	if found.refused != "" {
		m.why = nobodyCanLogIn + ": " + found.refused
		return
	}
	m.log.Info("Killing mysqld: a commit waits for a replica that cannot log in, since nobody can", "waited", waited.String())
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Killing mysqld")
	}
}

// nudge sends a transaction that changes nothing, unless so many are under way. Only the loop calls it.
func (m *Manager) nudge(ctx context.Context, underWay *atomic.Int32, most int32) {
	if underWay.Load() >= most {
		return
	}
	underWay.Add(1)
	m.log.Info("Sending a transaction that changes nothing: commits may wait for one", "waiting", m.status.WaitSessions)
	server := m.server
	m.tasks.Go(func() {
		defer underWay.Add(-1)
		if err := server.DB.Nudge(ctx); err != nil && server.Running() {
			m.log.Error(err, "Sending a transaction that changes nothing")
		}
	})
}
