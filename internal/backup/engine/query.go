// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// queryRows returns a result that has no NULL as text.
func queryRows(ctx context.Context, db *sql.DB, query string) ([][]string, error) {
	rows, err := resultset.Strings(ctx, db, query)
	if err != nil {
		return nil, fmt.Errorf("read the data dictionary: %w", err)
	}
	return rows, nil
}

// queryStrings returns the first column of a result.
func queryStrings(ctx context.Context, db *sql.DB, query string) ([]string, error) {
	rows, err := queryRows(ctx, db, query)
	var values []string
	for _, row := range rows {
		values = append(values, row[0])
	}
	return values, err
}

// inSession executes statements in one session, until one fails.
func inSession(ctx context.Context, db *sql.DB, statements ...string) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // back to the pool
	for _, statement := range statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
