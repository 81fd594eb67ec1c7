// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// awaitPassword waits until every member accepts that password for the application.
func (w *world) awaitPassword(password string) {
	w.t.Helper()
	l := w.owner()
	l.password = password
	for _, name := range w.ha.inSync {
		w.eventually(name+" lets the application in with "+password, func() bool { return w.open(name, l).PingContext(w.t.Context()) == nil })
	}
}

// A password that a user or Vault changed with SQL must survive restarts. If a restarted instance reverted to the
// Secret, the application would be locked out once that instance became the primary.
func TestPasswordChangedWithSQLPersists(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.admin("db-0").exec("ALTER USER app IDENTIFIED BY 'by SQL'")
	w.awaitPassword("by SQL")

	w.crash("db-1")()
	w.awaitPassword("by SQL")
	w.execUnlogged("db-1", "DROP USER "+naming.AccountClone)
	w.eventually("the operator's account is back", func() bool { return w.admin("db-1").try("SHOW CREATE USER "+naming.AccountClone) == nil })
	w.awaitPassword("by SQL")
	w.changePrimary()
	w.awaitPassword("by SQL")

	w.secrets[naming.KeyAppPassword] = "by Secret"
	for _, n := range w.instances {
		n.writeSecrets()
	}
	w.awaitPassword("by Secret")
	w.admin(w.ha.primary).exec("ALTER USER app IDENTIFIED BY 'by SQL again'")
	w.awaitPassword("by SQL again")
	w.crash("db-0")()
	w.awaitPassword("by SQL again")
	w.equal()
}

// The kubelet updates a mounted Secret up to two minutes late. A new primary must not set the outdated password from
// its mount, which would lock the application out.
func TestNewPrimaryIgnoresOutdatedSecret(t *testing.T) {
	w := newWorld(t, 2)
	w.instances["db-1"].setup.Timeouts.Mount = 10 * waitTimeout
	w.build(2)
	w.secrets[naming.KeyAppPassword] = "of today"
	w.instances["db-0"].writeSecrets()
	w.awaitPassword("of today")
	w.changePrimary()
	application := w.open("db-1", w.owner())
	application.SetMaxIdleConns(0) // each ping logs in
	w.consistently("db-1", "it lets the application in", func(*wire.Snapshot) bool { return application.PingContext(t.Context()) == nil })

	// If the cluster is recreated over the same volumes with a different Secret, that password must apply at once.
	w.secrets[naming.KeyAppPassword] = "of tomorrow"
	w.instances["db-1"].writeSecrets()
	w.awaitPassword("of tomorrow")
}
