// SPDX-License-Identifier: Apache-2.0

package tablespace

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
)

// The layout of a page. Offsets are from its start.
const (
	atNumber, atLSN, atType, atFlushLSN, atSpace, atData = 4, 16, 24, 26, 34, 38
	// atFlags is where the first page has the flags of its tablespace.
	atFlags    = atData + 16
	headerSize = atFlags + 4
	// trailerSize is the checksum again, and the low half of the LSN.
	trailerSize = 8
)

// page is a page or its first headerSize bytes.
type page []byte

func (p page) number() uint32 { return binary.BigEndian.Uint32(p[atNumber:]) }
func (p page) space() uint32  { return binary.BigEndian.Uint32(p[atSpace:]) }
func (p page) lsn() uint64    { return binary.BigEndian.Uint64(p[atLSN:]) }

// format is how a tablespace stores its pages.
type format struct {
	size int64
	// compressed is true for ROW_FORMAT=COMPRESSED.
	compressed bool
}

// formatOf reads the first page of a tablespace.
func formatOf(first page) format {
	flags := binary.BigEndian.Uint32(first[atFlags:])
	if shift := flags >> 1 & 0xf; shift != 0 {
		return format{size: 512 << shift, compressed: true}
	}
	if shift := flags >> 6 & 0xf; shift != 0 {
		return format{size: 512 << shift}
	}
	return format{size: 16 << 10}
}

// isIntact checks a page as innodb_checksum_algorithm=crc32 does.
func (f format) isIntact(p page) bool {
	table := crc32.MakeTable(crc32.Castagnoli)
	sum := func(from, to int) uint32 { return crc32.Checksum(p[from:to], table) }
	stored, end := binary.BigEndian.Uint32(p), len(p)-trailerSize
	if f.compressed {
		return stored == sum(atNumber, atLSN)^sum(atType, atFlushLSN)^sum(atSpace, len(p))
	}
	return stored == sum(atNumber, atFlushLSN)^sum(atData, end) &&
		bytes.Equal(p[end:end+4], p[:4]) && bytes.Equal(p[end+4:], p[atLSN+4:atType])
}

// isRepairedBy reports whether a stored page is torn, and its copy is the version that was being written. A tear leaves
// the header of the old version or of the new one. With any other header, the page has different damage, and the copy
// could lack changes. The stored page of a table with COMPRESSION always counts as torn, which only costs its space.
func (f format) isRepairedBy(stored, copied page) bool {
	isSamePage := stored.space() == copied.space() && stored.number() == copied.number()
	return isSamePage && stored.lsn() <= copied.lsn() && !f.isIntact(stored) && f.isIntact(copied)
}
