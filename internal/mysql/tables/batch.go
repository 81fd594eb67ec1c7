// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"bytes"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/jsontypes"
)

// batch is one INSERT statement, and so one transaction.
type batch struct {
	text []byte
	// parameters refer to the row that is being read, until ownParameters is called.
	parameters []any
	rows       int
	// bytes is the size of the values. load also counts what else the server needs memory for.
	bytes, load int
	zone        string
	// script is set if the statement is written to a dump.
	script *script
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
	if len(value) > largeRow { // repeated growth would leave several copies to the collector
		b.text = slices.Grow(b.text, len(value)+bytes.Count(value, []byte(`'`))+bytes.Count(value, []byte(`\`))+largeRow)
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

func (b *batch) appendJSON(d *jsontypes.Document, inline int) {
	if len(d.Edits) > 0 {
		b.text = append(b.text, "JSON_REPLACE("...)
	}
	if b.script != nil {
		b.appendForScript(d.Text, "utf8mb4")
	} else {
		b.text = append(b.text, "CONVERT("...)
		b.appendBytes(d.Text, inline)
		b.text = append(b.text, " USING utf8mb4)"...)
	}
	if len(d.Edits) > 0 {
		b.text = append(append(b.text, d.Edits...), ')')
	}
}

func (b *batch) appendScalar(k kind, value []byte) {
	switch {
	case k == kindTimestamp && b.zone != "" && !bytes.HasPrefix(value, []byte("0000")):
		b.text = append(b.text, "CONVERT_TZ('"+string(value)+"',"+utc+","+b.zone+")"...)
	case k == kindTemporal, k == kindTimestamp:
		b.text = append(append(append(b.text, '\''), value...), '\'')
	case k == kindFloat && bytes.IndexByte(value, 'e') < 0:
		b.text = append(append(b.text, value...), "e0"...) // a DECIMAL would have no negative zero
	default:
		b.text = append(b.text, value...)
	}
}
