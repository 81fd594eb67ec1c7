// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"fmt"
	"math/big"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// partBytes is the size of a range of keys, if the keys are spread evenly.
const partBytes = 64 << 20

// Ranges are disjoint conditions on a column.
type Ranges struct {
	// Key is the IntegerKey.
	Key        string
	Conditions []string
}

// Divide returns ranges that cover a large table whose primary key begins with an integer, and none for another table.
func Divide(ctx context.Context, db Querier, t Name, dataBytes int64) (r Ranges, err error) {
	if dataBytes < partBytes {
		return r, nil
	}
	if r.Key, err = IntegerKey(ctx, db, t); r.Key == "" {
		return r, err
	}
	bounds, err := QueryRow(ctx, db, "SELECT MIN("+r.Key+"), MAX("+r.Key+") FROM "+t.String())
	if err == nil {
		r.Conditions = ranges(r.Key, bounds[0], bounds[1], dataBytes/partBytes+1)
	}
	return r, err
}

// IntegerKey returns the quoted first column of the primary key if that is an integer, and otherwise "".
func IntegerKey(ctx context.Context, db Querier, t Name) (string, error) {
	first, err := Query(ctx, db, `SELECT COLUMN_NAME FROM information_schema.COLUMNS
		WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND DATA_TYPE IN ('smallint', 'mediumint', 'int', 'bigint') AND COLUMN_NAME = (
			SELECT COLUMN_NAME FROM information_schema.STATISTICS
			WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND INDEX_NAME = 'PRIMARY' AND SEQ_IN_INDEX = 1)`,
		t.Database, t.Table, t.Database, t.Table)
	if err != nil || len(first) == 0 {
		return "", err
	}
	return identifier.Quote(first[0][0]), nil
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
