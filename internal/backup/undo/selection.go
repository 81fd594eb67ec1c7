// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// item is a table to restore.
type item struct {
	tables.Table

	triggers []tables.Program
	// final and staged are its names in the cluster.
	final, staged tables.Name
	// sum is that of the source, once the table has been copied.
	sum *tables.Checksum
}

func (i *item) keepsName() bool { return i.final == i.Name }

// database is a database that receives tables.
type database struct {
	name, source string
	// defaults is the character set and the collation.
	defaults string
	// programs are set if the whole database is restored.
	programs []tables.Program
}

// selection is what the requested objects stand for at the restored point.
type selection struct {
	items     []*item
	databases []database
}

func refuse(format string, args ...any) error { return task.Permanent(fmt.Errorf(format, args...)) }

// normalize fills in the names that are not changed, and spells all names as the server stores them.
func normalize(ctx context.Context, db *sql.DB, objects []task.Object) ([]task.Object, error) {
	rows, err := tables.Query(ctx, db, "SELECT 1 FROM DUAL WHERE @@lower_case_table_names <> 0")
	spell := func(name string) string {
		if len(rows) > 0 {
			return strings.ToLower(name)
		}
		return name
	}
	spelled := make([]task.Object, len(objects))
	for i, o := range objects {
		spelled[i] = task.Object{
			Database: spell(o.Database), AsDatabase: spell(cmp.Or(o.AsDatabase, o.Database)),
			Table: spell(o.Table), AsTable: spell(cmp.Or(o.AsTable, o.Table)),
		}
	}
	return spelled, err
}

