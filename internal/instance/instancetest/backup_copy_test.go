// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// applyUser does what the primary does for a MySQLUser whose Secret has the password published.
func (w *world) applyUser(name, published, password string) {
	w.t.Helper()
	w.applyAccount(admin.User{
		Name: name, Host: "%", Published: published, Password: password, InGracePeriod: true,
		Grants: []grants.Grant{{Privileges: []string{"SELECT"}, Database: database}},
	})
}

func (w *world) applyAccount(user admin.User) {
	w.t.Helper()
	manager := func() (string, error) { return w.secrets[naming.KeyManagerPassword], nil }
	db, err := mysql.OpenPool(w.instances[w.ha.primary].setup.Paths.Socket(), naming.AccountManager, manager, 1)
	w.must(err)
	defer func() { w.must(db.Close()) }()
	s, err := admin.Open(w.t.Context(), db, func() error { return nil })
	w.must(err)
	defer s.Close()
	_, err = s.ApplyUser(w.t.Context(), user)
	w.must(err)
}

func TestPasswordsOfTheSourceDoNotOpenARestoredCopy(t *testing.T) {
	const locked = 3118
	w := newWorld(t, 1)
	w.build(1)
	expect := func(user string, want uint16, passwords ...string) {
		t.Helper()
		for _, password := range passwords {
			if got := w.loginError("db-0", login{user, password, w.owner().tls}); got != want {
				t.Errorf("%s with the password %q gets error %d, want %d", user, password, got, want)
			}
		}
	}
	first := w.secrets[naming.KeyAppPassword]
	w.applyUser("shop", "", "old")
	w.applyUser("shop", "old", "current")
	source := w.admin("db-0")
	source.exec("ALTER USER " + owner + " IDENTIFIED BY 'second' RETAIN CURRENT PASSWORD")
	source.exec("CREATE USER dba IDENTIFIED BY 'by hand'")
	source.exec("GRANT SELECT ON *.* TO dba")
	// This is the data of release 0.5.0, and the account of a MySQLUser as it created it.
	w.must(w.inOneSession("db-0", "SET sql_log_bin = 0", "DROP TABLE mysql.keelson_charset_utf8mb4"))
	source.exec("CREATE USER unmarked IDENTIFIED BY 'earlier' WITH MAX_USER_CONNECTIONS 0 PASSWORD EXPIRE NEVER ACCOUNT UNLOCK")
	expect("shop", 0, "old", "current")
	k := w.volumeTasks()
	if failure := k.tryDump("dump").Error; failure != "" {
		t.Fatal(failure)
	}

	k.base.Cluster.Namespace, w.secrets[naming.KeyAppPassword] = "staging", "of the copy"
	w.instances["db-0"].writeSecrets()
	if got := k.restoreInPlace(task.Restore{SnapshotID: "dump"}).Warning; !strings.Contains(got, "claim them: 'dba'@'%', 'shop'@'%'") {
		t.Errorf("the warning is %q", got)
	}
	expect("shop", locked, "current")
	expect("unmarked", locked, "earlier")
	expect(owner, denied, first, "second")
	expect(owner, 0, "of the copy")
	expect("dba", locked, "by hand")
	w.admin("db-0").exec("ALTER USER dba ACCOUNT UNLOCK")
	expect("dba", 0, "by hand")

	w.applyUser("shop", "", "claimed")
	expect("shop", 0, "claimed")
	expect("shop", denied, "old", "current")
}
