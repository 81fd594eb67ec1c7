// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"os"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// StandIn is a binlog file without transactions of its own. A server that finds it at the end of its index takes the
// outcomes for its crash recovery from it, instead of from the file before.
type StandIn struct {
	// Bytes is the file, and HeaderSize the part of it that is a valid empty binlog.
	Bytes      []byte
	HeaderSize int64

	format Format
}

// NewStandIn begins the file that follows last, which is "" if there is none. As the server would, it truncates a
// partial transaction at the end of last.
func NewStandIn(last string) (*StandIn, error) {
	s, previous := &StandIn{format: plainFormat()}, gtid.Set{}
	if last != "" {
		var err error
		if previous, err = s.follow(last); err != nil {
			return nil, err
		}
	}
	s.Bytes = s.format.FileHeader()
	s.Bytes[len(Magic)+flagsOffset] |= flagInUse
	s.add(eventPrevious, NewGTIDs(previous).Encode())
	s.HeaderSize = int64(len(s.Bytes))
	return s, nil
}

// follow takes the format of a file, and returns all GTIDs up to its end.
func (s *StandIn) follow(path string) (gtid.Set, error) {
	scan := fileScan{found: newCollector(), substantial: newCollector()}
	if err := scan.scan(path); err != nil {
		return gtid.Set{}, err
	}
	if scan.format == (part{}) {
		return gtid.Set{}, nil
	}
	if scan.truncated {
		end := scan.at
		if scan.current.open {
			end = scan.current.at
		}
		if err := Cut(path, end); err != nil {
			return gtid.Set{}, err
		}
	}
	f, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return gtid.Set{}, err
	}
	defer func() { _ = f.Close() }() // only read
	stream, err := NewStream(f)
	if err != nil {
		return gtid.Set{}, err
	}
	s.format = stream.Format()
	found, err := scan.found.set()
	return scan.previous.Union(found), err
}

// plainFormat describes the events of a StandIn to a server that has not written a binlog yet.
func plainFormat() Format {
	const binlogVersion, queryFields, rotateFields, crc32 = 4, 13, 8, 1
	event := make([]byte, createdOffset+4)
	event[typeOffset], event[headerSize] = eventFormat, binlogVersion
	copy(event[headerSize+2:], "8.0.32")
	fields := make([]byte, eventPayload) // by type, from 1
	fields[eventQuery-1], fields[eventRotate-1], fields[eventFormat-1] = queryFields, rotateFields, createdOffset+5-headerSize+eventPayload
	event = slices.Concat(event, []byte{headerSize}, fields, []byte{crc32})
	binary.LittleEndian.PutUint32(event[endOffset:], uint32(len(Magic)+len(event)+checksumSize)) //nolint:gosec // a small event
	return Format(append(slices.Clone(event), make([]byte, checksumSize)...)).seal(event)
}

func (s *StandIn) add(kind eventType, body ...[]byte) {
	event := slices.Concat(s.format[:headerSize], slices.Concat(body...))
	event[typeOffset] = kind
	end := len(s.Bytes) + len(event)
	if s.format.hasChecksums() {
		end += checksumSize
	}
	binary.LittleEndian.PutUint32(event[endOffset:], uint32(end)) //nolint:gosec // a small file
	s.Bytes = append(s.Bytes, s.format.seal(event)...)
}

func (s *StandIn) query(text string) {
	const noFields = 13 + 1 // and an empty schema name
	s.add(eventQuery, make([]byte, noFields), []byte(text))
}

// Commit makes the server commit the transaction that it prepared under a number.
func (s *StandIn) Commit(number uint64) {
	s.query("BEGIN")
	s.add(eventXID, binary.LittleEndian.AppendUint64(nil, number))
}

// XA gives an XA transaction its outcome. Each XID may be used once.
func (s *StandIn) XA(xid XID, outcome Outcome) {
	onePhase := []byte{0}
	switch outcome {
	case Committed:
		s.query("XA COMMIT " + xid.String())
		return
	case RolledBack:
		s.query("XA ROLLBACK " + xid.String())
		return
	case CommittedInOnePhase:
		onePhase[0] = 1
	case Prepared:
	}
	fields := binary.LittleEndian.AppendUint32(onePhase, xid.Format)
	for _, part := range []string{xid.Global, xid.Branch} {
		fields = binary.LittleEndian.AppendUint32(fields, uint32(len(part))) //nolint:gosec // at most 64
	}
	s.query("XA START " + xid.String())
	s.add(eventXAPrepare, fields, []byte(xid.Global+xid.Branch))
}
