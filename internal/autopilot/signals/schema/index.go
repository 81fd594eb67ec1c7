// SPDX-License-Identifier: Apache-2.0

package schema

import "slices"

// Table is a table with its visible B-tree indexes.
type Table struct {
	Schema, Name string
	Indexes      []Index
}

// Index is the definition of an index.
type Index struct {
	Name   string
	Unique bool
	Parts  []Part
	// Needed is true if the index has been used, may have been used, or may serve a foreign key.
	Needed bool
}

// Part is a key part of an index.
type Part struct {
	// Column is empty for an expression.
	Column string
	// Length is the length of the indexed prefix, or 0 for the whole column.
	Length     int64
	Descending bool
}

const primaryKey = "PRIMARY"

// covers reports whether x makes other unnecessary. Of two equal indexes, exactly one covers the other.
func (t Table) covers(x, other Index) bool {
	n := len(other.Parts)
	if other.Name == primaryKey || n > len(x.Parts) || !slices.Equal(other.Parts, x.Parts[:n]) ||
		slices.ContainsFunc(other.Parts, func(p Part) bool { return p.Column == "" }) {
		return false
	}
	if n < len(x.Parts) {
		// A longer index does not enforce its constraint. The primary key holds whole rows, so it is slower to scan.
		return !other.Unique && x.Name != primaryKey && t.continuesWithKey(x, other)
	}
	if x.Unique != other.Unique {
		return x.Unique
	}
	return x.Name == primaryKey || x.Name < other.Name
}

// continuesWithKey reports whether x sorts the rows as its prefix does. InnoDB appends the primary key to every index,
// so (a) serves WHERE a = ? ORDER BY id, and (a, b) does not.
func (t Table) continuesWithKey(x, prefix Index) bool {
	at := slices.IndexFunc(t.Indexes, func(i Index) bool { return i.Name == primaryKey })
	if at < 0 {
		return false // a unique or an invisible key may take its place
	}
	extended := func(i Index) []Part {
		key := slices.DeleteFunc(slices.Clone(t.Indexes[at].Parts), func(p Part) bool { return slices.Contains(i.Parts, p) })
		return slices.Concat(i.Parts, key)
	}
	long, short := extended(x), extended(prefix)
	return len(long) >= len(short) && slices.Equal(long[:len(short)], short)
}

// coveredBy returns an index that covers x and is not redundant itself, or nothing.
func (t Table) coveredBy(x Index) string {
	for _, other := range t.Indexes {
		if t.covers(other, x) && !slices.ContainsFunc(t.Indexes, func(third Index) bool { return t.covers(third, other) }) {
			return other.Name
		}
	}
	return ""
}
