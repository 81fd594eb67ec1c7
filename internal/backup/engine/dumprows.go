// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// rowSource reads the tables of a dump from one snapshot. mysqldump would round FLOAT values, drop the types in JSON
// documents, and replace characters in labels and defaults.
type rowSource struct {
	db   *sql.DB
	conn *sql.Conn
	// own is true for an instance, on which DDL is blocked. zone is its default time zone.
	own  bool
	zone string
	// began is a moment at which the snapshot existed.
	began  time.Time
	limits tables.Limits
	last   tables.Table
}

// newRowSource takes over a pool from tables.OpenReader.
func newRowSource(ctx context.Context, db *sql.DB) (*rowSource, error) {
	conn, err := db.Conn(ctx)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return &rowSource{db: db, conn: conn, zone: "SYSTEM"}, nil
}

func (s *rowSource) close() {
	tables.Discard(s.conn)
	_ = s.db.Close() // it has only read
}

func (s *rowSource) begin(ctx context.Context) error {
	err := tables.Exec(ctx, s.conn, "SET lock_wait_timeout = 86400", "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ",
		"START TRANSACTION WITH CONSISTENT SNAPSHOT", "SAVEPOINT began")
	s.began = time.Now()
	return err
}

func (s *rowSource) describe(ctx context.Context, name tables.Name) (_ tables.Table, err error) {
	switch {
	case s.last.Name == name:
	case s.own:
		err = tables.RetryLocked(ctx, time.Hour, func() (err error) { // the sessions of the pool do not wait for LOCK TABLES
			s.last, err = tables.DescribeOwn(ctx, s.db, name)
			return err
		})
	default:
		s.last, err = tables.Describe(ctx, s.conn, name)
	}
	s.limits.Add(s.last.Limits...)
	return s.last, err
}

// writeRows returns to the savepoint, which releases the table's metadata lock.
func (s *rowSource) writeRows(ctx context.Context, name tables.Name, to io.Writer) error {
	t, err := s.describe(ctx, name)
	if err != nil {
		return err
	}
	verb, zone := "INSERT", s.zone
	if name.Database == "mysql" {
		zone = "SYSTEM" // this database comes first, and brings the named time zones
	}
	if name.Database == "mysql" && (name.Table == "innodb_table_stats" || name.Table == "innodb_index_stats") {
		verb = "INSERT IGNORE" // the dump does not recreate these tables
	}
	if err := (tables.Dumper{From: s.conn, Zone: zone, Limits: &s.limits}).Dump(ctx, t, verb, to); err != nil {
		return fmt.Errorf("dump the rows of %s: %w", name, err)
	}
	return tables.Exec(ctx, s.conn, "ROLLBACK TO began")
}

func (s *rowSource) outline(ctx context.Context) sqldump.Outline {
	return sqldump.Outline{
		Marker: rand.Text(),
		Create: func(database, table string) (string, error) {
			t, err := s.describe(ctx, tables.Name{Database: database, Table: table})
			return t.Statement, err
		},
		Rows: func(database, table string, to io.Writer) error {
			return s.writeRows(ctx, tables.Name{Database: database, Table: table}, to)
		},
	}
}
