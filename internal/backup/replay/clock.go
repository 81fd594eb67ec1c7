// SPDX-License-Identifier: Apache-2.0

package replay

import "github.com/keelson-dev/mysql-operator/internal/mysql/binlog"

// renumbering maps the logical clocks of many binlog files onto one clock without holes.
//
// A source's numbers are comparable only within one of its files, and say nothing about dependencies that lead through
// a dropped transaction. So the input is cut into stretches of consecutive numbers. Dependencies within a stretch are
// kept, and every transaction depends on all earlier stretches.
type renumbering struct {
	// previous is the source's number of the last transaction of the stretch, or zero between stretches.
	previous int64
	// floor is the last new number before the stretch, and last the last new number so far.
	floor, last int64
}

// cut ends the current stretch.
func (r *renumbering) cut() { r.previous = 0 }

// next returns the new clock of the next transaction.
func (r *renumbering) next(source binlog.Clock) binlog.Clock {
	if r.previous == 0 || source.Sequence != r.previous+1 {
		r.floor = r.last
	}
	r.previous = source.Sequence
	r.last++
	distance := max(1, source.Sequence-source.LastCommitted)
	return binlog.Clock{LastCommitted: max(r.floor, r.last-distance), Sequence: r.last}
}
