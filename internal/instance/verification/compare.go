// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// This file carries out one step.

const (
	// fanOut is the number of spans in a step, and in a span that is divided.
	fanOut = 16
	// maxParts bounds the spans of a request.
	maxParts = 16 * fanOut
	// maxAttempts is enough for a row that is equal at one attempt in ten.
	maxAttempts = 60
	// firstSpanRows is small, because the size of the rows is not known yet.
	firstSpanRows = 64
)

var (
	errRedefined = errors.New("its definition keeps changing")
	errTooHot    = errors.New("it changes too often")
)

// comparison is one step, on one object at a time.
type comparison struct {
	Pools

	own *session
	// rows is nil unless the primary has rows to compare.
	rows    *tables.Scanner
	request request
	// exists is true once any server has had the object.
	exists bool
	// waited is the time that has passed without work, until replicas had caught up.
	waited time.Duration
}

// plan finds the spans that follow a position.
func (c *comparison) plan(ctx context.Context, at position) (planned step, _ error) {
	c.request, c.rows, planned = request{Object: at.Object}, nil, step{object: at.Object, ended: true}
	if at.Object.Kind != content.KindTable {
		return planned, nil
	}
	err := c.own.yielding(ctx, at.Object.Name, func(ctx context.Context) error {
		if err := c.dictionary.Learn(ctx, c.own.Conn, at.Object); err != nil {
			return err
		}
		found, err := c.dictionary.Find(ctx, c.own.Conn, at.Object)
		if c.rows = found.Rows; err != nil || c.rows == nil {
			return err
		}
		if c.request.Key = c.rows.Key(); !c.rows.HasKey() {
			return nil
		}
		if at.Key != c.request.Key {
			at = position{Object: at.Object, Key: c.request.Key, SpanRows: firstSpanRows}
		}
		if c.request.Spans, err = c.rows.Divide(ctx, tables.Span{From: at.From}, fanOut, at.SpanRows); err != nil {
			return err
		}
		at.From, at.Steps, at.Failures = c.request.Spans[len(c.request.Spans)-1].Before, at.Steps+1, 0
		planned.next, planned.ended = at, at.From == nil
		return nil
	})
	return planned, err
}

// result is the reading of one server, or its error.
type result struct {
	reading
	err error
}

// round is the readings of one request.
type round struct {
	own    reading
	theirs []result
	// held is the lock that has lasted until all snapshots were open.
	held lock
}

// isCoarse is false for a replica that has not been read.
func (r round) isCoarse(replica int) bool { return replica < len(r.theirs) && r.theirs[replica].Coarse }

// attempt reads on the primary and on replicas at once. h may be nil. An error is the primary's.
func (c *comparison) attempt(ctx context.Context, r request, replicas []reader, h *held) (out round, _ error) {
	if h != nil {
		r.Position = h.position
	} else if executed, _, err := c.own.positions(ctx); err != nil {
		return out, err
	} else {
		r.Position = executed.String()
	}
	results := make([]result, len(replicas)+1)
	var pinning, reading sync.WaitGroup
	for i, server := range append(slices.Clone(replicas), c.own) {
		pinning.Add(1)
		pinned := sync.OnceFunc(pinning.Done)
		reading.Go(func() {
			defer pinned()
			defer recoverInto(&results[i].err)
			results[i].reading, results[i].err = server.read(ctx, r, pinned)
		})
	}
	if h != nil {
		pinned := make(chan struct{})
		reading.Go(func() { pinning.Wait(); close(pinned) })
		if h.keepUntil(ctx, pinned) {
			out.held = h.lock
		}
	}
	reading.Wait()
	c.waited += time.Duration(slices.MaxFunc(results, func(a, b result) int { return cmp.Compare(a.Waited, b.Waited) }).Waited)
	c.exists = c.exists || slices.ContainsFunc(results, func(r result) bool { return r.Definition != "" })
	last := results[len(replicas)]
	if last.err == nil && last.Key != r.Key {
		last.err = errRedefined
	}
	out.own, out.theirs = last.reading, results[:len(replicas)]
	return out, last.err
}

