// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// startStep starts mysqld if it may start.
func (m *Manager) startStep(ctx context.Context, rec marker.Record) {
	noSource := rec.Order.Role == wire.Role_ROLE_REPLICA && rec.Order.Source == ""
	if noSource && rec.Rewind == nil && m.stayOffline(rec) {
		return
	}
	m.volume.Resume()
	if m.rewinding != nil { // finish the rewind even if it has filled the volume
		m.rewindStep(rec)
		return
	}
	if why := m.volume.WriteFailure(); why != "" {
		// mysqld would crash repeatedly with errors that hide the cause. Unable to create its test file, it would also treat
		// the file system as case-insensitive.
		m.setPhase(wire.State_STATE_DOWN, why)
		return
	}
	if wait := time.Until(m.notBefore); wait > 0 {
		m.setPhase(wire.State_STATE_DOWN, m.whyDown)
		return
	}
	if rec.Rewind != nil {
		m.rewindStep(rec)
		return
	}
	if !m.mayStart(ctx, rec) {
		return
	}
	if err := m.start(rec); err != nil {
		m.whyDown = "mysqld cannot be started: " + err.Error()
		m.setPhase(wire.State_STATE_DOWN, m.whyDown)
		m.log.Error(err, "Failed to start mysqld")
		m.notBefore = time.Now().Add(m.backoff.After(0))
	}
}

// mayStart reports whether the role allows mysqld to start now. A primary starts when the operator or all peers confirm
// its role, and a former primary when its new source has all its transactions. A replica starts closed and replicates
// only as ordered, but it waits for the log scan however long that takes: mysqld may truncate the logs (see
// verifyRelayGTIDs), and the loss would go unnoticed.
func (m *Manager) mayStart(ctx context.Context, rec marker.Record) bool {
	switch {
	case rec.Order.Role == wire.Role_ROLE_PRIMARY:
		return m.mayResume(ctx, rec)
	case rec.Order.Role == wire.Role_ROLE_REPLICA && rec.MayHaveTail:
		return m.mayRejoin(ctx, rec)
	}
	return m.readLogs(rec) && !m.awaitsVolume()
}

// mayResume reports whether a primary's mysqld may start now. If it was stopped before its promotion took effect, its
// relay logs are scanned first, like a replica's.
func (m *Manager) mayResume(ctx context.Context, rec marker.Record) bool {
	known := m.readLogs(rec)
	if rec.Clean && rec.WasPrimary && m.isConfirmed() {
		return true
	}
	if !known || m.needsLogs(rec) {
		return false
	}
	if !m.offline.published {
		// Publish the set first, because asking the peers may take seconds.
		m.offline.published = true
		m.setPhase(wire.State_STATE_OFFLINE, "")
		m.wakeLoop()
		return false
	}
	return m.isConfirmed() || m.peersConfirm(ctx, rec)
}

// needsLogs keeps a primary offline while its logs are unreadable. After a crash mysqld may have lost transactions that
// the replicas have, and only the logs show that. A sole member waits no longer than a replica does, or a
// single-instance cluster would stay down forever.
func (m *Manager) needsLogs(rec marker.Record) bool {
	if rec.Clean || rec.IsSoleMember() {
		return m.awaitsVolume()
	}
	if m.offline.err == nil {
		return false
	}
	m.setPhase(wire.State_STATE_OFFLINE, m.offline.err.Error())
	return true
}

// peersConfirm asks the peers to confirm the primary role when the operator has not. A role from an earlier
// MySQLCluster always needs the operator, because the present one may have asked for other data.
func (m *Manager) peersConfirm(ctx context.Context, rec marker.Record) bool {
	if rec.OwnerUID != m.cfg.OwnerUID || m.hub.Watched() && time.Since(m.offline.started) < m.cfg.Timeouts.Operator {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator to confirm the primary role")
		return false
	}
	if time.Since(m.peersAskedAt) < peerPollInterval {
		return false
	}
	m.peersAskedAt = time.Now()
	if why := m.askAll(ctx, rec.Order.Members).unconfirmed(rec); why != "" {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator or all members to confirm the primary role: "+why)
		return false
	}
	if by := m.laterEpochWitness(ctx, rec); by != "" {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator: "+by+" reports a later epoch")
		return false
	}
	m.log.Info("Resuming as primary: every member confirmed the role")
	return true
}

func (m *Manager) isConfirmed() bool {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	return m.inbox.confirmed
}

// startsWithSuspectRelayLog reports whether mysqld, if started now, may lack acknowledged transactions. It may truncate
// damaged logs, which is safe only if everything is in the tables: the instance was primary and stopped cleanly.
func (m *Manager) startsWithSuspectRelayLog(rec marker.Record) bool {
	return rec.IsRelayLogSuspect(m.cfg.BootID) || m.offline.damaged() && (!rec.WasPrimary || !rec.Clean) && !rec.IsSoleMember()
}

