// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
)

// Accounts are the accounts on every server of a cluster, with their passwords from the Secrets.
type Accounts struct {
	ManagerUser, ManagerPassword string
	CloneUser, ClonePassword     string
	CatchupUser, CatchupPassword string
	BackupUser, BackupPassword   string // may be empty
	LoaderUser, LoaderPassword   string // may be empty
	// ShellUser and ShellReader are the accounts of `kubectl mysql shell`. Both may be empty.
	ShellUser, ShellReader string
	// Members are the replication accounts of the members. Only a primary unlocks them, but they exist on every server: a
	// statement that names one is replicated and would stop a replica that lacks it.
	Members              []string
	Owner, OwnerPassword string // of the application; may be empty
	SecretUser           string // records OwnerPassword; see SetOwner
	// Mounted is when OwnerPassword reached this pod, if the Secret may have changed since. It is zero if the password is
	// known to be current.
	Mounted time.Time
}

// InitialData is the content of a new cluster.
type InitialData struct {
	Accounts
	Database string // may be empty
}

// InitializeFile returns the statements that mysqld runs while it initializes a data directory. It does so without a
// binlog, because no GTID may exist before the cluster does (I9).
func InitializeFile(f InitialData) string {
	var b strings.Builder
	// The initializing session ignores the option, and the application's database would get the built-in collation.
	b.WriteString("SET SESSION collation_server = @@GLOBAL.collation_server;\n")
	for _, statement := range slices.Concat(f.own(), f.application(), RecordGeneration(), []string{`DROP USER IF EXISTS 'root'@'localhost'`}) {
		b.WriteString(statement + ";\n")
	}
	return b.String()
}

// unrestricted exempts an operator account from the cluster's connection limit and password expiry.
const unrestricted = ` WITH MAX_USER_CONNECTIONS 1000 PASSWORD EXPIRE NEVER`

// own returns the statements that create or repair the operator's accounts. A user may have dropped them, or imported
// another server's dump over them.
func (a Accounts) own() []string {
	var out []string
	for _, one := range []struct{ account, password, require, first, privileges string }{
		{Quote(a.ManagerUser) + `@'localhost'`, a.ManagerPassword, ``, ``, `GRANT ALL ON *.* TO %s WITH GRANT OPTION`},
		{Quote(a.CloneUser) + `@'%'`, a.ClonePassword, ` REQUIRE X509`, ``, `GRANT BACKUP_ADMIN, CONNECTION_ADMIN ON *.* TO %s`},
		{Quote(a.CatchupUser) + `@'%'`, a.CatchupPassword, ` REQUIRE X509`, ` ACCOUNT LOCK`, `GRANT REPLICATION SLAVE, REPLICATION CLIENT, CONNECTION_ADMIN ON *.* TO %s`},
	} {
		is := one.account + ` ` + identified(one.password) + one.require + unrestricted
		out = append(out, `CREATE USER IF NOT EXISTS `+is+one.first, `ALTER USER `+is, fmt.Sprintf(one.privileges, one.account))
	}
	out = slices.Concat(out, a.backupAccount(), a.loaderAccount())
	if len(a.Members) > 0 {
		out = append(out, memberAccounts(a.Members)...)
	}
	return append(out, a.shellAccounts()...)
}

// memberAccounts returns the statements that create the members' accounts. They have all their privileges, but are
// locked and have a random password until a primary admits them.
func memberAccounts(names []string) []string {
	randomPassword := identified(rand.Text())
	var made []string
	for _, name := range names {
		made = append(made, remote([]string{name})+` `+randomPassword)
	}
	return []string{
		`CREATE USER IF NOT EXISTS ` + strings.Join(made, `, `) + ` REQUIRE X509` + unrestricted + ` ACCOUNT LOCK`,
		`GRANT REPLICATION SLAVE, CONNECTION_ADMIN ON *.* TO ` + remote(names),
	}
}

func (f InitialData) application() []string {
	var out []string
	if f.Database != "" {
		out = append(out, fmt.Sprintf(`CREATE DATABASE IF NOT EXISTS %s`, identifier.Quote(f.Database)))
	}
	if f.Owner == "" {
		return out
	}
	owner := Quote(f.Owner) + `@'%'`
	out = append(out, fmt.Sprintf(`CREATE USER %s %s REQUIRE SSL`, owner, identified(f.OwnerPassword)), f.recordPassword())
	if f.Database != "" {
		// In a GRANT, _ and % in a database name are wildcards.
		pattern := strings.NewReplacer(`_`, `\_`, `%`, `\%`).Replace(f.Database)
		out = append(out, fmt.Sprintf(`GRANT ALL ON %s.* TO %s`, identifier.Quote(pattern), owner))
	}
	return out
}

// InitFile returns the statements that mysqld runs at each start before it accepts connections. They lock every
// replication account and update the operator's accounts from the Secret, without binary logging. The application's
// account is handled by SetOwner.
//
// The server skips everything after a failed statement, so the locks come first. The general log is turned off,
// because credentials are masked in a session's account-management statements but not in those of an init file.
func InitFile(a Accounts) string {
	var b strings.Builder
	b.WriteString("SET SESSION sql_log_bin = 0, SESSION sql_log_off = 1;\n")
	for _, statement := range slices.Concat(locks(append([]string{a.CatchupUser}, a.Members...), nil), a.own()) {
		b.WriteString(statement + ";\n")
	}
	return b.String()
}

// InstallComponents returns the part of an init file that installs the components that are not installed yet. A second
// INSTALL COMPONENT would log an error at every start.
func InstallComponents(names []string) string {
	var b strings.Builder
	for _, name := range names {
		urn := Quote("file://" + name)
		b.WriteString(conditionally(`NOT EXISTS (SELECT 1 FROM mysql.component WHERE component_urn = `+urn+`)`, `INSTALL COMPONENT `+urn))
	}
	return b.String()
}

// conditionally returns the part of an init file that runs a statement if a condition holds. Only a procedure can.
func conditionally(condition, statement string) string {
	return fmt.Sprintf(`DROP PROCEDURE IF EXISTS mysql.keelson_install;
DELIMITER $$
CREATE PROCEDURE mysql.keelson_install() IF %s THEN %s; END IF$$
DELIMITER ;
CALL mysql.keelson_install();
DROP PROCEDURE mysql.keelson_install;
`, condition, statement)
}
