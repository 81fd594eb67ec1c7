// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// redateEventRecords keeps the records of scheduled events valid after a dump is loaded. A record applies to one
// modification time, and loading the dump gives every event a new one.
func redateEventRecords(ctx context.Context, db *sql.DB) error {
	tables, err := queryStrings(ctx, db, `SELECT TABLE_NAME FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = 'mysql' AND TABLE_NAME = '`+naming.TableEvents+`'`)
	if err != nil || len(tables) == 0 {
		return err
	}
	const table = "mysql." + naming.TableEvents
	_, err = db.ExecContext(ctx, `UPDATE `+table+` r JOIN information_schema.EVENTS e
		ON r.event_schema = CONVERT(e.EVENT_SCHEMA USING utf8mb4) COLLATE utf8mb4_bin
			AND r.event_name = CONVERT(e.EVENT_NAME USING utf8mb4) COLLATE utf8mb4_bin
		SET r.last_altered = UNIX_TIMESTAMP(e.LAST_ALTERED)`)
	if err != nil {
		return fmt.Errorf("update the records of scheduled events: %w", err)
	}
	return nil
}
