// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"context"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// stuckAfter is how long commits may make no progress, with all required replicas connected, before a no-op transaction
// is committed to release them.
const stuckAfter = 200 * time.Millisecond

// stallThreshold returns stuckAfter, or a single pass shortly after an order. The order may have admitted a replica, or
// evicted one whose binlog dump thread exits only when there is something to send.
func (m *Manager) stallThreshold() time.Duration {
	if m.untilNext() == fastPassInterval {
		return fastPassInterval
	}
	return stuckAfter
}

// commitWait tracks a primary whose commits make no progress.
type commitWait struct {
	since    time.Time
	executed int64
	// first is the executed and owned set when the wait began. Later transactions may still be in transit to the members.
	first gtid.Set
	stall poll.Async[stall]
	// slowLoginsSince is since when every login has timed out for no visible cause, or zero.
	slowLoginsSince time.Time
	// receivedSince is since when every member is known to hold first, or zero.
	receivedSince time.Time
	// lastRelayLogWrite is when a member was last known to write its relay log.
	lastRelayLogWrite time.Time
}

// slowLoginsHangAfter is how long every login must time out before that is reported as a hang. The operator would
// replace a primary whose node is merely busy if one login counted.
const slowLoginsHangAfter = 10 * time.Second

// maxReceiveAllowance limits the time that a member gets to sync a large transaction before it acknowledges it.
const maxReceiveAllowance = 30 * time.Second

// observeDiagnosis records the latest diagnosis, which may be nil.
func (w *commitWait) observeDiagnosis(found *stall, now time.Time) {
	track := func(since *time.Time, holds bool) {
		if !holds {
			*since = time.Time{}
		} else if since.IsZero() {
			*since = now
		}
	}
	track(&w.slowLoginsSince, found != nil && found.logins == mysql.LoginsSlow)
	track(&w.receivedSince, found != nil && found.hangs == hangUnacknowledged)
	if found != nil && found.members.anyWritingRelayLog() {
		w.lastRelayLogWrite = now
	}
}

// loginsSlowFor reports whether every login has timed out for at least that long.
func (w *commitWait) loginsSlowFor(limit time.Duration, now time.Time) bool {
	return !w.slowLoginsSince.IsZero() && now.Sub(w.slowLoginsSince) >= limit
}

// hangs returns why the commits will never finish according to a diagnosis, which may be nil, and for how long that has
// been so. The reason is "" if they may finish. The time in which the members received a large transaction is no hang,
// nor the time in which they report that they sync it. They get at least as long to sync as they took to receive,
// because earlier releases do not report it.
func (w *commitWait) hangs(found *stall, now time.Time) (why string, lasts time.Duration) {
	switch {
	case found == nil || found.hangs == hangLoginsSlow && !w.loginsSlowFor(slowLoginsHangAfter, now):
		return "", 0
	case found.hangs == hangUnacknowledged:
		received := cmp.Or(w.receivedSince, now)
		allowance := max(received.Sub(w.since), w.lastRelayLogWrite.Sub(received))
		return found.hangs, max(0, now.Sub(received)-min(allowance, maxReceiveAllowance))
	}
	return found.hangs, now.Sub(w.since)
}

// loginDeadlock returns why the commits can be released only by killing mysqld, or "". Without an account-management
// statement as evidence, a server that answers no login gets as long as one that answers no query.
func (w *commitWait) loginDeadlock(found *stall, hangTimeout time.Duration, now time.Time) string {
	switch {
	case found != nil && found.logins == mysql.LoginsBlocked && now.Sub(w.since) >= blockedLoginsTimeout:
		return hangLoginsBlocked
	case w.loginsSlowFor(hangTimeout, now):
		return hangLoginsSlow
	}
	return ""
}

// observe restarts the wait if anything was committed since the last call. If all of first is executed, the waiting
// commit began after the GTIDs were read, so first is extended. Otherwise every member would hold first, and a healthy
// primary that is sending a large transaction would be reported as hung.
func (w *commitWait) observe(st mysql.Status) {
	executed := st.Executed.Count()
	switch {
	case w.since.IsZero() || executed != w.executed:
		*w = commitWait{since: time.Now(), executed: executed, first: st.Executed.Union(st.Owned)}
	case st.Executed.Contains(w.first):
		w.first = st.Executed.Union(st.Owned)
	}
}

// stall is the diagnosis of why commits make no progress.
type stall struct {
	members replies
	// lacking lists the members that did not respond or lack the waiting transactions.
	lacking []string
	// hangs explains why the commits will never finish although every member is reachable. It is empty if they may.
	hangs string
	// logins is probed only while a replica is missing. unconfirmed lists the members that do not confirm this primary.
	logins      mysql.LoginState
	unconfirmed string
}

// releaseStalledCommits releases a commit that every member holds but none acknowledges. A replica that received a
// transaction while it was not acknowledging (it was catching up, or its connection broke) does not receive it again
// after reconnecting, because it requests by GTID. It therefore never acknowledges it, and with a single writer no
// later transaction follows. On MySQL 9.7.4 that writer then hangs forever.
//
// Acknowledgements are binlog positions, so one for a later transaction releases all earlier ones. The transaction used
// here is binlogged but changes nothing. Unless a replica reconnects, only one is in flight; if a replica is merely
// slow, it waits like any other commit.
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
		return m.askAll(ctx, rec.Order.Members).diagnose(rec, st, first, func() mysql.LoginState { return server.DB.ProbeLogins(ctx) })
	})
	m.commits.observeDiagnosis(found, time.Now())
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

