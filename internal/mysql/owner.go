// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"crypto/rand"
	"fmt"
	"time"
)

// SetOwner gives the application's account the password of the Secret, if that has changed since it last did. It is for the open primary, and
// replicated: a password that somebody sets by SQL stays, and all instances have the same, also those that are away. An account that was
// dropped stays so.
//
// What the Secret had is remembered as the password of an account, since a server tells that to nobody but those who may read mysql.user, and
// keeps it out of its logs.
func (s *Server) SetOwner(ctx context.Context, a Accounts) (changed bool, err error) {
	last, err := s.lastOwner(ctx, a)
	switch {
	case err != nil || a.Owner == "" || a.OwnerPassword == "" || isStored(a.OwnerPassword, last.password):
		return false, err
	case !a.Mounted.IsZero() && (last.password == "" || !a.Mounted.After(last.taken)):
		return false, nil // another primary may have had a newer one
	case last.password == "":
		// An earlier release made the cluster, and let the Secret win; or the Secret was made anew for volumes that were restored. Remembering none
		// has the password set next time.
		a.OwnerPassword = rand.Text()
		return false, s.exec(ctx, "remember the owner's password", a.remember())
	}
	// In one statement: a container may end between two.
	return true, s.exec(ctx, "set the owner's password", fmt.Sprintf(`ALTER USER IF EXISTS %s@'%%' %s, %s@'localhost' %s`,
		quote(a.Owner), identifiedBy(last.plugin, a.OwnerPassword), quote(a.SecretUser), identified(a.OwnerPassword)))
}

// lastOwner is what the application's account got from its Secret last.
type lastOwner struct {
	password string    // as it is stored; empty: nothing is remembered
	taken    time.Time // a second later at most
	plugin   string    // by which the account logs in now; empty where there is none
}

func (s *Server) lastOwner(ctx context.Context, a Accounts) (last lastOwner, err error) {
	ctx, cancel := context.WithTimeout(ctx, CallTimeout)
	defer cancel()
	var second int64
	err = s.db.QueryRowContext(ctx, `SELECT COALESCE(MAX(IF(User = ? AND Host = 'localhost', authentication_string, NULL)), ''),
		COALESCE(MAX(IF(User = ? AND Host = '%', plugin, NULL)), ''),
		COALESCE(MAX(IF(User = ? AND Host = 'localhost', UNIX_TIMESTAMP(password_last_changed), NULL)), 0)
		FROM mysql.user`, a.SecretUser, a.Owner, a.SecretUser).Scan(&last.password, &last.plugin, &second)
	last.taken = time.Unix(second+1, 0)
	return last, classify("look for the owner's password", err)
}

// remember returns the statement that notes the owner's password as that of the Secret.
func (a Accounts) remember() string {
	return fmt.Sprintf(`CREATE USER IF NOT EXISTS %s@'localhost' %s ACCOUNT LOCK COMMENT 'remembers the password in the Secret of the application'`,
		quote(a.SecretUser), identified(a.OwnerPassword))
}
