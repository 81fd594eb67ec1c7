// SPDX-License-Identifier: Apache-2.0

package relay

import "github.com/keelson-dev/mysql-operator/internal/mysql/protocol"

// The status flags of OK and EOF packets.
const (
	inTransaction       = 1 << 0
	moreResults         = 1 << 3
	cursorExists        = 1 << 6
	lastRowSent         = 1 << 7
	readOnlyTransaction = 1 << 13
)

// replyHead is enough of a packet for its status.
const replyHead = 32

// phase is what the next packet of a reply is.
type phase int

const (
	ended phase = iota
	// wantsFile is an end too, after which the client sends a file.
	wantsFile
	atText
	atResult
	atColumn
	atColumnsEnd
	atRow
	atPrepared
	atDefinition
)

// reply finds the end of the answer to a command.
type reply struct {
	capabilities protocol.Capabilities
	phase        phase
	// left counts the packets of the phase.
	left int

	failed, hasStatus, hasRows, isMultiple bool
	status                                 uint16
	// statement and parameters are the result of COM_STMT_PREPARE.
	statement  uint32
	parameters int
}

func newReply(command byte, c protocol.Capabilities) reply {
	r := reply{capabilities: c, phase: atResult}
	switch command {
	case protocol.CommandQuit, protocol.CommandClose, protocol.CommandLongData:
		r.phase = ended
	case protocol.CommandStatistics:
		r.phase = atText
	case protocol.CommandFieldList, protocol.CommandFetch:
		r.phase = atRow
	case protocol.CommandPrepare:
		r.phase = atPrepared
	}
	return r
}

func (r *reply) isOver() bool { return r.phase <= wantsFile }

// next takes the size of a packet and its first bytes. It does not take the packets that continue one.
func (r *reply) next(size int, head []byte) error {
	if len(head) == 0 {
		return protocol.ErrMalformed
	} else if head[0] == protocol.ReplyError {
		r.phase, r.failed = ended, true
		return nil
	}
	// A row can begin like an EOF packet only if its first value fills a packet.
	isEnd := head[0] == protocol.ReplyEOF && size < protocol.MaxPayload
	if r.phase == atRow && !isEnd {
		return nil
	}
	f := protocol.NewFields(head)
	r.advance(&f)
	return f.Err()
}

func (r *reply) advance(f *protocol.Fields) {
	switch r.phase {
	case atResult:
		r.beginResult(f)
	case atColumn, atDefinition:
		r.skipped(1)
	case atColumnsEnd:
		if r.readStatus(f); r.status&cursorExists == 0 {
			r.phase = atRow
		}
	case atRow:
		r.endResult(f)
	case atPrepared:
		r.beginDefinitions(f)
	case atText, ended, wantsFile:
		r.phase = ended
	}
}

func (r *reply) beginResult(f *protocol.Fields) {
	switch f.Rest()[0] {
	case protocol.ReplyOK, protocol.ReplyEOF:
		r.endResult(f)
	case protocol.ReplyFile:
		r.phase = wantsFile
	default:
		r.phase, r.hasRows, r.left = atColumn, true, f.Length()
		if !r.hasMetadata(f) {
			r.left = 0
		}
		r.skipped(0)
	}
}

func (r *reply) hasMetadata(f *protocol.Fields) bool {
	return !r.capabilities.Has(protocol.OptionalMetadata) || f.Byte() != 0
}

func (r *reply) beginDefinitions(f *protocol.Fields) {
	f.Byte()
	statement, columns, parameters := f.Uint32(), int(f.Uint16()), int(f.Uint16())
	f.Bytes(3) // a filler and the warnings
	r.phase, r.statement, r.parameters, r.left = atDefinition, statement, parameters, 0
	if r.hasMetadata(f) {
		r.left = columns + parameters
	}
	if !r.capabilities.Has(protocol.DeprecateEOF) {
		r.left += min(columns, 1) + min(parameters, 1)
	}
	r.skipped(0)
}

func (r *reply) skipped(packets int) {
	switch r.left -= packets; {
	case r.left > 0:
	case r.phase == atDefinition:
		r.phase = ended
	case r.capabilities.Has(protocol.DeprecateEOF):
		r.phase = atRow
	default:
		r.phase = atColumnsEnd
	}
}

func (r *reply) endResult(f *protocol.Fields) {
	if r.readStatus(f); r.status&moreResults != 0 {
		r.phase, r.isMultiple = atResult, true
	}
}

// readStatus reads an OK or EOF packet, which ends the reply unless the caller knows better.
func (r *reply) readStatus(f *protocol.Fields) {
	if f.Byte() == protocol.ReplyEOF && !r.capabilities.Has(protocol.DeprecateEOF) {
		f.Uint16() // the warnings
	} else {
		f.Length() // the affected rows
		f.Length() // the generated ID
	}
	r.phase, r.status, r.hasStatus = ended, f.Uint16(), true
}
