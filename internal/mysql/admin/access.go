// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// attributeID is the user attribute that marks the account of a MySQLUser (ADR 0093). It holds grants.Login.ID.
const attributeID = "keelsonUser"

// columnID reads attributeID from mysql.user.
const columnID = `COALESCE(User_attributes ->> '$.metadata.` + attributeID + `', '')`

// newMark returns the clause that marks an account.
func newMark() string {
	return " ATTRIBUTE " + mysql.Quote(fmt.Sprintf(`{%q: %q}`, attributeID, rand.Text()))
}

// EndLostSessions ends the sessions of the MySQLUsers' accounts that were dropped or locked since the last call. It
// changes no data, so it also runs on replicas.
func (s *Session) EndLostSessions(ctx context.Context, access *grants.Access) error {
	rows, err := s.query(ctx, `SELECT User, Host, `+columnID+`, account_locked FROM mysql.user`)
	if err != nil {
		return fmt.Errorf("read the accounts: %w", err)
	}
	var logins []grants.Login
	for _, row := range rows {
		logins = append(logins, grants.Login{Name: row[0], Host: row[1], ID: row[2], Locked: row[3] == "Y"})
	}
	end, next := access.Next(logins)
	if err := s.endSessions(ctx, end); err != nil {
		return fmt.Errorf("end the sessions: %w", err)
	}
	*access = next
	return nil
}
