// SPDX-License-Identifier: Apache-2.0

package copier

import (
	"cmp"
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/outside"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// partBytes is the size of a range of keys, if the keys are spread evenly.
const partBytes = 64 << 20

// divide returns the tables that must stay locked, and the parts of the others. Small tables come first, because DDL
// on a table that has been copied does no harm.
func (j *job) divide(ctx context.Context, s schema) (locked, parts []tables.Part, _ error) {
	for i, t := range s.tables {
		whole := tables.Part{Table: t, Writers: cmp.Or(j.Task.Import.Threads, defaultThreads)}
		if !s.listed[i].Transactional() {
			locked = append(locked, whole)
			continue
		}
		conditions, err := j.keyRanges(ctx, t)
		if err != nil {
			return nil, nil, fmt.Errorf("read the keys of %s: %w", t.Name, err)
		}
		if len(conditions) == 0 {
			parts = append(parts, whole)
		}
		for _, condition := range conditions {
			parts = append(parts, tables.Part{Table: t, Condition: condition, Writers: 1})
		}
	}
	slices.SortStableFunc(parts, func(a, b tables.Part) int { return cmp.Compare(a.Table.DataBytes, b.Table.DataBytes) })
	return locked, parts, nil
}

// keyRanges divides a large table whose primary key begins with an integer.
func (j *job) keyRanges(ctx context.Context, t tables.Table) ([]string, error) {
	if t.DataBytes < partBytes || !t.Divisible() {
		return nil, nil
	}
	first, err := outside.Column(ctx, j.source.DB, `SELECT COLUMN_NAME FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND DATA_TYPE IN ('smallint', 'mediumint', 'int', 'bigint') AND COLUMN_NAME = (
			SELECT COLUMN_NAME FROM information_schema.STATISTICS
			WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND INDEX_NAME = 'PRIMARY' AND SEQ_IN_INDEX = 1)`,
		t.Name.Database, t.Name.Table, t.Name.Database, t.Name.Table)
	if err != nil || len(first) == 0 {
		return nil, err
	}
	key := identifier.Quote(first[0])
	bounds, err := tables.QueryRow(ctx, j.source.DB, "SELECT MIN("+key+"), MAX("+key+") FROM "+t.Name.String())
	if err != nil {
		return nil, err
	}
	return ranges(key, bounds[0], bounds[1], t.DataBytes/partBytes+1), nil
}

// ranges returns about n conditions of which every value meets exactly one, even a value outside the bounds. It returns
// none if the bounds are too close.
func ranges(key, lowest, highest string, n int64) []string {
	low, hasRows := new(big.Int).SetString(lowest, 10)
	high, _ := new(big.Int).SetString(highest, 10)
	if !hasRows || low.Cmp(high) == 0 {
		return nil
	}
	step := new(big.Int).Sub(high, low)
	step.Div(step, big.NewInt(n)).Add(step, big.NewInt(1))
	conditions := []string{"TRUE"}
	for low.Add(low, step).Cmp(high) <= 0 {
		conditions[len(conditions)-1] += fmt.Sprintf(" AND %s < %s", key, low)
		conditions = append(conditions, fmt.Sprintf("%s >= %s", key, low))
	}
	return conditions
}
