// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// divide returns the tables that must stay locked, and the parts of the others. Small tables come first, because DDL
// on a table that has been copied does no harm.
func (j *job) divide(ctx context.Context, s schema) (locked, parts []tables.Part, _ error) {
	for i, t := range s.tables {
		whole := tables.Part{Table: t, Writers: j.threads()}
		if !s.listed[i].Transactional() {
			locked = append(locked, whole)
			continue
		}
		ranges, err := tables.Divide(ctx, j.source.DB, t.Name, t.DataBytes)
		if err != nil {
			return nil, nil, fmt.Errorf("read the keys of %s: %w", t.Name, err)
		}
		if len(ranges.Conditions) == 0 || !t.Divisible() {
			parts = append(parts, whole)
			continue
		}
		for _, condition := range ranges.Conditions {
			parts = append(parts, tables.Part{Table: t, Condition: condition, Writers: 1})
		}
	}
	slices.SortStableFunc(parts, func(a, b tables.Part) int { return cmp.Compare(a.Table.DataBytes, b.Table.DataBytes) })
	return locked, parts, nil
}

// sessionPool has the sessions of one snapshot. A lost one cannot be replaced, but any other reads the same rows.
type sessionPool struct {
	idle  chan *sql.Conn
	alive atomic.Int64
}

// copyParts discards the sessions when it returns.
func (j *job) copyParts(ctx context.Context, w *ddlWatch, sessions []*sql.Conn, parts []tables.Part) error {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	queue, pool := make(chan *tables.Part, len(parts)), &sessionPool{idle: make(chan *sql.Conn, len(sessions))}
	for i := range parts {
		queue <- &parts[i]
	}
	close(queue)
	for _, conn := range sessions {
		pool.idle <- conn
		pool.alive.Add(1)
	}
	var group sync.WaitGroup
	for range j.threads() {
		group.Go(func() {
			for part := range queue {
				if err := j.copyOnAnySession(ctx, pool, *part); err != nil {
					fail(fmt.Errorf("copy table %s: %w", part.Table.Name, err))
					return
				}
				w.copied(part.Table.Name)
			}
		})
	}
	group.Wait()
	for _, conn := range sessions {
		tables.Discard(conn)
	}
	return context.Cause(ctx)
}

func (j *job) threads() int { return cmp.Or(j.Task.Import.Threads, defaultThreads) }

func (j *job) copyOnAnySession(ctx context.Context, pool *sessionPool, part tables.Part) error {
	for {
		var conn *sql.Conn
		select {
		case conn = <-pool.idle:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
		var written atomic.Int64
		err := j.copyPart(ctx, conn, part, func(bytes int64) { written.Add(bytes); j.Report.Add(bytes) })
		if err == nil {
			pool.idle <- conn
			return nil
		}
		tables.Discard(conn)
		if !tables.IsDisconnect(err) || pool.alive.Add(-1) == 0 {
			return err
		}
		j.Log.Info("A connection was lost; continuing on another one", "table", part.Table.Name.String(), "cause", err.Error())
		if failed := j.removePart(ctx, part); failed != nil {
			return fmt.Errorf("%w; remove the rows of the interrupted read: %w", err, failed)
		}
		j.Report.Add(-written.Load())
	}
}

// removePart recreates a whole table, because TRUNCATE would reset its AUTO_INCREMENT counter.
func (j *job) removePart(ctx context.Context, part tables.Part) error {
	name := part.Table.Name.String()
	if part.Condition == "" {
		return errors.Join(tables.Exec(ctx, j.db, "DROP TABLE "+name), j.createTable(ctx, part.Table))
	}
	for rows := " FROM " + name + " WHERE " + part.Condition; ; {
		if left, err := tables.Query(ctx, j.db, "SELECT 1"+rows+" LIMIT 1"); len(left) == 0 {
			return err
		}
		if !part.Table.Deletable() {
			return errors.New("the table has expressions that may depend on the time zone")
		}
		if err := tables.Exec(ctx, j.db, "DELETE"+rows+" LIMIT 50000"); err != nil {
			return err
		}
	}
}

// copyPart returns to a savepoint, which releases the table's metadata lock. Otherwise DDL on the table, and every
// client behind it, would wait until the whole copy has ended.
func (j *job) copyPart(ctx context.Context, conn *sql.Conn, part tables.Part, progress func(int64)) error {
	const noSavepoint = 1305 // the session that locks tables has no transaction
	part.From = conn
	if err := tables.Exec(ctx, conn, "SAVEPOINT part"); err != nil {
		return err
	}
	copier := tables.Copier{Target: j.db, Throttle: func(context.Context) {}, Progress: progress, Limits: &j.limits}
	if err := copier.CopyPart(ctx, part); err != nil {
		return err
	}
	if err := tables.Exec(ctx, conn, "ROLLBACK TO part"); !tables.IsError(err, noSavepoint) {
		return err
	}
	return nil
}
