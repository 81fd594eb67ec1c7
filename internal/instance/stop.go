// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"syscall"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

const (
	// leaveTimeout is how long a stopping replica waits to be dropped from the member list, so that no commit waits
	// for it.
	leaveTimeout = 10 * time.Second
	// shutdownTimeout bounds a clean shutdown. With switchoverTimeout, or leaveTimeout, before it and half a minute to spare it
	// fits into the grace period of the pod.
	shutdownTimeout = 4 * time.Minute
	// heartbeatInterval is how often a long stop says that the manager goes on.
	heartbeatInterval = time.Second
)

// stopping is the progress of an ordered end.
type stopping struct {
	since time.Time
}

// stopStep goes towards the end; done means that mysqld is stopped.
func (m *Manager) stopStep(ctx context.Context, rec marker.Record) (done bool) {
	if m.stopping == nil {
		m.stopping = &stopping{since: time.Now()}
	}
	if m.awaitsSwitchover(rec) {
		m.runStep(ctx, rec)
		if m.why == "" {
			m.why = "must stop, and waits for another instance to take over"
		}
		return false
	}
	m.setPhase(wire.State_STATE_STOPPING, "")
	if m.server == nil {
		m.syncUnclean()
		return true
	}
	if m.mustLeave(ctx, rec) {
		m.why = "waiting to be dropped from the list of those who acknowledge"
		return false
	}
	m.publish()
	if err := m.stopInRole(ctx, rec); err != nil {
		m.log.Error(err, "Stopping mysqld")
	}
	m.releaseServer()
	m.syncUnclean()
	return true
}

// syncUnclean makes durable what a mysqld had written that was not stopped cleanly. One that could not start, say with too little memory, left an instance in
// doubt whose pod was replaced to heal it, and nobody could lead when the other one was lost.
func (m *Manager) syncUnclean() {
	rec, _ := m.store.Get()
	if !rec.Initialized || rec.Clean || rec.BootID != m.cfg.BootID { // what an earlier pod had written may be gone already
		return
	}
	if err := m.syncAll(func(r *marker.Record) { r.Synced = true }); err != nil {
		m.log.Error(err, "Syncing the volume")
	}
}

// syncQuarantined is syncUnclean for a manager that could not start mysqld: with too little memory not even its version could be found out. A volume that nobody may touch
// stays as it is.
func (m *Manager) syncQuarantined() {
	if m.quarantine == "" && m.server == nil {
		m.syncUnclean()
	}
}

// syncAll makes everything on the volume durable, and stores that. Where a write had failed, a replica may lack what it had acknowledged: that is told only once, and
// a second attempt, which found nothing to write, passed for success.
func (m *Manager) syncAll(done func(*marker.Record)) error {
	if m.syncErr == nil {
		m.syncErr = mysqld.Sync(m.lock)
	}
	return errors.Join(m.syncErr, m.store.Update(func(r marker.Record) (marker.Record, error) {
		if m.syncErr == nil {
			done(&r)
		} else {
			r.RelayLogSuspect = r.RelayLogSuspect || !r.WasPrimary && !r.IsSoleMember()
		}
		return r, nil
	}))
}

// awaitsSwitchover tells whether a primary goes on serving although it must stop: while somebody may make another one primary,
// which takes a moment where nobody has to find out first that the old one has ended. It is over when nobody follows it any
// more. An operator that is not connected may be about to come back: the drain of a node often ends both.
func (m *Manager) awaitsSwitchover(rec marker.Record) bool {
	return rec.Order.Role == wire.Role_ROLE_PRIMARY && m.server != nil && m.answering && m.status.Clients > 0 &&
		m.hub.Unwatched() < m.cfg.Timeouts.Switchover && time.Since(m.stopping.since) < m.cfg.Timeouts.Switchover
}

// mustLeave tells whether commits of the primary may still wait for this replica, and takes in an order that drops it.
func (m *Manager) mustLeave(ctx context.Context, rec marker.Record) bool {
	if rec.Order.Role != wire.Role_ROLE_REPLICA || !m.answering || time.Since(m.stopping.since) > leaveTimeout {
		return false
	}
	if status, err := m.server.DB.Status(ctx); err == nil {
		m.status = status
		m.converge(ctx, rec)
	}
	m.phase = wire.State_STATE_STOPPING
	return rec.Order.Acking
}

