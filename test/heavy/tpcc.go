// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"fmt"

	"github.com/pingcap/go-tpc/pkg/measurement"
	"github.com/pingcap/go-tpc/pkg/workload"
	"github.com/pingcap/go-tpc/tpcc"
)

// warehouses is the size of a TPC-C database.
type warehouses int

// tpccTransactions is the TPC-C mix without keying and think times.
func tpccTransactions(how options) activity {
	w := warehouses(how.warehouses)
	return activity{name: "tpcc", clients: how.clients, prepare: w.prepare, check: w.check, connect: func(ctx context.Context, db *sql.DB) (session, error) {
		return w.open(ctx, db, workload.Workloader.Run)
	}}
}

type tpccMethod func(workload.Workloader, context.Context, int) error

// open returns a session that calls one method of go-tpc.
func (w warehouses) open(ctx context.Context, db *sql.DB, method tpccMethod) (_ session, err error) {
	defer recoverInto(&err)
	loader, err := tpcc.NewWorkloader(db, &tpcc.Config{Threads: 1, Parts: 1, Warehouses: int(w), MaxMeasureLatency: measurement.DefaultMaxLatency})
	if err != nil {
		return session{}, err
	}
	thread := loader.InitThread(ctx, 0)
	return session{
		transact: func() (err error) {
			defer recoverInto(&err)
			return method(loader, thread, 0)
		},
		close: func() error {
			loader.CleanupThread(thread, 0)
			return nil
		},
	}, nil
}

// recoverInto returns a panic as an error. go-tpc panics when it cannot connect or prepare a statement.
func recoverInto(err *error) {
	if cause := recover(); cause != nil {
		*err = fmt.Errorf("go-tpc: %v", cause)
	}
}

func (w warehouses) call(ctx context.Context, db *sql.DB, method tpccMethod) error {
	s, err := w.open(ctx, db, method)
	if err != nil {
		return err
	}
	defer func() { _ = s.close() }() // never fails
	return s.transact()
}

func (w warehouses) prepare(ctx context.Context, db *sql.DB) error {
	db.SetMaxIdleConns(1) // otherwise each batch would log in
	defer db.SetMaxIdleConns(0)
	if err := w.call(ctx, db, workload.Workloader.Prepare); err != nil {
		return err
	}
	// Without the index and current statistics, conditions 10 and 12 would scan a table for each customer.
	if _, err := db.ExecContext(ctx, `ALTER TABLE history DROP INDEX idx_h_c_w_id, ADD INDEX customer (h_c_w_id, h_c_d_id, h_c_id);
		ANALYZE TABLE item, stock, customer, history, orders, new_order, order_line`); err != nil {
		return err
	}
	// go-tpc ignores a failed insert. The consistency conditions cover the other tables.
	return expectingNone("incomplete tables", fmt.Sprintf(`SELECT COUNT(*) n FROM item HAVING n <> 100000
		UNION ALL SELECT COUNT(*) n FROM stock HAVING n <> 100000 * %[1]d
		UNION ALL SELECT COUNT(*) n FROM customer HAVING n <> 30000 * %[1]d`, w))(ctx, db)
}

// check verifies the conditions of clause 3.3.2, except the eleventh, which holds only before the first delivery.
func (w warehouses) check(ctx context.Context, db *sql.DB) error {
	return w.call(ctx, db, workload.Workloader.Check)
}
