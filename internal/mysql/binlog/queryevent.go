// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// Offsets in a query event, and codes of its status variables.
const (
	queryErrorOffset, queryStatusSizeOffset, queryStatusOffset = headerSize + 9, headerSize + 11, headerSize + 13

	statusCharsets, statusEncryption = 4, 20
)

// QueryEvent is a statement with the state of its session. An Editor may change the text, and the fields from TimeZone
// on.
type QueryEvent struct {
	Query
	// Truncated is true if the statement continues after the text.
	Truncated bool
	// Server is the version of the server that has logged the statement, and Thread the ID of the session.
	Server string
	Thread uint32
	// Charset is the ID of a collation of character_set_client, or 0.
	Charset uint16

	// TimeZone is empty if the statement has not used it. The applier then keeps that of an earlier statement.
	TimeZone string
	// Error is the number with which the statement failed after it had taken effect, and must fail in the applier.
	Error uint16
	// DefaultEncryption is default_table_encryption. It can only be turned off.
	DefaultEncryption bool
	// AfterWrite asks for a write without a lasting effect before the statement.
	AfterWrite bool
}

func (f Format) serverVersion() string {
	return string(bytes.TrimRight(f[headerSize+2:createdOffset], "\x00"))
}

// statusOf takes an event that decodeStatement has accepted.
func statusOf(event []byte) []byte {
	return event[queryStatusOffset:][:binary.LittleEndian.Uint16(event[queryStatusSizeOffset:])]
}

// decodeQueryEvent takes an event without its checksum.
func decodeQueryEvent(event []byte) (q QueryEvent, err error) {
	if q.Query, err = decodeStatement(event[headerSize:]); err != nil {
		return q, err
	}
	q.Thread, q.Error = binary.LittleEndian.Uint32(event[headerSize:]), binary.LittleEndian.Uint16(event[queryErrorOffset:])
	status := statusOf(event)
	if _, value := findStatus(status, statusCharsets); value != nil {
		q.Charset = binary.LittleEndian.Uint16(value)
	}
	if _, value := findStatus(status, statusTimeZone); value != nil {
		q.TimeZone = string(value[1:])
	}
	_, value := findStatus(status, statusEncryption)
	q.DefaultEncryption = value != nil && value[0] != 0
	return q, nil
}

// encode returns the edited form of the event that q was decoded from, and may overwrite that.
//
//nolint:gosec // status variables are short
func (q QueryEvent) encode(original []byte) []byte {
	status := statusOf(original)
	if _, value := findStatus(status, statusEncryption); value != nil && !q.DefaultEncryption {
		value[0] = 0
	}
	if q.TimeZone != "" {
		at, old := findStatus(status, statusTimeZone)
		after := status[at:]
		if old != nil {
			after = after[1+len(old):]
		}
		status = slices.Concat(status[:at], []byte{statusTimeZone, byte(len(q.TimeZone))}, []byte(q.TimeZone), after)
	}
	binary.LittleEndian.PutUint16(original[queryErrorOffset:], q.Error)
	binary.LittleEndian.PutUint16(original[queryStatusSizeOffset:], uint16(len(status)))
	return slices.Concat(original[:queryStatusOffset], status, []byte(q.Database), []byte{0}, []byte(q.Text))
}

// plainQuery returns a query event that has only the header of another, and a text.
func plainQuery(other []byte, text string) []byte {
	return slices.Concat(other[:headerSize], make([]byte, queryStatusOffset-headerSize+1), []byte(text))
}
