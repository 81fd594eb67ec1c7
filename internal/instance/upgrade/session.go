// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	// listTimeout bounds the wait for the next row of the data dictionary.
	listTimeout = 5 * time.Minute
	// maxText bounds the text of an error or a query in a reply, in characters.
	maxText = 160
	// systemSchemas belong to the server, which upgrades them itself.
	systemSchemas = `('mysql', 'sys', 'performance_schema', 'information_schema')`
)

// inSession runs a check in a read-only session of its own, so that it cannot delay the manager's loop. The account
// must have the manager's password. The error has a gRPC status.
func inSession[R any](ctx context.Context, paths layout.Paths, account string, check func(*sql.Conn) (*R, error)) (*R, error) {
	db, err := mysql.OpenUnprivilegedPool(paths.Socket(), account, paths.ManagerPassword, 1)
	if err != nil {
		return nil, status.Error(codes.Internal, err.Error())
	}
	defer func() { _ = db.Close() }() // nothing was written
	conn, err := connect(ctx, db)
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	defer func() { _ = conn.Close() }() // nothing was written
	reply, err := check(conn)
	if err != nil {
		return nil, status.Error(codes.Unavailable, err.Error())
	}
	return reply, nil
}

// connect opens a session in which none of the cluster's settings can shorten or refuse a long list.
func connect(ctx context.Context, db *sql.DB) (*sql.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("log in: %w", err)
	}
	_, err = conn.ExecContext(ctx, `SET NAMES utf8mb4, SESSION sql_select_limit = 18446744073709551615, SESSION sql_big_selects = 1,
		SESSION lock_wait_timeout = 5, SESSION group_concat_max_len = 65536, SESSION transaction_read_only = 1`)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("set up the session: %w", err), conn.Close())
	}
	return conn, nil
}

// eachRow runs a query, scans each row into columns, and then calls use.
func eachRow(ctx context.Context, conn *sql.Conn, query string, columns []any, use func()) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(listTimeout, cancel)
	err := resultset.Each(ctx, conn, query, columns, func() {
		idle.Reset(listTimeout)
		use()
	})
	if !idle.Stop() && err != nil {
		return fmt.Errorf("mysqld sent no row for %s: %w", listTimeout, err)
	}
	return err
}

// shorten returns the start of a text as valid UTF-8, without which the reply could not be encoded.
func shorten(text string) string {
	if runes := []rune(text); len(runes) > maxText {
		return string(runes[:maxText]) + "..."
	}
	return strings.ToValidUTF8(text, "?")
}
