// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Login is a member's replication account as the primary must have it.
type Login struct {
	Name string
	// Incarnation of the member. An account that was set for it says so, and is complete (Account).
	Incarnation string
	Subject     string // of the only certificate it may show
	Password    string // empty: as stored, with all else
}

// AdmitMembers makes, sets and unlocks the accounts of members, locks and unlocks others, all locally. Sessions of
// locked accounts are not ended by it: call Evict. It is part of in, unless that is nil.
func (s *Server) AdmitMembers(ctx context.Context, in *BackupLock, logins []Login, lock, unlock []string) error {
	return s.localIn(ctx, in, "admit members", func(ctx context.Context, conn *sql.Conn) error {
		ready, err := mayReplicate(ctx, conn)
		if err != nil {
			return err
		}
		statements := locks(lock, unlock)
		for _, l := range logins {
			if !slices.Contains(ready, l.Name) {
				statements = append(statements, memberAccounts([]string{l.Name})...)
			}
			statements = append(statements, admit(l))
		}
		return execAll(ctx, conn, statements)
	})
}

// mayReplicate returns the accounts that have the right to replicate from anywhere.
func mayReplicate(ctx context.Context, conn *sql.Conn) (names []string, err error) {
	//nolint:sqlclosecheck // each closes them
	rows, err := conn.QueryContext(ctx, `SELECT User FROM mysql.user WHERE Host = '%' AND Repl_slave_priv = 'Y'`)
	err = each(rows, err, func() error {
		var name string
		err := rows.Scan(&name)
		names = append(names, name)
		return err
	})
	return names, err
}

// locks returns one statement for all that are locked and one for all that are unlocked: each is a write, and commits may wait for it.
func locks(lock, unlock []string) []string {
	var statements []string
	if len(lock) > 0 {
		statements = append(statements, `ALTER USER IF EXISTS `+remote(lock)+` ACCOUNT LOCK`)
	}
	if len(unlock) > 0 {
		statements = append(statements, `ALTER USER IF EXISTS `+remote(unlock)+` ACCOUNT UNLOCK`)
	}
	return statements
}

// remote lists accounts that log in from anywhere.
func remote(names []string) string {
	var accounts []string
	for _, name := range names {
		accounts = append(accounts, quote(name)+`@'%'`)
	}
	return strings.Join(accounts, `, `)
}

// admit returns what lets a member in, all at once: a container may end between two statements. Clients wait for it, and each statement is a
// write: so accounts are made with their rights when a server starts.
func admit(l Login) string {
	user := remote([]string{l.Name})
	if l.Password == "" {
		return `ALTER USER ` + user + ` ACCOUNT UNLOCK`
	}
	return `ALTER USER ` + user + ` ` + identified(l.Password) + ` REQUIRE SUBJECT ` + quote(l.Subject) + unrestricted +
		` ACCOUNT UNLOCK ATTRIBUTE ` + quote(fmt.Sprintf(`{"incarnation": %q}`, l.Incarnation))
}

// SetAccounts brings the operator's own accounts to what the Secret says, locally.
func (s *Server) SetAccounts(ctx context.Context, a Accounts) error {
	return s.local(ctx, "set accounts", func(ctx context.Context, conn *sql.Conn) error {
		return execAll(ctx, conn, a.own())
	})
}

// HasAccounts tells whether the operator's own accounts are all there.
func (s *Server) HasAccounts(ctx context.Context, a Accounts) (all bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	own := []string{`(` + quote(a.ManagerUser) + `, 'localhost')`}
	for _, user := range append([]string{a.CloneUser, a.CatchupUser}, a.Members...) {
		own = append(own, `(`+quote(user)+`, '%')`)
	}
	err = s.db.QueryRowContext(ctx, `SELECT COUNT(*) = ? FROM mysql.user WHERE (User, Host) IN (`+strings.Join(own, `, `)+`)`, len(own)).Scan(&all)
	return all, classify("look for accounts", err)
}

// LockAccounts locks accounts locally.
func (s *Server) LockAccounts(ctx context.Context, accounts []string) error {
	return s.local(ctx, "lock accounts", func(ctx context.Context, conn *sql.Conn) error {
		return execAll(ctx, conn, locks(accounts, nil))
	})
}

