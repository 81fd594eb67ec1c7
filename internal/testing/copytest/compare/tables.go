// SPDX-License-Identifier: Apache-2.0

package compare

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/testing/copytest/generate"
)

type column struct {
	table, name, dataType string
	shownDefault          string
	computed              bool
}

func (c column) key(aspect string) Key { return Key{c.table, c.name, aspect} }

func (c column) isFloat() bool { return c.dataType == "float" || c.dataType == "double" }

func (c column) hasLabels() bool { return c.dataType == "enum" || c.dataType == "set" }

// needsProbe omits BIT columns, whose default MySQL 9.7 does not give to the temporary table.
func (c column) needsProbe() bool {
	return !c.computed && c.name != generate.RowColumn && c.dataType != "bit" && (c.shownDefault != null || c.hasLabels())
}

// exact returns an expression that no conversion of the session changes.
func (c column) exact() string {
	name := generate.Quote(c.name)
	switch {
	case c.isFloat():
		return name
	case c.hasLabels():
		return fmt.Sprintf("CONCAT(CAST(%[1]s + 0 AS BINARY), ':', CAST(%[1]s AS BINARY))", name)
	}
	return "CAST(" + name + " AS BINARY)"
}

func (r reader) readTables() {
	for _, table := range r.list(`TABLE_NAME, TABLE_TYPE FROM $TABLES WHERE TABLE_SCHEMA`) {
		name, columns := generate.Quote(table[0]), r.readColumns(table[0], table[1])
		if r.readRows(name, columns); table[1] == "VIEW" {
			continue
		}
		r.probe(name, columns)
		r.readDefaults(name, columns)
		text := r.query("SHOW CREATE TABLE " + name)[0][1]
		r.addText(Key{Object: table[0], Aspect: "checks"}, check, text)
		r.addText(Key{Object: table[0], Aspect: "next ID"}, nextID, text)
	}
}

func (r reader) readColumns(table, kind string) (columns []column) {
	for _, row := range r.list(`COLUMN_NAME, DATA_TYPE, COLUMN_DEFAULT, COLUMN_TYPE, EXTRA, ORDINAL_POSITION, IS_NULLABLE, COLLATION_NAME,
		COLUMN_COMMENT, COALESCE(/*!80000 SRS_ID, */ -1) FROM $COLUMNS WHERE TABLE_NAME = ` + literal(table) + ` AND TABLE_SCHEMA`) {
		c := column{table: table, name: row[0], dataType: row[1], shownDefault: row[2]}
		numbered := strings.Contains(row[4], "auto_increment") && c.name != generate.RowColumn
		c.computed = kind == "VIEW" || numbered || strings.Contains(row[4], " GENERATED")
		columns = append(columns, c)
		if row[3] = displayWidth.ReplaceAllString(row[3], "int$1"); c.hasLabels() {
			row[3] = c.dataType
		}
		if kind != "VIEW" { // each version derives the types of a view in its own way
			r.add(c.key("definition"), spellings.Replace(strings.Join(row[3:], " | ")))
		}
	}
	return columns
}

func (r reader) selectExactly(table string, columns []column) [][]string {
	list := []string{generate.RowColumn}
	for _, c := range columns {
		list = append(list, c.exact())
	}
	return r.queryExactly("SELECT " + strings.Join(list, ", ") + " FROM " + table)
}

func (r reader) readRows(table string, columns []column) {
	rows := r.selectExactly(table, columns)
	for i, c := range columns {
		key := c.key(Values)
		if c.computed {
			key.Aspect = Computed
		}
		if c.dataType == "json" {
			r.readDocuments(key)
			continue
		}
		for _, row := range rows {
			r.add(key, "row "+row[0], shorten(row[i+1]))
		}
	}
}

func shorten(value string) string {
	if len(value) <= 100 {
		return value
	}
	return fmt.Sprintf("%d bytes, %.12x", len(value), sha256.Sum256([]byte(value)))
}

// readDefaults adds those that the temporary table of probe may round or lose.
func (r reader) readDefaults(table string, columns []column) {
	for _, c := range columns {
		if c.dataType == "bit" {
			r.add(c.key("default"), c.shownDefault)
		} else if c.isFloat() && c.shownDefault != null {
			r.add(c.key("default"), fmt.Sprint(r.queryExactly("SELECT DEFAULT("+generate.Quote(c.name)+") FROM "+table+" LIMIT 1")))
		}
	}
}

// maxLabels is more than any generated column has.
const maxLabels = 8

// probe gives a temporary table the same columns. Its row 0 gets the defaults, and each further row one label.
func (r reader) probe(table string, all []column) {
	var columns []column
	var names strings.Builder
	for _, c := range all {
		if c.needsProbe() {
			columns = append(columns, c)
			names.WriteString(", " + generate.Quote(c.name))
		}
	}
	if len(columns) > 0 {
		r.exec("CREATE TEMPORARY TABLE probe SELECT 0 AS n" + names.String() + " FROM " + table + " LIMIT 0")
		r.exec("INSERT INTO probe (n" + names.String() + ") VALUES " + probeRows(columns))
		r.readProbe(columns)
		r.exec("DROP TEMPORARY TABLE probe")
	}
}

func probeRows(columns []column) string {
	rows := make([]string, maxLabels+1)
	for n := range rows {
		values := []string{strconv.Itoa(n)}
		for _, c := range columns {
			switch {
			case n > 0 && c.dataType == "enum":
				values = append(values, strconv.Itoa(n))
			case n > 0 && c.dataType == "set":
				values = append(values, strconv.Itoa(1<<(n-1)))
			default:
				values = append(values, "DEFAULT")
			}
		}
		rows[n] = "(" + strings.Join(values, ", ") + ")"
	}
	return strings.Join(rows, ", ")
}

func (r reader) readProbe(columns []column) {
	for _, row := range r.selectExactly("probe", columns) {
		for i, c := range columns {
			if row[0] == "0" {
				r.add(c.key("default"), row[i+1])
			} else if c.hasLabels() {
				r.add(c.key("labels"), row[i+1])
			}
		}
	}
}
