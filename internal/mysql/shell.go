// SPDX-License-Identifier: Apache-2.0

package mysql

const (
	// inspectPrivileges allow reading all data and the state of the server.
	inspectPrivileges = `SELECT, SHOW VIEW, SHOW DATABASES, SHOW_ROUTINE, PROCESS, REPLICATION CLIENT`
	// managePrivileges allow managing accounts and loading dumps. These privileges must never be added (ADR 0043):
	//   - SUPER, SYSTEM_VARIABLES_ADMIN and SESSION_VARIABLES_ADMIN can set sql_log_bin, gtid_purged and read_only.
	//   - CONNECTION_ADMIN bypasses read_only and offline_mode.
	//   - RELOAD can reset the binlog.
	//   - SYSTEM_USER can change the manager's account, and name it as a definer.
	//
	// MySQL 8.0 lacks the last three and skips the comment; see InitFile80.
	managePrivileges = `CREATE USER, CREATE ROLE, DROP ROLE, ROLE_ADMIN ` +
		`/*!80400 , FLUSH_PRIVILEGES, SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER */`
	// schemaPrivileges are those of GRANT ALL on a schema.
	schemaPrivileges = `SELECT, INSERT, UPDATE, DELETE, CREATE, DROP, REFERENCES, INDEX, ALTER, CREATE TEMPORARY TABLES, ` +
		`LOCK TABLES, EXECUTE, CREATE VIEW, SHOW VIEW, CREATE ROUTINE, ALTER ROUTINE, EVENT, TRIGGER`
)

// shellAccounts returns the statements that create or repair the accounts of `kubectl mysql shell`. They have the
// manager's password, because they can be used only where that password can be read.
//
// MySQL applies only the most specific schema-level grant. The grant on mysql therefore hides the one on %, and a dump
// of another server cannot replace the grant tables.
func (a Accounts) shellAccounts() []string {
	if a.ShellUser == "" {
		return nil
	}
	admin, reader := Quote(a.ShellUser)+`@'localhost'`, Quote(a.ShellReader)+`@'localhost'`
	login := identified(a.ManagerPassword)
	both := admin + ` ` + login + `, ` + reader + ` ` + login + unrestricted + ` ACCOUNT UNLOCK`
	return []string{
		`CREATE USER IF NOT EXISTS ` + both, `ALTER USER ` + both,
		`GRANT ` + inspectPrivileges + ` ON *.* TO ` + reader,
		`GRANT ` + inspectPrivileges + `, ` + managePrivileges + ` ON *.* TO ` + admin + ` WITH GRANT OPTION`,
		`GRANT XA_RECOVER_ADMIN ON *.* TO ` + admin + `, ` + reader,
		`GRANT SELECT ON mysql.* TO ` + admin,
		`GRANT ` + schemaPrivileges + " ON `%`.* TO " + admin + ` WITH GRANT OPTION`,
	}
}

// InitFile80 returns the statements that follow InitFile on MySQL 8.0, where one privilege allows naming a definer.
func InitFile80(a Accounts) string {
	statements := `GRANT SET_USER_ID ON *.* TO ` + Quote(a.ShellUser) + "@'localhost' WITH GRANT OPTION;\n"
	if a.LoaderUser != "" {
		statements += `GRANT SET_USER_ID ON *.* TO ` + remote([]string{a.LoaderUser}) + ";\n"
	}
	return statements
}
