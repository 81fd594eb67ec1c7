// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync"
)

const (
	headerSize = 4
	// HeadSize is the most that Head returns. A Stream keeps a buffer of this size while it is idle.
	HeadSize = 8 << 10
	// flushSize nearly fills two TLS records, and is the most that Go allocates as a small object.
	flushSize = 32<<10 - 8
)

// ErrTooLarge means that a payload exceeds a limit.
var ErrTooLarge = errors.New("the packet is too large")

//nolint:gochecknoglobals // all streams share the buffers, so that an idle one has none
var writeBuffers = sync.Pool{New: func() any { return new([flushSize]byte) }}

// Stream is a connection whose packets are passed on in bounded memory. One goroutine may read while another writes.
type Stream struct {
	// Sequence is the number that Send gives the next packet.
	Sequence byte

	socket    *socketReader
	transport net.Conn
	in        *bufio.Reader
	// header is that of the current packet, and unread the rest of its payload.
	header [headerSize]byte
	unread int
	out    *[flushSize]byte
	filled int
	// shift is added to the numbers of the packets that are passed to this Stream.
	shift byte
}

// socketReader lies below TLS, which buffers too.
type socketReader struct {
	net.Conn

	// early is what was read ahead.
	early []byte
	// pending, if not nil, is flushed before a read that may have to wait.
	pending *Stream
	// ahead and behind are the buffers of a bulk transfer, or nil.
	ahead  []byte
	behind *bufio.Writer
}

func (r *socketReader) Write(p []byte) (int, error) {
	if r.behind != nil {
		return r.behind.Write(p)
	}
	return r.Conn.Write(p)
}

func (r *socketReader) Read(p []byte) (int, error) {
	if len(r.early) > 0 {
		n := copy(p, r.early)
		r.early = r.early[n:]
		return n, nil
	}
	if r.pending != nil {
		if err := r.pending.Flush(); err != nil {
			return 0, err
		}
	}
	if r.ahead == nil {
		return r.Conn.Read(p)
	}
	n, err := r.Conn.Read(r.ahead)
	copied := copy(p, r.ahead[:n])
	r.early = r.ahead[copied:n]
	return copied, err
}

// BeginBulk saves system calls for all that is passed to another Stream from now on. TLS would need one for each
// record.
func (s *Stream) BeginBulk(to *Stream) {
	const size = 128 << 10
	s.socket.ahead, to.socket.behind = make([]byte, size), bufio.NewWriterSize(to.socket.Conn, size)
}

// NewStream returns a Stream without TLS. The caller closes the socket and sets its deadlines.
func NewStream(socket net.Conn) *Stream {
	s := &Stream{socket: &socketReader{Conn: socket}}
	s.transport, s.in = s.socket, bufio.NewReaderSize(s.socket, HeadSize)
	return s
}

// Socket returns the argument of NewStream.
func (s *Stream) Socket() net.Conn { return s.socket.Conn }

// FlushBeforeWaiting has reads flush another Stream before they wait for data. Nil ends that.
func (s *Stream) FlushBeforeWaiting(other *Stream) { s.socket.pending = other }

// StartTLS takes tls.Client or tls.Server.
func (s *Stream) StartTLS(ctx context.Context, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config) error {
	early, _ := s.in.Peek(s.in.Buffered()) // it is there
	s.socket.early = bytes.Clone(early)
	secured := side(s.socket, config)
	s.transport = secured
	s.in.Reset(secured)
	return secured.HandshakeContext(ctx)
}

// TLSVersion returns 0 without TLS.
func (s *Stream) TLSVersion() uint16 {
	if secured, is := s.transport.(*tls.Conn); is {
		return secured.ConnectionState().Version
	}
	return 0
}

// Await returns when the next packet begins to arrive. The Stream remains usable after a timeout.
func (s *Stream) Await() error {
	_, err := s.in.Peek(1)
	return err
}

func (s *Stream) readHeader() error {
	_, err := io.ReadFull(s.in, s.header[:])
	s.unread = s.size()
	return err
}

