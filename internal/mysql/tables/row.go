// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/keelson-dev/mysql-operator/internal/mysql/jsontypes"
)

// rowFormat describes the result that is read from a table: the copied values, their details, the stored generated
// columns, their details, and the search for the row's time zone.
type rowFormat struct {
	table             Table
	copied, generated []field
	// compared are the expressions except for the search. firstGenerated is an index of them.
	compared       []string
	firstGenerated int
	// digests are the indexes of the expressions that stand for a large value; see useDigests.
	digests []int
	zoning  zoning
	limits  *Limits
}

// field is a column in the result.
type field struct {
	column

	// at is the index of the value, and detail that of the label of an ENUM or SET, or of the types in a JSON document.
	at, detail int
	// document is the value of a JSON column in the row that was last prepared.
	document jsontypes.Document
}

func (c column) expression() string {
	if c.hashed {
		return "SHA2(" + c.name + ", 256)"
	}
	switch c.kind { //nolint:exhaustive // the others are read as they are
	case kindFloat:
		return c.name + " * 1e0" // a FLOAT is printed with six digits, a DOUBLE exactly
	case kindChoice:
		return "CAST(" + c.name + " AS UNSIGNED)"
	}
	return c.name
}

// newRowFormat reads a few documents of each JSON column.
func newRowFormat(ctx context.Context, from Querier, t Table) (*rowFormat, error) {
	types, err := typeQueries(ctx, from, t)
	f := &rowFormat{table: t}
	f.copied = f.addFields(types, func(c column) bool { return !c.generated && !c.virtual })
	if len(f.compared) == 0 { // all columns are generated
		f.compared = []string{"0"}
	}
	f.firstGenerated = len(f.compared)
	f.generated = f.addFields(types, func(c column) bool { return c.generated })
	return f, err
}

// writingFormat is newRowFormat for rows that go to a server with a default time zone.
func writingFormat(ctx context.Context, part Part, zone string, limits *Limits) (*rowFormat, error) {
	f, err := newRowFormat(ctx, part.From, part.Table)
	if f.limits = limits; err == nil {
		f.zoning, err = newZoning(ctx, part.From, part.Table, zone)
	}
	return f, err
}

// typeQueries returns the expression for the types in each JSON column.
func typeQueries(ctx context.Context, from Querier, t Table) (map[string]string, error) {
	const sampleRows, sampleBytes, maxPaths = 100, 16 << 10, 256
	columns := slices.DeleteFunc(slices.Clone(t.columns), func(c column) bool { return c.kind != kindJSON || c.virtual })
	queries := map[string]string{}
	for _, c := range columns {
		samples, err := Query(ctx, from, fmt.Sprintf("SELECT LEFT(%s, %d) FROM %s LIMIT %d", c.name, sampleBytes, t.Name, sampleRows))
		if err != nil {
			return nil, err
		}
		queries[c.name] = jsontypes.Query(c.name, slices.Concat(samples...), maxPaths/len(columns))
	}
	return queries, nil
}

func (f *rowFormat) addFields(types map[string]string, wanted func(column) bool) (fields []field) {
	for _, c := range f.table.columns {
		if wanted(c) {
			fields, f.compared = append(fields, field{column: c, at: len(f.compared)}), append(f.compared, c.expression())
		}
	}
	for i, c := range fields {
		if fields[i].detail = len(f.compared); c.kind == kindChoice {
			f.compared = append(f.compared, c.name)
		} else if c.kind == kindJSON {
			f.compared = append(f.compared, types[c.name])
		}
	}
	return fields
}

func (f *rowFormat) note(c column, cause Cause) { f.limits.Add(f.table.limit(c, cause)) }

func (f *rowFormat) selectAll() string {
	list := strings.Join(f.compared, ", ")
	if f.zoning.search != "" {
		list += ", " + f.zoning.search
	}
	return "SELECT " + list + " FROM " + f.table.Name.String()
}

func (f *rowFormat) selectPart(part Part) string {
	query := f.selectAll()
	if part.Condition != "" {
		query += " WHERE " + part.Condition
	} else if !f.table.hasPrimaryKey() && !f.table.hasDocumentIDs() {
		query += " USE INDEX ()" // in the stored order; see CopyPart
	}
	if f.table.hasDocumentIDs() {
		query += " ORDER BY FTS_DOC_ID"
	}
	return query
}

// columnList returns what follows the table's name in an INSERT statement.
func (f *rowFormat) columnList() string {
	names := make([]string, len(f.copied))
	for i, c := range f.copied {
		names[i] = c.name
	}
	return " (" + strings.Join(names, ",") + ") VALUES "
}

// storable replaces the invalid characters that MySQL 5.7 accepts. A later version would drop the rest of the string.
func (c *field) storable(value []byte) (stored []byte, replaced bool) {
	switch {
	case c.charset == "ascii" && !isASCII(value):
		return bytes.Map(func(r rune) rune {
			if r < utf8.RuneSelf {
				return r
			}
			return '?'
		}, value), true
	case strings.HasPrefix(c.charset, "utf8") && !utf8.Valid(value):
		return bytes.ToValidUTF8(value, []byte("?")), true
	}
	return value, false
}

// prepare must precede appendRow. It returns the size of the row, plus an equivalent for the edits of its documents.
func (f *rowFormat) prepare(row []sql.RawBytes) (load int) {
	const subqueryBytes = 8 << 10
	for i := range f.copied {
		c := &f.copied[i]
		if c.kind != kindJSON || row[i] == nil {
			if value, replaced := c.storable(row[i]); replaced {
				row[i] = value
				f.note(c.column, InvalidText)
			}
			continue
		}
		c.document = jsontypes.Build(row[i], row[c.detail])
		load += len(c.document.Edits) + c.document.Subqueries*subqueryBytes
		if c.document.Unknown {
			f.note(c.column, UnknownJSON)
		} else if c.document.Degraded {
			f.note(c.column, DegradedJSON)
		}
	}
	return load + sizeOf(row)
}

// longest returns the size of the longest packet for a prepared row: a value, or the statement with the edits.
func (f *rowFormat) longest(row []sql.RawBytes) int {
	longest, edits := 0, 0
	for i, c := range f.copied {
		longest, edits = max(longest, len(row[i]), len(c.document.Text)), edits+len(c.document.Edits)
	}
	return max(longest, edits)
}

// appendRow adds a row to a batch. Except in a script, a string that is longer than inline becomes a parameter.
func (f *rowFormat) appendRow(b *batch, row []sql.RawBytes, inline int) {
	b.text = append(b.text, '(')
	for i := range f.copied {
		if i > 0 {
			b.text = append(b.text, ',')
		}
		switch c := &f.copied[i]; {
		case row[i] == nil:
			b.text = append(b.text, "NULL"...)
		case c.kind == kindJSON:
			b.appendJSON(&c.document, inline)
			c.document = jsontypes.Document{}
		case c.kind != kindBytes:
			b.appendScalar(c.kind, row[i])
		case b.script != nil:
			b.appendForScript(row[i], c.charset)
		default:
			b.appendBytes(row[i], inline)
		}
	}
	b.text = append(b.text, ')')
	b.rows++
}

func sizeOf(row []sql.RawBytes) (size int) {
	for _, value := range row {
		size += len(value)
	}
	return size
}
