// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"cmp"
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// Account identifies an account.
type Account struct{ Name, Host string }

// String returns the account as SQL.
func (a Account) String() string { return mysql.Quote(a.Name) + "@" + mysql.Quote(a.Host) }

// definer returns the account as a literal for the DEFINER columns of information_schema.
func (a Account) definer() string { return mysql.Quote(a.Name + "@" + strings.ToLower(a.Host)) }

// User is the desired state of an account.
type User struct {
	Account
	Grants         []grants.Grant
	MaxConnections int32
	// Password is the wanted password, and Published is the one that clients have.
	Password, Published string
	// InGracePeriod is true while the password before Published must stay valid.
	InGracePeriod bool
	// Revision differs for each change of the MySQLUser's spec.
	Revision string
	// Expires is when the account is locked, in Unix seconds, or 0. Expired is true once that time has come.
	Expires int64
	Expired bool

	DirectDumps DirectDumps
}

// UserResult describes what ApplyUser did. It holds no credentials.
type UserResult struct {
	// Changes are the differences that were removed, and Failures are the privilege changes that MySQL refused.
	Changes, Failures []string
	// Rotation is the step of a password change that was taken, if any.
	Rotation                        string
	PasswordPending, HasOldPassword bool
	// ReplicationRevoked is true if REPLICATION SLAVE is withheld, because the account has acknowledged commits.
	ReplicationRevoked bool
	// ReadsBinlog is true if the account has that privilege. It has it on every port if it has it directly, or if every
	// login activates its role.
	ReadsBinlog, DirectDumps, AllRolesActive bool
}

// storedUser is a row of mysql.user.
type storedUser struct {
	exists                     bool
	plugin, primary, secondary string
	maxConnections             int32
	expired, locked            bool
	// passwordExpires is true if the password has a lifetime.
	passwordExpires bool
	// id is empty unless a MySQLUser has managed the account.
	id string
	// passwordSet and expires are in Unix seconds, or 0.
	passwordSet, expires int64
}

// ApplyUser makes an account match want. If it returns no error, Password is valid unless PasswordPending is set.
func (s *Session) ApplyUser(ctx context.Context, want User) (UserResult, error) {
	var result UserResult
	have, err := s.readUser(ctx, want.Account)
	if err != nil {
		return result, err
	}
	if have.exists {
		err = s.alterUser(ctx, have, want, &result)
	} else {
		change := "CREATE USER " + want.String()
		result.Changes = append(result.Changes, change)
		err = s.write(ctx, change, change+" "+mysql.IdentifiedBy("", want.Password)+" "+want.options()+attributes(rand.Text(), want.Expires))
	}
	if err == nil {
		err = s.applyPrivileges(ctx, want, &result)
	}
	return result, err
}

func (u User) options() string {
	lock := "UNLOCK"
	if u.Expired {
		lock = "LOCK"
	}
	return fmt.Sprintf("WITH MAX_USER_CONNECTIONS %d PASSWORD EXPIRE NEVER ACCOUNT %s", u.MaxConnections, lock)
}

func (s *Session) alterUser(ctx context.Context, have storedUser, want User, result *UserResult) error {
	if err := s.applyPassword(ctx, have, want, result); err != nil {
		return err
	}
	change := "ALTER USER " + want.String() + " " + want.options()
	switch {
	case have.passwordExpires || have.maxConnections != want.MaxConnections || have.locked && !want.Expired:
		result.Changes = append(result.Changes, change)
	case have.expires != want.Expires:
		result.Changes = append(result.Changes, "set the expiry time")
	case have.id != "" && have.locked == want.Expired:
		return nil
	}
	// An expiry is no drift to report, and neither is the missing mark of an account of release 0.5.0.
	return s.write(ctx, change, change+attributes(cmp.Or(have.id, rand.Text()), want.Expires))
}

func (s *Session) applyPassword(ctx context.Context, have storedUser, want User, result *UserResult) error {
	const change = "set the password"
	alter, passwords := "ALTER USER "+want.String()+" ", have.compare(want)
	result.HasOldPassword = passwords.HasSecondary
	switch passwords.Next() {
	case grants.Keep:
	case grants.Postpone:
		result.PasswordPending = true
	case grants.Rotate:
		result.Rotation, result.HasOldPassword = "set a new password and retained the previous one", true
		return s.write(ctx, change, alter+mysql.IdentifiedBy(have.plugin, want.Password)+" RETAIN CURRENT PASSWORD")
	case grants.Replace:
		if passwords.Changing {
			result.Rotation = "set a new password"
		} else {
			result.Changes = append(result.Changes, "reset the password")
		}
		return s.write(ctx, change, alter+mysql.IdentifiedBy(have.plugin, want.Password))
	case grants.Discard:
		result.Rotation, result.HasOldPassword = "discarded the previous password", false
		return s.write(ctx, "discard the previous password", alter+"DISCARD OLD PASSWORD")
	}
	return nil
}

