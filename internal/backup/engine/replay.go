// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// replayer applies the binlogs of a plan, stage by stage.
type replayer struct {
	*restoration

	// needed are the transactions that the data still lacks.
	needed gtid.Set
	// read is the part of plan.Restore.ReplayBytes that has been read.
	read byteCount
}

type byteCount int64

func (c *byteCount) Write(p []byte) (int, error) {
	*c += byteCount(len(p))
	return len(p), nil
}

// runStage starts a server with the stage's variables and applies its binlogs.
func (r *replayer) runStage(ctx context.Context, stage plan.Stage, extra []string) (*tempserver.Server, error) {
	base := r.plan.Backups[0]
	volume, err := measure(r.directory)
	if err != nil {
		return nil, fmt.Errorf("read the size of the work volume: %w", err)
	}
	server, err := r.Programs.Start(ctx, r.directory, slices.Concat(tempserver.LoadFlags(), replay.ServerFlags(volume.Bytes),
		r.dataFlags(stage.Variables), extra, []string{disabledEngines})...)
	if err != nil {
		return nil, unusableError{backup: base.ID, error: err}
	}
	if err := r.apply(ctx, server.DB, stage, replay.BatchBytes(volume.Bytes)); err != nil {
		err = server.Abandon(err)
		// A dump is not an exact copy, so binlogs that fail on it can succeed on an older backup. Those that fail on a
		// physical backup, or cannot be read, would fail again.
		if _, unreadable := errors.AsType[inputError](err); base.Method == plan.Logical && !unreadable {
			err = blameIfPermanent(base, err)
		}
		return nil, err
	}
	return server, nil
}

func (r *replayer) apply(ctx context.Context, db *sql.DB, stage plan.Stage, batchBytes int64) error {
	if r.needed.IsEmpty() {
		return prepareData(ctx, db)
	}
	if err := prepareData(ctx, db, mysql.SetTimeZone(timeZone(stage.Variables))); err != nil {
		return err
	}
	installed, err := r.installExtensions(ctx, db, stage.Extensions)
	if err != nil {
		return err
	}
	if r.failedChecks == nil {
		if r.failedChecks, err = autonumber.FailedChecks(ctx, db); err != nil {
			return err
		}
	}
	began := time.Now()
	applied, err := replay.Replay{
		DB: db, Datadir: r.directory, Wanted: r.needed, BatchBytes: batchBytes, Remedy: r.plan.OtherSeriesAdvice(r.server),
		Statement: func(s binlog.Statement) { r.numbered = autonumber.Note(r.numbered, s) },
		Position:  func() int64 { return int64(r.read) },
		Progress:  func(done int64) { r.Report.Update(func(s *task.Status) { s.Bytes = min(done, s.Total) }) },
	}.Run(ctx, r.input(stage))
	if err != nil {
		return err
	}
	r.needed, r.timing.Replay = r.needed.Subtract(applied), r.timing.Replay+time.Since(began)
	return uninstallUnused(ctx, db, installed)
}

// inputError is a failure to read binlogs, as opposed to applying them.
type inputError struct{ error }

func (e inputError) Unwrap() error { return e.error }

func (r *replayer) input(stage plan.Stage) replay.Input {
	return func(ctx context.Context, add func(io.Reader) error) error {
		for _, backup := range stage.Backups {
			err := pipe(ctx, func(ctx context.Context, to io.Writer) error { return r.repo.Read(ctx, backup, to) },
				func(_ context.Context, from io.Reader) error { return add(io.TeeReader(from, &r.read)) })
			if err != nil {
				return inputError{blameIfPermanent(backup, err)}
			}
		}
		for _, binlogs := range stage.Binlogs {
			if err := r.repo.CountingSegments(&r.read).ReadSegments(ctx, binlogs, add); err != nil {
				return inputError{err}
			}
		}
		return nil
	}
}
