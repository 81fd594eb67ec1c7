// SPDX-License-Identifier: Apache-2.0

package convert

import (
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// convertWords quotes the names that have become reserved, and replaces the words that MySQL 8.0 has removed.
func (u upgrade) convertWords(l tokens) {
	reserved := version.ReservedWords(u.from, u.to)
	for i, t := range l {
		switch {
		case t.blanks == "" && l.at(i-1).Is(".", "@"):
		case t.Is(reserved...) && !isKeywordIn57(l, i), t.MayOpenDollarQuote() && u.crosses(8, 1, 0):
			l[i].output = identifier.Quote(t.Text)
		case !u.crosses(8, 0, 0):
		case t.Is("SQL_CACHE") && l.at(i-1).Is("SELECT", "DISTINCT"):
			l.part(i, i+1).remove()
		case t.Is(`\`):
			l.part(i, i+2).replace(" NULL") // outside quotes, only \N has a backslash
		}
	}
}

// isKeywordIn57 covers the words that MySQL 5.7 accepts both as a keyword and as a name.
func isKeywordIn57(l tokens, i int) bool {
	switch before := l.at(i - 1); {
	case l[i].Is(wordFunction):
		return isFunctionKeyword(l, i)
	case l[i].Is("ROW"):
		constructs := l.at(i+1).Is("(") && l.inside(i+1).has(",")
		names := before.Is(wordTable, "EXISTS", "VIEW", "PROCEDURE", wordFunction, "CALL", "INTO", "REFERENCES", wordKey, wordIndex, "UNIQUE") ||
			before.Is("ON") && l.at(i-3).Is(wordIndex)
		return before.Is("EACH") || constructs && !names
	default:
		return l[i].Is("CUBE") && before.Is("WITH")
	}
}

func isFunctionKeyword(l tokens, i int) bool {
	const definerLength = 5 // DEFINER = user @ host
	before := l.at(i - 1)
	return i == 1 && !before.Is("TRUNCATE") || l.at(i-definerLength).Is("DEFINER") && l.at(i-2).Is("@") ||
		before.Is(wordCreate, "SHOW") || before.Is("ON") && l.at(i-2).Is("EXECUTE", "ROUTINE")
}
