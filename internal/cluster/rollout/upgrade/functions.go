// SPDX-License-Identifier: Apache-2.0

package upgrade

import (
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// The kinds of a Call that are not stored programs.
const (
	kindTable = "table"
	kindView  = "view"
	kindQuery = "query"
)

// Call is an object or a recent query that calls a removed function.
type Call struct{ Kind, Schema, Name string }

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
			f.To.Series(), r.names, list(tables), r.successor))
	}
	if views := f.callers(func(kind string) bool { return kind == kindView }); len(views) > 0 && !slices.Contains(f.Components, r.component) {
		out = append(out, fmt.Sprintf("MySQL %s cannot open a view that calls %s (%s): %s", f.To.Series(), r.names, list(views), r.remedy()))
	}
	return out
}

// Warning describes the stored programs and recent queries that call a removed function, or returns "". They do not
// block the upgrade, because they lose no data and may not be in use any more.
func Warning(f Facts) string {
	r := removalIn(f.To)
	loaded := slices.Contains(f.Components, r.component) // otherwise a view is a blocker
	found := slices.DeleteFunc([]string{
		list(f.callers(func(kind string) bool { return kind != kindTable && kind != kindQuery && (kind != kindView || loaded) })),
		list(f.callers(func(kind string) bool { return kind == kindQuery })),
	}, func(text string) bool { return text == "" })
	switch callers := strings.Join(found, "; "); {
	case callers == "":
		return ""
	case loaded:
		return fmt.Sprintf("with %s, a call of %s fails unless its argument is a string: pass other types through CONCAT() in %s",
			r.component, r.names, callers)
	default:
		return fmt.Sprintf("a call of %s fails on MySQL %s: %s; it is called by %s", r.names, f.To.Series(), r.remedy(), callers)
	}
}

// callers returns the names of the calls of some kinds, sorted and without duplicates.
func (f Facts) callers(wanted func(kind string) bool) (names []string) {
	for _, c := range f.Calls {
		switch {
		case !wanted(c.Kind):
		case c.Kind == kindQuery:
			names = append(names, `query "`+c.Name+`"`)
		default:
			names = append(names, c.Kind+" "+Table{c.Schema, c.Name}.String())
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
