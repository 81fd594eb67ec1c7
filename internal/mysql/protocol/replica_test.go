// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"bytes"
	"errors"
	"slices"
	"testing"
)

func TestReplicaSplitsEventsIntoPackets(t *testing.T) {
	var got, want bytes.Buffer
	whole := &Conn{transport: bufferConn{buffer: &want}}
	replica := &Events{sequence: new(byte), out: bufio.NewWriter(&got)}
	for _, size := range []int{30, MaxPayload - 2, MaxPayload - 1, MaxPayload, 1} {
		event := bytes.Repeat([]byte{7}, size)
		err := whole.writePacket(append([]byte{ReplyOK}, event...))
		replica.BeginEvent(size)
		for part := range slices.Chunk(event, 100_000) {
			_, _ = replica.Write(part)
		}
		if err := errors.Join(err, replica.Flush()); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Fatalf("an event of %d bytes has other packets (%v)", size, err)
		}
	}
}
