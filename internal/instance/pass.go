// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/accounts"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	// pingTimeout bounds the question whether a starting mysqld answers.
	pingTimeout = time.Second
	// warmInterval is how often lost standing connections are made anew.
	warmInterval = 5 * time.Second
)

// pass goes round once: it looks at what is there, goes a step towards what is stored, and tells. done means that the
// manager may end.
func (m *Manager) pass(ctx context.Context) (done bool) {
	before := m.phase
	done = m.step(ctx)
	if m.phase != before || m.why != m.loggedWhy {
		m.log.Info("State is "+m.phase.String()[len("STATE_"):], naming.LogReason, m.why)
		m.loggedWhy = m.why
	}
	m.publish()
	return done
}

func (m *Manager) step(ctx context.Context) (done bool) {
	stop := m.stopRequested()
	if m.unusable.Load() != nil && !stop && time.Now().After(m.versionRetryAt) {
		m.findVersion(ctx)
	}
	m.runChecked(ctx, func() { m.certs.Refresh(ctx, m.answeringServer()) }) // also where a person must do something, which may take months: nobody else says what
	if why := m.quarantineReason(); why != "" {
		m.setPhase(wire.State_STATE_QUARANTINED, why)
		if stop {
			m.syncQuarantined()
		}
		return stop
	}
	m.runChecked(ctx, func() { m.accounts.SyncInternal(ctx, m.answeringServer(), m.store) })
	if m.jobStep(ctx) {
		return false
	}
	m.handleExit()
	rec := m.readOrder()
	if !rec.Initialized {
		m.becomeEmpty()
		if !stop {
			m.prepare(ctx)
		}
		return stop
	}
	if m.lostData() {
		m.setPhase(wire.State_STATE_QUARANTINED, noDatadir)
		return stop
	}
	if stop {
		return m.stopStep(ctx, rec)
	}
	m.runStep(ctx, rec)
	return false
}

func (m *Manager) setPhase(phase wire.State, why string) { m.phase, m.why = phase, why }

// answeringServer returns the running mysqld, or nil while it does not respond.
func (m *Manager) answeringServer() *mysqld.Server {
	if !m.answering {
		return nil
	}
	return m.server
}

func (m *Manager) stopRequested() bool {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	return m.inbox.stop
}

// becomeEmpty keeps why: it says how the last attempt to fill the instance ended.
func (m *Manager) becomeEmpty() {
	if m.phase != wire.State_STATE_EMPTY && m.phase != wire.State_STATE_CLONING && m.phase != wire.State_STATE_INITIALIZING {
		m.why = ""
	}
	m.phase = wire.State_STATE_EMPTY
}

// runStep is a pass of an instance that has data and was not asked to stop.
func (m *Manager) runStep(ctx context.Context, rec marker.Record) {
	if why := m.fenced(rec); why != "" {
		m.setPhase(wire.State_STATE_FENCED, why)
		m.fenceStep(ctx, rec)
		return
	}
	if m.server == nil {
		m.startStep(ctx, rec)
		return
	}
	if !m.answering && !m.ping(ctx) {
		m.handleUnresponsive(rec)
		return
	}
	if !m.readStatus(ctx, rec) {
		return
	}
	m.setPhase(wire.State_STATE_RUNNING, "")
	m.reconcileServer(ctx, rec)
}

// reconcileServer is what a pass does with a server that has just answered, for as long as it does.
func (m *Manager) reconcileServer(ctx context.Context, rec marker.Record) {
	settled := false
	m.runWhileAnswering(ctx,
		func() { m.settings.Enforce(ctx, m.server) },
		func() { m.watchSkips(ctx, rec) },
		func() { settled = (m.recovery == nil || m.recoverStep(ctx)) && m.verifyRelayGTIDs(rec) },
	)
	if !settled {
		return
	}
	m.runWhileAnswering(ctx,
		func() { m.converge(ctx, rec) },
		func() { m.forgetSourceAddress(rec) },
		func() { m.markLogs(ctx) },
		func() { m.warm(ctx) },
	)
}

// runWhileAnswering does the chores in their order, but none after the server has fallen silent.
func (m *Manager) runWhileAnswering(ctx context.Context, tasks ...func()) {
	for _, task := range tasks {
		if m.answering {
			m.runChecked(ctx, task)
		}
	}
}

