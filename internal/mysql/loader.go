// SPDX-License-Identifier: Apache-2.0

package mysql

// loaderAccount returns the statements that create or repair the account of table restores (ADR 0067) and of
// automatic indexes.
//
// It must never get CONNECTION_ADMIN or SUPER, with which it could write to an instance that is not the open primary.
// SESSION_VARIABLES_ADMIN lets it create a table that is older than the cluster's sql_require_primary_key. The
// privileges are global, because partial_revokes turns a pattern of schemas into a literal name.
func (a Accounts) loaderAccount() []string {
	if a.LoaderUser == "" {
		return nil
	}
	account := remote([]string{a.LoaderUser})
	definition := account + ` ` + identified(a.LoaderPassword) + ` REQUIRE X509` + unrestricted
	return []string{
		`CREATE USER IF NOT EXISTS ` + definition, `ALTER USER ` + definition,
		`GRANT SELECT, INSERT, CREATE, DROP, ALTER, REFERENCES, INDEX, LOCK TABLES, TRIGGER, EVENT, EXECUTE, CREATE VIEW, ` +
			`CREATE ROUTINE, ALTER ROUTINE, CREATE TABLESPACE, SESSION_VARIABLES_ADMIN ` +
			`/*!80400 , SET_ANY_DEFINER, ALLOW_NONEXISTENT_DEFINER */ ON *.* TO ` + account,
	}
}

// LoaderStatements returns the statements that create the account of table restores on a server.
func LoaderStatements(user, password string) []string {
	return Accounts{LoaderUser: user, LoaderPassword: password}.loaderAccount()
}
