// SPDX-License-Identifier: Apache-2.0

package history

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/backup/history/listing"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// maxName is the longest identifier in bytes.
const maxName = 64 * utf8.UTFMax

// tokens reads a statement one token at a time.
type tokens struct {
	statement binlog.Query
	lexer     *lexer.Lexer
	current   lexer.Token
}

func newTokens(statement binlog.Query) *tokens {
	t := &tokens{statement: statement, lexer: lexer.New(statement.Text, statement.Mode)}
	t.next()
	return t
}

// next also enters executable comments. The server logs those that it has not executed as plain comments.
func (t *tokens) next() { t.current = t.lexer.NextSQL() }

// take consumes the current token if it is one of the keywords or symbols, and returns that one or "".
func (t *tokens) take(words ...string) string {
	i := slices.IndexFunc(words, func(word string) bool { return t.current.Is(word) })
	if i < 0 {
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
	for t.current.Kind != lexer.End {
		if word := t.take(words...); word != "" {
			return word
		}
		if t.take(".") != "" && t.current.Kind == lexer.End {
			break
		}
		t.next() // after a dot, a keyword is a name
	}
	return ""
}

// name consumes an identifier, and never a literal. It returns a copy, which does not keep the statement in memory.
func (t *tokens) name() string {
	if t.current.Partial || t.current.Kind != lexer.Word && t.current.Kind != lexer.QuotedName {
		return ""
	}
	name := t.current.Unquoted()
	name = name[:min(len(name), maxName)]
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
