// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

const (
	eventIncident  eventType = 26
	eventAnonymous eventType = 34

	// endOffset is where an event header has the low 32 bits of the position after the event.
	endOffset = 13
	// shortGTIDSize is the size of a GTID event of MySQL 5.7, which ends with the logical clock.
	shortGTIDSize = clockOffset + 16
)

// Position is a place in the binlogs of a server.
type Position struct {
	File   string
	Offset int64
}

// Compare orders two positions of one server. The number in a file name may grow beyond six digits.
func (p Position) Compare(o Position) int {
	return cmp.Or(cmp.Compare(len(p.File), len(o.File)), strings.Compare(p.File, o.File), cmp.Compare(p.Offset, o.Offset))
}

// String returns FILE:OFFSET.
func (p Position) String() string { return fmt.Sprintf("%s:%d", p.File, p.Offset) }

// ParsePosition reads what String returns.
func ParsePosition(text string) (Position, error) {
	colon := strings.LastIndexByte(text, ':')
	offset, err := strconv.ParseInt(text[colon+1:], 10, 64)
	if colon < 1 || err != nil {
		return Position{}, fmt.Errorf("%q is not a binlog position", text)
	}
	return Position{File: text[:colon], Offset: offset}, nil
}

// Created returns the Unix time at which the file was created.
func (f Format) Created() int64 { return int64(binary.LittleEndian.Uint32(f)) }

// initialFormat is the format of a connection until the source's is known: that of MySQL 5.7, which every replica
// reads, with CRC32 checksums.
func initialFormat() Format {
	const binlogVersion, createdSize, algorithmCRC32 = 4, 4, 1
	event := make([]byte, createdOffset+createdSize)
	event[typeOffset], event[headerSize] = eventFormat, binlogVersion
	copy(event[headerSize+2:], "5.7.44")
	// The size of the fixed fields of each event type.
	fixed := []byte{
		56, 13, 0, 8, 0, 18, 0, 4, 4, 4, 4, 18, 0, 0, 95, 0, 4, 26, 8,
		0, 0, 0, 8, 8, 8, 2, 0, 0, 0, 10, 10, 10, 42, 42, 0, 18, 52, 0,
	}
	format := Format(slices.Concat(event, []byte{headerSize}, fixed, []byte{algorithmCRC32}, make([]byte, checksumSize)))
	return format.seal(format[:len(format)-checksumSize])
}

// trailer returns the size of the checksum of an event.
func (f Format) trailer() int {
	if f.hasChecksums() {
		return checksumSize
	}
	return 0
}

// Dump reads a replication connection that has asked for CRC32 checksums. Unlike Stream, it tracks the position, and
// accepts transactions without a GTID and those of MySQL 5.7, which have no length.
type Dump struct {
	stream   Stream
	position Position
	event    bytes.Buffer
	tx       Transaction
}

// Item is an event between transactions or the start of one. At most one field is set.
type Item struct {
	Format Format
	// Transaction has the GTID number 0 if it is anonymous, and the length 0 if MySQL 5.7 wrote it.
	Transaction *Transaction
}

// NewDump reads events without their packet framing.
func NewDump(events io.Reader) *Dump {
	return &Dump{stream: Stream{in: bufio.NewReaderSize(events, streamBuffer), format: initialFormat()}}
}

// Position returns the position after the last event that was read.
func (d *Dump) Position() Position { return d.position }

// Next reads one event. The item is valid until the next call. After a transaction, the caller must call CopyBody.
func (d *Dump) Next() (Item, error) {
	kind, size, err := d.advance()
	if err != nil {
		return Item{}, err
	}
	switch kind {
	case eventGTID, eventTagged, eventAnonymous:
		return Item{Transaction: &d.tx}, d.readTransaction(size)
	case eventRotate:
		return Item{}, d.readRotate(size)
	case eventFormat:
		err := d.stream.readFormat(size)
		return Item{Format: d.stream.format}, err
	}
	return Item{}, d.stream.readControlEvent(kind, size)
}

// advance moves the position past the next event, and returns its type and size without consuming it.
func (d *Dump) advance() (kind eventType, size int, err error) {
	if kind, size, err = d.stream.peek(); err != nil {
		return 0, 0, err
	}
	if size < headerSize+d.stream.format.trailer() {
		return 0, 0, fmt.Errorf("%w: an event has %d bytes", ErrDamaged, size)
	}
	header, _ := d.stream.in.Peek(headerSize) // peek has buffered it
	end := int64(binary.LittleEndian.Uint32(header[endOffset:]))
	// The field wraps around at 4 GiB, and is zero in an event that is sent out of place.
	if step := (end - d.position.Offset) & math.MaxUint32; end != 0 && step <= math.MaxInt32 {
		d.position.Offset += step
	}
	return kind, size, nil
}

