// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"errors"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/content"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// snapshotFunc takes a snapshot of some tables of the source.
type snapshotFunc func(context.Context, []check.Table) (*outside.Snapshot, error)

// compare returns what differs in a table, or "". It begins with the lock that clients notice least. A difference is
// confirmed with the joined tables locked, because MySQL 5.7 cascades to a table without locking it.
func (v *verifier) compare(ctx context.Context, t check.Table, all []check.Table) (string, error) {
	if !t.Replaceable() {
		return "the source has it in the engine " + t.Engine, nil
	}
	server := v.stream.source
	alone := func(ctx context.Context, of []check.Table) (*outside.Snapshot, error) {
		return server.Snapshot(ctx, of, outside.LockRead, 1)
	}
	difference, err := v.compareIn(ctx, t, alone, []check.Table{t})
	if difference == "" && !errors.Is(err, outside.ErrBusy) {
		return "", err
	}
	switch joined, failed := outside.Joined(ctx, []tables.Name{outside.NameOf(t)}, server.DB); {
	case failed != nil:
		return "", failed
	case err != nil:
		return v.compareIn(ctx, t, server.SnapshotBusy, outside.Select(all, joined))
	default:
		return v.compareIn(ctx, t, server.SnapshotJoined, outside.Select(all, joined))
	}
}

var errLacksTable = errors.New("the cluster lacks the table")

func (v *verifier) compareIn(ctx context.Context, t check.Table, take snapshotFunc, locked []check.Table) (string, error) {
	original, copied, err := v.readBoth(ctx, t, take, locked)
	if errors.Is(err, errLacksTable) {
		return err.Error(), nil
	} else if err != nil {
		return "", err
	}
	switch difference := v.repairer.Difference(original, copied); {
	case difference != "":
		return difference, nil
	case !content.SameForeignKeys(original.Table, copied.Table):
		return "the foreign keys differ", nil
	case content.SameDefinition(original.Table, copied.Table):
		return "", nil
	}
	expected, err := v.repairer.Recreate(ctx, original.Table)
	if errors.As(err, &repair.RefusedError{}) || err == nil && !content.SameDefinition(expected, copied.Table) {
		return "the definition differs", nil
	}
	return "", err
}

// readBoth reads a table in two snapshots of the same history. The feed pauses only until both exist.
func (v *verifier) readBoth(ctx context.Context, t check.Table, take snapshotFunc, locked []check.Table) (original, copied content.Table, _ error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	s, name := v.stream, outside.NameOf(t)
	s.PauseAt(gtid.Set{})
	defer s.Resume()
	snapshot, err := take(ctx, locked)
	if err != nil {
		return original, copied, err
	}
	var reading sync.WaitGroup
	var errSource error
	reading.Go(func() {
		defer snapshot.Close()
		original, errSource = content.ReadTable(ctx, snapshot.Reader(t), name, v.progress.Add)
	})
	if copied, err = v.readCopy(ctx, snapshot.Point, name); err != nil {
		cancel()
	}
	reading.Wait()
	return original, copied, cmp.Or(err, errSource)
}

// readCopy lets the paused feed reach a point, and begins a snapshot there. Opening the table keeps later DDL away.
func (v *verifier) readCopy(ctx context.Context, point outside.Point, name tables.Name) (t content.Table, _ error) {
	if _, err := v.repairer.Reach(ctx, point); err != nil {
		return t, err
	}
	conn, err := v.stream.primary.Pool().Conn(ctx)
	if err != nil {
		return t, err
	}
	defer tables.Discard(conn)
	found, err := tables.Query(ctx, conn, `SELECT 1 FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND TABLE_TYPE = 'BASE TABLE'`, name.Database, name.Table)
	if len(found) == 0 {
		return t, cmp.Or(err, errLacksTable)
	}
	if err := errors.Join(outside.BeginSnapshot(ctx, conn), tables.Exec(ctx, conn, "SELECT 1 FROM "+name.String()+" LIMIT 0")); err != nil {
		return t, err
	}
	v.stream.Resume()
	return content.ReadTable(ctx, conn, name, func(int64) {})
}
