// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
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

func unquote(name string) string {
	if name == "" {
		return ""
	}
	return strings.ReplaceAll(name[1:len(name)-1], "``", "`")
}

// splitElements splits the first parenthesis of a statement at its own commas.
func splitElements(statement string) (elements []string, rest string, complete bool) {
	depth, start := 0, 0
	for i := 0; i < len(statement); i++ {
		switch c := statement[i]; c {
		case '`', '\'':
			i = closingQuote(statement, i)
		case '(':
			if depth++; depth == 1 {
				start = i + 1
			}
		case ',', ')':
			if depth == 1 {
				elements, start = append(elements, strings.TrimSpace(statement[start:i])), i+1
			}
			if c == ',' {
				continue
			}
			if depth--; depth == 0 {
				return elements, statement[i+1:], true
			}
		}
	}
	return nil, "", false
}

// closingQuote returns the end of the quoted text that begins at an index. A doubled quote needs no case of its own,
// because it reads as two adjacent texts.
func closingQuote(text string, begin int) int {
	for i := begin + 1; i < len(text); i++ {
		if text[i] == text[begin] {
			return i
		}
		if text[i] == '\\' && text[begin] == '\'' {
			i++
		}
	}
	return len(text)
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
