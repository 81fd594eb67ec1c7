// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"
)

// activity is one kind of work, with its tables and its checks. Any of its tasks may be nil.
type activity struct {
	name    string
	clients int
	// pause is how long a client waits after each transaction.
	pause time.Duration
	// long is true if a statement may exceed shortTimeout.
	long bool
	// prepare creates the tables, and check verifies them.
	prepare, check task
	// before and after run at the beginning and at the end of each run.
	before, after task
	connect       connectFunc
}

type (
	task        func(context.Context, *sql.DB) error
	connectFunc func(context.Context, *sql.DB) (session, error)
)

// session is the connection of one client. It is closed after its first error.
type session struct{ transact, close func() error }

// periodicPause separates the large statements. It bounds the binlogs at about 8 GB an hour.
const periodicPause = 20 * time.Second

// selectActivities returns the activities in the order in which they are prepared. The scans come after TPC-C, because
// their table supplies what the others lack to exceed the buffer pool.
func selectActivities(how options) ([]activity, error) {
	all := []activity{
		tpccTransactions(how), indexUpdates(how.updatedRows), sorts(), schemaChanges(), cascades(), largeRows(), scans(), largeTransactions(), compareAndSet(),
	}
	for _, name := range []string{how.only, how.without} {
		if name != "" && !slices.ContainsFunc(all, func(a activity) bool { return a.name == name }) {
			return nil, fmt.Errorf("there is no activity %q", name)
		}
	}
	if how.only == "" {
		return slices.DeleteFunc(all, func(a activity) bool { return a.name == how.without }), nil
	}
	all = slices.DeleteFunc(all, func(a activity) bool { return a.name != how.only })
	all[0].clients, all[0].pause = how.clients, 0
	return all, nil
}

// each runs one task of every activity, and returns all errors.
func each(ctx context.Context, db *sql.DB, all []activity, choose func(activity) task) (failed error) {
	for _, a := range all {
		if do := choose(a); do != nil {
			if err := do(ctx, db); err != nil {
				failed = errors.Join(failed, fmt.Errorf("%s: %w", a.name, err))
			}
		}
	}
	return failed
}

// repeating returns sessions that run the statements that next returns.
func repeating(next func() string) connectFunc {
	return func(ctx context.Context, db *sql.DB) (session, error) {
		conn, err := db.Conn(ctx)
		if err != nil {
			return session{}, err
		}
		return session{close: conn.Close, transact: func() error {
			_, err := conn.ExecContext(ctx, next())
			return err
		}}, nil
	}
}

func executing(statements string) task {
	return func(ctx context.Context, db *sql.DB) error {
		_, err := db.ExecContext(ctx, statements)
		return err
	}
}

// expectingNone returns a check that fails if the query returns rows.
func expectingNone(what, query string) task {
	return func(ctx context.Context, db *sql.DB) error {
		var n int
		if err := db.QueryRowContext(ctx, "SELECT COUNT(*) FROM ("+query+") violations").Scan(&n); err != nil || n == 0 {
			return err
		}
		return fmt.Errorf("found %d %s", n, what)
	}
}

// selectSeries returns a query with one row for each n from 0 to count-1. MySQL 5.7 has no recursive queries.
func selectSeries(count int, columns string) string {
	const digit = "(SELECT 0 d UNION SELECT 1 UNION SELECT 2 UNION SELECT 3) "
	sum, tables := "t1.d", digit+"t1"
	for weight := 4; weight < count; weight *= 4 {
		sum, tables = fmt.Sprintf("%s + %d * t%[2]d.d", sum, weight), fmt.Sprintf("%s, %st%d", tables, digit, weight)
	}
	return fmt.Sprintf("SELECT %s FROM (SELECT %s n FROM %s ORDER BY n LIMIT %d) s", columns, sum, tables, count)
}
