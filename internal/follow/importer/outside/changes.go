// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Change is a change to an imported database. It has no values.
type Change struct {
	// Kind is such as INSERT or ALTER TABLE.
	Kind string
	// Object has no table if it is a database.
	Object tables.Name
	// DDL is false for a change of rows.
	DDL bool
	// Replicated is true if the transaction has the GTID of another server.
	Replicated bool
}

func (c Change) String() string {
	return strings.TrimSuffix(c.Kind+" "+strings.TrimSuffix(c.Object.String(), ".``"), " ``")
}

// FindChange returns the first change between two points that matches, or nil.
func (s *Server) FindChange(ctx context.Context, from, to Point, match func(Change) bool) (*Change, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	login, search := s.Login, &changeSearch{match: match, stop: cancel}
	login.UUID = from.UUID
	err := login.Scan(ctx, from.Position, to.Position, func(id binlog.GTID) binlog.Visitor {
		search.replicated = id.Number > 0 && !strings.HasPrefix(id.String(), from.UUID)
		return search
	})
	if search.found != nil {
		return search.found, nil
	}
	return nil, err
}

type changeSearch struct {
	match      func(Change) bool
	stop       func()
	replicated bool
	found      *Change
}

func (s *changeSearch) Statement(query binlog.Query) {
	kind, names := Describe(query)
	for _, name := range names {
		s.examine(Change{Kind: kind, Object: name, DDL: !ChangesRows(kind)})
	}
}

func (s *changeSearch) Rows(rows binlog.Rows) {
	s.examine(Change{Kind: rows.Operation, Object: tables.Name{Database: rows.Database, Table: rows.Table}})
}

func (s *changeSearch) examine(c Change) {
	if c.Replicated = s.replicated; s.found == nil && IsUserSchema(c.Object.Database) && s.match(c) {
		s.found = &c
		s.stop()
	}
}
