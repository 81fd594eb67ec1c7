// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	observeInterval = time.Second
	// confirmInterval is the shortest time between two reads of gtid_executed for waiting transactions.
	confirmInterval = 10 * time.Millisecond
)

// errRewind means that the binlogs must be read again, to fill gaps in the follower's set.
var errRewind = errors.New("transactions were skipped while the follower's numbers were checked")

// relay copies transactions from one mysqld process to a follower.
type relay struct {
	*follower
	numbering   *Numbering
	control     *sourceConn
	dump        *binlog.Dump
	copyBody    func(io.Writer) error
	committed   *binlog.GTIDs
	confirmedAt time.Time
	// target is the observation that is compared with the follower's set when the dump reaches its position, and
	// latest the one after it.
	target *Observation
	latest atomic.Pointer[Observation]

	// number is that of the last transaction read. Nothing is sent up to unproven, a number on the follower that the
	// source may lack. skipped is true if the follower needs one of those transactions.
	number, unproven int64
	skipped          bool
}

// relay returns the error that has ended the connections to the source.
func (w *follower) relay(ctx context.Context) error {
	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	r := &relay{follower: w, numbering: w.feed.config.Numbering, committed: &binlog.GTIDs{}}
	w.format = nil
	err := r.open(ctx)
	if err == nil {
		if w.state == SourceUnreachable {
			w.feed.locked(func() { w.state = Connecting })
		}
		group.Go(func() { cancel(r.watch(ctx)) })
		err = r.copyAll(ctx)
	}
	cancel(err)
	return context.Cause(ctx)
}

func (r *relay) copyAll(ctx context.Context) (err error) {
	r.copyBody = r.dump.CopyBody
	if newEditor := r.feed.config.NewEditor; newEditor != nil {
		rewriter := binlog.NewRewriter(r.dump, newEditor())
		defer rewriter.Close()
		r.copyBody = rewriter.CopyBody
	}
	for err == nil {
		err = r.step(ctx)
	}
	return err
}

// open connects for statements first. While that connection lasts, the dump comes from the same process.
func (r *relay) open(ctx context.Context) (err error) {
	source := r.feed.config.Source
	if r.control, err = source.connect(ctx); err != nil {
		return err
	}
	if err := r.observe(); err != nil {
		return err
	}
	r.target = r.latest.Swap(nil)
	source.UUID = r.control.uuid
	conn, err := source.connect(ctx)
	if err != nil {
		return err
	}
	if err := conn.prepareDump(); err != nil {
		return err
	}
	conn.BeforeRead(r.out.Flush)
	r.dump = binlog.NewDump(conn.Events())
	has := r.has.Set()
	extra := has.Subtract(r.target.Executed)
	extra = extra.Subtract(r.feed.config.Local(extra))
	if r.numbering != nil {
		return r.requestByPosition(conn, has, extra.Without(r.numbering.UUID))
	}
	return r.requestByGTID(conn, has, extra)
}

func (r *relay) requestByGTID(conn *sourceConn, has, extra gtid.Set) error {
	if conn.gtidMode != "ON" {
		return Problem{SourceUnsupported, "the source has gtid_mode=" + conn.gtidMode, "set it to ON, or " + remedyCopy}
	}
	if err := checkDiverged(r.feed.diverged(has, extra, conn.uuid)); err != nil {
		return err
	}
	gone, err := r.control.gtids("gtid_purged")
	if err != nil {
		return err
	}
	if err := checkPurged(gone.Subtract(has)); err != nil {
		return err
	}
	// Local GTIDs are omitted, because they may have tags, which an older source cannot decode.
	return conn.DumpByGTID(0, binlog.NewGTIDs(has.Intersect(r.target.Executed)).Encode())
}

func (r *relay) requestByPosition(conn *sourceConn, has, extra gtid.Set) error {
	if err := checkDiverged(r.feed.diverged(has, extra, r.numbering.UUID)); err != nil {
		return err
	}
	// The checkpoints are read first, or one that another connection adds could be beyond the end of its file.
	var known checkpoints
	r.feed.locked(func() { known = slices.Clone(r.feed.checkpoints) })
	files, err := r.control.files()
	if err != nil {
		return err
	}
	complete, highest := r.numbering.span(has)
	start, err := known.resume(complete, files)
	if err != nil {
		return err
	}
	r.number = start.Number
	if highest > known.newest().Number {
		r.unproven = highest
	}
	return conn.DumpByPosition(start.Position.File, uint32(start.Position.Offset)) //nolint:gosec // see usable
}

