// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// state is what the relay learns about a session from its commands.
type state struct {
	inTransaction bool
	database      *database
	// statements has the prepared ones by the ID that the client knows.
	statements    map[uint32]*statement
	lastStatement uint32
	textSize      int
	// multiStatements is the last COM_SET_OPTION, or nil.
	multiStatements []byte
	// seen has the hints of all statements so far.
	seen hints
	// stale has the hints of a statement that would get a wrong answer, because a move could not restore what it reads.
	stale hints
	// blocked is why the session could not move after its last command, or empty.
	blocked Cause
}

// database is the default one between two changes.
type database struct {
	name    string
	isKnown bool
}

type statement struct {
	// serverID is 0 if the current server has refused it.
	serverID uint32
	// text is nil if it was too long to keep, or would now mean something else.
	text []byte
	// database is the default one for all executions.
	database   *database
	hints      hints
	parameters int
	types      []byte
	// lacksTypes is true until the current server has had the types.
	lacksTypes           bool
	hasCursor, hasPieces bool
}

// begin follows a login.
func (s *state) begin(name string) {
	s.reset()
	s.database = &database{name, true}
}

func (s *state) reset() {
	s.inTransaction, s.statements, s.textSize, s.stale = false, nil, 0, 0
}

// serverID returns the ID of a statement on the server. One that does not exist keeps its own for the error message.
func (s *state) serverID(id uint32) uint32 {
	if st := s.statements[id]; st != nil {
		return st.serverID
	}
	for _, st := range s.statements {
		if st.serverID == id {
			return 0
		}
	}
	return id
}

// apply takes in an exchange that has ended, once.
func (s *state) apply(x *exchange) {
	if !x.isPending {
		return
	}
	if s.blocked = ""; x.reply.hasStatus {
		s.inTransaction = x.reply.status&inTransaction != 0
	}
	if x.command == protocol.CommandQuery || x.command == protocol.CommandExecute && x.statement != nil {
		s.applyHints(x)
	}
	if x.statement != nil {
		s.applyToStatement(x)
	} else if !x.reply.failed {
		s.applyCommand(x)
	}
	*x = exchange{}
}

func (s *state) applyHints(x *exchange) {
	s.seen, s.stale = s.seen|x.hints, s.stale&^readsPrevious
	if x.hints&beginsWithSelect != 0 && x.reply.hasRows && !x.reply.failed && x.reply.status&cursorExists == 0 {
		s.stale &^= readsFoundRows
	}
	if x.hints&changesParsing != 0 {
		s.forgetAll()
	}
	if x.hints&saysUse != 0 {
		s.applyUse(x)
	}
}

// forget frees what is needed to prepare a statement again. Its session cannot move until it is closed.
func (s *state) forget(st *statement) {
	if s.textSize, st.text = s.textSize-len(st.text), nil; !st.lacksTypes {
		s.textSize, st.types = s.textSize-len(st.types), nil
	}
}

func (s *state) forgetAll() {
	for _, st := range s.statements {
		s.forget(st)
	}
}

func (s *state) keepTypes(st *statement, types []byte) {
	if st.lacksTypes = false; bytes.Equal(st.types, types) {
		return
	}
	s.textSize += len(types) - len(st.types)
	if st.types = bytes.Clone(types); st.text == nil || s.textSize > maxStatementText {
		s.forget(st)
	}
}

func (s *state) applyUse(x *exchange) {
	l := lexer.New(string(x.argument), lexer.Mode{})
	switch first := l.NextSQL(); {
	case x.reply.isMultiple:
		s.database = &database{}
	case x.reply.failed || x.reply.hasRows || x.command != protocol.CommandQuery || x.argument != nil && !first.Is("USE"):
	default:
		name, end := l.NextSQL(), l.NextSQL()
		s.database = &database{name.Unquoted(), x.argument != nil && (end.Kind == lexer.End || end.Is(";"))}
	}
}

func (s *state) applyCommand(x *exchange) {
	switch x.command {
	case protocol.CommandInitDB:
		s.database = &database{string(x.argument), true}
	case protocol.CommandSetOption:
		s.multiStatements = x.argument
	case protocol.CommandResetAll:
		s.reset()
	case protocol.CommandPrepare:
		st := &statement{serverID: x.reply.statement, parameters: x.reply.parameters, database: s.database, hints: x.hints}
		if x.room >= 0 {
			st.text = slices.Clip(x.argument)
		}
		if s.statements == nil {
			s.statements = map[uint32]*statement{}
		}
		s.lastStatement++
		s.statements[s.lastStatement], s.textSize = st, s.textSize+len(st.text)
	}
}

func (s *state) applyToStatement(x *exchange) {
	switch st := x.statement; x.command {
	case protocol.CommandClose:
		delete(s.statements, x.statementID)
		st.lacksTypes = false
		s.forget(st)
	case protocol.CommandLongData:
		st.hasPieces = true
	case protocol.CommandFetch:
		st.hasCursor = st.hasCursor && x.reply.status&lastRowSent == 0
	default:
		st.hasCursor, st.hasPieces = x.command == protocol.CommandExecute && x.reply.status&cursorExists != 0, false
	}
}

// obstacle returns what keeps a session outside a transaction from moving, or "".
func (s *state) obstacle() Cause {
	if s.seen&readsConnectionID != 0 {
		return CauseConnectionID // it may be used in a KILL, which would hit another session of the new server
	} else if s.seen&seedsRandom != 0 {
		return CauseRandomSeed
	}
	for _, st := range s.statements {
		if st.hasCursor {
			return CauseCursor
		} else if st.hasPieces || st.text == nil || !st.database.isKnown && st.database != s.database {
			return CauseStatement
		}
	}
	return ""
}
