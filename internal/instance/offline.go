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

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/progress"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
)

// offlineScan holds the GTIDs found in the logs of a stopped server.
type offlineScan struct {
	finished  doneChan
	started   time.Time
	io        progress.IO
	published bool // the loop has published the result
	// failingSince is when the first of the preceding consecutive failed scans finished, or zero if there was none.
	failingSince time.Time
	// Valid once finished is closed.
	ended       time.Time
	binlog      gtid.Set  // all GTIDs in the binlogs
	substantial gtid.Set  // the subset that a restart must not lose
	set         *gtid.Set // base ∪ binlog ∪ relay log; nil if unknown (HA rule F12)
	received    gtid.Set  // the subset that is only in the relay log
	err         error
}

// startScan reads the logs in the background. Gigabytes take seconds, and orders must be answered meanwhile.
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

// rescanInterval is how often a failed scan is retried, because the volume may recover.
const rescanInterval = 10 * time.Second

// scan starts a scan of the stopped server's logs if there is none yet or a retry is due.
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

// retryDue reports whether the scan failed and the retry delay has passed. The delay counts from the end of the scan.
// Counted from its start, a slow scan would be restarted before its result is read, and the instance would never start.
func (s *offlineScan) retryDue(now time.Time) bool {
	return s.finished.done() && s.err != nil && now.Sub(s.ended) >= rescanInterval
}

// advancing reports whether the first attempt of the scan is reading the logs.
func (s *offlineScan) advancing() bool {
	return s != nil && !s.finished.done() && s.failingSince.IsZero() && s.io.Advancing(os.Getpid(), time.Now())
}

// damaged reports whether the logs cannot be read to their end. mysqld may then silently truncate acknowledged
// transactions.
func (s *offlineScan) damaged() bool {
	return s != nil && s.finished.done() && s.err != nil && !errors.Is(s.err, binlog.ErrEncrypted)
}

// unreadableLogsTimeout is how long the logs may be unreadable before mysqld is started anyway. It may not need the
// file with the bad block, and nothing else would bring the instance back.
const unreadableLogsTimeout = time.Minute

// failedPermanently reports whether a finished scan failed in a way that waiting cannot fix.
func (s *offlineScan) failedPermanently() bool {
	lasting := errors.Is(s.err, binlog.ErrEncrypted) || errors.Is(s.err, binlog.ErrDamaged)
	return lasting || s.err != nil && !s.failingSince.IsZero() && s.ended.Sub(s.failingSince) >= unreadableLogsTimeout
}

// awaitsVolume keeps the instance offline while its logs are temporarily unreadable. Starting at once would record no
// relay log GTIDs, so the instance would count as intact even if mysqld truncated the log.
func (m *Manager) awaitsVolume() bool {
	if m.offline.err == nil || m.offline.failedPermanently() {
		return false
	}
	m.setPhase(wire.State_STATE_OFFLINE, m.offline.err.Error())
	return true
}

// readLogs starts the scan if necessary and reports whether it has finished.
func (m *Manager) readLogs(rec marker.Record) bool {
	m.scan(rec)
	if !m.offline.finished.done() {
		m.setPhase(wire.State_STATE_OFFLINE, "scanning the binlogs and relay logs")
		return false
	}
	return true
}

// why explains why the GTID set is unknown. It returns "" if the set is known or the scan is still running.
func (s *offlineScan) why() string {
	switch {
	case !s.finished.done() || s.set != nil:
		return ""
	case s.err != nil:
		return s.err.Error()
	}
	return "the GTID set that precedes the binlogs is unknown"
}

// addRelayGTIDs adds the relay-log-only GTIDs that this scan may have reported to those reported earlier.
func (s *offlineScan) addRelayGTIDs(before string) string {
	if s == nil || !s.finished.done() {
		return before
	}
	reported, _ := gtid.Parse(before) // written by this package, so it is valid
	return reported.Union(s.received).String()
}

// doneChan is closed when a background task has finished.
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
	// A new primary may have been killed while it removed its relay logs. It does not need them.
	if err != nil && (!rec.WasPrimary || !errors.Is(err, os.ErrNotExist)) {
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

// recovery is what must be verified after an unclean stop of a primary, before it takes its role (HA rule A2).
type recovery struct {
	// binlog and substantial are as in offlineScan.
	binlog, substantial gtid.Set
	// inject lists the GTIDs that the server has lost. When it is set, the server already has a new server_uuid.
	inject []string
}

// maxEmptyTransactions limits the injected empty transactions. A larger gap indicates corruption, not a lost tail.
const maxEmptyTransactions = 10000

// recoverStep checks that gtid_executed contains every GTID in the binlogs, and repairs it where possible. It returns
// true once the server may take its role.
//
// A statement without an InnoDB transaction, such as ANALYZE TABLE, can be in the binlog and on a replica but missing
// from gtid_executed after a crash. Its GTID would be reused, and the replica would skip the new transaction.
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
		m.requireClone(fmt.Sprintf("after a crash, mysqld lacks transactions that are in its binlog: %s; the instance must be re-cloned", lost))
		return false
	}
	one, ok := enumerate(missing, maxEmptyTransactions)
	if !ok {
		m.requireClone(fmt.Sprintf("after a crash, mysqld lacks %d transactions that are in its binlog; the instance must be re-cloned", missing.Count()))
		return false
	}
	m.restartWithNewUUID(ctx, one)
	return false
}

