// SPDX-License-Identifier: Apache-2.0

package collector

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/statements"
)

// innodbQuery omits a counter that innodb_monitor_disable has stopped, because its value is stale.
const innodbQuery = statements.Select + "NAME, `COUNT`" + ` FROM information_schema.INNODB_METRICS
	WHERE NAME IN ('lock_deadlocks', 'trx_rseg_history_len') AND STATUS = 'enabled'`

func readInnoDB(ctx context.Context, db *sql.DB, b *batch) error {
	var (
		name  string
		value float64
	)
	metrics := map[string]string{"lock_deadlocks": deadlocks, "trx_rseg_history_len": purgeBacklog}
	if err := resultset.Each(ctx, db, innodbQuery, []any{&name, &value}, func() { b.add(metrics[name], value) }); err != nil {
		return fmt.Errorf("read the InnoDB metrics: %w", err)
	}
	return nil
}
