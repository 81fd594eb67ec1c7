// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"crypto/sha256"
	"database/sql"
	"encoding/binary"
	"fmt"
	"hash"
	"strconv"
	"strings"
)

// Checksum identifies the rows of a table, in any order.
type Checksum struct {
	Rows int64
	// Values covers the columns that are copied.
	Values [2]uint64
	// Generated covers the stored generated columns, which the target computes again.
	Generated [2]uint64
}

// SameValues reports whether two tables have the same rows, apart from generated columns.
func (c Checksum) SameValues(other Checksum) bool {
	return c.Rows == other.Rows && c.Values == other.Values
}

// rowFormat describes the result that is read from a table. Its compared expressions come first: the copied values, the
// labels of ENUM and SET columns, and the generated columns. The hints, which only the source computes, follow.
type rowFormat struct {
	copied   []column
	compared []string
	// firstGenerated is the index of the first generated column in compared.
	firstGenerated int
	hints          []string
	// zone is the time zone in which the target computes expressions, or "" for UTC. If it is set, the last hint is the
	// offset of a row that cannot be written in that zone.
	zone string
	// live is true for a server that was not given to PrepareSource. JSON columns then have no hints.
	live bool
	// digests is the number of expressions before the generated columns that stand for a large value; see withDigests.
	digests int
}

func (c column) expression() string {
	switch c.kind { //nolint:exhaustive // the others are read as they are
	case kindFloat:
		return c.name + " * 1e0" // a FLOAT is printed with six digits, a DOUBLE exactly
	case kindChoice:
		return "CAST(" + c.name + " AS UNSIGNED)"
	}
	return c.name
}

func newRowFormat(t Table) rowFormat {
	var f rowFormat
	var labels, generated []string
	for _, c := range t.columns {
		if c.generated {
			generated = append(generated, c.expression())
			continue
		}
		f.copied, f.compared = append(f.copied, c), append(f.compared, c.expression())
		if c.kind == kindChoice {
			labels = append(labels, c.name)
		}
		if c.kind == kindJSON {
			f.hints = append(f.hints, jsonEditsOf(c.name))
		}
	}
	if len(f.compared) == 0 { // all columns are generated
		labels = []string{"0"}
	}
	f.compared = append(f.compared, labels...)
	f.firstGenerated, f.compared = len(f.compared), append(f.compared, generated...)
	return f
}

// inZone makes the target compute expressions of TIMESTAMP columns in a quoted time zone, as it does for clients. In
// the hour that repeats when the clocks go back, a session in that zone can write only one of the two instants. A row
// with the other is written with the fixed offset of that instant.
func (f rowFormat) inZone(zone string) rowFormat {
	var cases strings.Builder
	for _, c := range f.copied {
		if c.kind == kindTimestamp {
			local := "CONVERT_TZ(" + c.name + ", '+00:00', " + zone + ")"
			fmt.Fprintf(&cases, " WHEN CONVERT_TZ(%[1]s, %[2]s, '+00:00') <> %[3]s THEN TIMESTAMPDIFF(MINUTE, %[3]s, %[1]s)", local, zone, c.name)
		}
	}
	if cases.Len() > 0 {
		f.zone, f.hints = zone, append(f.hints, "CASE"+cases.String()+" END")
	}
	return f
}

// zoneOf returns the quoted time zone in which a row must be written, or "" for that of the session.
func (f rowFormat) zoneOf(row []sql.RawBytes) string {
	const hour = 60
	if f.zone == "" || row[len(row)-1] == nil {
		return f.zone
	}
	minutes, _ := strconv.Atoi(string(row[len(row)-1])) // it is an integer expression
	if minutes < 0 {
		return fmt.Sprintf("'-%02d:%02d'", -minutes/hour, -minutes%hour)
	}
	return fmt.Sprintf("'+%02d:%02d'", minutes/hour, minutes%hour)
}

func (f rowFormat) selectCompared(table Name) string {
	return "SELECT " + strings.Join(f.compared, ", ") + " FROM " + table.String()
}

func (f rowFormat) insertInto(table Name) string {
	names := make([]string, len(f.copied))
	for i, c := range f.copied {
		names[i] = c.name
	}
	return "INSERT INTO " + table.String() + " (" + strings.Join(names, ",") + ") VALUES "
}

