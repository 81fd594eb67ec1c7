// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// quotedName matches an identifier as SHOW CREATE prints it.
const quotedName = "`(?:[^`]|``)+`"

var (
	checkClause      = regexp.MustCompile(`(?s)^CONSTRAINT (` + quotedName + `) (CHECK .*)$`)
	foreignKeyClause = regexp.MustCompile(`(?s)^CONSTRAINT (` + quotedName + `) FOREIGN KEY (\((?:` + quotedName + `|[, ])+\))` +
		` REFERENCES (?:(` + quotedName + `)\.)?(` + quotedName + `)(.*)$`)
)

// Definition is a CREATE TABLE statement, split so that the names in it can be changed.
type Definition struct {
	Checks      []Check
	ForeignKeys []ForeignKey

	// elements are the columns and indexes, and options is what follows the closing parenthesis.
	elements []string
	options  string
}

// Check is a CHECK constraint. Its name is unique within a database.
type Check struct {
	Name   string
	clause string
}

// ForeignKey is a foreign key. Its name is unique within a database.
type ForeignKey struct {
	Name   string
	Parent Name

	// columns are those of the child, and rest has those of the parent and the actions.
	columns, rest string
}

// Updates reports whether an update of the parent cascades to a quoted column.
func (k ForeignKey) Updates(column string) bool {
	return strings.Contains(k.rest, "ON UPDATE CASCADE") && strings.Contains(strings.ToLower(k.columns), strings.ToLower(column))
}

// ParseDefinition reads the output of SHOW CREATE TABLE for a table in a database.
func ParseDefinition(statement, database string) (Definition, error) {
	elements, options, complete := splitElements(statement)
	if !complete {
		return Definition{}, errors.New("SHOW CREATE TABLE has unbalanced parentheses or quotes")
	}
	d := Definition{options: options}
	for _, element := range elements {
		if m := checkClause.FindStringSubmatch(element); m != nil {
			d.Checks = append(d.Checks, Check{Name: unquote(m[1]), clause: m[2]})
		} else if m := foreignKeyClause.FindStringSubmatch(element); m != nil {
			d.ForeignKeys = append(d.ForeignKeys, ForeignKey{
				Name: unquote(m[1]), columns: m[2], Parent: Name{cmp.Or(unquote(m[3]), database), unquote(m[4])}, rest: m[5],
			})
		} else {
			d.elements = append(d.elements, element)
		}
	}
	return d, nil
}

func unquote(name string) string { return lexer.New(name, lexer.Mode{}).Next().Unquoted() }

// splitElements splits the first parenthesis of a statement at its own commas. SHOW CREATE TABLE escapes with
// backslashes in every mode, and this package's sessions do not have ANSI_QUOTES.
func splitElements(statement string) (elements []string, rest string, complete bool) {
	l := lexer.New(statement, lexer.Mode{})
	depth, start := 0, 0
	for t := l.NextSQL(); t.Kind != lexer.End; t = l.NextSQL() {
		end := len(statement) - len(l.Rest())
		if depth == 1 && t.Is(",", ")") {
			elements, start = append(elements, strings.TrimSpace(statement[start:end-1])), end
		}
		switch {
		case t.Is("("):
			if depth++; depth == 1 {
				start = end
			}
		case t.Is(")"):
			if depth--; depth == 0 {
				return elements, l.Rest(), true
			}
		}
	}
	return nil, "", false
}

// Create returns the statement that creates the table under a name, without its foreign keys. checkName gives the name
// of each CHECK constraint.
func (d Definition) Create(name Name, checkName func(string) string) string {
	elements := slices.Clone(d.elements)
	for _, check := range d.Checks {
		elements = append(elements, "CONSTRAINT "+identifier.Quote(checkName(check.Name))+" "+check.clause)
	}
	return "CREATE TABLE " + name.String() + " (\n  " + strings.Join(elements, ",\n  ") + "\n)" + d.options
}

// Options returns the end of the statement: the table's options and partitions.
func (d Definition) Options() string { return d.options }

// hasExpressions reports whether the server may compute something from the values of a new row.
func (d Definition) hasExpressions() bool {
	return len(d.Checks) > 0 || slices.ContainsFunc(d.elements, func(element string) bool {
		isIndex := !strings.HasPrefix(element, "`")
		return strings.Contains(element, " GENERATED ALWAYS ") || isIndex && strings.Count(element, "(") > 1
	})
}

// Add returns the statement that adds the foreign key to a table.
func (k ForeignKey) Add(child Name) string {
	return "ALTER TABLE " + child.String() + " ADD CONSTRAINT " + identifier.Quote(k.Name) + " FOREIGN KEY " + k.columns +
		" REFERENCES " + k.Parent.String() + k.rest
}
