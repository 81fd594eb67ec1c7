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
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// pingTimeout bounds a ping of a starting or unresponsive mysqld.
	pingTimeout = time.Second
	// warmInterval is how often lost pool connections are reopened.
	warmInterval = 5 * time.Second
)

// pass runs the loop once: it observes the instance, takes a step toward the stored order and publishes the result.
// done means that the manager may exit.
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
	// Also refresh while quarantined. That can last for months, and with an expired certificate the instance could not
	// report why.
	m.runChecked(ctx, func() { m.certs.Refresh(ctx, m.answeringServer()) })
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

// becomeEmpty sets the phase to EMPTY. It keeps why if that explains a failed initialization or clone.
func (m *Manager) becomeEmpty() {
	if m.phase != wire.State_STATE_EMPTY && m.phase != wire.State_STATE_CLONING && m.phase != wire.State_STATE_INITIALIZING {
		m.why = ""
	}
	m.phase = wire.State_STATE_EMPTY
}

// runStep runs one pass for an instance that has data and was not asked to stop.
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

// reconcileServer runs the tasks of one pass on a server that has just responded, for as long as it responds.
func (m *Manager) reconcileServer(ctx context.Context, rec marker.Record) {
	settled := false
	m.runWhileAnswering(ctx,
		func() { m.certs.Refresh(ctx, m.server) }, // a server that has just started gets its certificate before it opens
		func() { m.settings.Enforce(ctx, m.server) },
		func() { m.watchSkips(ctx, rec) },
		func() {
			settled = settleXA(ctx, m) && (m.recovery == nil || m.recoverStep(ctx)) && m.verifyRelayGTIDs(rec)
		},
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

// runWhileAnswering runs the tasks in order, and skips the rest once mysqld stops responding.
func (m *Manager) runWhileAnswering(ctx context.Context, tasks ...func()) {
	for _, task := range tasks {
		if m.answering {
			m.runChecked(ctx, task)
		}
	}
}

// runChecked runs a task that may query mysqld, and pings mysqld if the task took at least mysql.CallTimeout. Without
// the ping, each remaining task would wait 3 s for a frozen server before the hang is reported. The ping gets a full
// CallTimeout, because the task may have been blocked on something other than mysqld.
func (m *Manager) runChecked(ctx context.Context, task func()) {
	asked := time.Now()
	task()
	if !m.answering || time.Since(asked) < mysql.CallTimeout {
		return
	}
	if err := m.server.DB.Ping(ctx); err != nil {
		m.log.Error(err, "Failed to ping mysqld after a slow task")
		m.markUnresponsive()
		m.wentDown(asked)
	}
}

// markUnresponsive stops all queries to mysqld until it responds to a ping.
func (m *Manager) markUnresponsive() {
	m.setDB(nil)
	m.answering = false
}

// readStatus reads the server status and reports whether it succeeded. The query can be slow on a busy machine, so
// after a failure a ping decides whether mysqld is unresponsive. The downtime then counts from the start of the status
// query; counted from its end, a frozen primary would be replaced three seconds late.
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
	m.log.Error(err, "Failed to read the server status")
	if mysql.IsLocked(err) {
		// mysqld is healthy, but a session has locked the grant tables. Until that session is killed, the status would be
		// stale and no order would take effect.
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

// handleUnresponsive runs a pass in which mysqld does not respond. A starting server has unlimited time (invariant I8),
// and the operator decides whether a hung one has failed. The exception is a replica whose GTID set is needed now, by
// an election or by a former primary's new source. It is killed, because an offline scan can provide the set (HA rule
// M5).
func (m *Manager) handleUnresponsive(rec marker.Record) {
	if !m.served {
		// A mysqld that was started before a probe found the volume full may wait for space indefinitely.
		m.setPhase(wire.State_STATE_STARTING, m.volume.WriteFailure())
		return
	}
	m.setPhase(wire.State_STATE_RUNNING, noAnswer)
	needed := rec.Order.Role == wire.Role_ROLE_REPLICA && (rec.Order.Source == "" || rec.MayHaveTail)
	if !needed && !m.hangTimedOut() {
		return
	}
	m.log.Info("Killing mysqld: it is not responding", "gtidSetNeeded", needed)
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Failed to kill mysqld")
	}
}

// hangTimedOut reports whether mysqld has been unresponsive for so long that it must be restarted. A replica, or a
// primary that cannot be replaced, would otherwise hang until an administrator intervenes. While the disk hangs, the
// process could not exit.
func (m *Manager) hangTimedOut() bool {
	return time.Since(m.downSince) >= m.cfg.Timeouts.Hang && m.diskHang() == nil
}

// ping reports whether a starting or unresponsive mysqld responds, and if so resumes queries to it.
func (m *Manager) ping(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	if err := m.server.DB.Ping(ctx); err != nil {
		m.log.V(2).Info("Failed to ping mysqld", "err", err.Error())
		m.tryNewPassword(err)
		return false
	}
	if !m.served {
		if err := m.store.Update(markStarted); err != nil {
			m.log.Error(err, "Failed to store that mysqld has started")
			return false
		}
	}
	m.answering, m.served, m.downSince, m.upSince = true, true, time.Time{}, time.Now()
	m.removeInitFile()
	m.setDB(m.server)
	return true
}

// markStarted records that mysqld responds. It has opened a new binlog file and upgraded its data by then.
func markStarted(r marker.Record) (marker.Record, error) {
	r.Starting, r.Converting, r.Upgrading, r.UpgradeStarts = false, false, false, 0
	return r, nil
}

// setStarting records whether mysqld may be committing the tail of its last binlog file.
func (m *Manager) setStarting(has bool) error {
	return m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.Starting = has
		return r, nil
	})
}

