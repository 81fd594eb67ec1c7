// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// This file divides a table into spans of any key. Spans follow the index backwards, so that a scan begins with the
// newest rows of most tables, and does not chase those that are appended.

// Bound has a value for each column of a key. These are values of a row. Nil is the open end of a Span.
type Bound [][]byte

// Span is the rows from one key on, and before another.
type Span struct {
	From   Bound `json:"from,omitempty"`
	Before Bound `json:"before,omitempty"`
}

// key is a unique index without NULL values. The zero value is none.
type key struct {
	// index is quoted.
	index string
	parts []keyPart
	// prefixed is true if the index has only the beginning of a column. ORDER BY would then sort the whole table, so the
	// spans follow the index forwards.
	prefixed bool
}

type keyPart struct {
	column

	// down is true if the values decrease from one span to the next.
	down bool
	// labels is at least the number of labels of an ENUM.
	labels int
}

// queryKeys returns the parts of the unique indexes, beginning with the primary key.
func queryKeys(ctx context.Context, db Querier, name Name) ([][]string, error) {
	return Query(ctx, db, `SELECT INDEX_NAME, COLUMN_NAME, COLLATION, SUB_PART, NULLABLE = 'YES' OR IS_VISIBLE = 'NO'
		FROM information_schema.STATISTICS WHERE TABLE_SCHEMA = ? AND TABLE_NAME = ? AND NON_UNIQUE = 0
		ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX`, name.Database, name.Table)
}

// firstKey takes the result of queryKeys.
func (t Table) firstKey(rows [][]string) key {
	for len(rows) > 0 {
		end := slices.IndexFunc(rows, func(row []string) bool { return row[0] != rows[0][0] })
		if end < 0 {
			end = len(rows)
		}
		if k, usable := t.keyOf(rows[:end]); usable {
			return k
		}
		rows = rows[end:]
	}
	return key{}
}

func (t Table) keyOf(rows [][]string) (k key, usable bool) {
	k.index = identifier.Quote(rows[0][0])
	k.prefixed = slices.ContainsFunc(rows, func(row []string) bool { return row[3] != "" })
	for _, row := range rows {
		at := slices.IndexFunc(t.columns, func(c column) bool { return c.name == identifier.Quote(row[1]) })
		if at < 0 || row[4] != "0" || t.columns[at].virtual || t.columns[at].isOpaque() {
			return key{}, false
		}
		part := keyPart{column: t.columns[at], down: (row[2] == "D") == k.prefixed}
		if part.dataType == "enum" {
			element := slices.IndexFunc(t.Definition.elements, func(e string) bool { return strings.HasPrefix(e, part.name+" ") })
			part.labels = strings.Count(t.Definition.elements[element], "','") + 1
		}
		k.parts = append(k.parts, part)
	}
	return k, true
}

// isOpaque reports whether the values have no order, and no limit on their size.
func (c column) isOpaque() bool {
	ordered := []string{"char", "binary", "text", "blob", "bit"}
	return c.kind == kindJSON || c.kind == kindBytes && !slices.ContainsFunc(ordered, func(s string) bool { return strings.HasSuffix(c.dataType, s) })
}

// signature is equal for two keys that give the same meaning to a Bound.
func (k key) signature() string {
	text := []byte("key")
	for _, p := range k.parts {
		if p.kind == kindChoice { // a bound has the number, and series print the labels differently
			p.columnType = p.dataType
		}
		text = fmt.Appendf(text, " %s %s %s %t", p.name, p.columnType, p.charset, p.down)
	}
	return string(text)
}

// selectBound returns the list and the ORDER BY clause of a query for a Bound.
func (k key) selectBound() (list, order string) {
	values, columns := make([]string, len(k.parts)), make([]string, len(k.parts))
	for i, p := range k.parts {
		switch values[i], columns[i] = p.expression(), p.name; {
		case p.dataType == "bit":
			values[i] += " + 0"
		case k.prefixed && p.kind == kindBytes:
			values[i] = "LEFT(" + p.name + ", 4096)" // more than an index holds
		}
		if p.down {
			columns[i] += " DESC"
		}
	}
	if !k.prefixed {
		order = " ORDER BY " + strings.Join(columns, ", ")
	}
	return strings.Join(values, ", "), order
}

// skipDense returns the bound that is some integers after a span of as many rows, if that span covers at most twice as
// many integers. Otherwise it returns nil.
func (k key) skipDense(s Span, rows int64) Bound {
	if len(k.parts) != 1 || !strings.HasSuffix(k.parts[0].dataType, "int") || s.From == nil {
		return nil
	}
	const bits = 62 // so that nothing overflows
	from, errFrom := strconv.ParseInt(string(s.From[0]), 10, bits)
	before, errBefore := strconv.ParseInt(string(s.Before[0]), 10, bits)
	if errFrom != nil || errBefore != nil || max(from-before, before-from) > 2*rows {
		return nil
	}
	return Bound{strconv.AppendInt(nil, before+int64(cmp.Compare(before, from))*rows, 10)}
}

// condition returns the condition for the rows of a span. A row meets exactly one of the two conditions on a bound,
// whatever the collation, so consecutive spans cover the table.
func (k key) condition(s Span) (string, error) {
	from, errFrom := k.beside(s.From, later, "TRUE")
	before, errBefore := k.beside(s.Before, earlier, "FALSE")
	return from + " AND " + before, cmp.Or(errFrom, errBefore)
}

// side is a direction in the order of the spans.
type side bool

const (
	earlier side = false
	later   side = true
)

// beside returns the condition for the rows on one side of a bound. ifEqual is its value for the bound itself. The
// optimizer finds no range in a comparison of row constructors.
func (k key) beside(bound Bound, s side, ifEqual string) (string, error) {
	if bound == nil {
		return "TRUE", nil
	}
	if len(bound) != len(k.parts) {
		return "", errBound
	}
	condition := ifEqual
	for i, p := range slices.Backward(k.parts) {
		value, err := p.literal(bound[i])
		if err != nil {
			return "", err
		}
		condition = "(" + p.beside(value, s) + " OR " + p.name + " = " + value + " AND " + condition + ")"
	}
	return condition, nil
}

func (p keyPart) beside(value string, s side) string {
	less := p.down == (s == later)
	if p.labels == 0 {
		return p.name + map[bool]string{true: " < ", false: " > "}[less] + value
	}
	// The optimizer uses an index on an ENUM only for equality.
	bound, _ := strconv.Atoi(value)
	var numbers []string
	for n := range p.labels + 1 {
		if n != bound && (n < bound) == less {
			numbers = append(numbers, strconv.Itoa(n))
		}
	}
	if len(numbers) == 0 {
		return "FALSE"
	}
	return p.name + " IN (" + strings.Join(numbers, ", ") + ")"
}

var (
	scalar   = regexp.MustCompile(`^[-+0-9.e: ]+$`)
	errBound = errors.New("the bound of a range does not fit the table's key")
)

func (p keyPart) literal(value []byte) (string, error) {
	switch text := string(value); {
	case p.kind == kindBytes && p.dataType != "bit":
		return fmt.Sprintf("_%s x'%x'", p.charset, value), nil
	case !scalar.MatchString(text):
		return "", errBound
	case p.kind == kindTemporal || p.kind == kindTimestamp:
		return "'" + text + "'", nil
	case p.kind == kindFloat && !strings.Contains(text, "e"):
		return text + "e0", nil // a DECIMAL literal has too few digits
	default:
		return text, nil
	}
}
