// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

const (
	// maxFailures keeps a reply within the size of a gRPC message.
	maxFailures = 2000
	// statementTimeout bounds a statement that concerns one table. It is longer than the server's own limits.
	statementTimeout = 30 * time.Second
)

// Server error numbers.
const (
	erServerShutdown   = 1053
	erLockWaitTimeout  = 1205
	erDeadlock         = 1213
	erQueryInterrupted = 1317
	erQueryTimeout     = 3024
)

type table struct{ schema, name string }

// openTables opens the named tables and views, or all if none is named, and returns those that fail.
func openTables(ctx context.Context, conn *sql.Conn, named []table) (*wire.OpenReply, error) {
	failed, err := failingTables(ctx, conn, named)
	if err != nil {
		return nil, err
	}
	// A schema change may have been half applied, or have held a lock, so each gets a second attempt.
	reply := &wire.OpenReply{}
	for _, t := range failed {
		err := openTable(ctx, conn, t)
		switch {
		case err == nil:
			continue
		case isInconclusive(err):
			return nil, fmt.Errorf("open %s.%s: %w", t.schema, t.name, err)
		}
		if reply.Truncated = len(reply.Failures) == maxFailures; reply.Truncated {
			break
		}
		reply.Failures = append(reply.Failures, &wire.OpenFailure{
			Table: &wire.TableName{Schema: t.schema, Name: t.name}, Error: shorten(err.Error()),
		})
	}
	var urn string
	err = eachRow(ctx, conn, `SELECT component_urn FROM mysql.component`, []any{&urn}, func() {
		reply.Components = append(reply.Components, strings.TrimPrefix(urn, "file://"))
	})
	if err != nil {
		return nil, fmt.Errorf("list components: %w", err)
	}
	return reply, nil
}

// failingTables returns the named tables, or else those that fail at the first attempt and have not been dropped since.
func failingTables(ctx context.Context, conn *sql.Conn, named []table) ([]table, error) {
	if len(named) > 0 {
		return named, nil
	}
	all, err := listTables(ctx, conn)
	if err != nil {
		return nil, err
	}
	failed := map[table]bool{}
	for _, t := range all {
		if err := openTable(ctx, conn, t); mysql.ErrorNumber(err) != 0 {
			failed[t] = true
		} else if err != nil {
			return nil, fmt.Errorf("open %s.%s: %w", t.schema, t.name, err)
		}
	}
	if len(failed) == 0 {
		return nil, nil
	}
	all, err = listTables(ctx, conn)
	return slices.DeleteFunc(all, func(t table) bool { return !failed[t] }), err
}

func listTables(ctx context.Context, conn *sql.Conn) (all []table, err error) {
	var t table
	err = eachRow(ctx, conn, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES
		WHERE TABLE_SCHEMA NOT IN `+systemSchemas+` ORDER BY 1, 2`, []any{&t.schema, &t.name}, func() { all = append(all, t) })
	if err != nil {
		return nil, fmt.Errorf("list tables: %w", err)
	}
	return all, nil
}

// openTable executes a query for no rows. Preparing it would not be enough, because a component's function checks its
// arguments only at execution. Without a default schema, a missing function would be reported as "No database
// selected".
func openTable(ctx context.Context, conn *sql.Conn, t table) error {
	ctx, cancel := context.WithTimeout(ctx, statementTimeout)
	defer cancel()
	if _, err := conn.ExecContext(ctx, `USE `+identifier.Quote(t.schema)); err != nil {
		return err
	}
	//nolint:gosec // the name is quoted
	_, err := conn.ExecContext(ctx, `SELECT /*+ MAX_EXECUTION_TIME(10000) */ * FROM `+identifier.Quote(t.name)+` LIMIT 0`)
	if mysql.ErrorNumber(err) == erQueryTimeout {
		return nil // the view was opened, and the optimizer has been evaluating a constant part of it
	}
	return err
}

// isInconclusive reports whether an error says nothing about the table.
func isInconclusive(err error) bool {
	return slices.Contains([]uint16{0, erServerShutdown, erLockWaitTimeout, erDeadlock, erQueryInterrupted}, mysql.ErrorNumber(err))
}
