// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"fmt"
	"os"
)

// Statement is a query event with the GTID of its transaction.
type Statement struct {
	Query
	GTID string
}

// Follower reads the statements of one binlog file while the server writes it. The zero value starts at the beginning.
// The file must have checksums.
type Follower struct {
	offset int64
	gtid   GTID
}

// Read calls visit for each statement that was completed since the last call. Row events are skipped.
func (f *Follower) Read(path string, visit func(Statement)) error {
	file, err := os.Open(path) //nolint:gosec // a file of our own datadir
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // only read
	f.offset = max(f.offset, int64(len(Magic)))
	r, err := newReader(file)
	if err != nil || r.size <= f.offset {
		return err
	}
	if _, err := file.Seek(f.offset, 0); err != nil {
		return err
	}
	for r.left -= f.offset; r.left >= headerSize; f.offset = r.size - r.left {
		if complete, err := f.event(r, visit); err != nil || !complete {
			return err
		}
	}
	return nil
}

func (f *Follower) event(r *reader, visit func(Statement)) (complete bool, err error) {
	header, err := r.read(headerSize)
	if err != nil {
		return false, err
	}
	kind, body := header[4], int64(binary.LittleEndian.Uint32(header[9:]))-headerSize
	if body < checksumSize || body > r.left {
		return false, nil
	}
	if !wanted(kind) || body > maxBody && kind != eventQuery {
		return true, r.skip(body)
	}
	data, err := r.readBody(kind, body)
	if err == nil {
		err = f.decode(kind, data[:len(data)-checksumSize], visit)
	}
	if err != nil {
		return false, fmt.Errorf("read the event at %d: %w", f.offset, err)
	}
	return true, nil
}

func (f *Follower) decode(kind eventType, data []byte, visit func(Statement)) error {
	switch kind {
	case eventGTID, eventTagged:
		decode := decodeGTID
		if kind == eventTagged {
			decode = decodeTagged
		}
		i, err := decode(data)
		f.gtid = GTID{UUID: i.uuid, Tag: i.tag, Number: i.number}
		return err
	case eventQuery:
		query, err := decodeStatement(data)
		if err != nil || query.Text == "BEGIN" {
			return err
		}
		visit(Statement{Query: query, GTID: f.gtid.String()})
	}
	return nil
}
