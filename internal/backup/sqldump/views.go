// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// View is a view of the server that is dumped.
type View struct {
	Database, Name string
	// Invalid is true if the server cannot open the view, for example because a column or its definer was dropped.
	Invalid bool
	// Query is the SELECT as the server stores it, with qualified names. Create is the whole statement.
	Query, Create string
}

// QuotedName returns the qualified name.
func (v View) QuotedName() string { return identifier.Quote(v.Database, v.Name) }

// Undumpable returns the invalid views and those that use one, which would not load without it. Each comes after the
// views that it uses.
func Undumpable(all []View) []View {
	var list []View
	visited, excluded := map[int]bool{}, map[int]bool{}
	names := make([]string, len(all))
	for i, view := range all {
		names[i] = view.QuotedName()
	}
	var visit func(i int) bool
	visit = func(i int) bool {
		if visited[i] {
			return excluded[i]
		}
		visited[i] = true
		exclude := all[i].Invalid
		for used, name := range names {
			exclude = strings.Contains(all[i].Query, name) && visit(used) || exclude
		}
		if excluded[i] = exclude; exclude {
			list = append(list, all[i])
		}
		return exclude
	}
	if slices.ContainsFunc(all, func(v View) bool { return v.Invalid }) {
		for i := range all {
			visit(i)
		}
	}
	return list
}

// CreateViews returns statements that create each view from its definition, or as a placeholder if the server refuses
// that. Without the placeholder, a later DROP VIEW or ALTER VIEW in the binlogs could not be replayed. Its table is
// dropped, so that a query fails with error 1356, as on the source.
func CreateViews(views []View) string {
	const statements = `
-- The view was invalid, or used an invalid view.
CREATE TABLE %[1]s (id INT PRIMARY KEY);
CREATE SQL SECURITY INVOKER VIEW %[2]s AS SELECT id FROM %[1]s;
DROP TABLE %[1]s;
SET @definition = %[3]s;
DELIMITER ;;
CREATE PROCEDURE %[1]s() BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN END;
  PREPARE definition FROM @definition;
  EXECUTE definition;
END;;
DELIMITER ;
CALL %[1]s();
DROP PROCEDURE %[1]s;
`
	var b strings.Builder
	for _, view := range views {
		fmt.Fprintf(&b, statements, identifier.Quote(view.Database, "keelson_placeholder_of_invalid_view"), view.QuotedName(),
			mysql.Quote(strings.Replace(view.Create, "CREATE ", "CREATE OR REPLACE ", 1)))
	}
	if b.Len() == 0 {
		return ""
	}
	return "SET NAMES utf8mb4;\nSET sql_mode = '';\n" + b.String()
}
