// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// statement follows the tokens of one statement.
type statement interface {
	// next returns what follows the further tokens, or nil after a command that needs no delimiter.
	next(t lexer.Token) statement
}

// begin returns what follows a statement after its first token.
func (r *Reader) begin(first lexer.Token) statement {
	switch {
	case first.Is("INSERT", "REPLACE"):
		return &insert{catalog: &r.catalog}
	case first.Is("SET"):
		return &set{variables: &r.variables}
	case first.Is("CREATE", "ALTER"):
		return &definition{catalog: &r.catalog, alters: first.Is("ALTER")}
	case first.Is("USE"):
		return &command{func(name string) { r.catalog.database = strings.Clone(name) }}
	case first.Is("CHARSET"), first.Text == `\C`:
		return &command{func(name string) { r.variables.assign(clientCharset, strings.ToLower(name)) }}
	}
	return other{}
}

// other is a statement that does not affect the check.
type other struct{}

func (o other) next(lexer.Token) statement { return o }

// program is the definition of a stored program.
type program struct{}

func (p program) next(lexer.Token) statement { return p }

// command is a command of the client with one argument.
type command struct{ run func(argument string) }

func (c *command) next(t lexer.Token) statement {
	c.run(t.Unquoted())
	return nil
}

// definition is CREATE or ALTER before the kind of its object.
type definition struct {
	catalog *catalog
	alters  bool
}

func (d *definition) next(t lexer.Token) statement {
	switch {
	case t.Is("PROCEDURE", "FUNCTION", "TRIGGER", "EVENT"):
		return program{}
	case !t.Is("TABLE"):
		return d
	case d.alters:
		return &alterTable{catalog: d.catalog}
	}
	return &createTable{catalog: d.catalog}
}

// nesting returns by how much a token changes the number of open parentheses.
func nesting(t lexer.Token) int {
	switch {
	case t.Kind != lexer.Symbol:
	case t.Text == "(":
		return 1
	case t.Text == ")":
		return -1
	}
	return 0
}

func isComma(t lexer.Token) bool { return t.Kind == lexer.Symbol && t.Text == "," }

// nameOf returns a name of bounded length that does not keep the token's line in memory.
func nameOf(t lexer.Token) string {
	const maxBytes = 256
	name := t.Unquoted()
	return strings.Clone(name[:min(len(name), maxBytes)])
}
