// SPDX-License-Identifier: Apache-2.0

package numbering

import (
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

// table is a table that awaits its check.
type table struct {
	// GTID is that of the statement that numbered the rows.
	GTID   string `json:"gtid"`
	Schema string `json:"schema"`
	Name   string `json:"name"`
	// SameKeys is true if the statement added no column or key. A primary key then ordered the rows before it, too.
	SameKeys bool `json:"sameKeys,omitempty"`
}

// token matches a comment, the start of an executable comment, a string, a quoted name, a word or one character.
var token = regexp.MustCompile(`(?s)/\*!\d*|/\*.*?\*/|(?:--\s|#)[^\n]*|'(?:[^'\\]|\\.)*'|"(?:[^"]|"")*"|` +
	"`(?:[^`]|``)*`" + `|[\w$\x{80}-\x{10FFFF}]+|\S`)

// tokens splits a statement and drops its comments. Quoted tokens keep their quotes, so they never equal a keyword.
func tokens(text string) []string {
	return slices.DeleteFunc(token.FindAllString(text, -1), func(t string) bool {
		return strings.HasPrefix(t, "/*") || strings.HasPrefix(t, "--") || t[0] == '#'
	})
}

func is(words []string, at int, keywords ...string) bool {
	return at < len(words) && slices.ContainsFunc(keywords, func(k string) bool { return strings.EqualFold(k, words[at]) })
}

// note returns the tables that await a check after a statement. It prefers a needless check to a missed one.
func note(pending []table, s binlog.Statement) []table {
	words := tokens(s.Text)
	if !is(words, 0, "ALTER", "RENAME") || !is(words, 1, "TABLE", "TABLES") {
		return pending
	}
	add := func(t table) {
		if t.Name != "" && !slices.Contains(pending, t) {
			pending = append(pending, t)
		}
	}
	if is(words, 0, "ALTER") && numbersRows(words) {
		add(tableAt(words, 2, table{GTID: s.GTID, Schema: s.Schema, SameKeys: keepsKeys(words)}))
	}
	// A table that is renamed before its check is checked under its new name.
	for _, r := range renames(words, s.Schema) {
		for _, t := range pending {
			if strings.EqualFold(t.Schema, r.from.Schema) && strings.EqualFold(t.Name, r.from.Name) {
				add(table{GTID: t.GTID, Schema: r.to.Schema, Name: r.to.Name, SameKeys: t.SameKeys})
			}
		}
	}
	return pending
}

// numbersRows reports whether AUTO_INCREMENT occurs as a column attribute, and not only as the table option.
func numbersRows(words []string) bool {
	for i := range words {
		hasValue := i+1 < len(words) && strings.Trim(words[i+1], "=0123456789") == ""
		if is(words, i, "SERIAL") || is(words, i, "AUTO_INCREMENT") && !hasValue {
			return true
		}
	}
	return false
}

func keepsKeys(words []string) bool {
	for i := range words {
		if is(words, i, "ADD", "KEY", "UNIQUE", "SERIAL") {
			return false
		}
	}
	return true
}

type rename struct{ from, to table }

func renames(words []string, schema string) []rename {
	var out []rename
	in := table{Schema: schema}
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
func tableAt(words []string, at int, t table) table {
	if is(words, at+1, ".") {
		t.Schema, at = unquote(words[at]), at+2
	}
	if at < len(words) {
		t.Name = unquote(words[at])
	}
	return t
}

func unquote(name string) string {
	if quote := name[:1]; len(name) > 1 && (quote == "`" || quote == `"`) {
		return strings.ReplaceAll(name[1:len(name)-1], quote+quote, quote)
	}
	return name
}
