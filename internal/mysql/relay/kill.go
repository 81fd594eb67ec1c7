// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/keelson-dev/mysql-operator/internal/mysql/lexer"
	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// This file lets a driver cancel a query with the ID from its greeting. A server's ID would name another session after
// a move, so the greeting has one of the relay.

// firstID is above the IDs of a server, which counts its connections. All IDs fit a signed integer of 32 bits.
const firstID = 1 << 30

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
func (s *session) resolve(ctx context.Context, id uint32) uint32 {
	if id < firstID {
		return id
	} else if own := s.relay.serverIDOn(s.server.instance, id); own != 0 {
		return own
	}
	ctx, cancel := context.WithTimeout(ctx, moveTimeout)
	defer cancel()
	found, _ := s.server.instance.Find(ctx, id) // the client gets the server's error
	return cmp.Or(found, id)
}

func (s *session) adaptKill(ctx context.Context, command []byte) []byte {
	f := protocol.NewFields(command[1:])
	if id := s.resolve(ctx, f.Uint32()); f.Err() == nil {
		binary.LittleEndian.PutUint32(command[1:], id)
	}
	return command
}

func (s *session) adaptKillStatement(ctx context.Context, command []byte, text string) []byte {
	verb, id := parseKill(text)
	if id < firstID {
		return command
	}
	return append([]byte{protocol.CommandQuery}, s.server.queryArgument(fmt.Sprintf("%s %d", verb, s.resolve(ctx, id)))...)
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
