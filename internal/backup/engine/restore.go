// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/keelson-dev/mysql-operator/internal/backup/datadir"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/replay"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/backup/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/version"
)

// restoration builds the restored data in the work directory.
type restoration struct {
	Runner
	repo      *repository.Repository
	plan      plan.Restore
	directory string
}

// restore builds and verifies the data, and then checks its tables (a drill) or offers it to the cluster.
func (r Runner) restore(ctx context.Context, repo *repository.Repository) error {
	if r.Task.Restore == nil {
		r.Task.Restore = &task.Restore{}
	}
	work := restoration{Runner: r, repo: repo, directory: filepath.Join(r.Task.WorkDir, "data")}
	pin := r.pinAll(ctx, repo)
	defer pin.release(ctx)
	var err error
	if work.plan, err = r.planRestore(ctx, repo); err != nil {
		return fmt.Errorf("cannot restore from %s: %w", repo, err)
	}
	pin.narrow(ctx, work.plan)
	r.Log.Info("Planned restore", "timeline", work.plan.Timeline, "backup", work.plan.Backups[0].ID,
		"gtidSet", work.plan.Set.String())
	server, err := work.build(ctx)
	if err != nil {
		return explainFullVolume(err)
	}
	defer server.Kill()
	if r.Task.Kind == task.KindDrill {
		return work.drill(ctx, server)
	}
	return work.serve(ctx, server)
}

// explainFullVolume adds the remedy if the data does not fit. The text is compared because mysqld reports it that way.
func explainFullVolume(err error) error {
	if !strings.Contains(strings.ToLower(err.Error()), syscall.ENOSPC.Error()) {
		return err
	}
	return task.Permanent(fmt.Errorf("the backup and its binlogs do not fit on the restore Job's volume, which has the "+
		"size of an instance's; increase spec.storage.size: %w", err))
}

// planRestore chooses the data, and checks what can be checked without downloading it.
func (r Runner) planRestore(ctx context.Context, repo *repository.Repository) (plan.Restore, error) {
	target := r.Task.Restore
	request := plan.Request{
		Timeline: r.Task.Timeline.ID, Current: target.Current, SnapshotID: target.SnapshotID,
		Time: target.Time, GTID: target.GTID, BeforeGTID: target.BeforeGTID,
	}
	if target.GTIDSet != nil {
		set, err := gtid.Parse(*target.GTIDSet)
		if err != nil {
			return plan.Restore{}, task.Permanent(err)
		}
		request.Set = &set
	}
	timelines, err := repo.Timelines(ctx)
	if err != nil {
		return plan.Restore{}, err
	}
	chosen, err := plan.ForRestore(planStore(ctx, repo), timelines, request)
	if err != nil {
		return chosen, err
	}
	own, err := r.Programs.Version(ctx)
	if err != nil {
		return chosen, err
	}
	if err := checkSeries(chosen.Backups[0], own); err != nil {
		return chosen, task.Permanent(err)
	}
	for _, backup := range chosen.Backups {
		if err := repo.Check(ctx, backup); err != nil {
			return chosen, err
		}
	}
	return chosen, r.checkSettings(chosen.Backups[0])
}

// checkSeries refuses another series and a patch version that MySQL cannot downgrade to, because a backup of a cluster
// includes the system tables. The dump of an external server does not.
func checkSeries(backup plan.Manifest, own version.MySQL) error {
	if backup.Timeline == task.ExternalTimeline {
		return nil
	}
	stored, err := version.ParseMySQL(backup.MySQLVersion)
	if err != nil {
		return fmt.Errorf("backup %s: %w", backup.ID, err)
	}
	if !own.Opens(stored) {
		return fmt.Errorf("backup %s is of MySQL %s and cannot be restored on MySQL %s; restore it into a cluster "+
			"with version %s", backup.ID, stored, own, stored)
	}
	return nil
}

// build returns a running server whose gtid_executed is exactly the target set.
func (w restoration) build(ctx context.Context) (*tempserver.Server, error) {
	if err := w.restoreBase(ctx); err != nil {
		return nil, err
	}
	log, err := w.downloadBinlogs(ctx)
	if err != nil {
		return nil, err
	}
	donorFlags, err := w.donorFlags()
	if err != nil {
		return nil, err
	}
	w.begin(task.StageReplaying, 0)
	server, err := w.Programs.Start(ctx, w.directory,
		slices.Concat(tempserver.LoadFlags(), replay.ServerFlags(), w.dataFlags(), donorFlags, []string{disabledEngines})...)
	if err != nil {
		return nil, err
	}
	if err := w.replay(ctx, server, log); err != nil {
		server.Kill()
		return nil, err
	}
	return server, nil
}

