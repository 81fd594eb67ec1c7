// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bufio"
	"bytes"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
)

const (
	// okPacket and eofPacket report autocommit and no warnings.
	okPacket  = "\x00\x00\x00\x02\x00\x00\x00"
	eofPacket = "\xfe\x00\x00\x02\x00"

	errorAccessDenied    = 1045
	errorUnknownVariable = 1193
	errorDump            = 1236
)

// Server is the source's side of a replication connection.
type Server struct {
	Version string
	// TLS must verify the client's certificate, which is the only authentication.
	TLS  *tls.Config
	User string
	// Select returns the single value that a statement selects. SET statements succeed without effect.
	Select func(statement string) (value string, known bool)
}

// Replica is the connection of a replica that has asked for a dump by GTID.
type Replica struct {
	Events

	// GTIDs is the encoded set that the replica has.
	GTIDs []byte

	conn *Conn
}

// Accept logs a replica in and answers it until it asks for a dump. The context limits only that.
func (s Server) Accept(ctx context.Context, socket net.Conn) (*Replica, error) {
	c, err := s.Login(ctx, socket)
	if err != nil {
		return nil, err
	}
	defer context.AfterFunc(ctx, c.Close)()
	for err == nil {
		var request []byte
		if request, err = c.readPacket(); err != nil {
			break
		}
		if request[0] == CommandDumpGTID {
			return newReplica(c, request)
		}
		err = s.answer(c, request)
	}
	return nil, err
}

func (s Server) greeting() []byte {
	const autocommit = 2
	return Greeting{
		Version: s.Version, ID: 1, Nonce: []byte(rand.Text()[:nonceSize]), Capabilities: capabilities, Collation: utf8mb4, Status: autocommit, Plugin: CachingPlugin,
	}.Encode()
}

func (s Server) startTLS(ctx context.Context, c *Conn) error {
	if err := c.writePacket(s.greeting()); err != nil {
		return err
	}
	size, err := c.readHeader()
	if err != nil {
		return err
	}
	// The packet is not kept, or an unauthenticated client could make the server allocate 16 MiB.
	if _, err := io.CopyN(io.Discard, c.transport, int64(size)); err != nil {
		return err
	}
	if size != HelloHeaderSize {
		return c.refuse(errorAccessDenied, "the connection is not encrypted; set SOURCE_SSL = 1")
	}
	secured := tls.Server(c.transport, s.TLS)
	c.transport = secured
	if err := secured.HandshakeContext(ctx); err != nil {
		return err
	}
	if len(secured.ConnectionState().VerifiedChains) == 0 {
		c.sequence++ // the login packet is not read
		return c.refuse(errorAccessDenied, "the client has no verified certificate; set SOURCE_SSL_CERT")
	}
	return nil
}

func (s Server) login(c *Conn) error {
	request, err := c.readPacket()
	if err != nil {
		return err
	}
	if !bytes.HasPrefix(request[min(len(request), HelloHeaderSize):], []byte(s.User+"\x00")) {
		return c.refuse(errorAccessDenied, "the user is unknown; log in as "+s.User)
	}
	return c.writePacket([]byte(okPacket))
}

func (s Server) answer(c *Conn, request []byte) error {
	switch request[0] {
	case CommandQuit:
		return ErrDisconnected
	case CommandPing, CommandRegister:
		return c.writePacket([]byte(okPacket))
	case CommandQuery:
		if bytes.HasPrefix(request[1:], []byte("SET ")) {
			return c.writePacket([]byte(okPacket))
		}
		if value, known := s.Select(string(request[1:])); known {
			return c.writeValue(value)
		}
		// A replica takes this error for a feature that its source lacks, and continues.
		return c.writeError(errorUnknownVariable, "Unknown system variable")
	}
	return c.refuse(errorDump, fmt.Sprintf("command %d is not supported; set SOURCE_AUTO_POSITION = 1", request[0]))
}

// writeValue sends a result of one row and one column.
func (c *Conn) writeValue(value string) error {
	// The catalog, five names, and the fixed fields of a VARCHAR(255) in utf8mb4.
	const column = "\x03def" + "\x00\x00\x00\x05value\x00" + "\x0c\x2d\x00\xff\x00\x00\x00\xfd\x00\x00\x00\x00\x00"
	for _, packet := range []string{"\x01", column, eofPacket, string(AppendText(nil, value)), eofPacket} {
		if err := c.writePacket([]byte(packet)); err != nil {
			return err
		}
	}
	return nil
}

func (c *Conn) writeError(number uint16, message string) error {
	return c.writePacket(ServerError{Number: number, Message: message}.Encode())
}

// refuse sends an error and returns it.
func (c *Conn) refuse(number uint16, message string) error {
	return errors.Join(ServerError{Number: number, Message: message}, c.writeError(number, message))
}

func newReplica(c *Conn, request []byte) (*Replica, error) {
	set, err := DumpedGTIDs(request)
	if err != nil {
		return nil, err
	}
	return &Replica{GTIDs: set, conn: c, out: bufio.NewWriterSize(c.transport, socketBuffer), sequence: &c.sequence}, nil
}

// nameSizeAt is where COM_BINLOG_DUMP_GTID has the size of its file name, after the flags and the server_id.
const nameSizeAt = 7

// DumpedGTIDs returns the encoded set of COM_BINLOG_DUMP_GTID.
func DumpedGTIDs(request []byte) ([]byte, error) {
	const fixedSize = 23
	if len(request) < fixedSize || request[0] != CommandDumpGTID {
		return nil, ErrMalformed
	}
	setAt := fixedSize + int64(binary.LittleEndian.Uint32(request[nameSizeAt:]))
	if setAt > int64(len(request)) {
		return nil, ErrMalformed
	}
	return request[setAt:], nil
}

// RedirectDump returns a valid COM_BINLOG_DUMP_GTID with another set, and the file at which it begins, if any.
func RedirectDump(request []byte, file string, set []byte) []byte {
	return appendDumpStart(bytes.Clone(request[:nameSizeAt]), file, set)
}

// DumpNamesFile reports whether a valid COM_BINLOG_DUMP_GTID does. Some clients send a name of NUL bytes instead of
// none.
func DumpNamesFile(request []byte) bool {
	return binary.LittleEndian.Uint32(request[nameSizeAt:]) > 0 && request[nameSizeAt+4] != 0
}

// DumpWaits reports whether a valid COM_BINLOG_DUMP_GTID waits for new transactions. With the server_id 0, none does.
func DumpWaits(request []byte) bool {
	const nonBlocking = 1
	return request[1]&nonBlocking == 0 && binary.LittleEndian.Uint32(request[3:]) != 0
}

// AwaitClose returns when either side closes the connection. It has no deadline, because a replica sends nothing during
// a dump. It may be called concurrently with the other methods.
func (r *Replica) AwaitClose() {
	_, _ = r.conn.transport.Read(make([]byte, 1)) // data can only be COM_QUIT
}
