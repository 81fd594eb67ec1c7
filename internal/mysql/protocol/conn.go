// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

const (
	// maxPayload is the size of a packet that is continued by the next one.
	maxPayload = 1<<24 - 1

	replyOK       = 0x00
	replyMoreData = 0x01
	replyEOF      = 0xfe
	replyError    = 0xff
	// replyAuthSwitch has the value of replyEOF, and occurs only during authentication.
	replyAuthSwitch = 0xfe
	// fullAuthentication follows replyMoreData if the server has not cached the password.
	fullAuthentication = 0x04

	commandQuery = 0x03

	// capabilities are CLIENT_LONG_PASSWORD, PROTOCOL_41, SSL, SECURE_CONNECTION and PLUGIN_AUTH.
	capabilities  = 1 | 1<<9 | capabilityTLS | 1<<15 | 1<<19
	capabilityTLS = 1 << 11
	utf8mb4       = 45
	authPlugin    = "caching_sha2_password"
	nonceSize     = 20

	// readTimeout is far above the heartbeat period, because the server sends nothing while it searches its binlogs for
	// the first transaction or reads a large event.
	readTimeout  = time.Minute
	writeTimeout = time.Minute
	socketBuffer = 256 << 10
)

var (
	errProtocol = errors.New("the server sent an unexpected packet")
	// ErrDisconnected means that the other side has closed the connection.
	ErrDisconnected = errors.New("the server closed the connection")
)

// ServerError is an ERR packet.
type ServerError struct {
	Number  uint16
	Message string
}

func (e ServerError) Error() string { return fmt.Sprintf("MySQL error %d: %s", e.Number, e.Message) }

// parseError reads the part of an ERR packet that follows replyError.
func parseError(body []byte) error {
	const numberSize, stateSize = 2, len("#HY000")
	if len(body) < numberSize {
		return errProtocol
	}
	message := body[numberSize:]
	if len(message) >= stateSize && message[0] == '#' {
		message = message[stateSize:]
	}
	return ServerError{Number: binary.LittleEndian.Uint16(body), Message: string(message)}
}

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
	if err := c.command(append([]byte{commandQuery}, statement...)); err != nil {
		return err
	}
	reply, err := c.readPacket()
	if err == nil && reply[0] != replyOK {
		return errProtocol
	}
	return err
}

func (c *Conn) command(payload []byte) error {
	c.sequence = 0
	return c.writePacket(payload)
}

func (c *Conn) writePacket(payload []byte) error {
	for {
		size := min(len(payload), maxPayload)
		header := binary.LittleEndian.AppendUint32(nil, uint32(size)|uint32(c.sequence)<<24)
		c.sequence++
		if _, err := c.transport.Write(append(header, payload[:size]...)); err != nil || size < maxPayload {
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
	return int(binary.LittleEndian.Uint32(c.header[:]) & maxPayload), nil
}

// readPacket returns a reply that is not empty, or the error that it holds.
func (c *Conn) readPacket() ([]byte, error) {
	size, err := c.readHeader()
	if err != nil {
		return nil, err
	}
	if size == 0 || size == maxPayload {
		return nil, errProtocol
	}
	payload := make([]byte, size)
	if err := c.readFull(payload); err != nil {
		return nil, err
	}
	if payload[0] == replyError {
		return nil, parseError(payload[1:])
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
