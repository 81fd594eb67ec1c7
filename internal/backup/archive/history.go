// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"context"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
)

const (
	backupPollInterval = 5 * time.Second
	// probeInterval is the time between checks for a new timeline and for the deletion of the oldest segment.
	probeInterval = time.Minute
	// historyMaxAge bounds the time until any other missing segment, or a missing part of a backup, is noticed.
	historyMaxAge = time.Hour
)

// historyWatcher keeps the recoverable range and the inventory current. Reading the history lists every segment and
// part, so it is done rarely.
type historyWatcher struct {
	repo     *repository.Repository
	timeline plan.Timeline
	writer   plan.Writer
	status   *status

	// backups and timelines are the listings at the last read, which is valid until expires.
	backups, timelines []objectstore.Object
	expires            time.Time
	// oldest is the first segment at the last read. Retention and lifecycle rules delete it first.
	oldest *plan.Segment
	probed time.Time
	// snapshots is the version of the list of VolumeSnapshots at the last read.
	snapshots string
	// freeBytes is the most that the volume has had free since it last caused a read.
	freeBytes int64
}

func (w *historyWatcher) run(ctx context.Context) {
	tick := time.NewTicker(backupPollInterval)
	defer tick.Stop()
	for {
		began := time.Now()
		if err := w.refresh(ctx, began); ctx.Err() == nil {
			w.status.historyPolled(began, err)
		}
		select {
		case <-ctx.Done():
			return
		case <-w.status.reread:
			w.expires = time.Time{}
		case <-tick.C:
		}
	}
}

func (w *historyWatcher) refresh(ctx context.Context, now time.Time) error {
	backups, err := w.repo.BackupKeys(ctx, w.timeline.ID)
	if err != nil {
		return err
	}
	if snapshots := w.repo.SnapshotsVersion(); snapshots != w.snapshots {
		w.snapshots, w.expires = snapshots, time.Time{}
	}
	if w.volumeHasFilled() {
		w.expires = time.Time{}
	}
	if slices.Equal(backups, w.backups) && now.Before(w.expires) {
		if changed, err := w.probe(ctx, now); err != nil || !changed {
			return err
		}
	}
	w.expires = time.Time{} // A failed read is repeated.
	if err := w.read(ctx, now); err != nil {
		return err
	}
	w.backups, w.expires, w.probed = backups, now.Add(historyMaxAge), now
	return nil
}

// volumeHasFilled is true once for each twentieth of the volume that fills up. Without it, binlogs could take the room
// for the next backup before the inventory shows them.
func (w *historyWatcher) volumeHasFilled() bool {
	const steps = 20
	v := w.status.report.Status().Volume
	if v == nil {
		return false
	}
	filled := w.freeBytes-v.FreeBytes > v.Bytes/steps
	if filled || v.FreeBytes > w.freeBytes {
		w.freeBytes = v.FreeBytes
	}
	return filled
}

// probe reports whether the store has changed in a way that the list of backups does not show.
func (w *historyWatcher) probe(ctx context.Context, now time.Time) (changed bool, err error) {
	if now.Sub(w.probed) < probeInterval {
		return false, nil
	}
	w.probed = now
	timelines, err := w.repo.TimelineKeys(ctx)
	if changed = !slices.Equal(timelines, w.timelines); err != nil || changed || w.oldest == nil {
		return changed, err
	}
	stored, err := w.repo.HasSegment(ctx, w.timeline.ID, *w.oldest)
	return !stored, err
}

func (w *historyWatcher) read(ctx context.Context, now time.Time) error {
	// Without its record, a restore would not find the timeline, so a deleted one is written again.
	timeline, err := w.repo.EnsureTimeline(ctx, w.timeline)
	if err != nil {
		timeline = w.timeline // A store that refuses writes can still be read, and the uploads report it.
	}
	if w.timelines, err = w.repo.TimelineKeys(ctx); err != nil {
		return err
	}
	before := w.status.written()
	history, err := w.repo.Inspect(ctx, timeline)
	if err != nil {
		return err
	}
	inventory, err := w.repo.Inventory(ctx, history, w.writer, now)
	if err != nil {
		return err
	}
	w.oldest = nil
	if i := slices.IndexFunc(history.Runs, func(run plan.ArchivedRun) bool { return len(run.Segments) > 0 }); i >= 0 {
		w.oldest = new(history.Runs[i].Segments[0])
	}
	w.status.historyRead(before, history, inventory)
	return nil
}
