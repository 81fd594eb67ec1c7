// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// openSession starts a server with a value of lower_case_table_names, which must be set at initialization.
func openSession(t *testing.T, lowerCase string) (*mysqld.Server, *Session) {
	t.Helper()
	dir, err := os.MkdirTemp("", "kad") //nolint:usetesting // the path of a socket may have at most 107 characters
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	socket := filepath.Join(dir, "s")
	flags := []string{
		"--no-defaults", "--datadir=" + filepath.Join(dir, "data"), "--lower-case-table-names=" + lowerCase, "--skip-log-bin",
		"--innodb-flush-log-at-trx-commit=0",
	}
	mysqld.Initialize(t, append(slices.Clone(flags), "--initialize-insecure")...)
	server := mysqld.Start(t, socket, append(flags, "--socket="+socket, "--skip-networking", "--mysqlx=OFF")...)
	db, err := mysql.OpenPool(socket, "root", func() (string, error) { return "", nil }, 1)
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	session, err := Open(t.Context(), db, func() error { return nil })
	must(t, err)
	t.Cleanup(session.Close)
	return server, session
}

// rowOperations returns how many rows the session reads or writes during work, including those of temporary tables.
func rowOperations(t *testing.T, s *Session, work func()) int {
	t.Helper()
	count := func() (n int) {
		must(t, s.conn.QueryRowContext(t.Context(), `SELECT SUM(VARIABLE_VALUE) FROM performance_schema.session_status
			WHERE VARIABLE_NAME LIKE 'Handler\_read%' OR VARIABLE_NAME = 'Handler_write'`).Scan(&n))
		return n
	}
	work() // fills the dictionary cache
	before := count()
	work()
	return count() - before
}

// addTenants creates databases, and accounts with a row in every grant table.
func addTenants(t *testing.T, server *mysqld.Server, from, to int) {
	t.Helper()
	var script strings.Builder
	for i := from; i < to; i++ {
		fmt.Fprintf(&script, `CREATE DATABASE d%[1]d; CREATE USER u%[1]d; GRANT PROCESS, BACKUP_ADMIN ON *.* TO u%[1]d;
			GRANT SELECT ON d%[1]d.* TO u%[1]d; GRANT SELECT, UPDATE (c) ON shop.t TO u%[1]d; GRANT r TO u%[1]d;
			GRANT EXECUTE ON PROCEDURE shop.p TO u%[1]d; GRANT PROXY ON r TO u%[1]d;`, i)
	}
	server.Query(t, script.String())
}

func TestChecksReadOnlyTheirOwnRows(t *testing.T) {
	for _, lowerCase := range []string{"0", "1"} {
		t.Run("lower_case_table_names="+lowerCase, func(t *testing.T) {
			t.Parallel()
			server, s := openSession(t, lowerCase)
			server.Query(t, "CREATE DATABASE shop; CREATE TABLE shop.t (c INT); CREATE PROCEDURE shop.p() DO 1; CREATE ROLE r")
			measure := func() map[string]int {
				return map[string]int{
					"user": rowOperations(t, s, func() {
						_, err := s.ApplyUser(t.Context(), User{
							Account: Account{"api", "%"}, Password: "p", Published: "p",
							Grants: []grants.Grant{{Privileges: []string{"SELECT"}, Database: "shop"}},
						})
						must(t, err)
					}),
					"database": rowOperations(t, s, func() {
						_, _, err := s.ApplyDatabase(t.Context(), Database{Name: "Tenant", Collation: "latin1_bin"})
						must(t, err)
					}),
				}
			}
			const few, many = 20, 100
			addTenants(t, server, 0, few)
			small := measure()
			addTenants(t, server, few, many)
			for check, large := range measure() {
				t.Logf("%s: %d row operations beside %d tenants, %d beside %d", check, small[check], few, large, many)
				// A scan costs at least one operation for each tenant.
				if large-small[check] >= (many-few)/2 {
					t.Errorf("the cost of checking one %s grows with the number of the others", check)
				}
			}
			t.Run("the privileges are those of information_schema", func(t *testing.T) { testPrivilegeNames(t, server, s) })
			t.Run("the creator of a routine keeps its privileges", func(t *testing.T) { testCreator(t, server, s) })
		})
	}
}

// testPrivilegeNames grants each privilege alone, so that two swapped columns are noticed.
func testPrivilegeNames(t *testing.T, server *mysqld.Server, s *Session) {
	t.Helper()
	server.Query(t, "CREATE USER everything; GRANT ALL ON *.* TO everything; GRANT ALL ON shop.* TO everything")
	for table, target := range map[string]grants.Target{
		"USER_PRIVILEGES": {Level: grants.Global}, "SCHEMA_PRIVILEGES": {Level: grants.Database, Schema: "shop"},
	} {
		names := server.Query(t, "SELECT PRIVILEGE_TYPE FROM information_schema."+table+" WHERE GRANTEE LIKE '_everything%'")
		account := Account{table, "%"}
		server.Query(t, "CREATE USER "+account.String())
		for name := range strings.SplitSeq(names+"\nGRANT OPTION", "\n") {
			change := grants.Change{Target: target, Names: []string{name}}
			_, err := s.changePrivileges(t.Context(), account, change)
			must(t, err)
			got, err := s.readPrivileges(t.Context(), account)
			must(t, err)
			if diff := cmp.Diff([]grants.Privilege{{Target: target, Name: name}}, got); diff != "" {
				t.Errorf("after GRANT %s (-want +got):\n%s", describe(change), diff)
			}
			change.Revoke = true
			_, err = s.changePrivileges(t.Context(), account, change)
			must(t, err)
		}
	}
}

func testCreator(t *testing.T, server *mysqld.Server, s *Session) {
	t.Helper()
	server.Query(t, "CREATE DATABASE My_app; CREATE PROCEDURE My_app.other() DO 1")
	apply := func(privilege string) string {
		result, err := s.ApplyUser(t.Context(), User{
			Account: Account{"creator", "%"}, Password: "p", Published: "p",
			Grants: []grants.Grant{{Privileges: []string{privilege}, Database: "My_app"}},
		})
		must(t, err)
		return strings.ToLower(strings.Join(append(result.Changes, result.Failures...), "; "))
	}
	apply("CREATE ROUTINE")
	db, err := sql.Open("mysql", "creator:p@unix("+server.Socket+")/My_app?multiStatements=true")
	must(t, err)
	t.Cleanup(func() { must(t, db.Close()) })
	_, err = db.ExecContext(t.Context(), "CREATE PROCEDURE Own() DO 1; CREATE FUNCTION other() RETURNS INT RETURN 1")
	must(t, err)
	server.Query(t, "GRANT EXECUTE ON PROCEDURE My_app.other TO creator")
	if got, want := apply("CREATE ROUTINE"), "revoke execute on procedure `my_app`.`other`"; got != want {
		t.Errorf("the changes are %q, want %q", got, want)
	}
	_, err = db.ExecContext(t.Context(), "CALL Own(); DO other(); DROP PROCEDURE Own")
	must(t, err)
	if got := apply("SELECT"); !strings.Contains(got, "revoke alter routine, execute on function") {
		t.Errorf("without CREATE ROUTINE, the changes are only %q", got)
	}
}
