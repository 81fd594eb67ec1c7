// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/repair"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// snapshotFunc takes a snapshot of some tables of the source.
type snapshotFunc func(context.Context, []check.Table) (*outside.Snapshot, error)

// compare returns what differs in a table, or "". It begins with the lock that clients notice least. A difference is
// confirmed with the joined tables locked, because MySQL 5.7 cascades to a table without locking it.
func (p *pass) compare(ctx context.Context, t check.Table, all []check.Table) (string, error) {
	if !t.Replaceable() {
		return "the source has it in the engine " + t.Engine, nil
	}
	server := p.stream.source
	alone := func(ctx context.Context, of []check.Table) (*outside.Snapshot, error) {
		return server.Snapshot(ctx, of, outside.LockRead, 1)
	}
	difference, err := p.compareIn(ctx, t, alone, []check.Table{t})
	if difference == "" && !errors.Is(err, outside.ErrBusy) {
		return "", err
	}
	switch joined, failed := outside.Joined(ctx, []tables.Name{outside.NameOf(t)}, server.DB); {
	case failed != nil:
		return "", failed
	case err != nil:
		return p.compareIn(ctx, t, server.SnapshotBusy, outside.Select(all, joined))
	default:
		return p.compareIn(ctx, t, server.SnapshotJoined, outside.Select(all, joined))
	}
}

var errLacksTable = errors.New("the cluster lacks the table")

func (p *pass) compareIn(ctx context.Context, t check.Table, take snapshotFunc, locked []check.Table) (string, error) {
	original, copied, err := p.readRemaining(ctx, t, take, locked)
	if errors.Is(err, errLacksTable) {
		return err.Error(), nil
	} else if err != nil {
		return "", err
	}
	switch difference := p.repairer.Difference(original, copied); {
	case difference != "":
		return difference, nil
	case !content.SameForeignKeys(original.Table, copied.Table):
		return "the foreign keys differ", nil
	case content.SameDefinition(original.Table, copied.Table):
		return "", nil
	}
	expected, err := p.repairer.Recreate(ctx, original.Table)
	if errors.As(err, &repair.RefusedError{}) || err == nil && !content.SameDefinition(expected, copied.Table) {
		return "the definition differs", nil
	}
	return "", err
}

// readRemaining continues an interrupted comparison. A range stays equal in later snapshots, as a whole table does.
func (p *pass) readRemaining(ctx context.Context, t check.Table, take snapshotFunc, locked []check.Table) (original, copied content.Table, err error) {
	name := outside.NameOf(t)
	left := p.record.Remaining(name)
	if len(left.Conditions) == 0 {
		if left, err = tables.Divide(ctx, p.stream.source.DB, name, t.DataBytes); err != nil {
			return original, copied, err
		}
	}
	if original, copied, err = p.readBoth(ctx, t, newScan(left), take, locked); err == nil {
		return original, copied, p.record.SetRemaining(name, tables.Ranges{})
	}
	if equal := original.EqualRanges(copied, left.Key); equal > 0 && equal < len(left.Conditions) {
		left.Conditions, p.advanced = left.Conditions[equal:], true
		err = cmp.Or(p.record.SetRemaining(name, left), err)
	}
	return original, copied, err
}

// scan has the ranges that both servers read. If one fails, the other still reads as far as that one has got.
type scan struct {
	tables.Ranges
	limit atomic.Int64
}

func newScan(ranges tables.Ranges) *scan {
	s := &scan{Ranges: ranges}
	if len(s.Conditions) == 0 {
		s.Conditions = []string{content.AllRows}
	}
	s.limit.Store(int64(len(s.Conditions)))
	return s
}

func (s *scan) conditions(yield func(string) bool) {
	for i, condition := range s.Conditions {
		if int64(i) >= s.limit.Load() || !yield(condition) {
			return
		}
	}
}

// readBoth reads a table in two snapshots of the same history. The feed pauses only until both exist.
func (p *pass) readBoth(ctx context.Context, t check.Table, rows *scan, take snapshotFunc, locked []check.Table) (original, copied content.Table, _ error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	s, name := p.stream, outside.NameOf(t)
	s.PauseAt(gtid.Set{})
	defer s.Resume()
	snapshot, err := take(ctx, locked)
	if err != nil {
		return original, copied, err
	}
	stopAfter := func(read content.Table, err error) {
		if rows.limit.Store(int64(len(read.Ranges))); len(read.Ranges) == 0 {
			cancel(err)
		}
	}
	var reading sync.WaitGroup
	var errSource error
	reading.Go(func() {
		defer snapshot.Close()
		if original, errSource = content.ReadRanges(ctx, snapshot.Reader(t), name, rows.conditions, p.progress.Add); errSource != nil {
			stopAfter(original, errSource)
			return
		}
		snapshot.Release(ctx)
	})
	if copied, err = p.readCopy(ctx, snapshot.Point, name, rows); err != nil {
		stopAfter(copied, err)
	}
	reading.Wait()
	return original, copied, cmp.Or(context.Cause(ctx), err, errSource)
}

// readCopy lets the paused feed reach a point, and begins a snapshot there. Opening the table keeps later DDL away.
func (p *pass) readCopy(ctx context.Context, point outside.Point, name tables.Name, rows *scan) (t content.Table, err error) {
	if _, err := p.repairer.Reach(ctx, point); err != nil {
		return t, err
	}
	conn, err := p.stream.primary.Pool().Conn(ctx)
	if err != nil {
		return t, err
	}
	defer func() {
		if err == nil {
			tables.Release(ctx, conn)
		}
		tables.Discard(conn)
	}()
	found, err := tables.Query(ctx, conn, `SELECT 1 FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND TABLE_TYPE = 'BASE TABLE'`, name.Database, name.Table)
	if len(found) == 0 {
		return t, cmp.Or(err, errLacksTable)
	}
	if err := errors.Join(outside.BeginSnapshot(ctx, conn), tables.Exec(ctx, conn, "SELECT 1 FROM "+name.String()+" LIMIT 0")); err != nil {
		return t, err
	}
	p.stream.Resume()
	if rows.Key != "" {
		if key, err := tables.IntegerKey(ctx, conn, name); err != nil {
			return t, err
		} else if key != rows.Key { // the conditions would fail, or each would scan the table
			return content.ReadTable(ctx, conn, name, func(int64) {})
		}
	}
	return content.ReadRanges(ctx, conn, name, rows.conditions, func(int64) {})
}
