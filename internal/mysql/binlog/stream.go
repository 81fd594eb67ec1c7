// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
)

// Magic begins every binlog and relay log file.
const Magic = "\xfebin"

const (
	eventStop        eventType = 3
	eventRotate      eventType = 4
	eventHeartbeat   eventType = 27
	eventHeartbeatV2 eventType = 41

	// Offsets in an event header.
	typeOffset  = 4
	sizeOffset  = 9
	flagsOffset = 17
	// flagInUse marks the format description of an open file. The checksum does not cover it.
	flagInUse = 0x01
	// flagIgnorable marks an event that an applier may skip.
	flagIgnorable = 0x80

	// createdOffset is where a format description has the time at which its server started, after two version fields.
	createdOffset = headerSize + 2 + 50
	// maxControlEvent bounds the format descriptions and GTID events, which are read into memory.
	maxControlEvent = 4 << 10
	streamBuffer    = 64 << 10
)

// Format is a format description event.
type Format []byte

func (f Format) hasChecksums() bool { return f[len(f)-checksumAt] == 1 }

// Compatible reports whether events that follow one format description may also follow the other.
func (f Format) Compatible(other Format) bool {
	return len(f) == len(other) && bytes.Equal(f[headerSize:len(f)-checksumSize], other[headerSize:len(f)-checksumSize])
}

// FileHeader returns the start of a binlog file in this format.
func (f Format) FileHeader() []byte { return append([]byte(Magic), f...) }

// RelayLogHeader returns the start of a relay log file in this format. Like the server's own, it includes a
// Previous_gtids event.
func (f Format) RelayLogHeader() []byte {
	const emptySet = 8
	event := append(bytes.Clone(f[:headerSize]), make([]byte, emptySet)...)
	event[typeOffset], event[flagsOffset] = eventPrevious, flagIgnorable
	return append(f.FileHeader(), f.seal(event)...)
}

// seal sets the size of an event and appends the checksum if the format has one.
func (f Format) seal(event []byte) []byte {
	if !f.hasChecksums() {
		binary.LittleEndian.PutUint32(event[sizeOffset:], uint32(len(event))) //nolint:gosec // a small event
		return event
	}
	binary.LittleEndian.PutUint32(event[sizeOffset:], uint32(len(event)+checksumSize)) //nolint:gosec // a small event
	return binary.LittleEndian.AppendUint32(event, crc32.ChecksumIEEE(event))
}

// Stream reads transactions from a binlog file or a replication connection in constant memory, and verifies their
// checksums. It finds the end of a transaction from the length in its GTID event, so it need not interpret DDL, XA or
// compressed payloads.
type Stream struct {
	in     *bufio.Reader
	format Format
	// newFile is true from a format description until the next transaction.
	newFile bool
	// unread is the number of bytes of the current transaction that follow the read position.
	unread int64
	event  []byte
}

// NewStream reads the magic number and the first format description.
func NewStream(r io.Reader) (*Stream, error) {
	s := &Stream{in: bufio.NewReaderSize(r, streamBuffer)}
	magic, err := s.take(len(Magic))
	if err != nil {
		return nil, err
	}
	if string(magic) != Magic {
		return nil, fmt.Errorf("%w: it does not begin with the magic number", ErrDamaged)
	}
	for s.format == nil {
		kind, size, err := s.peek()
		if err == nil {
			err = s.readControlEvent(kind, size)
		}
		if err != nil {
			return nil, truncated(err)
		}
	}
	return s, nil
}

// Format returns the most recent format description.
func (s *Stream) Format() Format { return s.format }

// Next skips what is left of the current transaction and returns the next one, which is valid until the next call. It
// returns io.EOF if the stream ends between transactions.
func (s *Stream) Next() (Transaction, error) {
	if err := s.CopyBody(io.Discard); err != nil {
		return Transaction{}, err
	}
	for {
		kind, size, err := s.peek()
		if err != nil {
			return Transaction{}, err
		}
		if kind == eventGTID || kind == eventTagged {
			return s.readTransaction(size)
		}
		if err := s.readControlEvent(kind, size); err != nil {
			return Transaction{}, err
		}
	}
}

