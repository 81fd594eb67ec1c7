// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	initialRunning   = wire.InitialSQLState_INITIAL_SQL_STATE_RUNNING
	initialCompleted = wire.InitialSQLState_INITIAL_SQL_STATE_COMPLETED
	initialFailed    = wire.InitialSQLState_INITIAL_SQL_STATE_FAILED
)

// awaitInitialSQL repeats a request to the primary until it has a state, and returns the failure.
func (w *world) awaitInitialSQL(name string, attempt int32, text string, want wire.InitialSQLState) (failure string) {
	w.t.Helper()
	w.eventually("the initial SQL of "+name+" is "+want.String(), func() bool {
		primary, err := w.pool.InitialSQL(w.instances[w.ha.primary].key())
		w.must(err)
		reply, err := primary.Apply(w.t.Context(), &wire.InitialSQLRequest{
			Term: &wire.PrimaryTerm{ClusterUid: w.ha.uid, Epoch: w.ha.epoch}, Database: name, ObjectUid: "uid", Attempt: attempt,
			Files: []*wire.InitialSQLFile{{Name: "a.sql", Content: []byte(text)}},
		})
		if failure = reply.GetFailure(); failure != "" && want != initialFailed {
			w.t.Fatal(failure)
		}
		return err == nil && reply.GetState() == want
	})
	return failure
}

func TestInitialSQLRunsOnceAcrossFailover(t *testing.T) {
	const (
		schema = `CREATE TABLE IF NOT EXISTS t (id SERIAL PRIMARY KEY, n INT); INSERT INTO t (n) VALUES (1);
			CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 7; CREATE VIEW v AS SELECT SUM(n) AS n FROM t;
			CREATE FUNCTION f() RETURNS INT RETURN (SELECT n FROM v);`
		endless = schema + "\nDO SLEEP(3600);"
	)
	w := newWorld(t, 2)
	for name, n := range w.instances {
		n.setup.PodUID = name
		n.install(nil)
	}
	w.build(2)
	startEndless := func(name string) {
		primary := w.admin("db-0")
		primary.exec("CREATE DATABASE " + name)
		w.awaitInitialSQL(name, 1, endless, initialRunning)
		w.eventually("the last statement runs", func() bool {
			return primary.query("SELECT DB FROM performance_schema.processlist WHERE INFO LIKE 'DO SLEEP%'") == name
		})
	}

	startEndless("drained")
	w.drain() // a switchover that is then aborted
	w.awaitClosed()
	w.openAll()
	if got := w.awaitInitialSQL("drained", 1, schema, initialFailed); !strings.HasPrefix(got, "a.sql, line 4: ") {
		t.Errorf("the failure after a switchover is %q", got)
	}

	startEndless("shop")
	w.admin("db-0").exec("CREATE DATABASE quick")
	w.awaitInitialSQL("quick", 1, schema, initialCompleted)
	w.instances["db-0"].kill()
	w.stopReceivers("db-1")
	w.promote("db-1")

	w.awaitInitialSQL("quick", 1, schema, initialCompleted)
	for _, attempt := range []int32{1, 2} {
		if got := w.awaitInitialSQL("shop", attempt, schema, initialFailed); !strings.Contains(got, "a failover") {
			t.Errorf("the failure after a failover is %q", got)
		}
	}
	primary := w.admin("db-1")
	primary.exec("INSERT INTO quick.t (n) VALUES (0)")
	primary.expect("SELECT quick.f(), shop.f()", "8\t1")
	primary.expect("SELECT GROUP_CONCAT(account_locked) FROM mysql.user WHERE User LIKE 'keelson-init-%'", "Y,Y,Y")

	w.must(w.inOneSession("db-1", "DROP DATABASE shop", "CREATE DATABASE shop"))
	w.awaitInitialSQL("shop", 1, schema, initialFailed)
	w.awaitInitialSQL("shop", 2, schema, initialCompleted)
	primary.expect("SELECT shop.f()", "1")
}