// runChecked does a chore that may ask the server. Where it took long the easy question follows. A server that froze in the middle of a pass was asked one
// thing after the other, for three seconds each, before anybody was told. It gets all the time of a call for it: the chore may have waited for something else.
func (m *Manager) runChecked(ctx context.Context, task func()) {
	asked := time.Now()
	task()
	if !m.answering || time.Since(asked) < mysql.CallTimeout {
		return
	}
	if err := m.server.DB.Ping(ctx); err != nil {
		m.log.Error(err, "Asking mysqld after a long wait")
		m.markUnresponsive()
		m.wentDown(asked)
	}
}

// markUnresponsive keeps everybody from the server until it answers the easy question.
func (m *Manager) markUnresponsive() {
	m.setDB(nil)
	m.answering = false
}

// readStatus asks the server how it is; ok is false when it does not say. An answer may take long on a busy machine, so that a second,
// easy question decides whether it is silent; if so it is since the first. It counted from the end of the first, and a frozen
// primary was replaced three seconds late.
func (m *Manager) readStatus(ctx context.Context, rec marker.Record) (ok bool) {
	asked := time.Now()
	status, err := m.server.DB.Status(ctx)
	if err == nil {
		m.status = status
		if what := m.history.rewritten(m.server, rec.Order.Role, status); what != "" {
			m.log.Info("GTIDs were rewritten", naming.LogReason, what)
			m.memory.Note(what)
			m.scheduleGapProbes()
		}
		return true
	}
	m.log.Error(err, "Gathering status")
	if mysql.IsLocked(err) {
		// The server is well. The last that was known of it passed for the present, and no order took effect, until that session ended.
		if err := m.memory.KillLockHolders(ctx, m.server.DB, m.log, role.AdviceBackUpReplica); err != nil {
			m.recordResult(ctx, rec, err)
		}
		return false
	}
	m.markUnresponsive()
	if !m.ping(ctx) {
		m.wentDown(asked)
		m.handleUnresponsive(rec)
	}
	return false
}

// handleUnresponsive is a pass in which mysqld does not answer. One that starts may take as long as it likes (I8). Whether one that
// hangs is dead is for others to decide; but what was received is needed now by an election, and by a former primary's new
// source, and can be told without a server (M5).
func (m *Manager) handleUnresponsive(rec marker.Record) {
	if !m.served {
		m.setPhase(wire.State_STATE_STARTING, "")
		return
	}
	m.setPhase(wire.State_STATE_RUNNING, noAnswer)
	needed := rec.Order.Role == wire.Role_ROLE_REPLICA && (rec.Order.Source == "" || rec.MayHaveTail)
	if !needed && !m.hangTimedOut() {
		return
	}
	m.log.Info("Killing mysqld: it does not answer", "others wait for what it has", needed)
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Killing mysqld")
	}
}

// hangTimedOut tells that mysqld has not answered for so long that only a new start helps: a replica, or a primary that nobody can
// replace, would hang until a person looks. While the disk does, its end would not come.
func (m *Manager) hangTimedOut() bool {
	return time.Since(m.downSince) >= m.cfg.Timeouts.Hang && m.diskHang() == nil
}

// ping asks a starting server.
func (m *Manager) ping(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if err := m.server.DB.Ping(ctx); err != nil {
		m.log.V(2).Info("Asking mysqld", "err", err.Error())
		m.tryNewPassword(err)
		return false
	}
	if !m.served {
		if err := m.setStarting(false); err != nil {
			m.log.Error(err, "Storing that mysqld answers")
			return false
		}
	}
	m.answering, m.served, m.downSince, m.upSince = true, true, time.Time{}, time.Now()
	m.removeInitFile()
	m.setDB(m.server)
	return true
}

// setStarting notes whether a server may be committing what the last binlog file ends in. One that answers has begun a new file.
func (m *Manager) setStarting(has bool) error {
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Starting = has
		return r, nil
	})
}

// tryNewPassword logs in with what the Secret says now where the password before it is refused: the statement that
// changed it may have taken effect although its answer was lost.
func (m *Manager) tryNewPassword(err error) {
	if !errors.Is(err, mysql.ErrAccessDenied) {
		return
	}
	if c, err := m.cfg.Paths.ReadCredentials(); err == nil {
		m.server.DB.UsePassword(c.Manager)
	}
}

