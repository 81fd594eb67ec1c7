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
	objects, err := r.store.List(ctx, r.key(timeline, dirBinlogs))
	if err != nil {
		return nil, err
	}
	segments := map[string][]plan.Segment{}
	for _, object := range objects {
		if segment, _, ok := parseSegment(strings.TrimPrefix(object.Key, r.key(timeline)+"/")); ok {
			run := path.Base(path.Dir(segment.Key))
			segment.Size = object.Size
			segments[run] = append(segments[run], segment)
		}
	}
	runs := make([]plan.ArchivedRun, len(records))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i, record := range records {
		runs[i] = plan.ArchivedRun{Run: record, Segments: segments[record.ID()], Begin: record.Start, End: record.Start}
		group.Go(func() error { return r.readEnds(ctx, timeline, &runs[i]) })
	}
	return runs, group.Wait()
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