// recoverInto keeps a panic from terminating the manager, and mysqld with it.
func recoverInto(err *error) {
	if r := recover(); r != nil {
		*err = fmt.Errorf("panic: %v", r)
	}
}

// settle repeats the parts that were not equal on a replica, for as long as that is likely to help.
func (c *comparison) settle(ctx context.Context, replica reader, own reading, theirs result, worthwhile func() bool) (kind, error) {
	s, held := newSearch(c.request), noLock
	for theirs.err == nil {
		switch found := s.absorb(own, theirs.reading, held); {
		case found == equal:
			return equal, nil
		case found != unsettled:
			return found, c.checkHistory(ctx, theirs.Executed)
		case s.attempts >= maxAttempts || s.attempts > 3 && !worthwhile():
			return unsettled, errTooHot
		}
		s.closeFirst(own, theirs.reading)
		if !s.definition && len(s.parts) == 0 {
			return equal, nil
		}
		again, err := c.repeat(ctx, replica, s)
		if err != nil {
			return unsettled, err
		}
		own, theirs, held = again.own, again.theirs[0], again.held
	}
	return unsettled, theirs.err
}

func (c *comparison) repeat(ctx context.Context, replica reader, s *search) (round, error) {
	if err := c.own.yielding(ctx, c.request.Object.Name, func(ctx context.Context) error { return c.divide(ctx, s) }); err != nil {
		return round{}, err
	}
	var h *held
	if chosen := s.chooseLock(); chosen != noLock {
		statement, err := c.lockStatement(chosen, s)
		if err != nil {
			return round{}, err
		}
		h = c.acquire(ctx, chosen, statement)
	}
	r := c.request
	r.Spans = s.spans()
	return c.attempt(ctx, r, []reader{replica}, h)
}

func (c *comparison) lockStatement(l lock, s *search) (string, error) {
	switch l { //nolint:exhaustive // the default has the last one
	case definitionLock:
		return "LOCK INSTANCE FOR BACKUP", nil
	case tableLock:
		return "LOCK TABLES " + c.request.Object.Name.String() + " READ", nil
	default:
		return c.rows.Lock(s.parts[0].span)
	}
}

// divide replaces spans with smaller ones, which are less likely to change between two snapshots.
func (c *comparison) divide(ctx context.Context, s *search) error {
	var parts []part
	for i, p := range s.parts {
		if s.keyless || p.own.Rows < 2 || len(parts)+len(s.parts)-i+fanOut > maxParts {
			parts = append(parts, p)
			continue
		}
		spans, err := c.rows.Divide(ctx, p.span, fanOut-1, (p.own.Rows+fanOut-1)/fanOut)
		if err != nil {
			return err
		}
		if last := spans[len(spans)-1].Before; !slices.EqualFunc(last, p.span.Before, slices.Equal) {
			spans = append(spans, tables.Span{From: last, Before: p.span.Before})
		}
		if len(spans) == 1 {
			parts = append(parts, p)
			continue
		}
		for _, span := range spans {
			parts = append(parts, part{span: span, own: tables.Checksum{Rows: p.own.Rows}})
		}
	}
	s.parts = parts
	return nil
}

// checkHistory fails if a replica has transactions that the primary lacks, as after a failover that the primary has not
// noticed. Its rows then differ for a good reason.
func (c *comparison) checkHistory(ctx context.Context, ofReplica string) error {
	theirs, err := gtid.Parse(ofReplica)
	if err != nil {
		return err
	}
	executed, owned, err := c.own.positions(ctx)
	if err == nil && !executed.Union(owned).Contains(theirs) {
		err = unavailableError("it has transactions that the primary lacks")
	}
	return err
}
