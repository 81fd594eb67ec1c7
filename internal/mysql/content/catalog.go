// SPDX-License-Identifier: Apache-2.0

package content

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// UserSchemas is the condition on the name of a user's database. Without the cast, MySQL 5.7 would ignore case.
const UserSchemas = ` NOT IN (CAST('mysql' AS BINARY), 'sys', 'information_schema', 'performance_schema')`

// IsDatabase returns the condition that a column has the name in a placeholder. In its lists of routines and events,
// MySQL 5.7 ignores case and accents, and would add those of a database with a similar name.
func IsDatabase(column string) string {
	return "CAST(IF(@@lower_case_table_names = 1, LOWER(" + column + "), " + column + ") AS BINARY) = ?"
}

// The kinds of objects that are not routines or events.
const (
	KindDatabase = "DATABASE"
	KindTable    = "TABLE"
	KindView     = "VIEW"
	KindTrigger  = "TRIGGER"
	// KindAccount has the user in place of the database, and the host in place of the table.
	KindAccount = "ACCOUNT"
)

// Key identifies an Object. The triggers of a table are one object with the table's name, because they have an order.
type Key struct {
	Kind string      `json:"kind"`
	Name tables.Name `json:"name"`
}

func (k Key) String() string {
	return strings.Replace(strings.ToLower(k.Kind), "trigger", "triggers of", 1) + " " + k.Quoted()
}

// Quoted returns the name for a statement.
func (k Key) Quoted() string {
	switch k.Kind {
	case KindDatabase:
		return identifier.Quote(k.Name.Database)
	case KindAccount:
		return identifier.Quote(k.Name.Database) + "@" + identifier.Quote(k.Name.Table)
	}
	return k.Name.String()
}

// Object is an entry of a Catalog. A table has only its name.
type Object struct {
	Key
	// Collation is that of a database.
	Collation string
	Programs  []tables.Program
}

// Text is equal for equal objects on one server, and for most across versions. It is empty for the zero value.
func (o Object) Text() string {
	var b strings.Builder
	b.WriteString(o.Kind + withoutAlias(o.Collation))
	for _, p := range o.Programs {
		b.WriteString("\n" + withoutAlias(p.Session) + "\n" + normal(p.Create, lexer.ParseMode(p.Session)))
	}
	return b.String()
}

// Catalog lists each imported database, followed by its objects.
type Catalog []Object

// Tables returns the names of the tables.
func (c Catalog) Tables() (names []tables.Name) {
	for _, o := range c {
		if o.Kind == KindTable {
			names = append(names, o.Name)
		}
	}
	return names
}

// Index returns the objects by their keys.
func (c Catalog) Index() map[Key]Object {
	index := make(map[Key]Object, len(c))
	for _, o := range c {
		index[o.Key] = o
	}
	return index
}

// ReadCatalog takes no lock. The result is consistent only if no DDL runs meanwhile.
func ReadCatalog(ctx context.Context, db *sql.DB) (c Catalog, _ error) {
	databases, err := tables.Query(ctx, db, `SELECT SCHEMA_NAME, DEFAULT_COLLATION_NAME FROM information_schema.SCHEMATA
		WHERE SCHEMA_NAME NOT LIKE '#mysql50#%' AND SCHEMA_NAME`+UserSchemas)
	for _, row := range databases {
		tablesOf, errTables := readTables(ctx, db, row[0])
		programs, errPrograms := readPrograms(ctx, db, row[0])
		if err := errors.Join(errTables, errPrograms); err != nil {
			return nil, fmt.Errorf("read the definitions of database %s: %w", identifier.Quote(row[0]), err)
		}
		c = append(c, Object{Key: Key{KindDatabase, tables.Name{Database: row[0]}}, Collation: row[1]})
		c = append(append(c, tablesOf...), programs...)
	}
	return c, err
}

func readTables(ctx context.Context, db *sql.DB, database string) (c Catalog, _ error) {
	rows, err := tables.Query(ctx, db, `SELECT 'TABLE', TABLE_NAME FROM information_schema.TABLES
		WHERE TABLE_TYPE = 'BASE TABLE' AND TABLE_SCHEMA = ? UNION ALL
		SELECT DISTINCT 'TRIGGER', CAST(EVENT_OBJECT_TABLE AS BINARY) FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA = ?`, database, database)
	for _, row := range rows {
		o := Object{Key: Key{row[0], tables.Name{Database: database, Table: row[1]}}}
		if o.Kind == KindTrigger && err == nil {
			o.Programs, err = tables.Triggers(ctx, db, o.Name)
		}
		c = append(c, o)
	}
	return c, err
}

func readPrograms(ctx context.Context, db *sql.DB, database string) (c Catalog, _ error) {
	for _, list := range []string{
		`SELECT ROUTINE_TYPE, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ` + IsDatabase("ROUTINE_SCHEMA"),
		`SELECT 'EVENT', EVENT_NAME FROM information_schema.EVENTS WHERE ` + IsDatabase("EVENT_SCHEMA"),
		`SELECT 'VIEW', TABLE_NAME FROM information_schema.TABLES WHERE TABLE_TYPE = 'VIEW' AND TABLE_SCHEMA = ?`,
	} {
		programs, err := tables.ReadPrograms(ctx, db, database, list, database)
		if err != nil {
			return nil, err
		}
		for _, p := range programs {
			c = append(c, Object{Key: Key{p.Kind, tables.Name{Database: database, Table: p.Name}}, Programs: []tables.Program{p}})
		}
	}
	return c, nil
}

// IsInvalidView reports whether a view refers to something that no longer exists, so that it cannot be created again.
func IsInvalidView(ctx context.Context, db tables.Querier, view tables.Name) bool {
	const invalidView, noDefiner = 1356, 1449
	_, err := tables.Query(ctx, db, "SHOW COLUMNS FROM "+view.String())
	return tables.IsError(err, invalidView, noDefiner)
}
