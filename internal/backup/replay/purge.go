// SPDX-License-Identifier: Apache-2.0

package replay

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/support/backoff"
)

// purgeIdleTimeout ends the wait for history that InnoDB does not purge yet.
const purgeIdleTimeout = 3 * time.Second

// awaitPurge returns when InnoDB has at most a number of transactions left to purge. A replay can outrun the purge, and
// the undo logs and old versions of large values would then grow with the binlogs.
func awaitPurge(ctx context.Context, db *sql.DB, transactions int64) error {
	const metric = `(SELECT COUNT FROM information_schema.INNODB_METRICS WHERE NAME = `
	var last int64
	for active := time.Now(); time.Since(active) < purgeIdleTimeout; {
		var history, pages int64
		err := db.QueryRowContext(ctx, `SELECT `+metric+`'trx_rseg_history_len'), `+metric+`'purge_undo_log_pages')`).Scan(&history, &pages)
		if err != nil {
			return fmt.Errorf("read the state of the purge: %w", err)
		}
		if history <= transactions {
			break
		}
		if pages != last {
			active, last = time.Now(), pages
		}
		if !backoff.Sleep(ctx, pollInterval) {
			return context.Cause(ctx)
		}
	}
	return nil
}
