// SPDX-License-Identifier: Apache-2.0

package rehearse

import (
	"bytes"
	"database/sql"
	"encoding/binary"
	"hash/fnv"
	"strconv"
	"unicode/utf8"
)

// answer identifies a result, whatever the order of its rows.
type answer struct {
	// Rows is the number of rows that were returned or, without columns, changed.
	Rows    int64  `json:"rows"`
	Columns int    `json:"columns"`
	Sum     uint64 `json:"sum"`
}

func readAnswer(rows *sql.Rows) (a answer, _ error) {
	columns, err := rows.ColumnTypes()
	if err != nil {
		return a, err
	}
	a.Columns = len(columns)
	values, into := make([]sql.RawBytes, len(columns)), make([]any, len(columns))
	for i := range values {
		into[i] = &values[i]
	}
	for rows.Next() {
		if err := rows.Scan(into...); err != nil {
			return a, err
		}
		hash := fnv.New64a()
		for i, value := range values {
			text := normalized(value, columns[i].DatabaseTypeName())
			_, _ = hash.Write(binary.AppendVarint(nil, int64(len(text)))) // a hash does not fail
			_, _ = hash.Write(strconv.AppendBool(text, value == nil))
		}
		a.Rows, a.Sum = a.Rows+1, a.Sum+hash.Sum64()
	}
	return a, rows.Err()
}

// normalized returns a copy of a value without what depends on the order in which rows are read: the last digits of a
// floating-point sum, and which of 'a', 'A' and 'a ' stands for a group.
func normalized(value []byte, columnType string) []byte {
	const digits = 9
	if columnType == "DOUBLE" || columnType == "FLOAT" {
		if number, err := strconv.ParseFloat(string(value), 64); err == nil {
			return strconv.AppendFloat(nil, number, 'g', digits, 64)
		}
	}
	if utf8.Valid(value) {
		return bytes.ToLower(bytes.TrimRight(value, " "))
	}
	return bytes.Clone(value)
}
