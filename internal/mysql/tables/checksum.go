// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"hash"

	"github.com/keelson-dev/mysql-operator/internal/mysql/jsontypes"
)

// Checksum identifies the rows of a table, in any order.
type Checksum struct {
	Rows int64 `json:"rows"`
	// Values covers the columns that are copied.
	Values [2]uint64 `json:"values"`
	// Generated covers the stored generated columns, which the target computes again.
	Generated [2]uint64 `json:"generated"`
}

// SameValues reports whether two tables have the same rows, apart from generated columns.
func (c Checksum) SameValues(other Checksum) bool {
	return c.Rows == other.Rows && c.Values == other.Values
}

// Add adds the checksum of further rows.
func (c Checksum) Add(other Checksum) Checksum {
	c.Rows += other.Rows
	for i := range c.Values {
		c.Values[i] += other.Values[i]
		c.Generated[i] += other.Generated[i]
	}
	return c
}

// summer computes a Checksum. Sums, unlike XOR, count rows that occur twice.
type summer struct {
	Checksum

	format  *rowFormat
	row     []sql.RawBytes
	hash    hash.Hash
	scratch []byte
}

func newSummer(f *rowFormat) *summer { return &summer{format: f, hash: sha256.New()} }

func (s *summer) add(row []sql.RawBytes) {
	row = s.canonical(row)
	s.Checksum = s.Add(s.of(row))
	clear(row) // a large row must not outlive the next one
}

// of returns the checksum of one row.
func (s *summer) of(row []sql.RawBytes) Checksum {
	s.hash.Reset()
	sum := Checksum{Rows: 1, Values: s.digest(row[:s.format.firstGenerated])}
	if generated := row[s.format.firstGenerated:len(s.format.compared)]; len(generated) > 0 {
		sum.Generated = s.digest(generated)
	}
	return sum
}

// canonical removes the differences between versions, and those that a copy has reported as a Limit.
func (s *summer) canonical(row []sql.RawBytes) []sql.RawBytes {
	s.row = append(s.row[:0], row...)
	for _, fields := range [][]field{s.format.copied, s.format.generated} {
		for i := range fields {
			if c := &fields[i]; c.kind == kindJSON {
				s.row[c.at], s.row[c.detail] = jsontypes.Canonical(row[c.at], row[c.detail])
			} else {
				s.row[c.at], _ = c.storable(row[c.at])
			}
		}
	}
	return s.row
}

// digest collects short values, because each call of the hash has a fixed cost.
func (s *summer) digest(values []sql.RawBytes) [2]uint64 {
	const short = 256
	pending := s.scratch[:0]
	for _, value := range values {
		length := int64(len(value))
		if value == nil {
			length = -1
		}
		if pending = binary.AppendVarint(pending, length); length <= short {
			pending = append(pending, value...)
			continue
		}
		s.hash.Write(pending)
		s.hash.Write(value)
		pending = pending[:0]
	}
	s.hash.Write(pending)
	s.scratch = s.hash.Sum(pending[:0])
	return [2]uint64{binary.LittleEndian.Uint64(s.scratch), binary.LittleEndian.Uint64(s.scratch[8:])}
}
