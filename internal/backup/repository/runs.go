// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"path"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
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
	segments, err := r.listSegments(ctx, timeline)
	if err != nil {
		return nil, err
	}
	runs := make([]plan.ArchivedRun, len(records))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for i, record := range records {
		runs[i] = plan.ArchivedRun{Run: record, Segments: segments[record.ID()], Begin: record.Start, End: record.Start}
		group.Go(func() error {
			return r.describe(ctx, timeline, &runs[i])
		})
	}
	return runs, group.Wait()
}

// describe sets the fields of a run that need the headers of its segments.
func (r *Repository) describe(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
	for _, step := range []func(context.Context, string, *plan.ArchivedRun) error{r.readEnd, r.readBegin, r.readLastHole} {
		if err := untilUnmerged(run, func() error { return step(ctx, timeline, run) }); err != nil {
			return err
		}
	}
	return nil
}

// untilUnmerged repeats a step whenever compaction has replaced a segment that it reads.
func untilUnmerged(run *plan.ArchivedRun, step func() error) error {
	for {
		err := step()
		merged, replaced := errors.AsType[plan.MergedError](err)
		if !replaced {
			return err
		}
		run.Segments = plan.Visible(append(run.Segments, merged.Into))
	}
}

// NewestRun returns the newest run with its last segments and its End, or objectstore.ErrNotFound. Its cost does not
// depend on the earlier runs.
func (r *Repository) NewestRun(ctx context.Context, timeline string) (plan.ArchivedRun, error) {
	run, err := r.newestRun(ctx, timeline)
	if err == nil {
		err = untilUnmerged(&run, func() error { return r.readEnd(ctx, timeline, &run) })
	}
	return run, err
}

func (r *Repository) newestRun(ctx context.Context, timeline string) (plan.ArchivedRun, error) {
	const kept = 64
	record, err := readLast(ctx, r, r.key(timeline, dirRuns), read[plan.Run])
	if err != nil {
		return plan.ArchivedRun{}, err
	}
	run := plan.ArchivedRun{Run: record, Begin: record.Start, End: record.Start}
	for segment, err := range r.segments(ctx, timeline, record.ID(), 0) {
		if err != nil {
			return run, err
		}
		if n := len(run.Segments); n == 0 || segment.End() > run.Segments[n-1].End() {
			run.Segments = append(run.Segments[max(0, n-kept):], segment)
		}
	}
	return run, nil
}

// segments lists the segments of one run from a sequence number, or for "" those of all runs. A merged segment precedes
// those that it covers.
func (r *Repository) segments(ctx context.Context, timeline, run string, from int64) iter.Seq2[plan.Segment, error] {
	directory, prefix, after := r.key(timeline, dirBinlogs, run), r.key(timeline)+"/", ""
	if from > 1 {
		after = fmt.Sprintf("%s/%010d", directory, from)
	}
	return func(yield func(plan.Segment, error) bool) {
		for object, err := range objectstore.Objects(ctx, r.store, directory, after) {
			name, ok := parseSegment(strings.TrimPrefix(object.Key, prefix))
			name.Size = object.Size
			if (ok || err != nil) && !yield(name.Segment, err) {
				return
			}
		}
	}
}

// listSegments returns the visible segments of a timeline by the ID of their run.
//
// One listing can miss both a merged segment, which is written behind its position, and the segments that are then
// deleted ahead of it. At the end of a run, a restore would lose those transactions without an error. The merged
// segment existed before the listing ended, so a second one finds it.
func (r *Repository) listSegments(ctx context.Context, timeline string) (map[string][]plan.Segment, error) {
	byRun := map[string][]plan.Segment{}
	for pass := range 2 {
		for segment, err := range r.segments(ctx, timeline, "", 0) {
			if err != nil {
				return nil, err
			}
			if run := runOf(segment); pass == 0 || segment.Merged() {
				byRun[run] = append(byRun[run], segment)
			}
		}
	}
	for run, segments := range byRun {
		byRun[run] = plan.Visible(segments)
	}
	return byRun, nil
}

func runOf(segment plan.Segment) string { return path.Base(path.Dir(segment.Key)) }

// readLastHole sets AfterHole. Without it, one missing segment would be a gap for as long as the run continues, and no
// later backup could close it.
func (r *Repository) readLastHole(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
	for i := len(run.Segments) - 1; i > 0; i-- {
		if run.Segments[i].Follows(run.Segments[i-1]) {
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

// readEnd sets End from the last readable segment.
func (r *Repository) readEnd(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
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
	return nil
}

// readBegin sets Begin from the first readable segment.
func (r *Repository) readBegin(ctx context.Context, timeline string, run *plan.ArchivedRun) error {
	for len(run.Segments) > 0 && run.Segments[0].Sequence > 1 {
		header, err := r.ReadSegment(ctx, timeline, run.Segments[0], nil)
		if err == nil {
			run.Begin = header.Before
		}
		if !unreadable(err) {
			return err
		}
		run.Segments = run.Segments[1:]
	}
	return nil
}

func unreadable(err error) bool { return errors.Is(err, plan.ErrDamaged) || errors.Is(err, ErrKey) }
