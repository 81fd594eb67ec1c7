// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// offlineScan is what the files of a stopped server hold.
type offlineScan struct {
	finished  doneChan
	started   time.Time
	published bool // the loop has published it once
	// failingSince is when the first of the scans ended that ended with errors, one after the other up to this one; zero:
	// this is the first.
	failingSince time.Time
	// Valid once finished is closed.
	ended       time.Time
	binlog      gtid.Set  // all that the binlogs speak of
	substantial gtid.Set  // of these, what a restart must not lose
	set         *gtid.Set // base ∪ binlog ∪ relay log; nil while it cannot be told (F12)
	received    gtid.Set  // of these, what only the relay log holds
	err         error
}

// startScan reads the files on another goroutine: gigabytes take seconds, and orders are answered meanwhile.
func startScan(p layout.Paths, rec marker.Record, finished func()) *offlineScan {
	s := &offlineScan{finished: make(chan struct{}), started: time.Now()}
	go func() {
		s.read(p, rec)
		s.ended = time.Now()
		close(s.finished)
		finished()
	}()
	return s
}

// rescanInterval is how often a scan that ended with an error is made again: the volume may come back.
const rescanInterval = 10 * time.Second

// scan keeps the scan of a server that does not run.
func (m *Manager) scan(rec marker.Record) {
	before := m.offline
	if before != nil && !before.retryDue(time.Now()) {
		return
	}
	m.offline = startScan(m.cfg.Paths, rec, m.wakeLoop)
	if before != nil {
		m.offline.failingSince = before.failingSince
		if before.failingSince.IsZero() {
			m.offline.failingSince = before.ended
		}
	}
}

// retryDue tells that a scan ended with an error, and the pause after it is over. The pause counts from its end: counted from its
// start, a scan that took longer than that was made again before anybody had read its result, and the instance never started.
func (s *offlineScan) retryDue(now time.Time) bool {
	return s.finished.done() && s.err != nil && now.Sub(s.ended) >= rescanInterval
}

// damaged tells that the files cannot be read to their end. mysqld may cut there what others count on, and nobody would notice.
func (s *offlineScan) damaged() bool {
	return s != nil && s.finished.done() && s.err != nil && !errors.Is(s.err, binlog.ErrEncrypted)
}

// unreadableLogsTimeout is how long logs may not be readable before mysqld is started all the same: it may not need the file that has a
// bad block, and nobody else gets the instance back.
const unreadableLogsTimeout = time.Minute

// failedPermanently tells that a finished scan ended with an error that waiting does not help against: mysqld must see for itself.
func (s *offlineScan) failedPermanently() bool {
	lasting := errors.Is(s.err, binlog.ErrEncrypted) || errors.Is(s.err, binlog.ErrDamaged)
	return lasting || s.err != nil && !s.failingSince.IsZero() && s.ended.Sub(s.failingSince) >= unreadableLogsTimeout
}

// awaitsVolume keeps an instance offline whose logs cannot be read now: the volume may come back. One that started at once had
// promised nothing, and counted without what mysqld cut.
func (m *Manager) awaitsVolume() bool {
	if m.offline.err == nil || m.offline.failedPermanently() {
		return false
	}
	m.setPhase(wire.State_STATE_OFFLINE, m.offline.err.Error())
	return true
}

// readLogs keeps the scan, and tells whether it is done.
func (m *Manager) readLogs(rec marker.Record) bool {
	m.scan(rec)
	if !m.offline.finished.done() {
		m.setPhase(wire.State_STATE_OFFLINE, "reading what the logs hold")
		return false
	}
	return true
}

// why says what keeps the set from being told; empty when it is known, or being found out.
func (s *offlineScan) why() string {
	switch {
	case !s.finished.done() || s.set != nil:
		return ""
	case s.err != nil:
		return s.err.Error()
	}
	return "what the instance held before its binlogs is not known"
}

