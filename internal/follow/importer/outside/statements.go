// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/history"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/content"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// Describe returns the kind of a statement, and the imported objects that it names as changed. A statement that changes
// rows without naming a table has one empty name.
func Describe(q binlog.Query) (kind string, names []tables.Name) {
	kind, objects := history.Describe(q)
	l := lexer.New(q.Text, q.Mode)
	switch verb := l.NextSQL(); {
	case verb.Is("SELECT", "WITH", "DO", "CALL"):
		return kind, []tables.Name{{}}
	case verb.Is("REPAIR"): // it can remove the rows of a MyISAM table
		q.Text, kind = "DROP "+l.Rest(), "REPAIR statement"
		_, objects = history.Describe(q)
	case verb.Is("DROP") && l.NextSQL().Is("TEMPORARY"): // MySQL 5.7 logs this when a session ends
		return "", nil
	}
	for _, o := range objects {
		if IsUserSchema(o.Database) {
			names = append(names, tables.Name{Database: o.Database, Table: o.Name})
		}
	}
	return kind, names
}

// ChangesRows reports whether a kind is that of a change that was logged as a statement instead of rows.
func ChangesRows(kind string) bool { return strings.HasSuffix(kind, " statement") }

// IsConfined reports whether such a statement can change only the tables that Describe returns. indirect reports
// whether a name in lower case is one of IndirectNames.
func IsConfined(q binlog.Query, indirect func(name string) bool) bool {
	l := lexer.New(q.Text, q.Mode)
	verb := l.NextSQL()
	confined := verb.Is("INSERT", "REPLACE", "UPDATE", "REPAIR") || verb.Is("DELETE") && l.NextSQL().Is("FROM")
	inTables := verb.Is("UPDATE", "DELETE")
	for t := l.NextSQL(); confined && t.Kind != lexer.End; t = l.NextSQL() {
		inTables = inTables && !t.Is("SET", "WHERE", "ORDER")
		joins := inTables && t.Is(",", "JOIN", "STRAIGHT_JOIN", "USING", "(")
		confined = !joins && !indirect(strings.ToLower(t.Unquoted()))
	}
	return confined
}

// IndirectNames returns in lower case the names through which a statement can change other tables: those of views,
// stored functions, tables with triggers, and tables that foreign keys refer to.
func (s *Server) IndirectNames(ctx context.Context) (names []string, _ error) {
	for _, query := range []string{
		"SELECT LOWER(TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_TYPE = 'VIEW' AND TABLE_SCHEMA",
		"SELECT LOWER(ROUTINE_NAME) FROM information_schema.ROUTINES WHERE ROUTINE_TYPE = 'FUNCTION' AND ROUTINE_SCHEMA",
		"SELECT LOWER(EVENT_OBJECT_TABLE) FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA",
		"SELECT LOWER(REFERENCED_TABLE_NAME) FROM information_schema.REFERENTIAL_CONSTRAINTS WHERE CONSTRAINT_SCHEMA",
	} {
		found, err := Column(ctx, s.DB, query+content.UserSchemas)
		if err != nil {
			return nil, fmt.Errorf("list the source's views, functions, triggers and foreign keys: %w", err)
		}
		names = append(names, found...)
	}
	return names, nil
}
