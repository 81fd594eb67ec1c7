// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
)

// Editor decides how a Rewriter changes events.
type Editor interface {
	// Begin precedes the events of a transaction.
	Begin(GTID)
	// Edit may change a statement. One that is not kept leaves an empty transaction, so that its GTID is executed.
	Edit(*QueryEvent) (keep bool)
	// RowDatabase returns the database to which the row events of a table apply.
	RowDatabase(database, table string) string
}

// Rewriter copies the transactions of a Dump with changes, in bounded memory. It must be closed.
//
// Its output is only for a Sender, which computes the positions and checksums. The length in a GTID event becomes
// inexact; a replica uses it only for statistics, and logs its own.
type Rewriter struct {
	dump   *Dump
	editor Editor
	to     io.Writer
	// payload decompresses what it reads from packed.
	payload ChangeReader
	packed  *bufio.Reader
	buffer  []byte
	// began is true once the transaction has had a statement, and unsealed while the last event lacks its checksum.
	began, unsealed bool
}

// NewRewriter returns a Rewriter for a Dump.
func NewRewriter(dump *Dump, editor Editor) *Rewriter {
	return &Rewriter{dump: dump, editor: editor, packed: bufio.NewReader(nil), buffer: make([]byte, maxDescription)}
}

// Close releases the decompressor.
func (r *Rewriter) Close() { r.payload.Close() }

// CopyBody replaces that of the Dump. It decompresses a compressed transaction, whose BEGIN could not be edited
// otherwise.
func (r *Rewriter) CopyBody(to io.Writer) error {
	r.to, r.began, r.unsealed = to, false, false
	r.editor.Begin(r.dump.tx.GTID)
	return r.dump.readBody(r.consume)
}

// consume completes the last event that it writes only after it has verified the source's checksum.
func (r *Rewriter) consume(size int) error {
	s := &r.dump.stream
	kind, _, _ := s.peek() // readBody has buffered the header
	if kind != eventQuery && kind != eventTableMap && kind != eventPayload && !hasRows(kind) {
		return s.copyEvent(r.to, size)
	}
	sum, rewrite := crc32.NewIEEE(), r.rewrite
	if kind == eventPayload {
		rewrite = r.expand
	}
	err := rewrite(&io.LimitedReader{R: io.TeeReader(s.in, sum), N: int64(size - s.format.trailer())})
	if err != nil || !s.format.hasChecksums() {
		return err
	}
	stored, err := s.take(checksumSize)
	if err == nil {
		err = verifyChecksum(sum.Sum32(), stored)
	}
	if err != nil {
		return err
	}
	return r.seal()
}

// expand rewrites the events in a payload, which have no checksums.
func (r *Rewriter) expand(payload *io.LimitedReader) error {
	r.packed.Reset(payload)
	b := &body{in: r.packed, left: payload.N}
	b.skip(headerSize)
	err := r.payload.openPayload(b)
	for inner := (Stream{in: r.payload.plain}); err == nil; {
		var size int
		if _, size, err = inner.peek(); err == nil {
			err = r.rewrite(&io.LimitedReader{R: inner.in, N: int64(size)})
		}
	}
	if b.err != nil || err == io.EOF { //nolint:errorlint // a wrapped EOF is a truncated event
		return b.err
	}
	return fmt.Errorf("%w: copy a compressed transaction: %w", ErrDamaged, err)
}

// rewrite reads one event without its checksum. It edits the start, and streams the rest.
func (r *Rewriter) rewrite(event *io.LimitedReader) error {
	start, err := r.read(event)
	switch {
	case err != nil:
		return err
	case start[typeOffset] == eventQuery:
		return r.rewriteQuery(start, event)
	case start[typeOffset] == eventTableMap:
		start = r.editTableMap(start)
	case hasRows(start[typeOffset]):
		preventCascades(start)
	}
	return r.send(start, event)
}

func (r *Rewriter) read(event *io.LimitedReader) ([]byte, error) {
	part := r.buffer[:min(event.N, maxDescription)]
	_, err := io.ReadFull(event, part)
	return part, truncated(err)
}

func (r *Rewriter) editTableMap(event []byte) []byte {
	const flagsSize = 2
	c := cursor{data: event}
	head := c.bytes(headerSize + tableIDSize + flagsSize)
	database := string(c.bytes(int(c.byte())))
	rest := c
	rest.byte() // a name ends with zero
	if edited := r.editor.RowDatabase(database, string(rest.bytes(int(rest.byte())))); !c.short && edited != database {
		return slices.Concat(head, []byte{byte(len(edited))}, []byte(edited), c.data) //nolint:gosec // a short name
	}
	return event
}

func hasRows(kind eventType) bool {
	return kind == eventWrite || kind == eventUpdate || kind == eventDelete || kind == eventPartialUpdate
}

// preventCascades turns off the foreign keys for a row event whose server has logged the cascaded rows too. InnoDB's
// own cascades would change further rows: for a REPLACE on a parent, it deletes children that the source has kept.
func preventCascades(event []byte) {
	const flags, noForeignKeyChecks, useSQLForeignKeys = headerSize + tableIDSize, 1 << 1, 1 << 4
	if len(event) > flags && event[flags]&useSQLForeignKeys != 0 {
		event[flags] |= noForeignKeyChecks
	}
}

func (r *Rewriter) rewriteQuery(start []byte, rest *io.LimitedReader) error {
	q, err := decodeQueryEvent(start)
	if err != nil {
		return err
	}
	q.Server, q.Truncated = r.dump.stream.format.serverVersion(), rest.N > 0
	inTransaction := r.began
	if r.began = true; r.editor.Edit(&q) {
		if q.AfterWrite {
			for _, event := range neutralWrite(start, r.dump.tx.GTID.String()) {
				_ = r.send(event, &io.LimitedReader{}) // the next write returns the error
			}
		}
		return r.send(q.encode(start), rest)
	}
	if _, err := io.CopyN(io.Discard, rest, rest.N); err != nil || inTransaction {
		return truncated(err)
	}
	if err := r.send(plainQuery(start, "BEGIN"), rest); err != nil {
		return err
	}
	return r.send(plainQuery(start, "COMMIT"), rest)
}

// send completes the previous event, and writes one up to its checksum.
func (r *Rewriter) send(start []byte, rest *io.LimitedReader) error {
	if err := r.seal(); err != nil {
		return err
	}
	trailer := r.dump.stream.format.trailer()
	binary.LittleEndian.PutUint32(start[sizeOffset:], uint32(int64(len(start)+trailer)+rest.N)) //nolint:gosec // at most 1 GiB
	r.unsealed = trailer > 0
	_, err := r.to.Write(start)
	for err == nil && rest.N > 0 {
		if start, err = r.read(rest); err == nil {
			_, err = r.to.Write(start)
		}
	}
	return err
}

func (r *Rewriter) seal() (err error) {
	if r.unsealed {
		_, err = r.to.Write(make([]byte, checksumSize))
	}
	r.unsealed = false
	return err
}
