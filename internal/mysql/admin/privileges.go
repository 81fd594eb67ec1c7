// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// applyPrivileges continues after a refused statement. Otherwise a grant on a missing table would keep a manual grant
// from being revoked.
func (s *Session) applyPrivileges(ctx context.Context, want User, result *UserResult) error {
	have, err := s.readPrivileges(ctx, want.Account)
	if err != nil {
		return err
	}
	own, err := s.onOwnRoutines(ctx, want.Account, have)
	if err != nil {
		return err
	}
	list := s.withoutUnusablePatterns(want.Grants, result)
	declared := append(grants.OfCreator(own, list, s.server), grants.Expand(list, s.server)...)
	if declared, err = s.withholdReplication(ctx, want, declared, result); err == nil {
		declared, err = s.confineReplication(ctx, want, have, declared, result)
	}
	if err != nil {
		return err
	}
	for _, c := range grants.Diff(have, declared) {
		change, err := s.changePrivileges(ctx, want.Account, c)
		switch _, refused := errors.AsType[*RefusedError](err); {
		case refused:
			result.Failures = append(result.Failures, err.Error())
		case err != nil:
			return err
		default:
			result.Changes = append(result.Changes, change)
		}
	}
	return nil
}

// withoutUnusablePatterns reports the patterns that MySQL would accept as the literal name of a database.
func (s *Session) withoutUnusablePatterns(list []grants.Grant, result *UserResult) []grants.Grant {
	usable := slices.DeleteFunc(slices.Clone(list), func(g grants.Grant) bool { return g.Pattern != "" && s.server.PartialRevokes })
	if len(usable) < len(list) {
		result.Failures = append(result.Failures, "databasePattern does not work with partial_revokes; name each database, or turn that setting off")
	}
	return usable
}

// onOwnRoutines returns those of an account's privileges that apply to a routine whose definer it is.
func (s *Session) onOwnRoutines(ctx context.Context, a Account, have []grants.Privilege) (own []grants.Privilege, _ error) {
	for level, kind := range map[grants.Level]string{grants.Procedure: "PROCEDURE", grants.Function: "FUNCTION"} {
		if !slices.ContainsFunc(have, func(p grants.Privilege) bool { return p.Level == level }) {
			continue
		}
		found, err := s.readLevel(ctx, level, fmt.Sprintf(`SELECT p.Db, p.Routine_name, '', p.Proc_priv FROM mysql.procs_priv p
			JOIN information_schema.ROUTINES r ON r.ROUTINE_SCHEMA = p.Db AND r.ROUTINE_NAME = p.Routine_name
			WHERE p.User = %s AND p.Host = %s AND r.DEFINER = %s AND p.Routine_type = '%[4]s' AND r.ROUTINE_TYPE = '%[4]s'`,
			mysql.Quote(a.Name), mysql.Quote(a.Host), a.definer(), kind))
		if err != nil {
			return nil, fmt.Errorf("read the account's routines: %w", err)
		}
		own = append(own, found...)
	}
	return own, nil
}

func (s *Session) changePrivileges(ctx context.Context, a Account, c grants.Change) (change string, err error) {
	if !c.Revoke {
		change = "GRANT " + describe(abbreviate(c))
		return change, s.write(ctx, change, "GRANT "+describe(c)+" TO "+a.String())
	}
	change = "REVOKE " + describe(abbreviate(c))
	if c.Level != grants.Proxy {
		return change, s.write(ctx, change, "REVOKE "+describe(c)+" FROM "+a.String())
	}
	// REVOKE PROXY needs the PROXY privilege, which GRANT ALL does not give to the manager's account.
	err = s.write(ctx, change, fmt.Sprintf(
		`DELETE FROM mysql.proxies_priv WHERE User = %s AND Host = %s AND Proxied_user = %s AND Proxied_host = %s`,
		mysql.Quote(a.Name), mysql.Quote(a.Host), mysql.Quote(c.Schema), mysql.Quote(c.Object)))
	if err != nil {
		return change, err
	}
	return change, s.write(ctx, change, "FLUSH PRIVILEGES")
}

// abbreviate shortens a long list of privileges. The list for a GRANT ALL would fill an event and hide other changes.
func abbreviate(c grants.Change) grants.Change {
	const shown = 4
	if n := len(c.Names); n > shown+1 {
		c.Names = append(c.Names[:shown:shown], fmt.Sprintf("and %d more", n-shown))
	}
	return c
}

// describe returns the part of a GRANT or REVOKE statement between the verb and the account.
func describe(c grants.Change) string {
	names, object := strings.Join(c.Names, ", "), identifier.Quote(c.Schema)+"."+identifier.Quote(c.Object)
	switch c.Level {
	case grants.Global:
		object = "*.*"
	case grants.Database:
		object = identifier.Quote(c.Schema) + ".*"
	case grants.Column:
		column := " (" + identifier.Quote(c.Column) + ")"
		names = strings.Join(c.Names, column+", ") + column
	case grants.Table:
	case grants.Procedure:
		object = "PROCEDURE " + object
	case grants.Function:
		object = "FUNCTION " + object
	case grants.Role:
		return Account{c.Schema, c.Object}.String()
	case grants.Proxy:
		return "PROXY ON " + Account{c.Schema, c.Object}.String()
	}
	return names + " ON " + object
}

