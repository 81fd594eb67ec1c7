// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// build returns a running server whose gtid_executed is exactly the target set. The server is restarted wherever the
// source's variables changed.
func (w *restoration) build(ctx context.Context) (*tempserver.Server, error) {
	base, variables := w.plan.Backups[0], w.baseVariables()
	restored, err := w.restoreBase(ctx, base, variables)
	if err != nil {
		return nil, blameIfPermanent(base, err)
	}
	needed, stages := w.plan.Set.Subtract(restored), w.plan.Stages(variables)
	for _, stage := range stages[:len(stages)-1] {
		log, err := w.downloadBinlogs(ctx, stage, needed)
		if err != nil {
			return nil, err
		}
		server, err := w.runStage(ctx, stage, log, nil)
		if err != nil {
			return nil, err
		}
		if err := server.Stop(ctx); err != nil {
			return nil, err
		}
		needed = needed.Subtract(log.Added())
	}
	return w.finish(ctx, stages[len(stages)-1], needed)
}

// finish runs the last stage on the server that offers the data.
func (w *restoration) finish(ctx context.Context, stage plan.Stage, needed gtid.Set) (*tempserver.Server, error) {
	log, err := w.downloadBinlogs(ctx, stage, needed)
	if err != nil {
		return nil, err
	}
	if lacking := needed.Subtract(log.Added()); !lacking.IsEmpty() {
		return nil, task.Permanent(fmt.Errorf("the stored binlogs lack transactions %s; choose an earlier target", lacking))
	}
	donorFlags, err := w.donorFlags()
	if err != nil {
		return nil, err
	}
	server, err := w.runStage(ctx, stage, log, donorFlags)
	if err != nil {
		return nil, err
	}
	executed, err := server.Executed(ctx)
	if err == nil && !executed.Equal(w.plan.Set) {
		err = task.Permanent(fmt.Errorf("the restored data has the GTID set %q instead of %q", executed, w.plan.Set))
	}
	if err == nil {
		err = errors.Join(w.warnAboutNumbers(ctx, server.DB), w.warnAboutPrepared(ctx, server.DB), w.warnAboutReplay(ctx, server.DB))
	}
	if err != nil {
		server.Kill()
		return nil, err
	}
	w.compareVariables(stage.Variables)
	return server, nil
}

// restoreBase returns the GTID set of the data directory that it has created.
func (w *restoration) restoreBase(ctx context.Context, base plan.Manifest, variables map[string]string) (gtid.Set, error) {
	if base.Method == plan.Snapshot {
		return w.recoverSnapshot(ctx, base)
	}
	w.begin(task.StageDownloading, base.DataSize)
	if base.Method == plan.Logical {
		return base.GTIDSet, w.loadDump(ctx, base, variables)
	}
	return base.GTIDSet, w.download(ctx, base, func(_ context.Context, from io.Reader) error {
		defer datadir.StartWriteback(w.Task.WorkDir)()
		return datadir.Unpack(from, w.directory)
	})
}

func (w *restoration) download(ctx context.Context, backup plan.Manifest, consume func(context.Context, io.Reader) error) error {
	return pipe(ctx, func(ctx context.Context, to io.Writer) error {
		return w.repo.Read(ctx, backup, io.MultiWriter(to, progressWriter{w.Report}))
	}, consume)
}

// downloadBinlogs writes the needed transactions of a stage as relay logs.
func (w *restoration) downloadBinlogs(ctx context.Context, stage plan.Stage, needed gtid.Set) (*replay.Log, error) {
	log, err := replay.NewLog(w.directory, needed)
	if err != nil {
		return nil, err
	}
	if !needed.IsEmpty() {
		w.begin(task.StageDownloading, 0)
		if err := w.addBinlogs(ctx, stage, log); err != nil {
			_ = log.Close() // it would repeat the error
			return nil, err
		}
	}
	if err := log.Close(); err != nil {
		return nil, err
	}
	return log, log.Statements(func(s binlog.Statement) { w.numbered = autonumber.Note(w.numbered, s) })
}

func (w *restoration) addBinlogs(ctx context.Context, stage plan.Stage, log *replay.Log) error {
	for _, backup := range stage.Backups {
		if err := w.download(ctx, backup, func(_ context.Context, from io.Reader) error { return log.Add(from) }); err != nil {
			return blameIfPermanent(backup, err)
		}
	}
	for _, binlogs := range stage.Binlogs {
		err := w.repo.ReadSegments(ctx, binlogs, func(binlog io.Reader) error {
			return log.Add(io.TeeReader(binlog, progressWriter{w.Report}))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// runStage starts a server with the stage's variables and applies its log.
func (w *restoration) runStage(ctx context.Context, stage plan.Stage, log *replay.Log, extra []string) (*tempserver.Server, error) {
	w.begin(task.StageReplaying, 0)
	base := w.plan.Backups[0]
	server, err := w.Programs.Start(ctx, w.directory, slices.Concat(tempserver.LoadFlags(), replay.ServerFlags(),
		w.dataFlags(stage.Variables), extra, []string{disabledEngines})...)
	if err != nil {
		return nil, unusableError{backup: base.ID, error: err}
	}
	if err := w.replay(ctx, server.DB, stage, log); err != nil {
		server.Kill()
		// A dump is not an exact copy, so binlogs that fail on it can succeed on an older backup. Those that fail on a
		// physical backup would fail again.
		if base.Method == plan.Logical {
			err = blameIfPermanent(base, err)
		}
		return nil, err
	}
	return server, nil
}

func (w *restoration) replay(ctx context.Context, db *sql.DB, stage plan.Stage, log *replay.Log) error {
	if log.Added().IsEmpty() {
		return prepareData(ctx, db)
	}
	if err := prepareData(ctx, db, mysql.SetTimeZone(timeZone(stage.Variables))); err != nil {
		return err
	}
	added, err := w.installExtensions(ctx, db, stage.Extensions)
	if err != nil {
		return err
	}
	err = log.Apply(ctx, db, func(done, total int64) {
		w.Report.Update(func(s *task.Status) { s.Bytes, s.Total = done, total })
	})
	if err != nil {
		return err
	}
	return uninstallUnused(ctx, db, added)
}
