// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/supply"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// maxResuming bounds the manager's memory, because gRPC buffers up to 16 MiB for each delivery.
	maxResuming = 2
	// writeTimeout is MySQL's default. It keeps a stalled consumer from holding one of those places.
	writeTimeout      = time.Minute
	heartbeatInterval = time.Second
	// errorUnknown is MySQL's error for other failures, after which a replica connects again.
	errorUnknown = 1105
	// resumeFile differs from mysqld's names, so that a position in these files is refused instead of misread.
	resumeFile = "resumed"
)

// resumption sends a consumer the transactions that the primary has executed but no longer has in its binlogs. No
// failover can discard them.
type resumption struct {
	*dump

	out    *binlog.Sender
	events *protocol.Events
}

// resume returns when mysqld can continue the dump.
func (d *dump) resume(ctx context.Context) error {
	missing, err := d.missing(ctx)
	if err != nil || missing.IsEmpty() {
		return err
	}
	checksum, err := d.Select("UPPER(COALESCE(@source_binlog_checksum, @master_binlog_checksum, ''))")
	if err != nil || checksum == "" { // mysqld refuses a client that cannot read checksums
		return err
	} else if _, err := d.chooseSupplier(ctx, missing); err != nil {
		return err
	}
	d.track()
	wantsHeartbeats, err := d.Select("COALESCE(@source_heartbeat_period, @master_heartbeat_period, 0) > 0")
	if err != nil {
		return err
	}
	r := resumption{dump: d, events: d.Client.Events(writeTimeout)}
	r.out = binlog.NewPlainSender(r.events, resumeFile, checksum != "NONE")
	beat := r.out.Heartbeat
	if wantsHeartbeats != "1" {
		beat = func() error { r.out.Flush(); return nil }
	}
	if err := r.run(ctx, beat); err != nil {
		return r.explain(err)
	}
	// The client now expects a checksum on mysqld's first event too.
	return errors.Join(r.events.Close(), d.Run("SET @source_binlog_checksum = 'CRC32', @master_binlog_checksum = 'CRC32'"))
}

// explain cannot tell a client that has a part of an event.
func (r resumption) explain(err error) error {
	if !r.events.IsBetweenEvents() || r.events.Close() != nil {
		return io.EOF
	} else if _, is := errors.AsType[protocol.ServerError](err); is {
		return err
	}
	return retry("Failed to read earlier binlogs; connect again: %.300s", err)
}

func retry(format string, args ...any) error {
	return protocol.ServerError{Number: errorUnknown, State: "HY000", Message: strings.ReplaceAll(fmt.Sprintf(format, args...), "\n", "; ")}
}

func (d *dump) missing(ctx context.Context) (gtid.Set, error) {
	own, err := d.primary.span(ctx)
	sent, _ := d.progress.read()
	return own.Lacked.Subtract(sent), err
}

func (d *dump) chooseSupplier(ctx context.Context, missing gtid.Set) (string, error) {
	spans, err := d.primary.survey(ctx, missing)
	lost := spans.Unavailable(missing)
	name, found := spans.Next(missing)
	switch {
	case found && lost.IsEmpty():
		return name, nil
	case err != nil:
		return "", retry("The primary has no binlogs of %.150s, and cannot ask all that may have them; connect again: %.250s", missing, err)
	case lost.IsEmpty():
		return "", retry("No instance has the earliest of the transactions that the primary lacks; connect again: %.300s", missing)
	}
	return "", refusal("The cluster has purged binary logs that this client needs, and no instance or archive has them; take a new snapshot: %.300s", lost)
}

// run also keeps the session in mysqld alive, and ends with it.
func (r resumption) run(ctx context.Context, beat func() error) error {
	var beating sync.WaitGroup
	defer beating.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	beating.Go(func() {
		defer r.primary.recoverPanic()
		for backoff.Sleep(ctx, heartbeatInterval) {
			if err := errors.Join(r.Run("DO 0"), beat()); err != nil {
				cancel(err)
			}
		}
	})
	select {
	case r.primary.resuming <- struct{}{}:
		defer func() { <-r.primary.resuming }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	return r.sendMissing(ctx)
}

// sendMissing repeats, because a supplier may have only a part, and the primary may purge more meanwhile.
func (r resumption) sendMissing(ctx context.Context) error {
	for {
		missing, err := r.missing(ctx)
		if err != nil || missing.IsEmpty() {
			return err
		}
		name, err := r.chooseSupplier(ctx, missing)
		if err != nil {
			return err
		}
		from, err := r.primary.broker.Open(ctx, name, missing)
		if err != nil {
			return err
		}
		err = r.sendFrom(from, from.Has(missing))
		if from.Close(); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
}

// sendFrom stops at the last of the transactions, because the supplier may be writing the one after it.
func (r resumption) sendFrom(from *supply.Delivery, set gtid.Set) error {
	for wanted, left := binlog.NewGTIDs(set), set.Count(); left > 0; from.NextFile() {
		file, err := binlog.NewStream(from)
		if errors.Is(err, supply.ErrEnded) && left < set.Count() {
			break
		} else if err == nil {
			left, err = r.sendFile(file, wanted, left)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r resumption) sendFile(file *binlog.Stream, wanted *binlog.GTIDs, left int64) (int64, error) {
	for isNewFile := false; left > 0; {
		tx, err := file.Next()
		if errors.Is(err, io.EOF) {
			return left, nil
		} else if err != nil {
			return left, err
		} else if isNewFile = isNewFile || tx.NewFile; !wanted.Contains(tx.GTID) || r.progress.has(tx.GTID) {
			continue
		} else if isNewFile {
			_ = r.out.BeginFile(file.Format()) // the next write returns the error
		}
		if _, err := r.out.Write(tx.Event); err != nil {
			return left, err
		} else if err := file.CopyBody(r.out); err != nil {
			return left, err
		}
		r.progress.add(tx.GTID, tx.Committed)
		_ = r.out.EndTransaction() // the next write returns the error
		isNewFile, left = false, left-1
	}
	return 0, nil
}