// readSmall returns a verified event without its checksum.
func (d *Dump) readSmall(size, least int) ([]byte, error) {
	covered := size - d.stream.format.trailer()
	if covered < least || size > maxControlEvent {
		return nil, fmt.Errorf("%w: a GTID or rotate event has %d bytes", ErrDamaged, size)
	}
	d.event.Reset()
	if err := d.stream.copyEvent(&d.event, size); err != nil {
		return nil, err
	}
	return d.event.Bytes()[:covered], nil
}

func (d *Dump) readRotate(size int) error {
	event, err := d.readSmall(size, headerSize+8)
	if err != nil {
		return err
	}
	c := cursor{data: event[headerSize:]}
	d.position.Offset = c.integer(8)
	d.position.File = string(c.data)
	return nil
}

func (d *Dump) readTransaction(size int) error {
	event, err := d.readSmall(size, headerSize)
	if err != nil {
		return err
	}
	d.tx = Transaction{Event: d.event.Bytes(), format: d.stream.format, unsealed: event}
	if event[typeOffset] == eventTagged {
		return d.tx.decode()
	}
	c := cursor{data: event[headerSize:]}
	d.tx.decodeUntagged(&c)
	if len(event) == shortGTIDSize { // MySQL 5.7 records only the time in the header
		d.tx.Committed = time.Unix(int64(binary.LittleEndian.Uint32(event)), 0).UTC()
	} else if c.short || d.tx.Length <= int64(size) {
		return fmt.Errorf("%w: a GTID event is incomplete", ErrDamaged)
	}
	return nil
}

// CopyBody copies the events that follow the GTID event. Each event begins a write that has its whole header. An event
// with a wrong checksum is never completed.
func (d *Dump) CopyBody(to io.Writer) error {
	return d.readBody(func(size int) error { return d.stream.copyEvent(to, size) })
}

// ReadChanges consumes the events that follow the GTID event, in place of CopyBody.
func (d *Dump) ReadChanges(r *ChangeReader, visit Visitor) error {
	r.tables = map[int64]tableMap{}
	return d.readBody(func(int) error {
		_, err := r.readEvent(d.stream.in, int64(d.stream.format.trailer()), visit)
		return err
	})
}

func (d *Dump) readBody(consume func(size int) error) error {
	frame := framing{length: d.tx.Length, read: int64(len(d.tx.Event))}
	for !frame.ended {
		kind, size, err := d.advance()
		switch {
		case err != nil:
		case kind == eventHeartbeat || kind == eventHeartbeatV2:
			err = d.stream.skip(size)
		default:
			err = d.readFramed(consume, &frame, size)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *Dump) readFramed(consume func(size int) error, frame *framing, size int) error {
	start, err := d.stream.in.Peek(min(size-d.stream.format.trailer(), streamBuffer))
	if err != nil {
		return err
	}
	if err := frame.add(start, size); err != nil {
		return err
	}
	return consume(size)
}

// framing finds the end of a transaction: by its length if it has one, and otherwise by its statements.
type framing struct {
	length, read int64
	began, ended bool
}

// add takes the start and the size of the next event.
func (f *framing) add(start []byte, size int) error {
	f.read += int64(size)
	switch start[typeOffset] {
	case eventGTID, eventTagged, eventAnonymous, eventRotate, eventFormat, eventStop:
		return fmt.Errorf("%w: a transaction is incomplete", ErrDamaged)
	}
	if f.length == 0 {
		return f.interpret(start)
	}
	if f.read > f.length {
		return fmt.Errorf("%w: a transaction does not have the length that its GTID event states", ErrDamaged)
	}
	f.ended = f.read == f.length
	return nil
}

func (f *framing) interpret(start []byte) error {
	switch start[typeOffset] {
	case eventXID, eventXAPrepare:
		f.ended = true
	case eventIncident:
		f.ended = !f.began
	case eventQuery:
		statement, _, err := decodeQuery(start[headerSize:])
		kind := class(statement)
		f.began = f.began || kind == classBegin
		f.ended = !f.began || kind == classEnd
		return err
	}
	return nil
}

// SetGTID gives an anonymous or untagged transaction another untagged GTID, also in its Event.
func (t *Transaction) SetGTID(g GTID) {
	const uuidOffset, numberOffset = headerSize + 1, headerSize + 1 + 16
	t.unsealed[typeOffset] = eventGTID
	t.unsealed[flagsOffset] &^= flagIgnorable
	copy(t.unsealed[uuidOffset:], g.UUID[:])
	binary.LittleEndian.PutUint64(t.unsealed[numberOffset:], uint64(g.Number)) //nolint:gosec // positive
	t.GTID, t.Event = g, t.format.seal(t.unsealed)
}
