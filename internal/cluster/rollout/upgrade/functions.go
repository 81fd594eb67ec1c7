// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// The kinds of a Call that are not stored programs.
const (
	kindTable    = "table"
	kindView     = "view"
	kindQuery    = "query"
	kindPrepared = "prepared statement"
)

// Call is an object or a recent statement that uses a Word which becomes reserved, or depends on the default of a
// Variable, or else calls a removed function.
type Call struct{ Kind, Schema, Name, Word, Variable string }

func (c Call) isStatement() bool { return c.Kind == kindQuery || c.Kind == kindPrepared }

// removal is the functions that a series has removed.
type removal struct {
	functions []string
	// names is how a message calls them, and successor what replaces them.
	names, successor string
	// component provides the functions again, if any does.
	component string
}

func removalIn(to version.MySQL) removal {
	switch to.Series() {
	case "8.4":
		return removal{
			functions: []string{"wait_until_sql_thread_after_gtids"},
			names:     "WAIT_UNTIL_SQL_THREAD_AFTER_GTIDS()", successor: "WAIT_FOR_EXECUTED_GTID_SET()",
		}
	case "9.7":
		return removal{functions: []string{"md5", "sha1", "sha"}, names: "MD5() or SHA1()", successor: "SHA2()", component: mycnf.ClassicHashing}
	}
	return removal{}
}

// RemovedFunctions returns the built-in functions that the series of a version has removed, in lower case.
func RemovedFunctions(to version.MySQL) []string { return removalIn(to).functions }

func (r removal) remedy() string {
	if r.component == "" {
		return "use " + r.successor
	}
	return fmt.Sprintf("use %s, or pass only strings and add %s to spec.mysql.components", r.successor, r.component)
}

// callBlockers returns the tables and views that the new series could not open. A component does not help a table,
// because MySQL allows only built-in functions in its definition.
func (f Facts) callBlockers() (out []string) {
	r := removalIn(f.To)
	if tables := f.callers(func(kind string) bool { return kind == kindTable }); len(tables) > 0 {
		out = append(out, fmt.Sprintf("MySQL %s cannot open a table whose generated column, default, check or index calls %s, "+
			"even with a component (%s): use %s, or make the column an ordinary one that the application or a trigger fills",
			f.To.Series(), r.names, tables, r.successor))
	}
	if views := f.callers(func(kind string) bool { return kind == kindView }); len(views) > 0 && !slices.Contains(f.Components, r.component) {
		out = append(out, fmt.Sprintf("MySQL %s cannot open a view that calls %s (%s): %s", f.To.Series(), r.names, views, r.remedy()))
	}
	return out
}

// callFinding describes the stored programs and recent statements that call a removed function. They are no blockers,
// because they lose no data and may not be in use any more.
func (f Facts) callFinding() Finding {
	r := removalIn(f.To)
	loaded := slices.Contains(f.Components, r.component) // otherwise a view is a blocker
	found := f.callers(func(kind string) bool { return kind != kindTable && (kind != kindView || loaded) })
	if loaded {
		return found.finding("argument", fmt.Sprintf("with %s, a call of %s fails unless its argument is a string: pass other types through CONCAT() in ",
			r.component, r.names))
	}
	return found.finding("function", fmt.Sprintf("a call of %s fails on MySQL %s: %s; it is called by ", r.names, f.To.Series(), r.remedy()))
}

func (f Facts) callers(wanted func(kind string) bool) uses {
	return f.uses(func(c Call) bool { return c.Word == "" && c.Variable == "" && wanted(c.Kind) })
}
