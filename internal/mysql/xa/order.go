// SPDX-License-Identifier: Apache-2.0

package xa

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

const (
	// longestPart is the limit of each part of an XID.
	longestPart = 64
	// The server prepares every other transaction under an XID of this form.
	internalFormat, internalPrefix, internalLength = 1, "MySQLXid", 24
)

func isInternal(x binlog.XID) bool {
	return len(x.Global) == internalLength && x.Branch == "" && strings.HasPrefix(x.Global, internalPrefix)
}

// key returns what mysqld compares besides the format. It takes a to be less than b if a has the lesser format or the
// lesser key, so each of two XIDs can be less than the other.
func key(x binlog.XID) string {
	return string([]byte{byte(len(x.Global)), byte(len(x.Branch))}) + x.Global + x.Branch //nolint:gosec // at most longestPart
}

// keyUpToNUL is the key of MySQL 8.0, which compares the parts as one C string.
func keyUpToNUL(x binlog.XID) string {
	whole := key(x)
	data, _, _ := strings.Cut(whole[2:], "\x00")
	return whole[:2] + data
}

// survey summarizes any number of XIDs, to tell whether mysqld can confuse them.
type survey struct {
	keys   map[uint32]keyRange // by format
	hasNUL bool
}

type keyRange struct{ least, greatest string }

// newSurvey begins with the server's own XIDs, because a crash can leave any transaction prepared.
func newSurvey() *survey {
	own := key(binlog.XID{Global: internalPrefix + strings.Repeat("\xff", internalLength-len(internalPrefix))})
	return &survey{keys: map[uint32]keyRange{internalFormat: {least: own[:2+len(internalPrefix)], greatest: own}}}
}

func (s *survey) add(x binlog.XID) {
	if isInternal(x) || x == (binlog.XID{}) {
		return
	}
	k := key(x)
	r := cmp.Or(s.keys[x.Format], keyRange{k, k})
	s.keys[x.Format] = keyRange{least: min(r.least, k), greatest: max(r.greatest, k)}
	s.hasNUL = s.hasNUL || strings.Contains(k[2:], "\x00")
}

// conflicts reports whether a greater format has a lesser key.
func (s *survey) conflicts() bool {
	var greatest string
	for _, format := range slices.Sorted(maps.Keys(s.keys)) {
		if s.keys[format].least < greatest {
			return true
		}
		greatest = s.keys[format].greatest
	}
	return false
}

// arrange returns XIDs with distinct keys per format, and fillers, in a sequence from which mysqld builds a tree where
// it finds them all.
//
// Fillers have keys above all real ones, and rise in both format and key. Compared with a real XID, a filler is
// therefore less exactly if its format is. The XIDs of each format form a subtree that has only fillers above it, so no
// search compares real XIDs of two formats. The tree is perfect and is inserted by levels, which needs no rotation.
func arrange(xids []binlog.XID, key func(binlog.XID) string) []binlog.XID {
	byFormat := map[uint32][]binlog.XID{}
	for _, x := range xids {
		byFormat[x.Format] = append(byFormat[x.Format], x)
	}
	var sorted []binlog.XID
	fill := func(format uint32, multiple int) {
		for len(sorted)%multiple != 0 {
			sorted = append(sorted, binlog.XID{
				Format: format, Global: strings.Repeat("\xff", longestPart), Branch: fmt.Sprintf("%0*d", longestPart, len(sorted)),
			})
		}
	}
	var format uint32
	for _, next := range slices.Sorted(maps.Keys(byFormat)) {
		group := byFormat[next]
		slices.SortFunc(group, func(a, b binlog.XID) int { return cmp.Compare(key(a), key(b)) })
		// The group is in the left half of a block, because mysqld links a right child wrongly if it is less than its parent.
		block := 2 << bits.Len(uint(len(group)))
		fill(format, block)
		sorted, format = append(sorted, group...), next
		fill(format, block)
	}
	if len(sorted) == 0 {
		return nil
	}
	fill(format, 1<<bits.Len(uint(len(sorted)-1)))
	var levels []binlog.XID
	for step := len(sorted); step > 1; step /= 2 {
		for i := step/2 - 1; i < len(sorted); i += step {
			levels = append(levels, sorted[i])
		}
	}
	return levels
}
