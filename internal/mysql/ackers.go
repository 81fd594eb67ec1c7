// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"slices"
)

// Excluded is a replica that acknowledged and was nobody's to count.
type Excluded struct {
	Session
	// Own tells that it came with an account of the operator, which stays as it is: others need it, or it is locked already.
	Own bool
	// Locked tells that its account is locked now; otherwise that has lost REPLICATION SLAVE, unless it is the operator's.
	Locked bool
}

// ExcludeSemiSyncNonMembers ends the sessions of replicas that acknowledge and have none of the members' accounts, and returns whose they were. Ended alone
// they would be back at once: so accounts that are not the operator's are kept out, here only.
func (s *Server) ExcludeSemiSyncNonMembers(ctx context.Context, members []string) (excluded []Excluded, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	found, err := s.ackers(ctx)
	if err != nil {
		return nil, classify("look for replicas that acknowledge", err)
	}
	for _, one := range found {
		if slices.Contains(members, one.User) {
			continue
		}
		own := s.isOwn(one.User)
		if !own && one.ID > s.keptOut[one.User].last {
			err = s.local(ctx, "exclude replicas that acknowledge", func(ctx context.Context, conn *sql.Conn) error { return s.exclude(ctx, conn, one) })
		}
		if err == nil {
			err = classify("end replicas that acknowledge", s.end(ctx, one))
		}
		if err != nil {
			return excluded, err
		}
		excluded = append(excluded, Excluded{Session: one, Own: own, Locked: s.keptOut[one.User].locked})
	}
	return excluded, nil
}

// ackers returns the sessions of replicas that acknowledge. Whether one does is told by the variable that its semi-sync plugin sets before it
// asks for the binlog.
func (s *Server) ackers(ctx context.Context) (list []Session, err error) {
	rows, err := s.db.QueryContext(ctx, `SELECT DISTINCT t.PROCESSLIST_ID, t.PROCESSLIST_USER, t.PROCESSLIST_HOST FROM performance_schema.threads t
		JOIN performance_schema.user_variables_by_thread v USING (THREAD_ID)
		WHERE t.PROCESSLIST_COMMAND LIKE 'Binlog Dump%' AND v.VARIABLE_NAME IN ('rpl_semi_sync_replica', 'rpl_semi_sync_slave') AND v.VARIABLE_VALUE = '1'`)
	err = each(rows, err, func() error {
		one := Session{IsDumpThread: true}
		err := rows.Scan(&one.ID, &one.User, &one.Host)
		list = append(list, one)
		return err
	})
	return list, err
}

// keptOut is what was done to the accounts of one name.
type keptOut struct {
	locked bool
	// last is the newest session that may have logged in before. One that is killed is still there for up to a second, and the right is
	// gone by then: only a later session proves that it was not enough to take that.
	last uint64
}

func (s *Server) exclude(ctx context.Context, conn *sql.Conn, one Session) error {
	accounts, err := accountsOf(ctx, conn, one.User)
	if err != nil {
		return err
	}
	statements, locked := exclusion(one.User, accounts)
	if err := execAll(ctx, conn, statements); err != nil {
		return err
	}
	last, err := s.LastConnectionID(ctx)
	s.keptOut[one.User] = keptOut{locked: locked, last: max(last, one.ID)}
	return err
}

// grantee is one of the accounts that share a name.
type grantee struct {
	host string
	// replicates tells that it has REPLICATION SLAVE itself, not by a role.
	replicates bool
}

func accountsOf(ctx context.Context, conn *sql.Conn, user string) (list []grantee, err error) {
	rows, err := conn.QueryContext(ctx, `SELECT Host, Repl_slave_priv = 'Y' FROM mysql.user WHERE User = ?`, user)
	err = each(rows, err, func() error {
		var one grantee
		err := rows.Scan(&one.host, &one.replicates)
		list = append(list, one)
		return err
	})
	return list, err
}

// exclusion returns what keeps a replica from coming back with these accounts. They lose the right to replicate, and can be used for all
// else. Where none has it, and one was used to replicate all the same, the right is that of a role, which others may need: taken from the
// account it would stay, and the replica be back after each kill, and acknowledge. Such accounts are locked.
func exclusion(user string, accounts []grantee) (statements []string, locked bool) {
	locked = len(accounts) > 0 && !slices.ContainsFunc(accounts, func(a grantee) bool { return a.replicates })
	for _, a := range accounts {
		name := quote(user) + `@` + quote(a.host)
		switch {
		case locked:
			statements = append(statements, `ALTER USER `+name+` ACCOUNT LOCK`)
		case a.replicates:
			statements = append(statements, `REVOKE REPLICATION SLAVE ON *.* FROM `+name)
		}
	}
	return statements, locked
}
