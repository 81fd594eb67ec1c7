// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"testing"
)

func TestEventReaderJoinsPackets(t *testing.T) {
	var wire bytes.Buffer
	out := &Conn{transport: bufferConn{buffer: &wire}}
	var want []byte
	// With its marker, the second event fills a packet exactly, so an empty packet follows it.
	for i, size := range []int{30, MaxPayload - 1, MaxPayload + 5, 1} {
		event := bytes.Repeat([]byte{ReplyError - byte(i)}, size)
		if err := out.writePacket(append([]byte{ReplyOK}, event...)); err != nil {
			t.Fatal(err)
		}
		want = append(want, event...)
	}
	read := func(end []byte) ([]byte, error) {
		in := bufio.NewReader(io.MultiReader(bytes.NewReader(wire.Bytes()), bytes.NewReader(end)))
		return io.ReadAll(&eventReader{conn: &Conn{transport: bufferedConn{in: in}}})
	}
	if got, err := read([]byte{1, 0, 0, 0, ReplyEOF}); err != nil || !bytes.Equal(got, want) {
		t.Errorf("read %d bytes (%v), want %d", len(got), err, len(want))
	}
	if _, err := read(nil); !errors.Is(err, ErrDisconnected) {
		t.Errorf("a closed connection gave %v", err)
	}
	if _, err := read([]byte("\x0b\x00\x00\x00\xff\xd4\x04#HY000no")); !errors.Is(err, ServerError{Number: 1236, Message: "no"}) {
		t.Errorf("an error packet gave %v", err)
	}
}

type bufferConn struct {
	net.Conn
	buffer *bytes.Buffer
}

func (c bufferConn) Write(p []byte) (int, error) { return c.buffer.Write(p) }
