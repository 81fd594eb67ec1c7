// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sandbox"
)

const (
	sampleTimeout = 5 * time.Minute
	// failed is the row count of a sample that did not complete.
	failed = math.MaxInt64 / 4
)

// runner runs samples on the copy.
type runner struct {
	db   *sql.DB
	conn *sql.Conn
}

func newRunner(ctx context.Context, admin *sql.DB, socket string) (*runner, error) {
	db, err := sandbox.Open(ctx, admin, socket, "SELECT, UPDATE, DELETE, SHOW VIEW")
	if err != nil {
		return nil, err
	}
	r := &runner{db: db}
	if r.conn, err = db.Conn(ctx); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return r, nil
}

func (r *runner) close() { _ = errors.Join(r.conn.Close(), r.db.Close()) } // the copy is discarded

func (r *runner) enter(ctx context.Context, q query) error {
	return sandbox.Enter(ctx, r.conn, q.schema, sandbox.ParsingModes(q.mode))
}

// explain returns nothing for a sample that the server refuses, such as one that the instance has truncated.
func (r *runner) explain(ctx context.Context, q query) ([]*index.Access, error) {
	if err := r.enter(ctx, q); err != nil {
		return nil, unlessRefused(err)
	}
	text, err := sandbox.Rewritten(ctx, r.db, r.conn, q.sample, sampleTimeout)
	if text == "" {
		return nil, unlessRefused(err)
	}
	return index.Accesses(text), err
}

// rowsRead runs a sample in a transaction that it rolls back.
func (r *runner) rowsRead(ctx context.Context, q query) (int64, error) {
	if err := errors.Join(r.enter(ctx, q), execAll(ctx, r.conn, "BEGIN")); err != nil {
		return 0, err
	}
	before, beforeErr := sandbox.RowsRead(ctx, r.conn)
	refusal := execWithin(ctx, r.db, r.conn, q.sample, sampleTimeout)
	after, afterErr := sandbox.RowsRead(ctx, r.conn)
	err := errors.Join(beforeErr, unlessRefused(refusal), afterErr, execAll(ctx, r.conn, "ROLLBACK"))
	if refusal != nil {
		return failed, err
	}
	return after - before, err
}