// addRelayGTIDs adds what others may have been told of the relay logs to what they were told before.
func (s *offlineScan) addRelayGTIDs(before string) string {
	if s == nil || !s.finished.done() {
		return before
	}
	reported, _ := gtid.Parse(before) // it was written here
	return reported.Union(s.received).String()
}

// doneChan is closed when what goes on beside the loop has ended.
type doneChan chan struct{}

func (e doneChan) done() bool {
	select {
	case <-e:
		return true
	default:
		return false
	}
}

func (s *offlineScan) read(p layout.Paths, rec marker.Record) {
	if s.err = s.readBinlogs(p, rec); s.err != nil {
		return
	}
	relay, err := binlog.ScanRelay(p.RelayIndex())
	if err != nil && (!rec.WasPrimary || !errors.Is(err, os.ErrNotExist)) { // a new primary was killed while it removed them: it needs none of them
		s.err = err
		return
	}
	if rec.Base == nil {
		return
	}
	base, err := gtid.Parse(*rec.Base)
	if err != nil {
		s.err = fmt.Errorf("read base set: %w", err)
		return
	}
	applied := base.Union(s.binlog)
	all := applied.Union(relay.Found)
	s.set, s.received = &all, relay.Found.Subtract(applied)
}

func (s *offlineScan) readBinlogs(p layout.Paths, rec marker.Record) error {
	mark := marker.LogMark{}
	if rec.Logs != nil {
		mark = *rec.Logs
	}
	r, err := binlog.ScanFrom(p.BinlogIndex(), mark.File)
	if err != nil {
		return err
	}
	before, err := gtid.Parse(mark.Executed)
	if err != nil {
		return fmt.Errorf("read log mark: %w", err)
	}
	s.binlog, s.substantial = r.All().Union(before), r.Substantial
	return nil
}

// recovery is what must be true of a primary's server after an unclean stop, before it takes its role (A2).
type recovery struct {
	// binlog and substantial are as in offlineScan.
	binlog, substantial gtid.Set
	// inject are GTIDs that the server has forgotten; it runs with a new server_uuid already.
	inject []string
}

// maxEmptyTransactions bounds the empty transactions; more than that is no tail but a damage.
const maxEmptyTransactions = 10000

// recoverStep checks that the server knows every GTID its binlogs hold, and repairs it where that is possible. It
// returns true once the server may take its role.
//
// A statement without an InnoDB transaction (ANALYZE TABLE) can be in the binlog, and on a replica, and after a crash
// not in gtid_executed: its number would be given out again, and the replica would skip what is written under it.
func (m *Manager) recoverStep(ctx context.Context) bool {
	missing := m.recovery.binlog.Subtract(m.status.Executed)
	switch {
	case missing.IsEmpty():
		m.recovery = nil
		return true
	case m.recovery.inject != nil:
		m.injectMissing(ctx)
		return false
	}
	if lost := missing.Intersect(m.recovery.substantial); !lost.IsEmpty() {
		m.requireClone(fmt.Sprintf("after a crash the server lacks transactions that its binlog holds: %s; it must be cloned", lost))
		return false
	}
	one, ok := enumerate(missing, maxEmptyTransactions)
	if !ok {
		m.requireClone(fmt.Sprintf("after a crash the server lacks %d transactions that its binlog holds; it must be cloned", missing.Count()))
		return false
	}
	m.restartWithNewUUID(ctx, one)
	return false
}

// verifyRelayGTIDs compares what the server has with what was told of its files before it started, stores doubt where
// something is missing, and forgets the promise. The instance may have been elected for it: mysqld cuts what it takes
// for damaged off its relay logs, and 9.7 does so where an XA identifier is committed a second time. It returns true
// when nothing is missing. Otherwise the instance is like one whose node was reset: it does not open, and counts again
// once it has heard a source out.
func (m *Manager) verifyRelayGTIDs(rec marker.Record) bool {
	if rec.ReportedRelayGTIDs == "" {
		return true
	}
	reported, _ := gtid.Parse(rec.ReportedRelayGTIDs) // it was written here
	lost := reported.Subtract(m.status.Held().Union(m.status.Owned))
	if !lost.IsEmpty() {
		m.log.Info("mysqld lacks transactions that its logs held before it started", "gtid", lost.String())
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		// One that is alone has nobody to hear out, and would never open again.
		r.RelayLogSuspect, r.ReportedRelayGTIDs = r.RelayLogSuspect || !lost.IsEmpty() && !r.IsSoleMember(), ""
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing whether transactions are missing")
		return false
	}
	return lost.IsEmpty()
}

