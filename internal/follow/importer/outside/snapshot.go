// SPDX-License-Identifier: Apache-2.0

package outside

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/follow/importer/check"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// ErrBusy means that a snapshot was not possible at this moment.
var ErrBusy = errors.New("the source is busy")

// Point is the end of the source's binlogs at one moment.
type Point struct {
	feed.Observation
	UUID     string
	filtered bool
}

// Point reads the current point.
func (s *Server) Point(ctx context.Context, db tables.Querier) (p Point, _ error) {
	p.At = time.Now()
	row, err := tables.QueryRow(ctx, db, s.since(version.MySQL{Major: 8, Minor: 2}, "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"))
	if err == nil {
		p.Position, p.filtered = binlog.Position{File: row[0], Offset: number(row[1])}, row[2]+row[3] != ""
		p.Executed, err = gtid.Parse(row[4])
	}
	if err == nil {
		row, err = tables.QueryRow(ctx, db, "SELECT @@server_uuid")
	}
	if err != nil {
		return p, fmt.Errorf("read the source's binlog position: %w", err)
	}
	p.UUID = row[0]
	return p, nil
}

// Lock says how writers are stopped while a snapshot begins.
type Lock int

const (
	// LockRead lets readers continue. It waits for a moment without writers, which a busy table never has.
	LockRead Lock = iota
	// LockWrite makes new statements wait, including readers. It must cover the Joined tables, for which MySQL would
	// otherwise take a LockRead.
	LockWrite
	// LockGlobal needs RELOAD. Unlike the locks of several tables, it cannot make a client's transaction fail.
	LockGlobal
)

// ChooseLock rotates through the locks that Snapshot permits. If there is none, Snapshot reports the cause.
func (s *Server) ChooseLock(ctx context.Context, of []check.Table, attempt int) Lock {
	locks := []Lock{LockGlobal, LockRead, LockWrite}
	if !s.mayLockGlobally(ctx) {
		locks = locks[1:]
	} else if tooManyToName(of) {
		return LockGlobal
	}
	return locks[attempt%len(locks)]
}

func tooManyToName(of []check.Table) bool { return check.LockTime(len(of)) > check.BriefLock }

func (s *Server) needsGlobalLock(ctx context.Context, of []check.Table) bool {
	return tooManyToName(of) && s.mayFlush(ctx)
}

// mayLockGlobally is false while a long query runs. Even after a timeout, the flush of LockGlobal would block that
// query's tables until the query ends.
func (s *Server) mayLockGlobally(ctx context.Context) bool {
	if !s.mayFlush(ctx) {
		return false
	}
	long, err := Column(ctx, s.DB, `SELECT ID FROM information_schema.PROCESSLIST
		WHERE COMMAND IN ('Query', 'Execute', 'Connect') AND INFO IS NOT NULL AND TIME > 1`)
	return err == nil && len(long) == 0
}

func (s *Server) mayFlush(ctx context.Context) bool {
	grants, _ := Column(ctx, s.DB, "SHOW GRANTS") // none after an error
	return check.MayFlush(grants) && !s.refusesFlush.Load()
}

// Snapshot shows some tables exactly as they were at a Point.
type Snapshot struct {
	Point
	// Sessions read the transactional tables.
	Sessions []*sql.Conn
	// Locked reads the other tables, whose writers wait until it is discarded.
	Locked *sql.Conn
	// PreparedXA is true if rows before the Point are not visible yet. It means nothing if check.XA is Hidden.
	PreparedXA bool
}

// Close ends all sessions.
func (s *Snapshot) Close() {
	for _, conn := range s.Sessions {
		tables.Discard(conn)
	}
	tables.Discard(s.Locked)
}

// Release is Close for sessions that have not failed, and that no goroutine uses any more.
func (s *Snapshot) Release(ctx context.Context) {
	tables.Release(ctx, s.Locked)
	for _, conn := range s.Sessions {
		tables.Release(ctx, conn)
	}
}

// BeginSnapshot starts a transaction that sees what is committed now. Its reads may wait for DDL.
func BeginSnapshot(ctx context.Context, conn *sql.Conn) error {
	return tables.Exec(ctx, conn, "SET lock_wait_timeout = 300", "SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ", startSnapshot)
}

const startSnapshot = "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY"

// Snapshot tries once, because clients wait for as long as it waits for a lock.
func (s *Server) Snapshot(ctx context.Context, of []check.Table, lock Lock, sessions int) (*Snapshot, error) {
	if lock != LockGlobal && s.needsGlobalLock(ctx, of) {
		return nil, fmt.Errorf("%w: a long statement prevents the global read lock, and locking %d tables by name would stop "+
			"its clients for too long; end that statement, or import from a replica", ErrBusy, len(of))
	}
	conns, err := s.sessions(ctx, sessions+2)
	if err != nil {
		return nil, err
	}
	defer tables.Discard(conns[0])
	snapshot := &Snapshot{Locked: conns[1], Sessions: conns[2:]}
	if err := s.begin(ctx, conns[0], snapshot, of, lock); err != nil {
		snapshot.Close()
		return nil, explainTimeout(err, of, lock)
	}
	tables.Release(ctx, conns[0])
	return snapshot, nil
}

