// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
)

// MaxPayload is the size of a packet that is continued by the next one.
const MaxPayload = 1<<24 - 1

// The first byte of a command.
const (
	CommandQuit       = 0x01
	CommandInitDB     = 0x02
	CommandQuery      = 0x03
	CommandFieldList  = 0x04
	CommandStatistics = 0x09
	CommandKill       = 0x0c
	CommandPing       = 0x0e
	CommandChangeUser = 0x11
	CommandDump       = 0x12
	CommandRegister   = 0x15
	CommandPrepare    = 0x16
	CommandExecute    = 0x17
	CommandLongData   = 0x18
	CommandClose      = 0x19
	CommandReset      = 0x1a
	CommandSetOption  = 0x1b
	CommandFetch      = 0x1c
	CommandDumpGTID   = 0x1e
	CommandResetAll   = 0x1f
	CommandClone      = 0x20
)

// The first byte of a reply.
const (
	ReplyOK    = 0x00
	ReplyFile  = 0xfb
	ReplyEOF   = 0xfe
	ReplyError = 0xff
	// ReplyMoreData and the following occur only during authentication.
	ReplyMoreData   = 0x01
	ReplyNextFactor = 0x02
	ReplyAuthSwitch = 0xfe
)

// The messages of caching_sha2_password.
const (
	CachingPlugin = "caching_sha2_password"
	// CachingKeyRequest asks for the server's RSA key.
	CachingKeyRequest = 0x02
	// CachingHit and CachingMiss follow ReplyMoreData, and say whether the server has cached the password.
	CachingHit  = 0x03
	CachingMiss = 0x04
)

// ErrMalformed means that a packet does not follow the protocol.
var ErrMalformed = errors.New("the other side sent an unexpected packet")

// ServerError is an ERR packet.
type ServerError struct {
	Number uint16
	// State is the SQLSTATE, or empty for a general error.
	State   string
	Message string
}

const generalState = "HY000"

func (e ServerError) Error() string { return fmt.Sprintf("MySQL error %d: %s", e.Number, e.Message) }

// Encode returns the payload.
func (e ServerError) Encode() []byte {
	return append(binary.LittleEndian.AppendUint16([]byte{ReplyError}, e.Number), "#"+cmp.Or(e.State, generalState)+e.Message...)
}

// ParseError reads the part of an ERR packet that follows ReplyError.
func ParseError(body []byte) error {
	f := NewFields(body)
	e := ServerError{Number: f.Uint16()}
	if f.Err() != nil {
		return f.Err()
	}
	if rest := f.Rest(); len(rest) > len(generalState) && rest[0] == '#' {
		if state := string(f.Bytes(1 + len(generalState))[1:]); state != generalState {
			e.State = state
		}
	}
	e.Message = string(f.Rest())
	return e
}
