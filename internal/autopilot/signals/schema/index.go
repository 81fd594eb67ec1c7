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
func (x Index) covers(other Index) bool {
	n := len(other.Parts)
	if other.Name == primaryKey || n > len(x.Parts) || !slices.Equal(other.Parts, x.Parts[:n]) ||
		slices.ContainsFunc(other.Parts, func(p Part) bool { return p.Column == "" }) {
		return false
	}
	if n < len(x.Parts) {
		return !other.Unique // a longer index does not enforce its constraint
	}
	if x.Unique != other.Unique {
		return x.Unique
	}
	return x.Name == primaryKey || x.Name < other.Name
}

// coveredBy returns an index that covers x and is not redundant itself, or nothing.
func (t Table) coveredBy(x Index) string {
	for _, other := range t.Indexes {
		if other.covers(x) && !slices.ContainsFunc(t.Indexes, func(third Index) bool { return third.covers(other) }) {
			return other.Name
		}
	}
	return ""
}
