// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Name is the name of a table.
type Name struct{ Database, Table string }

// String returns the name for a statement or a message.
func (n Name) String() string { return identifier.Quote(n.Database, n.Table) }

// Table is a table on the source of a copy.
type Table struct {
	Name       Name
	Definition Definition
	// Statement is the output of SHOW CREATE TABLE.
	Statement string
	// DataBytes and IndexBytes are InnoDB's estimates.
	DataBytes, IndexBytes int64

	columns []column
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
	// generated is true for a stored generated column. Virtual columns are not listed.
	generated bool
	// long is true for a string column whose values can exceed largeRow.
	long bool
}

// Describe reads a table's definition, columns and size.
func Describe(ctx context.Context, db Querier, name Name) (Table, error) {
	t := Table{Name: name}
	created, err := QueryRow(ctx, db, "SHOW CREATE TABLE "+name.String())
	if err == nil {
		t.Statement = created[1]
		t.Definition, err = ParseDefinition(created[1], name.Database)
	}
	if err == nil {
		t.columns, err = readColumns(ctx, db, name)
	}
	if err == nil {
		err = readSize(ctx, db, &t)
	}
	if err != nil {
		return Table{}, fmt.Errorf("read the definition of %s: %w", name, err)
	}
	return t, nil
}

func readColumns(ctx context.Context, db Querier, name Name) (columns []column, err error) {
	rows, err := Query(ctx, db, `SELECT COLUMN_NAME, DATA_TYPE, EXTRA FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? ORDER BY ORDINAL_POSITION`, name.Database, name.Table)
	for _, row := range rows {
		if !strings.Contains(row[2], "VIRTUAL GENERATED") {
			columns = append(columns, column{
				name: identifier.Quote(row[0]), kind: kindOf(row[1]), generated: strings.Contains(row[2], "STORED GENERATED"),
				long: slices.Contains([]string{"mediumblob", "mediumtext", "longblob", "longtext"}, row[1]),
			})
		}
	}
	return columns, err
}

func readSize(ctx context.Context, db Querier, t *Table) error {
	row, err := QueryRow(ctx, db, `SELECT DATA_LENGTH, INDEX_LENGTH FROM information_schema.TABLES
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ?`, t.Name.Database, t.Name.Table)
	if err != nil {
		return err
	}
	t.DataBytes, _ = strconv.ParseInt(row[0], 10, 64) // NULL means unknown
	t.IndexBytes, _ = strconv.ParseInt(row[1], 10, 64)
	return nil
}
