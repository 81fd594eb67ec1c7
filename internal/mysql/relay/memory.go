// SPDX-License-Identifier: Apache-2.0

package relay

import "sync"

// SessionSize is the memory that a session with TLS takes, without the state that is kept for a move.
const SessionSize = 100 << 10

// Memory limits the sessions of some relays, and their state. That may take the place of sessions, and an eighth more.
type Memory struct {
	most int

	mu              sync.Mutex
	sessions, state int
}

// NewMemory returns the memory for a number of sessions.
func NewMemory(sessions int) *Memory { return &Memory{most: sessions} }

// share is the part of one session. It needs the mutex of the Memory.
type share struct {
	isAdmitted         bool
	statements, parked int
}

// room needs the mutex.
func (m *Memory) room() int { return (m.most+m.most/8-m.sessions)*SessionSize - m.state }

func (m *Memory) admit(s *share) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if s.isAdmitted = m.sessions < m.most && m.room() >= SessionSize; s.isAdmitted {
		m.sessions++
	}
	return s.isAdmitted
}

// resize sets a field of a share, and reports whether there was room.
func (m *Memory) resize(s *share, field *int, size int) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !s.isAdmitted || size-*field > max(m.room(), 0) {
		return false
	}
	m.state, *field = m.state+size-*field, size
	return true
}

func (m *Memory) release(s *share) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.sessions, m.state, *s = m.sessions-1, m.state-s.statements-s.parked, share{}
}

// reserveStatements forgets the prepared statements if they do not fit.
func (s *session) reserveStatements() {
	if m := s.relay.config.Memory; s.state.textSize != s.reservedText && !m.resize(&s.share, &s.share.statements, s.state.textSize) {
		s.state.forgetAll()
		m.resize(&s.share, &s.share.statements, s.state.textSize)
	}
	s.reservedText = s.state.textSize
}

// reserveText returns the size of a statement that is about to be prepared, or -1 if it must not be kept.
func (s *session) reserveText(size int) int {
	total := s.state.textSize + size
	if total > maxStatementText || !s.relay.config.Memory.resize(&s.share, &s.share.statements, total) {
		return -1
	}
	s.reservedText = total
	return size
}

func (s *session) reserveParked(size int) bool {
	return s.relay.config.Memory.resize(&s.share, &s.share.parked, size)
}
