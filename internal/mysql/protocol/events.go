// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"encoding/binary"
	"io"
	"time"
)

// Events writes the events of a dump.
type Events struct {
	out      *bufio.Writer
	sequence *byte
	header   [headerSize]byte
	// unwritten is the rest of the current event, and room the rest of the current packet. continued is true if
	// another packet of the event must follow, even an empty one.
	unwritten, room int
	continued       bool
	// stream is nil for a Replica.
	stream *Stream
}

// Events answers the request for a dump that was read last. Each write has a timeout. Nothing else may write to the
// Stream before Close.
func (s *Stream) Events(timeout time.Duration) *Events {
	return &Events{out: bufio.NewWriterSize(timedWriter{s, timeout}, socketBuffer), sequence: &s.Sequence, stream: s}
}

type timedWriter struct {
	stream  *Stream
	timeout time.Duration
}

func (w timedWriter) Write(p []byte) (int, error) {
	_ = w.stream.socket.SetWriteDeadline(time.Now().Add(w.timeout)) // if it fails, so does the write
	return w.stream.transport.Write(p)
}

// IsBetweenEvents reports whether no event is partly written.
func (e *Events) IsBetweenEvents() bool { return e.unwritten == 0 }

// Close flushes. A dump that is passed to the Stream afterwards continues these events.
func (e *Events) Close() error {
	err := e.Flush()
	e.stream.shift = *e.sequence - 1
	_ = e.stream.socket.SetWriteDeadline(time.Time{}) // if it fails, so does the next write
	return err
}

// BeginEvent announces that the next size bytes to be written are one event.
func (e *Events) BeginEvent(size int) {
	e.unwritten = size + 1
	e.beginPacket()
	_ = e.out.WriteByte(ReplyOK) // the next Write or Flush returns the error
	e.unwritten, e.room = e.unwritten-1, e.room-1
}

func (e *Events) beginPacket() {
	e.room = min(e.unwritten, MaxPayload)
	e.continued = e.room == MaxPayload
	binary.LittleEndian.PutUint32(e.header[:], uint32(e.room&MaxPayload)|uint32(*e.sequence)<<24)
	*e.sequence++
	_, _ = e.out.Write(e.header[:]) // the next Write or Flush returns the error
}

// Write buffers a part of the current event. After an error, all further writes fail.
func (e *Events) Write(p []byte) (int, error) {
	if len(p) > e.unwritten {
		return 0, io.ErrShortWrite
	}
	for rest := p; len(rest) > 0; {
		n, err := e.out.Write(rest[:min(len(rest), e.room)])
		if err != nil {
			return 0, err
		}
		rest, e.unwritten, e.room = rest[n:], e.unwritten-n, e.room-n
		if e.room == 0 && e.continued {
			e.beginPacket()
		}
	}
	return len(p), nil
}

// Flush sends what has been buffered.
func (e *Events) Flush() error { return e.out.Flush() }
