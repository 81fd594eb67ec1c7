// SPDX-License-Identifier: Apache-2.0

package binlog

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// Composed is a transaction that no server has logged. It runs without foreign key checks, and may create a table
// without a primary key.
type Composed struct {
	Session
	// Text is in utf8mb4.
	Text []byte
	// ChangesRows is false for DDL, which commits by itself.
	ChangesRows bool
}

// Session has the settings of a Composed statement.
type Session struct {
	Database string
	// SQLMode is a value of sql_mode as the server reports it.
	SQLMode  string
	TimeZone string
	// Collation and DefaultCollation are the IDs of collation_connection and default_collation_for_utf8mb4.
	Collation, DefaultCollation uint16
}

// sqlModes has the names of the bits of sql_mode. MySQL 8.0 has removed those without a name.
const sqlModes = "REAL_AS_FLOAT,PIPES_AS_CONCAT,ANSI_QUOTES,IGNORE_SPACE,,ONLY_FULL_GROUP_BY,NO_UNSIGNED_SUBTRACTION," +
	"NO_DIR_IN_CREATE,,,,,,,,,,,ANSI,NO_AUTO_VALUE_ON_ZERO,NO_BACKSLASH_ESCAPES,STRICT_TRANS_TABLES,STRICT_ALL_TABLES," +
	"NO_ZERO_IN_DATE,NO_ZERO_DATE,ALLOW_INVALID_DATES,ERROR_FOR_DIVISION_BY_ZERO,TRADITIONAL,,HIGH_NOT_PRECEDENCE," +
	"NO_ENGINE_SUBSTITUTION,PAD_CHAR_TO_FULL_LENGTH,TIME_TRUNCATE_FRACTIONAL"

func (s Session) modeBits() (bits uint64) {
	set := strings.Split(s.SQLMode, ",")
	for bit, name := range strings.Split(sqlModes, ",") {
		if name != "" && slices.Contains(set, name) {
			bits |= 1 << bit
		}
	}
	return bits
}

// fields returns what a query event has between its header and its text.
//
//nolint:gosec // names and status variables are short
func (s Session) fields() []byte {
	const flags, mode, explicitDefaults, defaultCollation, requireKey = 0, 1, 16, 18, 19
	const noForeignKeyChecks, utf8mb4Bin = 1 << 26, 46
	order := binary.LittleEndian
	status := order.AppendUint32([]byte{flags}, noForeignKeyChecks)
	status = order.AppendUint64(append(status, mode), s.modeBits())
	status = append(status, statusCharsets)
	for _, id := range []uint16{utf8mb4Bin, s.Collation, s.DefaultCollation} { // client, connection and server
		status = order.AppendUint16(status, id)
	}
	status = append(append(status, statusTimeZone, byte(len(s.TimeZone))), s.TimeZone...)
	status = order.AppendUint16(append(status, explicitDefaults, 1, defaultCollation), s.DefaultCollation)
	status = append(status, requireKey, 0)
	fixed := order.AppendUint16(append(make([]byte, 8), byte(len(s.Database)), 0, 0), uint16(len(status)))
	return slices.Concat(fixed, status, []byte(s.Database), []byte{0})
}

// Compose sends a statement as a transaction. It has no logical clock, so the replica applies it alone. The Sender must
// still have its first format.
func (s *Sender) Compose(id GTID, statement Composed, now time.Time) error {
	const hasStatements, logicalClock = 1, 2
	number := binary.LittleEndian.AppendUint64(nil, uint64(id.Number)) //nolint:gosec // positive
	// An applier silently drops the CHECK constraints of a transaction that does not state at least this version. The
	// clock, the commit time and the length precede it.
	const withChecks, unstated = 80016, 16 + 7 + 1
	origin := binary.LittleEndian.AppendUint32(make([]byte, unstated), withChecks)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.compose(eventGTID, now, []byte{hasStatements}, id.UUID[:], number, []byte{logicalClock}, origin)
	fields := statement.fields()
	if statement.ChangesRows {
		s.compose(eventQuery, now, fields, []byte("BEGIN"))
	}
	s.compose(eventQuery, now, fields, statement.Text)
	if statement.ChangesRows {
		s.compose(eventXID, now, number)
	}
	return s.out.Flush()
}

// compose does not join the parts of an event, because one may be a large row.
func (s *Sender) compose(kind eventType, now time.Time, body ...[]byte) {
	header := make([]byte, headerSize)
	parts, size := slices.Concat([][]byte{header}, body, [][]byte{make([]byte, checksumSize)}), 0
	for _, part := range parts {
		size += len(part)
	}
	header[typeOffset] = kind
	binary.LittleEndian.PutUint32(header, uint32(now.Unix())) //nolint:gosec // as in MySQL
	binary.LittleEndian.PutUint32(header[sizeOffset:], uint32(size))
	for _, part := range parts {
		_ = s.write(part) // the next flush returns the error
	}
}

// neutralWrite returns events, with the header of another, that insert a key into sys.sys_config and delete it again.
// Every server has that table. An applier accepts rows that have only its first column, a VARCHAR of 512 bytes.
func neutralWrite(other []byte, key string) [][]byte {
	const tableID, varchar, endsStatement = "\x01\x00\x00\x00\x00\x00", 15, 1
	event := func(kind eventType, flags byte, body ...[]byte) []byte {
		e := slices.Concat(other[:headerSize], []byte(tableID), []byte{flags, 0}, slices.Concat(body...))
		e[typeOffset] = kind
		return e
	}
	// The size of the extra header, one column that is present and not NULL, and the length of its value.
	row := []byte{2, 0, 1, 1, 0, byte(len(key)), 0} //nolint:gosec // a short key
	return [][]byte{
		event(eventTableMap, 0, []byte("\x03sys\x00\x0asys_config\x00"), []byte{1, varchar, 2, 0, 2, 0}),
		event(eventWrite, 0, row, []byte(key)), event(eventDelete, endsStatement, row, []byte(key)),
	}
}
