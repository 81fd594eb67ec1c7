// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"crypto/subtle"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/source"
)

// This file is the part of the MySQL client protocol that a binlog dump needs. The library go-mysql is not used because
// it holds each event, of up to 1 GiB, in memory, and depends on packages of the TiDB parser.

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
	capabilities = 1 | 1<<9 | 1<<11 | 1<<15 | 1<<19
	authPlugin   = "caching_sha2_password"
	nonceSize    = 20

	// readTimeout is far above heartbeatPeriod, because the server sends nothing while it searches its binlogs for the
	// first transaction or reads a large event.
	readTimeout  = time.Minute
	loginTimeout = 5 * time.Second
	socketBuffer = 256 << 10
)

var (
	errProtocol     = errors.New("the server sent an unexpected packet")
	errDisconnected = errors.New("the server closed the connection")
)

// serverError is an ERR packet.
type serverError struct {
	number  uint16
	message string
}

func (e serverError) Error() string { return fmt.Sprintf("MySQL error %d: %s", e.number, e.message) }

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
	return serverError{number: binary.LittleEndian.Uint16(body), message: string(message)}
}

// bufferedConn is a connection whose reads go through a buffer.
type bufferedConn struct {
	net.Conn
	in *bufio.Reader
}

func (c bufferedConn) Read(p []byte) (int, error) { return c.in.Read(p) }

// conn is a connection to mysqld.
type conn struct {
	raw *batchReader
	// transport is the socket during the handshake and its TLS connection afterwards.
	transport net.Conn
	sequence  byte
	header    [4]byte
}

// dial connects and logs in.
func dial(ctx context.Context, login source.Login) (*conn, error) {
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", login.Address)
	if err != nil {
		return nil, err
	}
	c := &conn{raw: &batchReader{socket: socket}}
	c.transport = bufferedConn{Conn: socket, in: bufio.NewReaderSize(c.raw, socketBuffer)}
	defer context.AfterFunc(ctx, c.close)()
	if err := c.handshake(login); err != nil {
		c.close()
		return nil, errors.Join(err, ctx.Err())
	}
	return c, nil
}

// close also interrupts a read in another goroutine.
func (c *conn) close() {
	_ = c.raw.socket.Close() // nothing is waiting to be sent
}

func (c *conn) handshake(login source.Login) error {
	greeting, err := c.readPacket()
	if err != nil {
		return err
	}
	nonce, err := greetingNonce(greeting)
	if err != nil {
		return err
	}
	const maxPacket, utf8mb4, reserved = 1 << 30, 45, 23
	request := binary.LittleEndian.AppendUint32(nil, capabilities)
	request = binary.LittleEndian.AppendUint32(request, maxPacket)
	request = append(append(request, utf8mb4), make([]byte, reserved)...)
	if err := c.writePacket(request); err != nil {
		return err
	}
	c.transport = tls.Client(c.transport, login.TLS)
	proof := scramble(login.Password, nonce)
	response := slices.Concat(request, []byte(login.User), []byte{0, sha256.Size}, proof, []byte(authPlugin), []byte{0})
	if err := c.writePacket(response); err != nil {
		return err
	}
	return c.authenticate(login.Password)
}

// greetingNonce returns the nonce of a version 10 handshake, which has it in two parts.
func greetingNonce(greeting []byte) ([]byte, error) {
	const protocolVersion, firstAt, firstSize, secondAt = 10, 4, 8, 31
	_, fields, _ := bytes.Cut(greeting, []byte{0}) // the server version
	if greeting[0] != protocolVersion || len(fields) < secondAt+nonceSize-firstSize {
		return nil, errProtocol
	}
	return slices.Concat(fields[firstAt:firstAt+firstSize], fields[secondAt:secondAt+nonceSize-firstSize]), nil
}

func scramble(password string, nonce []byte) []byte {
	once := sha256.Sum256([]byte(password))
	twice := sha256.Sum256(once[:])
	mask := sha256.Sum256(slices.Concat(twice[:], nonce))
	subtle.XORBytes(once[:], once[:], mask[:])
	return once[:]
}

func (c *conn) authenticate(password string) error {
	for {
		reply, err := c.readPacket()
		if err != nil {
			return err
		}
		switch reply[0] {
		case replyOK:
			return nil
		case replyMoreData:
			if bytes.Equal(reply[1:], []byte{fullAuthentication}) {
				err = c.writePacket(append([]byte(password), 0)) // TLS has verified the server
			}
		case replyAuthSwitch:
			plugin, nonce, _ := bytes.Cut(reply[1:], []byte{0})
			if string(plugin) != authPlugin || len(nonce) < nonceSize {
				return fmt.Errorf("the account uses the authentication plugin %q instead of %s", plugin, authPlugin)
			}
			err = c.writePacket(scramble(password, nonce[:nonceSize]))
		default:
			err = errProtocol
		}
		if err != nil {
			return err
		}
	}
}

// execute runs a statement that returns no rows.
func (c *conn) execute(statement string) error {
	if err := c.command(append([]byte{commandQuery}, statement...)); err != nil {
		return err
	}
	reply, err := c.readPacket()
	if err == nil && reply[0] != replyOK {
		return errProtocol
	}
	return err
}

func (c *conn) command(payload []byte) error {
	c.sequence = 0
	return c.writePacket(payload)
}

func (c *conn) writePacket(payload []byte) error {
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
func (c *conn) readHeader() (int, error) {
	if err := c.readFull(c.header[:]); err != nil {
		return 0, err
	}
	c.sequence = c.header[3] + 1
	return int(binary.LittleEndian.Uint32(c.header[:]) & maxPayload), nil
}

// readPacket returns a reply that is not empty, or the error that it holds.
func (c *conn) readPacket() ([]byte, error) {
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
func (c *conn) readFull(p []byte) error {
	_, err := io.ReadFull(c.transport, p)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		return errDisconnected
	}
	return err
}
