// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"math"
	"slices"
	"strconv"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	// writers equals the default number of a replica's applier threads.
	writers = 4
	// batchBytes and batchRows bound a transaction. The commits of clients queue behind it until a replica has it.
	batchBytes = 512 << 10
	batchRows  = 5000
	// inlineBytes is the longest literal in a row that is too large for a batch.
	inlineBytes = 256
)

// Copier copies rows between two servers.
type Copier struct {
	// Source is a pool from Open.
	Source *sql.DB
	Target Target
	// Throttle is called before each transaction, and may delay it.
	Throttle func(context.Context)
	// Progress receives the size of the values that were written, or read by Sum. It is called concurrently.
	Progress func(bytes int64)
	// Limits, which may be nil, receives the columns with values that were not copied exactly.
	Limits *Limits
}

// Copy inserts the rows of a table into an empty table of the same definition, and returns the checksum of the source.
// After an error, the target has some of the rows.
func (c Copier) Copy(ctx context.Context, t Table, into Name) (Checksum, error) {
	var sum Checksum
	err := c.copy(ctx, Part{From: c.Source, Table: t, Writers: writers}, into, &sum)
	return sum, err
}

// copy computes the checksum unless sum is nil.
func (c Copier) copy(ctx context.Context, part Part, into Name, sum *Checksum) error {
	part.Table.relayed = c.Target.Relay != nil
	t := part.Table
	settings, err := QueryRow(ctx, c.Target, "SELECT @@max_allowed_packet, @@GLOBAL.time_zone")
	if err != nil {
		return fmt.Errorf("read the settings of the target: %w", err)
	}
	format, err := writingFormat(ctx, part, cmp.Or(c.Target.Zone, settings[1]), c.Limits)
	if err != nil {
		return fmt.Errorf("read rows: %w", err)
	}
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	batches := make(chan *batch)
	r := &reader{format: format, batches: batches, inline: inlineBytes}
	if c.Target.Relay != nil {
		r.inline = math.MaxInt
	}
	r.insert = "INSERT INTO " + into.String() + format.columnList()
	r.packet, _ = strconv.Atoi(settings[0]) // it is an integer variable
	r.write = func(b *batch) {
		if err := c.write(ctx, b, r.packet); err != nil {
			fail(err)
		}
	}
	var writing sync.WaitGroup
	for range min(part.Writers, writersFor(t)) {
		writing.Go(func() {
			for b := range batches {
				r.write(b)
				r.pending.Done()
			}
		})
	}
	err = r.read(ctx, part, sum)
	close(batches)
	// A canceled INSERT could still commit after the caller has removed the rows of an interrupted part.
	if writing.Wait(); err != nil {
		fail(fmt.Errorf("read rows: %w", err))
	}
	return context.Cause(ctx)
}

// writersFor returns 1 for a table with its own full-text document IDs, which InnoDB accepts only in ascending order.
func writersFor(t Table) int {
	if t.hasDocumentIDs() {
		return 1
	}
	return writers
}

func (t Table) hasDocumentIDs() bool {
	return slices.ContainsFunc(t.columns, func(c column) bool { return c.name == "`FTS_DOC_ID`" })
}

// TooLargeError means that the target does not accept a value.
type TooLargeError struct{ Bytes, Limit int }

func (e TooLargeError) Error() string {
	return fmt.Sprintf("a value has %d bytes, but max_allowed_packet is %d; raise it in spec.mysql.config", e.Bytes, e.Limit)
}

// reader turns the rows of the source into batches.
type reader struct {
	format *rowFormat
	insert string
	// inline is the longest literal in a large row.
	inline int
	// packet is max_allowed_packet of the target.
	packet  int
	batches chan<- *batch
	// write writes a batch, or cancels the copy. pending counts the batches that the writers have not finished.
	write   func(*batch)
	pending sync.WaitGroup
	open    *batch
	// capacity is a little more than the length of the previous statement.
	capacity int
}

func (r *reader) read(ctx context.Context, part Part, sum *Checksum) error {
	summed := newSummer(r.format)
	err := eachRow(ctx, part.From, r.format.selectPart(part), nil, func(row []sql.RawBytes) error {
		if sum != nil {
			summed.add(row)
			*sum = summed.Checksum
		}
		return r.add(ctx, row)
	})
	if err != nil {
		return err
	}
	return r.flush(ctx)
}

// add appends a row to the open batch. A long row gets its own batch with parameters, because the limit on a packet
// then applies to each value instead of the escaped statement.
func (r *reader) add(ctx context.Context, row []sql.RawBytes) error {
	// A statement can have a full batch and one more row, in which each byte is escaped.
	limit := min(batchBytes, r.packet/4)
	size, zone, inline := r.format.prepare(row), r.format.zoneOf(row), math.MaxInt
	if size > limit {
		inline = r.inline
		if longest := r.format.longest(row); longest > r.packet {
			return TooLargeError{Bytes: longest, Limit: r.packet}
		}
	}
	if r.open != nil && (size > limit || zone != r.open.zone) {
		if err := r.flush(ctx); err != nil {
			return err
		}
	}
	if r.open == nil {
		r.open = &batch{text: append(make([]byte, 0, r.capacity), r.insert...), zone: zone}
	} else {
		r.open.text = append(r.open.text, ',')
	}
	r.format.appendRow(r.open, row, inline)
	r.open.bytes += sizeOf(row)
	if r.open.load += size; max(r.open.load, len(r.open.text)) >= limit || r.open.rows >= batchRows {
		return r.flush(ctx)
	}
	return nil
}

// flush passes the open batch to a writer. The reader writes a large row itself, so that it neither copies that row nor
// reads the next one meanwhile.
func (r *reader) flush(ctx context.Context) error {
	b := r.open
	if b == nil {
		return nil
	}
	r.open, r.capacity = nil, min(len(b.text), batchBytes)*9/8
	if b.isLarge() {
		r.pending.Wait() // a table with full-text document IDs needs its rows in order
		r.write(b)
		return context.Cause(ctx)
	}
	b.ownParameters()
	r.pending.Add(1)
	r.batches <- b
	return context.Cause(ctx)
}

func (c Copier) write(ctx context.Context, b *batch, packet int) error {
	c.Throttle(ctx)
	if err := RetryLocked(ctx, StallTimeout, func() error { return c.Target.insert(ctx, b, packet) }); err != nil {
		return fmt.Errorf("write rows: %w", mysql.WithoutValues(err))
	}
	c.Progress(int64(b.bytes))
	return nil
}

// Sum reads a copy of a table from the target, and returns its checksum.
func (c Copier) Sum(ctx context.Context, t Table, copied Name) (Checksum, error) {
	t.Name = copied
	format, err := newRowFormat(ctx, c.Target.large, t)
	if err != nil {
		return Checksum{}, err
	}
	return c.sum(ctx, c.Target.readerFor(format.selectAll()), format, format.selectAll())
}

func (c Copier) sum(ctx context.Context, from Querier, format *rowFormat, query string) (Checksum, error) {
	sum, unreported := newSummer(format), 0
	err := eachRow(ctx, from, query, nil, func(row []sql.RawBytes) error {
		sum.add(row)
		if unreported += format.storedSize(row); unreported >= batchBytes {
			c.Progress(int64(unreported))
			unreported = 0
		}
		return nil
	})
	c.Progress(int64(unreported))
	return sum.Checksum, err
}
