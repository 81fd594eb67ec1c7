// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/schema"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// readKeyless returns the largest tables without a key by which a replica can look up a row. It opens only those
// without a key, and joins the views itself, because the server's plan for that join can be quadratic.
func readKeyless(ctx context.Context, conn *sql.Conn) ([]signals.KeylessTable, error) {
	var t signals.KeylessTable
	keyed := map[signals.KeylessTable]bool{}
	// A replica does not use a functional index, and a unique key allows many rows with NULL.
	err := resultset.Each(ctx, conn, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.STATISTICS
		WHERE NON_UNIQUE = 0 AND TABLE_SCHEMA`+userSchemas+`
		GROUP BY TABLE_SCHEMA, TABLE_NAME, INDEX_NAME HAVING MAX(NULLABLE = 'YES' OR COLUMN_NAME IS NULL) = 0`,
		[]any{&t.Schema, &t.Table}, func() { keyed[t] = true })
	if err != nil {
		return nil, fmt.Errorf("read the unique keys: %w", err)
	}
	var keyless []signals.KeylessTable
	err = resultset.Each(ctx, conn, `SELECT TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES
		WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA`+userSchemas, []any{&t.Schema, &t.Table}, func() {
		if !keyed[t] {
			keyless = append(keyless, t)
		}
	})
	if err != nil {
		return nil, fmt.Errorf("list the tables: %w", err)
	}
	for i, t := range keyless {
		// MAX returns a row also for a table that has been dropped meanwhile.
		err := conn.QueryRowContext(ctx, `SELECT COALESCE(MAX(TABLE_ROWS), 0) FROM information_schema.TABLES
			WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`, t.Schema, t.Table).Scan(&keyless[i].Rows)
		if err != nil {
			return nil, fmt.Errorf("read the size of a table without a key: %w", err)
		}
	}
	return schema.LargestKeyless(keyless), nil
}
