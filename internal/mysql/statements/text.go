// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
)

// MaxText is the maximum length of a query's text in bytes.
const MaxText = 512

const (
	placeholder = "?"
	ellipsis    = "..."
)

var (
	// number also matches a name that begins with a digit, which hides more than necessary.
	number      = regexp.MustCompile(`^\.?\d([eE][-+]\d|[\w.])*`)
	word        = regexp.MustCompile(`^[\w$\x{80}-\x{10FFFF}]+`)
	dollarQuote = regexp.MustCompile(`^\$[\w\x{80}-\x{10FFFF}]*\$`)
	valueList   = regexp.MustCompile(`\( ?\?( ?, ?\?)+ ?\)`)
	rowList     = regexp.MustCompile(`\(\.\.\.\)( ?, ?\(\.\.\.\))+`)
)

// Normalize replaces the literals of a statement with "?" and removes its comments. The result is fit for Query.Text.
// mysqld's STATEMENT_DIGEST_TEXT cannot do this, because it rejects placeholders and truncated statements.
//
// The session's sql_mode and character set are unknown. Double quotes are therefore taken to enclose a literal, and
// the text is cut off where the end of a literal is ambiguous.
func Normalize(sql string) string {
	var out strings.Builder
	for sql != "" {
		replacement, length := nextToken(sql)
		out.WriteString(replacement)
		sql = sql[length:]
	}
	text := strings.Join(strings.Fields(out.String()), " ")
	return Printable(activity.Abbreviate(rowList.ReplaceAllString(valueList.ReplaceAllString(text, "(...)"), "(...)"), MaxText))
}

// nextToken returns what replaces the first token, and the length of that token.
func nextToken(sql string) (replacement string, length int) {
	switch {
	case sql[0] == '\'' || sql[0] == '"':
		return stringLiteral(sql)
	case sql[0] == '`':
		return quotedName(sql)
	case strings.HasPrefix(sql, "/*"):
		return blockComment(sql)
	case isLineComment(sql):
		line, _, _ := strings.Cut(sql, "\n")
		return " ", len(line)
	case dollarQuote.MatchString(sql):
		return cutOff(sql)
	}
	if literal := number.FindString(sql); literal != "" {
		return placeholder, len(literal)
	}
	length = max(1, len(word.FindString(sql)))
	return sql[:length], length
}

func cutOff(sql string) (replacement string, length int) { return " " + ellipsis, len(sql) }

func isLineComment(sql string) bool {
	rest, dashes := strings.CutPrefix(sql, "--")
	return sql[0] == '#' || dashes && (rest == "" || rest[0] <= ' ' || rest[0] == unicode.MaxASCII)
}

func stringLiteral(sql string) (replacement string, length int) {
	quote := sql[0]
	for i := 1; i < len(sql); i++ {
		switch {
		case sql[i] != quote:
		case sql[i-1] == '\\': // with NO_BACKSLASH_ESCAPES the literal ends here
			return cutOff(sql)
		case i+1 < len(sql) && sql[i+1] == quote:
			i++
		default:
			return placeholder, i + 1
		}
	}
	return cutOff(sql)
}

func quotedName(sql string) (replacement string, length int) {
	name, _, closed := strings.Cut(sql[1:], "`")
	if !closed || strings.ContainsAny(name, `'"`) {
		return cutOff(sql)
	}
	return "`" + name + "`", len(name) + len("``")
}

func blockComment(sql string) (replacement string, length int) {
	body, _, closed := strings.Cut(sql[len("/*"):], "*/")
	// mysqld parses version comments and hints, so a literal in one can contain the closing characters.
	parsed := strings.HasPrefix(body, "!") || strings.HasPrefix(body, "+")
	if !closed || parsed && strings.ContainsAny(body, `'"`) {
		return cutOff(sql)
	}
	return " ", len(body) + len("/**/")
}

// Printable returns text as valid UTF-8 of at most MaxText bytes, with U+FFFD for each character that is not printable.
func Printable(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsGraphic(r) {
			return r
		}
		return utf8.RuneError
	}, text)
	if len(text) <= MaxText {
		return text
	}
	return strings.ToValidUTF8(text[:MaxText-len(ellipsis)], "") + ellipsis
}
