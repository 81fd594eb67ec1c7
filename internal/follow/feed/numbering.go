// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Without recent checkpoints, a follower that is slightly behind would wait while the feed reads a whole file.
const (
	recentCheckpoints = 8
	checkpointSpacing = 16 << 20
)

// Numbering gives GTIDs to the transactions of a source without them, by counting in binlog order.
type Numbering struct {
	// UUID is in lower case. No server and no other import may use it.
	UUID string
	// Checkpoints are at first the position of the copy, and after a restart any of Status.Checkpoints. A follower can
	// resume if it has all transactions up to one of them, and the source still has that file. Include the newest,
	// which reveals a source that has lost the end of a file.
	Checkpoints []Checkpoint
}

// Checkpoint is a position between transactions. The next transaction has the number Number+1.
type Checkpoint struct {
	Position binlog.Position
	Number   int64
	// FileCreated is a Unix time that tells files of the same name apart. It is 0 if unknown.
	FileCreated int64
}

// validate returns the binary form of the UUID.
func (n *Numbering) validate() (uuid [16]byte, err error) {
	raw, err := hex.DecodeString(strings.ReplaceAll(n.UUID, "-", ""))
	copy(uuid[:], raw)
	if err != nil || (binlog.GTID{UUID: uuid, Number: 1}).String() != n.UUID+":1" {
		return uuid, fmt.Errorf("numbering needs a UUID in lower case, not %q", n.UUID)
	}
	if len(n.Checkpoints) == 0 {
		return uuid, errors.New("numbering needs a start position")
	}
	for _, c := range n.Checkpoints {
		if !c.usable() {
			return uuid, fmt.Errorf("numbering cannot start at %s with the number %d", c.Position, c.Number)
		}
	}
	return uuid, nil
}

// usable reports whether a dump can start at the checkpoint. The request has only 32 bits for the offset.
func (c Checkpoint) usable() bool {
	offset := c.Position.Offset
	return c.Position.File != "" && offset >= int64(len(binlog.Magic)) && offset <= math.MaxUint32 && c.Number >= 0
}

func (c Checkpoint) compare(o Checkpoint) int { return c.Position.Compare(o.Position) }

// contradicts reports whether two checkpoints cannot describe the same binlogs.
func (c Checkpoint) contradicts(o Checkpoint) bool {
	replaced := c.Position.File == o.Position.File && c.FileCreated != 0 && c.FileCreated != o.FileCreated
	return replaced || c.Position == o.Position && c.Number != o.Number
}

// span returns the highest number up to which a set has no gap, and its highest number.
func (n *Numbering) span(set gtid.Set) (complete, highest int64) {
	for interval := range set.Intervals() {
		if interval.UUID == n.UUID && interval.Tag == "" {
			highest = interval.Last
			if interval.First == 1 {
				complete = interval.Last
			}
		}
	}
	return complete, highest
}

// above returns the numbered GTIDs of a set that follow a number.
func (n *Numbering) above(set gtid.Set, number int64) gtid.Set {
	return set.Intersect(gtid.FromIntervals([]gtid.Interval{{UUID: n.UUID, First: number + 1, Last: math.MaxInt64 - 1}}))
}

// checkpoints is a list in ascending order that is never empty. Its methods take the source's binlog files as the
// positions of their ends.
type checkpoints []Checkpoint

func (l checkpoints) newest() Checkpoint { return l[len(l)-1] }

// resume returns where to read for a follower that has all numbers up to complete.
func (l checkpoints) resume(complete int64, files []binlog.Position) (Checkpoint, error) {
	sizes := map[string]int64{}
	for _, file := range files {
		sizes[file.File] = file.Offset
	}
	var best Checkpoint
	for _, c := range l {
		switch {
		case c.isPurged(files):
		case c.Position.Offset > sizes[c.Position.File]:
			// Counting on would give the numbers of the lost transactions to others.
			return Checkpoint{}, rewritten(c)
		case c.Number <= complete:
			best = c
		}
	}
	if !best.usable() {
		return best, purged(fmt.Sprintf("no remaining file has a checkpoint before number %d", complete+1))
	}
	return best, nil
}

func (c Checkpoint) isPurged(files []binlog.Position) bool {
	return c.Position.Compare(binlog.Position{File: files[0].File}) < 0
}

func (l checkpoints) withoutPurged(files []binlog.Position) checkpoints {
	for len(l) > 1 && l[0].isPurged(files) {
		l = l[1:]
	}
	return l
}

// add records a position that has been read, in the storage of the list.
func (l checkpoints) add(c Checkpoint) (checkpoints, error) {
	i, found := slices.BinarySearchFunc(l, c, Checkpoint.compare)
	for _, known := range l[max(0, i-1):min(len(l), i+1)] {
		if known.contradicts(c) {
			return l, rewritten(known)
		}
	}
	if found {
		l[i] = c
	}
	if i < len(l) || !c.usable() {
		return l, nil
	}
	return append(l.thin(c), c), nil
}

// thin removes a checkpoint that the next one makes unnecessary.
func (l checkpoints) thin(next Checkpoint) checkpoints {
	inside := func(i int) bool { return i > 0 && l[i-1].Position.File == l[i].Position.File }
	last, old := len(l)-1, len(l)-recentCheckpoints
	switch {
	case inside(last) && next.Position.File == l[last].Position.File &&
		l[last].Position.Offset-l[last-1].Position.Offset < checkpointSpacing:
		return l[:last]
	case inside(old):
		return slices.Delete(l, old, old+1)
	}
	return l
}

func rewritten(c Checkpoint) error {
	return Problem{
		SourceChanged,
		fmt.Sprintf("the source's binlogs do not match the checkpoint %s, so they were reset or truncated", c.Position),
		remedyCopy,
	}
}

// UpTo returns the GTIDs from 1 to a number.
func (n *Numbering) UpTo(number int64) gtid.Set {
	if number < 1 {
		return gtid.Set{}
	}
	return gtid.FromIntervals([]gtid.Interval{{UUID: n.UUID, First: 1, Last: number}})
}

// Essential returns the checkpoints that are worth storing for a follower: the last that it has reached, the first of
// that file, and the newest.
func (n *Numbering) Essential(all []Checkpoint, applied gtid.Set) []Checkpoint {
	complete, _ := n.span(applied)
	first, reached := all[0], all[0]
	for _, c := range all {
		if c.Number > complete {
			break
		}
		if reached = c; c.Position.File != first.Position.File {
			first = c
		}
	}
	return slices.Compact([]Checkpoint{first, reached, all[len(all)-1]})
}

// String returns NUMBER FILE-CREATED FILE:OFFSET, which is stored in a cluster's status.
func (c Checkpoint) String() string {
	return fmt.Sprintf("%d %d %s", c.Number, c.FileCreated, c.Position)
}

// ParseCheckpoint reads what String returns.
func ParseCheckpoint(text string) (c Checkpoint, err error) {
	const fields = 3
	parts := strings.SplitN(text, " ", fields)
	if _, err := fmt.Sscan(text, &c.Number, &c.FileCreated); err != nil || len(parts) != fields {
		return c, fmt.Errorf("%q is not a checkpoint", text)
	}
	c.Position, err = binlog.ParsePosition(parts[2])
	return c, err
}
