// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// alignTimeout is how long the cluster may take to reach a snapshot of the source.
const alignTimeout = 5 * time.Minute

// compare returns what differs in a table, or "". It begins with the lock that clients notice least. A difference is
// confirmed with the related tables locked, because MySQL 5.7 cascades to a table without locking it.
func (v *verifier) compare(ctx context.Context, t check.Table, all []check.Table) (string, error) {
	difference, err := v.compareLocking(ctx, []check.Table{t}, outside.LockRead)
	if difference == "" && !errors.Is(err, outside.ErrBusy) {
		return "", err
	}
	related, failed := v.stream.source.Related(ctx, t, all)
	if failed != nil {
		return "", failed
	}
	if err == nil {
		difference, err = v.compareLocking(ctx, related, outside.LockRead)
	}
	if errors.Is(err, outside.ErrBusy) && v.stream.source.MayLockGlobally(ctx) {
		difference, err = v.compareLocking(ctx, related, outside.LockGlobal)
	}
	if errors.Is(err, outside.ErrBusy) {
		difference, err = v.compareLocking(ctx, related, outside.LockWrite)
	}
	return difference, err
}

func nameOf(t check.Table) tables.Name { return tables.Name{Database: t.Database, Table: t.Name} }

// content is a table on one server.
type content struct {
	columns []string
	sum     tables.Checksum
	err     error
}

// compareLocking compares the first table in two snapshots of the same history. The feed pauses only until both exist.
func (v *verifier) compareLocking(ctx context.Context, locked []check.Table, lock outside.Lock) (string, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, name := v.stream, nameOf(locked[0])
	s.PauseAt(gtid.Set{})
	defer s.Resume()
	snapshot, err := s.source.Snapshot(ctx, locked, lock, 1)
	if err != nil {
		return "", err
	}
	original := make(chan content, 1)
	go func() {
		defer snapshot.Close()
		from := snapshot.Locked
		if locked[0].Transactional() {
			from = snapshot.Sessions[0]
		}
		original <- readContent(ctx, from, name, v.progress.Add)
	}()
	conn, err := s.primary.Pool().Conn(ctx)
	if err != nil {
		return "", err
	}
	defer tables.Discard(conn)
	if err := s.align(ctx, conn, snapshot.Point, name); imported.IsMissing(err) {
		return "the cluster lacks the table", nil
	} else if err != nil {
		return "", err
	}
	s.Resume()
	copied := readContent(ctx, conn, name, func(int64) {})
	if copied.err != nil {
		return "", copied.err
	}
	return differenceOf(<-original, copied)
}

// align lets the paused feed reach a point, and begins a snapshot there. Opening the table keeps later DDL away.
func (s *stream) align(ctx context.Context, conn *sql.Conn, point outside.Point, table tables.Name) error {
	ctx, cancel := context.WithTimeout(ctx, alignTimeout)
	defer cancel()
	history, err := s.History(ctx, point.Observation)
	if err != nil {
		return err
	}
	s.PauseAt(history)
	if _, err := awaitApplied(ctx, conn, history); err != nil {
		return err
	}
	if err := outside.BeginSnapshot(ctx, conn); err != nil {
		return err
	}
	return tables.Exec(ctx, conn, "SELECT 1 FROM "+table.String()+" LIMIT 0")
}

func readContent(ctx context.Context, conn *sql.Conn, name tables.Name, progress func(int64)) (c content) {
	table, err := tables.Describe(ctx, conn, name)
	if err == nil {
		c.columns, err = outside.Column(ctx, conn, `SELECT CONCAT_WS(' ', COLUMN_NAME, REPLACE(COLLATION_NAME, 'utf8mb3', 'utf8'))
			FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? ORDER BY ORDINAL_POSITION`, name.Database, name.Table)
	}
	if c.err = err; err == nil {
		c.sum, c.err = tables.Copier{Progress: progress}.SumLive(ctx, conn, table)
	}
	return c
}

func differenceOf(original, copied content) (string, error) {
	switch {
	case original.err != nil:
		return "", original.err
	case !slices.Equal(original.columns, copied.columns):
		return "the columns or their collations differ", nil
	case original.sum.Rows != copied.sum.Rows:
		return fmt.Sprintf("the source has %d rows, and the cluster %d", original.sum.Rows, copied.sum.Rows), nil
	case !original.sum.SameValues(copied.sum):
		return "the values of at least one row differ", nil
	}
	return "", nil
}
