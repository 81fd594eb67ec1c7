// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// view returns the planner's input for the current snapshots of a healthy cluster.
func (w *world) view() planner.View {
	v := planner.View{Now: time.Now(), Spec: planner.Spec{Replicas: len(w.instances), MinInSync: 1}, HA: planner.HA{
		ClusterUID: w.ha.uid, Bootstrapped: true, Epoch: w.ha.epoch, Revision: w.ha.revision, Primary: w.ha.primary,
		InSync: convert.Members(w.members(w.ha.inSync)), MinInSync: 1, Opened: true,
	}}
	for n := range len(w.instances) {
		name := fmt.Sprintf("db-%d", n)
		v.Instances = append(v.Instances, planner.Instance{Name: name, Ordinal: n, PVC: true, Pod: true, Report: planner.Of(convert.Report(w.snapshot(name)))})
	}
	return v
}

func blockersDoNotPostponeFailover(w *world) {
	app := w.connect("db-0")
	app.exec("CREATE TABLE orders (id INT PRIMARY KEY)")
	app.exec("INSERT INTO orders VALUES (0)")
	w.equal()
	w.hold(w.connect("db-1").db, "BEGIN", "SELECT * FROM orders")           // a metadata lock
	w.hold(w.connect("db-2").db, "BEGIN", "SELECT * FROM orders FOR SHARE") // a row lock
	bystander := w.hold(w.connect("db-1").db, "BEGIN", "SELECT * FROM ledger")
	app.exec("DELETE FROM orders")
	app.exec("ALTER TABLE orders ADD COLUMN note TEXT")
	for i := range 50 {
		app.exec(fmt.Sprintf("INSERT INTO orders VALUES (%d, '')", i))
	}
	for _, name := range w.others() {
		w.await(name, "it is blocked and far behind", func(s *wire.Snapshot) bool {
			return s.GetCatchUp().GetBlocked() && s.GetCatchUp().Time() > 10*time.Second
		})
	}
	if d := planner.Plan(w.view()); slices.ContainsFunc(d.Orders, isUnblock) {
		w.t.Errorf("sessions are killed although the primary is healthy: %+v", d)
	}

	w.eventually("the planner begins an election", func() bool {
		v := w.view()
		v.Instances[0].Report = planner.Of(planner.Report{State: planner.StateDown, Intact: true, DownFor: time.Second})
		d := planner.Plan(v)
		for _, o := range d.Orders {
			if isUnblock(o) {
				w.must(w.pool.Unblock(w.t.Context(), w.instances[o.Instance].key(), &wire.UnblockOrder{}))
			}
		}
		return d.Reason == planner.ReasonElecting
	})
	w.equal()
	if _, err := bystander.ExecContext(w.t.Context(), "COMMIT"); err != nil {
		w.t.Errorf("a session that blocked nothing was killed: %v", err)
	}
}

func isUnblock(o planner.Order) bool { return o.Kind == planner.OrderUnblock }

// longStatementPostponesSwitchover makes an ALTER TABLE long with a reader on each instance, which ends it on demand.
func longStatementPostponesSwitchover(w *world) {
	app := w.connect("db-0")
	app.exec("CREATE TABLE rebuilt (id INT PRIMARY KEY)")
	w.equal()
	_, endOnPrimary := app.hold("SELECT * FROM rebuilt")
	_, endOnReplica := w.connect("db-1").hold("SELECT * FROM rebuilt")
	done := make(chan error, 1)
	go func() { done <- app.try("ALTER TABLE rebuilt FORCE") }()
	answer := func() string {
		v := w.view()
		v.Request = planner.Request{ID: "1", Promote: "db-1"}
		// The replica's own signs of the statement come later, and must not decide here.
		r, _ := v.Instances[1].Report.Get()
		r.Blocked = false
		v.Instances[1].Report = planner.Of(r)
		return strings.Join(planner.Plan(v).Because, "; ")
	}
	w.await("db-0", "the statement is long", func(s *wire.Snapshot) bool { return s.GetLongWrite().GetRunningMilliseconds() >= 4000 })
	if got := answer(); !strings.Contains(got, "db-0 is running a long statement") {
		w.t.Errorf("while the statement runs: %s", got)
	}
	endOnPrimary()
	w.must(<-done)
	w.eventually("the replica is refused", func() bool { return strings.Contains(answer(), "db-1 has yet to apply a long statement") })
	endOnReplica()
	w.eventually("the switchover begins", func() bool { return strings.Contains(answer(), "switching over to db-1") })
}
