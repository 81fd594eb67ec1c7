// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// applyPrivileges continues after a refused statement. Otherwise a grant on a missing table would keep a manual grant
// from being revoked.
func (s *Session) applyPrivileges(ctx context.Context, want User, result *UserResult) error {
	have, err := s.readPrivileges(ctx, want.Account)
	if err != nil {
		return err
	}
	for _, c := range grants.Diff(have, grants.Expand(want.Grants, s.server)) {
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
	names, object := strings.Join(c.Names, ", "), mysql.QuoteName(c.Schema)+"."+mysql.QuoteName(c.Object)
	switch c.Level {
	case grants.Global:
		object = "*.*"
	case grants.Database:
		object = mysql.QuoteName(c.Schema) + ".*"
	case grants.Column:
		column := " (" + mysql.QuoteName(c.Column) + ")"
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

// readPrivileges returns everything that an account was granted. Each query returns a schema, an object, a column and a
// list of privileges. The first two levels come from information_schema, which has the names that REVOKE accepts.
func (s *Session) readPrivileges(ctx context.Context, a Account) ([]grants.Privilege, error) {
	const withGrant = `CONCAT(PRIVILEGE_TYPE, IF(IS_GRANTABLE = 'YES', ',Grant', ''))`
	grantee := ` WHERE CAST(GRANTEE AS BINARY) = ` + mysql.Quote("'"+a.Name+"'@'"+a.Host+"'")
	name, host := mysql.Quote(a.Name), mysql.Quote(a.Host)
	user := ` WHERE User = ` + name + ` AND Host = ` + host
	var out []grants.Privilege
	for level, query := range map[grants.Level]string{
		grants.Global:    `SELECT '', '', '', ` + withGrant + ` FROM information_schema.USER_PRIVILEGES` + grantee,
		grants.Database:  `SELECT TABLE_SCHEMA, '', '', ` + withGrant + ` FROM information_schema.SCHEMA_PRIVILEGES` + grantee,
		grants.Column:    `SELECT Db, Table_name, Column_name, Column_priv FROM mysql.columns_priv` + user + ` AND Column_priv <> ''`,
		grants.Table:     `SELECT Db, Table_name, '', Table_priv FROM mysql.tables_priv` + user + ` AND Table_priv <> ''`,
		grants.Procedure: `SELECT Db, Routine_name, '', Proc_priv FROM mysql.procs_priv` + user + ` AND Routine_type = 'PROCEDURE'`,
		grants.Function:  `SELECT Db, Routine_name, '', Proc_priv FROM mysql.procs_priv` + user + ` AND Routine_type = 'FUNCTION'`,
		grants.Role:      `SELECT FROM_USER, FROM_HOST, '', '' FROM mysql.role_edges WHERE TO_USER = ` + name + ` AND TO_HOST = ` + host,
		grants.Proxy:     `SELECT Proxied_user, Proxied_host, '', '' FROM mysql.proxies_priv` + user,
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
	rows, err := s.conn.QueryContext(ctx, query)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }() // Err reports a failure
	var out []grants.Privilege
	for rows.Next() {
		target, names := grants.Target{Level: level}, ""
		if err := rows.Scan(&target.Schema, &target.Object, &target.Column, &names); err != nil {
			return nil, err
		}
		for name := range strings.SplitSeq(strings.ToUpper(names), ",") {
			if name == "GRANT" {
				name = "GRANT OPTION"
			}
			if name != "USAGE" {
				out = append(out, grants.Privilege{Target: target, Name: name})
			}
		}
	}
	return out, rows.Err()
}
