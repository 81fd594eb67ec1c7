// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"cmp"
	"context"
	"database/sql"
	"io"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Dumper writes rows as INSERT statements for the mysql client, one on each line. The session that loads them must use
// utf8mb4, UTC, and the SQL modes NO_AUTO_VALUE_ON_ZERO and ALLOW_INVALID_DATES.
type Dumper struct {
	// From is from OpenReader.
	From Querier
	// Zone is the default time zone of the server that will have the rows.
	Zone   string
	Limits *Limits
}

// Dump writes the rows of a table, with a verb such as INSERT. The statements do not name the database.
func (d Dumper) Dump(ctx context.Context, t Table, verb string, to io.Writer) error {
	d.Limits.Add(t.zonedKeys()...)
	part := Part{From: d.From, Table: t}
	f, err := writingFormat(ctx, part, d.Zone, d.Limits)
	if err != nil {
		return err
	}
	insert := verb + " INTO " + identifier.Quote(t.Name.Table) + f.columnList()
	b := &batch{script: &script{to: to}}
	err = eachRow(ctx, d.From, f.selectPart(part), nil, func(row []sql.RawBytes) error {
		size := f.prepare(row)
		if zone := f.zoneOf(row); zone != b.zone || b.load+size > batchBytes || b.rows == batchRows {
			b.endStatement(zone)
		}
		if b.load += size; b.rows == 0 {
			b.text = append(b.text, insert...)
		} else {
			b.text = append(b.text, ',')
		}
		f.appendRow(b, row, 0)
		return b.script.err
	})
	b.endStatement("")
	return cmp.Or(err, b.script.err)
}

// script receives the text of a batch in pieces, so that a large row is not held twice.
type script struct {
	to  io.Writer
	err error
}

func (b *batch) drain() {
	if b.script.err == nil && len(b.text) > 0 {
		_, b.script.err = b.script.to.Write(b.text)
	}
	b.text = b.text[:0]
}

func (b *batch) endStatement(nextZone string) {
	if b.rows > 0 {
		b.text = append(b.text, ";\n"...)
	}
	if nextZone != b.zone {
		b.text = append(b.text, "SET time_zone = "+cmp.Or(nextZone, utc)+";\n"...)
	}
	b.rows, b.load, b.zone = 0, 0, nextZone
	b.drain()
}

// appendForScript writes a string as text if no conversion can change it, and otherwise in hexadecimal.
func (b *batch) appendForScript(value []byte, charset string) {
	encode, start, end := appendHex, "0x", ""
	if len(value) == 0 || strings.HasPrefix(charset, "utf8") || (charset == "latin1" || charset == "ascii") && isASCII(value) {
		encode, start, end = appendEscaped, "'", "'"
	}
	b.text = append(b.text, start...)
	for piece := range slices.Chunk(value, pieceBytes) {
		if b.text = encode(b.text, piece); len(b.text) > pieceBytes {
			b.drain()
		}
	}
	b.text = append(b.text, end...)
}

func appendHex(text, value []byte) []byte {
	const digits = "0123456789ABCDEF"
	for _, c := range value {
		text = append(text, digits[c>>4], digits[c&0xf])
	}
	return text
}

func appendEscaped(text, value []byte) []byte {
	const special, escaped = "'\\\n\r\x00\x1a", `'\nr0Z`
	for {
		i := bytes.IndexAny(value, special)
		if i < 0 {
			return append(text, value...)
		}
		text, value = append(append(text, value[:i]...), '\\', escaped[strings.IndexByte(special, value[i])]), value[i+1:]
	}
}