// watch keeps the status current, and notices a failed source while the dump is not being read.
func (r *relay) watch(ctx context.Context) error {
	for backoff.Sleep(ctx, observeInterval) {
		if err := r.observe(); err != nil {
			return err
		}
	}
	return ctx.Err()
}

func (r *relay) observe() error {
	seen, err := r.control.observe()
	if err != nil {
		return err
	}
	r.latest.Store(&seen)
	var previous Observation
	r.feed.locked(func() { previous, r.feed.source = r.feed.source, seen })
	if r.numbering == nil || previous.Position.File == seen.Position.File {
		return nil
	}
	files, err := r.control.files()
	if err == nil {
		r.feed.locked(func() { r.feed.checkpoints = r.feed.checkpoints.withoutPurged(files) })
	}
	return err
}

// step handles one transaction, or one event between transactions.
func (r *relay) step(ctx context.Context) error {
	item, err := r.dump.Next()
	switch {
	case err != nil:
	case item.Format != nil:
		r.format, r.formatSent = item.Format, false
		err = r.checkpoint()
	case r.format == nil && item.Transaction != nil:
		err = binlog.ErrDamaged
	case r.format == nil:
		return nil
	case item.Transaction != nil:
		err = r.transaction(ctx, item.Transaction)
	}
	if err != nil {
		return err
	}
	if !r.skipped {
		r.feed.locked(func() { r.read = r.dump.Position() })
	} else if r.number >= r.unproven {
		return errRewind
	}
	return r.checkTarget()
}

// checkTarget finds what no error of the dump reveals: numbers beyond the end of the binlogs, and the gap that SET
// GLOBAL gtid_purged creates.
func (r *relay) checkTarget() (err error) {
	if r.target == nil {
		r.target = r.latest.Swap(nil)
	}
	if r.target == nil || r.dump.Position().Compare(r.target.Position) < 0 {
		return nil
	}
	switch has := r.has.Set(); {
	case r.numbering == nil:
		err = checkPurged(r.target.Executed.Subtract(has))
	case r.number < r.unproven:
		err = checkDiverged(r.feed.diverged(has, r.numbering.above(has, r.number), r.numbering.UUID))
	}
	if err == nil {
		r.target = nil
		r.setStreaming()
	}
	return err
}

func (r *relay) transaction(ctx context.Context, tx *binlog.Transaction) error {
	original := tx.GTID
	err := r.identify(tx)
	switch {
	case err != nil:
	case r.has.Contains(tx.GTID):
		err = r.dump.CopyBody(io.Discard)
	case r.numbering != nil && r.number <= r.unproven:
		r.skipped, err = true, r.dump.CopyBody(io.Discard)
	default:
		r.setStreaming()
		if err = r.awaitCommit(ctx, original); err == nil {
			err = r.send(ctx, tx, r.copyBody)
		}
	}
	if err != nil {
		return err
	}
	return r.checkpoint()
}

// identify gives a transaction its number. One with a GTID is numbered too, so that the source can enable GTIDs.
func (r *relay) identify(tx *binlog.Transaction) error {
	switch {
	case r.numbering == nil && tx.GTID.Number < 1:
		return Problem{SourceUnsupported, "the source has written a transaction without a GTID", remedyCopy}
	case r.numbering == nil:
		return nil
	case tx.GTID.Tag != "":
		return Problem{SourceUnsupported, "the source has begun to write tagged GTIDs", remedyCopy}
	}
	r.number++
	tx.SetGTID(binlog.GTID{UUID: r.feed.uuid, Number: r.number})
	return nil
}

// awaitCommit waits until a GTID is in gtid_executed. The source sends a transaction while it still waits for
// acknowledgements, and a failover may then discard it. Nothing confirms an anonymous transaction (ADR 0073).
func (r *relay) awaitCommit(ctx context.Context, id binlog.GTID) error {
	for delay := time.Duration(0); id.Number > 0 && !r.committed.Contains(id); {
		r.out.Flush()
		delay = backoff.Policy{First: confirmInterval, Max: heartbeatPeriod}.Next(delay)
		if !backoff.Sleep(ctx, time.Until(r.confirmedAt.Add(delay))) {
			return ctx.Err()
		}
		executed, err := r.control.gtids("gtid_executed")
		if err != nil {
			return err
		}
		r.committed, r.confirmedAt = binlog.NewGTIDs(executed), time.Now()
	}
	return nil
}

func (r *relay) checkpoint() (err error) {
	if r.numbering != nil {
		c := Checkpoint{Position: r.dump.Position(), Number: r.number, FileCreated: r.format.Created()}
		r.feed.locked(func() { r.feed.checkpoints, err = r.feed.checkpoints.add(c) })
	}
	return err
}
