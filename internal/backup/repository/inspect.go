// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"path"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/objectstore"
)

// Inspect reads the history of a timeline, and lists the parts of each backup to find those that are incomplete.
func (r *Repository) Inspect(ctx context.Context, timeline plan.Timeline) (plan.History, error) {
	h, err := r.History(ctx, timeline)
	if err != nil {
		return h, err
	}
	h.Incomplete = map[string]bool{}
	for _, backup := range h.Backups {
		if err := r.checkParts(ctx, backup); errors.Is(err, plan.ErrDamaged) {
			h.Incomplete[backup.ID] = true
		} else if err != nil {
			return h, err
		}
	}
	return h, nil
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
	manifest, err := readLast[plan.Manifest](ctx, r, r.key(h.Timeline.ID, dirBackups))
	if err == nil {
		manifest.Parts = nil
		h.Backups = []plan.Manifest{manifest}
	}
	return err
}

// addNewestRun reads no segment, because another cluster may use another key.
func (r *Repository) addNewestRun(ctx context.Context, h *plan.History) error {
	run, err := readLast[plan.Run](ctx, r, r.key(h.Timeline.ID, dirRuns))
	if err != nil {
		return err
	}
	all, err := r.listSegments(ctx, h.Timeline.ID, run.ID())
	segments := all[run.ID()]
	h.Runs = []plan.ArchivedRun{{Run: run, Segments: slices.Clone(segments[max(0, len(segments)-1):])}}
	return err
}

// readLast reads the record with the highest key in a directory, or returns objectstore.ErrNotFound.
func readLast[T any](ctx context.Context, r *Repository, directory string) (record T, err error) {
	objects, err := r.store.List(ctx, directory)
	if err != nil {
		return record, err
	}
	for _, object := range slices.Backward(objects) {
		if path.Ext(object.Key) == ".json" {
			return read[T](ctx, r, object.Key)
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
