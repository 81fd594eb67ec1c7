// SPDX-License-Identifier: Apache-2.0

package autonumber

import (
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Table is a table that awaits its check.
type Table struct {
	// GTID is that of the statement that numbered the rows.
	GTID   string `json:"gtid"`
	Schema string `json:"schema"`
	Name   string `json:"name"`
	// SameKeys is true if the statement added no column or key. A primary key then ordered the rows before it, too.
	SameKeys bool `json:"sameKeys,omitempty"`
}

func tokens(s binlog.Statement) (words []lexer.Token) {
	l := lexer.New(s.Text, s.Mode)
	for t := l.NextSQL(); t.Kind != lexer.End; t = l.NextSQL() {
		words = append(words, t)
	}
	return words
}

func is(words []lexer.Token, at int, keywords ...string) bool {
	return at < len(words) && words[at].Is(keywords...)
}

// Note returns the tables that await a check after a statement. It prefers a needless check to a missed one.
func Note(pending []Table, s binlog.Statement) []Table {
	words := tokens(s)
	if !is(words, 0, "ALTER", "RENAME") || !is(words, 1, "TABLE", "TABLES") {
		return pending
	}
	var all []Table
	known, byName := map[Table]bool{}, map[string][]Table{} // without them, many renames would take quadratic time
	key := func(t Table) string { return strings.ToLower(t.Quoted()) }
	add := func(t Table) {
		if t.Name != "" && !known[t] {
			all, known[t] = append(all, t), true
			byName[key(t)] = append(byName[key(t)], t)
		}
	}
	for _, t := range pending {
		add(t)
	}
	if is(words, 0, "ALTER") && numbersRows(words) {
		add(tableAt(words, 2, Table{GTID: s.GTID, Schema: s.Database, SameKeys: keepsKeys(words)}))
	}
	// A table that is renamed before its check is checked under its new name.
	for _, r := range renames(words, s.Database) {
		for _, t := range byName[key(r.from)] {
			add(Table{GTID: t.GTID, Schema: r.to.Schema, Name: r.to.Name, SameKeys: t.SameKeys})
		}
	}
	return all
}

// numbersRows reports whether AUTO_INCREMENT occurs as a column attribute, and not only as the table option.
func numbersRows(words []lexer.Token) bool {
	for i := range words {
		hasValue := i+1 < len(words) && strings.Trim(words[i+1].Text, "=0123456789") == ""
		if is(words, i, "SERIAL") || is(words, i, "AUTO_INCREMENT") && !hasValue {
			return true
		}
	}
	return false
}

func keepsKeys(words []lexer.Token) bool {
	for i := range words {
		if is(words, i, "ADD", "KEY", "UNIQUE", "SERIAL") {
			return false
		}
	}
	return true
}

type rename struct{ from, to Table }

func renames(words []lexer.Token, schema string) []rename {
	var out []rename
	in := Table{Schema: schema}
	from := tableAt(words, 2, in)
	for i := 2; i < len(words); i++ {
		switch {
		case is(words, 0, "RENAME") && is(words, i, ","):
			from = tableAt(words, i+1, in)
		case is(words, 0, "RENAME") && is(words, i, "TO"), is(words, i-1, "RENAME") && is(words, i, "TO", "AS"):
			out = append(out, rename{from, tableAt(words, i+1, in)})
		case is(words, i, "RENAME") && !is(words, i+1, "TO", "AS", "COLUMN", "INDEX", "KEY"):
			out = append(out, rename{from, tableAt(words, i+1, in)})
		}
	}
	return out
}

// tableAt returns t with the name, and the schema if there is one, that begins at a token.
func tableAt(words []lexer.Token, at int, t Table) Table {
	if is(words, at+1, ".") {
		t.Schema, at = words[at].Unquoted(), at+2
	}
	if at < len(words) {
		t.Name = words[at].Unquoted()
	}
	return t
}
