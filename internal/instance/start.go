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
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// startStep starts mysqld when it may.
func (m *Manager) startStep(ctx context.Context, rec marker.Record) {
	nobody := rec.Order.Role == wire.Role_ROLE_REPLICA && rec.Order.Source == ""
	if nobody && rec.Rewind == nil && m.stayOffline(rec) {
		return
	}
	m.volume.Resume()
	if m.rewinding != nil { // its end is taken in also when it has filled the volume
		m.rewindStep(rec)
		return
	}
	if why := m.volume.WriteFailure(); why != "" {
		// mysqld would end again and again with errors that say nothing of the cause. And as it cannot create its test file, it
		// takes the file system for one that ignores case.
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
		m.log.Error(err, "Starting mysqld")
		m.notBefore = time.Now().Add(m.backoff.After(0))
	}
}

// mayStart tells whether the role lets mysqld start now. A primary starts when the operator or all the peers confirm
// the role; one that was primary, when its new source has all that it has. A replica comes up closed and follows only
// whom it is told to. It waits until its logs are read, however many gigabytes they hold: mysqld may cut them (see
// verifyRelayGTIDs), and nobody would know what is missing.
func (m *Manager) mayStart(ctx context.Context, rec marker.Record) bool {
	switch {
	case rec.Order.Role == wire.Role_ROLE_PRIMARY:
		return m.mayResume(ctx, rec)
	case rec.Order.Role == wire.Role_ROLE_REPLICA && rec.MayHaveTail:
		return m.mayRejoin(ctx, rec)
	}
	return m.readLogs(rec) && !m.awaitsVolume()
}

// mayResume tells whether a primary's mysqld may start now. One that was stopped before it led has its relay logs read
// first, like a replica.
func (m *Manager) mayResume(ctx context.Context, rec marker.Record) bool {
	known := m.readLogs(rec)
	if rec.Clean && rec.WasPrimary && m.isConfirmed() {
		return true
	}
	if !known || m.needsLogs(rec) {
		return false
	}
	if !m.offline.published {
		// Everybody hears the set before anything is done with it: asking the peers may take seconds.
		m.offline.published = true
		m.setPhase(wire.State_STATE_OFFLINE, "")
		m.wakeLoop()
		return false
	}
	return m.isConfirmed() || m.peersConfirm(ctx, rec)
}

// needsLogs keeps a primary offline whose logs cannot be read. After a crash mysqld may have lost what others have, and only its logs tell. Where no
// other counts they are waited for no longer than those of a replica: a single instance was down for ever.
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

// peersConfirm asks the peers whether the instance still is the primary, when no operator says so.
func (m *Manager) peersConfirm(ctx context.Context, rec marker.Record) bool {
	if m.hub.Watched() && time.Since(m.offline.started) < m.cfg.Timeouts.Operator {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator's word")
		return false
	}
	if time.Since(m.peersAskedAt) < peerPollInterval {
		return false
	}
	m.peersAskedAt = time.Now()
	if why := m.askAll(ctx, rec.Order.Members).unconfirmed(rec); why != "" {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator, or for every member to confirm the role: "+why)
		return false
	}
	if by := m.laterEpochWitness(ctx, rec); by != "" {
		m.setPhase(wire.State_STATE_OFFLINE, "waiting for the operator: "+by+" has heard of a later epoch")
		return false
	}
	m.log.Info("Resuming as primary: every member confirmed it")
	return true
}

func (m *Manager) isConfirmed() bool {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	return m.inbox.confirmed
}

// startsWithSuspectRelayLog tells whether mysqld, when it starts now, may lack the end of what others count on. It may cut damaged
// files, which costs nothing where all is in the tables: the role of primary took effect, and mysqld was stopped
// cleanly.
func (m *Manager) startsWithSuspectRelayLog(rec marker.Record) bool {
	return rec.IsRelayLogSuspect(m.cfg.BootID) || m.offline.damaged() && (!rec.WasPrimary || !rec.Clean) && !rec.IsSoleMember()
}