// maxNoOpsInFlight limits the no-op transactions that wait at the same time. If a member reconnects after a binlog
// rotation, it may never be sent the first one (see role.Comparison), so a second one must be possible.
const maxNoOpsInFlight = 2

// gapProbeCount is how many gap probes are sent, in case the first is too early for a replica.
const gapProbeCount = 2

// gapProbeInterval is longer than the interval at which replicas compare themselves with the primary.
const gapProbeInterval = 10 * time.Second

// scheduleGapProbes schedules delayed no-op transactions that expose a GTID gap on the replicas.
func (m *Manager) scheduleGapProbes() { m.gapProbesLeft, m.lastGapProbe = gapProbeCount, time.Now() }

// sendGapProbe commits a scheduled no-op transaction. A replica detects that the source skipped a transaction only when
// a later one arrives, and on an idle cluster none would.
func (m *Manager) sendGapProbe(ctx context.Context) {
	if m.gapProbesLeft > 0 && time.Since(m.lastGapProbe) >= gapProbeInterval && m.memory.MayCommit(m.status) {
		m.gapProbesLeft, m.lastGapProbe = m.gapProbesLeft-1, time.Now()
		m.commitNoOp(ctx, &m.noOpsInFlight, 1)
	}
}

// newestDumpThread returns the ID of the newest binlog dump thread, or 0 if there is none.
func newestDumpThread(st mysql.Status) (id uint64) {
	for _, d := range st.DumpThreads {
		id = max(id, d.ID)
	}
	return id
}

// relayedPeerStatus passes on what the other members reported while commits wait. The operator may be unable to reach
// one of them. Without this information it could remove the wrong member, or never learn that the shorter list may take
// effect, and every write would keep waiting for a removed member.
func (m *Manager) relayedPeerStatus(rec marker.Record) *wire.Hearsay {
	found := m.commits.stall.Last()
	if found == nil {
		return nil
	}
	barrier, known := m.memory.Barrier()
	return &wire.Hearsay{Lacking: found.lacking, BarrierHeld: known && found.members.allHold(rec, m.cfg.Instance, barrier)}
}

// commitsWait reports whether client commits are waiting for an acknowledgement.
func (m *Manager) commitsWait() bool { return m.status.WaitSessions > 0 && m.memory.Opened() }

// diagnose determines why commits wait. first holds the oldest of the waiting transactions.
func (r replies) diagnose(rec marker.Record, st mysql.Status, first gtid.Set, probeLogins func() mysql.LoginState) stall {
	found := stall{members: r, lacking: r.lacking(first), unconfirmed: r.unconfirmed(rec)}
	if st.Clients >= st.WaitFor {
		if len(found.lacking) == 0 {
			found.hangs = hangUnacknowledged
		}
		return found
	}
	found.logins = probeLogins()
	switch {
	case r.missing(rec) != "":
	case found.logins == mysql.LoginsBlocked:
		found.hangs = hangLoginsBlocked
	case found.logins == mysql.LoginsSlow:
		found.hangs = hangLoginsSlow
	}
	return found
}

// Reasons why commits may wait forever.
const (
	hangUnacknowledged = "commits are not acknowledged although every member has received them"
	hangLoginsBlocked  = "logins are blocked by an account-management statement that waits for an acknowledgement"
	hangLoginsSlow     = "commits wait for a disconnected replica, and mysqld answers no login"
)

// blockedLoginsTimeout keeps a short account-management statement from being mistaken for a deadlock.
const blockedLoginsTimeout = time.Second

// unblockLogins resolves a deadlock: an account-management statement waits for the acknowledgement of a disconnected
// replica, and blocks all logins including that replica's (HA rule B1). Unless the operator removes the replica from
// the in-sync set, only killing mysqld helps. The statement is committed at the restart, and the instance resumes as
// primary once the other members confirm it. If one of them would not, killing mysqld would only drop the remaining
// sessions, so it is left running.
func (m *Manager) unblockLogins(found *stall, waited time.Duration) {
	cause := m.commits.loginDeadlock(found, m.cfg.Timeouts.Hang, time.Now())
	// While connections are blocked, the replica is already being removed.
	if cause == "" || m.memory.ConnectionsBlocked() {
		return
	}
	if found.unconfirmed != "" {
		m.why = cause + ": " + found.unconfirmed
		return
	}
	m.log.Info("Killing mysqld: a commit waits for a replica, and all logins are blocked", naming.LogReason, cause, "waited", waited.String())
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Failed to kill mysqld")
	}
}

// commitNoOp commits a no-op transaction in the background, unless limit are in flight. Only the loop calls it.
func (m *Manager) commitNoOp(ctx context.Context, inFlight *atomic.Int32, limit int32) {
	if inFlight.Load() >= limit {
		return
	}
	inFlight.Add(1)
	m.log.Info("Committing a no-op transaction to release waiting commits", "waiting", m.status.WaitSessions)
	server := m.server
	m.tasks.Go(func() {
		defer inFlight.Add(-1)
		if err := server.DB.CommitNoOp(ctx); err != nil && server.Running() {
			m.log.Error(err, "Failed to commit a no-op transaction")
		}
	})
}
