// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
)

// aheadLimit is the size up to which a segment is downloaded before its turn.
const aheadLimit = 1 << 20

// CountingSegments returns a repository that also writes the stored bytes of segments to counter as they are consumed.
func (r *Repository) CountingSegments(counter io.Writer) *Repository {
	counting := *r
	counting.segmentCounter = counter
	return &counting
}

// ReadSegments passes the binlog files of consecutive segments to consume, in order. If compaction has replaced some of
// them, it passes the merged segment instead, which can repeat transactions and have others before and after.
func (r *Repository) ReadSegments(ctx context.Context, binlogs plan.Binlogs, consume func(binlog io.Reader) error) error {
	var covered atomic.Int64
	skip := func(segment plan.Segment) bool { return segment.End() <= covered.Load() }
	return r.readInOrder(ctx, binlogs, skip, func(segment plan.Segment, read segmentReader) error {
		_, err := read(consume)
		if merged, replaced := errors.AsType[plan.MergedError](err); replaced {
			segment = merged.Into
			_, err = r.ReadSegment(ctx, binlogs.Timeline, segment, consume)
		}
		covered.Store(segment.End())
		return err
	})
}

// segmentReader is ReadSegment for one segment.
type segmentReader func(consume func(binlog io.Reader) error) (plan.SegmentHeader, error)

// readInOrder visits segments one at a time. Small ones are downloaded ahead, because an hour can have thousands.
func (r *Repository) readInOrder(
	ctx context.Context, binlogs plan.Binlogs, skip func(plan.Segment) bool, visit func(plan.Segment, segmentReader) error,
) error {
	group, groupCtx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	previous := make(chan struct{})
	close(previous)
	for _, segment := range binlogs.Segments {
		if groupCtx.Err() != nil {
			break
		}
		if skip(segment) {
			continue
		}
		turn, done := previous, make(chan struct{})
		previous = done
		group.Go(func() error {
			read := r.readAhead(groupCtx, binlogs.Timeline, segment)
			return inTurn(groupCtx, turn, done, func() error {
				if skip(segment) {
					return nil
				}
				return visit(segment, read)
			})
		})
	}
	return cmp.Or(group.Wait(), ctx.Err())
}

// readAhead leaves a large segment, and one that it fails to download, to ReadSegment.
func (r *Repository) readAhead(ctx context.Context, timeline string, segment plan.Segment) segmentReader {
	key := r.key(timeline, segment.Key)
	var ahead bytes.Buffer
	downloaded := segment.Size <= aheadLimit && r.get(ctx, key, &ahead) == nil
	return func(consume func(io.Reader) error) (plan.SegmentHeader, error) {
		if downloaded {
			return r.readSegment(key, &ahead, consume)
		}
		return r.ReadSegment(ctx, timeline, segment, consume)
	}
}
