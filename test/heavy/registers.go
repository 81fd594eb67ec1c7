// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"database/sql"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

const registerCount = 8

// registers runs compare-and-set operations, and records them.
type registers struct {
	history history
	values  atomic.Int64 // the last value that was proposed
	began   time.Time
}

func compareAndSet() activity {
	r := &registers{began: time.Now()}
	return activity{
		name: "compare-and-set", clients: 3, pause: 100 * time.Millisecond, connect: r.connect, after: r.verify,
		prepare: executing("CREATE TABLE registers (id INT PRIMARY KEY, value BIGINT NOT NULL, attempts BIGINT NOT NULL)"),
		before:  executing("REPLACE INTO registers " + selectSeries(registerCount, "n, 0, 0")),
	}
}

func (r *registers) connect(ctx context.Context, db *sql.DB) (session, error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return session{}, err
	}
	var known [registerCount]int64
	return session{close: conn.Close, transact: func() (err error) {
		register := rand.IntN(registerCount)
		known[register], err = r.swap(ctx, conn, register, known[register])
		return err
	}}, nil
}

// swap sets a register to a new value if it has the expected one, and returns the value that it has afterwards.
func (r *registers) swap(ctx context.Context, conn *sql.Conn, register int, expected int64) (int64, error) {
	o := operation{register: register, expected: expected, proposed: r.values.Add(1), called: time.Since(r.began)}
	// Counting the attempt makes a failed comparison a write too. As a read, it could be stale on a partitioned primary.
	result, err := conn.ExecContext(ctx, "UPDATE registers SET value = IF(LAST_INSERT_ID(value) = ?, ?, value), attempts = attempts + 1 WHERE id = ?",
		o.expected, o.proposed, register)
	if err == nil {
		o.found, err = result.LastInsertId()
	}
	o.returned, o.unknown = time.Since(r.began), err != nil
	r.history.add(o)
	return o.result(), err
}

// verify first observes each register once more. Otherwise, the loss of its last update would go unnoticed.
func (r *registers) verify(ctx context.Context, db *sql.DB) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // all writes are done
	for register := range registerCount {
		if _, err := r.swap(ctx, conn, register, -1); err != nil {
			return err
		}
	}
	return r.history.check()
}
