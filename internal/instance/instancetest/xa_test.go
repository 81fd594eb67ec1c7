// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/xa"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// confusable are XIDs of which a starting MySQL finds only one. MySQL 8.0 also takes the last two to be equal.
var confusable = []string{"X'61',X'',9", "X'62',X'',7", "X'63',X'',5", "X'64',X'',3", "X'0001',X'',2", "X'0002',X'',2"}

// prepareXA prepares a transaction for each XID, which insert the rows from first.
func (w *world) prepareXA(first int, xids ...string) {
	w.t.Helper()
	var script strings.Builder
	for i, xid := range xids {
		fmt.Fprintf(&script, "XA START %[1]s; INSERT INTO app.t VALUES (%[2]d); XA END %[1]s; XA PREPARE %[1]s;", xid, first+i)
	}
	w.script(w.ha.primary, script.String())
}

func (w *world) expectPrepared(after string, want []string) {
	w.t.Helper()
	for _, name := range w.ha.inSync {
		xids, err := xa.List(w.t.Context(), w.admin(name).db)
		w.must(err)
		var got []string
		for _, xid := range xids {
			got = append(got, xid.String())
		}
		if slices.Sort(got); !slices.Equal(got, slices.Sorted(slices.Values(want))) {
			w.t.Fatalf("after %s, %s has the prepared transactions %q; want %q", after, name, got, want)
		}
	}
}

func TestPreparedXASurvivesClonesRestartsAndCrashes(t *testing.T) {
	w := newWorld(t, 2)
	w.build(1)
	w.connect("db-0").exec("CREATE TABLE t (id INT PRIMARY KEY)")
	w.prepareXA(1, confusable...)
	check := func(after string, want []string) {
		t.Helper()
		w.await("db-0", "it is open", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
		w.equal()
		w.expectPrepared(after, want)
	}

	w.clone("db-1")
	w.grow("db-1")
	check("a clone", confusable)

	returned := w.crash("db-1")
	w.shrink("db-1")
	returned()
	w.grow("db-1")
	check("a crash of the replica", confusable)

	primaryStopsCleanly(w)
	check("a restart", confusable)

	// Only the binlog has the outcome of a statement that waits for its acknowledgement.
	for _, statement := range []string{
		"XA COMMIT " + confusable[2], "XA ROLLBACK " + confusable[3], "INSERT INTO t VALUES (10)", "CREATE TABLE later (id INT PRIMARY KEY)",
	} {
		resume := w.instances["db-1"].pause()
		result := w.waiting(statement)
		returned := w.crash("db-0")
		<-result
		w.await("db-0", "it is offline", inState(wire.State_STATE_OFFLINE))
		w.sendPrimary()
		resume()
		returned()
		check("a crash during "+statement, slices.Concat(confusable[:2], confusable[3:4][:strings.Count(statement, "COMMIT")], confusable[4:]))
	}

	w.script("db-0", "XA COMMIT "+strings.Join(slices.Concat(confusable[:2], confusable[4:]), "; XA COMMIT ")+"; INSERT INTO app.later VALUES (1)")
	check("the commits", nil)
	for _, name := range w.ha.inSync {
		w.admin(name).expect("SELECT GROUP_CONCAT(id ORDER BY id) FROM app.t", "1,2,3,5,6,10")
	}
}

func TestPreparedXASurvivesRestores(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k := w.snapshotter()
	awaitArchive := k.archive()
	w.connect("db-0").exec("CREATE TABLE t (id INT PRIMARY KEY)")
	w.prepareXA(1, confusable[:5]...)
	k.backupFrom("db-0", "physical", plan.Physical)
	k.take("snap", "db-0", func() {})
	w.script("db-0", "XA COMMIT "+confusable[2])
	w.prepareXA(6, confusable[5])
	all, undecided := awaitArchive(), slices.Concat(confusable[:2], confusable[3:])

	k.base.Cluster.Namespace = "staging" // a copy, whose accounts the Job changes
	for id, snapshots := range map[string]task.Snapshots{"physical": {}, "snap": {Usable: []string{"snap"}, Mounted: "snap"}} {
		if got := k.pod(snapshots).restoreInPlace(task.Restore{SnapshotID: id, GTIDSet: &all}); got.SnapshotID != id {
			t.Fatalf("restored %+v; want the backup %s", got, id)
		}
		w.expectPrepared("the restore of the backup "+id, undecided)
		w.script("db-0", "XA COMMIT "+strings.Join(undecided, "; XA COMMIT "))
		w.connect("db-0").expectRows("1,2,3,4,5,6")
	}
}

// The server of such a restore has a binlog, like a replica, which the comparison of numbered rows stops.
func TestRestoreWithPreparedXAReportsRenumberedRows(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	k, app := w.volumeTasks(), w.connect("db-0")
	awaitArchive := k.archive()
	app.exec("CREATE TABLE t (id INT PRIMARY KEY)")
	w.prepareXA(1, confusable[:4]...)
	k.backupFrom("db-0", "physical", plan.Physical)
	w.insertOutOfOrder(app)
	app.exec(addNumbers)
	w.await("db-0", "it has compared the table", func(s *wire.Snapshot) bool { return s.GetNumbered() != "" })
	awaitArchive()
	if got := k.run(k.drill(task.Restore{})); got.Error != "" {
		t.Errorf("the comparison cannot be replayed: %s", got.Error)
	} else if found := got.Restore.Finding.Message; !strings.Contains(found, "rows of `app`.`ledger` may differ") {
		t.Errorf("the finding is %q", found)
	}
}
