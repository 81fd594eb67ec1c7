// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// LoadableEvent removes ON COMPLETION NOT PRESERVE, which is the default, from a CREATE EVENT statement if its SQL mode
// has HIGH_NOT_PRECEDENCE. MySQL prints the clause, but cannot parse it in that mode.
func LoadableEvent(statement, sqlMode string) string {
	if !strings.Contains(sqlMode, "HIGH_NOT_PRECEDENCE") {
		return statement
	}
	l := lexer.New(statement, lexer.ParseMode(sqlMode))
	for t := l.Next(); t.Kind != lexer.End && !t.Is("DO"); t = l.Next() {
		if rest, found := strings.CutPrefix(l.Rest(), " ON COMPLETION NOT PRESERVE"); found {
			return strings.TrimSuffix(statement, l.Rest()) + rest
		}
	}
	return statement
}

// WithExactComment corrects the COMMENT of a routine or an event with NO_BACKSLASH_ESCAPES, which MySQL prints with
// escapes nevertheless. The header of a routine ends with its indented lines.
func WithExactComment(statement, sqlMode string) string {
	mode := lexer.ParseMode(sqlMode)
	l, depth := lexer.New(statement, mode), 0
	for t := l.Next(); mode.NoBackslashEscapes && t.Kind != lexer.End; t = l.Next() {
		switch {
		case t.Is("("):
			depth++
		case t.Is(")"):
			depth--
		case depth > 0:
		case t.Is("DO", "TRIGGER"), t.Text == "\n" && !strings.HasPrefix(l.Rest(), "    "):
			return statement
		case t.Is("COMMENT"):
			header, comment := strings.TrimSuffix(statement, l.Rest()), l.NextSQL().Text
			return header + " " + strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\r`, "\r").Replace(comment) + l.Rest()
		}
	}
	return statement
}
