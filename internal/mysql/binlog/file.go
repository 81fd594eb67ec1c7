// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	headerSize   = 19
	checksumSize = 4
	// checksumAt is the offset of the checksum algorithm from the end of the format description event. It is the byte
	// before that event's own checksum, which is always present.
	checksumAt = checksumSize + 1
	// maxBody bounds the events that are read in full, of which only Previous_gtids can be long.
	maxBody = 64 << 20
)

// eventType is the kind of an event (MySQL source documentation, mysql::binlog::event::Log_event_type).
type eventType = byte

const (
	eventUnknown   eventType = 0
	eventQuery     eventType = 2
	eventFormat    eventType = 15
	eventXID       eventType = 16
	eventGTID      eventType = 33
	eventPrevious  eventType = 35
	eventXAPrepare eventType = 38
	eventPayload   eventType = 40
	eventTagged    eventType = 42
)

// fileScan reads one file.
type fileScan struct {
	found, substantial *collector
	// ended, if not nil, is called for each complete transaction.
	ended func(tx)
	// headerOnly ends the scan at the first transaction.
	headerOnly bool

	previous  gtid.Set
	header    int64 // where the first transaction begins
	format    part  // the last format description
	truncated bool

	at, next int64 // start and end of the current event

	checksums bool // events end in a checksum
	current   tx
}

// tx is the transaction being read.
type tx struct {
	open        bool
	id          id
	at          int64 // where it begins in the file
	began       bool  // BEGIN was seen: it ends with COMMIT or an XID
	substantial bool
	// nonTransactional is true if recovery does not undo the transaction when its events are removed.
	nonTransactional bool
}

func (s *fileScan) scan(path string) error {
	f, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // only read
	r, err := newReader(f)
	if err != nil {
		return err
	}
	if r.left < 4 {
		s.truncated = true // created but still empty
		return nil
	}
	magic, err := r.read(4)
	if err != nil {
		return err
	}
	switch string(magic) {
	case "\xfebin":
	case "\xfdbin":
		return ErrEncrypted
	default:
		return fmt.Errorf("%w: wrong magic number", ErrDamaged)
	}
	return s.events(r)
}

func (s *fileScan) events(r *reader) error {
	for r.left > 0 {
		more, err := s.event(r)
		if err != nil {
			return err
		}
		if !more || s.headerOnly && s.current.open {
			break
		}
	}
	s.truncated = s.truncated || s.current.open
	return nil
}

// event reads one event; more is false where the file ends inside it.
func (s *fileScan) event(r *reader) (more bool, err error) {
	s.at = r.size - r.left
	if r.left < headerSize {
		s.truncated = true
		return false, nil
	}
	raw, err := r.read(headerSize)
	if err != nil {
		return false, err
	}
	kind := raw[4]
	body := int64(binary.LittleEndian.Uint32(raw[9:])) - headerSize
	if body < 0 || body > r.left || kind == eventUnknown {
		s.truncated = true // zeros or a half-written event: what a node reset leaves at the end
		return false, nil
	}
	s.next = s.at + headerSize + body
	if !wanted(kind) {
		s.note(kind)
		return true, r.skip(body)
	}
	if body > maxBody && kind != eventQuery {
		return false, fmt.Errorf("%w: event %d of %d bytes", ErrDamaged, kind, body)
	}
	data, err := r.readBody(kind, body)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		s.truncated = true
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return true, s.decodeEvent(kind, data)
}

// wanted reports whether an event's body is read rather than skipped.
func wanted(kind eventType) bool {
	switch kind {
	case eventFormat, eventPrevious, eventGTID,
		eventTagged, eventQuery:
		return true
	}
	return false
}

// note handles an event whose type is all that matters. Any such event in a transaction counts as a change, because a
// replica may keep its data if there was none, and LOAD DATA into a non-transactional table has neither row events nor
// an XID.
func (s *fileScan) note(kind eventType) {
	s.current.substantial = true
	switch kind {
	case eventXID, eventXAPrepare, eventPayload:
		s.end()
	}
}

func (s *fileScan) decodeEvent(kind eventType, data []byte) error {
	if kind == eventFormat {
		s.format = part{s.at, s.next}
		if len(data) < checksumAt {
			return fmt.Errorf("%w: format description of %d bytes", ErrDamaged, len(data))
		}
		s.checksums = data[len(data)-checksumAt] == 1
		return nil
	}
	if kind == eventPrevious {
		s.header = s.at + headerSize + int64(len(data))
	}
	if s.checksums {
		if len(data) < checksumSize {
			return fmt.Errorf("%w: event %d of %d bytes", ErrDamaged, kind, len(data))
		}
		data = data[:len(data)-checksumSize]
	}
	switch kind {
	case eventPrevious:
		set, err := decodePrevious(data)
		s.previous = set
		return err
	case eventGTID, eventTagged:
		decode := decodeGTID
		if kind == eventTagged {
			decode = decodeTagged
		}
		id, err := decode(data)
		// A GTID event inside an open transaction means that the receiver lost its source and dropped that transaction,
		// which is sent again in full.
		s.current = tx{open: true, id: id, at: s.at}
		return err
	case eventQuery:
		return s.query(data)
	}
	return nil
}

func (s *fileScan) query(data []byte) error {
	statement, atomic, err := decodeQuery(data)
	if err != nil {
		return err
	}
	switch class(statement) {
	case classBegin:
		s.current.began = true
	case classEnd:
		// A transactional change would end with an XID event instead.
		s.current.nonTransactional = s.current.substantial
		s.end()
	case classNoOp:
		s.endUnlessBegan()
	case classChange:
		s.current.substantial = true
		s.current.nonTransactional = !s.current.began && !atomic && !isXA(statement)
		s.endUnlessBegan()
	}
	return nil
}

func (s *fileScan) endUnlessBegan() {
	if !s.current.began {
		s.end()
	}
}

func (s *fileScan) end() {
	if s.current.open {
		s.found.add(s.current.id)
		if s.current.substantial {
			s.substantial.add(s.current.id)
		}
		if s.ended != nil {
			s.ended(s.current)
		}
	}
	s.current = tx{}
}