// selectObjects reads the definitions of the requested objects. It fails for one that the source does not have.
func selectObjects(ctx context.Context, source *sql.DB, objects []task.Object) (*selection, error) {
	objects, err := normalize(ctx, source, objects)
	if err != nil {
		return nil, err
	}
	s := &selection{}
	for _, o := range objects {
		if err := s.addDatabase(ctx, source, o); err != nil {
			return nil, err
		}
		names, err := tablesOf(ctx, source, o)
		if err != nil {
			return nil, err
		}
		for _, name := range names {
			final := tables.Name{Database: o.AsDatabase, Table: cmp.Or(o.AsTable, name)}
			if err := s.addTable(ctx, source, tables.Name{Database: o.Database, Table: name}, final); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

const earlierTarget = "check the name, or choose a target at which it existed"

func (s *selection) addDatabase(ctx context.Context, source *sql.DB, o task.Object) error {
	rows, err := tables.Query(ctx, source, `SELECT SCHEMA_NAME, DEFAULT_CHARACTER_SET_NAME, DEFAULT_COLLATION_NAME
		FROM information_schema.SCHEMATA WHERE SCHEMA_NAME NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema')
		ORDER BY SCHEMA_NAME`)
	if err != nil {
		return fmt.Errorf("list the restored databases: %w", err)
	}
	at := slices.IndexFunc(rows, func(row []string) bool { return row[0] == o.Database })
	if at < 0 {
		return refuse("database %s does not exist at the restored point, which has %s; %s",
			identifier.Quote(o.Database), someNames(rows), earlierTarget)
	}
	d := database{name: o.AsDatabase, source: o.Database, defaults: "CHARACTER SET " + rows[at][1] + " COLLATE " + rows[at][2]}
	if o.Table == "" {
		if d.programs, err = tables.Programs(ctx, source, o.Database); err != nil {
			return err
		}
		if err := markEnabledEvents(ctx, source, d); err != nil {
			return err
		}
	}
	if o.Table == "" || s.databaseIndex(d.name) < 0 {
		s.databases = append(s.databases, d)
	}
	return nil
}

// markEnabledEvents finds the events that were enabled on the primary. The data of a replica shows that only in the
// instances' records (ADR 0041), each of which applies to one modification time.
func markEnabledEvents(ctx context.Context, source *sql.DB, d database) error {
	const unknownTable = 1146
	rows, err := tables.Query(ctx, source, `SELECT e.EVENT_NAME FROM mysql.`+naming.TableEvents+` r JOIN information_schema.EVENTS e
		ON r.event_schema = CONVERT(e.EVENT_SCHEMA USING utf8mb4) COLLATE utf8mb4_bin
			AND r.event_name = CONVERT(e.EVENT_NAME USING utf8mb4) COLLATE utf8mb4_bin
		WHERE e.EVENT_SCHEMA = ? AND e.STATUS <> 'DISABLED' AND r.enabled AND r.last_altered = UNIX_TIMESTAMP(e.LAST_ALTERED)`, d.source)
	if err != nil && !tables.IsError(err, unknownTable) {
		return fmt.Errorf("read the records of scheduled events: %w", err)
	}
	for i, p := range d.programs {
		if p.Kind == "EVENT" && slices.ContainsFunc(rows, func(row []string) bool { return row[0] == p.Name }) {
			d.programs[i].Enabled = true
		}
	}
	return nil
}

func (s *selection) databaseIndex(name string) int {
	return slices.IndexFunc(s.databases, func(d database) bool { return d.name == name })
}

// tablesOf returns the names of the tables that an object stands for.
func tablesOf(ctx context.Context, source *sql.DB, o task.Object) (names []string, err error) {
	rows, err := tables.Query(ctx, source, `SELECT TABLE_NAME, ENGINE FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = ? AND TABLE_TYPE = 'BASE TABLE' ORDER BY TABLE_NAME`, o.Database)
	if err != nil {
		return nil, fmt.Errorf("list the restored tables: %w", err)
	}
	for _, row := range rows {
		if o.Table != "" && row[0] != o.Table {
			continue
		}
		if row[1] != "InnoDB" {
			return nil, refuse("table %s uses the engine %s, whose rows are not in a backup; name the other tables instead",
				identifier.Quote(o.Database, row[0]), row[1])
		}
		names = append(names, row[0])
	}
	if o.Table != "" && len(names) == 0 {
		return nil, refuse("table %s does not exist at the restored point, where its database has %s; %s",
			identifier.Quote(o.Database, o.Table), someNames(rows), earlierTarget)
	}
	return names, nil
}

func (s *selection) addTable(ctx context.Context, source *sql.DB, name, final tables.Name) error {
	if slices.ContainsFunc(s.items, func(other *item) bool { return other.final == final }) {
		return refuse("two tables would be restored as %s; remove one of them, or give it another name", final)
	}
	// The stored statistics may be those of an empty table, and the size decides whether the table fits.
	if _, err := tables.Query(ctx, source, "ANALYZE TABLE "+name.String()); err != nil {
		return fmt.Errorf("analyze %s: %w", name, err)
	}
	t, err := tables.DescribeOwn(ctx, source, name)
	if err == nil {
		err = tables.ReadSize(ctx, source, &t)
	}
	if err != nil {
		return err
	}
	triggers, err := tables.Triggers(ctx, source, name)
	s.items = append(s.items, &item{Table: t, triggers: triggers, final: final})
	return err
}

// someNames lists the first column of some rows.
func someNames(rows [][]string) string {
	const shown = 10
	var names []string
	for _, row := range rows[:min(len(rows), shown)] {
		names = append(names, identifier.Quote(row[0]))
	}
	if len(rows) > shown {
		names = append(names, fmt.Sprintf("and %d more", len(rows)-shown))
	}
	return cmp.Or(strings.Join(names, ", "), "none")
}

// checkTargets fails if a table exists, or if a database that is to be restored as a whole has any content. An empty
// one is accepted, because a MySQLDatabase creates a dropped database again.
func checkTargets(ctx context.Context, db *sql.DB, objects []task.Object) error {
	objects, err := normalize(ctx, db, objects)
	if err != nil {
		return err
	}
	for _, o := range objects {
		query, args := `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`, []any{o.AsDatabase, o.AsTable}
		problem := "table " + identifier.Quote(o.AsDatabase, o.AsTable) + " already exists"
		if o.Table == "" {
			query, args = `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ?
				UNION SELECT 1 FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = ?
				UNION SELECT 1 FROM information_schema.EVENTS WHERE EVENT_SCHEMA = ?`, []any{o.AsDatabase, o.AsDatabase, o.AsDatabase}
			problem = "database " + identifier.Quote(o.AsDatabase) + " already exists and is not empty"
		}
		rows, err := tables.Query(ctx, db, query, args...)
		if err != nil {
			return fmt.Errorf("look for existing tables: %w", err)
		}
		if len(rows) > 0 {
			return refuse("%s, and is never overwritten; restore under another name, or first move what exists out of the way with RENAME TABLE or DROP", problem)
		}
	}
	return nil
}

// bytes returns the estimated size of the rows, and that with the indexes.
func (s *selection) bytes() (data, all int64) {
	for _, i := range s.items {
		data, all = data+i.DataBytes, all+i.DataBytes+i.IndexBytes
	}
	return data, all
}
