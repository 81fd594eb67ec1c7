// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"slices"
)

// MaxConnections returns how many may be connected at a time.
func (s *Server) MaxConnections(ctx context.Context) (most int, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	err = s.db.QueryRowContext(ctx, `SELECT @@GLOBAL.max_connections`).Scan(&most)
	return most, classify("read how many may connect", err)
}

// SetMaxConnections changes how many may be connected at a time; who is connected stays. With 1 nobody gets in, accounts with CONNECTION_ADMIN neither: those may be
// one more, and our own sessions are. The administrative port is exempt, and nobody reaches it from elsewhere. It needs no lock, as whatever is said about accounts does.
func (s *Server) SetMaxConnections(ctx context.Context, most int) error {
	return s.exec(ctx, "set how many may connect", `SET GLOBAL max_connections = ?`, most)
}

// EvictWhileBlocked ends the sessions of accounts, and all logins under way, while nobody else gets in. It returns whether none of them was left: call it until none is.
func (s *Server) EvictWhileBlocked(ctx context.Context, accounts []string) (gone bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	// One that was accepted a moment ago counts already, and is not on the list yet.
	var connected int
	err = s.db.QueryRowContext(ctx, `SELECT VARIABLE_VALUE FROM performance_schema.global_status
		WHERE VARIABLE_NAME = 'Threads_connected'`).Scan(&connected)
	if err != nil {
		return false, classify("count sessions", err)
	}
	sessions, err := s.sessions(ctx)
	if err != nil {
		return false, classify("list sessions", err)
	}
	gone = connected == len(sessions)
	for _, session := range sessions {
		if session.User != pendingLogin && !slices.Contains(accounts, session.User) {
			continue
		}
		gone = false
		if err := s.end(ctx, session); err != nil {
			return false, classify("expel sessions", err)
		}
	}
	return gone, nil
}