func execAll(ctx context.Context, conn *sql.Conn, statements []string) error {
	for _, statement := range statements {
		if _, err := conn.ExecContext(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// Eviction says whose sessions must end after their accounts were locked or got other credentials.
type Eviction struct {
	Accounts []string
	// Last is the id of the newest session that may have passed before that, LastConnectionID after it. A later login meets the lock (F9).
	Last uint64
	// Logins ends logins under way as well. Nobody can tell whose they are, and most are clients', who would get an error for another's
	// fault: so give them a moment first, after which they have a name.
	Logins bool
}

// Evict ends such sessions. It returns whether any were found, or logins under way: call it until none are.
func (s *Server) Evict(ctx context.Context, out Eviction) (found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	sessions, err := s.sessions(ctx)
	if err != nil {
		return false, classify("evict sessions", err)
	}
	for _, session := range sessions {
		pending := session.User == pendingLogin
		if session.ID > out.Last || (!pending && !slices.Contains(out.Accounts, session.User)) {
			continue
		}
		found = true
		if pending && !out.Logins {
			continue
		}
		if err := s.end(ctx, session); err != nil {
			return found, classify("evict sessions", err)
		}
	}
	return found, nil
}

// LastConnectionID returns the newest session id that the server has handed out.
func (s *Server) LastConnectionID(ctx context.Context) (last uint64, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	err = s.db.QueryRowContext(ctx, `SELECT VARIABLE_VALUE FROM performance_schema.global_status
		WHERE VARIABLE_NAME = 'Connections'`).Scan(&last)
	return last, classify("count connections", err)
}

// sessions returns who is connected, and who is just logging in. MySQL 8.4 leaves the latter out of performance_schema.processlist: a replica
// that was locked out at that moment would pass and go on acknowledging. Other threads of the server have a user too, whoever started them:
// ended as sessions of that one, appliers would stop.
func (s *Server) sessions(ctx context.Context) (list []Session, err error) {
	rows, err := s.db.QueryContext(ctx, `SELECT PROCESSLIST_ID, COALESCE(PROCESSLIST_USER, ?), COALESCE(PROCESSLIST_HOST, ''),
			COALESCE(PROCESSLIST_COMMAND, '') LIKE 'Binlog Dump%'
		FROM performance_schema.threads WHERE NAME = 'thread/sql/one_connection' AND PROCESSLIST_ID IS NOT NULL`, pendingLogin)
	err = each(rows, err, func() error {
		var session Session
		err := rows.Scan(&session.ID, &session.User, &session.Host, &session.IsDumpThread)
		list = append(list, session)
		return err
	})
	return list, err
}

// KillSessions ends all sessions of one account.
func (s *Server) KillSessions(ctx context.Context, account string) error {
	return s.killWhere(ctx, func(user string) bool { return user == account })
}

// KillClientSessions ends the sessions of everybody but the operator's own accounts.
func (s *Server) KillClientSessions(ctx context.Context) error {
	return s.killWhere(ctx, s.isClient)
}

// KillClientAndPendingSessions ends also those who are logging in, whoever they are: a session has the mode that was in force when it began to.
func (s *Server) KillClientAndPendingSessions(ctx context.Context) error {
	return s.killWhere(ctx, func(user string) bool { return user == pendingLogin || s.isClient(user) })
}

func (s *Server) isClient(user string) bool {
	return user != s.user && user != pendingLogin && !s.isOwn(user)
}

// isOwn tells the operator's own accounts.
func (s *Server) isOwn(user string) bool { return strings.HasPrefix(user, s.prefix) }

// pendingLogin is what a session is called before it has logged in. MySQL 9.7 calls it so itself.
const pendingLogin = "unauthenticated user"

func (s *Server) killWhere(ctx context.Context, is func(user string) bool) error {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	sessions, err := s.sessions(ctx)
	if err != nil {
		return classify("list sessions", err)
	}
	for _, session := range sessions {
		if !is(session.User) {
			continue
		}
		if err := s.kill(ctx, session.ID); err != nil {
			return classify("kill session", err)
		}
	}
	return nil
}

// DisconnectReplicas locks all replication accounts and ends the sessions of replicas, which could not come back before.
func (s *Server) DisconnectReplicas(ctx context.Context) error {
	st, err := s.Status(ctx)
	if err != nil {
		return err
	}
	var accounts []string
	for _, a := range st.Accounts {
		accounts = append(accounts, a.Name)
	}
	if err := s.LockAccounts(ctx, accounts); err != nil {
		return err
	}
	if st, err = s.Status(ctx); err != nil {
		return err
	}
	for _, d := range st.DumpThreads {
		if err := s.kill(ctx, d.ID); err != nil {
			return classify("end dump thread", err)
		}
	}
	return nil
}

// askedFor is how long a dump has to end by itself. One to a replica that hangs does not, and that acknowledges nothing.
const askedFor = 100 * time.Millisecond

// end ends a session: call it until that has gone. A dump is asked to end first, so that mysqld hears no more acknowledgements from there before it closes the connection. When
// KILL closed one in which half an acknowledgement had been read, the thread that reads them read the rest for ever, and those of no other replica: every write waited
// until the primary was replaced (MySQL 9.7.4, once in a few hundred times).
func (s *Server) end(ctx context.Context, session Session) error {
	now := time.Now //nolint:forbidigo // a real server lives in real time
	since, asked := s.asked[session.ID]
	if !session.IsDumpThread || asked && now().Sub(since) >= askedFor {
		return s.kill(ctx, session.ID)
	}
	err := s.killing(ctx, `KILL QUERY %d`, session.ID)
	if err == nil && !asked { // not before: on a busy server the question alone may take that long
		s.asked[session.ID] = now()
	}
	return err
}

func (s *Server) kill(ctx context.Context, id uint64) error { return s.killing(ctx, `KILL %d`, id) }

func (s *Server) killing(ctx context.Context, statement string, id uint64) error {
	_, err := s.db.ExecContext(ctx, fmt.Sprintf(statement, id))
	if isNumber(err, erNoSuchThread) {
		return nil // it ended by itself
	}
	return err
}
