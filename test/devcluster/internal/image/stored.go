// SPDX-License-Identifier: Apache-2.0

package image

import (
	"encoding/binary"
	"hash/crc32"
	"math"
	"slices"
)

// storedGzip returns data in the gzip format, without compression. The digests of released bundles depend on each byte.
// compress/gzip cannot be used, because its output differs between versions of Go even without compression.
func storedGzip(data []byte) []byte {
	const deflate, unknownOS = 8, 0xff
	out := []byte{0x1f, 0x8b, deflate, 0, 0, 0, 0, 0, 0, unknownOS}
	block := func(last byte, content []byte) {
		size := uint16(len(content))
		out = binary.LittleEndian.AppendUint16(append(out, last), size)
		out = append(binary.LittleEndian.AppendUint16(out, ^size), content...)
	}
	for chunk := range slices.Chunk(data, math.MaxUint16) {
		block(0, chunk)
	}
	block(1, nil)
	out = binary.LittleEndian.AppendUint32(out, crc32.ChecksumIEEE(data))
	return binary.LittleEndian.AppendUint32(out, uint32(len(data)))
}