// explainTimeout makes an attempt that ran out of time repeatable, also if it already had its locks.
func explainTimeout(err error, of []check.Table, lock Lock) error {
	switch {
	case !errors.Is(err, context.DeadlineExceeded):
		return err
	case lock == LockGlobal && tooManyToName(of):
		return fmt.Errorf("%w: a snapshot of %d tables under the global read lock did not begin within %s; if this persists, "+
			"revoke RELOAD from the import's account to lock them by name, which can stop the source's clients for %s",
			ErrBusy, len(of), lockTime(of, lock), lockTime(of, LockRead).Round(time.Second))
	case errors.Is(err, ErrBusy):
		return err
	}
	return fmt.Errorf("%w: a snapshot did not begin within %s; reduce the source's load (%w)", ErrBusy, lockTime(of, lock), err)
}

// sessions connects before anything is locked.
func (s *Server) sessions(ctx context.Context, n int) (conns []*sql.Conn, err error) {
	servers := map[string]bool{}
	for len(conns) < n && err == nil {
		var conn *sql.Conn
		if conn, err = s.DB.Conn(ctx); err == nil {
			var uuid string
			err = conn.QueryRowContext(ctx, "SELECT @@server_uuid").Scan(&uuid)
			conns, servers[uuid] = append(conns, conn), true
		}
	}
	if err == nil && len(servers) > 1 {
		err = errors.New("the source's address reaches several servers; use that of one")
	}
	if err != nil {
		for _, conn := range conns {
			tables.Discard(conn)
		}
		return nil, fmt.Errorf("connect to the source: %w", err)
	}
	return conns, nil
}

func (s *Server) begin(ctx context.Context, brief *sql.Conn, snapshot *Snapshot, of []check.Table, lock Lock) (err error) {
	for _, conn := range snapshot.Sessions {
		err = errors.Join(err, BeginSnapshot(ctx, conn)) // only its last statement is repeated under the lock
	}
	if err != nil {
		return err
	}
	// The session's timeout applies to each table.
	ctx, cancel := context.WithTimeout(ctx, lockTime(of, lock))
	defer cancel()
	lasting, momentary := lockStatements(of, lock)
	// In the other order, the flush of LockGlobal would wait for the lasting lock.
	if err = snapshot.acquire(ctx, brief, momentary); err == nil {
		if err = snapshot.acquire(ctx, snapshot.Locked, lasting); err != nil {
			err = fmt.Errorf("%w; if this persists, import from a replica that has all tables in InnoDB", err)
		}
	} else if lock == LockGlobal && tables.IsError(err, errorDenied) {
		s.refusesFlush.Store(true)
	}
	if err != nil {
		return err
	}
	return s.pin(ctx, brief, snapshot)
}

// pin runs under the locks. They do not stop the commit of a detached XA transaction, so a question after the start
// would miss one that has committed between the start and the Point. A table lock does not stop XA PREPARE for other
// tables either.
func (s *Server) pin(ctx context.Context, brief *sql.Conn, snapshot *Snapshot) error {
	err := snapshot.findXA(ctx, brief)
	for _, conn := range snapshot.Sessions {
		if err == nil {
			err = tables.Exec(ctx, conn, startSnapshot)
		}
	}
	if err == nil {
		snapshot.Point, err = s.Point(ctx, brief)
	}
	if err == nil {
		err = snapshot.findXA(ctx, brief)
	}
	return err
}

func lockTime(of []check.Table, lock Lock) time.Duration {
	if lock != LockGlobal {
		return check.LockTime(len(of))
	}
	named := check.LockTime(len(slices.DeleteFunc(slices.Clone(of), check.Table.Transactional)))
	if tooManyToName(of) { // the flush closes every open table, and no other lock is tried
		return max(named, check.BriefLock)
	}
	return named
}

func lockStatements(of []check.Table, lock Lock) (lasting, momentary string) {
	mode := " READ"
	if lock == LockWrite {
		mode = " WRITE"
	}
	var others, transactional []string
	for _, t := range of {
		if t.Transactional() {
			transactional = append(transactional, t.String()+mode)
		} else {
			others = append(others, t.String()+mode)
		}
	}
	statement := func(list []string) string {
		if len(list) == 0 {
			return "DO 0"
		}
		return "LOCK TABLES " + strings.Join(list, ", ")
	}
	if lock == LockGlobal {
		return statement(others), "FLUSH TABLES WITH READ LOCK"
	}
	return statement(others), statement(transactional)
}

// These are a provider's answer to LockGlobal, and a replica's to LockWrite.
const errorDenied, errorReadOnly = 1045, 1290

// acquire kills a statement that outlasts the context. The server would not notice the closed connection, and would
// keep the first tables locked while it waits for each further one.
func (s *Snapshot) acquire(ctx context.Context, conn *sql.Conn, statement string) error {
	id, err := tables.QueryRow(ctx, conn, "SELECT CONNECTION_ID()")
	if err == nil {
		if _, err = conn.ExecContext(ctx, statement); err != nil && ctx.Err() != nil {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), connectTimeout)
			defer cancel()
			_, _ = s.Sessions[0].ExecContext(ctx, "KILL ?", number(id[0])) // it may have ended
		}
	}
	if tables.IsLockConflict(err) || tables.IsError(err, errorDenied, errorReadOnly) || errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("%w: a long transaction or statement prevents a brief lock; end it (%w)", ErrBusy, err)
	}
	return err
}
