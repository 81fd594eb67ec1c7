// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"encoding/base64"
	"errors"
	"io"
	"slices"
	"strings"
)

// IsPreparedStep reports whether a statement is one that the server logs beside the rows of an XA transaction.
func IsPreparedStep(text string) bool {
	return slices.ContainsFunc([]string{"XA START ", "XA END ", "SAVEPOINT ", "ROLLBACK TO "}, func(start string) bool {
		return strings.HasPrefix(text, start)
	})
}

// WritePrepared consumes the stream's current transaction, which ends with XA PREPARE, and writes statements for the
// mysql client that prepare it again, without its GTID. It holds one event at a time.
func (r *ChangeReader) WritePrepared(s *Stream, to io.Writer) error {
	w := &scriptWriter{format: s.format, out: bufio.NewWriter(to)}
	w.encode(s.format)
	w.endRows()
	w.write("SET gtid_next = 'AUTOMATIC';\n") // after a format description, the session expects a GTID event
	r.raw = w.event
	defer func() { r.raw = nil }()
	if err := r.Read(s, nil); err != nil {
		return err
	}
	return w.out.Flush()
}

type scriptWriter struct {
	format Format
	// out keeps its first error.
	out    *bufio.Writer
	inRows bool
}

func (w *scriptWriter) write(text string) { _, _ = w.out.WriteString(text) }

func (w *scriptWriter) encode(event []byte) {
	if !w.inRows {
		w.write("BINLOG '\n")
	}
	w.inRows = true
	encoder := base64.NewEncoder(base64.StdEncoding, w.out)
	_, _ = encoder.Write(event)
	_ = encoder.Close()
	w.write("\n")
}

func (w *scriptWriter) endRows() {
	w.write("';\n")
	w.inRows = false
}

// event takes an event without its checksum.
func (w *scriptWriter) event(event []byte) error {
	const rowFlags, statementEnd = headerSize + tableIDSize, 1
	switch event[typeOffset] {
	case eventTableMap:
		w.encode(w.format.seal(event))
	case eventWrite, eventUpdate, eventDelete, eventPartialUpdate, eventWriteV1, eventUpdateV1, eventDeleteV1:
		if w.encode(w.format.seal(event)); len(event) > rowFlags && event[rowFlags]&statementEnd != 0 {
			w.endRows()
		}
	case eventQuery:
		query, err := decodeStatement(event[headerSize:])
		if err != nil {
			return err
		}
		return w.statement(query.Text)
	}
	return nil
}

func (w *scriptWriter) statement(text string) error {
	if !IsPreparedStep(text) {
		return errors.New("the transaction was logged as statements")
	}
	w.write(text + ";\n")
	if xid, found := strings.CutPrefix(text, "XA END "); found {
		w.write("XA PREPARE " + xid + ";\n")
	}
	return nil
}

// readRaw passes a whole event to r.raw.
func (r *ChangeReader) readRaw(b *body) error {
	event := b.fill(make([]byte, max(b.left, headerSize)))
	if b.err != nil {
		return b.err
	}
	return r.raw(event)
}
