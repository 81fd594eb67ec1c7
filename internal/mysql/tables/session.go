// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"net"
	"runtime/debug"
	"slices"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// StallTimeout is how long a server may stay silent during a statement.
const StallTimeout = 10 * time.Minute

// readerSetup keeps a server's settings from changing or hiding the values of a table. Results are not converted, so
// each column arrives in its own character set. The lock timeout is short because clients queue behind a statement that
// waits for a metadata lock.
const readerSetup = mycnf.DumpSession + `, character_set_client = utf8mb4, collation_connection = utf8mb4_bin,
	character_set_results = binary, time_zone = '+00:00', sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES',
	autocommit = 1, lock_wait_timeout = 1, wait_timeout = 604800, net_read_timeout = 600, net_write_timeout = 86400
	/*!80003 , information_schema_stats_expiry = 0 */`

// sessionSetup also keeps them from refusing values that a table already holds. innodb_strict_mode is not overridden:
// the binlog does not carry it, so replicas could refuse what the primary accepted.
const sessionSetup = readerSetup + `, foreign_key_checks = 0, explicit_defaults_for_timestamp = 1, sql_require_primary_key = 0
	/*!80030 , sql_generate_invisible_primary_key = 0 */ /*!80400 , restrict_fk_on_non_standard_key = 0 */`

// Open returns a pool with the sessions that this package needs, on both sides of a copy. The account needs
// SESSION_VARIABLES_ADMIN. Open does not connect yet.
func Open(config *mysql.Config) (*sql.DB, error) { return open(config, sessionSetup, 0) }

// OpenReader is Open for a server of MySQL 5.7 or later that receives no rows. It needs no privilege.
func OpenReader(config *mysql.Config) (*sql.DB, error) { return open(config, readerSetup, 0) }

// PrepareReader gives a session of another pool the settings of OpenReader. It must be discarded afterwards.
func PrepareReader(ctx context.Context, conn *sql.Conn) error { return Exec(ctx, conn, readerSetup) }

// open returns a pool that sends parameters in pieces of packet bytes, or for 0 of the server's max_allowed_packet.
func open(config *mysql.Config, setup string, packet int) (*sql.DB, error) {
	config = config.Clone()
	config.InterpolateParams, config.Logger = true, &mysql.NopLogger{}
	config.MaxAllowedPacket = packet
	config.ReadTimeout, config.WriteTimeout = StallTimeout, StallTimeout
	plain, err := mysql.NewConnector(config)
	if err != nil {
		return nil, fmt.Errorf("configure connection: %w", err)
	}
	db := sql.OpenDB(connector{plain, setup})
	db.SetMaxIdleConns(writers + 1)
	return db, nil
}

type connector struct {
	driver.Connector
	setup string
}

func (c connector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	session, ok := conn.(driver.ExecerContext)
	if !ok {
		return nil, errors.Join(errors.New("the MySQL driver cannot execute statements"), conn.Close())
	}
	if _, err := session.ExecContext(ctx, c.setup, nil); err != nil {
		_ = conn.Close() // the session is unusable anyway
		return nil, fmt.Errorf("set up the session: %w", err)
	}
	return conn, nil
}

// Release ends the transaction and the locks of a session from OpenReader, and returns it to its pool, which saves a
// login for each table. Of the session's settings, only lock_wait_timeout is reset. If that fails, it is discarded.
func Release(ctx context.Context, conn *sql.Conn) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	if Exec(ctx, conn, "UNLOCK TABLES", "ROLLBACK", "SET lock_wait_timeout = 1") != nil {
		Discard(conn)
	}
	_ = conn.Close() // it fails only after Discard
}

// Discard closes a session whose settings or locks must not return to the pool.
func Discard(conn *sql.Conn) {
	_ = conn.Raw(func(any) error { return driver.ErrBadConn }) // the pool closes it for this error
}

// Querier is a pool or a session.
type Querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	ExecContext(ctx context.Context, query string, args ...any) (sql.Result, error)
}

// Query returns a small result as text. NULL becomes the empty string.
func Query(ctx context.Context, db Querier, query string, args ...any) (result [][]string, err error) {
	err = eachRow(ctx, db, query, args, func(values []sql.RawBytes) error {
		row := make([]string, len(values))
		for i, value := range values {
			row[i] = string(value)
		}
		result = append(result, row)
		return nil
	})
	return result, err
}

// QueryRow returns the first row of a result that must have one.
func QueryRow(ctx context.Context, db Querier, query string, args ...any) ([]string, error) {
	rows, err := Query(ctx, db, query, args...)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, sql.ErrNoRows
	}
	return rows[0], nil
}

// eachRow streams a result. The values are valid only during the call of visit, and are nil for NULL.
func eachRow(ctx context.Context, db Querier, query string, args []any, visit func([]sql.RawBytes) error) error {
	ctx, cancel := context.WithCancel(ctx)
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		cancel()
		return err
	}
	defer func() {
		cancel() // otherwise Close would read the rest of the table after an error
		_ = rows.Close()
	}()
	names, err := rows.Columns()
	if err != nil {
		return err
	}
	values, into := make([]sql.RawBytes, len(names)), make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return err
		}
		releaseAfter(values)
		if err := visit(values); err != nil {
			return err
		}
		releaseAfter(values)
	}
	return rows.Err()
}

// releaseAfter frees the copies that the driver makes while it reads or sends a very large row. The collector would let
// them add up to ten times the row, in a container that also runs a mysqld.
func releaseAfter(row []sql.RawBytes) {
	if sizeOf(row) > 8*largeRow {
		debug.FreeOSMemory()
	}
}

// IsError reports whether the server has answered with one of the error numbers.
func IsError(err error, numbers ...uint16) bool {
	answer, ok := errors.AsType[*mysql.MySQLError](err)
	return ok && slices.Contains(numbers, answer.Number)
}

// IsDisconnect reports whether a session was dropped or killed.
func IsDisconnect(err error) bool {
	const shutdown, interrupted, killed, idle = 1053, 1317, 3169, 4031
	_, network := errors.AsType[*net.OpError](err)
	return network || errors.Is(err, mysql.ErrInvalidConn) || errors.Is(err, driver.ErrBadConn) || errors.Is(err, sql.ErrConnDone) ||
		IsError(err, shutdown, interrupted, killed, idle)
}

// isRefusal reports whether the server has answered with an error that waiting does not resolve.
func isRefusal(err error) bool {
	_, answered := errors.AsType[*mysql.MySQLError](err)
	return answered && !IsLockConflict(err)
}

// IsLockConflict reports whether a statement was rolled back for a lock timeout or a deadlock, and may be repeated.
func IsLockConflict(err error) bool {
	const lockWaitTimeout, deadlock = 1205, 1213
	return IsError(err, lockWaitTimeout, deadlock)
}

// RetryLocked repeats a statement that meets a lock conflict, for at most the given time. The pauses let the clients
// that have queued behind it run.
func RetryLocked(ctx context.Context, atMost time.Duration, statement func() error) error {
	const firstPause, longestPause = 50 * time.Millisecond, 5 * time.Second
	deadline := time.Now().Add(atMost)
	for pause := firstPause; ; pause = min(2*pause, longestPause) {
		err := statement()
		if !IsLockConflict(err) || time.Now().After(deadline) {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

// Exec executes statements in order, and repeats one that meets a lock conflict.
func Exec(ctx context.Context, db Querier, statements ...string) error {
	for _, statement := range statements {
		err := RetryLocked(ctx, StallTimeout, func() error {
			_, err := db.ExecContext(ctx, statement)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}
