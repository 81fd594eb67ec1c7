// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"time"
)

// LoginsBlocked tells whether mysqld, whose commits wait, lets nobody in: a new connection gets no answer, while those that are open work.
// It is so while a statement about accounts waits for its acknowledgement (B1).
func (s *Server) LoginsBlocked(ctx context.Context) bool {
	if s.keepsChangingAccounts(ctx) {
		return true
	}
	ctx, cancel := context.WithTimeout(ctx, loginTimeout)
	defer cancel()
	conn, err := s.connector.Connect(ctx)
	if err != nil {
		return ctx.Err() != nil
	}
	_ = conn.Close() // it was only to see
	return false
}

// changesFor is between two looks at a statement about accounts: one that is done in a moment is there at one of them.
const changesFor = 100 * time.Millisecond

func (s *Server) keepsChangingAccounts(ctx context.Context) bool {
	session, err := s.AccountStatementSession(ctx)
	if err != nil || session == 0 {
		return false
	}
	select {
	case <-ctx.Done():
		return false
	case <-time.After(changesFor): //nolint:forbidigo // a real server lives in real time
	}
	again, err := s.AccountStatementSession(ctx)
	return err == nil && again == session
}

// AccountStatementSession returns the session that executes a statement about accounts now, and keeps everybody from logging in meanwhile; 0 when
// there is none. One that waits for its acknowledgement need not say so: it may wait for another commit that does. Our own statements, which
// are not binlogged, never wait for one; but a person may use our account.
func (s *Server) AccountStatementSession(ctx context.Context) (session uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	err = s.db.QueryRowContext(ctx, `SELECT COALESCE(MAX(t.PROCESSLIST_ID), 0) FROM performance_schema.metadata_locks l
		JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
		WHERE l.OBJECT_TYPE = 'ACL CACHE' AND l.LOCK_TYPE = 'EXCLUSIVE' AND l.LOCK_STATUS = 'GRANTED'
			AND t.PROCESSLIST_ID <> ?`, s.locals.Load()).Scan(&session)
	return session, classify("look for statements about accounts", err)
}

// LockHolder is a session that keeps statements about accounts waiting.
type LockHolder struct {
	Session
	// Accounts tells that it has locked or written a grant table, which is no backup.
	Accounts bool
	// Waits is for how long commits have waited for an acknowledgement, its own among them; 0: its own does not. Then it was not ended: it would go on waiting, or be told that
	// it had failed.
	Waits time.Duration
}

