// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"context"
	"database/sql"
	"fmt"
	"time"

	"github.com/go-logr/logr"
)

// connect returns a connection on which mysqld stops a SELECT after limit. Canceling the context instead would leave a
// blocked session behind, and use up the connections that are reserved for the manager and the replicas.
//
// The other variables override global settings that would change or log the results. InnoDB reports times in the
// system's time zone, and cached table statistics are up to a day old and would be written to the data dictionary.
func connect(ctx context.Context, db *sql.DB, limit time.Duration) (*sql.Conn, error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("connect to mysqld: %w", err)
	}
	_, err = conn.ExecContext(ctx, `SET SESSION max_execution_time = ?, lock_wait_timeout = 2, time_zone = 'SYSTEM',
		information_schema_stats_expiry = 0, sql_big_selects = 1, sql_select_limit = 18446744073709551615,
		long_query_time = 3600 /*!80030 , show_gipk_in_create_table_and_information_schema = 1 */`, limit.Milliseconds())
	if err != nil {
		_ = conn.Close() // the first error says more
		return nil, fmt.Errorf("set up the session: %w", err)
	}
	return conn, nil
}

// failures logs the first of a series of failures, because the cause usually lasts for many attempts.
type failures struct{ failing bool }

func (f *failures) log(log logr.Logger, err error, message string) {
	if err != nil && !f.failing {
		log.Error(err, message)
	}
	f.failing = err != nil
}
