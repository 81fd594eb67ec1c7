// SPDX-License-Identifier: Apache-2.0

package numbering

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/autonumber"
)

// endlessTable is a server that never finishes a checksum, and answers each query with 0.
type endlessTable struct {
	driver.Conn
	driver.Connector
}

func (e endlessTable) Connect(context.Context) (driver.Conn, error) { return e, nil }
func (endlessTable) Close() error                                   { return nil }
func (endlessTable) Columns() []string                              { return []string{"value"} }
func (endlessTable) Next(row []driver.Value) error                  { row[0] = "0"; return nil }

func (e endlessTable) QueryContext(context.Context, string, []driver.NamedValue) (driver.Rows, error) {
	return e, nil
}

func (endlessTable) ExecContext(ctx context.Context, query string, _ []driver.NamedValue) (driver.Result, error) {
	if strings.HasPrefix(query, "INSERT") {
		<-ctx.Done()
	}
	return driver.ResultNoRows, ctx.Err()
}

func TestComparisonRunsUntilThePrimaryCloses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		db := sql.OpenDB(endlessTable{})
		defer func() { _ = db.Close() }()
		open, cancel := context.WithTimeout(t.Context(), 100*time.Hour)
		defer cancel()
		env := component.Env{Latest: func() (*wire.Snapshot, <-chan struct{}) {
			return &wire.Snapshot{State: wire.State_STATE_RUNNING, Server: &wire.Server{Open: open.Err() == nil}}, open.Done()
		}}
		if _, err := settle(t.Context(), env, db, autonumber.Table{}); !errors.Is(err, context.Canceled) || open.Err() == nil {
			t.Errorf("settle() = %v, want it to be canceled when the primary closes", err)
		}
	})
}
