// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
)

const (
	// AttributeAcknowledged is the user attribute of an account that has lost REPLICATION SLAVE because it acknowledged
	// commits. Without it, the operator would grant the privilege to the account of a MySQLUser again.
	AttributeAcknowledged = "keelson_acknowledged"
	// AcknowledgedHere is the value of that attribute while only this server has revoked the privilege.
	AcknowledgedHere = "here"
)

// Excluded is a semi-sync replica that is not a member.
type Excluded struct {
	Session
	// Own is true if it used one of the operator's accounts. Such an account is not changed: others need it, or it is
	// already locked.
	Own bool
	// Locked is true if its account is now locked. Otherwise the account has lost REPLICATION SLAVE, unless it is the
	// operator's.
	Locked bool
}

// ExcludeSemiSyncNonMembers kills and returns the sessions of semi-sync replicas that do not use a member's account.
// They would reconnect at once, so accounts that are not the operator's are also barred from replicating, on this
// server only.
func (s *Server) ExcludeSemiSyncNonMembers(ctx context.Context, members []string) (excluded []Excluded, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	found, err := s.ackers(ctx)
	if err != nil {
		return nil, classify("list semi-sync replicas", err)
	}
	for _, one := range found {
		if slices.Contains(members, one.User) {
			continue
		}
		own := s.isOwn(one.User)
		if !own && one.ID > s.exclusions[one.User].last {
			err = s.local(ctx, "exclude semi-sync replicas", func(ctx context.Context, conn *sql.Conn) error { return s.exclude(ctx, conn, one) })
		}
		if err == nil {
			err = classify("disconnect semi-sync replicas", s.terminate(ctx, one))
		}
		if err != nil {
			return excluded, err
		}
		excluded = append(excluded, Excluded{Session: one, Own: own, Locked: s.exclusions[one.User].locked})
	}
	return excluded, nil
}

// ackers returns the sessions of semi-sync replicas, identified by the user variable that the plugin sets before it
// requests the binlog. The source counts the acknowledgements for any value but zero.
func (s *Server) ackers(ctx context.Context) (list []Session, err error) {
	one := Session{IsDumpThread: true}
	err = resultset.Each(ctx, s.db, `SELECT DISTINCT t.PROCESSLIST_ID, t.PROCESSLIST_USER, t.PROCESSLIST_HOST FROM performance_schema.threads t
		JOIN performance_schema.user_variables_by_thread v USING (THREAD_ID)
		WHERE t.PROCESSLIST_COMMAND LIKE 'Binlog Dump%' AND v.VARIABLE_NAME IN ('rpl_semi_sync_replica', 'rpl_semi_sync_slave') AND v.VARIABLE_VALUE <> '0'`,
		[]any{&one.ID, &one.User, &one.Host}, func() { list = append(list, one) })
	return list, err
}

// exclusionState records how the accounts of one user name were excluded.
type exclusionState struct {
	locked bool
	// last is the newest session that may have logged in before the exclusion. A killed session stays visible for up to a
	// second, so only a later session proves that revoking the privilege was not enough.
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
	s.exclusions[one.User] = exclusionState{locked: locked, last: max(last, one.ID)}
	return err
}

// grantee is one of the accounts that share a name.
type grantee struct {
	host string
	// replicates is true if it has REPLICATION SLAVE directly, and consumes if it has BinlogRole.
	replicates, consumes bool
}

func accountsOf(ctx context.Context, conn *sql.Conn, user string) (list []grantee, err error) {
	var one grantee
	err = resultset.Each(ctx, conn, `SELECT Host, Repl_slave_priv = 'Y', `+HasBinlogRole+` FROM mysql.user WHERE User = ?`,
		[]any{&one.host, &one.replicates, &one.consumes}, func() { list = append(list, one) }, user)
	return list, err
}

// exclusion returns the statements that keep a replica from reconnecting with these accounts. They lose REPLICATION
// SLAVE and stay usable for everything else. If the privilege comes from a user's role, which others may need, a REVOKE
// on the account would have no effect. Such accounts are locked instead.
func exclusion(user string, accounts []grantee) (statements []string, locked bool) {
	locked = len(accounts) > 0 && !slices.ContainsFunc(accounts, func(a grantee) bool { return a.replicates || a.consumes })
	for _, a := range accounts {
		name := Quote(user) + `@` + Quote(a.host)
		switch {
		case locked:
			statements = append(statements, `ALTER USER `+name+` ACCOUNT LOCK`)
		case a.replicates || a.consumes:
			statements = append(statements, `ALTER USER `+name+` ATTRIBUTE '{"`+AttributeAcknowledged+`": "`+AcknowledgedHere+`"}'`,
				`REVOKE REPLICATION SLAVE ON *.* FROM `+name)
		}
		if a.consumes {
			statements = append(statements, `REVOKE `+BinlogRole+` FROM `+name)
		}
	}
	return statements, locked
}
