// SPDX-License-Identifier: Apache-2.0

package supply

import (
	"cmp"
	"maps"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Archive is the name of the archiver as a supplier. No instance can have it.
const Archive = "the archive"

// Span says that a supplier has the transactions that are in End but not in Lacked.
type Span struct{ Lacked, End gtid.Set }

// Spans are by supplier.
type Spans map[string]Span

// Unavailable returns the part of a set that no supplier has.
func (s Spans) Unavailable(set gtid.Set) gtid.Set {
	for _, span := range s {
		set = set.Subtract(span.End.Subtract(span.Lacked))
	}
	return set
}

// Next returns a supplier that may have the earliest of the wanted transactions, if there is one. It prefers instances.
func (s Spans) Next(wanted gtid.Set) (string, bool) {
	rank := map[string]int{Archive: 1}
	for _, name := range slices.SortedFunc(maps.Keys(s), func(a, b string) int { return cmp.Or(rank[a]-rank[b], cmp.Compare(a, b)) }) {
		if s[name].begins(name, wanted) {
			return name, true
		}
	}
	return "", false
}

// begins leaves the order to the archive, which may lack transactions in the middle, and reads only what continues a
// set.
func (s Span) begins(name string, wanted gtid.Set) bool {
	return (name == Archive || wanted.Intersect(s.Lacked).IsEmpty()) && !wanted.Intersect(s.End.Subtract(s.Lacked)).IsEmpty()
}
