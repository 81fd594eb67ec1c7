// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// NativePlugin is off by default in MySQL 8.4, and removed in 9.0.
const NativePlugin = "mysql_native_password"

// Account is an account or a role on the source.
type Account struct {
	User, Host string
	Plugin     string
	// Hash is the authentication string in hexadecimal.
	Hash string
	// Options are the clauses of ALTER USER from REQUIRE to the password's expiry.
	Options                   string
	Locked, HasSecondPassword bool
	// Grants are the lines of SHOW GRANTS.
	Grants []string
	Roles  []Role
}

// Role is a role that an account has.
type Role struct {
	// Name is quoted.
	Name           string
	Admin, Default bool
}

// Name returns the name of an account for a statement or a message.
func Name(user, host string) string { return identifier.Quote(user) + "@" + identifier.Quote(host) }

func (a Account) String() string { return Name(a.User, a.Host) }

// WithoutLoginOf removes the password of the import's own account, unless it may write and could be an application's.
func (a Account) WithoutLoginOf(importer string) Account {
	writes := slices.ContainsFunc(a.Grants, func(line string) bool { return strings.Contains(line, "INSERT") || strings.Contains(line, all) })
	if a.User == importer && !writes && len(a.Roles) == 0 {
		a.Plugin, a.Hash, a.Locked = "", "", true
	}
	return a
}

// Omitted reports whether a user is anonymous, or belongs to MySQL, a provider or the operator.
func Omitted(user string) bool {
	const prefixes = `mysql. keelson debian-sys-maint rdsadmin rdsrepladmin rdsproxyadmin azure_superuser cloudsqlimport
		cloudsqlexport cloudsqlreplica cloudsqlapplier cloudsqloneshot cloudsqlobservabilityadmin`
	return user == "" || slices.ContainsFunc(strings.Fields(prefixes), func(prefix string) bool { return strings.HasPrefix(user, prefix) })
}

// Target is what the cluster supports.
type Target struct{ NativePlugin bool }

// KeepsPassword reports whether an account gets its password. Any other is locked, and serves only as a definer.
func (t Target) KeepsPassword(a Account) bool {
	return a.User != "root" &&
		(a.Plugin == "caching_sha2_password" || a.Plugin == "sha256_password" || a.Plugin == NativePlugin && t.NativePlugin)
}

func (t Target) login(a Account) string {
	identified, lock := " IDENTIFIED WITH "+a.Plugin, " ACCOUNT UNLOCK"
	if a.Hash != "" {
		identified += " AS 0x" + a.Hash
	} else {
		identified += " BY ''"
	}
	if !t.KeepsPassword(a) {
		identified = " IDENTIFIED WITH caching_sha2_password BY RANDOM PASSWORD"
	}
	if a.Locked || !t.KeepsPassword(a) {
		lock = " ACCOUNT LOCK"
	}
	return a.String() + identified + " " + a.Options + lock
}

// Record is the state in which an account was copied. Comparing with it, and not with the cluster, works across
// versions and leaves the cluster's own accounts alone.
type Record struct {
	Name string `json:"name"`
	// Login is a digest of the password and the options.
	Login  string   `json:"login"`
	Grants []string `json:"grants,omitempty"`
	Roles  []string `json:"roles,omitempty"`
}

// Records returns the state that Changes brings about.
func (t Target) Records(list []Account) []Record {
	records := make([]Record, len(list))
	for i, a := range list {
		records[i] = t.record(a)
	}
	return records
}

func (t Target) record(a Account) Record {
	digest := sha256.Sum256([]byte(t.login(a)))
	r := Record{Name: a.String(), Login: hex.EncodeToString(digest[:]), Grants: a.grantStatements()}
	for _, role := range a.Roles {
		r.Roles = append(r.Roles, role.Name)
	}
	return r
}

// Statement is one change. Its Summary has no credential.
type Statement struct{ Summary, Text string }

// Changes returns the statements that turn the recorded accounts into the current ones. They may be repeated.
func (t Target) Changes(recorded []Record, current []Account) []Statement {
	before := map[string]Record{}
	for _, r := range recorded {
		before[r.Name] = r
	}
	var logins []Statement
	var rest []string
	for _, a := range current {
		now := t.record(a)
		old, summary := before[now.Name], "set the password of "+now.Name
		delete(before, now.Name)
		if old.Name == "" {
			logins = append(logins, Statement{summary, "CREATE USER IF NOT EXISTS " + t.login(a)})
		} else if old.Login != now.Login {
			logins = append(logins, Statement{summary, "ALTER USER " + t.login(a)})
		}
		rest = append(rest, regrant(old, now)...)
	}
	for _, r := range recorded {
		if _, dropped := before[r.Name]; dropped {
			rest = append(rest, retire(r, current))
		}
	}
	for _, text := range rest {
		logins = append(logins, Statement{text, text})
	}
	return logins
}

// retire locks an account that no longer exists, because it may be a definer. It drops one whose user remains with
// another host, because that user's clients could otherwise match the locked account.
func retire(r Record, current []Account) string {
	if slices.ContainsFunc(current, func(a Account) bool { return strings.HasPrefix(r.Name, identifier.Quote(a.User)+"@") }) {
		return "DROP USER IF EXISTS " + r.Name
	}
	return "ALTER USER IF EXISTS " + r.Name + " ACCOUNT LOCK"
}

// regrant revokes only if it must, because the account's clients may already be connected. It always repeats the
// grants on routines, which the cluster has lost if the source has dropped a routine and created it again.
func regrant(old, now Record) (statements []string) {
	if slices.Equal(old.Grants, now.Grants) {
		return slices.DeleteFunc(now.Grants, func(line string) bool {
			return !strings.Contains(line, " ON PROCEDURE ") && !strings.Contains(line, " ON FUNCTION ") && !strings.Contains(line, " ON LIBRARY ")
		})
	}
	if slices.ContainsFunc(old.Grants, func(line string) bool { return !isCovered(line, now.Grants) }) {
		statements = []string{"REVOKE ALL PRIVILEGES, GRANT OPTION FROM " + now.Name}
		for _, role := range old.Roles {
			statements = append(statements, "REVOKE "+role+" FROM "+now.Name)
		}
	}
	return append(statements, now.Grants...)
}
