// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"sync"
)

const (
	serverIDOffset = 5
	// flagArtificial marks an event that is in no file.
	flagArtificial = 0x20
)

// EventWriter is the buffered connection to a replica. After an error, all further writes and flushes fail.
type EventWriter interface {
	io.Writer
	BeginEvent(size int)
	Flush() error
}

// Sender sends events to a replica as if they were in the binlogs of one server. It is safe for concurrent use.
//
// It uses its own file names and positions, because a replica stops at a heartbeat that does not match the events that
// it has received. It uses its own server_id, because a replica silently drops events that have the replica's.
type Sender struct {
	mu  sync.Mutex
	out EventWriter
	// serverID is 0 if the events keep theirs.
	serverID uint32
	name     string
	format   Format
	files    int
	position Position

	// unwritten is the rest of the current event, including a checksum of trailer bytes.
	unwritten, trailer int
	sum                uint32
	scratch            [headerSize]byte
}

// NewSender begins a dump to a replica that expects CRC32 checksums. Without the format description, the replica would
// decode heartbeats in the format of its last connection, and keep a partial transaction of that connection open.
func NewSender(out EventWriter, serverID uint32) *Sender {
	s := &Sender{out: out, serverID: serverID, name: "feed", format: initialFormat()}
	_ = s.BeginFile(s.format) // the next write or flush returns the error
	return s
}

// NewPlainSender is NewSender for any client, with another name for the files. Events keep their server_id. checksums
// says whether the client expects one before the first format description.
func NewPlainSender(out EventWriter, name string, checksums bool) *Sender { //nolint:revive // it is a setting of the client
	s := &Sender{out: out, name: name, format: initialFormat()}
	if !checksums {
		s.format[len(s.format)-checksumAt] = 0
	}
	_ = s.BeginFile(initialFormat()) // the next write or flush returns the error
	return s
}

// BeginFile starts a file in a format. The replica's logical clock restarts there.
func (s *Sender) BeginFile(format Format) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.rotate()
	s.format = format
	return s.write(format)
}

func (s *Sender) rotate() {
	s.files++
	s.position = Position{File: fmt.Sprintf("%s.%06d", s.name, s.files), Offset: int64(len(Magic))}
	offset := binary.LittleEndian.AppendUint64(nil, uint64(len(Magic)))
	s.writeArtificial(eventRotate, 0, append(offset, s.position.File...))
}

// EndTransaction starts another file if the position no longer fits into a heartbeat.
func (s *Sender) EndTransaction() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.position.Offset <= math.MaxUint32 {
		return nil
	}
	s.rotate()
	return s.write(s.format)
}

// Heartbeat sends a heartbeat, unless an event is partly written, and flushes. It uses the event with a 32-bit
// position, because the newer one stops a replica that has received a format description of MySQL 5.7.
func (s *Sender) Heartbeat() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unwritten == 0 && s.position.Offset <= math.MaxUint32 {
		s.writeArtificial(eventHeartbeat, uint32(s.position.Offset&math.MaxUint32), []byte(s.position.File))
	}
	return s.out.Flush()
}

func (s *Sender) writeArtificial(kind eventType, end uint32, body []byte) {
	var header [headerSize]byte
	header[typeOffset], header[flagsOffset] = kind, flagArtificial
	binary.LittleEndian.PutUint32(header[serverIDOffset:], s.serverID)
	binary.LittleEndian.PutUint32(header[endOffset:], end)
	event := s.format.seal(append(header[:], body...))
	s.out.BeginEvent(len(event))
	_, _ = s.out.Write(event) // the next write or flush returns the error
}

// Flush sends what has been written. The next Write or Heartbeat returns its error.
func (s *Sender) Flush() {
	s.mu.Lock()
	defer s.mu.Unlock()
	_ = s.out.Flush()
}

// Write takes one verified event or a part of one. The first part must have the whole header.
func (s *Sender) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.write(p); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (s *Sender) write(p []byte) error {
	if s.unwritten == 0 {
		s.writeHeader(p)
		p = p[headerSize:]
	}
	covered := p[:max(0, min(len(p), s.unwritten-s.trailer))]
	s.unwritten -= len(p)
	s.sum = crc32.Update(s.sum, crc32.IEEETable, covered)
	_, err := s.out.Write(covered)
	if err == nil && s.unwritten == 0 && s.trailer > 0 {
		_, err = s.out.Write(binary.LittleEndian.AppendUint32(s.scratch[:0], s.sum))
	}
	return err
}

func (s *Sender) writeHeader(event []byte) {
	header := append(s.scratch[:0], event[:headerSize]...)
	size := int(binary.LittleEndian.Uint32(header[sizeOffset:]))
	s.position.Offset += int64(size)
	if s.serverID != 0 {
		binary.LittleEndian.PutUint32(header[serverIDOffset:], s.serverID)
	}
	binary.LittleEndian.PutUint32(header[endOffset:], uint32(s.position.Offset)) //nolint:gosec // wraps as in MySQL
	s.unwritten, s.trailer, s.sum = size-headerSize, s.format.trailer(), crc32.ChecksumIEEE(header)
	if header[typeOffset] == eventFormat {
		s.trailer = checksumSize
	}
	s.out.BeginEvent(size)
	_, _ = s.out.Write(header) // the next write or flush returns the error
}
