// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"path"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// Runs returns the runs of a timeline in order, each with its stored segments.
//
// A segment at either end of a run that cannot be read, because it is damaged or was written with a key that is no
// longer present, is left out of Begin and End and recorded in Unreadable. Otherwise one such object would block every
// restore and stop the archiver.
func (r *Repository) Runs(ctx context.Context, timeline string) ([]plan.ArchivedRun, error) {
	records, err := readAll[plan.Run](ctx, r, r.key(timeline, dirRuns))
	if err != nil {
		return nil, err
	}
	segments, err := r.listSegments(ctx, timeline, "")
	if err != nil {
		return nil, err
	}
	runs := make([]plan.ArchivedRun, len(records))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i, record := range records {
		runs[i] = plan.ArchivedRun{Run: record, Segments: segments[record.ID()], Begin: record.Start, End: record.Start}
		group.Go(func() error {
			if err := r.readEnds(ctx, timeline, &runs[i]); err != nil {
				return err
			}
			return r.readLastHole(ctx, timeline, &runs[i])
		})
	}
	return runs, group.Wait()
}

// listSegments returns the segments of one run, or for "" of all, by the ID of their run.
func (r *Repository) listSegments(ctx context.Context, timeline, run string) (map[string][]plan.Segment, error) {
	objects, err := r.store.List(ctx, r.key(timeline, dirBinlogs, run))
	segments := map[string][]plan.Segment{}
	for _, object := range objects {
		if segment, _, ok := parseSegment(strings.TrimPrefix(object.Key, r.key(timeline)+"/")); ok {
			id := path.Base(path.Dir(segment.Key))
			segment.Size = object.Size
			segments[id] = append(segments[id], segment)
		}
	}
	return segments, err
}

// readLastHole sets AfterHole. Without it, one missing segment would be a gap for as long as the run continues, and no
// later backup could close it.
func (r *Repository) readLastHole(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
	for i := len(run.Segments) - 1; i > 0; i-- {
		if run.Segments[i].Sequence == run.Segments[i-1].Sequence+1 {
			continue
		}
		header, err := r.ReadSegment(ctx, timeline, run.Segments[i], nil)
		if err == nil {
			run.AfterHole = &header.Before
		} else if !unreadable(err) {
			return err
		}
		break
	}
	return nil
}

// readEnds sets Begin and End from the outermost readable segments.
func (r *Repository) readEnds(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
	for len(run.Segments) > 0 {
		header, err := r.ReadSegment(ctx, timeline, run.Segments[len(run.Segments)-1], nil)
		if err == nil {
			run.End = header.After()
			break
		}
		if !unreadable(err) {
			return err
		}
		run.Unreadable, run.Segments = err, run.Segments[:len(run.Segments)-1]
		if errors.Is(err, ErrKey) {
			run.Segments = nil // a run has one key
		}
	}
	for len(run.Segments) > 0 && run.Segments[0].Sequence > 1 {
		header, err := r.ReadSegment(ctx, timeline, run.Segments[0], nil)
		if !unreadable(err) {
			run.Begin = header.Before
			return err
		}
		run.Segments = run.Segments[1:]
	}
	return nil
}

func unreadable(err error) bool { return errors.Is(err, plan.ErrDamaged) || errors.Is(err, ErrKey) }
