// SPDX-License-Identifier: Apache-2.0

package plain

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"sync"
)

// Step is a statement of a shape.
type Step struct {
	// Session selects a pooled session, modulo their number. Session 0 is the one that was opened last.
	Session int
	SQL     string
	// Args make it a prepared statement, which its session prepares once.
	Args []any
	// Together runs it at the same time as the adjacent steps that have it set.
	Together bool
}

// Answers runs the steps, and returns the rows or the error of each.
func Answers(ctx context.Context, pool []*sql.Conn, steps []Step) []string {
	sessions := make([]session, len(pool))
	for i, conn := range pool {
		sessions[len(pool)-1-i] = session{conn: conn, prepared: map[string]*sql.Stmt{}}
	}
	answers := make([]string, len(steps))
	var running sync.WaitGroup
	for i, step := range steps {
		run := func() { answers[i] = sessions[step.Session%len(sessions)].answer(ctx, step) }
		if step.Together {
			running.Go(run)
			continue
		}
		running.Wait()
		run()
	}
	running.Wait()
	for i := range sessions {
		for _, statement := range sessions[i].prepared {
			_ = statement.Close() // a lost connection shows in the answers
		}
	}
	return answers
}

type session struct {
	busy     sync.Mutex
	conn     *sql.Conn
	prepared map[string]*sql.Stmt
}

func (s *session) answer(ctx context.Context, step Step) string {
	s.busy.Lock()
	defer s.busy.Unlock()
	lines, err := s.lines(ctx, step)
	if err != nil {
		return Failed + err.Error()
	}
	if !strings.HasSuffix(step.SQL, ordered) {
		slices.Sort(lines)
	}
	all := strings.Join(lines, "; ")
	return fmt.Sprintf("%d rows, hash %.6x: %.200s", len(lines), sha256.Sum256([]byte(all)), all)
}

const (
	// Failed starts the answer of a statement that has failed.
	Failed = "failed: "
	// ordered ends a statement whose rows have only one right order.
	ordered = " /* ordered */"
)

func (s *session) query(ctx context.Context, step Step) (*sql.Rows, error) {
	if step.Args == nil {
		return s.conn.QueryContext(ctx, step.SQL)
	}
	if s.prepared[step.SQL] == nil {
		statement, err := s.conn.PrepareContext(ctx, step.SQL) //nolint:sqlclosecheck // Answers closes it
		if err != nil {
			return nil, err
		}
		s.prepared[step.SQL] = statement
	}
	return s.prepared[step.SQL].QueryContext(ctx, step.Args...)
}

func (s *session) lines(ctx context.Context, step Step) (lines []string, err error) {
	rows, err := s.query(ctx, step)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }() // rows.Err reports any failure
	columns, err := rows.Columns()
	if err != nil {
		return nil, err
	}
	values, into := make([]sql.NullString, len(columns)), make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return nil, err
		}
		lines = append(lines, list(len(values), ",", func(i int) string {
			if !values[i].Valid {
				return "NULL"
			}
			return values[i].String
		}))
	}
	return lines, rows.Err()
}

// list joins n generated items.
func list(n int, separator string, item func(i int) string) string {
	items := make([]string, n)
	for i := range items {
		items[i] = item(i)
	}
	return strings.Join(items, separator)
}
