// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// columnText is the definition of a column in SHOW CREATE TABLE, split so that its literals can be replaced.
type columnText struct {
	tokens []string
	// labels and defaultAt are indexes of tokens. defaultAt is 0 unless the default is a string.
	labels    []int
	defaultAt int
	// expression is that of a generated column, in parentheses.
	expression []string
}

func (c *columnText) String() string { return strings.Join(c.tokens, "") }

// splitTokens keeps a hexadecimal string in one piece.
func splitTokens(text string, mode lexer.Mode) (tokens []string) {
	l := lexer.New(text, mode)
	for t := l.Next(); t.Kind != lexer.End; t = l.Next() {
		if t.Is("x") && strings.HasPrefix(l.Rest(), "'") {
			t.Text += l.Next().Text
		}
		tokens = append(tokens, t.Text)
	}
	return tokens
}

// closing returns the index of the parenthesis that closes the one at an index.
func closing(tokens []string, at int) int {
	for depth := 0; at < len(tokens); at++ {
		switch tokens[at] {
		case "(":
			depth++
		case ")":
			if depth--; depth == 0 {
				return at
			}
		}
	}
	return len(tokens) - 1
}

func parseColumn(element string) *columnText {
	c := &columnText{tokens: splitTokens(element, lexer.Mode{})}
	for i := 2; i < len(c.tokens); i++ {
		switch token := c.tokens[i]; {
		case token == "(":
			i = c.readParenthesis(i)
		case c.tokens[i-2] == "DEFAULT" && (token[0] == '\'' || strings.HasPrefix(token, "0x")):
			c.defaultAt = i
		}
	}
	return c
}

func (c *columnText) readParenthesis(start int) (end int) {
	end = closing(c.tokens, start)
	if c.tokens[start-2] == "AS" {
		c.expression = c.tokens[start : end+1]
	} else if kindOf(c.tokens[start-1]) == kindChoice {
		for i := start + 1; i < end; i += 2 {
			c.labels = append(c.labels, i)
		}
	}
	return end
}

func isASCII[T ~string | ~[]byte](text T) bool {
	var all byte
	for i := range len(text) {
		all |= text[i]
	}
	return all < utf8.RuneSelf
}

func isUTF8MB3(text string) bool {
	return utf8.ValidString(text) && !strings.ContainsFunc(text, func(r rune) bool { return utf8.RuneLen(r) == utf8.UTFMax })
}

// mayDiffer reports whether a label or a default, which MySQL prints in utf8mb3, may stand for another value.
func (c column) mayDiffer(literal string) bool {
	switch {
	case c.dataType == "float":
		return literal != "'0'"
	case c.kind != kindBytes && c.kind != kindChoice:
		return false
	case literal[0] != '\'', !isUTF8MB3(literal):
		return true
	case slices.Contains([]string{"binary", "ascii", "latin1", "utf8", "utf8mb3", "ucs2"}, c.charset):
		return false
	}
	// These character sets have several codes for some characters.
	ambiguous := slices.Contains([]string{"cp932", "eucjpms", "big5"}, c.charset)
	return strings.Contains(literal, "?") || ambiguous && !isASCII(literal)
}

// exactLiteral returns the printed literal if that is exact, and otherwise the same replacement on every version.
func (c column) exactLiteral(printed, value string) string {
	if c.kind == kindFloat {
		shown, _ := strconv.ParseFloat(strings.Trim(printed, "'"), 32)
		if exact, _ := strconv.ParseFloat(value, 32); exact != shown {
			return "'" + value + "'"
		}
		return printed
	}
	if printed[0] == '\'' && isUTF8MB3(value) && unescape(printed) == value {
		return printed
	}
	return fmt.Sprintf("x'%x'", value)
}

// unescape returns the value of a label or a default.
func unescape(literal string) string {
	return strings.NewReplacer(`''`, `'`, `\\`, `\`, `\0`, "\x00", `\n`, "\n", `\r`, "\r").Replace(literal[1 : len(literal)-1])
}

// withIntroducedStrings takes a statement that was converted to utf8mb4 and its original. It restores the strings that
// name their own character set, such as _binary'…', whose bytes must not be converted.
func withIntroducedStrings(converted, original string, mode lexer.Mode) string {
	tokens, originals := splitTokens(converted, mode), splitTokens(original, mode)
	if len(tokens) != len(originals) {
		return converted // a multibyte character contains a byte that looks like punctuation
	}
	previous := " "
	for i, token := range tokens {
		if (previous[0] == '_' || strings.EqualFold(previous, "N")) && lexer.New(token, mode).Next().Kind == lexer.String {
			tokens[i] = originals[i]
		}
		if token[0] > ' ' {
			previous = token
		}
	}
	return strings.Join(tokens, "")
}
