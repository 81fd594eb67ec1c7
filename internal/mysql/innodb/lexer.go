// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"slices"
	"strings"
	"unicode/utf8"
)

type kind int

const (
	blank    kind = iota // white space, a comment, or a command of the client
	plain                // a word, a number or a symbol
	quoted               // a complete string or name in quotes
	fragment             // a part of a string that spans lines or chunks
	end                  // the end of a statement, also inside a routine
)

type token struct {
	kind kind
	text string
}

// is reports whether the token is one of the given keywords or symbols.
func (t token) is(words ...string) bool { return t.kind == plain && oneOf(t.text, words...) }

// value returns the text without its quotes.
func (t token) value() string {
	if t.kind == quoted {
		return t.text[1 : len(t.text)-1]
	}
	return t.text
}

func oneOf(text string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(text, word) })
}

// lexer splits a script as the mysql client does. The content of a version comment counts as SQL.
type lexer struct {
	delimiter string
	// quote and commentEnd close the string or comment that the last token left open.
	quote      byte
	commentEnd string

	inStatement, inVersionComment bool
	// noEscapes and ansiQuotes are true once the session may have these SQL modes. They stay true, because a script
	// can restore a mode from a variable.
	noEscapes, ansiQuotes bool
	// ambiguous is true once strings cannot be told from SQL. Converting any further could change data.
	ambiguous bool
}

func (l *lexer) observeMode(mode string) {
	mode = strings.ToUpper(mode)
	isBitmask := mode != "" && mode[0] >= '1' && mode[0] <= '9'
	l.noEscapes = l.noEscapes || isBitmask || strings.Contains(mode, "NO_BACKSLASH_ESCAPES")
	l.ansiQuotes = l.ansiQuotes || isBitmask || strings.Contains(mode, "ANSI")
}

// observeSetting examines a token of a SET statement. A mode can reach sql_mode through any other variable.
func (l *lexer) observeSetting(variable string, t token) {
	if t.kind == blank {
		return
	}
	value := t.value()
	if !oneOf(variable, "sql_mode") {
		value = strings.TrimLeft(value, digits)
	}
	l.observeMode(value)
	l.observeCharacterSet(value)
}

// observeCharacterSet checks for the character sets in which a character can end with the byte of a backslash.
func (l *lexer) observeCharacterSet(name string) {
	l.ambiguous = l.ambiguous || oneOf(name, "big5", "cp932", "gb18030", "gbk", "sjis")
}

const (
	digits        = "0123456789"
	byteOrderMark = "\uFEFF"
)

// next returns the first token of text, which is one line or a part of one.
func (l *lexer) next(text string) token {
	switch {
	case l.quote != 0:
		return token{fragment, text[:l.stringLength(text, 0)]}
	case l.commentEnd != "":
		return token{blank, text[:l.commentLength(text)]}
	case text[0] <= ' ':
		return token{blank, text[:1]}
	case l.atDelimiter(text):
		l.inStatement = false
		return token{end, l.delimiter}
	}
	if n := max(l.commentMark(text), l.clientCommand(text)); n > 0 {
		return token{blank, text[:n]}
	}
	l.inStatement = true
	return l.sql(text)
}

func (l *lexer) atDelimiter(text string) bool {
	return text[0] == l.delimiter[0] && strings.HasPrefix(text, l.delimiter)
}

func (l *lexer) sql(text string) token {
	switch text[0] {
	case ';':
		return token{end, ";"}
	case '\'', '"', '`':
		l.quote = text[0]
		if text = text[:l.stringLength(text, 1)]; l.quote != 0 {
			return token{fragment, text}
		}
		return token{quoted, text}
	case '\\':
		return l.shortCommand(text)
	}
	word := text[:max(1, l.wordLength(text))]
	if word[0] == '$' && strings.Contains(word[1:], "$") {
		l.ambiguous = true // a quote or a name, depending on the version of MySQL
	}
	return token{plain, word}
}

func (l *lexer) shortCommand(text string) token {
	command := text[:min(2, len(text))]
	switch command {
	case `\g`, `\G`:
		l.inStatement = false
		return token{end, command}
	case `\C`:
		l.observeCharacterSet(argument(text[len(command):]))
	case `\d`:
		l.ambiguous = true
	}
	return token{plain, command}
}

func (l *lexer) wordLength(text string) int {
	n := 0
	for n < len(text) && isWordByte(text[n]) && !l.atDelimiter(text[n:]) {
		n++
	}
	return n
}

func isWordByte(b byte) bool {
	return b >= '0' && b <= '9' || b >= 'a' && b <= 'z' || b >= '@' && b <= 'Z' || b == '_' || b == '$' || b >= utf8.RuneSelf
}

// stringLength returns how much of text belongs to the open string, whose content continues at from.
func (l *lexer) stringLength(text string, from int) int {
	for i := from; i < len(text); i++ {
		switch {
		case text[i] == '\\' && l.quote != '`':
			if i+1 == len(text) {
				return max(1, i) // the escaped byte is in the next chunk
			}
			i++
			l.observeEscape(text[i])
		case text[i] != l.quote:
		case i+1 < len(text) && text[i+1] == l.quote:
			i++
		default:
			l.quote = 0
			return i + 1
		}
	}
	return len(text)
}

func (l *lexer) observeEscape(escaped byte) {
	if escaped == l.quote && (l.noEscapes || l.ansiQuotes && l.quote == '"') {
		l.ambiguous = true
	}
}

func (l *lexer) commentLength(text string) int {
	_, rest, closed := strings.Cut(text, l.commentEnd)
	if !closed {
		return max(1, len(text)-1) // the last byte can be half of the comment's end
	}
	l.commentEnd = ""
	return len(text) - len(rest)
}

// commentMark returns the length of a mark that opens a comment or closes a version comment, or 0.
func (l *lexer) commentMark(text string) int {
	switch {
	case strings.HasPrefix(text, "/*!"), strings.HasPrefix(text, "/*+"):
		l.inVersionComment = true
		return len(text) - len(strings.TrimLeft(text[len("/*!"):], digits))
	case strings.HasPrefix(text, "/*"):
		l.commentEnd = "*/"
		return len("/*")
	case l.inVersionComment && strings.HasPrefix(text, "*/"):
		l.inVersionComment = false
		return len("*/")
	case text[0] == '#', strings.HasPrefix(text, "--") && (!l.inStatement || len(text) == 2 || text[2] <= ' '):
		l.commentEnd = "\n"
		return 1
	}
	return 0
}

// clientCommand returns the length of what the client does not send to the server between statements, or 0.
func (l *lexer) clientCommand(text string) int {
	if l.inStatement {
		return 0
	}
	if strings.HasPrefix(text, byteOrderMark) {
		return len(byteOrderMark)
	}
	switch n := l.wordLength(text); {
	case oneOf(text[:n], "DELIMITER") && argument(text[n:]) != "":
		l.delimiter = argument(text[n:])
		return len(text)
	case oneOf(text[:n], "CHARSET"):
		rest, _, _ := strings.Cut(text[n:], l.delimiter)
		l.observeCharacterSet(argument(rest))
		return n + len(rest)
	}
	return 0
}

func argument(text string) string {
	if fields := strings.Fields(text); len(fields) > 0 {
		return strings.Trim(fields[0], "'\"`")
	}
	return ""
}