// tryNewPassword switches to the password in the mounted Secret if the previous one is rejected. The statement that
// changed it may have succeeded although its reply was lost.
func (m *Manager) tryNewPassword(err error) {
	if !errors.Is(err, mysql.ErrAccessDenied) {
		return
	}
	if c, err := m.cfg.Paths.ReadCredentials(); err == nil {
		m.server.DB.UsePassword(c.Manager)
	}
}

// warm periodically reopens lost pool connections, and enables commit wait instrumentation once per mysqld process.
func (m *Manager) warm(ctx context.Context) {
	if time.Since(m.warmed) < warmInterval {
		return
	}
	m.warmed = time.Now()
	if !m.measuresWaits {
		err := m.server.DB.MeasureWaits(ctx)
		if err != nil {
			m.log.Error(err, "Failed to enable commit wait instrumentation")
		}
		m.measuresWaits = err == nil
	}
	if err := m.server.DB.WarmPool(ctx); err != nil {
		m.log.V(1).Info("Failed to open pool connections", "err", err.Error())
	}
}

// converge moves mysqld toward the stored role.
func (m *Manager) converge(ctx context.Context, rec marker.Record) {
	allInBinlog := func() { // a suspect relay log stays suspect
		if !rec.RelayLogSuspect {
			m.clearRelayLogSuspect(rec)
		}
	}
	engine := &role.Engine{
		DB: m.server.DB, StopReceiver: m.server.StopReceiver, AllInBinlog: allInBinlog, CommitNoOp: func() { m.commitNoOp(ctx, &m.evictionNoOps, 1) }, Asker: m.peers, ClusterUID: rec.ClusterUID,
		Incarnation: rec.Incarnation, Memory: m.memory, LoginTimeout: m.cfg.Timeouts.Login, Compared: m.comparison(rec), Log: m.log,
		CannotApply: m.launcher.CannotApply(m.status.Executed), NoRoom: m.hub.Reports().NoRoomToApply, Routers: m.cfg.Routers,
		MostWorkers: m.cfg.Room.Workers(),
	}
	var err error
	switch rec.Order.Role { //nolint:exhaustive // a fenced instance does not run mysqld
	case wire.Role_ROLE_PRIMARY:
		m.watchIsolation(ctx, rec)
		m.why = cmp.Or(m.isolation.closed, m.memory.Notice())
		closed := m.memory.Closed()
		m.status, err = engine.Primary(ctx, m.status, m.wantPrimary(rec))
		if m.memory.Closed() && !closed {
			// Continue at once. The replicas disconnect as soon as the operator sees this, and the remaining steps take a second
			// longer without them.
			m.wakeLoop()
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
		err = role.WaitingError{For: "no role has been assigned yet"}
	}
	m.recordResult(ctx, rec, err)
}

// convergeReplica moves mysqld toward the replica role.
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

// inEffect reports whether the result of the role engine means that the role is in effect, open or not.
func inEffect(err error) bool {
	var pending role.PendingError
	return err == nil || errors.As(err, &pending)
}

// recordResult records the result of the role engine, and restarts mysqld if the result requires it.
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
			m.log.Error(err, "Failed to kill mysqld")
		}
	case ctx.Err() == nil:
		m.why = err.Error()
		if m.why != m.loggedWhy {
			m.log.Error(err, "Failed to apply the role", "role", rec.Order.Role.String())
		}
	}
}

func (m *Manager) setApplied(rec marker.Record) {
	order := rec.Clone().Order
	m.applied = &order
}
