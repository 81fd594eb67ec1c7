// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// DirectDumps says whether an account with REPLICATION SLAVE may read the binlog on mysqld's own port.
type DirectDumps int

// The values are those of wire.DirectDumps.
const (
	GrantDirectDumps DirectDumps = iota
	// KeepDirectDumps lets it if it already may.
	KeepDirectDumps
	RefuseDirectDumps
)

func replicationSlave() grants.Privilege { return grants.Privilege{Name: grants.ReplicationSlave} }

func binlogRole() grants.Privilege {
	return grants.Privilege{Level: grants.Role, Schema: mysql.BinlogRoleUser, Object: mysql.BinlogRoleHost}
}

// confineReplication replaces REPLICATION SLAVE in the declared privileges with the role that has it.
func (s *Session) confineReplication(ctx context.Context, want User, have, declared []grants.Privilege, result *UserResult) ([]grants.Privilege, error) {
	if result.ReadsBinlog = slices.Contains(declared, replicationSlave()); !result.ReadsBinlog {
		return declared, nil
	}
	if want.DirectDumps == GrantDirectDumps || want.DirectDumps == KeepDirectDumps && slices.Contains(have, replicationSlave()) {
		result.DirectDumps = true
		return declared, nil
	}
	others := slices.DeleteFunc(declared, func(p grants.Privilege) bool { return p == replicationSlave() })
	return append(others, binlogRole()), s.prepareBinlogRole(ctx, want.Account, result)
}

func (s *Session) prepareBinlogRole(ctx context.Context, a Account, result *UserResult) error {
	var exists, isDefault bool
	if err := s.conn.QueryRowContext(ctx, `SELECT @@GLOBAL.activate_all_roles_on_login,
		EXISTS (SELECT 1 FROM mysql.user WHERE User = ? AND Host = ? AND Repl_slave_priv = 'Y'),
		EXISTS (SELECT 1 FROM mysql.default_roles WHERE USER = ? AND HOST = ?)`,
		mysql.BinlogRoleUser, mysql.BinlogRoleHost, a.Name, a.Host).Scan(&result.AllRolesActive, &exists, &isDefault); err != nil {
		return fmt.Errorf("read the role of binlog consumers: %w", err)
	}
	var statements []string
	if !exists {
		statements = []string{"CREATE ROLE IF NOT EXISTS " + mysql.BinlogRole, "GRANT " + grants.ReplicationSlave + " ON *.* TO " + mysql.BinlogRole}
	}
	if isDefault {
		statements, result.Changes = append(statements, "SET DEFAULT ROLE NONE TO "+a.String()), append(result.Changes, "SET DEFAULT ROLE NONE")
	}
	return s.writeAll(ctx, statements...)
}

func (s *Session) writeAll(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if err := s.write(ctx, statement, statement); err != nil {
			return err
		}
	}
	return nil
}

// withholdReplication removes REPLICATION SLAVE from the privileges of an account that has acknowledged commits, until
// its revision changes. The primary has revoked the privilege only locally, so the first call replicates that.
func (s *Session) withholdReplication(ctx context.Context, want User, declared []grants.Privilege, result *UserResult) ([]grants.Privilege, error) {
	var mark string
	var replicates bool
	err := s.conn.QueryRowContext(ctx, `SELECT COALESCE(User_attributes ->> '$.metadata.`+mysql.AttributeAcknowledged+`', ''),
		Repl_slave_priv = 'Y' OR `+mysql.HasBinlogRole+` FROM mysql.user WHERE User = ? AND Host = ?`, want.Name, want.Host).Scan(&mark, &replicates)
	if err != nil {
		return nil, fmt.Errorf("read the account's attributes: %w", err)
	}
	switch {
	case mark == "", mark == mysql.AcknowledgedHere && replicates: // not revoked yet, or granted again with SQL
		return declared, nil
	case mark == mysql.AcknowledgedHere:
		if err = s.repeatRevocation(ctx, want.Account); err == nil {
			err = s.setAcknowledged(ctx, want.Account, &want.Revision)
		}
	case mark != want.Revision:
		return declared, s.setAcknowledged(ctx, want.Account, nil)
	}
	left := slices.DeleteFunc(declared, func(p grants.Privilege) bool { return p.Name == grants.ReplicationSlave })
	result.ReplicationRevoked = len(left) < len(declared)
	return left, err
}

// repeatRevocation creates the role, because it does not know which of the two the account had.
func (s *Session) repeatRevocation(ctx context.Context, a Account) error {
	return s.writeAll(ctx, "REVOKE "+grants.ReplicationSlave+" ON *.* FROM "+a.String(),
		"CREATE ROLE IF NOT EXISTS "+mysql.BinlogRole, "REVOKE "+mysql.BinlogRole+" FROM "+a.String())
}

// setAcknowledged removes the attribute if revision is nil.
func (s *Session) setAcknowledged(ctx context.Context, a Account, revision *string) error {
	patch, err := json.Marshal(map[string]*string{mysql.AttributeAcknowledged: revision})
	if err != nil {
		return fmt.Errorf("encode the account's attribute: %w", err)
	}
	return s.write(ctx, "record whether the account acknowledged commits", "ALTER USER "+a.String()+" ATTRIBUTE "+mysql.Quote(string(patch)))
}
