// SPDX-License-Identifier: Apache-2.0

package sqlinput

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

const (
	// maxColumns is MySQL's limit for one table.
	maxColumns = 4096
	// maxRemembered bounds the tables and columns in a catalog.
	maxRemembered = 50_000
)

type column struct {
	name              string
	binary, invisible bool
}

func isBinaryType(t lexer.Token) bool {
	return t.Is("BINARY", "VARBINARY", "TINYBLOB", "BLOB", "MEDIUMBLOB", "LONGBLOB", "BIT", "VECTOR", "GEOMETRY", "POINT", "LINESTRING",
		"POLYGON", "MULTIPOINT", "MULTILINESTRING", "MULTIPOLYGON", "GEOMETRYCOLLECTION", "GEOMCOLLECTION")
}

// tableName collects the name of a statement's table.
type tableName struct {
	database, table string
	complete        bool
}

// take reports whether a token is part of the name or precedes it.
func (n *tableName) take(t lexer.Token) bool {
	switch {
	case n.complete:
	case n.table != "" && t.Is("."):
		n.database, n.table = n.table, ""
	case n.table != "":
		n.complete = true
	case !t.Is("IF", "NOT", "EXISTS", "INTO", "IGNORE", "DELAYED", "LOW_PRIORITY", "HIGH_PRIORITY"):
		n.table = nameOf(t)
	}
	return !n.complete
}

// catalog knows the columns of tables. The server cannot be asked for those that the script defines, because the script
// is read before it runs.
type catalog struct {
	database string
	query    func(string) ([]string, error)
	tables   map[[2]string][]column
	size     int
}

func (c *catalog) key(n tableName) [2]string {
	return [2]string{cmp.Or(n.database, c.database), n.table}
}

func (c *catalog) remember(n tableName, columns []column) {
	if c.tables == nil || c.size > maxRemembered {
		c.tables, c.size = map[[2]string][]column{}, 0
	}
	c.tables[c.key(n)] = columns
	c.size += 1 + len(columns)
}

func (c *catalog) columns(n tableName) ([]column, error) {
	key := c.key(n)
	columns, known := c.tables[key]
	if known {
		return columns, nil
	}
	rows, err := c.query(fmt.Sprintf(`SELECT CONCAT_WS(' ', DATA_TYPE, EXTRA LIKE '%%INVISIBLE%%', CONVERT(COLUMN_NAME USING utf8mb4))
		FROM information_schema.COLUMNS WHERE TABLE_SCHEMA = _utf8mb4 X'%x' AND TABLE_NAME = _utf8mb4 X'%x' ORDER BY ORDINAL_POSITION LIMIT %d`,
		key[0], key[1], maxColumns))
	if err != nil {
		return nil, fmt.Errorf("find the binary columns of a table: %w", err)
	}
	for _, row := range rows {
		dataType, rest, _ := strings.Cut(row, " ")
		invisible, name, _ := strings.Cut(rest, " ")
		columns = append(columns, column{name, isBinaryType(lexer.Token{Kind: lexer.Word, Text: dataType}), invisible == "1"})
	}
	c.remember(n, columns)
	return columns, nil
}

// createTable adds a table to the catalog.
type createTable struct {
	catalog *catalog
	name    tableName
	columns []column
	// position counts the tokens of the current column or key.
	depth, position int
	inColumn        bool
}

func (c *createTable) next(t lexer.Token) statement {
	if c.name.take(t) {
		return c
	}
	inList := c.depth == 1
	switch c.depth += nesting(t); {
	case c.depth <= 0 || len(c.columns) > maxColumns:
		c.catalog.remember(c.name, c.columns)
		return other{}
	case inList && isComma(t):
		c.position = 0
	case inList:
		c.define(t)
		c.position++
	}
	return c
}

func (c *createTable) define(t lexer.Token) {
	switch {
	case c.position == 0:
		if c.inColumn = !t.Is("PRIMARY", "UNIQUE", "KEY", "INDEX", "FULLTEXT", "SPATIAL", "FOREIGN", "CONSTRAINT", "CHECK"); c.inColumn {
			c.columns = append(c.columns, column{name: nameOf(t)})
		}
	case !c.inColumn:
	case c.position == 1:
		c.columns[len(c.columns)-1].binary = isBinaryType(t)
	case t.Is("INVISIBLE"):
		c.columns[len(c.columns)-1].invisible = true
	}
}

// inBinaryColumn allows the default of a binary column.
func (c *createTable) inBinaryColumn() bool { return c.inColumn && c.columns[len(c.columns)-1].binary }

// alterTable makes all columns of a table count as text if their types or their order may have changed.
type alterTable struct {
	catalog *catalog
	name    tableName
}

func (a *alterTable) next(t lexer.Token) statement {
	if !a.name.take(t) && t.Is("MODIFY", "CHANGE", "DROP", "RENAME", "FIRST", "AFTER", "VISIBLE", "INVISIBLE") {
		a.catalog.remember(a.name, nil)
	}
	return a
}

// insert finds the column of each value in the rows of INSERT or REPLACE.
type insert struct {
	catalog *catalog
	name    tableName
	// listed are the columns that the statement names.
	listed []string
	inRows bool
	// position counts the earlier values of the row.
	depth, position int
}

func (i *insert) next(t lexer.Token) statement {
	if i.name.take(t) {
		return i
	}
	switch i.depth += nesting(t); {
	case i.depth == 0:
		return i.betweenLists(t)
	case i.depth == 1 && isComma(t):
		i.position++
	case !i.inRows && t.Kind != lexer.Symbol && len(i.listed) < maxColumns:
		i.listed = append(i.listed, nameOf(t))
	}
	return i
}

func (i *insert) betweenLists(t lexer.Token) statement {
	if i.position = 0; t.Kind == lexer.Symbol {
		return i
	}
	if i.inRows = t.Is("VALUES", "VALUE", "ROW"); i.inRows {
		return i
	}
	return other{}
}

func (i *insert) inBinaryColumn() (bool, error) {
	if !i.inRows {
		return false, nil
	}
	columns, err := i.catalog.columns(i.name)
	if i.position < len(i.listed) {
		return slices.ContainsFunc(columns, func(c column) bool { return c.binary && strings.EqualFold(c.name, i.listed[i.position]) }), err
	}
	before := i.position
	for _, c := range columns {
		if c.invisible {
			continue
		}
		if before--; before < 0 {
			return c.binary, nil
		}
	}
	return false, err
}
