// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// MySQL stores the expressions of a table with backslash escapes, but parses them in the SQL mode of the session that
// opens the table. CREATE TRIGGER with NO_BACKSLASH_ESCAPES then fails with error 1064, unless the table is open.

// OpenTable returns a statement that must precede Session on a server without a binlog.
func (p Program) OpenTable() string {
	mode := lexer.ParseMode(p.Session)
	if p.Kind != "TRIGGER" || !mode.NoBackslashEscapes {
		return "DO 0"
	}
	var table lexer.Token // MySQL 5.7 prints the header as it was written
	l := lexer.New(p.Create, mode)
	for t := l.NextSQL(); t.Kind != lexer.End && !t.Is("FOR"); t = l.NextSQL() {
		table = t
	}
	return "DO (SELECT 1 FROM " + identifier.Quote(table.Unquoted()) + " LIMIT 0)"
}

// Replicable returns a trigger of the table for a server with a binlog. Opening the table there would only move the
// error to the replicas, so the trigger loses NO_BACKSLASH_ESCAPES, and its strings are escaped instead.
func (t Table) Replicable(trigger Program) (_ Program, changed bool) {
	mode := lexer.ParseMode(trigger.Session)
	if !mode.NoBackslashEscapes || !t.hasEscapedExpression() {
		return trigger, false
	}
	tokens := splitTokens(trigger.Create, mode)
	for i, token := range tokens {
		if lexer.New(token, mode).Next().Kind == lexer.String {
			tokens[i] = strings.ReplaceAll(token, `\`, `\\`)
		}
	}
	trigger.Create = strings.Join(tokens, "")
	trigger.Session = strings.NewReplacer(",NO_BACKSLASH_ESCAPES", "", "NO_BACKSLASH_ESCAPES,", "", "NO_BACKSLASH_ESCAPES", "").Replace(trigger.Session)
	return trigger, true
}

// hasEscapedExpression looks for a string in an expression, which unlike a label or a comment names its character set.
// On MySQL 5.7 it does not, but only generated columns have expressions there.
func (t Table) hasEscapedExpression() bool {
	tokens := splitTokens(t.Statement, lexer.Mode{})
	for i := 1; i < len(tokens); i++ {
		if tokens[i-1][0] == '_' && strings.Contains(tokens[i], `\`) {
			return true
		}
	}
	return slices.ContainsFunc(t.columns, func(c column) bool {
		return c.text != nil && strings.Contains(strings.Join(c.text.expression, ""), `\`)
	})
}
