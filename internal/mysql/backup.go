// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"fmt"
)

// backupAccount returns the statements that create or repair the account of backup Jobs. It can clone and dump, but
// neither write nor replicate.
func (a Accounts) backupAccount() []string {
	if a.BackupUser == "" {
		return nil
	}
	account := remote([]string{a.BackupUser})
	definition := account + ` ` + identified(a.BackupPassword) + ` REQUIRE X509` + unrestricted
	return []string{
		`CREATE USER IF NOT EXISTS ` + definition, `ALTER USER ` + definition,
		`GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, RELOAD, PROCESS, REPLICATION CLIENT, SHOW_ROUTINE, BACKUP_ADMIN, ` +
			`CREATE TEMPORARY TABLES, XA_RECOVER_ADMIN, CONNECTION_ADMIN ON *.* TO ` + account,
	}
}

// AdminFile returns an init file that gives a temporary server a local administrator.
func AdminFile(user, password string) string {
	account := Quote(user) + `@'localhost'`
	definition := account + ` ` + identified(password) + unrestricted + ` ACCOUNT UNLOCK`
	return fmt.Sprintf("CREATE USER IF NOT EXISTS %[1]s;\nALTER USER %[1]s;\nGRANT ALL ON *.* TO %[2]s WITH GRANT OPTION;\n",
		definition, account)
}

// SetRestoredAccounts prepares restored data for its cluster, on a server without a binlog. It sets the backup account,
// with which the first instance clones the data, and gives the application's account the password from the Secret.
// That account keeps its restored privileges; if the data does not have it, it is created as for a new cluster.
func SetRestoredAccounts(ctx context.Context, db *sql.DB, database string, a Accounts) error {
	var plugin string
	err := db.QueryRowContext(ctx, `SELECT COALESCE(MAX(plugin), '') FROM mysql.user WHERE User = ? AND Host = '%'`,
		a.Owner).Scan(&plugin)
	if err != nil {
		return classify("look up the application's account", err)
	}
	statements := append(a.backupAccount(), `DROP USER IF EXISTS `+Quote(a.SecretUser)+`@'localhost'`)
	if plugin == "" {
		statements = append(statements, InitialData{Accounts: a, Database: database}.application()...)
	} else {
		statements = append(statements, a.recordPassword(),
			`ALTER USER `+remote([]string{a.Owner})+` `+IdentifiedBy(plugin, a.OwnerPassword))
	}
	for _, statement := range statements {
		if _, err := db.ExecContext(ctx, statement); err != nil {
			return classify("set the accounts of the restored data", err)
		}
	}
	return nil
}
