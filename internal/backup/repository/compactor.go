// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// Compactor merges the small segments of a timeline. It stores no state: the names of the objects show what is left to
// do, so it can be killed at any moment, and it can run beside restores, retention and another Compactor. It is not
// safe for concurrent use.
type Compactor struct {
	Repo     *Repository
	Timeline string
	// WorkDir needs room for two merged segments.
	WorkDir string

	// next is the sequence number from which each run has to be listed, or finished.
	next map[string]int64
}

// finished marks a run that has been replaced and has nothing left to merge.
const finished = -1

// Compact merges every group of segments that is complete at a time. It returns the errors of segments that it left as
// they are, and stops at the first error of the store.
func (c *Compactor) Compact(ctx context.Context, now time.Time) error {
	records, err := c.Repo.store.List(ctx, c.Repo.key(c.Timeline, dirRuns))
	if err != nil {
		return err
	}
	next := map[string]int64{}
	var skipped error
	for i, record := range records {
		run := strings.TrimSuffix(path.Base(record.Key), ".json")
		p := &pass{Compactor: c, from: c.next[run]}
		if p.from != finished && err == nil {
			err = p.run(ctx, run, now)
			if err == nil && len(p.group.Segments) == 0 && i < len(records)-1 {
				p.from = finished
			}
		}
		next[run], skipped = p.from, cmp.Or(skipped, p.skipped)
	}
	c.next = next
	return errors.Join(err, skipped)
}

// pass compacts one run while it is being listed.
type pass struct {
	*Compactor

	// from is the first sequence number that is not settled.
	from  int64
	group plan.Group
	// merged is the last merged segment, and covered the segments that were left behind when it was written.
	merged  plan.Segment
	covered []plan.Segment
	skipped error
}

func (p *pass) run(ctx context.Context, run string, now time.Time) error {
	for segment, err := range p.Repo.segments(ctx, p.Timeline, run, p.from) {
		if err == nil {
			err = p.add(ctx, segment)
		}
		if err != nil {
			return err
		}
	}
	if !p.group.Closed(now) {
		return nil
	}
	return p.settle(ctx)
}

func (p *pass) add(ctx context.Context, segment plan.Segment) error {
	if segment.End() <= p.merged.End() {
		// A duplicate from another Compactor stays. Otherwise each could delete the other's.
		if !segment.Merged() {
			p.covered = append(p.covered, segment)
		}
		return nil
	}
	if len(p.group.Segments) > 0 && plan.Mergeable(segment) && p.group.Add(segment) {
		return nil
	}
	if err := p.settle(ctx); err != nil {
		return err
	}
	p.from = segment.Sequence
	if segment.Merged() {
		p.merged = segment
	} else if plan.Mergeable(segment) {
		p.group.Add(segment)
	}
	return nil
}

// settle finishes the previous merged segment, or merges the current group.
func (p *pass) settle(ctx context.Context) error {
	err := p.replace(ctx, p.merged, p.covered)
	if unreadable(err) {
		p.skipped, err = cmp.Or(p.skipped, err), nil
	}
	if p.covered = nil; err != nil {
		return err
	}
	segments := p.group.Segments
	p.group = plan.Group{}
	return p.mergeReadable(ctx, segments)
}

// mergeReadable merges the segments on either side of one that cannot be read.
func (p *pass) mergeReadable(ctx context.Context, segments []plan.Segment) error {
	if len(segments) <= 1 {
		return nil
	}
	merged, err := p.merge(ctx, segments)
	bad, unmergeable := errors.AsType[unmergeableError](err)
	switch {
	case err == nil:
		return p.replace(ctx, merged, segments)
	case !unmergeable || errors.Is(err, objectstore.ErrNotFound):
		return err // Retention may have deleted the segment, and the next listing will show that.
	}
	if p.skipped = cmp.Or(p.skipped, err); errors.Is(err, ErrKey) {
		return nil // a run has one key
	}
	i := slices.Index(segments, bad.segment)
	if err := p.mergeReadable(ctx, segments[:i]); err != nil {
		return err
	}
	return p.mergeReadable(ctx, segments[i+1:])
}