// KillLockHolders ends the sessions of others that hold LOCK INSTANCE FOR BACKUP or FLUSH TABLES WITH READ LOCK, or that have locked or written a
// grant table as any other: every statement about accounts waits behind them, and Status too, where such a table is locked. So it does behind one that waits for such
// a lock itself: a backup had begun while a commit waited for a replica, which could not be left out then. And so it does behind an applier that waits for
// whoever has only read such a table, and left the transaction open. It returns whose they are.
func (s *Server) KillLockHolders(ctx context.Context) (found []LockHolder, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	// A statement about accounts has the same locks for a moment, or waits for the next of them, and ALTER INSTANCE has that of a backup. What replicas apply is not theirs to end.
	rows, err := s.db.QueryContext(ctx, `SELECT DISTINCT t.PROCESSLIST_ID, COALESCE(t.PROCESSLIST_USER, ''), COALESCE(t.PROCESSLIST_HOST, ''),
			l.OBJECT_TYPE = 'TABLE', IF(t.PROCESSLIST_STATE REGEXP '^Waiting for (semi-sync ACK|handler commit)', 1 + (`+longestWait+`), 0)
		FROM performance_schema.metadata_locks l JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
		WHERE l.LOCK_STATUS IN ('GRANTED', 'PENDING') AND t.PROCESSLIST_ID IS NOT NULL AND t.NAME NOT REGEXP '/(replica|slave)_' AND (
			l.OBJECT_TYPE IN ('BACKUP LOCK', 'GLOBAL') AND l.LOCK_TYPE = 'SHARED' AND COALESCE(t.PROCESSLIST_INFO, '') NOT LIKE 'ALTER INSTANCE%'
			OR l.OBJECT_TYPE = 'TABLE' AND l.OBJECT_SCHEMA = 'mysql' AND (l.LOCK_TYPE IN ('EXCLUSIVE', 'SHARED_NO_READ_WRITE')
					OR l.LOCK_TYPE NOT IN ('SHARED', 'SHARED_HIGH_PRIO', 'SHARED_READ') AND l.LOCK_STATUS = 'GRANTED')
				AND l.OBJECT_NAME IN ('user', 'db', 'tables_priv', 'columns_priv', 'procs_priv', 'proxies_priv', 'global_grants', 'role_edges',
					'default_roles', 'password_history')
				AND NOT EXISTS (SELECT 1 FROM performance_schema.metadata_locks a
					WHERE a.OWNER_THREAD_ID = l.OWNER_THREAD_ID AND (a.OBJECT_TYPE = 'ACL CACHE' AND a.LOCK_TYPE = 'EXCLUSIVE'
						OR a.OBJECT_SCHEMA = 'mysql' AND a.LOCK_STATUS = 'PENDING' AND a.LOCK_TYPE IN ('SHARED_READ_ONLY', 'SHARED_WRITE')))
			OR l.OBJECT_TYPE = 'TABLE' AND l.OBJECT_SCHEMA = 'mysql' AND l.LOCK_STATUS = 'GRANTED' AND EXISTS (SELECT 1
				FROM performance_schema.metadata_locks a JOIN performance_schema.threads r ON r.THREAD_ID = a.OWNER_THREAD_ID
				WHERE a.OBJECT_TYPE = 'TABLE' AND a.OBJECT_SCHEMA = 'mysql' AND a.OBJECT_NAME = l.OBJECT_NAME AND a.LOCK_STATUS = 'PENDING'
					AND r.NAME REGEXP '/(replica|slave)_'))`)
	err = each(rows, err, func() error {
		var one LockHolder
		var picoseconds int64
		err := rows.Scan(&one.ID, &one.User, &one.Host, &one.Accounts, &picoseconds)
		one.Waits = time.Duration((picoseconds + 999) / 1000)
		if one.ID != s.locals.Load() && (one.User == s.user || !s.isOwn(one.User)) { // a person may use our account; a clone must go on
			found = append(found, one)
		}
		return err
	})
	for _, one := range found {
		if err == nil && one.Waits == 0 {
			err = s.kill(ctx, one.ID)
		}
	}
	return found, classify("end sessions that lock the instance", err)
}

// BackupLock is a session during which nobody else changes accounts or the definition of a table: those who want to wait until its end.
// Logins and writes go on.
type BackupLock struct {
	conn *sql.Conn
	// broken tells that the state of the session is unknown.
	broken bool
}

// LockForBackup begins a BackupLock. It fails where a long change of a table is under way.
func (s *Server) LockForBackup(ctx context.Context) (*BackupLock, error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return nil, classify("lock the instance for backup", err)
	}
	l := &BackupLock{conn: conn}
	if err := l.exec(ctx, `SET SESSION lock_wait_timeout = 1`, `LOCK INSTANCE FOR BACKUP`); err != nil {
		l.broken = true
		l.Release(ctx)
		return nil, classify("lock the instance for backup", err)
	}
	return l, nil
}

func (l *BackupLock) exec(ctx context.Context, statements ...string) error {
	err := execAll(ctx, l.conn, statements)
	l.broken = l.broken || err != nil
	return err
}

// Broken tells that a statement failed in it, so that nothing more can be said in it.
func (l *BackupLock) Broken() bool { return l.broken }

// Release lets the others go on; a nil BackupLock never began.
func (l *BackupLock) Release(ctx context.Context) {
	if l == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	if l.broken || l.exec(ctx, `UNLOCK INSTANCE`, `SET SESSION lock_wait_timeout = DEFAULT`) != nil {
		l.Drop()
		return
	}
	_ = l.conn.Close() // back to the pool
}

// Drop closes its session, which ends the lock too, and asks nothing of a server that ends or has ended.
func (l *BackupLock) Drop() {
	if l == nil {
		return
	}
	_ = l.conn.Raw(func(any) error { return driver.ErrBadConn }) // the pool closes it for that, also when it is closed itself
	_ = l.conn.Close()                                           // it is done already
}
