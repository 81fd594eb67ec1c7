// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/backup/sqldump"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// invalidViews returns the views that mysqldump would fail on, and those that use them, with their definitions. No
// databases means all.
func (r Runner) invalidViews(ctx context.Context, as login, databases []string) ([]sqldump.View, error) {
	// The server opens each view for its comment, which is the error if that fails.
	rows, err := r.queryHex(ctx, as, `SELECT HEX(TABLE_SCHEMA), HEX(TABLE_NAME), HEX(TABLE_COMMENT), HEX(VIEW_DEFINITION)
		FROM information_schema.TABLES JOIN information_schema.VIEWS USING (TABLE_SCHEMA, TABLE_NAME)
		WHERE TABLE_TYPE = 'VIEW' AND TABLE_SCHEMA `+userSchemas+` ORDER BY 1, 2`)
	if err != nil {
		return nil, fmt.Errorf("list the views: %w", err)
	}
	var all []sqldump.View
	for _, row := range rows {
		if len(databases) == 0 || slices.Contains(databases, row[0]) {
			all = append(all, sqldump.View{Database: row[0], Name: row[1], Invalid: row[2] != "VIEW", Query: row[3]})
		}
	}
	views := sqldump.Undumpable(all)
	if len(views) == 0 {
		return nil, nil
	}
	for i := range views {
		if views[i].Create, err = r.showCreateView(ctx, as, views[i]); err != nil {
			return nil, err
		}
	}
	return views, r.checkIgnorable(ctx, as, views)
}

func (r Runner) showCreateView(ctx context.Context, as login, view sqldump.View) (string, error) {
	rows, err := r.query(ctx, as, `SET SESSION sql_mode = ''; SHOW CREATE VIEW `+view.QuotedName())
	if err != nil || len(rows) != 1 || len(rows[0]) < 2 {
		return "", fmt.Errorf("read the definition of the invalid view %s; correct or drop it: %w", view.QuotedName(), err)
	}
	return strings.NewReplacer(`\\`, `\`, `\n`, "\n", `\t`, "\t", `\0`, "\x00").Replace(rows[0][1]), nil
}

// checkIgnorable refuses a view whose name mysqldump cannot tell from another. It compares DATABASE.NAME as latin1 and
// ignores case, so it would also omit a table of that name, and report nothing.
func (r Runner) checkIgnorable(ctx context.Context, as login, views []sqldump.View) error {
	var keys, names []string
	for _, view := range views {
		keys = append(keys, fmt.Sprintf("_latin1 X'%x'", view.Database+"."+view.Name))
		names = append(names, view.QuotedName())
	}
	rows, err := r.queryHex(ctx, as, `SELECT HEX(TABLE_SCHEMA), HEX(TABLE_NAME) FROM information_schema.TABLES
		WHERE CONVERT(CAST(CONCAT(TABLE_SCHEMA, '.', TABLE_NAME) AS BINARY) USING latin1) IN (`+strings.Join(keys, ", ")+`)`)
	if err != nil {
		return fmt.Errorf("list the tables: %w", err)
	}
	for _, row := range rows {
		if name := identifier.Quote(row[0]) + "." + identifier.Quote(row[1]); !slices.Contains(names, name) {
			return task.Permanent(fmt.Errorf("mysqldump cannot omit an invalid view without also omitting %s, which has "+
				"nearly the same name; correct or drop the view, which is among %s", name, listNames(views)))
		}
	}
	return nil
}

func listNames(views []sqldump.View) string {
	const shown = 20
	var names []string
	for _, view := range views[:min(len(views), shown)] {
		names = append(names, view.Database+"."+view.Name)
	}
	if len(views) > shown {
		names = append(names, fmt.Sprintf("and %d more", len(views)-shown))
	}
	return strings.Join(names, ", ")
}

func invalidViewsWarning(views []sqldump.View) string {
	return "these views are invalid or use an invalid view, and are restored as placeholders if the server refuses their " +
		"definitions (correct or drop them): " + listNames(views)
}