// CopyBody copies the events that follow the GTID event of the current transaction. After an error, the caller must
// discard what was written.
func (s *Stream) CopyBody(to io.Writer) error {
	for s.unread > 0 {
		kind, size, err := s.peek()
		switch {
		case err != nil:
			return truncated(err)
		case kind == eventHeartbeat || kind == eventHeartbeatV2:
			err = s.skip(size)
		case kind == eventGTID || kind == eventTagged || int64(size) > s.unread:
			return fmt.Errorf("%w: a transaction does not have the length that its GTID event states", ErrDamaged)
		default:
			s.unread -= int64(size)
			err = s.copyEvent(to, size)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// peek returns the type and size of the next event, or io.EOF at the end of the stream.
func (s *Stream) peek() (kind eventType, size int, err error) {
	header, err := s.in.Peek(headerSize)
	if len(header) == 0 {
		return 0, 0, err
	}
	if err != nil {
		return 0, 0, truncated(err)
	}
	kind, size = header[typeOffset], int(binary.LittleEndian.Uint32(header[sizeOffset:]))
	if size < headerSize {
		return 0, 0, fmt.Errorf("%w: an event has %d bytes", ErrDamaged, size)
	}
	return kind, size, nil
}

// take consumes n buffered bytes, which are valid until the next read.
func (s *Stream) take(n int) ([]byte, error) {
	data, err := s.in.Peek(n)
	if err != nil {
		return nil, truncated(err)
	}
	return data, s.skip(n)
}

func (s *Stream) skip(n int) error {
	_, err := s.in.Discard(n)
	return truncated(err)
}

func truncated(err error) error {
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("%w: %w", ErrDamaged, io.ErrUnexpectedEOF)
	}
	return err
}

func (s *Stream) copyEvent(to io.Writer, size int) error {
	if s.format.hasChecksums() {
		size -= checksumSize
	}
	var sum uint32
	for size > 0 {
		data, err := s.take(min(size, streamBuffer))
		if err != nil {
			return err
		}
		size, sum = size-len(data), crc32.Update(sum, crc32.IEEETable, data)
		if _, err := to.Write(data); err != nil {
			return err
		}
	}
	if !s.format.hasChecksums() {
		return nil
	}
	stored, err := s.take(checksumSize)
	if err == nil {
		err = verifyChecksum(sum, stored)
	}
	if err == nil {
		_, err = to.Write(stored)
	}
	return err
}

func verifyChecksum(sum uint32, stored []byte) error {
	if binary.LittleEndian.Uint32(stored) != sum {
		return fmt.Errorf("%w: an event has a wrong checksum", ErrDamaged)
	}
	return nil
}

// readControlEvent consumes an event between transactions.
func (s *Stream) readControlEvent(kind eventType, size int) error {
	switch kind {
	case eventFormat:
		return s.readFormat(size)
	case eventStop, eventRotate, eventPrevious, eventHeartbeat, eventHeartbeatV2:
		return s.skip(size)
	}
	return fmt.Errorf("%w: an event of type %d is outside any transaction with a GTID", ErrDamaged, kind)
}

func (s *Stream) readFormat(size int) error {
	const createdSize = 4
	if size < createdOffset+createdSize+checksumAt || size > maxControlEvent {
		return fmt.Errorf("%w: a format description has %d bytes", ErrDamaged, size)
	}
	data, err := s.take(size)
	if err != nil {
		return err
	}
	format := Format(bytes.Clone(data))
	format[flagsOffset] &^= flagInUse
	covered, stored := format[:size-checksumSize], format[size-checksumSize:]
	if format[size-checksumAt] != 0 {
		if err := verifyChecksum(crc32.ChecksumIEEE(covered), stored); err != nil {
			return err
		}
	}
	// A start time would make an applier or mysqlbinlog assume a restart of the source, and roll back.
	clear(format[createdOffset : createdOffset+createdSize])
	binary.LittleEndian.PutUint32(stored, crc32.ChecksumIEEE(covered))
	s.format, s.newFile = format, true
	return nil
}

func (s *Stream) readTransaction(size int) (Transaction, error) {
	if size < headerSize+checksumSize || size > maxControlEvent {
		return Transaction{}, fmt.Errorf("%w: a GTID event has %d bytes", ErrDamaged, size)
	}
	data, err := s.take(size)
	if err != nil {
		return Transaction{}, err
	}
	s.event = append(s.event[:0], data...)
	covered := s.event
	if s.format.hasChecksums() {
		covered = s.event[:size-checksumSize]
		if err := verifyChecksum(crc32.ChecksumIEEE(covered), s.event[size-checksumSize:]); err != nil {
			return Transaction{}, err
		}
	}
	tx := Transaction{Event: s.event, NewFile: s.newFile, format: s.format, unsealed: covered}
	if err := tx.decode(); err != nil {
		return Transaction{}, err
	}
	s.newFile, s.unread = false, tx.Length-int64(size)
	return tx, nil
}