func (w restoration) restoreBase(ctx context.Context) error {
	base := w.plan.Backups[0]
	w.begin(task.StageDownloading, base.DataSize)
	if base.Method == plan.Logical {
		return w.loadDump(ctx, base)
	}
	return w.download(ctx, base, func(_ context.Context, from io.Reader) error {
		return datadir.Unpack(from, w.directory)
	})
}

func (w restoration) download(ctx context.Context, backup plan.Manifest, consume func(context.Context, io.Reader) error) error {
	return pipe(ctx, func(ctx context.Context, to io.Writer) error {
		return w.repo.Read(ctx, backup, io.MultiWriter(to, progressWriter{w.Report}))
	}, consume)
}

func (w restoration) loadDump(ctx context.Context, backup plan.Manifest) error {
	if err := w.Programs.Initialize(ctx, w.directory, w.dataFlags()...); err != nil {
		return err
	}
	server, err := w.Programs.Start(ctx, w.directory, append(tempserver.LoadFlags(), w.dataFlags()...)...)
	if err != nil {
		return err
	}
	defer server.Kill()
	if _, err := server.DB.ExecContext(ctx, `SET GLOBAL gtid_purged = ?`, backup.GTIDSet.String()); err != nil {
		return fmt.Errorf("set the GTID set of the dump: %w", err)
	}
	as := login{password: server.Password, options: []string{"--socket=" + server.Socket, "--user=" + naming.AccountManager}}
	err = w.download(ctx, backup, func(ctx context.Context, from io.Reader) error {
		// Binary mode disables the client's own commands, so nothing in a dump can reach a shell.
		cmd, output := as.command(ctx, w.Programs, "mysql", "--binary-mode")
		cmd.Stdin = from
		if err := cmd.Run(); err != nil {
			return output.Explain("load the dump", err)
		}
		return nil
	})
	if err == nil {
		err = errors.Join(convertToInnoDB(ctx, server.DB), redateEventRecords(ctx, server.DB))
	}
	if err != nil {
		return err
	}
	return server.Stop(ctx)
}

// convertToInnoDB converts the tables of other storage engines. An instance receives the data by cloning, which would
// leave them empty.
func convertToInnoDB(ctx context.Context, db *sql.DB) error {
	tables, err := queryStrings(ctx, db, listTables+` AND ENGINE <> 'InnoDB' AND TABLE_SCHEMA `+userSchemas)
	for _, table := range tables {
		if _, err := db.ExecContext(ctx, `ALTER TABLE `+table+` ENGINE = InnoDB, ROW_FORMAT = DEFAULT`); err != nil {
			return task.Permanent(fmt.Errorf("table %s cannot be converted to InnoDB, the only engine of a cluster; "+
				"convert it on the source and take another backup: %w", table, err))
		}
	}
	return err
}

// downloadBinlogs writes the transactions after the base backup as relay logs. It returns nil if there are none.
func (w restoration) downloadBinlogs(ctx context.Context) (*replay.Log, error) {
	needed := w.plan.Set.Subtract(w.plan.Backups[0].GTIDSet)
	if needed.IsEmpty() {
		return nil, nil
	}
	log, err := replay.NewLog(w.directory, needed)
	if err != nil {
		return nil, err
	}
	w.begin(task.StageDownloading, 0)
	if err := w.addBinlogs(ctx, log); err != nil {
		_ = log.Close() // it would repeat the error
		return nil, err
	}
	if err := log.Close(); err != nil {
		return nil, err
	}
	if lacking := needed.Subtract(log.Added()); !lacking.IsEmpty() {
		return nil, task.Permanent(fmt.Errorf("the stored binlogs lack transactions %s; choose an earlier target", lacking))
	}
	return log, nil
}

func (w restoration) addBinlogs(ctx context.Context, log *replay.Log) error {
	for _, backup := range w.plan.Backups[1:] {
		if err := w.download(ctx, backup, func(_ context.Context, from io.Reader) error { return log.Add(from) }); err != nil {
			return err
		}
	}
	for _, binlogs := range w.plan.Binlogs {
		err := w.repo.ReadSegments(ctx, binlogs, func(binlog io.Reader) error {
			return log.Add(io.TeeReader(binlog, progressWriter{w.Report}))
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (w restoration) replay(ctx context.Context, server *tempserver.Server, log *replay.Log) error {
	if err := w.prepareData(ctx, server.DB); err != nil {
		return err
	}
	if log != nil {
		err := log.Apply(ctx, server.DB, func(done, total int64) {
			w.Report.Update(func(s *task.Status) { s.Bytes, s.Total = done, total })
		})
		if err != nil {
			return err
		}
	}
	executed, err := server.Executed(ctx)
	if err != nil {
		return err
	}
	if !executed.Equal(w.plan.Set) {
		return task.Permanent(fmt.Errorf("the restored data has the GTID set %q instead of %q", executed, w.plan.Set))
	}
	return nil
}
