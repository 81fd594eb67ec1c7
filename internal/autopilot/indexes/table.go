// SPDX-License-Identifier: Apache-2.0

package indexes

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/index"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

// maxOwn is the most indexes that are created automatically in one table. Each one slows down its writes.
const maxOwn = 5

// table is the part of a definition that decides about candidates.
type table struct {
	index.Table
	// lengths has the prefix length of each column that can be indexed.
	lengths map[string]int32
	// indexes has the columns of each index, whether it is visible or not.
	indexes map[string][]string
	// foreign has the first column of each foreign key.
	foreign []string
}

func literal(text string) string { return fmt.Sprintf("_utf8mb3 X'%x'", text) }

// readTable returns no columns unless the name is that of an InnoDB table.
func readTable(ctx context.Context, db resultset.Querier, name index.Table) (*table, error) {
	t := &table{Table: name, lengths: map[string]int32{}, indexes: map[string][]string{}}
	where := " WHERE TABLE_SCHEMA = " + literal(name.Database) + " AND TABLE_NAME = " + literal(name.Name)
	var (
		column, owner string
		length        int32
	)
	// Four prefixes of 191 characters fit into the longest key.
	return t, errors.Join(
		resultset.Each(ctx, db, `SELECT COLUMN_NAME, IF(CHARACTER_MAXIMUM_LENGTH > 255, 191, IF(DATA_TYPE IN ('tinytext', 'tinyblob'), 63, 0))
			FROM information_schema.COLUMNS`+where+` AND DATA_TYPE <> 'json'
			AND EXISTS (SELECT 1 FROM information_schema.TABLES`+where+` AND ENGINE = 'InnoDB')`,
			[]any{&column, &length}, func() { t.lengths[column] = length }),
		resultset.Each(ctx, db, "SELECT INDEX_NAME, COALESCE(COLUMN_NAME, '') FROM information_schema.STATISTICS"+where+" ORDER BY SEQ_IN_INDEX",
			[]any{&owner, &column}, func() { t.indexes[owner] = append(t.indexes[owner], column) }),
		resultset.Each(ctx, db, "SELECT COLUMN_NAME FROM information_schema.KEY_COLUMN_USAGE"+where+
			" AND REFERENCED_TABLE_NAME IS NOT NULL AND ORDINAL_POSITION = 1", []any{&column}, func() { t.foreign = append(t.foreign, column) }))
}

// preparation returns the statements that make a table of the copy ready for measurements. Renaming an index that MySQL
// has generated for a foreign key keeps a candidate from replacing it.
func (t *table) preparation() []string {
	const rename, other = "ALTER TABLE %s RENAME INDEX %s TO %s", index.NamePrefix + "renamed"
	list := []string{"ANALYZE TABLE " + t.String()}
	for name, columns := range t.indexes {
		if name != "PRIMARY" && slices.Contains(t.foreign, columns[0]) {
			list = append(list, fmt.Sprintf(rename, t, identifier.Quote(name), other), fmt.Sprintf(rename, t, other, identifier.Quote(name)))
		}
	}
	return list
}

// candidate returns the index on some columns, unless it exists or cannot exist.
func (t *table) candidate(columns []string) (p index.Proven, ok bool) {
	p = index.Proven{Database: t.Database, Table: t.Name, Name: index.NameFor(t.Table, columns), Columns: columns}
	for _, column := range columns {
		length, found := t.lengths[column]
		if !found {
			return p, false
		}
		p.Lengths = append(p.Lengths, length)
	}
	own := 0
	for name, existing := range t.indexes {
		if name == p.Name || slices.Equal(existing, columns) {
			return p, false
		}
		if strings.HasPrefix(name, index.NamePrefix) {
			own++
		}
	}
	switch {
	case slices.Contains(t.foreign, columns[0]):
		p.Obstacle = "MySQL may drop the index that it has generated for a foreign key on the first column"
	case own >= maxOwn:
		p.Obstacle = fmt.Sprintf("the table already has %d indexes of the autopilot", own)
	}
	return p, true
}
