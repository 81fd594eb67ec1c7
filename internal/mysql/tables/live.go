// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"regexp"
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
}

func liveFormat(t Table) rowFormat {
	f := newRowFormat(t)
	f.hints, f.live = nil, true
	return f
}

// Divisible reports whether the rows of a table can be inserted in any order.
func (t Table) Divisible() bool { return !t.hasDocumentIDs() }

// CopyPart inserts rows into the target's table of the same name. A JSON document keeps its text, but the dates and
// binary values in it become strings.
func (c Copier) CopyPart(ctx context.Context, part Part) error {
	_, err := c.copy(ctx, part, liveFormat(part.Table), part.Table.Name)
	return err
}

// SumLive returns a checksum that does not depend on the version of the server.
func (c Copier) SumLive(ctx context.Context, from Querier, t Table) (Checksum, error) {
	return c.sum(ctx, from, liveFormat(t).withDigests(), t.Name)
}

// withDigests has the server replace each large string with its length and its hash. The pod that compares two servers
// would otherwise hold a large row of each.
func (f rowFormat) withDigests() rowFormat {
	for i, c := range f.copied {
		if c.long {
			ifLarge := fmt.Sprintf("IF(LENGTH(%s) > %d, ", c.name, largeRow)
			f.compared[i] = ifLarge + "NULL, " + c.name + ")"
			digest := fmt.Sprintf("CONCAT(LENGTH(%[1]s), ' ', SHA2(%[1]s, 256))", c.name)
			f.compared = slices.Insert(f.compared, f.firstGenerated, ifLarge+digest+", NULL)")
			f.firstGenerated, f.digests = f.firstGenerated+1, f.digests+1
		}
	}
	return f
}

// storedSize returns the size of a row, including the values that digests stand for.
func (f rowFormat) storedSize(row []sql.RawBytes) int {
	size := sizeOf(row)
	for _, digest := range row[f.firstGenerated-f.digests : f.firstGenerated] {
		if text, _, found := bytes.Cut(digest, []byte(" ")); found {
			length, _ := strconv.Atoi(string(text)) // it is an integer expression
			size += length
		}
	}
	return size
}

var wholeDouble = regexp.MustCompile(`("(?:[^"\\]|\\.)*")|\.0\b`)

// normalize removes the ".0" of a whole double in JSON, which early releases of MySQL 5.7 do not print.
func (f rowFormat) normalize(row []sql.RawBytes) []sql.RawBytes {
	for i, c := range f.copied {
		if f.live && c.kind == kindJSON && bytes.Contains(row[i], []byte(".0")) {
			row[i] = wholeDouble.ReplaceAll(row[i], []byte("$1"))
		}
	}
	return row
}

// unusualNumber matches at least the documents for which exactNumber returns something.
var unusualNumber = regexp.MustCompile(`\.\d+0(?:[,\]}]|$)|[\d.]{17}|\de-?\d+(?:[,\]}]|$)`)

// numberEdits returns what jsonEdits would, as far as the text of a document shows it. The server's parser would turn
// the decimal 1.50 into 1.5, and may round a long number.
func numberEdits(document []byte) []byte {
	if !unusualNumber.Match(document) {
		return nil
	}
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.UseNumber()
	return appendEdits(nil, "$", decoder)
}

// appendEdits reads one value. It builds no tree, which would take many times the size of a large document.
func appendEdits(edits []byte, path string, from *json.Decoder) []byte {
	token, _ := from.Token() // the server prints only valid documents
	switch node := token.(type) {
	case json.Delim:
		// The offset stops advancing if the text is invalid after all.
		for i, last := 0, int64(0); from.More() && from.InputOffset() > last; i++ {
			last = from.InputOffset()
			step := "[" + strconv.Itoa(i) + "]"
			if node == '{' {
				key, _ := from.Token()
				quoted, _ := json.Marshal(key) //nolint:errchkjson // a string
				step = "." + string(quoted)
			}
			edits = appendEdits(edits, path+step, from)
		}
		_, _ = from.Token() // the closing bracket
	case json.Number:
		if literal := exactNumber(node.String()); literal != "" {
			edits = fmt.Appendf(edits, ",_utf8mb4 x'%x',%s", path, literal)
		}
	}
	return edits
}

// exactNumber returns a SQL literal that is printed as the text, or "" if parsing the text gives that.
func exactNumber(text string) string {
	const exactDouble, exactInteger = 16, 19
	value, _ := strconv.ParseFloat(text, 64)
	switch {
	case strings.Contains(text, "e"):
		return text
	case !strings.Contains(text, "."):
		if len(text) > exactInteger {
			return text
		}
	case strconv.FormatFloat(value, 'f', -1, 64) != strings.TrimSuffix(text, ".0"):
		return text // no double is printed like this
	case len(text) > exactDouble:
		return text + "e0"
	}
	return ""
}
