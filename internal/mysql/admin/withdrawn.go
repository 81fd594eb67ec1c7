// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// withdrawals is the replicated table of the tenants that the cluster no longer selects. It is created with its first
// row. Without it, a new primary would run their events, and a standby site would keep their sessions.
const withdrawals = "mysql.keelson_withdrawn"

const createWithdrawals = `CREATE TABLE IF NOT EXISTS ` + withdrawals + ` (namespace VARCHAR(63) NOT NULL PRIMARY KEY)
	ENGINE = InnoDB, ROW_FORMAT = DYNAMIC, CHARSET = utf8mb4, COLLATE = utf8mb4_0900_as_ci,
	COMMENT = 'Namespaces that may no longer use the cluster; maintained by the MySQL operator'`

// RecordWithdrawn stores which namespaces are withdrawn. One that is in neither list keeps its state.
func (s *Session) RecordWithdrawn(ctx context.Context, withdrawn, selected []string) error {
	rows, err := queryIfExists(ctx, s.conn, withdrawals, `SELECT namespace FROM `+withdrawals)
	if err != nil {
		return err
	}
	var statements []string
	recorded := slices.Concat(rows...)
	if len(recorded) == 0 && len(withdrawn) > 0 {
		statements = append(statements, createWithdrawals)
	}
	for _, namespace := range withdrawn {
		if !slices.Contains(recorded, namespace) {
			statements = append(statements, `INSERT INTO `+withdrawals+` VALUES (`+mysql.Quote(namespace)+`)`)
		}
	}
	for _, namespace := range recorded {
		if slices.Contains(selected, namespace) {
			statements = append(statements, `DELETE FROM `+withdrawals+` WHERE namespace = `+mysql.Quote(namespace))
		}
	}
	for _, statement := range statements {
		if err := s.write(ctx, "record the withdrawn namespaces", statement); err != nil {
			return err
		}
	}
	return nil
}

// Withdrawn is the set of the names of withdrawn tenants, as the server spells them.
type Withdrawn map[Name]bool

// ReadWithdrawn returns the names of the namespaces that RecordWithdrawn has stored. It omits a user with an unlocked
// account, because a MySQLUser can unlock that before the record is removed.
func ReadWithdrawn(ctx context.Context, db resultset.Querier) (Withdrawn, error) {
	rows, err := queryIfExists(ctx, db, withdrawals, `SELECT 1 FROM `+withdrawals+` LIMIT 1`)
	if len(rows) > 0 {
		rows, err = queryIfExists(ctx, db, owners, `SELECT kind, IF(kind = 'database' AND @@lower_case_table_names, LOWER(name), name)
			FROM `+withdrawals+` JOIN `+owners+` USING (namespace) WHERE kind = 'database'
			OR CONVERT(name USING utf8mb3) COLLATE utf8mb3_bin NOT IN (SELECT User FROM mysql.user WHERE account_locked = 'N')`)
	}
	names := Withdrawn{}
	for _, row := range rows {
		names[Name{row[0], row[1]}] = true
	}
	return names, err
}

// HasEvent reports whether a scheduled event is in the database of a withdrawn tenant, or runs as one of its accounts.
func (w Withdrawn) HasEvent(database, definer string) bool {
	user := definer[:max(0, strings.LastIndex(definer, "@"))]
	return w[Name{KindDatabase, database}] || w[Name{KindUser, user}]
}

// endEvents kills the sessions that execute an event of a withdrawn tenant. A disabled event would finish its current
// execution, which can be an endless loop. The session's database is used only if the event is unknown, because it
// changes during the call of a routine.
func (s *Session) endEvents(ctx context.Context, w Withdrawn) error {
	if len(w) == 0 {
		return nil
	}
	rows, err := s.query(ctx, `SELECT t.PROCESSLIST_ID, COALESCE(CAST(e.EVENT_SCHEMA AS BINARY), CAST(t.PROCESSLIST_DB AS BINARY), ''),
		COALESCE(e.DEFINER, '') FROM performance_schema.threads t
		LEFT JOIN performance_schema.events_statements_current c ON c.THREAD_ID = t.THREAD_ID AND c.OBJECT_TYPE = 'EVENT'
		LEFT JOIN information_schema.EVENTS e ON CONVERT(e.EVENT_SCHEMA USING utf8mb4) COLLATE utf8mb4_0900_as_ci = c.OBJECT_SCHEMA
			AND CONVERT(e.EVENT_NAME USING utf8mb4) COLLATE utf8mb4_0900_as_ci = c.OBJECT_NAME
		WHERE t.NAME = 'thread/sql/event_worker' AND t.PROCESSLIST_ID IS NOT NULL`)
	for _, row := range rows {
		if w.HasEvent(row[1], row[2]) {
			err = errors.Join(err, s.kill(ctx, row[0]))
		}
	}
	if err != nil {
		return fmt.Errorf("stop the running events: %w", err)
	}
	return nil
}
