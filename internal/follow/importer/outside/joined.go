// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// NameOf returns the name of a listed table.
func NameOf(t check.Table) tables.Name { return tables.Name{Database: t.Database, Table: t.Name} }

// Joined returns some tables, followed by those that the foreign keys of any of the servers connect with them.
func Joined(ctx context.Context, names []tables.Name, servers ...*sql.DB) ([]tables.Name, error) {
	neighbors := map[tables.Name][]tables.Name{}
	for _, db := range servers {
		keys, err := tables.Query(ctx, db, `SELECT TABLE_SCHEMA, TABLE_NAME, REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME
			FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL`)
		if err != nil {
			return nil, fmt.Errorf("list the foreign keys: %w", err)
		}
		for _, key := range keys {
			child, parent := tables.Name{Database: key[0], Table: key[1]}, tables.Name{Database: key[2], Table: key[3]}
			neighbors[child], neighbors[parent] = append(neighbors[child], parent), append(neighbors[parent], child)
		}
	}
	var group []tables.Name
	found := map[tables.Name]bool{}
	for queue := slices.Clone(names); len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !found[name] {
			found[name], group, queue = true, append(group, name), append(queue, neighbors[name]...)
		}
	}
	return group, nil
}

// Select returns the listed tables that have one of some names.
func Select(all []check.Table, names []tables.Name) []check.Table {
	return slices.DeleteFunc(slices.Clone(all), func(t check.Table) bool { return !slices.Contains(names, NameOf(t)) })
}

// SnapshotJoined takes a Snapshot with one session, of tables to which no other is Joined. It begins with the lock that
// clients notice least.
func (s *Server) SnapshotJoined(ctx context.Context, of []check.Table) (*Snapshot, error) {
	snapshot, err := s.Snapshot(ctx, of, LockRead, 1)
	if errors.Is(err, ErrBusy) {
		return s.SnapshotBusy(ctx, of)
	}
	return snapshot, err
}

// SnapshotBusy is SnapshotJoined for tables that are never without a writer.
func (s *Server) SnapshotBusy(ctx context.Context, of []check.Table) (*Snapshot, error) {
	if s.mayLockGlobally(ctx) {
		if snapshot, err := s.Snapshot(ctx, of, LockGlobal, 1); !errors.Is(err, ErrBusy) || s.needsGlobalLock(ctx, of) {
			return snapshot, err
		}
	}
	return s.Snapshot(ctx, of, LockWrite, 1)
}

// Reader returns the first session that shows a table as it was at the Point.
func (s *Snapshot) Reader(t check.Table) *sql.Conn {
	if t.Transactional() {
		return s.Sessions[0]
	}
	return s.Locked
}
