// SPDX-License-Identifier: Apache-2.0

package repository

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// unmergeableError means that a group cannot be merged because of one segment.
type unmergeableError struct {
	error

	segment plan.Segment
}

func (e unmergeableError) Unwrap() error { return e.error }

// merge stores one segment with the transactions of consecutive ones. It is encrypted only if they are, so that it can
// be restored with the keys that they could.
//
// The binlog files are concatenated. Each keeps its format description, which marks a restart of the logical clock.
func (c *Compactor) merge(ctx context.Context, segments []plan.Segment) (_ plan.Segment, err error) {
	body, err := createUnnamed(c.WorkDir)
	if err != nil {
		return plan.Segment{}, err
	}
	defer func() { err = errors.Join(err, body.Close()) }()
	header, err := c.concatenate(ctx, segments, body)
	if err != nil {
		return plan.Segment{}, err
	}
	first, last := segments[0], segments[len(segments)-1]
	merged := newSegment{
		timeline: c.Timeline, header: header, workDir: c.WorkDir,
		name: segmentName{Segment: plan.Segment{Sequence: first.Sequence, Through: last.Sequence}, run: runOf(first)},
		compress: func(to io.Writer) error {
			_, err := io.Copy(to, io.NewSectionReader(body, 0, math.MaxInt64))
			return err
		},
	}
	if strings.HasSuffix(first.Key, suffixEncrypted) {
		merged.keys = c.Repo.keys
	}
	return c.Repo.putSegment(ctx, merged)
}

// concatenate writes the compressed binlog file of a merged segment, and returns its header.
func (c *Compactor) concatenate(ctx context.Context, segments []plan.Segment, to io.Writer) (plan.SegmentHeader, error) {
	var merged plan.SegmentHeader
	encoder, err := newEncoder(1)
	if err != nil {
		return merged, err
	}
	encoder.Reset(to)
	buffer := make([]byte, copyBuffer)
	_, err = io.WriteString(encoder, binlog.Magic)
	appendFile := func(file io.Reader) error {
		if _, err := io.ReadFull(file, buffer[:len(binlog.Magic)]); err != nil || !bytes.HasPrefix(buffer, []byte(binlog.Magic)) {
			return fmt.Errorf("%w: a segment is not a binlog file", plan.ErrDamaged)
		}
		// The wrappers hide ReadFrom and WriteTo, which would end a block for each small file.
		_, err := io.CopyBuffer(struct{ io.Writer }{encoder}, struct{ io.Reader }{file}, buffer)
		return err
	}
	all, none := plan.Binlogs{Timeline: c.Timeline, Segments: segments}, func(plan.Segment) bool { return false }
	err = cmp.Or(err, c.Repo.readInOrder(ctx, all, none, func(segment plan.Segment, read segmentReader) error {
		header, err := read(appendFile)
		if err == nil && segment == segments[0] {
			merged = header
		} else if err == nil {
			merged, err = merged.Join(header)
		}
		if unreadable(err) {
			return unmergeableError{error: err, segment: segment}
		}
		return err
	}))
	return merged, errors.Join(err, encoder.Close())
}

const copyBuffer = 32 << 10

// replace deletes segments after it has read the merged one that covers them back from the store. A corrupt merged
// segment would hide them, so it is deleted instead if they all still exist.
func (c *Compactor) replace(ctx context.Context, merged plan.Segment, covered []plan.Segment) error {
	if len(covered) == 0 {
		return nil
	}
	_, err := c.Repo.ReadSegment(ctx, c.Timeline, merged, func(file io.Reader) error {
		_, err := io.Copy(io.Discard, file)
		return err
	})
	if errors.Is(err, plan.ErrDamaged) && int64(len(covered)) == merged.End()-merged.Sequence+1 {
		return errors.Join(err, c.Repo.DeleteSegments(ctx, c.Timeline, []plan.Segment{merged}))
	} else if err != nil {
		return err
	}
	return c.Repo.DeleteSegments(ctx, c.Timeline, covered)
}
