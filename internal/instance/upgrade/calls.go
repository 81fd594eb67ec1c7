// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// maxCalls limits the calls of each kind, so that a reply fits into a gRPC message.
const maxCalls = 1000

// textForm is how the server shows SQL text.
type textForm int

const (
	// formPrinted is text that the server has generated. Strings are escaped, and every name is quoted except that of a
	// built-in function.
	formPrinted textForm = iota
	// formEscaped is formPrinted with quotes and backslashes escaped once more.
	formEscaped
	// formLoose is text whose strings cannot be told apart, because their escapes are lost, or in which function names
	// may be quoted. Something that only looks like a call counts, which causes no more than a warning.
	formLoose
)

// source is a place where the server keeps SQL text. The strings are parts of a query.
type source struct {
	kind, schema, name, text, from string
	form                           textForm
}

func sources() []source {
	const is = "information_schema."
	return []source{
		{`'table'`, "TABLE_SCHEMA", "TABLE_NAME", `IF(EXTRA LIKE '%DEFAULT_GENERATED%', COLUMN_DEFAULT, GENERATION_EXPRESSION)`, is + "COLUMNS", formEscaped},
		{`'table'`, "TABLE_SCHEMA", "TABLE_NAME", "EXPRESSION", is + "STATISTICS", formEscaped},
		{
			`'table'`, "t.TABLE_SCHEMA", "t.TABLE_NAME", "c.CHECK_CLAUSE", is + "CHECK_CONSTRAINTS c JOIN " + is + `TABLE_CONSTRAINTS t
			ON t.CONSTRAINT_TYPE = 'CHECK' AND t.CONSTRAINT_SCHEMA = c.CONSTRAINT_SCHEMA AND t.CONSTRAINT_NAME = c.CONSTRAINT_NAME`, formEscaped,
		},
		{`'view'`, "TABLE_SCHEMA", "TABLE_NAME", "VIEW_DEFINITION", is + "VIEWS", formPrinted},
		{"LOWER(ROUTINE_TYPE)", "ROUTINE_SCHEMA", "ROUTINE_NAME", "ROUTINE_DEFINITION", is + "ROUTINES", formLoose},
		{`'trigger'`, "TRIGGER_SCHEMA", "TRIGGER_NAME", "ACTION_STATEMENT", is + "TRIGGERS", formLoose},
		{`'event'`, "EVENT_SCHEMA", "EVENT_NAME", "EVENT_DEFINITION", is + "EVENTS", formLoose},
		{`'query'`, "COALESCE(SCHEMA_NAME, '')", "DIGEST_TEXT", "DIGEST_TEXT", `(SELECT SCHEMA_NAME, DIGEST_TEXT
			FROM performance_schema.events_statements_summary_by_digest WHERE LAST_SEEN > NOW() - INTERVAL 7 DAY
				AND DIGEST_TEXT NOT LIKE 'CREATE %' AND DIGEST_TEXT NOT LIKE 'ALTER %') recent`, formLoose},
	}
}

// query returns the rows that mention one of the functions, whose names need no quoting.
func (s source) query(functions []string) string {
	var mentions []string
	for _, name := range functions {
		mentions = append(mentions, fmt.Sprintf(`LOCATE('%s', LOWER(CONVERT(%s USING utf8mb4))) > 0`, name, s.text))
	}
	where := "(" + strings.Join(mentions, " OR ") + ")"
	if s.kind != `'query'` { // a query may read any schema, whichever is its default
		where += " AND " + s.schema + " NOT IN " + systemSchemas
	}
	return fmt.Sprintf(`SELECT %s, %s, %s, %s FROM %s WHERE %s ORDER BY 2, 3`, s.kind, s.schema, s.name, s.text, s.from, where)
}

var (
	functionName = regexp.MustCompile(`^\w+$`)
	// quoted matches a string or a name. A doubled quote matches as two of them.
	quoted = regexp.MustCompile("(?s)`[^`]*`" + `|'(?:[^'\\]|\\.)*'`)
)

// callPattern matches a call of one of the functions. After a dot, the name is that of a stored function.
func callPattern(functions []string) (*regexp.Regexp, error) {
	for _, name := range functions {
		if !functionName.MatchString(name) {
			return nil, fmt.Errorf("%q is not the name of a function", name)
		}
	}
	if len(functions) == 0 {
		return nil, errors.New("the request names no function")
	}
	return regexp.MustCompile("(?i)(?:^|[^\\w$.`])`?(?:" + strings.Join(functions, "|") + ")`?\\s*\\("), nil
}

func (f textForm) calls(pattern *regexp.Regexp, text string) bool {
	if f == formEscaped {
		text = strings.NewReplacer(`\\`, `\`, `\'`, `'`).Replace(text)
	}
	if f != formLoose {
		text = quoted.ReplaceAllString(text, " ")
	}
	return pattern.MatchString(text)
}

// findCalls returns the objects and the queries of the last week that call one of the functions.
func findCalls(ctx context.Context, conn *sql.Conn, functions []string) (*wire.CallsReply, error) {
	pattern, err := callPattern(functions)
	if err != nil {
		return nil, err
	}
	type call struct{ kind, schema, name string }
	reply, seen, counts := &wire.CallsReply{}, map[call]bool{}, map[string]int{}
	for _, s := range sources() {
		var c call
		var text string
		err := eachRow(ctx, conn, s.query(functions), []any{&c.kind, &c.schema, &c.name, &text}, func() {
			if !seen[c] && counts[c.kind] < maxCalls && s.form.calls(pattern, text) {
				seen[c] = true
				counts[c.kind]++
				reply.Calls = append(reply.Calls, &wire.Call{Kind: c.kind, Schema: shorten(c.schema), Name: shorten(c.name)})
			}
		})
		if err != nil {
			return nil, fmt.Errorf("search for removed functions: %w", err)
		}
	}
	reply.Cascades, err = findCascades(ctx, conn)
	return reply, err
}