// start starts mysqld on the datadir.
func (m *Manager) start(rec marker.Record) error {
	elected := rec.MayHaveTail || rec.Order.Role == wire.Role_ROLE_PRIMARY
	reset := rec.BootID != m.cfg.BootID
	// What was begun for an earlier server is not for this one; and it begins only when there is one.
	m.recovery = nil
	var check *recovery
	if elected && !rec.Clean {
		check = &recovery{binlog: m.offline.binlog, substantial: m.offline.substantial}
	}
	next := rec
	m.setStarted(true)
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		if r.Rewind != nil {
			return r, errStarted
		}
		r.RelayLogSuspect = m.startsWithSuspectRelayLog(r) // of the newest order: it may have ended the doubt just now
		r.Clean, r.Synced, r.Starting, r.BootID = false, false, true, m.cfg.BootID
		r.ReportedRelayGTIDs = m.offline.addRelayGTIDs(r.ReportedRelayGTIDs) // one that ended before it was compared may have cut its logs already
		// After a node reset nothing is known of what this server handed out last (A1), nor where its logs cannot be read.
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
	s, err := m.launcher.Start(mysqld.Identity{Incarnation: rec.Incarnation, UUIDs: rec.UUIDs})
	if err != nil {
		return err
	}
	m.log.Info("Starting mysqld", "pid", s.PID(), "startID", s.StartID)
	m.adoptServer(s)
	m.setPhase(wire.State_STATE_STARTING, "")
	return nil
}

// adoptServer makes s the server of this instance. What a source was heard to have counts for the one before: doubt begins
// with a new server, which may have cut what was acknowledged since.
func (m *Manager) adoptServer(s *mysqld.Server) {
	m.server, m.answering, m.served, m.memory, m.applied = s, false, false, &role.Memory{}, nil
	m.offline, m.logs, m.status, m.mustClone = nil, logRotation{}, mysql.Status{}, false
	m.measuresWaits, m.warmed, m.isolation, m.catchUpTarget = false, time.Time{}, isolation{}, nil
	m.setStarted(true)
	m.volume.Resume()
}

// handleExit takes in that mysqld has ended. Whoever confirmed a primary did so for a server that was there.
func (m *Manager) handleExit() {
	if m.server == nil || m.server.Running() {
		return
	}
	ran := time.Since(m.server.Started)
	m.log.Info("mysqld ended", "how", fmt.Sprint(m.server.Err()), "after", ran.String())
	m.whyDown = "mysqld ended and is started again"
	if m.server.OutOfMemory() {
		m.outOfMemoryAt = time.Now()
		m.whyDown = "mysqld was killed, since the container had used up its memory, and is started again"
	}
	if text := m.server.LastError(); text != "" {
		m.whyDown += "; its last error was: " + text
	}
	m.releaseServer()
	m.notBefore = time.Now().Add(m.backoff.After(ran))
	m.restarts++
}

// lostData tells that the data are gone, and ends a mysqld that runs on them: a pod that is deleted by force gives its volume
// free at once. mysqld asks for its redo log again and again then, as fast as it can, and does not stop when it is told.
func (m *Manager) lostData() bool {
	if !layout.Gone(m.cfg.Paths.Datadir()) {
		return false
	}
	if m.server != nil {
		m.log.Info("Killing mysqld: its data are gone")
		if err := m.server.Kill(); err != nil {
			m.log.Error(err, "Killing mysqld")
		}
		m.releaseServer()
	}
	return true
}

// releaseServer drops what belongs to a process that has ended.
func (m *Manager) releaseServer() {
	m.setDB(nil)
	m.volume.Pause()
	m.memory.DropBackupLock()
	_ = m.server.DB.Close() // its server is gone
	m.server, m.answering, m.memory, m.applied, m.recovery = nil, false, nil, nil, nil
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

// wentDown notes since when no server answers.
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

// removeInitFile removes the passwords that mysqld has read.
func (m *Manager) removeInitFile() {
	if err := os.Remove(m.cfg.Paths.InitFile()); err != nil && !errors.Is(err, os.ErrNotExist) {
		m.log.Error(err, "Removing init file")
	}
}
