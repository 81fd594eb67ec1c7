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

// stallThreshold is stuckAfter, or one more look shortly after an order: it may have let somebody in, or locked somebody out whose dump
// ends only when there is something to send.
func (m *Manager) stallThreshold() time.Duration {
	if m.untilNext() == fastPassInterval {
		return fastPassInterval
	}
	return stuckAfter
}

// commitWait is a primary whose commits make no progress.
type commitWait struct {
	since    time.Time
	executed int64
	// first is what was there, or waited, at that moment: what has come since may still be on its way to everybody.
	first gtid.Set
	stall poll.Async[stall]
}

// observe begins anew when anything was committed since the last time. Where all was that is in first, the commit that waits came after the server had been
// asked for its GTIDs: every member would have had first, and a healthy primary that sends a large transaction would have been replaced.
func (w *commitWait) observe(st mysql.Status) {
	executed := st.Executed.Count()
	switch {
	case w.since.IsZero() || executed != w.executed:
		*w = commitWait{since: time.Now(), executed: executed, first: st.Executed.Union(st.Owned)}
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
	unconfirmed   string
}

// releaseStalledCommits frees a commit that everybody holds and nobody acknowledges. A replica that received a transaction while it
// did not acknowledge yet (it was catching up, or its connection broke in between) does not get it again when it
// reconnects, since it asks by GTID; so it never acknowledges it, and with a single writer nothing ever follows that it
// could acknowledge instead. Seen on MySQL 9.7.4 as a writer that hung for ever after a replica joined.
//
// Acknowledgements are positions, so one for any later transaction frees all before it; the statement sent is logged
// and changes nothing. There is at most one at a time while nobody connects: where a replica is merely slow, it waits like the others.
func (m *Manager) releaseStalledCommits(ctx context.Context, rec marker.Record) {
	st := m.status
	if !m.commitsWait() {
		m.commits = commitWait{}
		m.sendGapProbe(ctx)
		return
	}
	m.commits.observe(st)
	waited := time.Since(m.commits.since)
	if waited < m.stallThreshold() {
		return
	}
	server, first := m.server, m.commits.first
	found := m.commits.stall.Poll(&m.tasks, func() stall {
		return m.askAll(ctx, rec.Order.Members).diagnose(rec, st, first, func() bool { return server.DB.LoginsBlocked(ctx) })
	})
	if st.Clients < st.WaitFor {
		m.unblockLogins(found, waited)
		return
	}
	limit := int32(1)
	if newest := newestDumpThread(st); newest != m.lastDumpThread {
		limit, m.lastDumpThread = maxNoOpsInFlight, newest
		m.scheduleGapProbes()
	}
	m.commitNoOp(ctx, &m.noOpsInFlight, limit)
}

// maxNoOpsInFlight bounds how many transactions that change nothing wait at a time. When a member has connected anew, and the binlog was rotated before, the last one may be
// among those that it is never sent (see role.Comparison): a single writer waited for ever.
const maxNoOpsInFlight = 2

// gapProbeCount is how many are sent, in case that the first comes too early for somebody.
const gapProbeCount = 2

// gapProbeInterval is longer than it takes until each replica has looked what the primary has.
const gapProbeInterval = 10 * time.Second

// scheduleGapProbes has something sent after this, from which replicas know that they were passed over.
func (m *Manager) scheduleGapProbes() { m.gapProbesLeft, m.lastGapProbe = gapProbeCount, time.Now() }

// sendGapProbe sends something later, from which a replica that was passed over knows it. Where nobody writes nothing else would come.
func (m *Manager) sendGapProbe(ctx context.Context) {
	if m.gapProbesLeft > 0 && time.Since(m.lastGapProbe) >= gapProbeInterval && m.memory.MayCommit(m.status) {
		m.gapProbesLeft, m.lastGapProbe = m.gapProbesLeft-1, time.Now()
		m.commitNoOp(ctx, &m.noOpsInFlight, 1)
	}
}

// newestDumpThread is the newest connection of a replica; 0 when there is none.
func newestDumpThread(st mysql.Status) (id uint64) {
	for _, d := range st.DumpThreads {
		id = max(id, d.ID)
	}
	return id
}

// relayedPeerStatus tells an operator what the other members said, since commits wait. It may not hear one of them: then it would leave out the wrong one, or
// never learn that the shorter list may come into effect, and each write would go on waiting for a member that was left out.
func (m *Manager) relayedPeerStatus(rec marker.Record) *wire.Hearsay {
	found := m.commits.stall.Last()
	if found == nil {
		return nil
	}
	barrier, known := m.memory.Barrier()
	return &wire.Hearsay{Lacking: found.lacking, BarrierHeld: known && found.members.allHold(rec, m.cfg.Instance, barrier)}
}

// commitsWait tells that commits of clients wait for an acknowledgement.
func (m *Manager) commitsWait() bool { return m.status.WaitSessions > 0 && m.memory.Opened() }

// diagnose tells why commits wait, of which st tells; the first of them are in first.
func (r replies) diagnose(rec marker.Record, st mysql.Status, first gtid.Set, loginsBlocked func() bool) stall {
	found := stall{members: r, lacking: r.lacking(first), unconfirmed: r.unconfirmed(rec)}
	there := r.missing(rec) == ""
	switch {
	case st.Clients >= st.WaitFor:
		if len(found.lacking) == 0 {
			found.hangs = hangUnacknowledged
		}
	case loginsBlocked():
		found.loginsBlocked = true
		if there {
			found.hangs = hangLoginsBlocked
		}
	}
	return found
}

// What it says of a server whose commits may wait for ever.
const (
	hangUnacknowledged = "every member has the commits that wait, and they are not acknowledged"
	hangLoginsBlocked  = "nobody can log in while a statement about accounts waits for its acknowledgement"
)

// blockedLoginsTimeout keeps a statement about accounts that ends in a moment from being taken for one that never will.
const blockedLoginsTimeout = time.Second

// unblockLogins ends a deadlock: a statement about accounts waits for the acknowledgement of a replica that lost its
// connection, and while it waits nobody can log in, the replica neither (B1). Nothing but the end of the process frees
// it, unless an operator leaves the replica out; the statement is committed when the server comes back, and resumes as primary when the others confirm it. So they
// must be there to do so: while one does not even answer, the end of the process would only take the sessions that are
// left.
func (m *Manager) unblockLogins(found *stall, waited time.Duration) {
	if found == nil || !found.loginsBlocked || waited < blockedLoginsTimeout || m.memory.ConnectionsBlocked() { // then that replica is being left out
		return
	}
	if found.unconfirmed != "" {
		m.why = hangLoginsBlocked + ": " + found.unconfirmed
		return
	}
	m.log.Info("Killing mysqld: a commit waits for a replica that cannot log in, since nobody can", "waited", waited.String())
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Killing mysqld")
	}
}

// commitNoOp sends a transaction that changes nothing, unless so many are under way. Only the loop calls it.
func (m *Manager) commitNoOp(ctx context.Context, inFlight *atomic.Int32, limit int32) {
	if inFlight.Load() >= limit {
		return
	}
	inFlight.Add(1)
	m.log.Info("Sending a transaction that changes nothing: commits may wait for one", "waiting", m.status.WaitSessions)
	server := m.server
	m.tasks.Go(func() {
		defer inFlight.Add(-1)
		if err := server.DB.CommitNoOp(ctx); err != nil && server.Running() {
			m.log.Error(err, "Sending a transaction that changes nothing")
		}
	})
}
