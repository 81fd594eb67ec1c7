// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// This file lets a driver cancel a query with the ID from its greeting. A server's ID would name another session after
// a move, so the greeting has one of the relay.

const (
	// firstID is above the IDs of a server, which counts its connections. All IDs fit a signed integer of 32 bits.
	firstID = 1 << 30
	// idAttribute is the connection attribute by which another relay finds the session.
	idAttribute = "_router_connection_id"
)

func newID() uint32 { return firstID + rand.Uint32N(firstID) } //nolint:gosec // the server checks who may kill

func (r *Relay) noteServerID(s *session, id uint32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.serverID = id
}

// serverIDOn returns 0 unless the relay has that session on the instance.
func (r *Relay) serverIDOn(i Instance, id uint32) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if s := r.sessions[id]; s != nil && s.instance == i {
		return s.serverID
	}
	return 0
}

// resolve returns the server's ID for one of a relay. If there is none, the ID stays, and the server does not know it.
func (s *session) resolve(id uint32) (uint32, error) {
	if id < firstID {
		return id, nil
	} else if own := s.relay.serverIDOn(s.server.instance, id); own != 0 {
		return own, nil
	}
	s.pause()
	defer s.resume()
	limit(s.server.Stream, moveTimeout)
	s.state.stale |= readsFoundRows
	a, err := s.server.query(fmt.Sprintf(`SELECT CAST(PROCESSLIST_ID AS BINARY) FROM performance_schema.session_account_connect_attrs
		WHERE ATTR_NAME = _utf8mb4 '%s' AND ATTR_VALUE = _utf8mb4 '%d' LIMIT 2`, idAttribute, id))
	if err != nil && !isLasting(err) {
		return 0, err
	} else if a.rows == 1 {
		if found, err := strconv.ParseUint(string(a.row[0]), 10, 32); err == nil {
			return uint32(found), nil
		}
	}
	return id, nil
}

func (s *session) adaptKill(command []byte) ([]byte, error) {
	f := protocol.NewFields(command[1:])
	id, err := s.resolve(f.Uint32())
	if f.Err() == nil {
		binary.LittleEndian.PutUint32(command[1:], id)
	}
	return command, err
}

func (s *session) adaptKillStatement(command []byte, text string) ([]byte, error) {
	verb, id := parseKill(text)
	if id < firstID {
		return command, nil
	}
	id, err := s.resolve(id)
	return append([]byte{protocol.CommandQuery}, s.server.queryArgument(fmt.Sprintf("%s %d", verb, id))...), err
}

// parseKill returns the ID 0 unless the text is one KILL statement with a number.
func parseKill(text string) (verb string, id uint32) {
	l := lexer.New(text, lexer.Mode{})
	if !l.NextSQL().Is("KILL") {
		return "", 0
	}
	verb, token := "KILL", l.NextSQL()
	if token.Is("QUERY", "CONNECTION") {
		verb, token = verb+" "+token.Text, l.NextSQL()
	}
	end := l.NextSQL()
	if end.Is(";") {
		end = l.NextSQL()
	}
	if number, err := strconv.ParseUint(token.Unquoted(), 10, 32); err == nil && end.Kind == lexer.End {
		return verb, uint32(number)
	}
	return "", 0
}
