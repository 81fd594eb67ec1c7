// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

const (
	// mysqld shows a prepared statement only until it is closed, which many drivers do after one execution.
	preparedTime, preparedInterval = 5 * time.Second, 20 * time.Millisecond
	kindPrepared                   = "prepared statement"
	// recentQueries are the rows of the digest table that count.
	recentQueries = `performance_schema.events_statements_summary_by_digest WHERE LAST_SEEN > NOW() - INTERVAL 7 DAY`
)

// use is a wire.Call.
type use struct{ kind, schema, name, word, variable string }

// uses is a list without duplicates, and with at most maxCalls of each kind.
type uses struct {
	list   []use
	seen   map[use]bool
	counts map[string]int
}

func (u *uses) add(one use) {
	if u.seen == nil {
		u.seen, u.counts = map[use]bool{}, map[string]int{}
	}
	one.schema, one.name = shorten(one.schema), shorten(one.name)
	if kind := fmt.Sprint(one.kind, one.word, one.variable); !u.seen[one] && u.counts[kind] < maxCalls {
		u.seen[one], u.counts[kind], u.list = true, u.counts[kind]+1, append(u.list, one)
	}
}

// preparedUses remembers the prepared statements of one request to one mysqld, as the digest table does for others.
// Otherwise the upgrade would begin after a search that has missed them.
type preparedUses struct {
	mu  sync.Mutex
	key string
	uses
}

func (p *preparedUses) merge(key string, found, into *uses) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.key != key {
		p.key, p.uses = key, uses{}
	}
	for _, one := range found.list {
		p.add(one)
	}
	for _, one := range p.list {
		into.add(one)
	}
}

// unquotedWords returns those of some words that a text uses as names without quotes.
func unquotedWords(text string, words []string) (found []string) {
	var before lexer.Token
	l := lexer.New(text, lexer.Mode{})
	for t := l.Next(); t.Kind != lexer.End; before, t = t, l.Next() {
		if t.Is(words...) && !before.Is(".", "@") {
			found = append(found, strings.ToUpper(t.Text))
		}
	}
	return found
}

func (s *search) samplePrepared(ctx context.Context, conn *sql.Conn) (*uses, error) {
	found := &uses{}
	var text string
	query := mentions("SQL_TEXT", slices.Concat(s.GetFunctions(), s.GetWords()))
	deadline := time.Now().Add(preparedTime)
	for time.Now().Before(deadline) && backoff.Sleep(ctx, preparedInterval) {
		if err := eachRow(ctx, conn, `SELECT DISTINCT SQL_TEXT FROM performance_schema.prepared_statements_instances WHERE `+query, []any{&text}, func() {
			one := use{kind: kindPrepared, name: statements.Normalize(text)}
			if formLoose.calls(s.pattern, one.name) {
				found.add(one)
			}
			for _, one.word = range unquotedWords(text, s.GetWords()) {
				found.add(one)
			}
		}); err != nil {
			return nil, fmt.Errorf("search the prepared statements: %w", err)
		}
	}
	return found, ctx.Err()
}

// findWords searches the names of objects, whose quoting only the application knows, and the texts that the server
// keeps as they were written.
func (s *search) findWords(ctx context.Context, conn *sql.Conn) error {
	const is = "information_schema."
	for _, from := range append(programs(), []source{
		{`'database'`, "SCHEMA_NAME", "''", "SCHEMA_NAME", is + "SCHEMATA", formName},
		{`'table'`, "TABLE_SCHEMA", "TABLE_NAME", "TABLE_NAME", is + "TABLES", formName},
		{`'column'`, "TABLE_SCHEMA", "CONCAT(TABLE_NAME, '.', COLUMN_NAME)", "COLUMN_NAME", is + "COLUMNS", formName},
		{"LOWER(ROUTINE_TYPE)", "ROUTINE_SCHEMA", "ROUTINE_NAME", "ROUTINE_NAME", is + "ROUTINES", formName},
		{"LOWER(ROUTINE_TYPE)", "SPECIFIC_SCHEMA", "SPECIFIC_NAME", "PARAMETER_NAME", is + "PARAMETERS", formName},
		queries("QUERY_SAMPLE_TEXT"),
	}...) {
		var one use
		var text string
		if err := eachRow(ctx, conn, from.query(s.GetWords()), []any{&one.kind, &one.schema, &one.name, &text}, func() {
			for _, one.word = range unquotedWords(text, s.GetWords()) {
				if from.form != formName || len(text) == len(one.word) {
					s.add(one)
				}
			}
		}); err != nil {
			return fmt.Errorf("search for reserved words: %w", err)
		}
	}
	return nil
}

// dependentsQuery finds what depends on a default that has changed. An occasional EXPLAIN does not count.
const dependentsQuery = `WITH
	k AS (SELECT TABLE_SCHEMA s, TABLE_NAME t, REFERENCED_TABLE_SCHEMA ps, REFERENCED_TABLE_NAME pt,
			CAST(GROUP_CONCAT(LOWER(REFERENCED_COLUMN_NAME) ORDER BY ORDINAL_POSITION) AS BINARY) c
		FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL GROUP BY 1, 2, 3, 4, CONSTRAINT_NAME),
	u AS (SELECT TABLE_SCHEMA ps, TABLE_NAME pt, CAST(GROUP_CONCAT(LOWER(COLUMN_NAME) ORDER BY SEQ_IN_INDEX) AS BINARY) c, TRUE found
		FROM information_schema.STATISTICS WHERE NON_UNIQUE = 0 GROUP BY 1, 2, INDEX_NAME)
	SELECT 'table', CAST(s AS BINARY), CAST(t AS BINARY), 'restrict_fk_on_non_standard_key' FROM k LEFT JOIN u USING (ps, pt, c) WHERE found IS NULL
	UNION ALL SELECT 'query', '', CAST(DIGEST_TEXT AS BINARY), IF(DIGEST_TEXT LIKE 'EXPLAIN FORMAT%', 'explain_json_format_version', 'explain_format')
	FROM ` + recentQueries + ` AND COUNT_STAR >= 20
		AND DIGEST_TEXT REGEXP '^(EXPLAIN|DESCRIBE|DESC) (FORMAT = .?JSON.? )?(SELECT|WITH|INSERT|REPLACE|UPDATE|DELETE|TABLE|[(])'`

func (s *search) findDependents(ctx context.Context, conn *sql.Conn) error {
	var one use
	err := eachRow(ctx, conn, dependentsQuery, []any{&one.kind, &one.schema, &one.name, &one.variable}, func() { s.add(one) })
	if err != nil {
		return fmt.Errorf("search for what depends on changed defaults: %w", err)
	}
	return nil
}

func (u *uses) calls() (out []*wire.Call) {
	for _, one := range u.list {
		out = append(out, &wire.Call{Kind: one.kind, Schema: one.schema, Name: one.name, Word: one.word, Variable: one.variable})
	}
	return out
}
