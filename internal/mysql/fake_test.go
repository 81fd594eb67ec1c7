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

// fakeServer stands for a mysqld whose answers a test knows, and notes what it was told.
type fakeServer struct {
	driver.Conn // what is not below is not used

	// answer returns the rows for a query.
	answer func(query string) [][]driver.Value
	said   []string
	// refuses is what statements end with; nil: they are done.
	refuses error
	// closed counts the sessions that were closed.
	closed int
}

// open returns a Server that talks to it.
func (f *fakeServer) open() *Server {
	return &Server{db: sql.OpenDB(fakeConnector{to: f}), user: "keelson", prefix: "keelson", keptOut: map[string]keptOut{}, asked: map[uint64]time.Time{}}
}

type fakeConnector struct{ to *fakeServer }

func (c fakeConnector) Connect(context.Context) (driver.Conn, error) { return c.to, nil }
func (c fakeConnector) Driver() driver.Driver                        { return nil }

func (f *fakeServer) Close() error { f.closed++; return nil }

func (f *fakeServer) ExecContext(_ context.Context, statement string, _ []driver.NamedValue) (driver.Result, error) {
	f.said = append(f.said, statement)
	return driver.ResultNoRows, f.refuses
}

func (f *fakeServer) QueryContext(_ context.Context, query string, _ []driver.NamedValue) (driver.Rows, error) {
	return &fakeRows{left: f.answer(query)}, nil
}

// about returns what it was told that begins like this.
func (f *fakeServer) about(start string) (statements []string) {
	for _, one := range f.said {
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
