// SPDX-License-Identifier: Apache-2.0

package catchup

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// workersQuery lists the busy workers, oldest transaction first, with the tables that each has locked or waits for. A
// worker holds these locks until it commits.
const workersQuery = `SELECT w.THREAD_ID, COALESCE(LEFT(t.PROCESSLIST_INFO, 1024), ''), COALESCE(l.OBJECT_SCHEMA, ''),
		COALESCE(l.OBJECT_NAME, ''), l.LOCK_STATUS <=> 'PENDING' AS pending
	FROM performance_schema.replication_applier_status_by_worker w
	JOIN performance_schema.threads t ON t.THREAD_ID = w.THREAD_ID
	LEFT JOIN performance_schema.metadata_locks l ON l.OWNER_THREAD_ID = w.THREAD_ID AND l.OBJECT_TYPE = 'TABLE'
		AND l.OBJECT_SCHEMA <> 'mysql' AND (l.LOCK_TYPE = 'SHARED_WRITE' OR l.LOCK_STATUS = 'PENDING')
	WHERE w.CHANNEL_NAME = '' AND w.APPLYING_TRANSACTION <> ''
	ORDER BY CAST(SUBSTRING_INDEX(w.APPLYING_TRANSACTION, ':', -1) AS UNSIGNED), pending DESC LIMIT 200`

// keylessQuery also accepts a unique key without NULLs, which information_schema shows as the primary key.
const keylessQuery = `SELECT COALESCE(SUM(COLUMN_KEY = 'PRI') = 0, FALSE) FROM information_schema.COLUMNS
	WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`

// maxTables limits the tables whose keys one sample looks up.
const maxTables = 16

type workerRow struct {
	thread                  uint64
	statement, schema, name string
	pending                 bool
}

// readWork samples the applier's workers. Only for a stalled applier does it list row locks, which slows InnoDB.
func readWork(ctx context.Context, pool *sql.DB, estimate *wire.CatchUp) (w work, err error) {
	db, err := pool.Conn(ctx)
	if err != nil {
		return w, fmt.Errorf("connect: %w", err)
	}
	defer func() { _ = db.Close() }() // back to the pool
	if _, err := db.ExecContext(ctx, `SET SESSION show_gipk_in_create_table_and_information_schema = ON`); err != nil {
		return w, fmt.Errorf("show generated primary keys: %w", err)
	}
	if w, err = listWork(ctx, db); err != nil || !mayBeBlocked(estimate) {
		return w, err
	}
	blockers, err := listBlockers(ctx, db)
	w.blocked = len(blockers) > 0
	return w, err
}

func mayBeBlocked(estimate *wire.CatchUp) bool {
	return estimate.GetStalledMilliseconds() >= lagging.Milliseconds()
}

func listWork(ctx context.Context, db *sql.Conn) (w work, err error) {
	var row workerRow
	var rows []workerRow
	into := []any{&row.thread, &row.statement, &row.schema, &row.name, &row.pending}
	if err := resultset.Each(ctx, db, workersQuery, into, func() { rows = append(rows, row) }); err != nil {
		return w, fmt.Errorf("list the applier's workers: %w", err)
	}
	if len(rows) == 0 {
		return w, nil
	}
	first := rows[0]
	w.statement, w.waitsForLock = first.statement, first.pending
	known := map[string]table{}
	for _, r := range slices.DeleteFunc(rows, func(r workerRow) bool { return r.name == "" }) {
		name := identifier.Quote(r.schema, r.name)
		t, found := known[name]
		if t.name = name; !found && len(known) < maxTables {
			if err := db.QueryRowContext(ctx, keylessQuery, r.schema, r.name).Scan(&t.keyless); err != nil {
				return w, fmt.Errorf("look up the primary key of %s: %w", name, err)
			}
			known[name] = t
		}
		if w.all = append(w.all, t); r.thread == first.thread {
			w.oldest = append(w.oldest, t)
		}
	}
	return w, nil
}
