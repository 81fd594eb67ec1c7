// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"time"

	mysqldriver "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// statementTimeout is long because a statement that waits for an acknowledgement keeps its session after the client has
// left. Abandoning it would let the next statement start, and use up the reserved connections.
const statementTimeout = 10 * time.Minute

// prepare overrides the user's defaults that would change the results. The lock timeout keeps a statement that waits
// from blocking the application's statements behind it.
const prepare = `SET SESSION lock_wait_timeout = 1, sql_select_limit = 18446744073709551615, sql_big_selects = 1,
	sql_safe_updates = 0, sql_log_bin = 1, NAMES utf8mb4`

var errReadOnly = errors.New("the server is read-only")

// RefusedError means that MySQL rejected a statement for a reason other than a lock.
type RefusedError struct {
	// Change describes the statement without its credentials.
	Change string
	Cause  error
}

// Error names the change and quotes MySQL.
func (e *RefusedError) Error() string { return e.Change + ": " + e.Cause.Error() }

// Session is one connection to mysqld.
type Session struct {
	conn   *sql.Conn
	gate   func() error
	server grants.Server
}

// Open waits for a connection of db. gate is called before each statement that writes, and prevents it by returning an
// error.
func Open(ctx context.Context, db *sql.DB, gate func() error) (*Session, error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to mysqld: %w", err)
	}
	s := &Session{conn: conn, gate: gate}
	if _, err = conn.ExecContext(ctx, prepare); err == nil {
		err = conn.QueryRowContext(ctx, `SELECT @@GLOBAL.partial_revokes, @@GLOBAL.lower_case_table_names <> 0`).
			Scan(&s.server.PartialRevokes, &s.server.LowerCaseNames)
	}
	if err != nil {
		s.Close()
		return nil, fmt.Errorf("prepare the session: %w", err)
	}
	return s, nil
}

// OpenUnlogged is Open for a server without clients, whose GTID set must not change.
func OpenUnlogged(ctx context.Context, db *sql.DB) (*Session, error) {
	s, err := Open(ctx, db, func() error { return nil })
	if err != nil {
		return nil, err
	}
	if _, err := s.conn.ExecContext(ctx, `SET SESSION sql_log_bin = 0`); err != nil {
		s.Close()
		return nil, fmt.Errorf("prepare the session: %w", err)
	}
	return s, nil
}

// Close discards the connection, so that the next user of the pool does not get its session variables.
func (s *Session) Close() {
	_ = s.conn.Raw(func(any) error { return driver.ErrBadConn }) // makes the pool close it
	_ = s.conn.Close()                                           // already closed
}

// Executed returns the server's executed GTID set.
func (s *Session) Executed(ctx context.Context) (set string, err error) {
	if err := s.conn.QueryRowContext(ctx, `SELECT @@GLOBAL.gtid_executed`).Scan(&set); err != nil {
		return "", fmt.Errorf("read gtid_executed: %w", err)
	}
	return set, nil
}

// query returns all rows of a result that has no NULL.
func (s *Session) query(ctx context.Context, query string, args ...any) ([][]string, error) {
	return resultset.Strings(ctx, s.conn, query, args...)
}

// write runs a replicated statement. change is what errors say about it.
func (s *Session) write(ctx context.Context, change, statement string) error {
	if err := s.gate(); err != nil {
		return err
	}
	// The manager lifts super_read_only briefly on a closed server, where its account could then create an errant
	// transaction. read_only stays on meanwhile.
	var readOnly bool
	if err := s.conn.QueryRowContext(ctx, `SELECT @@GLOBAL.read_only`).Scan(&readOnly); err != nil {
		return fmt.Errorf("read read_only: %w", err)
	}
	if readOnly {
		return errReadOnly
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), statementTimeout)
	defer cancel()
	_, err := s.conn.ExecContext(ctx, statement)
	if _, refused := errors.AsType[*mysqldriver.MySQLError](err); refused && !mysql.IsLocked(err) {
		return &RefusedError{change, err}
	}
	if err != nil {
		return fmt.Errorf("%s: %w", change, err)
	}
	return nil
}
