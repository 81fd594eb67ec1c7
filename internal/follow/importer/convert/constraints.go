// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// convertDefinition removes the clauses of a column, key or constraint that the source has parsed and ignored. The
// cluster would enforce them, and refuse or delete rows that the source has.
func (t *table) convertDefinition(l tokens) {
	if i := l.find("CHECK"); i < len(l) && t.crosses(8, 0, 16) {
		l.part(min(i, l.find(wordConstraint)), l.after(i+1)).remove()
	}
	switch foreign := l.has("FOREIGN"); {
	case foreign && t.otherEngine && t.definitions != nil:
		t.reduceToKey(l)
	case !foreign && (t.crosses(9, 0, 0) || t.otherEngine):
		references(l).remove()
	}
	if isKey(l) {
		t.convertKey(l)
	}
}

func isKey(l tokens) bool {
	return l.at(0).Is(wordConstraint, "PRIMARY", "UNIQUE", wordKey, wordIndex, "FULLTEXT", "SPATIAL")
}

func keyParts(l tokens) tokens { return l.inside(l.find("(")) }

// convertKey removes the directions, which MySQL 5.7 ignores.
func (t *table) convertKey(l tokens) {
	if t.crosses(8, 0, 0) {
		keyParts(l).each(func(part tokens) { part.from(part.find("ASC", "DESC")).remove() })
	}
}

// references returns the REFERENCES clause of a definition, which may be empty.
func references(l tokens) tokens {
	l = l.from(l.find("REFERENCES"))
	end := l.afterName(1)
	if l.at(end).Is("(") {
		end = l.after(end)
	}
	rest := l.from(end).without(strings.Fields("MATCH FULL PARTIAL SIMPLE ON DELETE UPDATE RESTRICT CASCADE SET NULL DEFAULT NO ACTION")...)
	return l.part(0, len(l)-len(rest))
}

// reduceToKey does what the other engines do with a foreign key: they create its index, unless another one serves.
func (t *table) reduceToKey(l tokens) {
	if t.hasKeyFor(keyParts(l)) {
		l.remove()
		return
	}
	head := l.part(0, l.find("("))
	name := ""
	for _, word := range head {
		if !word.Is(wordConstraint, "FOREIGN", wordKey) {
			name = cmp.Or(name, word.output)
		}
	}
	head.replace("KEY " + name)
	references(l).remove()
}

func (t *table) hasKeyFor(columns tokens) (found bool) {
	for l := t.definitions; len(l) > 0 && !found; l = l.from(l.find(",") + 1) {
		other := l.part(0, l.find(","))
		parts := other.part(0, 1) // of a column that is a key itself
		if isKey(other) {
			parts = keyParts(other)
		}
		next := parts.at(len(columns))
		found = other.has("UNIQUE", wordKey, wordIndex) && !other.has("FOREIGN", "FULLTEXT") && (next.Kind == lexer.End || next.Is(",")) &&
			slices.EqualFunc(columns, parts.part(0, len(columns)), func(a, b token) bool { return strings.EqualFold(a.Unquoted(), b.Unquoted()) })
	}
	return found
}