// verifyRelayGTIDs checks that the server holds the relay log GTIDs that were reported before it started, and clears
// that record. The instance may have been elected because of them, but mysqld truncates relay logs that it considers
// damaged, and 9.7 does so where an XA identifier is committed a second time.
//
// It returns true if nothing is missing. Otherwise it marks the relay log as suspect, as after a node reset: the
// instance does not open, and is intact again only after it has caught up with a source.
func (m *Manager) verifyRelayGTIDs(rec marker.Record) bool {
	if rec.ReportedRelayGTIDs == "" {
		return true
	}
	reported, _ := gtid.Parse(rec.ReportedRelayGTIDs) // written by this package, so it is valid
	lost := reported.Subtract(m.status.Held().Union(m.status.Owned))
	if !lost.IsEmpty() {
		m.log.Info("mysqld lacks transactions that were in its logs before it started", "gtid", lost.String())
	}
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		// A sole member has no source to catch up with, and would never reopen.
		r.RelayLogSuspect, r.ReportedRelayGTIDs = r.RelayLogSuspect || !lost.IsEmpty() && !r.IsSoleMember(), ""
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store the result of the relay log check")
		return false
	}
	return lost.IsEmpty()
}

// settleXA reports whether mysqld has the XA transactions that were prepared before it started.
func settleXA(ctx context.Context, m *Manager) bool {
	err := m.server.SettleXA(ctx)
	if errors.Is(err, xa.ErrLost) {
		m.requireClone(err.Error() + "; the instance must be re-cloned")
	} else if err != nil {
		m.why = err.Error()
	}
	return err == nil
}

// requireClone fences a primary. A replica keeps running, closed and without a source, and reports that it needs a
// clone.
func (m *Manager) requireClone(why string) {
	if rec, _ := m.store.Get(); rec.Order.Role == wire.Role_ROLE_PRIMARY {
		m.fence = why
		return
	}
	m.mustClone, m.why = true, why
}

// restartWithNewUUID restarts mysqld with a new server_uuid before the missing GTIDs are injected. Replicas that hold
// the original transactions must never see different ones under the same UUID (HA rule A1).
func (m *Manager) restartWithNewUUID(ctx context.Context, missing []string) {
	m.log.Info("Assigning a new server_uuid: the binlog holds transactions that are missing from gtid_executed", "gtid", strings.Join(missing, ","))
	if err := m.stopServer(ctx); err != nil {
		m.log.Error(err, "Failed to stop mysqld")
		return
	}
	next := *m.recovery
	m.releaseServer()
	m.inbox.mu.Lock()
	m.inbox.confirmed = true // the role was confirmed, and this restart is deliberate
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

// uuidGap is added to the UUID counter of a replica that was restored from an older copy. Each crash since that copy
// may have used one value.
const uuidGap = 1000

// assignNewUUID restarts a replica's mysqld with a server_uuid that its datadir has never had.
func (m *Manager) assignNewUUID(newest string) {
	err := m.store.Update(func(r marker.Record) (marker.Record, error) {
		r.UUIDs = max(r.UUIDs, mysqld.UUIDCounter(newest)) + uuidGap
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store a new server_uuid")
		return
	}
	m.log.Info("Killing mysqld: its volume was restored from an older copy and needs a new server_uuid", "newest", newest)
	if err := m.server.Kill(); err != nil {
		m.log.Error(err, "Failed to kill mysqld")
	}
}

func (m *Manager) injectMissing(ctx context.Context) {
	// Each call has a time limit, so it must skip the GTIDs that are already injected to make progress.
	left := slices.DeleteFunc(slices.Clone(m.recovery.inject), func(one string) bool {
		set, err := gtid.Parse(one)
		return err == nil && m.status.Executed.Contains(set)
	})
	if err := m.server.DB.InjectEmpty(ctx, left); err != nil {
		m.why = err.Error()
		m.log.Error(err, "Failed to inject empty transactions")
	}
}

// enumerate lists the individual GTIDs of a set. ok is false if there are more than limit.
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
				last, _ = strconv.ParseInt(high, 10, 64) // the text is canonical
			}
			for n := first; n <= last; n++ {
				out = append(out, prefix+":"+strconv.FormatInt(n, 10))
			}
		}
	}
	return out, true
}
