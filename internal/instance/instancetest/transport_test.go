// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func (w *world) mountSSLMode(mode string) {
	for _, n := range w.instances {
		w.must(os.WriteFile(filepath.Join(n.setup.Paths.App, naming.KeyAppSSLMode), []byte(mode), 0o600))
	}
}

// logsIn reports whether a new connection succeeds.
func (w *world) logsIn(name string, l login) bool {
	db := w.open(name, l)
	defer func() { _ = db.Close() }()
	return db.PingContext(w.t.Context()) == nil
}

// The first login without TLS on each mysqld process needs the server's RSA keys, also on a cloned instance.
func TestOptionalTLSAppliesOnlyToApplication(t *testing.T) {
	w := newWorld(t, 2)
	w.mountSSLMode(naming.SSLModePreferred)
	w.build(2)
	plain := login{user: owner, password: w.owner().password}
	admitted := func() bool { return w.logsIn("db-0", plain) && w.logsIn("db-1", plain) }
	w.eventually("the application logs in without TLS", admitted)
	clone := login{user: naming.AccountClone, password: w.secrets[naming.KeyClonePassword]}
	if w.logsIn("db-0", clone) {
		t.Error("the clone account logs in without TLS")
	}
	const withoutTLS = "SELECT GROUP_CONCAT(User) FROM mysql.user WHERE Host != 'localhost' AND ssl_type = ''"
	if got := w.admin("db-1").query(withoutTLS); got != owner {
		t.Errorf("these accounts do not require TLS: %s", got)
	}

	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.crash("db-1")()
	w.changePrimary()
	w.eventually("the application logs in without TLS after a restart and a switchover", admitted)

	w.mountSSLMode(naming.SSLModeRequired)
	for name := range w.instances {
		w.eventually(name+" requires TLS", func() bool {
			return w.admin(name).query("SELECT @@require_secure_transport, ("+withoutTLS+")") == "1\t"
		})
		if w.logsIn(name, plain) {
			t.Errorf("%s admits the application without TLS", name)
		}
	}
	w.awaitPassword(plain.password)
	w.equal()
}