// stopInRole stops mysqld as its role demands.
func (m *Manager) stopInRole(ctx context.Context, rec marker.Record) error {
	if !m.mayHaveWaitingCommits(rec) {
		m.stopReplicating(ctx)
		return m.stopCleanly(ctx)
	}
	if !m.answering {
		// What it waits for cannot be told: SIGTERM might acknowledge it.
		return m.server.Kill()
	}
	// SIGTERM while a commit waits would engine-commit it, and spoil a rewind (B6).
	if err := m.server.DB.SetOffline(ctx, true); err != nil {
		return errors.Join(err, m.server.Kill())
	}
	// Clients that wanted to change accounts have gone. What follows would wait for it.
	m.memory.DropBackupLock()
	if err := m.server.DB.SetReadOnly(ctx); err != nil {
		m.log.Info("Killing mysqld: a commit waits for an acknowledgement")
		return errors.Join(err, m.server.Kill())
	}
	// A statement that is no transaction does not keep the server from closing, and may wait all the same.
	if st, err := m.server.DB.Status(ctx); err != nil || st.WaitSessions > 0 {
		m.log.Info("Killing mysqld: a statement waits for an acknowledgement")
		return errors.Join(err, m.server.Kill())
	}
	// Every commit is acknowledged now.
	if err := m.disconnectAll(ctx); err != nil {
		return errors.Join(err, m.server.Kill())
	}
	return m.stopCleanly(ctx)
}

// disconnectAll ends the sessions of clients and replicas; mysqld would wait ten seconds for its dump threads to end by themselves. While accounts are locked for
// that the server is not super_read_only. Whoever may do everything came through then, and was told that a write is kept which only this server had.
func (m *Manager) disconnectAll(ctx context.Context) error {
	if err := m.server.DB.BlockClientWrites(ctx); err != nil {
		return err
	}
	return m.server.DB.DisconnectReplicas(ctx)
}

// receiverStopTimeout bounds the stop of a receiver whose server ends next.
const receiverStopTimeout = time.Second

// stopReplicating ends receiver and applier of a replica before its server is told to end. That would end the receiver at once, maybe in
// the middle of a transaction, and the applier would wait for the rest of it for a minute. It would as well if it were told first.
func (m *Manager) stopReplicating(ctx context.Context) {
	if !m.answering || !m.status.Channel.Applier {
		return
	}
	if err := m.server.StopReceiver(ctx, receiverStopTimeout); err != nil {
		m.log.Error(err, "Stopping the receiver")
	}
	if err := m.server.DB.StopApplier(ctx); err != nil {
		m.log.Error(err, "Stopping the applier")
	}
}

// mayHaveWaitingCommits tells whether clients may have commits in this process that wait. The process counts too: an order that
// makes a primary something else may be stored and not yet in effect.
func (m *Manager) mayHaveWaitingCommits(rec marker.Record) bool {
	return rec.Order.Role == wire.Role_ROLE_PRIMARY || m.memory.Opened() || m.status.SourceEnabled
}

// stopCleanly stops mysqld and notes that it was clean, after everything is on the disk: the next start then needs no
// scan, and another boot id means nothing (M4).
func (m *Manager) stopCleanly(ctx context.Context) error {
	if m.recovery != nil || !m.answering {
		return m.stopServer(ctx)
	}
	clean, err := m.stopProcess(ctx)
	if err != nil || !clean {
		return err
	}
	return m.syncAll(func(r *marker.Record) { r.Clean = true })
}

// stopServer stops mysqld without noting anything.
func (m *Manager) stopServer(ctx context.Context) error {
	_, err := m.stopProcess(ctx)
	return err
}

func (m *Manager) stopProcess(ctx context.Context) (clean bool, err error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), shutdownTimeout)
	defer cancel()
	m.setDB(nil)
	// mysqld waits two seconds for sessions to end by themselves.
	_ = m.server.DB.Close() // nothing is asked any more
	tick := time.NewTicker(heartbeatInterval)
	defer tick.Stop()
	if err := m.server.Signal(syscall.SIGTERM); err != nil {
		return false, err
	}
	for {
		select {
		case <-m.server.Exited():
			return m.server.Err() == nil, nil
		case <-ctx.Done():
			return false, m.server.Kill()
		case <-tick.C:
			m.heartbeat()
			if layout.Gone(m.cfg.Paths.Datadir()) {
				return false, m.server.Kill() // it would not end by itself: see lostData
			}
		}
	}
}

// fenced tells why mysqld must not run; empty when it may.
func (m *Manager) fenced(rec marker.Record) string {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	switch {
	case m.fence != "" && rec.Order.Role == wire.Role_ROLE_PRIMARY:
		return m.fence
	case m.inbox.fenced:
		return "fenced by an order that could not be stored"
	case rec.Order.Role == wire.Role_ROLE_FENCED:
		return "fenced by order"
	}
	return ""
}

// fenceStep keeps mysqld stopped. A former primary is stopped in its own order.
func (m *Manager) fenceStep(ctx context.Context, rec marker.Record) {
	if m.server == nil {
		m.scan(rec) // what it holds is told: others decide by it whether it is needed
		if rec.Order.Role == wire.Role_ROLE_FENCED {
			m.setApplied(rec)
		}
		return
	}
	if err := m.fenceServer(ctx, rec); err != nil {
		m.log.Error(err, "Fencing")
	}
	if !m.server.Running() {
		m.releaseServer()
	}
}

// fenceServer ends mysqld, at once where a clean stop could commit what clients wait for, or take long.
func (m *Manager) fenceServer(ctx context.Context, rec marker.Record) error {
	if !m.answering || m.recovery != nil {
		return m.server.Kill()
	}
	return m.stopInRole(ctx, rec)
}
