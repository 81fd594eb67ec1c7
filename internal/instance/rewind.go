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

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/lostfound"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// errStarted tells that mysqld was about to start when the order to rewind came.
var errStarted = errors.New("a rewind was ordered meanwhile")

// Rewind stores the order to cut transactions off the end of the binlog, and wakes the loop. They must be what the instance
// itself has found to be errant: an order that was decided from an older report could cut what the source has by now.
func (m *Manager) Rewind(_ context.Context, order *wire.RewindOrder) error {
	discard, err := gtid.Parse(order.GetDiscard())
	if err != nil || discard.IsEmpty() {
		return status.Error(codes.InvalidArgument, "a rewind needs the set that is discarded")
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
		return refuse("mysqld runs, or the instance is being filled")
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

// whyNotRewindable tells why an instance that has said this does not cut these transactions; empty when it does.
func whyNotRewindable(snapshot *wire.Snapshot, discard gtid.Set) string {
	errant, err := gtid.Parse(snapshot.GetErrant())
	switch {
	case snapshot.GetState() != wire.State_STATE_OFFLINE || snapshot.Errant == nil || err != nil:
		return "the instance has not compared itself with its source, or mysqld runs"
	case snapshot.GetCannotRewind() != "":
		return snapshot.GetCannotRewind()
	case !errant.Equal(discard):
		return fmt.Sprintf("the source lacks %q, and the order discards %q", errant, discard)
	}
	return ""
}

// rewinding cuts on another goroutine: a large transaction takes its time to be saved.
type rewinding struct {
	finished chan struct{}
	err      error // valid once finished is closed
}

// rewindStep looks after a cut that was ordered. mysqld does not start before it is done.
func (m *Manager) rewindStep(rec marker.Record) {
	m.setPhase(wire.State_STATE_OFFLINE, "cutting off transactions that nobody was told are committed")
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
	m.rewinding, m.offline = nil, nil // the files are not what they were
	if m.retryTruncation(err) {
		return
	}
	if err == nil {
		m.lastComparison = nil
	} else {
		m.log.Error(err, "Cutting the binlog")
		m.rewindCheck = rewindCheck{errant: gtid.MustParse(rec.Rewind.Discard), blocker: err.Error()} // only a clone helps
	}
	m.publish() // from here on a repeated order is refused
	err = m.store.Update(func(r marker.Record) (marker.Record, error) {
		reported, _ := gtid.Parse(r.ReportedRelayGTIDs) // it was written here
		r.Rewind, r.ReportedRelayGTIDs = nil, reported.Subtract(gtid.MustParse(rec.Rewind.Discard)).String()
		return r, nil
	})
	if err != nil {
		m.log.Error(err, "Storing that the binlog is cut") // it is cut again, which changes nothing
	}
}

const (
	// truncateRetryInterval is between two attempts to cut.
	truncateRetryInterval = time.Second
	// truncateTimeout is for how long they may fail. An election that began meanwhile waits to hear what is here.
	truncateTimeout = 10 * time.Second
)

// retryTruncation tells that a cut failed for a reason that may go away, and is tried again. A volume that was full for a moment cost a clone of everything.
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
	m.log.Error(err, "Cutting the binlog; trying again")
	m.notBefore, m.whyDown = time.Now().Add(truncateRetryInterval), "transactions that nobody was told are committed cannot be cut off yet: "+err.Error()
	return true
}

// rewind goes from what is stored to the end, in an order in which it can be interrupted anywhere and begun again (C12):
// what is cut is saved; then the place and a new server_uuid are stored together, since the numbers that are cut must never
// be given out again (A1); then the file is cut. The loop forgets the intent.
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
	m.log.Info("Cut transactions that nobody was told are committed", "gtid", intent.Discard, "file", intent.File, "offset", intent.Offset)
	return nil
}

// saveTail copies what is going to be cut to a folder outside the datadir.
func (m *Manager) saveTail(rec marker.Record) (binlog.Tail, error) {
	discard, err := gtid.Parse(rec.Rewind.Discard)
	if err != nil {
		return binlog.Tail{}, fmt.Errorf("read what is discarded: %w", err)
	}
	tail, err := binlog.FindTail(m.cfg.Paths.BinlogIndex(), discard)
	if err != nil {
		return binlog.Tail{}, err
	}
	return tail, lostfound.SaveTail(m.cfg.Paths, tail, rec.Order.Epoch, m.log)
}
