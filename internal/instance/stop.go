// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// leaveTimeout is how long a stopping replica waits to be removed from the member list, so that no commit waits for
	// it.
	leaveTimeout = 10 * time.Second
	// shutdownTimeout bounds a clean shutdown. Together with switchoverTimeout or leaveTimeout, and the move of the
	// routers' sessions, it fits into the pod's default grace period.
	shutdownTimeout = 4 * time.Minute
	// heartbeatInterval is how often a long step reports progress to the liveness probe.
	heartbeatInterval = time.Second
)

// stopping tracks a graceful stop.
type stopping struct {
	since time.Time
	peers poll.Async[replies]
	// terminating holds the members that have reported a stop request. They are remembered, because they soon exit.
	terminating map[string]bool
	// together is true if all members are terminating, as they are when the cluster or its namespace is deleted.
	together bool
	// move is nil until the routers have been told to move their sessions.
	move *drain.Move
}

// awaitsRouters begins to move the routers' sessions, and reports whether that is under way.
func (s *stopping) awaitsRouters(ctx context.Context, m *Manager) bool {
	if s.move == nil && m.answering {
		s.move = m.cfg.Routers.Moves.Begin(ctx, m.log)
	}
	return m.answering && m.phase == wire.State_STATE_RUNNING && s.move.Running()
}

// observePeers finds out whether the other members are terminating too. No switchover or change of the member list is
// possible then, and waiting for one would only delay the deletion.
func (s *stopping) observePeers(ctx context.Context, m *Manager, rec marker.Record) {
	members := slices.Concat(rec.Order.InSync, rec.Order.Members)
	if len(members) == 0 {
		return
	}
	if found := s.peers.Poll(&m.tasks, func() replies { return m.askAll(ctx, members) }); found != nil {
		for member, reply := range *found {
			if reply != nil {
				s.terminating[member.Name] = reply.GetStopRequested()
			}
		}
	}
	s.together = !slices.ContainsFunc(members, func(member marker.Member) bool { return !s.terminating[member.Name] })
}

// stopStep advances a graceful stop. done means that mysqld has stopped.
func (m *Manager) stopStep(ctx context.Context, rec marker.Record) (done bool) {
	if m.stopping == nil {
		m.stopping = &stopping{since: time.Now(), terminating: map[string]bool{m.cfg.Instance: true}}
	}
	if m.answering {
		m.stopping.observePeers(ctx, m, rec)
	}
	if !m.stopping.together && m.awaitsSwitchover(rec) {
		m.runStep(ctx, rec)
		if m.why == "" {
			m.why = "terminating; waiting for a switchover to another instance"
		}
		return false
	}
	if m.stopping.awaitsRouters(ctx, m) {
		m.runStep(ctx, rec)
		return false
	}
	m.setPhase(wire.State_STATE_STOPPING, "")
	if m.server == nil {
		m.syncUnclean()
		return true
	}
	if m.mustLeave(ctx, rec) {
		m.why = "waiting to be removed from the semi-sync member list"
		return false
	}
	m.publish()
	if err := m.stopInRole(ctx, rec); err != nil {
		m.log.Error(err, "Failed to stop mysqld")
	}
	m.releaseServer()
	m.syncUnclean()
	return true
}

// syncUnclean syncs the writes of a mysqld that did not stop cleanly. Otherwise, replacing the pod of an instance that
// cannot start, for example with too little memory, would make its relay log suspect, and it could not be promoted.
func (m *Manager) syncUnclean() {
	rec, _ := m.store.Get()
	if !rec.Initialized || rec.Clean || rec.BootID != m.cfg.BootID { // an earlier pod's writes may already be lost
		return
	}
	if err := m.syncAll(func(r *marker.Record) { r.Synced = true }); err != nil {
		m.log.Error(err, "Failed to sync the volume")
	}
}

// syncQuarantined runs syncUnclean for a manager whose mysqld is unusable; with too little memory even the version
// check fails. A volume that is quarantined for its contents is left untouched.
func (m *Manager) syncQuarantined() {
	if m.quarantine == "" && m.server == nil {
		m.syncUnclean()
	}
}

// syncAll syncs the volume and records the result. After a failed write a replica may lack acknowledged transactions.
// The kernel reports that failure only once, so it is remembered: a second sync would find nothing to write and
// succeed.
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

// awaitsSwitchover reports whether a terminating primary should keep serving. A switchover is faster than a failover,
// which must first detect the failure. The wait is over when no replica is connected any more. A disconnected operator
// gets time to return, because a node drain often evicts both pods.
func (m *Manager) awaitsSwitchover(rec marker.Record) bool {
	return rec.Order.Role == wire.Role_ROLE_PRIMARY && m.server != nil && m.answering && m.status.Clients > 0 &&
		m.hub.Unwatched() < m.cfg.Timeouts.Switchover && time.Since(m.stopping.since) < m.cfg.Timeouts.Switchover
}

// mustLeave reports whether commits on the primary may still wait for this replica. It keeps applying orders, so that
// the one that removes the replica takes effect.
func (m *Manager) mustLeave(ctx context.Context, rec marker.Record) bool {
	if rec.Order.Role != wire.Role_ROLE_REPLICA || !m.answering || time.Since(m.stopping.since) > leaveTimeout {
		return false
	}
	if status, err := m.server.DB.Status(ctx); err == nil {
		m.status = status
		m.converge(ctx, rec)
	}
	m.phase = wire.State_STATE_STOPPING
	// A terminating primary disconnects its replicas once no commit can wait for them.
	released := m.stopping.together && m.status.Channel.Receiver != mysql.ReceiverConnected
	return rec.Order.Acking && !released
}

