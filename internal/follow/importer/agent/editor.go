// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/convert"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/imported"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// editor converts the source's events, reports its statements to the verification, and omits the changes to tables
// that are going to be copied again.
type editor struct {
	converter *convert.Editor
	stream    *stream
	current   binlog.GTID
	// failing is true while the transaction on which the applier has failed is sent again.
	failing bool
	// filtered is true if the applier ignores rows of the current transaction.
	filtered bool
}

func (e *editor) Begin(id binlog.GTID) {
	e.current, e.failing, e.filtered = id, e.stream.stall.isAt(id), false
}

func (e *editor) Edit(q *binlog.QueryEvent) (keep bool) {
	s := e.stream
	names := s.note(q)
	if !e.converter.Edit(q) {
		return false
	}
	// The applier refuses an XA transaction that has written nothing.
	q.AfterWrite = e.filtered && strings.HasPrefix(q.Text, "XA END ")
	if e.failing {
		s.stall.add(e.current, names...)
	}
	return !s.results.OmitsStatement(e.current, names)
}

// note voids the verification of what a statement may change, and returns the objects that it names.
func (s *stream) note(q *binlog.QueryEvent) (names []tables.Name) {
	kind, objects := outside.Describe(q.Query)
	for _, o := range objects {
		if name := s.nameOf(o.Database, o.Table); name.Database != "" && outside.IsUserSchema(name.Database) {
			names = append(names, name)
			s.results.Note(kind, name)
		}
		if slices.Contains([]string{"CREATE VIEW", "CREATE FUNCTION", "CREATE TRIGGER", "RENAME TABLE"}, kind) {
			s.indirect.Store(strings.ToLower(o.Table), true)
		}
	}
	if len(objects) > 0 && outside.ChangesRows(kind) && (q.Truncated || !outside.IsConfined(q.Query, s.isIndirect)) {
		s.results.Restart()
	}
	return names
}

func (s *stream) isIndirect(name string) bool {
	_, found := s.indirect.Load(name)
	return found && name != ""
}

// listIndirect only adds names, because the feed may still send statements from before an object was dropped.
func (s *stream) listIndirect(ctx context.Context) error {
	names, err := s.source.IndirectNames(ctx)
	for _, name := range names {
		s.indirect.Store(name, true)
	}
	return err
}

// RowDatabase moves omitted rows to mysql, which the channel's filter ignores.
func (e *editor) RowDatabase(database, table string) string {
	name := tables.Name{Database: database, Table: table}
	if e.converter.RowDatabase(database) == "mysql" || e.stream.results.OmitsRows(name) {
		e.filtered = true
		return "mysql"
	}
	if e.failing {
		e.stream.stall.add(e.current, name)
	}
	return database
}

// nameOf returns a name in a statement as the server stores it.
func (s *stream) nameOf(database, table string) tables.Name {
	if s.lowerCase {
		database, table = strings.ToLower(database), strings.ToLower(table)
	}
	return tables.Name{Database: database, Table: table}
}

func (s *stream) newConverter() *convert.Editor {
	return &convert.Editor{Cluster: s.version, SystemZone: s.zones.System, DefaultZone: s.zones.Default}
}

func (s *stream) newEditor() binlog.Editor { return &editor{converter: s.newConverter(), stream: s} }

func (s *stream) convertProgram(p tables.Program) tables.Program {
	q := binlog.QueryEvent{Text: p.Create, Mode: lexer.ParseMode(p.Session), Server: s.source.Version.String()}
	s.newConverter().Edit(&q)
	p.Create = q.Text
	return p
}

// prepareEditor measures the zones again, because the address may now reach another server than the copied one.
func (s *stream) prepareEditor(ctx context.Context, origin imported.Origin) error {
	clocks, err := s.source.Clocks(ctx)
	if err := errors.Join(err, s.listIndirect(ctx)); err != nil {
		return err
	}
	row, err := tables.QueryRow(ctx, s.primary.Pool(), "SELECT @@version, @@lower_case_table_names")
	if err != nil {
		return fmt.Errorf("waiting for the primary: %w", err)
	}
	s.zones, s.lowerCase = clocks.Zones(origin.SystemZone), row[1] != "0"
	s.version, err = version.ParseMySQL(row[0])
	return err
}
