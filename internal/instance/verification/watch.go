// SPDX-License-Identifier: Apache-2.0

package verification

import (
	"context"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/inexact"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// watchInterval is the least time between two looks at the tables.
const watchInterval = 5 * time.Second

// watcher finds the tables that have changed among those with a generated column that depends on the session.
type watcher struct {
	// columns has the quoted columns of those tables, as of a count of DDL statements.
	columns    map[content.Key][]string
	statements string
	// updated is when each table last changed. It is missing if a further change could get the same second.
	updated map[content.Key]string
	// executed is the primary's GTID set at the last look that left nothing open.
	executed string
	next     time.Time
}

func (w *watcher) isDue(executed string, now time.Time) bool {
	return !now.Before(w.next) && (executed != w.executed || len(w.updated) < len(w.columns))
}

func (w *watcher) look(ctx context.Context, db tables.Querier, executed string) (changed []content.Key, _ error) {
	began := time.Now()
	defer func() { w.next = began.Add(max(watchInterval, watching.period(time.Since(began)))) }()
	if err := w.list(ctx, db); err != nil {
		return nil, err
	}
	updated := map[content.Key]string{}
	for table := range w.columns {
		rows, err := tables.Query(ctx, db, `SELECT UPDATE_TIME, UPDATE_TIME > NOW() - INTERVAL 2 SECOND FROM information_schema.TABLES
			WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`, table.Name.Database, table.Name.Table)
		if err != nil {
			return changed, err
		}
		row := append(slices.Concat(rows...), "", "")
		if last, seen := w.updated[table]; !seen || last != row[0] {
			changed = append(changed, table)
		}
		if row[1] != "1" {
			updated[table] = row[0]
		}
	}
	w.updated, w.executed = updated, executed
	return changed, nil
}

// list reads all columns only after DDL. The Performance Schema counts a statement when it has ended.
func (w *watcher) list(ctx context.Context, db tables.Querier) error {
	count, err := tables.QueryRow(ctx, db, `SELECT SUM(COUNT_STAR) FROM performance_schema.events_statements_summary_global_by_event_name
		WHERE EVENT_NAME IN ('statement/sql/create_table', 'statement/sql/alter_table', 'statement/sql/rename_table')`)
	if err != nil || w.columns != nil && count[0] == w.statements {
		return err
	}
	zoned, others, err := inexact.SessionColumns(ctx, db)
	if err != nil {
		return err
	}
	w.columns, w.statements = map[content.Key][]string{}, count[0]
	for _, column := range slices.Concat(zoned, others) {
		table := content.Key{Kind: content.KindTable, Name: tables.Name{Database: column[0], Table: column[1]}}
		w.columns[table] = append(w.columns[table], identifier.Quote(column[2]))
	}
	return nil
}
