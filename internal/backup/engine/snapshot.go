// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/archive"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	snapshotPoll = 50 * time.Millisecond
	// snapshotTimeout bounds the wait until a snapshot is taken, and how long it may report an error after that.
	snapshotTimeout = 10 * time.Minute
	// snapshotReadyTimeout is a limit on the total time, because a storage system uploads without reporting progress.
	snapshotReadyTimeout = day
)

// snapshot has the operator take a VolumeSnapshot of an instance that keeps running, and stores the transactions that
// were committed meanwhile. Crash recovery of the snapshot ends somewhere among those, and a restore applies the rest.
func (b clusterBackup) snapshot(ctx context.Context, manifest *plan.Manifest) error {
	watch, err := b.watchDonor(ctx, manifest)
	if err != nil {
		return err
	}
	defer watch.close()
	from, err := watch.executed(ctx)
	if err != nil {
		return err
	}
	b.Report.Update(func(s *task.Status) { s.Donor = watch.Name })
	b.begin(task.StageSnapshotting, 0)
	taken, err := b.awaitSnapshot(ctx, &snapshotWait{since: time.Now()})
	if err != nil {
		return err
	}
	written, err := watch.written(ctx)
	if err != nil {
		return err
	}
	watch.close()
	if err := b.storeOverlap(ctx, manifest, from, written); err != nil {
		return err
	}
	b.begin(task.StageAwaitingSnapshot, 0)
	ctx, cancel := context.WithTimeoutCause(ctx, snapshotReadyTimeout, fmt.Errorf("it was not ready within %s", snapshotReadyTimeout))
	defer cancel()
	ready, err := b.awaitSnapshot(ctx, &snapshotWait{since: time.Now(), takenUID: taken.UID})
	manifest.VolumeSnapshot = &plan.VolumeSnapshot{Name: ready.Name, Size: ready.Size, From: from}
	return err
}

// storeOverlap stores the binlogs from the least that the snapshot holds to a committed set that includes the most.
func (b clusterBackup) storeOverlap(ctx context.Context, manifest *plan.Manifest, least, most gtid.Set) error {
	primary, err := b.primaryWith(ctx, most)
	if err != nil {
		return err
	}
	manifest.GTIDSet, manifest.Epoch, manifest.Time = primary.Executed, primary.Epoch, time.Now()
	if !least.Contains(primary.Purged) {
		return fmt.Errorf("the primary %s has purged binlogs that were written while the snapshot was taken", primary.Instance.Name)
	}
	b.begin(task.StageUploading, 0)
	return b.uploadStream(ctx, b.upload, manifest, func(ctx context.Context, to io.Writer) error {
		return archive.Capture(ctx, b.client, primary, least, to)
	})
}

// snapshotWait waits until the pod's snapshot is taken or, with takenUID, until that one is ready.
type snapshotWait struct {
	takenUID string
	// since is when the wait began, or a snapshot that has been taken was last seen without an error.
	since time.Time
}

func (w *snapshotWait) done(own task.SnapshotState, now time.Time) (bool, error) {
	waitsForReady := w.takenUID != ""
	switch {
	case waitsForReady && own.UID != w.takenUID:
		return false, fmt.Errorf("VolumeSnapshot %s was deleted before it was ready", own.Name)
	case own.Ready, own.Taken && !waitsForReady:
		return true, nil
	case waitsForReady && own.Error == "":
		w.since = now
	case now.Sub(w.since) > snapshotTimeout:
		return false, stalledSnapshot(own)
	}
	return false, nil
}

func stalledSnapshot(own task.SnapshotState) error {
	if own.Name == "" {
		return fmt.Errorf("the operator created no VolumeSnapshot within %s; check that it can reach port %d of backup pods",
			snapshotTimeout, task.StatusPort)
	}
	return fmt.Errorf("VolumeSnapshot %s made no progress for %s: %s", own.Name, snapshotTimeout,
		cmp.Or(own.Error, "check that the snapshot controller and the CSI driver's snapshotter are running"))
}

func (b clusterBackup) awaitSnapshot(ctx context.Context, wait *snapshotWait) (own task.SnapshotState, err error) {
	for {
		snapshots, err := task.ReadSnapshots(b.Task.SnapshotsFile)
		if err != nil {
			return own, err
		}
		if snapshots.Own != nil {
			own = *snapshots.Own
		}
		if done, err := wait.done(own, time.Now()); done || err != nil {
			return own, err
		}
		if !backoff.Sleep(ctx, snapshotPoll) {
			return own, fmt.Errorf("wait for the VolumeSnapshot: %w", context.Cause(ctx))
		}
	}
}

// donorWatch is one session on the instance whose volume is snapshotted. A rewind or a re-clone restarts mysqld, so
// while the session lasts, the volume only gains transactions.
type donorWatch struct {
	donor
	conn *sql.Conn
}

// watchDonor opens a session on a donor, and describes that donor in the manifest.
func (b clusterBackup) watchDonor(ctx context.Context, manifest *plan.Manifest) (*donorWatch, error) {
	var conn *sql.Conn
	d, err := b.chooseDonor(ctx, func(d *donor) (err error) {
		if conn, err = d.db.Conn(ctx); err != nil {
			return err
		}
		if err := d.describe(ctx, manifest); err != nil {
			return errors.Join(err, conn.Close())
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return &donorWatch{donor: d, conn: conn}, nil
}

// close may be called more than once.
func (w *donorWatch) close() {
	// The session has only read, so an error loses nothing.
	_ = w.conn.Close()
	_ = w.db.Close()
}

func (w *donorWatch) readSet(ctx context.Context, variable string) (gtid.Set, error) {
	ctx, cancel := context.WithTimeout(ctx, primaryTimeout)
	defer cancel()
	var text string
	if err := w.conn.QueryRowContext(ctx, `SELECT @@GLOBAL.`+variable).Scan(&text); err != nil {
		return gtid.Set{}, fmt.Errorf("donor %s restarted or changed its role while its snapshot was taken: %w", w.Name, err)
	}
	return gtid.Parse(gtid.WithoutOwners(text))
}

func (w *donorWatch) executed(ctx context.Context) (gtid.Set, error) {
	return w.readSet(ctx, "gtid_executed")
}

// written returns every transaction that crash recovery could commit. That includes those in the binlog which wait for
// an acknowledgement. They are read first, so that one which commits in between is not missed.
func (w *donorWatch) written(ctx context.Context) (gtid.Set, error) {
	committing, err := w.readSet(ctx, "gtid_owned")
	if err != nil {
		return gtid.Set{}, err
	}
	executed, err := w.executed(ctx)
	return executed.Union(committing), err
}
