// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Accounts are those that every server of a cluster has, with the passwords of the Secrets.
type Accounts struct {
	ManagerUser, ManagerPassword string
	CloneUser, ClonePassword     string
	CatchupUser, CatchupPassword string
	// Members are the accounts that members replicate with. They are on every server, though only a primary unlocks them: a
	// statement that names one goes to the replicas too, and would stop those that do not know it.
	Members              []string
	Owner, OwnerPassword string // of the application; may be empty
	SecretUser           string // remembers OwnerPassword; see SetOwner
	// Mounted is when OwnerPassword came to this pod, where its Secret may have been changed since; zero: it has not been.
	Mounted time.Time
}

// InitialData is what a new cluster has.
type InitialData struct {
	Accounts
	Database string // may be empty
}

// InitializeFile returns the statements that mysqld executes while it makes a new datadir, which it does without a binlog:
// no GTID may exist before the cluster does (I9).
func InitializeFile(f InitialData) string {
	var b strings.Builder
	for _, statement := range slices.Concat(f.own(), f.application(), []string{`DROP USER IF EXISTS 'root'@'localhost'`}) {
		b.WriteString(statement + ";\n")
	}
	return b.String()
}

// unrestricted frees an account of the operator from what the cluster's settings ask of all others.
const unrestricted = ` WITH MAX_USER_CONNECTIONS 1000 PASSWORD EXPIRE NEVER`

// own returns the statements that make the operator's own accounts what they must be, whether or not they are there. Somebody may
// have dropped them, or loaded a dump of another server over them.
func (a Accounts) own() []string {
	var out []string
	for _, one := range []struct{ account, password, require, first, rights string }{
		{quote(a.ManagerUser) + `@'localhost'`, a.ManagerPassword, ``, ``, `GRANT ALL ON *.* TO %s WITH GRANT OPTION`},
		{quote(a.CloneUser) + `@'%'`, a.ClonePassword, ` REQUIRE X509`, ``, `GRANT BACKUP_ADMIN, CONNECTION_ADMIN ON *.* TO %s`},
		{quote(a.CatchupUser) + `@'%'`, a.CatchupPassword, ` REQUIRE X509`, ` ACCOUNT LOCK`, `GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO %s`},
	} {
		is := one.account + ` ` + identified(one.password) + one.require + unrestricted
		out = append(out, `CREATE USER IF NOT EXISTS `+is+one.first, `ALTER USER `+is, fmt.Sprintf(one.rights, one.account))
	}
	if len(a.Members) > 0 {
		out = append(out, memberAccounts(a.Members)...)
	}
	return out
}

// memberAccounts returns the statements that make accounts for members: with all rights, and locked with a password that nobody knows
// until a primary lets one in.
func memberAccounts(names []string) []string {
	nobody := identified(rand.Text())
	var made []string
	for _, name := range names {
		made = append(made, remote([]string{name})+` `+nobody)
	}
	return []string{
		`CREATE USER IF NOT EXISTS ` + strings.Join(made, `, `) + ` REQUIRE X509` + unrestricted + ` ACCOUNT LOCK`,
		`GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO ` + remote(names),
	}
}

func (f InitialData) application() []string {
	var out []string
	if f.Database != "" {
		out = append(out, fmt.Sprintf(`CREATE DATABASE %s`, quoteName(f.Database)))
	}
	if f.Owner == "" {
		return out
	}
	owner := quote(f.Owner) + `@'%'`
	out = append(out, fmt.Sprintf(`CREATE USER %s %s REQUIRE SSL`, owner, identified(f.OwnerPassword)), f.remember())
	if f.Database != "" {
		// _ and % are patterns in the name of a database that is granted on.
		pattern := strings.NewReplacer(`_`, `\_`, `%`, `\%`).Replace(f.Database)
		out = append(out, fmt.Sprintf(`GRANT ALL ON %s.* TO %s`, quoteName(pattern), owner))
	}
	return out
}

// InitFile returns the statements that mysqld executes at each start before it listens: the operator's accounts as the Secret has them
// now, every replication account locked, nothing binlogged. The application's is not among them: see SetOwner. It ends with the first that
// fails, and the server goes on without the rest: locks come first. A session's statements about accounts are logged without what
// identifies these, but not those of this file.
func InitFile(a Accounts) string {
	var b strings.Builder
	b.WriteString("SET SESSION sql_log_bin = 0, SESSION sql_log_off = 1;\n")
	for _, statement := range slices.Concat(locks(append([]string{a.CatchupUser}, a.Members...), nil), a.own()) {
		b.WriteString(statement + ";\n")
	}
	return b.String()
}
