// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// The limits are numbers of polls, one each second.
const briefPolls, quietAttempts, longPolls = 3, 20, 900

var errLongTransaction = errors.New("a long transaction is in the way")

// await polls an instance until a condition holds, and otherwise returns expired.
func (c Creation) await(ctx context.Context, instance, condition string, polls int, expired error) error {
	for range polls {
		var holds bool
		err := c.Instances[instance].QueryRowContext(ctx, "SELECT "+condition).Scan(&holds)
		if err == nil && holds {
			return nil
		}
		if err := errors.Join(err, c.Wait(ctx, time.Second)); err != nil {
			return fmt.Errorf("%s: %w", instance, err)
		}
	}
	return fmt.Errorf("%s: %w", instance, expired)
}

// awaitIndex waits until every instance has applied the last change to the index.
func (c Creation) awaitIndex(ctx context.Context, isVisible string) error {
	condition := fmt.Sprintf("EXISTS (SELECT 1 FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = %s AND TABLE_NAME = %s "+
		"AND INDEX_NAME = %s AND IS_VISIBLE = '%s')", literal(c.Create.Database), literal(c.Create.Table), literal(c.Create.Name), isVisible)
	for instance := range c.Instances {
		if err := c.await(ctx, instance, condition, longPolls, errors.New("the replica lags")); err != nil {
			return err
		}
	}
	return nil
}

// awaitTransactions waits for the end of the transactions that are open now, if their session's ID meets a condition.
func (c Creation) awaitTransactions(ctx context.Context, sessions string, polls int) error {
	open := " FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id " + sessions
	for instance, db := range c.Instances {
		var newest string
		if err := db.QueryRowContext(ctx, "SELECT COALESCE(MAX(trx_started), '2000-01-01')"+open).Scan(&newest); err != nil {
			return fmt.Errorf("%s: %w", instance, err)
		}
		if err := c.await(ctx, instance, "NOT EXISTS (SELECT 1"+open+" AND trx_started <= "+literal(newest)+")", polls, errLongTransaction); err != nil {
			return err
		}
	}
	return nil
}

// awaitQuiet waits until only short transactions use the table. An applier has no lock timeout, so the readers of a
// replica would queue behind a long one.
func (c Creation) awaitQuiet(ctx context.Context) (err error) {
	users := "IN (SELECT PROCESSLIST_ID FROM performance_schema.metadata_locks JOIN performance_schema.threads ON THREAD_ID = OWNER_THREAD_ID " +
		"WHERE OBJECT_SCHEMA = " + literal(c.Create.Database) + " AND OBJECT_NAME = " + literal(c.Create.Table) + ")"
	for range quietAttempts {
		if err = c.awaitTransactions(ctx, users, briefPolls); !errors.Is(err, errLongTransaction) {
			break
		}
	}
	return err
}