func (s *Stream) size() int { return int(binary.LittleEndian.Uint32(s.header[:]) & MaxPayload) }

// Next begins to read a packet, and returns its size.
func (s *Stream) Next() (int, error) {
	err := s.readHeader()
	s.Sequence = s.header[3] + 1
	return s.unread, err
}

// Head returns the next bytes of the current packet, at most limit and HeadSize. They may be changed, and are valid
// until the next read.
func (s *Stream) Head(limit int) ([]byte, error) { return s.in.Peek(min(s.unread, limit, HeadSize)) }

// Take removes at most limit bytes from the current packet. Up to HeadSize, they are valid until the next read.
func (s *Stream) Take(limit int) (taken []byte, err error) {
	if size := min(s.unread, limit); size > HeadSize {
		taken = make([]byte, size)
		_, err = io.ReadFull(s.in, taken)
	} else if taken, err = s.in.Peek(size); err == nil {
		_, err = s.in.Discard(size)
	}
	s.unread -= len(taken)
	return taken, err
}

// Receive returns the payload of the next packet. A limit must be below MaxPayload.
func (s *Stream) Receive(limit int) ([]byte, error) {
	size, err := s.Next()
	if err != nil {
		return nil, err
	} else if size > limit {
		return nil, ErrTooLarge
	}
	payload, err := s.Take(size)
	if size <= HeadSize {
		payload = bytes.Clone(payload)
	}
	return payload, err
}

// Pass writes a prefix and the rest of the current packet to another Stream, and then the packets that continue it.
// The prefix replaces what was taken. see, unless it is nil, gets each piece after the prefix. The last byte is not
// sent before Flush.
func (s *Stream) Pass(to *Stream, prefix []byte, see func([]byte)) error {
	size := len(prefix) + s.unread
	if size != s.size() && max(size, s.size()) >= MaxPayload { // all later packets would have to be divided again
		return ErrTooLarge
	}
	for {
		err := to.writePacket(size, s.header[3]+to.shift, prefix)
		for err == nil && s.unread > 0 {
			err = s.passPiece(to, see)
		}
		if err != nil || size < MaxPayload {
			return err
		} else if err := s.readHeader(); err != nil {
			return err
		}
		size, prefix = s.unread, nil
	}
}

func (s *Stream) passPiece(to *Stream, see func([]byte)) error {
	if err := s.Await(); err != nil {
		return err
	}
	piece, _ := s.Take(s.in.Buffered()) // it is there
	if see != nil {
		see(piece)
	}
	return to.write(piece)
}

// PassAll passes on whatever arrives, until either connection fails.
func (s *Stream) PassAll(to *Stream) error {
	_, err := io.Copy(to.transport, s.in)
	return err
}

// Send writes a payload of less than MaxPayload, and flushes.
func (s *Stream) Send(payload []byte) error {
	s.Sequence++
	if err := s.writePacket(len(payload), s.Sequence-1, payload); err != nil {
		return err
	}
	return s.Flush()
}

func (s *Stream) writePacket(size int, sequence byte, start []byte) error {
	var header [headerSize]byte
	binary.LittleEndian.PutUint32(header[:], uint32(size&MaxPayload)|uint32(sequence)<<24)
	if err := s.write(header[:]); err != nil {
		return err
	}
	return s.write(start)
}

func (s *Stream) write(data []byte) error {
	for len(data) > 0 {
		if s.filled == flushSize {
			if err := s.release(); err != nil {
				return err
			}
		}
		if s.out == nil {
			s.out, _ = writeBuffers.Get().(*[flushSize]byte)
		}
		n := copy(s.out[s.filled:], data)
		s.filled, data = s.filled+n, data[n:]
	}
	return nil
}

// Flush sends what has been written.
func (s *Stream) Flush() error {
	err := s.release()
	if err == nil && s.socket.behind != nil {
		return s.socket.behind.Flush()
	}
	return err
}

func (s *Stream) release() error {
	if s.out == nil {
		return nil
	}
	_, err := s.transport.Write(s.out[:s.filled])
	writeBuffers.Put(s.out)
	s.out, s.filled = nil, 0
	return err
}