// stopInRole stops mysqld in the way that is safe for its role.
func (m *Manager) stopInRole(ctx context.Context, rec marker.Record) error {
	if !m.mayHaveWaitingCommits(rec) {
		m.stopReplicating(ctx)
		return m.stopCleanly(ctx)
	}
	if !m.answering {
		// It is unknown whether commits are waiting, and SIGTERM might report them as successful.
		return m.server.Kill()
	}
	// SIGTERM would commit a waiting transaction in the storage engine, which prevents a rewind (HA rule B6).
	if err := m.server.DB.SetOffline(ctx, true); err != nil {
		return errors.Join(err, m.server.Kill())
	}
	// Clients that were waiting to change accounts are disconnected now, and the next steps would wait for the lock.
	m.memory.DropBackupLock()
	if err := role.StopFeed(ctx, m.server.DB, m.status); err != nil { // it ignores read-only mode
		return errors.Join(err, m.server.Kill())
	}
	if err := m.server.DB.SetReadOnly(ctx); err != nil {
		m.log.Info("Killing mysqld: a commit waits for an acknowledgement")
		return errors.Join(err, m.server.Kill())
	}
	// A non-transactional statement does not block super_read_only, but may still wait for an acknowledgement.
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

// disconnectAll kills the sessions of clients and replicas; mysqld would otherwise wait ten seconds for its binlog dump
// threads. Locking the replication accounts lifts super_read_only briefly, so client writes are blocked first.
// Otherwise a privileged client could commit a write that only this server has.
func (m *Manager) disconnectAll(ctx context.Context) error {
	if err := m.server.DB.BlockClientWrites(ctx); err != nil {
		return err
	}
	return m.server.DB.DisconnectReplicas(ctx)
}

// receiverStopTimeout bounds stopping the receiver before a shutdown.
const receiverStopTimeout = time.Second

// stopReplicating stops the receiver and then the applier before a shutdown. The shutdown could stop the receiver in
// the middle of a transaction, and the applier would wait a minute for the remainder. It would also wait if it were
// stopped first.
func (m *Manager) stopReplicating(ctx context.Context) {
	if !m.answering || !m.status.Channel.Applier {
		return
	}
	if err := m.server.StopReceiver(ctx, receiverStopTimeout); err != nil {
		m.log.Error(err, "Failed to stop the receiver")
	}
	if err := m.server.DB.StopApplier(ctx); err != nil {
		m.log.Error(err, "Failed to stop the applier")
	}
}

// mayHaveWaitingCommits reports whether client commits may be waiting for an acknowledgement. It also checks the
// process state, because a demotion may be stored but not yet in effect.
func (m *Manager) mayHaveWaitingCommits(rec marker.Record) bool {
	return rec.Order.Role == wire.Role_ROLE_PRIMARY || m.memory.Opened() || m.status.SourceEnabled
}

// stopCleanly stops mysqld, syncs the volume and records a clean stop. The next start then needs no scan, and a changed
// boot ID does not matter (HA rule M4).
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

// stopServer stops mysqld without recording a clean stop.
func (m *Manager) stopServer(ctx context.Context) error {
	_, err := m.stopProcess(ctx)
	return err
}

func (m *Manager) stopProcess(ctx context.Context) (clean bool, err error) {
	timeout := shutdownTimeout
	if m.phase == wire.State_STATE_STOPPING { // fencing gets no more time
		timeout += m.cfg.Timeouts.ExtraGrace
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	m.setDB(nil)
	// Close the pool first: mysqld waits two seconds for open sessions.
	_ = m.server.DB.Close() // no more queries follow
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
			m.log.Info("Killing mysqld: its shutdown takes too long, so its next start needs a crash recovery", "after", timeout.String())
			return false, m.server.Kill()
		case <-tick.C:
			m.heartbeat()
			if layout.Gone(m.cfg.Paths.Datadir()) {
				return false, m.server.Kill() // it would never exit; see lostData
			}
		}
	}
}

// fenced explains why mysqld must not run, or returns "".
func (m *Manager) fenced(rec marker.Record) string {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	switch {
	case m.fence != "" && rec.Order.Role == wire.Role_ROLE_PRIMARY:
		return m.fence
	case m.inbox.fenced:
		return "fenced by a command that could not be stored"
	case rec.Order.Role == wire.Role_ROLE_FENCED:
		return "fenced by the operator"
	}
	return ""
}

// fenceStep keeps mysqld stopped. A former primary is stopped as stopInRole requires.
func (m *Manager) fenceStep(ctx context.Context, rec marker.Record) {
	if m.server == nil {
		m.scan(rec) // the operator decides from the GTID set whether this instance is needed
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

// fenceServer stops mysqld. It kills it if a clean stop could commit waiting transactions or take long.
func (m *Manager) fenceServer(ctx context.Context, rec marker.Record) error {
	if !m.answering || m.recovery != nil {
		return m.server.Kill()
	}
	return m.stopInRole(ctx, rec)
}
