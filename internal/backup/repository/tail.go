// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ErrGap means that an archive does not continue a GTID set.
var ErrGap = errors.New("the archive lacks the next transactions")

// tailValidity is how long a Tail relies on its position. Compaction can hide later segments before it.
const tailValidity = time.Minute

// Tail finds the segments that are added to an archive. While it keeps up, a call costs at most two short listings.
type Tail struct {
	Repository *Repository
	Timeline   string
	// Discarded is set by Read. It has the archived transactions that a later epoch is known to have discarded.
	Discarded gtid.Set

	// run and last are the position, as of listed.
	run    string
	last   plan.Segment
	listed time.Time
}

// Read passes the next binlog files after a set to consume. It reports whether there were any.
func (t *Tail) Read(ctx context.Context, has gtid.Set, consume func(io.Reader) error) (found bool, _ error) {
	began := time.Now()
	segments, valid, err := t.added(ctx)
	if err == nil && !valid {
		segments, err = t.locate(ctx, has)
	}
	count := 0
	for ; count < len(segments) && (count == 0 || segments[count].Follows(t.last)); count++ {
		t.last = segments[count]
	}
	if err == nil {
		err = t.Repository.ReadSegments(ctx, plan.Binlogs{Timeline: t.Timeline, Segments: segments[:count]}, consume)
	}
	if t.listed = began; err != nil {
		t.run = ""
	}
	return count > 0, err
}

// added lists the segments after the position. valid is false if the position must be found again.
func (t *Tail) added(ctx context.Context) (segments []plan.Segment, valid bool, _ error) {
	if t.run == "" || time.Since(t.listed) > tailValidity {
		return nil, false, nil
	}
	r := t.Repository
	for segment, err := range r.segments(ctx, t.Timeline, t.run, t.last.End()+1) {
		if err != nil {
			return nil, false, err
		}
		segments = append(segments, segment)
	}
	if len(segments) > 0 {
		return plan.Visible(segments), segments[0].Follows(t.last), nil
	}
	later, err := r.store.ListAfter(ctx, r.key(t.Timeline, dirRuns), r.key(t.Timeline, dirRuns, t.run+".json"), 1)
	return nil, len(later) == 0, err
}

// locate returns the rest of the first run that continues a set, or moves to the end of the archive.
func (t *Tail) locate(ctx context.Context, has gtid.Set) ([]plan.Segment, error) {
	runs, err := t.Repository.Runs(ctx, t.Timeline)
	if err != nil || len(runs) == 0 {
		return nil, cmp.Or(err, fmt.Errorf("%s has no archived binlogs of timeline %s", t.Repository, t.Timeline))
	}
	history := plan.History{Runs: runs}
	kept, _ := history.Archived()
	t.Discarded = gtid.Set{}
	for _, run := range runs {
		t.Discarded = t.Discarded.Union(run.End.Subtract(kept))
	}
	has = has.Union(t.Discarded)
	var gap error
	for _, run := range runs {
		if t.run, t.last = run.ID(), (plan.Segment{}); len(run.Segments) > 0 {
			t.last = run.Segments[len(run.Segments)-1]
		}
		if has.Contains(run.End) {
			continue
		}
		var rest []plan.Segment
		if rest, gap = t.rest(ctx, run, has); !errors.Is(gap, ErrGap) {
			return rest, gap
		}
	}
	return nil, cmp.Or(runs[len(runs)-1].Unreadable, gap)
}

func (t *Tail) rest(ctx context.Context, run plan.ArchivedRun, has gtid.Set) (_ []plan.Segment, failed error) {
	before := run.End
	first, _ := slices.BinarySearchFunc(run.Segments, has, func(segment plan.Segment, has gtid.Set) int {
		header, err := t.Repository.ReadSegment(ctx, t.Timeline, segment, nil)
		if failed = cmp.Or(failed, err); has.Contains(header.After()) {
			return -1
		}
		before = header.Before
		return 1
	})
	if failed == nil && !has.Contains(before) {
		failed = fmt.Errorf("%w (%s)", ErrGap, before.Subtract(has))
	}
	return run.Segments[first:], failed
}
