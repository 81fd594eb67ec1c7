// SPDX-License-Identifier: Apache-2.0

package sqldump

import (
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
	written  bool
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

// release writes each view after those that it uses.
func (v *finalViews) release(write func(string)) {
	var visit func(*finalView)
	visit = func(view *finalView) {
		if view == nil || view.written {
			return
		}
		view.written = true
		for _, name := range usedTables(view.text.String(), view.database) {
			visit(v.byName[name])
		}
		write("USE " + identifier.Quote(view.database) + ";\n" + view.text.String() + "\n\n")
	}
	for _, view := range v.list {
		visit(view)
	}
	v.list = nil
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
