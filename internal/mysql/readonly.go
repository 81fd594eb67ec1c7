// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql/driver"
	"time"
)

// closeTimeout is the timeout of lockBriefly. The server itself times out after a second for each of its two locks.
const closeTimeout = 4 * time.Second

// SetReadOnly sets super_read_only. ErrTimeout means that a statement or commit did not finish (HA rule B6); the
// server is then unchanged.
func (s *Server) SetReadOnly(ctx context.Context) error {
	return s.lockBriefly(ctx, "set read-only", `SET GLOBAL super_read_only = 1`)
}

// DrainWrites is SetReadOnly for a primary whose clients are writing.
func (s *Server) DrainWrites(ctx context.Context) error {
	return InterruptingLockWaits(ctx, s.db, func() error { return s.SetReadOnly(ctx) })
}

// lockBriefly runs a statement that waits at most a second for each lock. If only the client timed out, the statement
// would keep waiting, block writes and DDL, and take effect when it is no longer wanted.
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

// SetOffline sets offline_mode, which admits only accounts with CONNECTION_ADMIN. The operator's accounts have it,
// including those of the members' receivers (HA rule F8).
func (s *Server) SetOffline(ctx context.Context, on bool) error {
	return s.exec(ctx, "set offline mode", `SET GLOBAL offline_mode = ?`, on)
}

// SetNewSessionsWritable sets whether new sessions may write. It is needed because neither offline_mode nor read_only
// restricts accounts with CONNECTION_ADMIN. A session can still override it.
func (s *Server) SetNewSessionsWritable(ctx context.Context, may bool) error {
	return s.exec(ctx, "set the mode of new sessions", `SET GLOBAL transaction_read_only = ?`, !may)
}

// BlockClientWrites kills the client sessions and makes new sessions read-only.
func (s *Server) BlockClientWrites(ctx context.Context) error {
	if err := s.SetNewSessionsWritable(ctx, false); err != nil {
		return err
	}
	return s.KillClientAndPendingSessions(ctx)
}

// OpenForWrites makes the server writable and admits clients.
func (s *Server) OpenForWrites(ctx context.Context) error {
	// Writable first, so that no client finds a read-only primary.
	if err := s.exec(ctx, "set writable", `SET GLOBAL super_read_only = 0, GLOBAL read_only = 0`); err != nil {
		return err
	}
	return s.SetOffline(ctx, false)
}

// HasPreparedXA reports whether any XA transaction is in the prepared state.
func (s *Server) HasPreparedXA(ctx context.Context) (has bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	rows, err := s.db.QueryContext(ctx, `XA RECOVER`)
	if err != nil {
		return false, classify("list prepared XA transactions", err)
	}
	defer func() { _ = rows.Close() }() // only the first row is read
	return rows.Next(), classify("list prepared XA transactions", rows.Err())
}

// ReloadTLS reloads the certificate files for new connections. Existing connections are unaffected.
func (s *Server) ReloadTLS(ctx context.Context) error {
	if err := s.exec(ctx, "reload certificates", `ALTER INSTANCE RELOAD TLS`); err != nil {
		return err
	}
	return s.exec(ctx, "reload certificates of the administrative port", `ALTER INSTANCE RELOAD TLS FOR CHANNEL mysql_admin`)
}
