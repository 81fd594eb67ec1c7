// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"path"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// Inspect reads the history of a timeline, and lists the parts of its backups to find those that are incomplete.
//
// A terabyte takes 131 requests to list. So of the large backups, it checks only those that the recoverable range
// depends on: from the newest until one is complete, and from the oldest until two are. A restore and retention check
// the backup that they have chosen.
func (r *Repository) Inspect(ctx context.Context, timeline plan.Timeline) (plan.History, error) {
	const oldest, newest = 2, 1
	h, err := r.History(ctx, timeline)
	if err != nil {
		return h, err
	}
	h.Incomplete = map[string]bool{}
	var small, large []plan.Manifest
	for _, backup := range h.Backups {
		if backup.DataSize > pageParts*PartSize && backup.Full() {
			large = append(large, backup)
		} else {
			small = append(small, backup)
		}
	}
	if err = r.checkAll(ctx, h, small); err == nil {
		large, err = r.checkUntil(ctx, h, large, oldest)
	}
	if slices.Reverse(large); err == nil {
		_, err = r.checkUntil(ctx, h, large, newest)
	}
	return h, err
}

// checkAll adds backups to h.Incomplete.
func (r *Repository) checkAll(ctx context.Context, h plan.History, backups []plan.Manifest) error {
	complete := make([]bool, len(backups))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i, backup := range backups {
		group.Go(func() (err error) {
			complete[i], err = r.Complete(ctx, backup)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i, backup := range backups {
		if !complete[i] {
			h.Incomplete[backup.ID] = true
		}
	}
	return nil
}

// checkUntil adds backups to h.Incomplete until it has found a number of usable ones. It returns those that remain.
func (r *Repository) checkUntil(ctx context.Context, h plan.History, backups []plan.Manifest, usable int) ([]plan.Manifest, error) {
	for ; usable > 0 && len(backups) > 0; backups = backups[1:] {
		switch complete, err := r.Complete(ctx, backups[0]); {
		case err != nil:
			return nil, err
		case !complete:
			h.Incomplete[backups[0].ID] = true
		case h.Survives(backups[0]):
			usable--
		}
	}
	return backups, nil
}

// Complete reports whether every part of a backup exists with its size.
func (r *Repository) Complete(ctx context.Context, backup plan.Manifest) (bool, error) {
	_, err := r.checkParts(ctx, backup)
	if errors.Is(err, plan.ErrDamaged) {
		return false, nil
	}
	return err == nil, err
}

// Inventory describes the directory from the result of Inspect and the last writes to the other timelines.
func (r *Repository) Inventory(ctx context.Context, current plan.History, self plan.Writer, now time.Time) (plan.Inventory, error) {
	timelines, err := r.Timelines(ctx)
	if err != nil && !errors.Is(err, plan.ErrDamaged) {
		return plan.Inventory{}, err
	}
	var others []plan.History
	for _, timeline := range timelines {
		if timeline.ID == current.Timeline.ID {
			continue
		}
		h := plan.History{Timeline: timeline}
		// Damage in the timeline of another cluster must not hide the state of this one.
		for _, err := range []error{r.addNewestBackup(ctx, &h), r.addNewestRun(ctx, &h)} {
			if err != nil && !errors.Is(err, plan.ErrDamaged) && !errors.Is(err, objectstore.ErrNotFound) {
				return plan.Inventory{}, err
			}
		}
		others = append(others, h)
	}
	return plan.TakeInventory(current, others, self, now), nil
}

func (r *Repository) addNewestBackup(ctx context.Context, h *plan.History) error {
	manifest, err := readLast(ctx, r, r.key(h.Timeline.ID, dirBackups), readManifest)
	if err == nil {
		h.Backups = []plan.Manifest{manifest}
	}
	return err
}

// addNewestRun reads no segment, because another cluster may use another key.
func (r *Repository) addNewestRun(ctx context.Context, h *plan.History) error {
	run, err := r.newestRun(ctx, h.Timeline.ID)
	if err == nil {
		h.Runs = []plan.ArchivedRun{run}
	}
	return err
}

// readLast reads the record with the highest key in a directory, or returns objectstore.ErrNotFound.
func readLast[T any](ctx context.Context, r *Repository, directory string, read recordReader[T]) (record T, err error) {
	objects, err := r.store.List(ctx, directory)
	if err != nil {
		return record, err
	}
	for _, object := range slices.Backward(objects) {
		if path.Ext(object.Key) == ".json" {
			return read(ctx, r, object.Key)
		}
	}
	return record, objectstore.ErrNotFound
}

// TimelineKeys lists the timeline records without reading them. It is a cheap way to notice a new timeline.
func (r *Repository) TimelineKeys(ctx context.Context) ([]objectstore.Object, error) {
	return r.store.List(ctx, r.key(dirTimelines))
}

// HasSegment reports whether a segment is stored.
func (r *Repository) HasSegment(ctx context.Context, timeline string, segment plan.Segment) (bool, error) {
	body, err := r.store.Get(ctx, r.key(timeline, segment.Key))
	if errors.Is(err, objectstore.ErrNotFound) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	return true, body.Close()
}
