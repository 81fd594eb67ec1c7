// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/inspect"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// inspected returns the operator's view of db-0 and db-1, without cached answers.
func (w *world) inspected() inspect.Cluster {
	c := inspect.Cluster{Client: w.pool, Cache: &inspect.Cache{}, Now: time.Now(), Settled: true}
	for _, name := range []string{"db-0", "db-1"} {
		server, err := version.ParseMySQL(w.snapshot(name).GetMysqlVersion())
		w.must(err)
		c.Members = append(c.Members, inspect.Member{Key: w.instances[name].key(), Version: server, Updated: name == "db-1"})
	}
	return c
}

func (w *world) findings(check func(*inspect.Findings)) (checks rollout.Checks) {
	w.t.Helper()
	w.eventually("the preflight has a result", func() bool {
		found := &inspect.Findings{}
		check(found)
		checks = found.Checks()
		return checks.PreflightPending == ""
	})
	return checks
}

func (w *world) replicaDefect(components []string) string {
	w.t.Helper()
	var check rollout.ReplicaCheck
	w.eventually("the replica is checked", func() bool {
		c := w.inspected()
		before := check
		if check = c.Replicas(w.t.Context(), c.Members[0].Version, components); check != before {
			w.t.Logf("%+v", check)
		}
		return check.Pending == ""
	})
	return check.Failed
}

func (n *node) writeSettings(s mycnf.Settings) {
	text, err := json.Marshal(s)
	n.w.must(err)
	n.w.must(os.WriteFile(n.setup.Paths.Settings(), text, 0o600))
}

// mustName checks that a message names exactly some of the objects of the test.
func mustName(t *testing.T, what, message, want string) {
	t.Helper()
	for name := range strings.FieldsSeq("page digests numbers stale stamp legacy") {
		if strings.Contains(message, name) != strings.Contains(want, name) {
			t.Errorf("%s is %q, want it to name: %s", what, message, want)
			return
		}
	}
}

// MySQL 9.7 upgrades these objects without an error, and then cannot open them.
func TestUpgradeChecksFindRemovedHashFunctions(t *testing.T) {
	old, next := mysqld.BinOf(t, "8.4.2"), mysqld.BinOf(t, "9.7.4")
	hashing, native := []string{mycnf.ClassicHashing}, map[string]string{"mysql_native_password": "ON"}
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Paths.Mysqld = filepath.Join(old, "mysqld")
		n.writeSettings(mycnf.Settings{Config: native, Components: hashing}) // 8.4 must ignore the component
	}
	w.bootstrap()
	w.clone("db-1")
	w.openAll()
	app := w.connect("db-0")
	for _, statement := range []string{
		"CREATE TABLE page (id INT PRIMARY KEY, url TEXT, digest CHAR(32) AS (MD5(url)) STORED)",
		"CREATE TABLE note (id INT PRIMARY KEY, body TEXT)",
		"CREATE TABLE books (id INT PRIMARY KEY, library INT, external INT)", "PREPARE s FROM 'SELECT SHA1(?) AS hashes'",
		"CREATE VIEW digests AS SELECT SHA1(body) AS d FROM note",
		"CREATE VIEW numbers AS SELECT MD5(id) AS d FROM note",
		"CREATE TRIGGER stamp BEFORE INSERT ON note FOR EACH ROW SET NEW.body = MD5(NEW.body)",
		"CREATE TABLE gone (id INT PRIMARY KEY)", "CREATE VIEW stale AS SELECT id FROM gone", "DROP TABLE gone",
	} {
		app.exec(statement)
	}
	w.admin("db-0").exec("CREATE USER legacy IDENTIFIED WITH mysql_native_password BY 'x'")
	w.catchUp("db-1")
	change := upgrade.SettingsChange{Series: "8.4", From: native, To: map[string]string{"partial_revokes": "ON"}}
	checks := w.findings(func(f *inspect.Findings) { w.inspected().Settings(t.Context(), change, f) })
	if mustName(t, "the lockout", checks.PreflightFailed, "legacy"); strings.Contains(checks.PreflightFailed, "partial_revokes") {
		t.Errorf("the operator's own accounts hold a change: %s", checks.PreflightFailed)
	}
	facts := upgrade.Facts{From: version.MySQL{Major: 8, Minor: 4}, To: version.MySQL{Major: 9, Minor: 7, Patch: 4}}
	checks = w.findings(func(f *inspect.Findings) { w.inspected().Upgrade(t.Context(), facts, f) })
	mustName(t, "the blocker", checks.PreflightFailed, "page digests numbers legacy")
	mustName(t, "the warning", *checks.Warning, "stamp library external hashes")

	replica := w.instances["db-1"]
	replica.writeSettings(mycnf.Settings{})
	w.restartWith("db-1", next, func(*wire.VersionOrder) {})
	w.learn("db-1")
	w.grow("db-1")
	if got := w.replicaDefect(nil); !strings.Contains(got, "cannot open app.digests") || !strings.Contains(got, "and 2 more") {
		t.Errorf("the defect is %q, want digests, numbers and page", got)
	}

	replica.writeSettings(mycnf.Settings{Components: hashing})
	for range 2 { // the second start finds it installed
		replica.terminate()
		replica.awaitExit()
		replica.start()
		w.learn("db-1")
		w.sendRoles()
		mustName(t, "the defect with the component", w.replicaDefect(hashing), "page numbers")
	}
	if replica.logged("Cannot load component") {
		t.Error("the component was installed twice")
	}
}
