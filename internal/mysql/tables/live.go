// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// This file reads a running server of any version, on which nothing may be created.

// Part is some rows of a table.
type Part struct {
	// From is from OpenReader.
	From  Querier
	Table Table
	// Condition is empty for all rows.
	Condition string
	// Writers is the number of sessions that insert the rows.
	Writers int
	// Into is the table on the target, if it has another name.
	Into Name
}

// Divisible reports whether the rows of a table can be inserted in any order.
func (t Table) Divisible() bool { return !t.hasDocumentIDs() }

// Deletable reports whether copied rows can be deleted in any session. To find the entries of an index, the server
// computes its expressions again, in the session's time zone.
func (t Table) Deletable() bool { return !t.usesZone() }

func (t Table) hasPrimaryKey() bool {
	return slices.ContainsFunc(t.Definition.elements, func(element string) bool { return strings.HasPrefix(element, "PRIMARY KEY") })
}

// CopyPart inserts rows into the target. A table without a primary key keeps the order of its rows, by which a later
// ALTER TABLE would number them.
func (c Copier) CopyPart(ctx context.Context, part Part) error {
	if !part.Table.hasPrimaryKey() {
		part.Writers = 1
	}
	return c.copy(ctx, part, cmp.Or(part.Into, part.Table.Name), nil)
}

// SumLive returns a checksum of the rows that meet a condition. It does not depend on the version of the server.
func (c Copier) SumLive(ctx context.Context, from Querier, t Table, condition string) (Checksum, error) {
	format, err := newRowFormat(ctx, from, t.withQuotients())
	if err != nil {
		return Checksum{}, err
	}
	format.useDigests()
	return c.sum(ctx, from, format, format.selectAll()+" WHERE "+condition)
}

// withQuotients treats virtual columns that divide as stored ones, because versions round a quotient differently. The
// others are not read: MySQL does not validate the rows for a new one, so reading it may fail.
func (t Table) withQuotients() Table {
	t.columns = slices.Clone(t.columns)
	for i, c := range t.columns {
		if c.virtual && c.text != nil && slices.Contains(c.text.expression, "/") {
			t.columns[i].generated, t.columns[i].virtual = true, false
		}
	}
	return t
}

// useDigests has the server replace each large string with its length and its hash. The pod that compares two servers
// would otherwise hold a large row of each.
func (f *rowFormat) useDigests() {
	for i, c := range f.copied {
		if c.long {
			ifLarge := fmt.Sprintf("IF(LENGTH(%s) > %d, ", c.name, largeRow)
			f.compared[i] = ifLarge + "NULL, " + c.name + ")"
			digest := fmt.Sprintf("CONCAT(LENGTH(%[1]s), ' ', SHA2(%[1]s, 256))", c.name)
			f.compared = slices.Insert(f.compared, f.firstGenerated, ifLarge+digest+", NULL)")
			f.firstGenerated, f.digests = f.firstGenerated+1, append(f.digests, f.firstGenerated)
		}
	}
	for i := range f.generated {
		f.generated[i].at += len(f.digests)
		f.generated[i].detail += len(f.digests)
	}
}

// storedSize returns the size of a row, including the values that digests stand for.
func (f *rowFormat) storedSize(row []sql.RawBytes) int {
	size := sizeOf(row)
	for _, at := range f.digests {
		if text, _, found := bytes.Cut(row[at], []byte(" ")); found {
			length, _ := strconv.Atoi(string(text)) // it is an integer expression
			size += length
		}
	}
	return size
}
