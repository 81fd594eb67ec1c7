// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"io"
	"strings"
	"time"
)

// fakeServer is a mysqld with scripted results that records the statements it receives.
type fakeServer struct {
	driver.Conn // only the methods below are used

	// answer returns the rows for a query.
	answer     func(query string) [][]driver.Value
	statements []string
	// execErr is the error that statements return.
	execErr error
	// closed counts the sessions that were closed.
	closed int
}

// open returns a Server that talks to it.
func (f *fakeServer) open() *Server {
	return &Server{db: sql.OpenDB(fakeConnector{to: f}), user: "keelson", prefix: "keelson", exclusions: map[string]exclusionState{}, killQuerySent: map[uint64]time.Time{}}
}

type fakeConnector struct{ to *fakeServer }

func (c fakeConnector) Connect(context.Context) (driver.Conn, error) { return c.to, nil }
func (c fakeConnector) Driver() driver.Driver                        { return nil }

func (f *fakeServer) Close() error { f.closed++; return nil }

func (f *fakeServer) ExecContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	f.statements = append(f.statements, statement)
	return driver.ResultNoRows, f.execErr
}

func (f *fakeServer) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	return &fakeRows{left: f.answer(query)}, nil
}

// withPrefix returns the recorded statements that begin with start.
func (f *fakeServer) withPrefix(start string) (statements []string) {
	for _, one := range f.statements {
		if strings.HasPrefix(one, start) {
			statements = append(statements, one)
		}
	}
	return statements
}

type fakeRows struct{ left [][]driver.Value }

func (r *fakeRows) Columns() []string {
	if len(r.left) == 0 {
		return nil
	}
	return make([]string, len(r.left[0]))
}

func (r *fakeRows) Close() error { return nil }

func (r *fakeRows) Next(into []driver.Value) error {
	if len(r.left) == 0 {
		return io.EOF
	}
	copy(into, r.left[0])
	r.left = r.left[1:]
	return nil
}
