// SPDX-License-Identifier: Apache-2.0

package overlap

import (
	"encoding/binary"
	"slices"
)

// quietWindows is for how many windows a part must have been unchanged. If changes come at random, at most 8% of all
// parts then pass and still change, whatever the rate.
const quietWindows = 4

// redo is the state of the donor's redo log, in log sequence numbers (LSNs).
type redo struct{ checkpoint, current uint64 }

// horizon returns the highest LSN of a part that will probably not change, or 0 if there is none.
//
// Pages of the copy are changed again by the redo from the checkpoint at the start of the clone to its end. That window
// is estimated from the donor's writes while the clone has copied a share of the data.
func horizon(start, now redo, share float64) uint64 {
	const leastShare = 0.001 // the clone reports its first progress after a second
	window := float64(start.current) - float64(start.checkpoint) + (float64(now.current)-float64(start.current))/max(share, leastShare)
	return start.checkpoint - uint64(min(max(quietWindows*window, 0), float64(start.checkpoint)))
}

// newestChange returns the highest LSN in a range of a tablespace that begins with a page.
func newestChange(content []byte, pageSize int) (lsn uint64) {
	const lsnOffset = 16
	for page := range slices.Chunk(content, pageSize) {
		lsn = max(lsn, binary.BigEndian.Uint64(page[lsnOffset:]))
	}
	return lsn
}
