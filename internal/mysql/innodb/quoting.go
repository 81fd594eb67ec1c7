// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

var ansiMode = regexp.MustCompile(`\bANSI`)

// quoting finds where the session may read a script differently than the default mode does. The session's actual mode
// is unknown, because the script is converted before it runs.
type quoting struct {
	// possible has the modes that the session may have. They stay set, because a script can restore one from a variable.
	possible lexer.Mode
	// ambiguous is true once strings cannot be told from SQL. Converting any further could change data.
	ambiguous bool
}

func (q *quoting) observeToken(t lexer.Token) {
	dependsOnMode := t.EscapedQuote != 0 && q.possible.NoBackslashEscapes || t.EscapedQuote == '"' && q.possible.ANSIQuotes
	q.ambiguous = q.ambiguous || dependsOnMode || t.MayOpenDollarQuote() || t.Kind == lexer.BadCommand
}

func (q *quoting) observeMode(mode string) {
	mode = strings.ToUpper(mode)
	isBitmask := mode != "" && mode[0] >= '1' && mode[0] <= '9'
	q.possible.NoBackslashEscapes = q.possible.NoBackslashEscapes || isBitmask || strings.Contains(mode, "NO_BACKSLASH_ESCAPES")
	q.possible.ANSIQuotes = q.possible.ANSIQuotes || isBitmask || ansiMode.MatchString(mode)
}

// observeSetting examines a token of a SET statement. A mode can reach sql_mode through any other variable.
func (q *quoting) observeSetting(variable, value string) {
	if !oneOf(variable, "sql_mode") {
		value = strings.TrimLeft(value, "0123456789")
	}
	q.observeMode(value)
	q.observeCharacterSet(value)
}

// observeCharacterSet checks for the character sets in which a character can end with the byte of a backslash.
func (q *quoting) observeCharacterSet(name string) {
	q.ambiguous = q.ambiguous || oneOf(name, "big5", "cp932", "gb18030", "gbk", "sjis")
}

func oneOf(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(text, word) })
}
