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

// withholdReplication removes REPLICATION SLAVE from the privileges of an account that has acknowledged commits, until
// its revision changes. The primary has revoked the privilege only locally, so the first call replicates that.
func (s *Session) withholdReplication(ctx context.Context, want User, declared []grants.Privilege, result *UserResult) ([]grants.Privilege, error) {
	var mark string
	var replicates bool
	err := s.conn.QueryRowContext(ctx, `SELECT COALESCE(User_attributes ->> '$.metadata.`+mysql.AttributeAcknowledged+`', ''),
		Repl_slave_priv = 'Y' FROM mysql.user WHERE User = ? AND Host = ?`, want.Name, want.Host).Scan(&mark, &replicates)
	if err != nil {
		return nil, fmt.Errorf("read the account's attributes: %w", err)
	}
	switch {
	case mark == "", mark == mysql.AcknowledgedHere && replicates: // not revoked yet, or granted again with SQL
		return declared, nil
	case mark == mysql.AcknowledgedHere:
		revoke := "REVOKE " + grants.ReplicationSlave + " ON *.* FROM " + want.String()
		if err = s.write(ctx, revoke, revoke); err == nil {
			err = s.setAcknowledged(ctx, want.Account, &want.Revision)
		}
	case mark != want.Revision:
		return declared, s.setAcknowledged(ctx, want.Account, nil)
	}
	left := slices.DeleteFunc(declared, func(p grants.Privilege) bool { return p.Name == grants.ReplicationSlave })
	result.ReplicationRevoked = len(left) < len(declared)
	return left, err
}

// setAcknowledged removes the attribute if revision is nil.
func (s *Session) setAcknowledged(ctx context.Context, a Account, revision *string) error {
	patch, err := json.Marshal(map[string]*string{mysql.AttributeAcknowledged: revision})
	if err != nil {
		return fmt.Errorf("encode the account's attribute: %w", err)
	}
	return s.write(ctx, "record whether the account acknowledged commits", "ALTER USER "+a.String()+" ATTRIBUTE "+mysql.Quote(string(patch)))
}
