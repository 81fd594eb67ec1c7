// SPDX-License-Identifier: Apache-2.0

package lexer

import (
	"regexp"
	"strings"
	"unicode"
)

// Mode has the SQL modes that decide where a quoted text ends.
type Mode struct{ ANSIQuotes, NoBackslashEscapes bool }

// ParseMode reads a value of sql_mode as the server reports it, with combination modes such as ANSI expanded.
func ParseMode(sqlMode string) Mode {
	return Mode{strings.Contains(sqlMode, "ANSI_QUOTES"), strings.Contains(sqlMode, "NO_BACKSLASH_ESCAPES")}
}

// Lexer reads a text as the server does.
type Lexer struct {
	mode Mode
	rest string
	// open is the kind of the unfinished token, or End. closer is the text that finishes it.
	open         Kind
	closer       string
	inExecutable bool
	// A Script sets these: no word extends into the delimiter, and the last reserved bytes only serve to look ahead.
	delimiter string
	reserved  int
}

// New returns a Lexer for a text. The tokens share its memory.
func New(text string, mode Mode) *Lexer { return &Lexer{mode: mode, rest: text} }

// NextSQL returns the next token that is not blank.
func (l *Lexer) NextSQL() Token {
	for {
		if t := l.Next(); !t.IsBlank() {
			return t
		}
	}
}

// Next returns the next token.
func (l *Lexer) Next() Token {
	if l.rest == "" {
		return Token{}
	}
	switch first := l.rest[0]; {
	case first == ',': // half of the tokens of a dump
		return l.take(Symbol, 1)
	case isWordByte(first):
		return l.word()
	case first <= ' ':
		return l.take(Space, 1)
	case first == '`', first == '"' && l.mode.ANSIQuotes:
		return l.quoted(QuotedName, l.rest[:1], 1)
	case first == '\'', first == '"':
		return l.quoted(String, l.rest[:1], 1)
	}
	return l.commentOrSymbol()
}

// Rest returns the text that follows the last token.
func (l *Lexer) Rest() string { return l.rest }

func (l *Lexer) at(text string) bool { return strings.HasPrefix(l.rest, text) }

func (l *Lexer) take(kind Kind, length int) Token {
	t := Token{Kind: kind, Text: l.rest[:length], Partial: l.open != End}
	l.rest, l.open = l.rest[length:], End
	return t
}

func (l *Lexer) takeUnfinished(kind Kind, length int, closer string) Token {
	t := l.take(kind, length)
	t.Partial, l.open, l.closer = true, kind, closer
	return t
}

var executableStart = regexp.MustCompile(`^/\*!(?:\d{6}\s|\d{5})?`)

func (l *Lexer) commentOrSymbol() Token {
	switch {
	case l.at("/*!"):
		l.inExecutable = true
		return l.take(Mark, len(executableStart.FindString(l.rest[:min(len(l.rest), len("/*!100000 "))])))
	case l.inExecutable && l.at("*/"):
		l.inExecutable = false
		return l.take(Mark, len("*/"))
	case l.at("/*"):
		return l.through(Comment, "*/", len("/*"))
	case l.at("#"), l.at("--") && (len(l.rest) == 2 || l.rest[2] <= ' ' || l.rest[2] == unicode.MaxASCII):
		return l.through(Comment, "\n", 0)
	}
	return l.take(Symbol, 1)
}

// through takes a token that ends with the first closer after an offset.
func (l *Lexer) through(kind Kind, closer string, from int) Token {
	if i := strings.Index(l.rest[from:], closer); i >= 0 {
		return l.take(kind, from+i+len(closer))
	}
	if closer == "\n" && l.reserved == 0 { // the last line needs no line break
		return l.take(kind, len(l.rest))
	}
	return l.takeUnfinished(kind, len(l.rest)-l.reserved, closer)
}

// quoted takes a string or name whose content continues at an offset.
func (l *Lexer) quoted(kind Kind, closer string, i int) (t Token) {
	text, quote, escapes := l.rest, closer[0], kind == String && !l.mode.NoBackslashEscapes
	var escaped byte
	for end := len(text) - l.reserved; i < end; i++ {
		switch c := text[i]; {
		case c == '\\' && escapes:
			if i++; strings.HasPrefix(text[i:], closer) {
				escaped = quote
			}
		case c != quote:
		case i+1 < len(text) && text[i+1] == quote:
			i++
		default:
			t = l.take(kind, i+1)
			t.EscapedQuote = escaped
			return t
		}
	}
	t = l.takeUnfinished(kind, min(i, len(text)), closer)
	t.EscapedQuote = escaped
	return t
}

func (l *Lexer) word() Token {
	n := 1
	for ; n < len(l.rest) && isWordByte(l.rest[n]) && !l.hasDelimiterAt(n); n++ {
		if n == len(l.rest)-l.reserved {
			return l.takeUnfinished(Word, n, "")
		}
	}
	return l.take(Word, n)
}

func (l *Lexer) hasDelimiterAt(i int) bool {
	return l.delimiter != "" && l.rest[i] == l.delimiter[0] && strings.HasPrefix(l.rest[i:], l.delimiter)
}

func isWordByte(b byte) bool {
	return '0' <= b && b <= '9' || 'a' <= b && b <= 'z' || 'A' <= b && b <= 'Z' || b == '_' || b == '$' || b > unicode.MaxASCII
}
