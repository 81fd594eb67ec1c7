// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// finalViews holds the statements that replace the stand-ins of views. mysqldump writes them in the order of their
// names, but the server refuses a view WITH CHECK OPTION that selects from a stand-in.
type finalViews struct {
	list   []*finalView
	byName map[string]*finalView
	// open is the view whose statements are being read.
	open *finalView
	// recent are the last two pieces between statements.
	recent [2]string
}

type finalView struct {
	database string
	text     strings.Builder
	// used is true if another view selects from this one.
	visited, used bool
}

// comment takes the text between two statements. Only a heading after an empty line counts, because mysqldump continues
// a name that has line breaks in further comments.
func (v *finalViews) comment(text, database string) {
	if v.recent == [2]string{"\n", "--\n"} && strings.HasPrefix(text, "-- Final view structure for view `") {
		v.open = &finalView{database: database}
		v.list = append(v.list, v.open)
	}
	v.recent = [2]string{v.recent[1], text}
}

// statement takes a statement of the open view.
func (v *finalViews) statement(text string) {
	const drop = "/*!50001 DROP VIEW IF EXISTS "
	v.open.text.WriteString(text + ";")
	if strings.HasPrefix(text, drop) {
		v.byName[identifier.Quote(v.open.database, tokenAfter(text, drop))] = v.open
	} else if strings.HasPrefix(text, "/*!50001 SET collation_connection ") && strings.HasSuffix(text, "@saved_col_connection */") {
		v.open = nil
	}
}

var viewDefiner = regexp.MustCompile("\n/\\*!50013 DEFINER=(?:`[^`]*`)+@(?:`[^`]*`)+ ")

// release first creates the views that others use, with the loading account as their definer. It then creates each
// view before those that it uses, because the server cannot open a view whose definer has not been loaded yet.
func (v *finalViews) release(write func(string)) {
	ordered := v.usedFirst()
	for _, view := range ordered {
		text := view.text.String()
		if at := viewDefiner.FindStringIndex(text); view.used && at != nil {
			write("USE " + identifier.Quote(view.database) + ";\n" + text[:at[0]] + "\n/*!50013 " + text[at[1]:] + "\n\n")
		}
	}
	for _, view := range slices.Backward(ordered) {
		write("USE " + identifier.Quote(view.database) + ";\n" + view.text.String() + "\n\n")
	}
	v.list = nil
}

func (v *finalViews) usedFirst() (ordered []*finalView) {
	var visit func(*finalView)
	visit = func(view *finalView) {
		if view.visited {
			return
		}
		view.visited = true
		for _, name := range usedTables(view.text.String(), view.database) {
			if other := v.byName[name]; other != nil {
				other.used = true
				visit(other)
			}
		}
		ordered = append(ordered, view)
	}
	for _, view := range v.list {
		visit(view)
	}
	return ordered
}

// usedTables returns the qualified names that stand where a table can.
func usedTables(text, database string) (names []string) {
	l := lexer.New(text, lexer.Mode{})
	for previous, t := (lexer.Token{}), l.NextSQL(); t.Kind != lexer.End; previous, t = t, l.NextSQL() {
		switch {
		case t.Kind != lexer.QuotedName || !previous.Is("FROM", "JOIN", "STRAIGHT_JOIN", "("):
		case strings.HasPrefix(l.Rest(), "."):
			names = append(names, identifier.Quote(t.Unquoted(), tokenAfter(l.Rest(), ".")))
		default:
			names = append(names, identifier.Quote(database, t.Unquoted()))
		}
	}
	return names
}
