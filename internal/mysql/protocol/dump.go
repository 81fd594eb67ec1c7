// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"encoding/binary"
	"io"
	"math/rand/v2"
)

// DumpByGTID asks for the transactions that are not in an encoded GTID set.
func (c *Conn) DumpByGTID(flags uint16, exclude []byte) error {
	out := binary.LittleEndian.AppendUint16([]byte{CommandDumpGTID}, flags)
	return c.command(appendDumpStart(binary.LittleEndian.AppendUint32(out, dumpServerID()), "", exclude))
}

//nolint:gosec // the sizes are far below 4 GiB
func appendDumpStart(out []byte, file string, exclude []byte) []byte {
	const firstEvent = 4
	out = append(binary.LittleEndian.AppendUint32(out, uint32(len(file))), file...)
	out = binary.LittleEndian.AppendUint64(out, firstEvent)
	return append(binary.LittleEndian.AppendUint32(out, uint32(len(exclude))), exclude...)
}

// DumpByPosition asks for all events from a position on.
func (c *Conn) DumpByPosition(file string, offset uint32) error {
	out := binary.LittleEndian.AppendUint32([]byte{CommandDump}, offset)
	out = binary.LittleEndian.AppendUint16(out, 0) // no flags
	out = binary.LittleEndian.AppendUint32(out, dumpServerID())
	return c.command(append(out, file...))
}

// dumpServerID is random, because the server ends any other dump with the same server_id. With zero, it would not wait
// for new transactions.
func dumpServerID() uint32 { return rand.Uint32() | 1 } //nolint:gosec // not a secret

// Events returns the events of the dump that has been requested.
func (c *Conn) Events() io.Reader { return &eventReader{conn: c} }

// eventReader returns the events of a dump without their packet framing.
type eventReader struct {
	conn *Conn
	// unread is the rest of the current packet, and continued is true if the event goes on in the next one.
	unread    int
	continued bool
	marker    [1]byte
}

func (r *eventReader) Read(p []byte) (int, error) {
	for r.unread == 0 {
		if err := r.nextPacket(); err != nil {
			return 0, err
		}
	}
	p = p[:min(len(p), r.unread)]
	if err := r.conn.readFull(p); err != nil {
		return 0, err
	}
	r.unread -= len(p)
	return len(p), nil
}

func (r *eventReader) nextPacket() error {
	size, err := r.conn.readHeader()
	if err != nil {
		return err
	}
	continuation := r.continued
	r.continued = size == MaxPayload
	if continuation {
		r.unread = size
		return nil
	}
	if size == 0 {
		return ErrMalformed
	}
	if err := r.conn.readFull(r.marker[:]); err != nil {
		return err
	}
	switch r.marker[0] {
	case ReplyOK:
		r.unread = size - 1
		return nil
	case ReplyEOF:
		return io.EOF
	case ReplyError:
		body := make([]byte, size-1)
		if err := r.conn.readFull(body); err != nil {
			return err
		}
		return ParseError(body)
	}
	return ErrMalformed
}
