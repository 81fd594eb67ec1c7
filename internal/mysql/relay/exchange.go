// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

const (
	// maxStatementText bounds the texts and types of a session's prepared statements. One that exceeds it cannot move.
	maxStatementText = 4 << 20
	// maxTypes is enough for the types of all parameters that MySQL allows.
	maxTypes = 256 << 10
)

// exchange is a command and its reply.
type exchange struct {
	command byte
	// isPending is true until the state has taken it in.
	isPending bool
	reply     reply
	words     words
	hints     hints
	// argument follows the first byte. It is kept only if the state needs it, and room is how much more of it fits.
	argument []byte
	room     int
	// statement is nil unless the command names one that exists.
	statement   *statement
	statementID uint32
}

// see takes the next piece of the command.
func (x *exchange) see(piece []byte) {
	if x.command == protocol.CommandQuery || x.command == protocol.CommandPrepare {
		x.words.scan(piece)
	}
	if x.command == protocol.CommandPrepare {
		if x.room -= len(piece); x.room >= 0 {
			x.argument = append(x.argument, piece...)
		}
	}
}

// adapt notes the beginning of a command of some size, and returns it as the server must get it.
func (s *session) adapt(ctx context.Context, x *exchange, prefix []byte, size int) ([]byte, error) {
	switch x.command {
	case protocol.CommandQuery:
		return s.adaptQuery(ctx, x, prefix, size), nil
	case protocol.CommandKill:
		return s.adaptKill(ctx, prefix), nil
	case protocol.CommandPrepare:
		x.room = s.reserveText(size)
		x.see(prefix[1:])
	case protocol.CommandInitDB, protocol.CommandSetOption:
		x.argument = bytes.Clone(prefix[1:])
	case protocol.CommandExecute, protocol.CommandLongData, protocol.CommandClose, protocol.CommandReset, protocol.CommandFetch:
		return s.adaptStatement(x, prefix, size)
	}
	return prefix, nil
}

func (s *session) adaptQuery(ctx context.Context, x *exchange, prefix []byte, size int) []byte {
	text, isPlain := bytes.CutPrefix(prefix[1:], []byte(s.server.queryPrefix()))
	x.words.hasAttributes = !isPlain
	x.see(prefix[1:])
	if !isPlain || len(prefix) < size {
		return prefix
	} else if rewrite := s.relay.config.Rewrite; rewrite != nil {
		if other := rewrite(ctx, s.server.instance, s.account.hello.User, text); other != "" {
			return append([]byte{protocol.CommandQuery}, s.server.queryArgument(other)...)
		}
	}
	if x.words.end()&(saysUse|saysKill) == 0 {
		return prefix
	}
	x.argument = bytes.Clone(text)
	return s.adaptKillStatement(ctx, prefix, string(text))
}

func (s *session) adaptStatement(x *exchange, prefix []byte, size int) ([]byte, error) {
	f := protocol.NewFields(prefix[1:])
	if x.statementID = f.Uint32(); f.Err() != nil {
		return prefix, nil //nolint:nilerr // the server refuses it
	}
	binary.LittleEndian.PutUint32(prefix[1:], s.state.serverID(x.statementID))
	switch x.statement = s.state.statements[x.statementID]; {
	case x.statement == nil || x.command == protocol.CommandClose:
	case x.statement.serverID == 0:
		return nil, CauseStatement
	case x.command == protocol.CommandExecute:
		x.hints = x.statement.hints
		return s.adaptTypes(x.statement, prefix, size)
	}
	return prefix, nil
}

// adaptTypes remembers the types of the parameters, which a client sends only when they change, and gives them to a
// server that has not had them.
func (s *session) adaptTypes(st *statement, prefix []byte, size int) ([]byte, error) {
	at, types, err := findTypes(prefix, st.parameters, s.server.capabilities)
	if err != nil && len(prefix) < size {
		prefix = bytes.Clone(prefix)
		more, failure := s.client.Take(maxTypes)
		if failure != nil {
			return nil, failure
		}
		prefix = append(prefix, more...)
		at, types, err = findTypes(prefix, st.parameters, s.server.capabilities)
	}
	switch {
	case err != nil || at == 0:
		return prefix, nil //nolint:nilerr // the server refuses a malformed command
	case types != nil:
		s.state.keepTypes(st, types)
	case st.lacksTypes:
		st.lacksTypes = false
		return slices.Concat(prefix[:at], []byte{1}, st.types, prefix[at+1:]), nil
	}
	return prefix, nil
}

// findTypes returns the index of the flag that says whether COM_STMT_EXECUTE has types, or 0 without parameters.
func findTypes(command []byte, parameters int, c protocol.Capabilities) (at int, types []byte, _ error) {
	const hasCount = 8
	f, isNamed := protocol.NewFields(command), c.Has(protocol.QueryAttributes)
	_, _, flags, _ := f.Byte(), f.Uint32(), f.Byte(), f.Uint32()
	if isNamed && (parameters > 0 || flags&hasCount != 0) {
		parameters = f.Length()
	}
	if parameters == 0 {
		return 0, nil, f.Err()
	}
	f.Bytes((parameters + 7) / 8) // which are NULL
	if at = len(command) - len(f.Rest()); f.Byte() == 0 {
		return at, nil, f.Err()
	}
	for i := 0; i < parameters && f.Err() == nil; i++ {
		if f.Uint16(); isNamed {
			f.Text()
		}
	}
	return at, command[at+1 : len(command)-len(f.Rest())], f.Err()
}
