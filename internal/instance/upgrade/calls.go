// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"regexp"
	"slices"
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
	// may be quoted. Something that only looks like a call counts, which the user can accept.
	formLoose
	// formName is the name of an object.
	formName
)

// source is a place where the server keeps SQL text. The strings are parts of a query.
type source struct {
	kind, schema, name, text, from string
	form                           textForm
}

func sources() []source {
	const is = "information_schema."
	return slices.Concat([]source{
		{`'table'`, "TABLE_SCHEMA", "TABLE_NAME", `IF(EXTRA LIKE '%DEFAULT_GENERATED%', COLUMN_DEFAULT, GENERATION_EXPRESSION)`, is + "COLUMNS", formEscaped},
		{`'table'`, "TABLE_SCHEMA", "TABLE_NAME", "EXPRESSION", is + "STATISTICS", formEscaped},
		{
			`'table'`, "t.TABLE_SCHEMA", "t.TABLE_NAME", "c.CHECK_CLAUSE", is + "CHECK_CONSTRAINTS c JOIN " + is + `TABLE_CONSTRAINTS t
			ON t.CONSTRAINT_TYPE = 'CHECK' AND t.CONSTRAINT_SCHEMA = c.CONSTRAINT_SCHEMA AND t.CONSTRAINT_NAME = c.CONSTRAINT_NAME`, formEscaped,
		},
		{`'view'`, "TABLE_SCHEMA", "TABLE_NAME", "VIEW_DEFINITION", is + "VIEWS", formPrinted},
	}, programs(), []source{queries("DIGEST_TEXT")})
}

func programs() []source {
	const is = "information_schema."
	return []source{
		{"LOWER(ROUTINE_TYPE)", "ROUTINE_SCHEMA", "ROUTINE_NAME", "ROUTINE_DEFINITION", is + "ROUTINES", formLoose},
		{`'trigger'`, "TRIGGER_SCHEMA", "TRIGGER_NAME", "ACTION_STATEMENT", is + "TRIGGERS", formLoose},
		{`'event'`, "EVENT_SCHEMA", "EVENT_NAME", "EVENT_DEFINITION", is + "EVENTS", formLoose},
	}
}

// queries are named by their text without values, whichever text is searched.
func queries(text string) source {
	return source{`'query'`, "COALESCE(SCHEMA_NAME, '')", "DIGEST_TEXT", text, `(SELECT SCHEMA_NAME, DIGEST_TEXT, QUERY_SAMPLE_TEXT FROM ` +
		recentQueries + ` AND DIGEST_TEXT NOT LIKE 'CREATE %' AND DIGEST_TEXT NOT LIKE 'ALTER %') recent`, formLoose}
}

// mentions returns a condition on a text. The words need no quoting.
func mentions(text string, words []string) string {
	conditions := []string{"FALSE"}
	for _, word := range words {
		conditions = append(conditions, fmt.Sprintf(`LOCATE('%s', LOWER(CONVERT(%s USING utf8mb4))) > 0`, strings.ToLower(word), text))
	}
	return "(" + strings.Join(conditions, " OR ") + ")"
}

// query returns the rows that mention one of some words.
func (s source) query(words []string) string {
	where := mentions(s.text, words)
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

// search is one run of findCalls.
type search struct {
	*wire.CallsRequest
	uses

	pattern *regexp.Regexp
}

// findCalls returns the objects and the statements of the last week that the new series affects. remember gets the
// prepared statements of this search, and adds those of all.
func findCalls(ctx context.Context, conn *sql.Conn, request *wire.CallsRequest, remember func(found, into *uses)) (_ *wire.CallsReply, err error) {
	s := &search{CallsRequest: request}
	if s.pattern, err = callPattern(request.GetFunctions()); err != nil {
		return nil, err
	} else if i := slices.IndexFunc(request.GetWords(), func(word string) bool { return !functionName.MatchString(word) }); i >= 0 {
		return nil, fmt.Errorf("%q is not a keyword", request.GetWords()[i])
	}
	for _, step := range []func(context.Context, *sql.Conn) error{s.findFunctions, s.findWords, s.findDependents} {
		if err := step(ctx, conn); err != nil {
			return nil, err
		}
	}
	prepared, err := s.samplePrepared(ctx, conn)
	if err != nil {
		return nil, err
	}
	remember(prepared, &s.uses)
	return &wire.CallsReply{Calls: s.calls(), Complete: true}, nil
}

func (s *search) findFunctions(ctx context.Context, conn *sql.Conn) error {
	for _, from := range sources() {
		var one use
		var text string
		if err := eachRow(ctx, conn, from.query(s.GetFunctions()), []any{&one.kind, &one.schema, &one.name, &text}, func() {
			if from.form.calls(s.pattern, text) {
				s.add(one)
			}
		}); err != nil {
			return fmt.Errorf("search for removed functions: %w", err)
		}
	}
	return nil
}