// requireClone keeps a primary fenced. A replica runs on, closed and attached to nobody, and says that it needs a clone.
func (m *Manager) requireClone(why string) {
	if rec, _ := m.store.Get(); rec.Order.Role == wire.Role_ROLE_PRIMARY {
		m.fence = why
		return
	}
	m.mustClone, m.why = true, why
}

// restartWithNewUUID starts the server again under a new server_uuid, before the missing numbers are filled: replicas that hold
// what they stood for must never see other transactions under the same UUID (A1).
func (m *Manager) restartWithNewUUID(ctx context.Context, missing []string) {
	m.log.Info("Taking a new server_uuid: the binlog holds transactions that the server forgot", "gtid", strings.Join(missing, ","))
	if err := m.stopServer(ctx); err != nil {
		m.log.Error(err, "Stopping mysqld")
		return
	}
	next := *m.recovery
	m.releaseServer()
	m.inbox.mu.Lock()
	m.inbox.confirmed = true // it was, and the process ended by our own hand
	m.inbox.mu.Unlock()
	var rec marker.Record
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.UUIDs++
		rec = r
		return r, nil
	})
	if err == nil {
		err = m.launch(rec)
	}
	if err != nil {
		m.setPhase(wire.State_STATE_DOWN, err.Error())
		return
	}
	next.inject = missing
	m.recovery = &next
}

// uuidGap is by how much the counter of a replica is raised that was restored from an older copy. Each crash since then
// may have taken one.
const uuidGap = 1000

// assignNewUUID has a replica's server started again under a server_uuid that its datadir has never had.
func (m *Manager) assignNewUUID(newest string) {
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.UUIDs = max(r.UUIDs, mysqld.UUIDCounter(newest)) + uuidGap
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing a new server_uuid")
		return
	}
	m.log.Info("Killing mysqld: its volume was restored from an older copy, and it needs a new server_uuid", "newest", newest)
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Killing mysqld")
	}
}

func (m *Manager) injectMissing(ctx context.Context) {
	// Each call fills for a while only: those that are there already are left out, or it would not get beyond them.
	left := slices.DeleteFunc(slices.Clone(m.recovery.inject), func(one string) bool {
		set, err := gtid.Parse(one)
		return err == nil && m.status.Executed.Contains(set)
	})
	if err := m.server.DB.InjectEmpty(ctx, left); err != nil {
		m.why = err.Error()
		m.log.Error(err, "Filling forgotten transactions")
	}
}

// enumerate writes a set as single GTIDs; ok is false when there are more than limit.
func enumerate(set gtid.Set, limit int64) (out []string, ok bool) {
	if set.Count() > limit {
		return nil, false
	}
	for member := range strings.SplitSeq(set.String(), ",") {
		uuid, rest, _ := strings.Cut(member, ":")
		prefix := uuid
		for part := range strings.SplitSeq(rest, ":") {
			low, high, isRange := strings.Cut(part, "-")
			first, err := strconv.ParseInt(low, 10, 64)
			if err != nil {
				prefix = uuid + ":" + part // a tag
				continue
			}
			last := first
			if isRange {
				last, _ = strconv.ParseInt(high, 10, 64) // canonical text
			}
			for n := first; n <= last; n++ {
				out = append(out, prefix+":"+strconv.FormatInt(n, 10))
			}
		}
	}
	return out, true
}
