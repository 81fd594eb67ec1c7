// SPDX-License-Identifier: Apache-2.0

package generate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// table has random columns. Its name and theirs are quoted.
type table struct {
	id, name string
	// columns are those that take values, and named counts all that it ever had.
	columns []column
	named   int
	rows    int
	keyless bool
}

type column struct {
	columnType
	name, definition string
}

func (g *generator) columnName(t *table) string {
	t.named++
	return Quote(g.name(t.id + "c" + strconv.Itoa(t.named)))
}

func (g *generator) newColumn(t *table) column {
	c := column{columnType: g.columnType(), name: g.columnName(t)}
	attributes := " NULL"
	if len(c.defaults) > 0 && !g.oneIn(3) {
		attributes = pick(g, " NULL", " NOT NULL") + " DEFAULT " + pick(g, c.defaults...)
	}
	if c.values = slices.Concat(c.values, []string{"DEFAULT"}); strings.HasPrefix(attributes, " NULL") {
		c.values = append(c.values, "NULL")
	}
	if g.has(Invisible) && g.oneIn(4) {
		attributes += g.since(80, " INVISIBLE", "")
	}
	if g.oneIn(6) {
		attributes += " COMMENT " + g.comment()
	}
	c.definition = c.name + " " + c.sql + attributes
	return c
}

func (g *generator) comment() string {
	return g.literal(pick(g, "ENGINE=MyISAM", "it's,\n) é", `DEFAULT '?' \`))
}

func (g *generator) createTable() {
	t := &table{id: g.nextID(), keyless: g.has(Keyless) && g.oneIn(2)}
	t.name = Quote(g.name(t.id))
	parts := []string{"n INT NOT NULL"}
	if !t.keyless {
		parts[0] += pick(g, " PRIMARY KEY", " AUTO_INCREMENT PRIMARY KEY", " UNIQUE")
	}
	for range 3 + g.IntN(7) {
		c := g.newColumn(t)
		t.columns = append(t.columns, c)
		parts = append(append(parts, c.definition), g.dependents(t, c)...)
	}
	if g.has(Expressions) && g.oneIn(2) {
		parts = append(parts, g.expression(t))
	}
	g.addf("CREATE TABLE %s (\n  %s\n) %s %s", t.name, strings.Join(parts, ",\n  "), pick(g, "", g.charset().clause()), g.tableOptions(t))
	g.tables = append(g.tables, t)
	for range pick(g, 0, 2, 3, 3, 4) {
		g.insert(t)
	}
}

// dependents returns an index and a generated column, or fewer.
func (g *generator) dependents(t *table, c column) (parts []string) {
	if c.keyPart != "" && g.oneIn(6) {
		parts = append(parts, "KEY ("+fmt.Sprintf(c.keyPart, c.name)+g.since(80, pick(g, ")", " DESC)", ") INVISIBLE"), ")"))
	}
	if c.derived != "" && g.has(Generated) && g.oneIn(2) {
		parts = append(parts, g.columnName(t)+" "+fmt.Sprintf(c.derived, c.name)+pick(g, " STORED", " VIRTUAL"))
	}
	return parts
}

// expression returns a part of a table that has a string in an expression, which the server stores as text.
func (g *generator) expression(t *table) string {
	name, word := g.columnName(t), g.literal(pick(g, append(g.with(Emoji, emoji), "Zoë", "why?", "), (")...))
	generated := "AS (CONCAT(" + word + ", 'x'))" + pick(g, " STORED", " VIRTUAL")
	return name + " VARCHAR(40) " + charsets[0].clause() + " " +
		g.since(80, pick(g, generated, "DEFAULT (CONCAT("+word+", 'x'))", "DEFAULT '?' CHECK ("+name+" <> "+word+")"), generated)
}

func (g *generator) tableOptions(t *table) string {
	options := pick(g, "", "", "ROW_FORMAT=COMPRESSED", "ROW_FORMAT=REDUNDANT", "AUTO_INCREMENT=1000", "COMMENT "+g.comment())
	spatial := slices.ContainsFunc(t.columns, func(c column) bool { return strings.HasPrefix(c.values[0], "ST_") })
	if !spatial && g.oneIn(8) {
		options += pick(g, " PARTITION BY HASH (n) PARTITIONS 2",
			" PARTITION BY RANGE (n) (PARTITION low VALUES LESS THAN (4), PARTITION high VALUES LESS THAN MAXVALUE)")
	}
	return options
}

func (g *generator) insert(t *table) {
	names := []string{RowColumn}
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	var rows []string
	for range 3 {
		t.rows++
		values := []string{strconv.Itoa(t.rows)}
		for _, c := range t.columns {
			values = append(values, pick(g, c.values...))
		}
		rows = append(rows, "("+strings.Join(values, ", ")+")")
	}
	if t.keyless {
		rows = append(rows, rows[0])
	}
	g.addf("INSERT INTO %s (%s) VALUES\n  %s", t.name, strings.Join(names, ", "), strings.Join(rows, ",\n  "))
}