// databaseColumns and globalColumns list the privileges of a row of mysql.db and mysql.user under the names that REVOKE
// accepts. MySQL adds no more such columns; its newer privileges are rows of mysql.global_grants.
const (
	databaseColumns = `'USAGE', IF(Select_priv = 'Y', 'SELECT', NULL), IF(Insert_priv = 'Y', 'INSERT', NULL),
		IF(Update_priv = 'Y', 'UPDATE', NULL), IF(Delete_priv = 'Y', 'DELETE', NULL), IF(Create_priv = 'Y', 'CREATE', NULL),
		IF(Drop_priv = 'Y', 'DROP', NULL), IF(Grant_priv = 'Y', 'GRANT', NULL), IF(References_priv = 'Y', 'REFERENCES', NULL),
		IF(Index_priv = 'Y', 'INDEX', NULL), IF(Alter_priv = 'Y', 'ALTER', NULL), IF(Execute_priv = 'Y', 'EXECUTE', NULL),
		IF(Create_tmp_table_priv = 'Y', 'CREATE TEMPORARY TABLES', NULL), IF(Lock_tables_priv = 'Y', 'LOCK TABLES', NULL),
		IF(Create_view_priv = 'Y', 'CREATE VIEW', NULL), IF(Show_view_priv = 'Y', 'SHOW VIEW', NULL),
		IF(Create_routine_priv = 'Y', 'CREATE ROUTINE', NULL), IF(Alter_routine_priv = 'Y', 'ALTER ROUTINE', NULL),
		IF(Event_priv = 'Y', 'EVENT', NULL), IF(Trigger_priv = 'Y', 'TRIGGER', NULL)`
	globalColumns = databaseColumns + `, IF(Reload_priv = 'Y', 'RELOAD', NULL), IF(Shutdown_priv = 'Y', 'SHUTDOWN', NULL),
		IF(Process_priv = 'Y', 'PROCESS', NULL), IF(File_priv = 'Y', 'FILE', NULL), IF(Super_priv = 'Y', 'SUPER', NULL),
		IF(Show_db_priv = 'Y', 'SHOW DATABASES', NULL), IF(Repl_slave_priv = 'Y', 'REPLICATION SLAVE', NULL),
		IF(Repl_client_priv = 'Y', 'REPLICATION CLIENT', NULL), IF(Create_user_priv = 'Y', 'CREATE USER', NULL),
		IF(Create_tablespace_priv = 'Y', 'CREATE TABLESPACE', NULL), IF(Create_role_priv = 'Y', 'CREATE ROLE', NULL),
		IF(Drop_role_priv = 'Y', 'DROP ROLE', NULL)`
)

// readPrivileges returns everything that an account was granted. Each query returns a schema, an object, a column and a
// list of privileges.
//
// It reads the grant tables by index. The tables of information_schema are filled with the privileges of all accounts
// for each query, so checking every account would take quadratic time. mysql.role_edges has no index on the grantee;
// DISTINCT lets MySQL make one lookup for each role instead of reading every grant of it.
func (s *Session) readPrivileges(ctx context.Context, a Account) ([]grants.Privilege, error) {
	name, host := mysql.Quote(a.Name), mysql.Quote(a.Host)
	user := ` WHERE User = ` + name + ` AND Host = ` + host
	var out []grants.Privilege
	for level, query := range map[grants.Level]string{
		grants.Global: `SELECT '', '', '', CONCAT_WS(',', ` + globalColumns + `) FROM mysql.user` + user +
			` UNION ALL SELECT '', '', '', CONCAT(PRIV, IF(WITH_GRANT_OPTION = 'Y', ',GRANT', '')) FROM mysql.global_grants` + user,
		grants.Database:  `SELECT Db, '', '', CONCAT_WS(',', ` + databaseColumns + `) FROM mysql.db` + user,
		grants.Column:    `SELECT Db, Table_name, Column_name, Column_priv FROM mysql.columns_priv` + user + ` AND Column_priv <> ''`,
		grants.Table:     `SELECT Db, Table_name, '', Table_priv FROM mysql.tables_priv` + user + ` AND Table_priv <> ''`,
		grants.Procedure: `SELECT Db, Routine_name, '', Proc_priv FROM mysql.procs_priv` + user + ` AND Routine_type = 'PROCEDURE'`,
		grants.Function:  `SELECT Db, Routine_name, '', Proc_priv FROM mysql.procs_priv` + user + ` AND Routine_type = 'FUNCTION'`,
		grants.Role: `SELECT FROM_USER, FROM_HOST, '', '' FROM (SELECT DISTINCT FROM_HOST, FROM_USER FROM mysql.role_edges` +
			` WHERE TO_USER = ` + name + ` AND TO_HOST = ` + host + `) AS granted`,
		grants.Proxy: `SELECT Proxied_user, Proxied_host, '', '' FROM mysql.proxies_priv` + user,
	} {
		found, err := s.readLevel(ctx, level, query)
		if err != nil {
			return nil, fmt.Errorf("read the privileges: %w", err)
		}
		out = append(out, found...)
	}
	return out, nil
}

func (s *Session) readLevel(ctx context.Context, level grants.Level, query string) ([]grants.Privilege, error) {
	rows, err := s.query(ctx, query)
	var out []grants.Privilege
	for _, row := range rows {
		out = append(out, privilegesOf(level, row)...)
	}
	return out, err
}

// privilegesOf converts a schema, an object, a column and a list of privileges.
func privilegesOf(level grants.Level, row []string) (out []grants.Privilege) {
	target := grants.Target{Level: level, Schema: row[0], Object: row[1], Column: row[2]}
	for name := range strings.SplitSeq(strings.ToUpper(row[3]), ",") {
		if name == "GRANT" {
			name = "GRANT OPTION"
		}
		if name != "USAGE" {
			out = append(out, grants.Privilege{Target: target, Name: name})
		}
	}
	return out
}
