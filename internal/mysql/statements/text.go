// SPDX-License-Identifier: Apache-2.0

package statements

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// MaxText is the maximum length of a query's text in bytes.
const MaxText = 512

const (
	placeholder = "?"
	ellipsis    = "..."
)

var (
	// number also matches a name that begins with a digit, which hides more than necessary.
	number    = regexp.MustCompile(`^\.?\d([eE][-+]\d|[\w.])*`)
	valueList = regexp.MustCompile(`\( ?\?( ?, ?\?)+ ?\)`)
	rowList   = regexp.MustCompile(`\(\.\.\.\)( ?, ?\(\.\.\.\))+`)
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
	if literal := number.FindString(sql); literal != "" {
		return placeholder, len(literal)
	}
	if strings.HasPrefix(sql, "/*!") {
		return executableComment(sql)
	}
	switch t := lexer.New(sql, lexer.Mode{NoBackslashEscapes: true}).Next(); {
	case isAmbiguous(t):
		return cutOff(sql)
	case t.Kind == lexer.String:
		return placeholder, len(t.Text)
	case t.Kind == lexer.Comment:
		return " ", len(t.Text)
	default:
		return t.Text, len(t.Text)
	}
}

func cutOff(sql string) (replacement string, length int) { return " " + ellipsis, len(sql) }

// isAmbiguous reports whether a token could end elsewhere in another mode, character set or version.
func isAmbiguous(t lexer.Token) bool {
	switch {
	case t.Partial, t.MayOpenDollarQuote():
		return true
	case t.Kind == lexer.QuotedName, strings.HasPrefix(t.Text, "/*+"):
		return strings.ContainsAny(t.Text, `'"`)
	}
	return t.Kind == lexer.String && strings.Contains(t.Text, `\`+t.Text[:1])
}

// executableComment allows for both readings: depending on its version, mysqld skips the comment or parses its
// literals.
func executableComment(sql string) (replacement string, length int) {
	skipped, _, closed := strings.Cut(sql, "*/")
	if !closed || strings.ContainsAny(skipped, `'"`) {
		return cutOff(sql)
	}
	return " ", len(skipped) + len("*/")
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
