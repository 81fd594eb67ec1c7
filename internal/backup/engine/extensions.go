// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"database/sql"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// listExtensions returns what has been installed on a server, in an order in which it can be installed.
func listExtensions(ctx context.Context, db *sql.DB) ([]plan.Extension, error) {
	var extensions []plan.Extension
	for _, query := range []string{
		`SELECT 'component', component_urn, '', '' FROM mysql.component ORDER BY component_id`,
		`SELECT 'plugin', name, dl, '' FROM mysql.plugin ORDER BY name`,
		`SELECT type, name, dl, CASE ret WHEN 1 THEN 'REAL' WHEN 2 THEN 'INTEGER' WHEN 4 THEN 'DECIMAL' ELSE 'STRING' END
			FROM mysql.func ORDER BY name`,
	} {
		rows, err := queryRows(ctx, db, query)
		if err != nil {
			return nil, fmt.Errorf("list components and plugins: %w", err)
		}
		for _, row := range rows {
			extensions = append(extensions,
				plan.Extension{Kind: plan.ExtensionKind(row[0]), Name: row[1], Library: row[2], Returns: row[3]})
		}
	}
	return extensions, nil
}

func install(ctx context.Context, db *sql.DB, e plan.Extension) error {
	function := ` FUNCTION ` + identifier.Quote(e.Name) + ` RETURNS ` + e.Returns + ` SONAME ` + mysql.Quote(e.Library)
	typed := slices.Contains([]string{"STRING", "REAL", "INTEGER", "DECIMAL"}, e.Returns)
	switch {
	case e.Kind == plan.Component:
		return inSession(ctx, db, `INSTALL COMPONENT `+mysql.Quote(e.Name))
	case e.Kind == plan.Plugin:
		return inSession(ctx, db, `INSTALL PLUGIN `+identifier.Quote(e.Name)+` SONAME `+mysql.Quote(e.Library))
	case e.Kind == plan.Function && typed:
		return inSession(ctx, db, `CREATE`+function)
	case e.Kind == plan.AggregateFunction && typed:
		return inSession(ctx, db, `CREATE AGGREGATE`+function)
	}
	return fmt.Errorf("unknown kind %q or result type %q", e.Kind, e.Returns)
}

// bundled is an extension of the MySQL images that stored objects can depend on. INSTALL is not in the binlog, so a
// restore may need one that no record names.
type bundled struct {
	plan.Extension
	// used selects whether an object depends on it.
	used, uninstall string
}

func bundledExtensions() []bundled {
	const hashing = "file://component_classic_hashing"
	calls := func(table, schema, definition string) string {
		return `EXISTS (SELECT 1 FROM information_schema.` + table + ` WHERE ` + schema + ` <> 'sys' AND REGEXP_LIKE(` +
			definition + `, '\\b(md5|sha1?)\\W?\\s*\\(', 'i'))`
	}
	all := []bundled{{
		Kind: plan.Component, Name: hashing,
		used: `SELECT ` + calls("VIEWS", "TABLE_SCHEMA", "VIEW_DEFINITION") +
			` OR ` + calls("ROUTINES", "ROUTINE_SCHEMA", "ROUTINE_DEFINITION") +
			` OR ` + calls("TRIGGERS", "TRIGGER_SCHEMA", "ACTION_STATEMENT") +
			` OR ` + calls("EVENTS", "EVENT_SCHEMA", "EVENT_DEFINITION"),
		uninstall: `UNINSTALL COMPONENT '` + hashing + `'`,
	}}
	for _, name := range []string{"auth_socket", "mysql_no_login"} {
		all = append(all, bundled{
			Kind: plan.Plugin, Name: name, Library: name + ".so",
			used:      `SELECT EXISTS (SELECT 1 FROM mysql.user WHERE plugin = '` + name + `')`,
			uninstall: `UNINSTALL PLUGIN ` + name,
		})
	}
	return all
}

// installExtensions installs the recorded extensions that the server lacks, and then the bundled ones. It returns the
// bundled ones that it added. A failure is not an error, because the data may not need the extension.
func (w *restoration) installExtensions(ctx context.Context, db *sql.DB, recorded []plan.Extension) ([]bundled, error) {
	present, err := listExtensions(ctx, db)
	if err != nil {
		return nil, err
	}
	for _, e := range recorded {
		if slices.Contains(present, e) {
			continue
		}
		present = append(present, e)
		if err := install(ctx, db, e); err != nil {
			w.warn(fmt.Sprintf("the source had the %s %s, which could not be installed: %v", e.Kind, e.Name, err))
		}
	}
	var added []bundled
	for _, b := range bundledExtensions() {
		if !slices.Contains(present, b.Extension) && install(ctx, db, b.Extension) == nil {
			added = append(added, b)
		}
	}
	return added, nil
}

// uninstallUnused removes the bundled extensions that no object turned out to need.
func uninstallUnused(ctx context.Context, db *sql.DB, added []bundled) error {
	for _, b := range added {
		var used bool
		err := db.QueryRowContext(ctx, b.used).Scan(&used)
		if err == nil && !used {
			err = inSession(ctx, db, b.uninstall)
		}
		if err != nil {
			return fmt.Errorf("uninstall %s if it is unused: %w", b.Name, err)
		}
	}
	return nil
}
