// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// reference names a foreign key.
type reference struct {
	child tables.Name
	key   string
}

// parents returns the table that each foreign key of a server refers to.
func parents(ctx context.Context, db tables.Querier) (map[reference]tables.Name, error) {
	rows, err := tables.Query(ctx, db, `SELECT CONSTRAINT_SCHEMA, TABLE_NAME, CONSTRAINT_NAME, UNIQUE_CONSTRAINT_SCHEMA,
		REFERENCED_TABLE_NAME FROM information_schema.REFERENTIAL_CONSTRAINTS`)
	if err != nil {
		return nil, fmt.Errorf("list foreign keys: %w", err)
	}
	found := map[reference]tables.Name{}
	for _, row := range rows {
		found[reference{tables.Name{Database: row[0], Table: row[1]}, row[2]}] = tables.Name{Database: row[3], Table: row[4]}
	}
	return found, nil
}

// strayKeys returns the statements that point other tables' foreign keys at a restored table again. They have followed
// the original if the user renamed it, and emptying that would cascade to their rows.
func (l *load) strayKeys(ctx context.Context, db *sql.DB) (pending []definition, err error) {
	then, err := parents(ctx, l.source)
	if err != nil {
		return nil, err
	}
	now, err := parents(ctx, db)
	if err != nil {
		return nil, err
	}
	for ref, parent := range then {
		current, exists := now[ref]
		if !exists || current == parent || !l.restores(parent) {
			continue
		}
		child, err := tables.Describe(ctx, db, ref.child)
		if err != nil {
			return nil, err
		}
		for _, key := range child.Definition.ForeignKeys {
			if key.Parent = parent; key.Name == ref.key {
				l.warn(fmt.Sprintf("foreign key %s of %s refers to %s instead of %s, which needs the later rows before the key can move",
					identifier.Quote(ref.key), ref.child, current, parent))
				pending = append(pending, definition{statement: replaceKey(ref.child, key)})
			}
		}
	}
	return pending, nil
}

// replaceKey returns a script that replaces the foreign key of the same name, which MySQL cannot do in one statement. A
// temporary key comes first, so that a row without a parent stops the script while the table still has the old key.
func replaceKey(child tables.Name, key tables.ForeignKey) string {
	temporary := key
	temporary.Name = "moving_" + naming.ShortHash(key.Name)
	drop := "ALTER TABLE " + child.String() + " DROP FOREIGN KEY "
	return strings.Join([]string{
		temporary.Add(child), drop + identifier.Quote(key.Name),
		"SET foreign_key_checks = 0", key.Add(child), "SET foreign_key_checks = 1", drop + identifier.Quote(temporary.Name),
	}, ";\n")
}

// restores reports whether a table gets its own name back.
func (l *load) restores(name tables.Name) bool {
	return slices.ContainsFunc(l.items, func(i *item) bool { return i.keepsName() && i.final == name })
}

// warnOfMissingParents names the restored foreign keys that will refuse every new row.
func (l *load) warnOfMissingParents(ctx context.Context, db *sql.DB, i *item) error {
	for _, key := range i.Definition.ForeignKeys {
		if !i.keepsName() || l.restores(key.Parent) {
			continue
		}
		rows, err := tables.Query(ctx, db, `SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`,
			key.Parent.Database, key.Parent.Table)
		if err != nil {
			return fmt.Errorf("look for %s: %w", key.Parent, err)
		}
		if len(rows) == 0 {
			l.warn(fmt.Sprintf("%s refers to %s, which does not exist; restore that too", i.final, key.Parent))
		}
	}
	return nil
}