func (u storedUser) compare(want User) grants.Passwords {
	slots := func(password string) grants.Slots {
		return grants.Slots{
			Primary:   !u.expired && mysql.PasswordMatches(password, u.primary),
			Secondary: mysql.PasswordMatches(password, u.secondary),
		}
	}
	p := grants.Passwords{
		Wanted: slots(want.Password), Changing: want.Password != want.Published, InGracePeriod: want.InGracePeriod,
		HasSecondary: u.secondary != "",
		// Nobody logs in with the password of a locked account, and a grace period would make it valid again.
		CanRetain: u.primary != "" && !u.locked && (u.plugin == "caching_sha2_password" || u.plugin == "mysql_native_password"),
	}
	if p.Published = p.Wanted; p.Changing {
		p.Published = slots(want.Published)
	}
	return p
}

// DropResult describes what DropUser did.
type DropResult struct {
	Dropped bool
	// Defined names some of the stored objects for which the account was locked instead.
	Defined string
}

// DropUser drops an account if it exists, and ends its sessions on this server. If the account is the definer of stored
// objects, DropUser locks it instead. MySQL lets the manager drop a definer, and other clients' statements would then
// fail with error 1449. Unless deleted is zero, an account that was created with SQL after that time stays.
func (s *Session) DropUser(ctx context.Context, account Account, deleted time.Time) (result DropResult, err error) {
	have, err := s.readUser(ctx, account)
	if err != nil || !have.exists || have.isNewerThan(deleted) {
		return result, err
	}
	if result.Defined, err = s.readDefinedObjects(ctx, account); err != nil {
		return result, err
	}
	statement := "ALTER USER " + account.String() + " DISCARD OLD PASSWORD ACCOUNT LOCK"
	if result.Dropped = result.Defined == ""; result.Dropped {
		statement = "DROP USER " + account.String()
	}
	if result.Dropped || !have.locked {
		if err := s.write(ctx, statement, statement); err != nil {
			return DropResult{}, err
		}
	}
	return result, s.endSessions(ctx, map[string]bool{account.Name: true})
}

// isNewerThan reports whether the account is not that of a MySQLUser that was deleted at a time. The age of the
// password decides only without a mark, because a client can change its own.
func (u storedUser) isNewerThan(deleted time.Time) bool {
	return !deleted.IsZero() && u.id == "" && (u.passwordSet == 0 || u.passwordSet > deleted.Unix())
}

// readDefinedObjects names the first five stored objects whose definer is the account, and counts the others.
func (s *Session) readDefinedObjects(ctx context.Context, a Account) (string, error) {
	const shown = 5
	where := " WHERE DEFINER = " + a.definer()
	var selects []string
	for _, source := range [][2]string{
		{"'trigger ', TRIGGER_SCHEMA, '.', TRIGGER_NAME", "TRIGGERS"},
		{"'view ', TABLE_SCHEMA, '.', TABLE_NAME", "VIEWS"},
		{"'routine ', ROUTINE_SCHEMA, '.', ROUTINE_NAME", "ROUTINES"},
		{"'event ', EVENT_SCHEMA, '.', EVENT_NAME", "EVENTS"},
	} {
		selects = append(selects, "SELECT CAST(CONCAT("+source[0]+") AS BINARY) AS name FROM information_schema."+source[1]+where)
	}
	rows, err := s.query(ctx, strings.Join(selects, " UNION ALL ")+" ORDER BY name")
	if err != nil {
		return "", fmt.Errorf("list the account's stored objects: %w", err)
	}
	names := slices.Concat(rows...)
	if n := len(names); n > shown {
		names = append(names[:shown], fmt.Sprintf("and %d more", n-shown))
	}
	return strings.Join(names, ", "), nil
}

func (s *Session) readUser(ctx context.Context, a Account) (u storedUser, err error) {
	err = s.conn.QueryRowContext(ctx, `SELECT TRUE, plugin, COALESCE(authentication_string, ''),
			COALESCE(User_attributes ->> '$.additional_password', ''), max_user_connections, password_expired = 'Y',
			account_locked = 'Y', NOT (password_lifetime <=> 0), `+columnID+`,
			COALESCE(UNIX_TIMESTAMP(password_last_changed), 0), `+columnExpires+`
		FROM mysql.user WHERE User = ? AND Host = ?`, a.Name, a.Host).
		Scan(&u.exists, &u.plugin, &u.primary, &u.secondary, &u.maxConnections, &u.expired, &u.locked, &u.passwordExpires, &u.id, &u.passwordSet, &u.expires)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return u, fmt.Errorf("read the account: %w", err)
	}
	return u, nil
}