// start starts mysqld on the datadir.
func (m *Manager) start(rec marker.Record) error {
	elected := rec.MayHaveTail || rec.Order.Role == wire.Role_ROLE_PRIMARY
	reset := rec.BootID != m.cfg.BootID
	// Drop the recovery state of an earlier process. The new one is set only after mysqld has started.
	m.recovery = nil
	var check *recovery
	if !rec.Clean {
		m.launcher.PrepareRecovery()
		if elected {
			check = &recovery{binlog: m.offline.binlog, substantial: m.offline.substantial}
		}
	}
	next := rec
	m.setStarted(true)
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if r.Rewind != nil {
			return r, errStarted
		}
		r.RelayLogSuspect = m.startsWithSuspectRelayLog(r) // from the latest record: a new order may have cleared it
		r.Clean, r.Synced, r.Starting, r.BootID = false, false, true, m.cfg.BootID
		r = r.WithStartOf(m.launcher.Version.String())
		// Keep the earlier GTIDs: a process that exited before the check may already have truncated the logs.
		r.ReportedRelayGTIDs = m.offline.addRelayGTIDs(r.ReportedRelayGTIDs)
		// After a node reset or with unreadable logs, the last GTIDs that this server assigned are unknown (HA rule A1).
		if elected && !rec.Clean && (reset || m.offline.err != nil) {
			r.UUIDs++
		}
		next = r
		return r, nil
	})
	if err == nil {
		err = m.launch(next)
	}
	if err != nil {
		m.setStarted(false)
		return errors.Join(err, m.setStarting(rec.Starting))
	}
	m.recovery = check
	return nil
}

func (m *Manager) launch(rec marker.Record) error {
	s, err := m.launcher.Start(mysqld.Identity{Incarnation: rec.Incarnation, UUIDs: rec.UUIDs, Converting: rec.Converting})
	if err != nil {
		return err
	}
	m.log.Info("Starting mysqld", "pid", s.PID(), "startID", s.StartID)
	m.adoptServer(s)
	m.setPhase(wire.State_STATE_STARTING, "")
	return nil
}

// adoptServer makes s the server of this instance. It resets the catch-up target, because the new process may have
// truncated transactions that were acknowledged after that target was read.
func (m *Manager) adoptServer(s *mysqld.Server) {
	m.server, m.answering, m.served, m.memory, m.applied = s, false, false, m.memory.Successor(), nil
	m.offline, m.logs, m.status, m.mustClone = nil, logRotation{}, mysql.Status{}, false
	m.measuresWaits, m.warmed, m.catchUpTarget = false, time.Time{}, nil
	m.isolation.reset()
	m.setStarted(true)
	m.volume.Resume()
}

// handleExit processes an exit of mysqld. A confirmation of the primary role does not outlive the process.
func (m *Manager) handleExit() {
	if m.server == nil || m.server.Running() {
		return
	}
	ran := time.Since(m.server.Started)
	m.log.Info("mysqld exited", "how", fmt.Sprint(m.server.Err()), "after", ran.String())
	m.whyDown = "mysqld exited and will be restarted"
	if m.server.OutOfMemory() {
		m.outOfMemoryAt = time.Now()
		m.whyDown = "mysqld was killed because the container ran out of memory, and will be restarted"
	} else if text := m.server.LastError(); text != "" {
		m.whyDown += "; its last error was: " + text
	}
	m.releaseServer()
	m.notBefore = time.Now().Add(m.backoff.After(ran))
	m.restarts++
}

// lostData reports whether the datadir has disappeared, and kills a mysqld that is still running on it. A force-deleted
// pod releases its volume immediately; mysqld then retries its redo log in a tight loop and ignores SIGTERM.
func (m *Manager) lostData() bool {
	if !layout.Gone(m.cfg.Paths.Datadir()) {
		return false
	}
	if m.server != nil {
		m.log.Info("Killing mysqld: its data directory has disappeared")
		if err := m.server.Kill(); err != nil {
			m.log.Error(err, "Failed to kill mysqld")
		}
		m.releaseServer()
	}
	return true
}

// releaseServer drops the state of a mysqld process that has exited.
func (m *Manager) releaseServer() {
	m.setDB(nil)
	m.volume.Pause()
	m.memory.DropBackupLock()
	_ = m.server.DB.Close() // the server has exited
	m.server, m.answering, m.memory, m.applied, m.recovery = nil, false, m.memory.Successor(), nil, nil
	m.wentDown(time.Now())
	m.inbox.mu.Lock()
	m.inbox.confirmed, m.inbox.started = false, false
	m.inbox.mu.Unlock()
	m.removeInitFile()
}

func (m *Manager) setStarted(is bool) {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.inbox.started = is
}

// wentDown records when mysqld stopped responding.
func (m *Manager) wentDown(at time.Time) {
	if m.downSince.IsZero() {
		m.downSince = at
	}
}

func (m *Manager) setDB(s *mysqld.Server) {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	m.inbox.db = s
}

// removeInitFile removes the init file, which contains passwords, once mysqld has read it.
func (m *Manager) removeInitFile() {
	if err := os.Remove(m.cfg.Paths.InitFile()); err != nil && !errors.Is(err, os.ErrNotExist) {
		m.log.Error(err, "Failed to remove the init file")
	}
}
