// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// Tenants returns the namespaces that have taken names.
func (s *Session) Tenants(ctx context.Context) ([]string, error) {
	rows, err := s.queryOwners(ctx, `SELECT DISTINCT namespace FROM `+owners)
	return slices.Concat(rows...), err
}

// SyncTenantDefiners keeps the accounts that remain from tenants' initial SQL limited to their databases. They outlive
// the MySQLDatabase, and their routines would reach other databases once partial_revokes is turned off.
func (s *Session) SyncTenantDefiners(ctx context.Context) error {
	rows, err := s.queryOwners(ctx, `SELECT name FROM `+owners+` WHERE kind = 'database' AND LOCATE('_', name)`)
	for _, row := range rows {
		err = cmp.Or(err, s.InitialSQL(row[0]).SyncGrant(ctx))
	}
	return err
}

func (s *Session) limitOf(ctx context.Context, r Requester) (grants.Limit, error) {
	rows, err := s.queryOwners(ctx, `SELECT name FROM `+owners+` WHERE kind = 'database' AND namespace = ?`, r.Namespace)
	return grants.LimitOf(slices.Concat(rows...), r.Allowed), err
}

// LimitGrants returns the part of a list that the requester may have, and describes the rest.
func (s *Session) LimitGrants(ctx context.Context, r Requester, list []grants.Grant) (within []grants.Grant, withheld []string, _ error) {
	if !r.Tenant {
		return list, nil, nil
	}
	limit, err := s.limitOf(ctx, r)
	if err != nil {
		return nil, nil, err
	}
	within, excess := limit.Split(list, s.server)
	for _, c := range grants.Diff(nil, excess) {
		withheld = append(withheld, strings.ReplaceAll(describe(abbreviate(c)), `\_`, `_`))
	}
	return within, withheld, nil
}

// ofTenant returns the rest of a query for the rows of a grant table that belong to a namespace's accounts. One of
// them may have the name of the role of binlog consumers.
func ofTenant(table, namespace string) string {
	return ` FROM ` + owners + ` o JOIN mysql.` + table + ` ON User = CONVERT(o.name USING utf8mb3) COLLATE utf8mb3_bin
		WHERE Host <> '` + mysql.BinlogRoleHost + `' AND o.kind = 'user' AND o.namespace = ` + mysql.Quote(namespace)
}

// LockTenant locks the accounts of a namespace, including those whose objects were deleted.
func (s *Session) LockTenant(ctx context.Context, namespace string) (changes []string, _ error) {
	rows, err := s.queryOwners(ctx, `SELECT User, Host`+ofTenant("user", namespace)+` AND account_locked = 'N'`)
	if err != nil || len(rows) == 0 {
		return nil, err
	}
	var accounts []string
	for _, row := range rows {
		accounts = append(accounts, Account{row[0], row[1]}.String())
	}
	list := strings.Join(accounts, ", ")
	if err := s.write(ctx, "lock the accounts of namespace "+namespace, "ALTER USER "+list+" ACCOUNT LOCK"); err != nil {
		return nil, err
	}
	return []string{"locked the accounts of namespace " + namespace + ": " + list}, nil
}

// RestrictTenant revokes what the accounts of a tenant may not have, including those whose objects were deleted.
func (s *Session) RestrictTenant(ctx context.Context, r Requester) (changes []string, _ error) {
	limit, err := s.limitOf(ctx, r)
	if err != nil {
		return nil, err
	}
	accounts, err := s.readTenantPrivileges(ctx, r.Namespace)
	if err != nil {
		return nil, err
	}
	for account, have := range accounts {
		for _, c := range grants.Diff(s.excess(limit, have), nil) {
			change, err := s.changePrivileges(ctx, account, c)
			if err != nil {
				return changes, err
			}
			changes = append(changes, change+" FROM "+account.String())
		}
	}
	return changes, s.recordAllowed(ctx, r, limit)
}

// excess counts the role of binlog consumers as the privilege that it has.
func (s *Session) excess(limit grants.Limit, have []grants.Privilege) []grants.Privilege {
	others := slices.DeleteFunc(slices.Clone(have), func(p grants.Privilege) bool { return p == binlogRole() })
	excess := limit.Excess(others, s.server)
	if len(others) < len(have) && len(limit.Excess([]grants.Privilege{replicationSlave()}, s.server)) > 0 {
		return append(excess, binlogRole())
	}
	return excess
}

