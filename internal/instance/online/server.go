// SPDX-License-Identifier: Apache-2.0

package online

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/go-sql-driver/mysql"
)

// refusedError is a setting that cannot be applied, however often it is tried.
type refusedError string

func (e refusedError) Error() string { return string(e) }

// restartError is a change that only a restart can make.
type restartError string

func (e restartError) Error() string { return string(e) }

// variables reads and sets global variables. Every name must be from the catalog, because it becomes part of the SQL.
type variables struct{ db *sql.DB }

// read returns the values of variables, with "" for NULL.
func (v variables) read(ctx context.Context, names ...string) (map[string]string, error) {
	values := make([]sql.NullString, len(names))
	into := make([]any, len(names))
	for i := range values {
		into[i] = &values[i]
	}
	// The names are from the catalog.
	if err := v.db.QueryRowContext(ctx, "SELECT @@GLOBAL."+strings.Join(names, ", @@GLOBAL.")).Scan(into...); err != nil {
		return nil, fmt.Errorf("read variables: %w", err)
	}
	out := make(map[string]string, len(names))
	for i, name := range names {
		out[name] = values[i].String
	}
	return out, nil
}

// changedSinceStartup reports whether any session has set a variable.
func (v variables) changedSinceStartup(ctx context.Context, name string) (changed bool, err error) {
	const query = "SELECT VARIABLE_SOURCE = 'DYNAMIC' FROM performance_schema.variables_info WHERE VARIABLE_NAME = ?"
	if err := v.db.QueryRowContext(ctx, query, name).Scan(&changed); err != nil {
		return false, fmt.Errorf("read the source of %s: %w", name, err)
	}
	return changed, nil
}

// set assigns the first operand that mysqld accepts. If there is none, it returns a refusedError with mysqld's error
// for the first.
func (v variables) set(ctx context.Context, name string, candidates ...operand) error {
	var refusal error
	for _, o := range candidates {
		if name == keyMaxConnections {
			// The manager may have begun to block connections since the value was read.
			o.sql = "IF(@@GLOBAL.max_connections = " + connectionsBlocked + ", " + connectionsBlocked + ", " + o.sql + ")"
		}
		_, err := v.db.ExecContext(ctx, "SET GLOBAL "+name+" = "+o.sql, o.args...)
		if err == nil {
			return nil
		}
		my, answered := errors.AsType[*mysql.MySQLError](err)
		if !answered || isTransient(my.Number) {
			return fmt.Errorf("set %s: %w", name, err)
		}
		if refusal == nil {
			refusal = refusedError(fmt.Sprintf("mysqld refused %s: %v", name, my))
		}
	}
	return refusal
}

// isTransient reports whether a server error is unrelated to the value.
func isTransient(number uint16) bool {
	const tooManyConnections, accessDenied, shutdown, lockWaitTimeout, interrupted = 1040, 1045, 1053, 1205, 1317
	return slices.Contains([]uint16{tooManyConnections, accessDenied, shutdown, lockWaitTimeout, interrupted}, number)
}

// readPool returns the state of the buffer pool.
func (v variables) readPool(ctx context.Context) (pool, error) {
	const status = "(SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = ?)"
	const query = "SELECT @@innodb_buffer_pool_size, @@innodb_buffer_pool_chunk_size * @@innodb_buffer_pool_instances, " +
		"@@innodb_buffer_pool_instances, @@innodb_page_size * CAST(" + status + " AS UNSIGNED), " + status
	var p pool
	err := v.db.QueryRowContext(ctx, query, "Innodb_buffer_pool_pages_total", "Innodb_buffer_pool_resize_status_code").
		Scan(&p.size, &p.unit, &p.instances, &p.allocated, &p.status)
	if err != nil {
		return p, fmt.Errorf("read the state of the buffer pool: %w", err)
	}
	return p, nil
}
