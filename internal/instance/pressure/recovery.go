// SPDX-License-Identifier: Apache-2.0

package pressure

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	// recoveryTime is how long the buffer pool stays reduced at least.
	recoveryTime = 30 * time.Second
	// refetchTime replaces it while the transaction that caused the kill may still have to be received again.
	refetchTime = 10 * time.Minute
)

// oldestTransaction returns the transaction that any applier has worked on longest, and whether that is long.
const oldestTransaction = `SELECT APPLYING_TRANSACTION, APPLYING_TRANSACTION_START_APPLY_TIMESTAMP < NOW() - INTERVAL 5 SECOND
	FROM performance_schema.replication_applier_status_by_worker WHERE APPLYING_TRANSACTION <> '' AND SERVICE_STATE = 'ON'
	ORDER BY APPLYING_TRANSACTION_START_APPLY_TIMESTAMP LIMIT 1`

// watchRecovery records what a server with a reduced buffer pool applies, and ends the shortage when it is past that.
// Package online then enlarges the pool.
func (g *guard) watchRecovery(ctx context.Context, feed *wire.Feed) error {
	shortage, exists := mysqld.ReadShortage(g.paths)
	if !exists || g.startID == "" {
		return nil
	}
	var transaction string
	var long bool
	if err := g.db.QueryRowContext(ctx, oldestTransaction).Scan(&transaction, &long); err != nil && !errors.Is(err, sql.ErrNoRows) {
		return fmt.Errorf("read the applier's transaction: %w", err)
	}
	if !long && g.isPast(ctx, shortage.Transaction, feed) {
		g.log.Info("Restoring the buffer pool: mysqld has recovered")
		return mysqld.EndShortage(g.paths)
	}
	if next := shortage.Applying(transaction, g.startID, g.paths.Cgroup.MemoryLimit()); transaction != "" && next != shortage {
		return next.Write(g.paths)
	}
	return nil
}

// isPast reports whether the transaction that was last seen, which may be "", is executed or will not return.
func (g *guard) isPast(ctx context.Context, transaction string, feed *wire.Feed) (is bool) {
	switch up := time.Since(g.started); {
	case up >= refetchTime:
		return true
	case up < recoveryTime, transaction == "" && feed != nil:
		return false
	}
	err := g.db.QueryRowContext(ctx, `SELECT GTID_SUBSET(?, @@GLOBAL.gtid_executed)`, transaction).Scan(&is)
	return err == nil && is
}