// appendRow adds a row to a batch. A string that is longer than inline becomes a parameter.
func (f rowFormat) appendRow(b *batch, row []sql.RawBytes, inline int) {
	b.text = append(b.text, '(')
	edits := row[len(f.compared):]
	for i, c := range f.copied {
		if i > 0 {
			b.text = append(b.text, ',')
		}
		switch {
		case c.kind == kindJSON && f.live:
			b.appendJSON(row[i], numberEdits(row[i]), inline)
		case c.kind == kindJSON:
			b.appendJSON(row[i], edits[0], inline)
			edits = edits[1:]
		case row[i] == nil:
			b.text = append(b.text, "NULL"...)
		case c.kind == kindBytes:
			b.appendBytes(row[i], inline)
		default:
			f.appendScalar(b, c.kind, row[i])
		}
	}
	b.text = append(b.text, ')')
	b.rows++
}

func (f rowFormat) appendScalar(b *batch, k kind, value []byte) {
	if k == kindTemporal || k == kindTimestamp {
		b.text = append(append(b.text, '\''), value...)
		if k == kindTimestamp && f.zone != "" && !bytes.HasPrefix(value, []byte("0000")) {
			b.text = append(b.text, "+00:00"...)
		}
		b.text = append(b.text, '\'')
		return
	}
	b.text = append(b.text, value...)
	if k == kindFloat && bytes.IndexByte(value, 'e') < 0 {
		b.text = append(b.text, "e0"...) // otherwise it would be read as a DECIMAL, which has no negative zero
	}
}

// batch is one INSERT statement, and so one transaction.
type batch struct {
	text []byte
	// parameters refer to the row that is being read, until ownParameters is called.
	parameters []any
	rows       int
	// bytes is the size of the values.
	bytes int
	zone  string
}

func (b *batch) ownParameters() {
	for i, parameter := range b.parameters {
		if value, ok := parameter.([]byte); ok {
			b.parameters[i] = bytes.Clone(value)
		}
	}
}

func (b *batch) appendBytes(value []byte, inline int) {
	if len(value) > inline {
		b.text, b.parameters = append(b.text, "CAST(? AS BINARY)"...), append(b.parameters, value)
		return
	}
	b.text = append(b.text, "_binary'"...)
	for {
		i := bytes.IndexAny(value, `'\`)
		if i < 0 {
			break
		}
		b.text, value = append(append(b.text, value[:i]...), '\\', value[i]), value[i+1:]
	}
	b.text = append(append(b.text, value...), '\'')
}

func (b *batch) appendJSON(value, edits []byte, inline int) {
	if value == nil {
		b.text = append(b.text, "NULL"...)
		return
	}
	if len(edits) > 0 {
		b.text = append(b.text, "JSON_REPLACE("...)
	}
	b.text = append(b.text, "CONVERT("...)
	b.appendBytes(value, inline)
	b.text = append(b.text, " USING utf8mb4)"...)
	if len(edits) > 0 {
		b.text = append(append(b.text, edits...), ')')
	}
}

// summer computes a Checksum. Sums, unlike XOR, count rows that occur twice.
type summer struct {
	Checksum

	format  rowFormat
	hash    hash.Hash
	scratch [sha256.Size]byte
}

func newSummer(f rowFormat) *summer { return &summer{format: f, hash: sha256.New()} }

func (s *summer) add(row []sql.RawBytes) {
	s.Rows++
	s.hash.Reset()
	s.addTo(&s.Values, row[:s.format.firstGenerated])
	if generated := row[s.format.firstGenerated:len(s.format.compared)]; len(generated) > 0 {
		s.addTo(&s.Generated, generated)
	}
}

func (s *summer) addTo(sum *[2]uint64, values []sql.RawBytes) {
	for _, value := range values {
		length := int64(len(value))
		if value == nil {
			length = -1
		}
		s.hash.Write(binary.AppendVarint(s.scratch[:0], length))
		s.hash.Write(value)
	}
	digest := s.hash.Sum(s.scratch[:0])
	sum[0] += binary.LittleEndian.Uint64(digest)
	sum[1] += binary.LittleEndian.Uint64(digest[8:])
}

func sizeOf(row []sql.RawBytes) (size int) {
	for _, value := range row {
		size += len(value)
	}
	return size
}
