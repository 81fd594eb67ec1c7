// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql/driver"
	"time"
)

// closeTimeout bounds lockBriefly. The server itself gives up after a second for each of the two locks that it takes.
const closeTimeout = 4 * time.Second

// SetReadOnly closes the server to writes. ErrTimeout means that a statement or a commit does not end (B6); the server has
// not closed then, and goes on as before.
func (s *Server) SetReadOnly(ctx context.Context) error {
	return s.lockBriefly(ctx, "set read-only", `SET GLOBAL super_read_only = 1`)
}

// lockBriefly executes a statement that waits no longer than a second for each of its locks. Given up by its client alone, it would go on
// waiting: it keeps out others meanwhile, who write or change tables, and has its effect when nobody wants that any more.
func (s *Server) lockBriefly(ctx context.Context, doing, statement string) error {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return classify(doing, err)
	}
	defer func() { _ = conn.Close() }() // back to the pool
	err = execAll(ctx, conn, []string{`SET SESSION lock_wait_timeout = 1`, statement})
	if reset := execAll(ctx, conn, []string{`SET SESSION lock_wait_timeout = DEFAULT`}); reset != nil {
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return classify(doing, err)
}

// SetOffline lets nobody in but accounts with CONNECTION_ADMIN: the operator's own, members' receivers included (F8).
func (s *Server) SetOffline(ctx context.Context, on bool) error {
	return s.exec(ctx, "set offline mode", `SET GLOBAL offline_mode = ?`, on)
}

// SetNewSessionsWritable makes sessions that begin from now on able to write, or not: neither offline mode nor read_only binds accounts with CONNECTION_ADMIN. One
// that insists can still make itself able.
func (s *Server) SetNewSessionsWritable(ctx context.Context, may bool) error {
	return s.exec(ctx, "set the mode of new sessions", `SET GLOBAL transaction_read_only = ?`, !may)
}

// BlockClientWrites ends the sessions of clients, and lets those that begin from now on not write.
func (s *Server) BlockClientWrites(ctx context.Context) error {
	if err := s.SetNewSessionsWritable(ctx, false); err != nil {
		return err
	}
	return s.KillClientAndPendingSessions(ctx)
}

// OpenForWrites lets clients in and accepts their writes.
func (s *Server) OpenForWrites(ctx context.Context) error {
	// Writable before reachable: the first client must not meet a read-only primary.
	if err := s.exec(ctx, "set writable", `SET GLOBAL super_read_only = 0, GLOBAL read_only = 0`); err != nil {
		return err
	}
	return s.SetOffline(ctx, false)
}

// HasPreparedXA tells whether there are XA transactions that wait for their second phase.
func (s *Server) HasPreparedXA(ctx context.Context) (has bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	rows, err := s.db.QueryContext(ctx, `XA RECOVER`)
	if err != nil {
		return false, classify("look for prepared transactions", err)
	}
	defer func() { _ = rows.Close() }() // only the first is looked at
	return rows.Next(), classify("look for prepared transactions", rows.Err())
}

// ReloadTLS makes new connections use the certificate files as they are now; running ones are kept.
func (s *Server) ReloadTLS(ctx context.Context) error {
	if err := s.exec(ctx, "reload certificates", `ALTER INSTANCE RELOAD TLS`); err != nil {
		return err
	}
	return s.exec(ctx, "reload certificates of the administrative port", `ALTER INSTANCE RELOAD TLS FOR CHANNEL mysql_admin`)
}
