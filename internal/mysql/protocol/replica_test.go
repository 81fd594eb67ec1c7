// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

func TestReplicaSplitsEventsIntoPackets(t *testing.T) {
	var got, want bytes.Buffer
	whole := &Conn{transport: bufferConn{buffer: &want}}
	replica := &Replica{conn: &Conn{}, out: bufio.NewWriter(&got)}
	for _, size := range []int{30, maxPayload - 2, maxPayload - 1, maxPayload, 1} {
		event := bytes.Repeat([]byte{7}, size)
		err := whole.writePacket(append([]byte{replyOK}, event...))
		replica.BeginEvent(size)
		for part := range slices.Chunk(event, 100_000) {
			_, _ = replica.Write(part)
		}
		if err := errors.Join(err, replica.Flush()); err != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
			t.Fatalf("an event of %d bytes has other packets (%v)", size, err)
		}
	}
}

func TestCutTextReadsEachLength(t *testing.T) {
	for head, size := range map[string]int{"\xfb": 0, "\x05": 5, "\xfc\x01\x01": 257, "\xfd\x01\x00\x01": 65537} {
		data := []byte(head + strings.Repeat("x", size))
		if text, rest, err := cutText(data); len(text) != size || len(rest) != 0 || err != nil {
			t.Errorf("read %d bytes (%v), want %d", len(text), err, size)
		}
		if _, _, err := cutText(data[:len(data)-1]); err == nil {
			t.Errorf("a truncated text of %d bytes was accepted", size)
		}
	}
}
