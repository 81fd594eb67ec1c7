// SPDX-License-Identifier: Apache-2.0

package innodb

import (
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// state is the parser's position in a statement.
type state int

const (
	atStart    state = iota
	inRows           // INSERT or REPLACE
	inOther          // any other statement, which can be a routine that creates a table
	atTable          // before the name of a created or altered table
	inTable          // after that name
	atVariable       // before the name of a variable in SET
	inValue          // after that name
	atCharset        // before the argument of the client's charset command
)

// parser finds the tokens that select a storage engine or a row format.
type parser struct {
	state state
	// subject is the name of the table or variable.
	subject string
	// last and beforeLast are the preceding tokens, without assignment operators and TEMPORARY.
	last, beforeLast lexer.Token
	// depth counts open parentheses. Table options are at optionDepth, which is greater in a list of partitions.
	depth, optionDepth int
	// position counts the tokens since the subject.
	position int
	// dots counts the dots in the name of the table.
	dots int
}

func (p *parser) isSet() bool { return p.state == atVariable || p.state == inValue }

// next returns the value that replaces the token's, or "".
func (p *parser) next(t lexer.Token) string {
	if p.state == inRows || t.Is("=", ":") || p.last.Is("CREATE") && t.Is("TEMPORARY") {
		return ""
	}
	p.position++
	p.nest(t)
	value := p.advance(t)
	p.beforeLast, p.last = p.last, t
	return value
}

func (p *parser) nest(t lexer.Token) {
	switch {
	case t.Is("("):
		p.depth++
	case t.Is(")"):
		p.depth--
		p.optionDepth = min(p.optionDepth, p.depth)
	case p.last.Is("(") && (t.Is("PARTITION") || t.Is("SUBPARTITION") && p.optionDepth > 0):
		p.optionDepth = p.depth
	}
}

func (p *parser) advance(t lexer.Token) string {
	switch p.state {
	case atStart:
		p.state = stateAfter(t)
	case inRows, inOther, atCharset:
		if t.Is("TABLE") && p.last.Is("CREATE", "ALTER") {
			p.state, p.subject, p.dots = atTable, "", 0
		}
	case atTable:
		if !t.Is("IF", "NOT", "EXISTS") {
			p.state, p.subject, p.position = inTable, p.subject+t.Unquoted(), 0
		}
	case inTable:
		return p.tableOption(t)
	case atVariable, inValue:
		return p.assignment(t)
	}
	return ""
}

func stateAfter(first lexer.Token) state {
	switch {
	case first.Is("INSERT", "REPLACE"):
		return inRows
	case first.Is("SET", "PREPARE"): // a prepared statement can set the SQL mode
		return atVariable
	case first.Is("CHARSET"):
		return atCharset
	}
	return inOther
}

func (p *parser) tableOption(t lexer.Token) string {
	switch {
	case p.position == 1:
		if t.Is(".") {
			p.state, p.subject, p.dots = atTable, p.subject+".", p.dots+1
		}
	case t.Is("SELECT", "TABLE", "ORDER") && !p.last.Is("."):
		p.state = inOther // in a query, engine = 'MyISAM' is a comparison
	case p.depth != p.optionDepth, p.beforeLast.Is("CHANGE", "COLUMN"): // a column named engine
	case p.last.Is("ENGINE"):
		return EngineFor(t)
	case p.last.Is("ROW_FORMAT") && t.Is("FIXED"):
		return "DYNAMIC" // InnoDB rejects FIXED
	}
	return ""
}

func (p *parser) assignment(t lexer.Token) string {
	switch {
	case p.state == atVariable:
		p.variable(t)
	case p.depth == 0 && t.Is(","):
		p.state = atVariable
	case p.position == 1 && oneOf(p.subject, "default_storage_engine", "default_tmp_storage_engine"):
		return EngineFor(t)
	}
	return ""
}

func (p *parser) variable(t lexer.Token) {
	switch {
	case t.Is("@"):
	case p.last.Is("@") && !p.beforeLast.Is("@"):
		p.state, p.subject = inValue, "@"+t.Unquoted()
	case !t.Is("SESSION", "LOCAL", "."):
		p.state, p.subject, p.position = inValue, t.Unquoted(), 0
	}
}

// EngineFor returns InnoDB for the other engines that store their own rows, and otherwise "". As InnoDB, a MERGE,
// FEDERATED or BLACKHOLE table would return other rows than before.
func EngineFor(t lexer.Token) string {
	if oneOf(t.Unquoted(), "MyISAM", "MEMORY", "HEAP", "ARCHIVE", "CSV") {
		return "InnoDB"
	}
	return ""
}
