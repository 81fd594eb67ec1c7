// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"time"
)

const (
	capabilities = LongPassword | Protocol41 | WithTLS | SecureConnection | PluginAuth
	utf8mb4      = 45

	// readTimeout is far above the heartbeat period, because the server sends nothing while it searches its binlogs for
	// the first transaction or reads a large event.
	readTimeout  = time.Minute
	writeTimeout = time.Minute
	socketBuffer = 256 << 10
)

// ErrDisconnected means that the other side has closed the connection.
var ErrDisconnected = errors.New("the server closed the connection")

// bufferedConn is a connection whose reads go through a buffer.
type bufferedConn struct {
	net.Conn
	in *bufio.Reader
}

func (c bufferedConn) Read(p []byte) (int, error) { return c.in.Read(p) }

// timedConn is a connection on which each write has a deadline.
type timedConn struct{ net.Conn }

func (c timedConn) Write(p []byte) (int, error) {
	if err := c.SetWriteDeadline(time.Now().Add(writeTimeout)); err != nil {
		return 0, err
	}
	return c.Conn.Write(p)
}

// Conn is a connection to mysqld.
type Conn struct {
	raw *batchReader
	// transport is the socket during the handshake and its TLS connection afterwards.
	transport net.Conn
	sequence  byte
	header    [4]byte
	// version is that of the server, after Dial.
	version string
}

// Close also interrupts a read in another goroutine.
func (c *Conn) Close() {
	_ = c.raw.socket.Close() // nothing is waiting to be sent
}

// Execute runs a statement that returns no rows.
func (c *Conn) Execute(statement string) error {
	if err := c.command(append([]byte{CommandQuery}, statement...)); err != nil {
		return err
	}
	reply, err := c.readPacket()
	if err == nil && reply[0] != ReplyOK {
		return ErrMalformed
	}
	return err
}

func (c *Conn) command(payload []byte) error {
	c.sequence = 0
	return c.writePacket(payload)
}

func (c *Conn) writePacket(payload []byte) error {
	for {
		size := min(len(payload), MaxPayload)
		header := binary.LittleEndian.AppendUint32(nil, uint32(size)|uint32(c.sequence)<<24)
		c.sequence++
		if _, err := c.transport.Write(append(header, payload[:size]...)); err != nil || size < MaxPayload {
			return err
		}
		payload = payload[size:]
	}
}

// readHeader returns the size of the next packet.
func (c *Conn) readHeader() (int, error) {
	if err := c.readFull(c.header[:]); err != nil {
		return 0, err
	}
	c.sequence = c.header[3] + 1
	return int(binary.LittleEndian.Uint32(c.header[:]) & MaxPayload), nil
}

// readPacket returns a reply that is not empty, or the error that it holds.
func (c *Conn) readPacket() ([]byte, error) {
	size, err := c.readHeader()
	if err != nil {
		return nil, err
	}
	if size == 0 || size == MaxPayload {
		return nil, ErrMalformed
	}
	payload := make([]byte, size)
	if err := c.readFull(payload); err != nil {
		return nil, err
	}
	if payload[0] == ReplyError {
		return nil, ParseError(payload[1:])
	}
	return payload, nil
}

// readFull never returns io.EOF, which would be taken for the regular end of a dump.
func (c *Conn) readFull(p []byte) error {
	_, err := io.ReadFull(c.transport, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return ErrDisconnected
	}
	return err
}