// readTenantPrivileges reads the levels that a MySQLUser can give, with one query for all accounts of a namespace.
func (s *Session) readTenantPrivileges(ctx context.Context, namespace string) (map[Account][]grants.Privilege, error) {
	out := map[Account][]grants.Privilege{}
	for _, source := range []struct {
		level                     grants.Level
		table, columns, condition string
	}{
		{grants.Global, "user", `'', '', '', CONCAT_WS(',', ` + globalColumns + `)`, ``},
		{grants.Global, "global_grants", `'', '', '', PRIV`, ``},
		{grants.Role, "user", `'` + mysql.BinlogRoleUser + `', '` + mysql.BinlogRoleHost + `', '', ''`, ` AND ` + mysql.HasBinlogRole},
		{grants.Database, "db", `Db, '', '', CONCAT_WS(',', ` + databaseColumns + `)`, ``},
		{grants.Table, "tables_priv", `Db, Table_name, '', Table_priv`, ` AND Table_priv <> ''`},
		{grants.Procedure, "procs_priv", `Db, Routine_name, '', Proc_priv`, ` AND Routine_type = 'PROCEDURE'`},
		{grants.Function, "procs_priv", `Db, Routine_name, '', Proc_priv`, ` AND Routine_type = 'FUNCTION'`},
	} {
		rows, err := s.query(ctx, `SELECT User, Host, `+source.columns+ofTenant(source.table, namespace)+source.condition)
		if err != nil {
			return nil, fmt.Errorf("read the privileges of namespace %s: %w", namespace, err)
		}
		for _, row := range rows {
			account := Account{row[0], row[1]}
			out[account] = append(out[account], privilegesOf(source.level, row[2:])...)
		}
	}
	return out, nil
}

// recordAllowed stores the allowed grants, and the time if they were reduced. A session keeps privileges that were
// revoked, so each instance ends the tenant's sessions when that time reaches it, which is after the REVOKE.
func (s *Session) recordAllowed(ctx context.Context, r Requester, limit grants.Limit) error {
	allowed, err := json.Marshal(r.Allowed)
	if err != nil {
		return fmt.Errorf("encode the allowed grants: %w", err)
	}
	users := ` WHERE kind = 'user' AND namespace = ` + mysql.Quote(r.Namespace)
	earlier, err := s.query(ctx, `SELECT COALESCE(allowed_grants, 'null') FROM `+owners+users+
		` AND NOT allowed_grants COLLATE utf8mb4_bin <=> `+mysql.Quote(string(allowed)))
	if err != nil || len(earlier) == 0 {
		return err
	}
	update := `UPDATE ` + owners + ` SET allowed_grants = ` + mysql.Quote(string(allowed))
	if slices.ContainsFunc(earlier, func(row []string) bool {
		var list []grants.Grant
		return json.Unmarshal([]byte(row[0]), &list) != nil || len(limit.Excess(grants.Expand(list, s.server), s.server)) > 0
	}) {
		update += `, restricted_at = GREATEST(restricted_at + 1, UNIX_TIMESTAMP(NOW(6)) * 1000000)`
	}
	return s.write(ctx, "record the allowed grants", update+users)
}

// Restrictions remembers for which reductions of allowed grants one instance has ended the sessions.
type Restrictions struct {
	// Since is a time before the oldest session.
	Since time.Time
	// ended is the restricted_at of each user name.
	ended map[string]int64
}

// isNew reports whether the sessions of a user have not been ended for a reduction. Since counts only in the first
// check, because a lagging instance can later apply a reduction that is older than its sessions.
func (r *Restrictions) isNew(user string, restrictedAt int64) bool {
	if r.ended == nil {
		return restrictedAt > r.Since.UnixMicro()
	}
	return restrictedAt > r.ended[user]
}

// EndTenantSessions ends the sessions of the namespaces that are listed or recorded as withdrawn, and once those of
// each namespace whose allowed grants were reduced. It changes no data, so it also runs on replicas.
func (s *Session) EndTenantSessions(ctx context.Context, withdrawn []string, memory *Restrictions) error {
	users, err := s.queryOwners(ctx, `SELECT name, namespace, restricted_at FROM `+owners+` WHERE kind = 'user'`)
	if err != nil {
		return err
	}
	recorded, err := ReadWithdrawn(ctx, s.conn)
	if err != nil {
		return err
	}
	end, ended := map[string]bool{}, map[string]int64{}
	for _, row := range users {
		name := row[0]
		ended[name], _ = strconv.ParseInt(row[2], 10, 64) // a BIGINT
		if slices.Contains(withdrawn, row[1]) || recorded[Name{KindUser, name}] || memory.isNew(name, ended[name]) {
			end[name] = true
		}
	}
	if err := s.endSessions(ctx, end); err != nil {
		return fmt.Errorf("end the sessions: %w", err)
	}
	memory.ended = ended
	return s.endEvents(ctx, recorded)
}

// endSessions reads performance_schema.threads, because the process list shows a session that runs a stored program
// under the name of the definer.
func (s *Session) endSessions(ctx context.Context, users map[string]bool) error {
	if len(users) == 0 {
		return nil
	}
	sessions, err := s.query(ctx, `SELECT PROCESSLIST_ID, PROCESSLIST_USER FROM performance_schema.threads
		WHERE PROCESSLIST_ID IS NOT NULL AND PROCESSLIST_USER IS NOT NULL AND CONNECTION_TYPE IS NOT NULL`)
	for _, row := range sessions {
		if users[row[1]] {
			err = errors.Join(err, s.kill(ctx, row[0]))
		}
	}
	return err
}

func (s *Session) kill(ctx context.Context, id string) error {
	if _, err := s.conn.ExecContext(ctx, "KILL ?", id); !mysql.IsSessionGone(err) {
		return err
	}
	return nil
}
