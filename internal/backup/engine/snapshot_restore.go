// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tablespace"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
)

// recoverSnapshot turns the volume of a snapshot into a cleanly stopped data directory, and returns its GTID set. If
// the work volume is another one, it asks the operator for a pod with that volume and fails.
func (w *restoration) recoverSnapshot(ctx context.Context, base plan.Manifest) (gtid.Set, error) {
	if base.VolumeSnapshot == nil {
		return gtid.Set{}, task.Permanent(fmt.Errorf("the manifest of backup %s names no VolumeSnapshot", base.ID))
	}
	if w.Task.Staged() {
		w.pin.outlive = true
		return gtid.Set{}, errStagedSnapshot
	}
	snapshots, err := task.ReadSnapshots(w.Task.SnapshotsFile)
	if err != nil {
		return gtid.Set{}, err
	}
	name := base.VolumeSnapshot.Name
	if snapshots.Mounted != name {
		request := &task.SnapshotRequest{Name: name, Rejection: w.snapshotRejection}
		w.pin.outlive = true
		w.Report.Update(func(s *task.Status) { s.NeedsSnapshot = request })
		return gtid.Set{}, fmt.Errorf("backup %s needs a work volume from VolumeSnapshot %s", base.ID, name)
	}
	w.begin(task.StageRecovering, 0)
	w.usedSnapshot = true
	executed, err := w.recoverVolume(ctx, base)
	if err != nil {
		return gtid.Set{}, unusableError{backup: base.ID, error: fmt.Errorf("recover VolumeSnapshot %s: %w", name, err)}
	}
	return executed, nil
}

func (w *restoration) recoverVolume(ctx context.Context, base plan.Manifest) (gtid.Set, error) {
	if err := os.Rename(filepath.Join(w.volume(), naming.DirDatadir), w.directory); err != nil {
		return gtid.Set{}, task.Permanent(fmt.Errorf("the volume has no data directory: %w", err))
	}
	// Without its relay logs, the server cannot apply what the donor had only received.
	if err := errors.Join(w.clearVolume(), removeMatching(w.directory, "auto.cnf", "mysqld-auto.cnf", "relay.*")); err != nil {
		return gtid.Set{}, err
	}
	if _, err := tablespace.RepairTornPages(w.directory); err != nil {
		return gtid.Set{}, err
	}
	// The binlog decides which prepared transactions are committed. InnoDB itself repairs a torn page that was new.
	server, err := w.Programs.Start(ctx, w.directory, slices.Concat(tempserver.LoadFlags(), w.dataFlags(base.Variables),
		[]string{"--innodb-doublewrite=ON", "--log-bin=binlog", "--log-bin-index=" + mycnf.BinlogIndex})...)
	if err != nil {
		return gtid.Set{}, err
	}
	defer server.Kill()
	if _, err := server.DB.ExecContext(ctx, `RESET REPLICA ALL`); err != nil {
		return gtid.Set{}, fmt.Errorf("reset replication: %w", err)
	}
	executed, err := server.Executed(ctx)
	if err != nil {
		return gtid.Set{}, err
	}
	if from := base.VolumeSnapshot.From; !executed.Contains(from) || !base.GTIDSet.Contains(executed) {
		return gtid.Set{}, task.Permanent(fmt.Errorf("it has the GTID set %q, which is not between %q and %q", executed, from, base.GTIDSet))
	}
	if err := server.Stop(ctx); err != nil {
		return gtid.Set{}, err
	}
	return executed, removeMatching(w.directory, "binlog.*", "relay.*")
}

// volume returns the root of the work volume.
func (w *restoration) volume() string { return filepath.Dir(w.Task.WorkDir) }

// clearVolume deletes the donor's marker and whatever else it had beside its data directory.
func (w *restoration) clearVolume() error {
	var errs []error
	for _, name := range []string{naming.DirManager, naming.DirIncoming, naming.DirScratch, naming.DirBeforeRestore, naming.DirStaging} {
		errs = append(errs, os.RemoveAll(filepath.Join(w.volume(), name)))
	}
	return errors.Join(errs...)
}

// removeMatching deletes files, but no schema or tablespace that a user has named like one of them.
func removeMatching(directory string, patterns ...string) error {
	entries, err := os.ReadDir(directory)
	for _, entry := range entries {
		matches := func(pattern string) bool {
			matched, _ := filepath.Match(pattern, entry.Name()) // the patterns are valid
			return matched
		}
		isData := entry.IsDir() || slices.Contains([]string{".ibd", ".ibu"}, filepath.Ext(entry.Name()))
		if !isData && slices.ContainsFunc(patterns, matches) {
			err = errors.Join(err, os.Remove(filepath.Join(directory, entry.Name())))
		}
	}
	return err
}

// preferMounted keeps the work volume's snapshot as the base if it also reaches the target. Otherwise a restore would
// start again whenever another snapshot had been taken while its volume was provisioned.
func (w *restoration) preferMounted(ctx context.Context, request plan.Request) error {
	snapshots, err := task.ReadSnapshots(w.Task.SnapshotsFile)
	if err != nil || snapshots.Mounted == "" {
		return err
	}
	timelines, err := w.repo.Timelines(ctx)
	if err != nil {
		return err
	}
	var newer []string
	for candidate := w.plan; err == nil; candidate, err = plan.Fallback(planStore(ctx, w.repo), timelines, request, w.plan, newer) {
		base := candidate.Backups[0]
		if base.VolumeSnapshot != nil && base.VolumeSnapshot.Name == snapshots.Mounted {
			w.plan = candidate
			break
		}
		if !base.Time.After(snapshots.Listed) || snapshots.Listed.IsZero() {
			break
		}
		newer = append(newer, base.ID)
	}
	return nil // if no older backup reaches the target, the plan stays
}
