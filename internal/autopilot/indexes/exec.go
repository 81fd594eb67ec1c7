// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

const (
	killTimeout                        = 5 * time.Second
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

// execWithin kills a statement when its time is up or the context ends. Closing its connection would not stop it.
func execWithin(ctx context.Context, db *sql.DB, conn *sql.Conn, statement string, limit time.Duration) error {
	var id int64
	if err := conn.QueryRowContext(ctx, "SELECT CONNECTION_ID()").Scan(&id); err != nil {
		return err
	}
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	killed := make(chan struct{})
	stop := context.AfterFunc(limited, func() {
		defer close(killed)
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), killTimeout)
		defer cancel()
		_ = execAll(ctx, db, fmt.Sprint("KILL QUERY ", id)) // the statement reports what happened to it
	})
	err := execAll(ctx, conn, statement)
	if ctx.Err() != nil || !stop() {
		<-killed
	}
	return err
}

// unlessRefused drops an error of the server, and keeps one of the connection.
func unlessRefused(err error) error {
	if mysql.ErrorNumber(err) != 0 {
		return nil
	}
	return err
}
