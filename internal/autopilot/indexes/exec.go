// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"database/sql"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sandbox"
)

const (
	errLockWaitTimeout, errInterrupted = 1205, 1317
	errCannotDrop, errNoKey            = 1091, 1176
)

type execer interface {
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

func execAll(ctx context.Context, db execer, list ...string) error {
	for _, statement := range list {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

func execWithin(ctx context.Context, db *sql.DB, conn *sql.Conn, statement string, limit time.Duration) error {
	return sandbox.Within(ctx, db, conn, limit, func() error { return execAll(ctx, conn, statement) })
}

// unlessRefused drops an error of the server, and keeps one of the connection.
func unlessRefused(err error) error {
	if mysql.ErrorNumber(err) != 0 {
		return nil
	}
	return err
}
