// SPDX-License-Identifier: Apache-2.0

package content

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// This file reads one object at a time, for a comparison between the running servers of a cluster.

// Compare orders keys by their bytes, which does not depend on a server.
func (k Key) Compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Name.Database, other.Name.Database), cmp.Compare(k.Name.Table, other.Name.Table), cmp.Compare(k.Kind, other.Kind))
}

// List returns the users' objects and all accounts. It opens no table.
func List(ctx context.Context, db tables.Querier) (keys []Key, _ error) {
	for _, query := range []string{
		`SELECT 'DATABASE', SCHEMA_NAME, '' FROM information_schema.SCHEMATA WHERE SCHEMA_NAME` + UserSchemas,
		`SELECT IF(TABLE_TYPE = 'VIEW', 'VIEW', 'TABLE'), TABLE_SCHEMA, TABLE_NAME FROM information_schema.TABLES WHERE TABLE_SCHEMA` + UserSchemas,
		`SELECT DISTINCT 'TRIGGER', EVENT_OBJECT_SCHEMA, EVENT_OBJECT_TABLE FROM information_schema.TRIGGERS WHERE EVENT_OBJECT_SCHEMA` + UserSchemas,
		`SELECT ROUTINE_TYPE, ROUTINE_SCHEMA, ROUTINE_NAME FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA` + UserSchemas,
		`SELECT 'EVENT', EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS WHERE EVENT_SCHEMA` + UserSchemas,
		`SELECT 'ACCOUNT', User, Host FROM mysql.user`,
	} {
		rows, err := tables.Query(ctx, db, query)
		if err != nil {
			return nil, fmt.Errorf("list the objects: %w", err)
		}
		for _, row := range rows {
			keys = append(keys, Key{Kind: row[0], Name: tables.Name{Database: row[1], Table: row[2]}})
		}
	}
	return keys, nil
}

// Found is an object on one server. The zero value means that it does not exist.
type Found struct {
	// Digest is equal for equal definitions on servers of one version.
	Digest string
	// Outline covers less, and is also equal on servers of consecutive series. It is empty for MySQL's own accounts.
	Outline string
	// Rows is set for an InnoDB table. Other engines have no snapshots, so reading them would block writers.
	Rows *tables.Scanner
}

// printed is a definition in full and in outline.
type printed struct{ full, outline []string }

func digest(text []string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", text))
	return hex.EncodeToString(sum[:16])
}

// Find reads the definition of an object. In a transaction, it keeps that of a table from changing.
func (d *Dictionary) Find(ctx context.Context, conn *sql.Conn, k Key) (found Found, err error) {
	var text printed
	switch k.Kind {
	case KindTable:
		text, found.Rows, err = d.findTable(ctx, conn, k.Name)
	case KindDatabase:
		text.full, err = tables.QueryRow(ctx, conn, "SHOW CREATE DATABASE "+k.Quoted())
		text.outline = []string{withoutAlias(strings.Join(text.full, " "))}
	case KindAccount:
		text, err = findAccount(ctx, conn, k.Name.Database, k.Name.Table)
	default:
		text, err = findPrograms(ctx, conn, k)
	}
	if err == nil && len(text.full) == 0 || isAbsence(err) {
		return Found{}, nil
	}
	if found.Digest = digest(text.full); !isSystemAccount(k) {
		found.Outline = digest(text.outline)
	}
	return found, err
}

func isAbsence(err error) bool {
	const noDatabase, noTable, noRoutine, wrongKind, noTrigger, noEvent = 1049, 1146, 1305, 1347, 1360, 1539
	return tables.IsError(err, noDatabase, noTable, noRoutine, wrongKind, noTrigger, noEvent)
}

func (d *Dictionary) findTable(ctx context.Context, conn *sql.Conn, name tables.Name) (text printed, _ *tables.Scanner, _ error) {
	shown, err := showTable(ctx, conn, name)
	if shown != "" {
		shown, err = lockTable(ctx, conn, name)
	}
	if shown == "" {
		return text, nil, err
	}
	e, known := d.lookUp(shown)
	if !known {
		if e, err = readEntry(ctx, conn, name); err != nil || e.engine == "" {
			return text, nil, err
		}
	}
	rows, err := tables.NewScanner(ctx, conn, name, shown, e.layout)
	if err != nil {
		return text, nil, err
	}
	statement, rest := CreateAs(rows.Table, name), slices.Concat([]string{e.engine}, foreignKeys(rows.Table), []string{e.collations})
	text = printed{append(normalTable(statement, nil), rest...), append(outlineTable(statement), rest...)}
	if e.engine != "InnoDB" {
		rows = nil
	}
	return text, rows, nil
}

// withoutEscapes gives a text and its escaped form the same value.
func withoutEscapes(text string) string {
	return strings.NewReplacer(`\`, "", "\n", "n", "\r", "r", "\x00", "0").Replace(text)
}

func findPrograms(ctx context.Context, conn *sql.Conn, k Key) (text printed, err error) {
	names := [][]string{{k.Kind, k.Name.Table}}
	if k.Kind == KindTrigger {
		if names, err = tables.Query(ctx, conn, tables.ListTriggers, k.Name.Database, k.Name.Table); err != nil || len(names) == 0 {
			return text, err
		}
	}
	programs, err := tables.ReadProgramsIn(ctx, conn, k.Name.Database, names)
	definition := Object{Key: k, Programs: programs}.Text()
	if strings.Contains(definition, "NO_BACKSLASH_ESCAPES") { // each replica adds escapes to the COMMENT
		definition = withoutEscapes(definition)
	}
	if text.full = []string{definition}; k.Kind != KindView { // a view is printed from its parsed query
		text.outline = text.full
	}
	return text, err
}

// findAccount omits the columns that say when and by whom an account was changed.
func findAccount(ctx context.Context, conn *sql.Conn, user, host string) (text printed, _ error) {
	for _, source := range [][3]string{
		{"user", "User", "Host"},
		{"global_grants", "USER", "HOST"},
		{"db", "User", "Host"},
		{"tables_priv", "User", "Host"},
		{"columns_priv", "User", "Host"},
		{"procs_priv", "User", "Host"},
		{"proxies_priv", "User", "Host"},
		{"role_edges", "TO_USER", "TO_HOST"},
		{"default_roles", "USER", "HOST"},
	} {
		rows, err := resultset.Named(ctx, conn, fmt.Sprintf("SELECT * FROM mysql.%s WHERE %s = _utf8mb4 x'%x' AND %s = _utf8mb4 x'%x'",
			source[0], source[1], user, source[2], host))
		if err != nil || len(rows) == 0 && text.full == nil {
			return printed{}, err
		}
		for _, row := range rows {
			for _, column := range []string{"password_last_changed", "Timestamp", "Grantor"} {
				delete(row, column)
			}
			text.full = append(text.full, fmt.Sprintf("%s %q", source[0], row))
			if outlineGrant(source[0], row) {
				text.outline = append(text.outline, fmt.Sprintf("%s %q", source[0], row))
			}
		}
	}
	slices.Sort(text.full)
	slices.Sort(text.outline)
	return text, nil
}
