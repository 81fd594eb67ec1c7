// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// build returns a running server whose gtid_executed is exactly the target set. The server is restarted wherever the
// source's variables changed.
func (w *restoration) build(ctx context.Context) (*tempserver.Server, error) {
	base, variables, began := w.plan.Backups[0], w.baseVariables(), time.Now()
	restored, err := w.restoreBase(ctx, base, variables)
	if err != nil {
		return nil, blameIfPermanent(base, err)
	}
	r, stages := &replayer{restoration: w, needed: w.plan.Set.Subtract(restored)}, w.plan.Stages(variables)
	w.timing = task.RestoreTiming{Method: base.Method, BackupBytes: base.Size(), Transactions: r.needed.Count()}
	defer func() { w.timing.Backup = time.Since(began) - w.timing.Replay }()
	w.begin(task.StageReplaying, w.plan.ReplayBytes())
	for _, stage := range stages[:len(stages)-1] {
		server, err := r.runStage(ctx, stage, nil)
		if err != nil {
			return nil, err
		}
		if err := server.Stop(ctx); err != nil {
			return nil, err
		}
	}
	return w.finish(ctx, stages[len(stages)-1], r)
}

// finish runs the last stage on the server that offers the data.
func (w *restoration) finish(ctx context.Context, stage plan.Stage, r *replayer) (*tempserver.Server, error) {
	donorFlags, err := w.donorFlags()
	if err != nil {
		return nil, err
	}
	server, err := r.runStage(ctx, stage, donorFlags)
	if err != nil {
		return nil, err
	}
	if !r.needed.IsEmpty() {
		server.Kill()
		return nil, task.Permanent(fmt.Errorf("the stored binlogs lack transactions %s; choose an earlier target", r.needed))
	}
	executed, err := server.Executed(ctx)
	if err == nil && !executed.Equal(w.plan.Set) {
		err = task.Permanent(fmt.Errorf("the restored data has the GTID set %q instead of %q", executed, w.plan.Set))
	}
	if err == nil {
		err = errors.Join(w.warnAboutNumbers(ctx, server.DB), w.warnAboutPrepared(ctx, server.DB), w.warnAboutReplay(ctx, server.DB),
			w.noteOtherEngines(ctx, server.DB), w.noteImport(ctx, server.DB), w.keepNativeKeys(ctx, server.DB, stage.Variables))
	}
	if err != nil {
		server.Kill()
		return nil, err
	}
	if w.plan.Suspect {
		w.mayDiffer(causeDonor, anyTable, w.plan.Backups[0].ID)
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
		return w.repo.Read(ctx, backup, to)
	}, func(ctx context.Context, from io.Reader) error {
		// The progress is counted here, because one part of a dump can take minutes to load.
		return consume(ctx, io.TeeReader(from, progressWriter{w.Report}))
	})
}
