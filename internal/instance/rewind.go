// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/lostfound"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// errStarted aborts a start of mysqld that raced with a rewind order.
var errStarted = errors.New("a rewind was requested in the meantime")

// Rewind stores an order to truncate transactions from the binlog, and wakes the loop. They must be exactly those that
// the instance reports as errant: an order based on an older report could remove transactions that the source now has.
func (m *Manager) Rewind(_ context.Context, order *wire.RewindOrder) error {
	discard, err := gtid.Parse(order.GetDiscard())
	if err != nil || discard.IsEmpty() {
		return status.Error(codes.InvalidArgument, "a rewind needs a valid, non-empty GTID set to discard")
	}
	snapshot, _ := m.hub.Latest()
	return m.publishIfAccepted(m.acceptRewind(order, discard, snapshot))
}

func (m *Manager) acceptRewind(order *wire.RewindOrder, discard gtid.Set, snapshot *wire.Snapshot) error {
	m.inbox.mu.Lock()
	defer m.inbox.mu.Unlock()
	if err := m.usable(); err != nil {
		return err
	}
	if m.inbox.started || m.inbox.job != nil {
		return refuse("mysqld is running, or the instance is being initialized or cloned")
	}
	return refusal(m.store.Update(func(r marker.Record) (marker.Record, error) {
		if err := marker.Accept(r, order.GetOrder()); err != nil {
			return r, err
		}
		if r.Rewind != nil && r.Rewind.Discard == discard.String() {
			return r, nil
		}
		if why := whyNotRewindable(snapshot, discard); why != "" {
			return r, refuse(why)
		}
		r.Rewind = &marker.Rewind{Discard: discard.String()}
		return r, nil
	}))
}

// whyNotRewindable explains why an instance with this snapshot must not truncate these transactions, or returns "".
func whyNotRewindable(snapshot *wire.Snapshot, discard gtid.Set) string {
	errant, err := gtid.Parse(snapshot.GetErrant())
	switch {
	case snapshot.GetState() != wire.State_STATE_OFFLINE || snapshot.Errant == nil || err != nil:
		return "the instance has not compared itself with its source, or mysqld is running"
	case snapshot.GetCannotRewind() != "":
		return snapshot.GetCannotRewind()
	case !errant.Equal(discard):
		return fmt.Sprintf("the errant set is %q, but the command discards %q", errant, discard)
	}
	return ""
}

// rewinding is a rewind that runs in the background, because saving a large transaction takes time.
type rewinding struct {
	finished chan struct{}
	err      error // valid once finished is closed
}

// rewindStep starts or finishes the ordered rewind. mysqld does not start before it is done.
func (m *Manager) rewindStep(rec marker.Record) {
	m.setPhase(wire.State_STATE_OFFLINE, "truncating unacknowledged transactions from the binlog")
	if m.rewinding == nil {
		r := &rewinding{finished: make(chan struct{})}
		m.rewinding = r
		m.tasks.Go(func() {
			r.err = m.rewind(rec)
			close(r.finished)
			m.wakeLoop()
		})
	}
	select {
	case <-m.rewinding.finished:
	default:
		return
	}
	err := m.rewinding.err
	m.rewinding, m.offline = nil, nil // the scan is outdated
	if m.retryTruncation(err) {
		return
	}
	if err == nil {
		m.lastComparison = nil
	} else {
		m.log.Error(err, "Failed to truncate the binlog")
		m.rewindCheck = rewindCheck{errant: gtid.MustParse(rec.Rewind.Discard), blocker: err.Error()} // a clone is required
	}
	m.publish() // from now on, a repeated order is rejected
	err = m.store.Update(func(r marker.Record) (marker.Record, error) {
		reported, _ := gtid.Parse(r.ReportedRelayGTIDs) // written by this package, so it is valid
		r.Rewind, r.ReportedRelayGTIDs = nil, reported.Subtract(gtid.MustParse(rec.Rewind.Discard)).String()
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Failed to store that the rewind has finished") // the rewind is repeated, which is idempotent
	}
}

const (
	// truncateRetryInterval is the delay between truncation attempts.
	truncateRetryInterval = time.Second
	// truncateTimeout is how long attempts may fail. An election that starts meanwhile waits for this instance.
	truncateTimeout = 10 * time.Second
)

// retryTruncation schedules a retry if the truncation failed for a possibly transient reason, and reports whether it
// did. Without retries, a briefly full volume would cause a re-clone.
func (m *Manager) retryTruncation(err error) bool {
	for _, final := range []error{nil, binlog.ErrNoTail, binlog.ErrDamaged, binlog.ErrEncrypted} {
		if errors.Is(err, final) {
			m.truncateFailingSince = time.Time{}
			return false
		}
	}
	if m.truncateFailingSince.IsZero() {
		m.truncateFailingSince = time.Now()
	}
	if time.Since(m.truncateFailingSince) >= truncateTimeout {
		m.truncateFailingSince = time.Time{}
		return false
	}
	m.log.Error(err, "Failed to truncate the binlog; retrying")
	m.notBefore, m.whyDown = time.Now().Add(truncateRetryInterval), "unacknowledged transactions cannot be truncated from the binlog yet: "+err.Error()
	return true
}

// rewind truncates the binlog in steps that can be interrupted at any point and repeated (HA rule C12). It first saves
// the tail. It then stores the position together with a new server_uuid, because the truncated GTIDs must never be
// reused (HA rule A1). Finally it truncates the file. The loop clears the stored intent afterward.
func (m *Manager) rewind(rec marker.Record) error {
	intent := *rec.Rewind
	if intent.File == "" {
		tail, err := m.saveTail(rec)
		if err != nil {
			return err
		}
		intent.File, intent.Offset = filepath.Base(tail.Path), tail.Offset
		err = m.store.Update(func(r marker.Record) (marker.Record, error) {
			r.Rewind, r.UUIDs = &intent, r.UUIDs+1
			return r, nil
		})
		if err != nil {
			return err
		}
	}
	if err := binlog.Cut(filepath.Join(m.cfg.Paths.Datadir(), intent.File), intent.Offset); err != nil {
		return err
	}
	m.log.Info("Truncated unacknowledged transactions from the binlog", "gtid", intent.Discard, "file", intent.File, "offset", intent.Offset)
	return nil
}

// saveTail copies the transactions to be truncated to a directory outside the datadir.
func (m *Manager) saveTail(rec marker.Record) (binlog.Tail, error) {
	discard, err := gtid.Parse(rec.Rewind.Discard)
	if err != nil {
		return binlog.Tail{}, fmt.Errorf("parse the discarded GTID set: %w", err)
	}
	tail, err := binlog.FindTail(m.cfg.Paths.BinlogIndex(), discard)
	if err != nil {
		return binlog.Tail{}, err
	}
	return tail, lostfound.SaveTail(m.cfg.Paths, tail, rec.Order.Epoch, m.log)
}