// warm makes a server that answers ready for what may come.
func (m *Manager) warm(ctx context.Context) {
	if time.Since(m.warmed) < warmInterval {
		return
	}
	m.warmed = time.Now()
	if !m.measuresWaits {
		err := m.server.DB.MeasureWaits(ctx)
		if err != nil {
			m.log.Error(err, "Measuring how long commits wait")
		}
		m.measuresWaits = err == nil
	}
	if err := m.server.DB.WarmPool(ctx); err != nil {
		m.log.V(1).Info("Opening standing connections", "err", err.Error())
	}
}

// converge goes towards the stored role.
func (m *Manager) converge(ctx context.Context, rec marker.Record) {
	allInBinlog := func() { // what is in doubt stays so
		if !rec.RelayLogSuspect {
			m.clearRelayLogSuspect(rec)
		}
	}
	engine := &role.Engine{
		DB: m.server.DB, StopReceiver: m.server.StopReceiver, AllInBinlog: allInBinlog, CommitNoOp: func() { m.commitNoOp(ctx, &m.evictionNoOps, 1) }, Asker: m.peers, ClusterUID: rec.ClusterUID,
		Incarnation: rec.Incarnation, Memory: m.memory, LoginTimeout: m.cfg.Timeouts.Login, Compared: m.comparison(rec), Log: m.log,
	}
	var err error
	switch rec.Order.Role { //nolint:exhaustive // fenced does not run
	case wire.Role_ROLE_PRIMARY:
		m.watchIsolation(ctx, rec)
		m.why = cmp.Or(m.isolation.closed, m.memory.Notice())
		closed := m.memory.Closed()
		m.status, err = engine.Primary(ctx, m.status, m.wantPrimary(rec))
		if m.memory.Closed() && !closed {
			m.wakeLoop() // the replicas leave as soon as others hear of it, and what is left to do then takes a second once they have left
		}
		if inEffect(err) {
			allInBinlog()
		}
		m.releaseStalledCommits(ctx, rec)
		m.injectNoOps(ctx)
		m.accounts.SyncOwner(ctx, m.server, accounts.Primary{Open: m.memory.Opened(), Draining: rec.Order.Drain, Status: m.status})
	case wire.Role_ROLE_REPLICA:
		err = m.convergeReplica(ctx, rec, engine)
	default:
		err = role.WaitingError{For: "no role was ordered yet"}
	}
	m.recordResult(ctx, rec, err)
}

// convergeReplica goes towards the role of a replica.
func (m *Manager) convergeReplica(ctx context.Context, rec marker.Record, engine *role.Engine) (err error) {
	if rec.Order.Source == "" {
		m.status, err = engine.Replica(ctx, m.status, m.wantReplica(rec))
		return err
	}
	if err := m.beginReceiving(rec); err != nil {
		return err
	}
	m.status, err = engine.Replica(ctx, m.status, m.wantReplica(rec))
	m.attached = m.attached || m.memory.Attached()
	if !rec.RelayLogSuspect || m.receivedAll(ctx, rec) {
		m.clearRelayLogSuspect(rec)
	}
	m.clearTail(rec)
	return err
}

// inEffect tells from how a role ended whether it is in effect, open or not.
func inEffect(err error) bool {
	var pending role.PendingError
	return err == nil || errors.As(err, &pending)
}

// recordResult notes how far the role came.
func (m *Manager) recordResult(ctx context.Context, rec marker.Record, err error) {
	var waiting role.WaitingError
	var pending role.PendingError
	var restored role.RestoredError
	switch {
	case err == nil:
		m.setApplied(rec)
	case errors.As(err, &restored):
		m.why = err.Error()
		m.assignNewUUID(restored.UUID)
	case errors.As(err, &pending):
		m.setApplied(rec)
		m.why = pending.For
	case errors.As(err, &waiting):
		m.why = waiting.For
	case errors.Is(err, role.ErrStuck):
		m.why = err.Error()
		m.log.Error(err, "Killing mysqld")
		if err := m.server.Kill(); err != nil {
			m.log.Error(err, "Killing mysqld")
		}
	case ctx.Err() == nil:
		m.why = err.Error()
		if m.why != m.loggedWhy {
			m.log.Error(err, "Taking the role", "role", rec.Order.Role.String())
		}
	}
}

func (m *Manager) setApplied(rec marker.Record) {
	order := rec.Clone().Order
	m.applied = &order
}
