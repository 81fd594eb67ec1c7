// SPDX-License-Identifier: Apache-2.0

package history

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

type tokenKind int

const (
	tokenEnd tokenKind = iota
	// tokenWord is a keyword, a number or a name without quotes.
	tokenWord
	tokenQuotedName
	// tokenString has no text, so that a literal cannot be printed.
	tokenString
	tokenSymbol
)

// maxName is the longest identifier in bytes.
const maxName = 64 * utf8.UTFMax

// tokens reads a statement one token at a time.
type tokens struct {
	statement binlog.Query
	rest      string
	// kind and text describe the current token.
	kind tokenKind
	text string
}

func newTokens(statement binlog.Query) *tokens {
	t := &tokens{statement: statement, rest: statement.Text}
	t.next()
	return t
}

func (t *tokens) next() {
	t.skipSpace()
	if t.rest == "" {
		t.kind, t.text = tokenEnd, ""
		return
	}
	switch first := t.rest[0]; {
	case first == '`' || first == '"' && t.statement.ANSIQuotes:
		quote := string(first)
		t.kind, t.text = tokenQuotedName, strings.ReplaceAll(t.takeQuoted(0), quote+quote, quote)
	case first == '\'' || first == '"':
		t.takeQuoted(t.escape())
		t.kind, t.text = tokenString, ""
	case isWordByte(first):
		end := 1
		for end < len(t.rest) && isWordByte(t.rest[end]) {
			end++
		}
		t.kind, t.text, t.rest = tokenWord, t.rest[:end], t.rest[end:]
	default:
		t.kind, t.text, t.rest = tokenSymbol, t.rest[:1], t.rest[1:]
	}
}

func (t *tokens) escape() byte {
	if t.statement.NoBackslashEscapes {
		return 0
	}
	return '\\'
}

func isWordByte(b byte) bool {
	return b >= utf8.RuneSelf || b == '_' || b == '$' || '0' <= b && b <= '9' || 'a' <= b|' ' && b|' ' <= 'z'
}

// takeQuoted consumes a quoted text and returns what is between the quotes. escape is zero if there is none.
func (t *tokens) takeQuoted(escape byte) string {
	text, quote := t.rest, t.rest[0]
	for i := 1; i < len(text); i++ {
		switch {
		case escape != 0 && text[i] == escape, text[i] == quote && i+1 < len(text) && text[i+1] == quote:
			i++
		case text[i] == quote:
			t.rest = text[i+1:]
			return text[1:i]
		}
	}
	t.rest = ""
	return ""
}

// skipSpace skips white space and comments. The content of a version comment is part of the statement: the server
// turns those that it has not executed into plain comments.
func (t *tokens) skipSpace() {
	for {
		t.rest = strings.TrimLeft(t.rest, " \t\n\r\v\f")
		switch {
		case strings.HasPrefix(t.rest, "/*!"):
			t.rest = strings.TrimLeft(t.rest[len("/*!"):], "0123456789")
		case strings.HasPrefix(t.rest, "*/"):
			t.rest = t.rest[len("*/"):]
		case strings.HasPrefix(t.rest, "/*"):
			_, t.rest, _ = strings.Cut(t.rest[len("/*"):], "*/")
		case strings.HasPrefix(t.rest, "#"), strings.HasPrefix(t.rest, "--") && len(t.rest) > 2 && t.rest[2] <= ' ':
			_, t.rest, _ = strings.Cut(t.rest, "\n")
		default:
			return
		}
	}
}

// take consumes the current token if it is one of the keywords or symbols, and returns that one or "".
func (t *tokens) take(words ...string) string {
	i := slices.IndexFunc(words, func(word string) bool { return strings.EqualFold(word, t.text) })
	if i < 0 || t.kind == tokenQuotedName {
		return ""
	}
	t.next()
	return words[i]
}

func (t *tokens) skipAll(words ...string) {
	for t.take(words...) != "" {
		continue
	}
}

// find consumes everything up to and including the first of the keywords, and returns that one or "".
func (t *tokens) find(words ...string) string {
	for t.kind != tokenEnd {
		if word := t.take(words...); word != "" {
			return word
		}
		if t.take(".") != "" && t.kind == tokenEnd {
			break
		}
		t.next() // after a dot, a keyword is a name
	}
	return ""
}

// name consumes an identifier. It returns a copy, which does not keep the statement in memory.
func (t *tokens) name() string {
	if t.kind != tokenWord && t.kind != tokenQuotedName {
		return ""
	}
	name := t.text[:min(len(t.text), maxName)]
	t.next()
	if utf8.ValidString(name) {
		return strings.Clone(name)
	}
	// The client used another character set, of which latin1 is the most common.
	runes := make([]rune, len(name))
	for i := range len(name) {
		runes[i] = rune(name[i])
	}
	return string(runes)
}

// object consumes a name that may be qualified. It returns one object or none.
func (t *tokens) object() []listing.Object {
	o := listing.Object{Database: t.statement.Database, Name: t.name()}
	if o.Name != "" && t.take(".") != "" {
		o = listing.Object{Database: o.Name, Name: t.name()}
	}
	if o.Name == "" {
		return nil
	}
	return []listing.Object{o}
}

// objects consumes names that are separated by commas or TO.
func (t *tokens) objects() []listing.Object {
	list := t.object()
	for t.take(",", "TO") != "" {
		list = append(list, t.object()...)
	}
	return list
}
