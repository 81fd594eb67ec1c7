// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"database/sql"
	"encoding/binary"

	"github.com/zeebo/xxh3"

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
	scratch []byte
}

func newSummer(f *rowFormat) *summer { return &summer{format: f} }

func (s *summer) add(row []sql.RawBytes) {
	row = s.canonical(row)
	s.Checksum = s.Add(s.of(row))
	clear(row) // a large row must not outlive the next one
}

// of returns the checksum of one row.
func (s *summer) of(row []sql.RawBytes) Checksum {
	sum := Checksum{Rows: 1, Values: s.digest([2]uint64{}, row[:s.format.firstGenerated])}
	if generated := row[s.format.firstGenerated:len(s.format.compared)]; len(generated) > 0 {
		sum.Generated = s.digest(sum.Values, generated)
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

// digest hashes some values with the digest of those before them. It copies only short values.
func (s *summer) digest(before [2]uint64, values []sql.RawBytes) [2]uint64 {
	const short = 256
	pending := s.scratch[:0]
	if before != [2]uint64{} {
		pending = appendDigest(pending, before)
	}
	for _, value := range values {
		length := int64(len(value))
		if value == nil {
			length = -1
		}
		if pending = binary.AppendVarint(pending, length); length <= short {
			pending = append(pending, value...)
		} else {
			pending = appendDigest(pending, hash(value))
		}
	}
	s.scratch = pending
	return hash(pending)
}

// hash need not resist forgery, because a sum of hashes does not either.
func hash(data []byte) [2]uint64 {
	h := xxh3.Hash128(data)
	return [2]uint64{h.Lo, h.Hi}
}

func appendDigest(to []byte, digest [2]uint64) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(to, digest[0]), digest[1])
}
