// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

var (
	// workerError matches the transaction and the cause. The coordinator repeats a worker's message without the cause.
	workerError = regexp.MustCompile(`(?s)^(?:Coordinator stopped [^']*)?Worker \d+ failed executing transaction '([^']*)'[^;]*(?:; (.*))?`)
	rowError    = regexp.MustCompile(`(?s)^Could not execute \w+ event on table (.*?); (.*?)(?:; the event's \w+ log .*)?$`)
	quotedError = regexp.MustCompile(`(?s)^Error (?:'(.*?)' on query\. (?:Default database: '.*?'\. Query: '(.*))?|executing row event: '(.*)'$)`)
)

// DescribeApplierError returns the number, the transaction, the table or the kind of statement, and the cause of an
// applier's error. The server's message also has the statement or values of the row, which must not reach a status. It
// returns "" for no error.
func DescribeApplierError(number int, message string) string {
	if message == "" {
		return ""
	}
	text, cause := fmt.Sprintf("error %d", number), message
	if worker := workerError.FindStringSubmatch(message); worker != nil {
		text, cause = text+" in transaction "+worker[1], worker[2]
	}
	if row := rowError.FindStringSubmatch(cause); row != nil {
		// Warnings about other columns may precede the error, so its number does not tell what is quoted.
		text, cause, number = text+" on table "+row[1], row[2], 0
	} else if quoted := quotedError.FindStringSubmatch(cause); quoted != nil {
		if cause = cmp.Or(quoted[1], quoted[3]); quoted[2] != "" {
			text += describeStatement(quoted[2])
		}
	}
	if cause == "" {
		return text
	}
	return text + ": " + MessageWithoutValues(number, strings.TrimSpace(cause))
}

// describeStatement returns the kind of a statement and the name of its first object, in parentheses. It returns "" for
// a text that does not begin like DDL or an account statement.
func describeStatement(statement string) string {
	l := lexer.New(statement, lexer.Mode{})
	verb := l.NextSQL()
	words := []string{strings.ToUpper(verb.Text)}
	switch {
	case verb.Is("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "ANALYZE", "OPTIMIZE", "REPAIR"):
		words = append(words, describeObject(l)...)
	case !verb.Is("GRANT", "REVOKE", "SET", "FLUSH", "XA"):
		return ""
	}
	return " (" + strings.Join(words, " ") + ")"
}

// describeObject skips options such as DEFINER. An index is described by its table.
func describeObject(l *lexer.Lexer) []string {
	for t := l.NextSQL(); t.Kind != lexer.End && !t.Is("("); t = l.NextSQL() {
		switch noun := strings.ToUpper(t.Text); {
		case t.Is("USER", "ROLE"):
			return []string{noun}
		case t.Is("ON"):
			return append([]string{"INDEX ON"}, objectName(l)...)
		case t.Is("TABLE", "DATABASE", "SCHEMA", "VIEW", "TRIGGER", "PROCEDURE", "FUNCTION", "EVENT", "LIBRARY", "TABLESPACE"):
			return append([]string{noun}, objectName(l)...)
		}
	}
	return nil
}

// objectName returns nothing for a name in double quotes, which may be a string.
func objectName(l *lexer.Lexer) []string {
	t := l.NextSQL()
	for t.Is("IF", "NOT", "EXISTS") {
		t = l.NextSQL()
	}
	var parts []string
	for (t.Kind == lexer.Word || t.Kind == lexer.QuotedName) && !t.Partial {
		if parts = append(parts, t.Text); !l.NextSQL().Is(".") {
			return []string{strings.Join(parts, ".")}
		}
		t = l.NextSQL()
	}
	return nil
}
