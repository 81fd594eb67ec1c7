// SPDX-License-Identifier: Apache-2.0

package innodb

import "strings"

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
)

// parser finds the tokens that select a storage engine or a row format.
type parser struct {
	state state
	// subject is the name of the table or variable.
	subject string
	// last and beforeLast are the preceding tokens, without assignment operators and TEMPORARY.
	last, beforeLast token
	// depth counts open parentheses. Table options are at optionDepth, which is greater in a list of partitions.
	depth, optionDepth int
	// position counts the tokens since the subject.
	position int
}

func (p *parser) isSet() bool { return p.state == atVariable || p.state == inValue }

// next returns the value that replaces the token's, or "".
func (p *parser) next(t token) string {
	if t.kind == end {
		*p = parser{}
		return ""
	}
	if p.state == inRows || t.kind == blank || t.is("=", ":") || p.last.is("CREATE") && t.is("TEMPORARY") {
		return ""
	}
	p.position++
	p.nest(t)
	value := p.advance(t)
	p.beforeLast, p.last = p.last, t
	return value
}

func (p *parser) nest(t token) {
	switch {
	case t.is("("):
		p.depth++
	case t.is(")"):
		p.depth--
		p.optionDepth = min(p.optionDepth, p.depth)
	case p.last.is("(") && (t.is("PARTITION") || t.is("SUBPARTITION") && p.optionDepth > 0):
		p.optionDepth = p.depth
	}
}

func (p *parser) advance(t token) string {
	switch p.state {
	case atStart:
		p.state = stateAfter(t)
	case inRows, inOther:
		if t.is("TABLE") && p.last.is("CREATE", "ALTER") {
			p.state = atTable
		}
	case atTable:
		if !t.is("IF", "NOT", "EXISTS") {
			p.state, p.subject, p.position = inTable, p.subject+t.value(), 0
		}
	case inTable:
		return p.tableOption(t)
	case atVariable, inValue:
		return p.assignment(t)
	}
	return ""
}

func stateAfter(first token) state {
	switch {
	case first.is("INSERT", "REPLACE"):
		return inRows
	case first.is("SET", "PREPARE"): // a prepared statement can set the SQL mode
		return atVariable
	}
	return inOther
}

func (p *parser) tableOption(t token) string {
	switch {
	case p.position == 1:
		if t.is(".") {
			p.state, p.subject = atTable, p.subject+"."
		}
	case t.is("SELECT", "TABLE", "ORDER") && !p.last.is("."):
		p.state = inOther // in a query, engine = 'MyISAM' is a comparison
	case p.depth != p.optionDepth, p.beforeLast.is("CHANGE", "COLUMN"): // a column named engine
	case p.last.is("ENGINE"):
		return engineFor(t)
	case p.last.is("ROW_FORMAT") && t.is("FIXED"):
		return "DYNAMIC" // InnoDB rejects FIXED
	}
	return ""
}

func (p *parser) assignment(t token) string {
	switch {
	case p.state == atVariable:
		if !t.is("SESSION", "LOCAL", "@@SESSION", "@@LOCAL", ".") {
			p.state, p.subject, p.position = inValue, strings.TrimPrefix(t.value(), "@@"), 0
		}
	case p.depth == 0 && t.is(","):
		p.state = atVariable
	case p.position == 1 && oneOf(p.subject, "default_storage_engine", "default_tmp_storage_engine"):
		return engineFor(t)
	}
	return ""
}

// engineFor replaces the engines that store their own rows. As InnoDB, a MERGE, FEDERATED or BLACKHOLE table would
// return other rows than before.
func engineFor(t token) string {
	if oneOf(t.value(), "MyISAM", "MEMORY", "HEAP", "ARCHIVE", "CSV") {
		return "InnoDB"
	}
	return ""
}
