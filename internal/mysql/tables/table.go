// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
)

// Name is the name of a table.
type Name struct {
	Database string `json:"database"`
	Table    string `json:"table"`
}

// String returns the name for a statement or a message.
func (n Name) String() string { return identifier.Quote(n.Database, n.Table) }

// Table is a table on the source of a copy.
type Table struct {
	Name       Name
	Definition Definition
	// Shown is the output of SHOW CREATE TABLE. Statement is the same with exact labels and defaults, except for the
	// columns in Limits. Servers of different versions may have different Limits for the same table.
	Shown, Statement string
	Limits           []Limit
	// DataBytes and IndexBytes are InnoDB's estimates.
	DataBytes, IndexBytes int64

	columns []column
	// relayed is true if the rows go to a Relay, which needs the usual zone: an applier keeps the last zone that it has
	// seen, and computes the generated columns of other tables in it.
	relayed bool
}

// kind is how the values of a column are read and written.
type kind int

const (
	// kindBytes is copied byte by byte: strings of any character set, BIT, geometry and VECTOR.
	kindBytes kind = iota
	kindNumber
	kindFloat
	kindTemporal
	kindTimestamp
	// kindChoice is ENUM or SET. It is copied by number, because the invalid ENUM value has no label of its own.
	kindChoice
	kindJSON
)

func kindOf(dataType string) kind {
	switch dataType {
	case "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "year":
		return kindNumber
	case "float", "double":
		return kindFloat
	case "date", "time", "datetime":
		return kindTemporal
	case "timestamp":
		return kindTimestamp
	case "enum", "set":
		return kindChoice
	case "json":
		return kindJSON
	}
	return kindBytes
}

type column struct {
	// name is quoted.
	name string
	kind kind
	// dataType is a word such as "decimal", and columnType has the attributes too. charset is "binary" except for text.
	dataType, columnType, charset string
	// text is nil after Describe, except for a generated column.
	text *columnText
	// generated is true for a stored generated column, and virtual for any other generated one.
	generated, virtual bool
	// long is true for a string column whose values can exceed largeRow.
	long bool
	// hashed is true if the server sends a hash in place of the value; see Scanner.
	hashed bool
}

// Describe reads a table's definition, columns and size. It writes nothing. Before MySQL 9.7, it may scan the table for
// an ENUM or SET label that is printed with a question mark.
func Describe(ctx context.Context, db Querier, name Name) (Table, error) {
	t, err := describe(ctx, db, nil, name)
	if err == nil {
		err = ReadSize(ctx, db, &t)
	}
	return t, err
}

// DescribeOwn is Describe for a server of ours, on which it finds every label by means of a temporary table. It does
// not read the size.
func DescribeOwn(ctx context.Context, db *sql.DB, name Name) (Table, error) {
	return describe(ctx, db, db, name)
}

func describe(ctx context.Context, db Querier, scratch *sql.DB, name Name) (Table, error) {
	t := Table{Name: name}
	created, err := QueryRow(ctx, db, "SHOW CREATE TABLE "+name.String())
	if err == nil {
		t.Shown = created[1]
		t.columns, err = readColumns(ctx, db, name, t.Shown)
	}
	if err == nil {
		err = recoverLiterals(ctx, db, scratch, &t)
	}
	if err == nil {
		t.Definition, err = ParseDefinition(t.Statement, name.Database)
	}
	if err != nil {
		return Table{}, fmt.Errorf("read the definition of %s: %w", name, err)
	}
	for i, c := range t.columns { // an import holds the descriptions of all tables
		if c.text.expression == nil {
			t.columns[i].text = nil
		}
	}
	return t, nil
}

func readColumns(ctx context.Context, db Querier, name Name, statement string) ([]column, error) {
	rows, err := queryColumns(ctx, db, name)
	return parseColumns(rows, statement), err
}

func queryColumns(ctx context.Context, db Querier, name Name) ([][]string, error) {
	return Query(ctx, db, `SELECT COLUMN_NAME, DATA_TYPE, EXTRA, LEFT(COLUMN_TYPE, 20), CHARACTER_SET_NAME FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? ORDER BY ORDINAL_POSITION`, name.Database, name.Table)
}

func parseColumns(rows [][]string, statement string) (columns []column) {
	elements, _, _ := splitElements(statement) // ParseDefinition reports an incomplete one
	byName := map[string]string{}
	for _, element := range elements {
		byName[lexer.New(element, lexer.Mode{}).Next().Text] = element
	}
	for _, row := range rows {
		quoted := identifier.Quote(row[0])
		columns = append(columns, column{
			name: quoted, kind: kindOf(row[1]), text: parseColumn(byName[quoted]),
			dataType: row[1], columnType: row[3], charset: cmp.Or(row[4], "binary"),
			generated: strings.Contains(row[2], "STORED GENERATED"), virtual: strings.Contains(row[2], "VIRTUAL GENERATED"),
			long: slices.Contains([]string{"mediumblob", "mediumtext", "longblob", "longtext"}, row[1]),
		})
	}
	return columns
}

// ReadSize sets DataBytes and IndexBytes.
func ReadSize(ctx context.Context, db Querier, t *Table) error {
	row, err := QueryRow(ctx, db, `SELECT DATA_LENGTH, INDEX_LENGTH FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`, t.Name.Database, t.Name.Table)
	if err != nil {
		return fmt.Errorf("read the size of %s: %w", t.Name, err)
	}
	t.DataBytes, _ = strconv.ParseInt(row[0], 10, 64) // NULL means unknown
	t.IndexBytes, _ = strconv.ParseInt(row[1], 10, 64)
	return nil
}
