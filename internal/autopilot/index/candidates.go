// SPDX-License-Identifier: Apache-2.0

package index

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// newLexer reads the optimizer's output, in which double quotes enclose only names, and backslashes escape in every
// mode.
func newLexer(text string) *lexer.Lexer { return lexer.New(text, lexer.Mode{ANSIQuotes: true}) }

// terms splits a query. A qualified name, a comparison operator, "order by" and "group by" are one term each.
func terms(query string) (out []string) {
	var last lexer.Token
	l, start := newLexer(query), 0
	for t := l.NextSQL(); t.Kind != lexer.End; last, t = t, l.NextSQL() {
		end := len(query) - len(l.Rest())
		inOperator := t.Is("<", "=", ">") && last.Is("<", "=", ">") && query[end-2] != ' '
		inName := last.Kind == lexer.QuotedName && t.Is(".") || last.Is(".") && t.Kind == lexer.QuotedName
		if inOperator || inName || last.Is("order", "group") {
			out[len(out)-1] = query[start:end]
		} else {
			out, start = append(out, t.Text), end-len(t.Text)
		}
	}
	return out
}

// Access is how a query uses one table. A table with two aliases has two.
type Access struct {
	Table
	equal, joined, ranged, sorted []string
}

// ParseName returns the parts of a quoted name, or nil for other text.
func ParseName(text string) (parts []string) {
	l := newLexer(text)
	for t := l.Next(); t.Kind == lexer.QuotedName; t = l.Next() {
		parts = append(parts, t.Unquoted())
		l.Next() // the dot
	}
	return parts
}

// Accesses reads a query as the optimizer prints it after EXPLAIN, with views merged and names qualified. The result
// is a guess, and may name tables and columns that do not exist. Only a measurement turns it into advice.
func Accesses(rewritten string) (accesses []*Access) {
	const margin = 2
	tokens := slices.Concat(make([]string, margin), terms(rewritten), make([]string, margin))
	aliases := map[string]*Access{}
	for i, text := range tokens {
		if name := ParseName(text); len(name) == 2 {
			a := &Access{Table: Table{name[0], name[1]}}
			if alias := append(ParseName(tokens[i+1]), name[1])[0]; aliases[alias] == nil || aliases[alias].Table != a.Table {
				aliases[alias], accesses = a, append(accesses, a)
			}
		}
	}
	for i, clause := range clauses(tokens) {
		if name := ParseName(tokens[i]); len(name) >= 2 && aliases[name[len(name)-2]] != nil {
			aliases[name[len(name)-2]].add(name[len(name)-1], clause, tokens[i-margin:i+margin+1])
		}
	}
	return accesses
}

// clauses returns the keyword of the clause that each token is in.
func clauses(tokens []string) []string {
	out, open := make([]string, len(tokens)), []string{""}
	for i, text := range tokens {
		switch text {
		case "(":
			open = append(open, open[len(open)-1])
		case ")":
			open = open[:max(1, len(open)-1)]
		case "select", "set", "from", "join", "on", "where", "having", "order by", "group by":
			open[len(open)-1] = text
		}
		out[i] = open[len(open)-1]
	}
	return out
}

// add classifies the column in the middle of five tokens.
func (a *Access) add(column, clause string, around []string) {
	if strings.HasSuffix(clause, " by") {
		a.sorted = append(a.sorted, column)
	}
	if clause != "where" && clause != "on" {
		return
	}
	operator, operand := around[3], around[4]
	if operator == ")" {
		operator, operand = around[1], around[0]
	}
	switch operator {
	case "=", "<=>", "in", "is", ",": // the comma is that of "multiple equal(a, b)"
		if ParseName(operand) != nil {
			a.joined = append(a.joined, column)
		} else {
			a.equal = append(a.equal, column)
		}
	case "<", "<=", ">", ">=", "between", "like":
		a.ranged = append(a.ranged, column)
	}
}

// Candidates returns lists of columns, the shortest first: equality columns, followed by one range or the sort order.
func (a *Access) Candidates() (candidates [][]string) {
	add := func(lists ...[]string) {
		var columns []string
		for _, column := range slices.Concat(lists...) {
			if !slices.Contains(columns, column) && len(columns) < MaxColumns {
				columns = append(columns, column)
			}
		}
		if len(columns) > 0 && !slices.ContainsFunc(candidates, func(c []string) bool { return slices.Equal(c, columns) }) {
			candidates = append(candidates, columns)
		}
	}
	add(a.equal)
	add(a.equal, a.sorted)
	add(a.sorted)
	for _, column := range a.equal {
		add([]string{column})
	}
	for _, column := range a.ranged {
		add(a.equal, []string{column})
	}
	for _, column := range a.joined {
		add([]string{column}, a.equal)
	}
	slices.SortStableFunc(candidates, func(x, y []string) int { return len(x) - len(y) })
	return candidates
}
