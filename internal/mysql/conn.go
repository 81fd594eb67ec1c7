// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"strings"
	"sync/atomic"
	"time"
)

const (
	// CallTimeout bounds what mysqld answers from memory.
	CallTimeout = 3 * time.Second
	// loginTimeout bounds a login over the socket.
	loginTimeout = 2 * time.Second
	// Connections are one for the status, one for orders, three for Nudge, one for CommitEmpty and one for SetOwner, and two that calls
	// which ran into their deadline have spoilt.
	Connections = 9
)

// Config tells how to log in.
type Config struct {
	Socket   string
	User     string
	Password string
	// Prefix begins the names of the operator's own accounts: Status tells of those of them that may replicate.
	Prefix string
}

// Server is one mysqld.
type Server struct {
	db        *sql.DB
	connector driver.Connector
	password  *atomic.Pointer[string]
	user      string // whom we log in as
	prefix    string
	// locals is the session that ran the last statements which are not binlogged.
	locals atomic.Uint64
	// asked is when dumps were asked to end, by session. As keptOut it belongs to whoever lets members in and leaves them out.
	asked map[uint64]time.Time
	// keptOut belongs to ExcludeSemiSyncNonMembers, by user.
	keptOut map[string]keptOut
}

// Open returns a Server; it does not connect yet.
func Open(c Config) (*Server, error) {
	password := &atomic.Pointer[string]{}
	password.Store(&c.Password)
	connector, err := newConnector(c.Socket, c.User, func() (string, error) { return *password.Load(), nil })
	if err != nil {
		return nil, err
	}
	db := sql.OpenDB(connector)
	db.SetMaxOpenConns(Connections)
	db.SetMaxIdleConns(Connections)
	return &Server{db: db, connector: connector, password: password, user: c.User, prefix: c.Prefix, keptOut: map[string]keptOut{}, asked: map[uint64]time.Time{}}, nil
}

// session returns what our sessions begin with, whatever the cluster's settings make the default. With autocommit off, no statement
// could be kept out of the binlog, and what was read once would never change.
func session() map[string]string {
	return map[string]string{
		"autocommit": "1", "completion_type": "NO_CHAIN", "max_execution_time": "0", "sql_mode": "''", "transaction_read_only": "0",
	}
}

// UsePassword makes new connections log in with that password; those that are open stay.
func (s *Server) UsePassword(password string) { s.password.Store(&password) }

// Close closes the connections.
func (s *Server) Close() error { return s.db.Close() }

// Ping tells whether mysqld lets us in and answers.
func (s *Server) Ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	return classify("ping mysqld", s.db.PingContext(ctx))
}

// WarmPool opens the connections that are missing, so that they are there when nobody can log in any more.
func (s *Server) WarmPool(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	var conns []*sql.Conn
	var errs []error
	for range Connections - s.db.Stats().InUse {
		c, err := s.db.Conn(ctx)
		if err != nil {
			errs = append(errs, err)
			break
		}
		conns = append(conns, c)
	}
	for _, c := range conns {
		errs = append(errs, c.Close())
	}
	return classify("open standing connections", errors.Join(errs...))
}

func (s *Server) exec(ctx context.Context, verb, statement string, args ...any) error {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	_, err := s.db.ExecContext(ctx, statement, args...)
	return classify(verb, err)
}

// local runs f on a connection whose statements are not binlogged, and with super_read_only off if it was on: account
// statements are refused under it (A6). read_only stays as it is, so nobody but accounts with CONNECTION_ADMIN could
// write meanwhile; see SetNewSessionsWritable. The connection is given up if its state cannot be restored.
func (s *Server) local(ctx context.Context, verb string, f func(context.Context, *sql.Conn) error) error {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	conn, err := s.db.Conn(ctx)
	if err != nil {
		return classify(verb, err)
	}
	err = s.locally(ctx, conn, f)
	if err != nil {
		// The session's sql_log_bin is unknown now.
		_ = conn.Raw(func(any) error { return driver.ErrBadConn })
	}
	return classify(verb, errors.Join(err, ignoreDone(conn.Close())))
}

// localIn is local in the session of a BackupLock, if there is one.
func (s *Server) localIn(ctx context.Context, in *BackupLock, verb string, f func(context.Context, *sql.Conn) error) error {
	if in == nil {
		return s.local(ctx, verb, f)
	}
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	err := s.locally(ctx, in.conn, f)
	in.broken = in.broken || err != nil
	return classify(verb, err)
}

func (s *Server) locally(ctx context.Context, conn *sql.Conn, f func(context.Context, *sql.Conn) error) (err error) {
	var closed bool
	var session uint64
	if err := conn.QueryRowContext(ctx, `SELECT @@GLOBAL.super_read_only, CONNECTION_ID()`).Scan(&closed, &session); err != nil {
		return err
	}
	s.locals.Store(session)
	// What is given up here would be executed later all the same, and let in somebody who was locked out since: the server is to give it up.
	if _, err := conn.ExecContext(ctx, `SET SESSION sql_log_bin = 0, SESSION lock_wait_timeout = 1`); err != nil {
		return err
	}
	if closed {
		if _, err := conn.ExecContext(ctx, `SET GLOBAL super_read_only = 0, GLOBAL read_only = 1`); err != nil {
			return err
		}
		defer func() { err = errors.Join(err, s.closeAgain(ctx)) }()
	}
	if err := f(ctx, conn); err != nil {
		return err
	}
	_, err = conn.ExecContext(ctx, `SET SESSION sql_log_bin = 1, SESSION lock_wait_timeout = DEFAULT`)
	return err
}

// closeAgain restores super_read_only on another connection and with time of its own: the first may be spoilt.
func (s *Server) closeAgain(ctx context.Context) error {
	return s.SetReadOnly(context.WithoutCancel(ctx))
}

func ignoreDone(err error) error {
	if errors.Is(err, sql.ErrConnDone) || errors.Is(err, driver.ErrBadConn) {
		return nil
	}
	return err
}

// quote returns a string literal for statements that take no parameters.
func quote(text string) string {
	return "'" + strings.NewReplacer(`\`, `\\`, `'`, `''`, "\x00", `\0`, "\n", `\n`, "\r", `\r`).Replace(text) + "'"
}

// quoteName returns an identifier.
func quoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
