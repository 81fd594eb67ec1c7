// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

const (
	catchUpBound = 2 * time.Second
	delayMetric  = "mysql_instance_commit_delay_seconds"
)

func TestFlowControl(t *testing.T) {
	runWithOperator(t, []scenario{
		{"a lagging replica names the cause", lagNamesItsCause},
		{"sessions that block the appliers do not postpone a failover", blockersDoNotPostponeFailover},
		{"a long statement postpones a switchover until it is applied", longStatementPostponesSwitchover},
		{"commits are delayed only while that helps", commitsAreDelayedWhileThatHelps},
	})
}

func (w *world) awaitCause(name, want string) *wire.Snapshot {
	w.t.Helper()
	return w.await(name, "it "+want, func(s *wire.Snapshot) bool { return s.GetCatchUp().GetCause() == want })
}

// lagNamesItsCause holds up an applier with the locks of a session on the replica, which ends each lag on demand.
func lagNamesItsCause(w *world) {
	app, replica := w.connect("db-0"), w.connect("db-1")
	app.exec("CREATE TABLE `odd``one` (id INT PRIMARY KEY, note TEXT)")
	w.must(w.inOneSession("db-0", "SET SESSION sql_generate_invisible_primary_key = OFF", "CREATE TABLE app.events (n INT)"))
	app.exec("INSERT INTO events VALUES (1)")
	w.equal()

	_, release := replica.hold("SELECT * FROM events FOR SHARE")
	app.exec("DELETE FROM events")
	s := w.awaitCause("db-1", "applies a long transaction on `app`.`events`, which has no primary key")
	if s.GetCatchUp().Time() < 2*time.Second {
		w.t.Errorf("estimate = %v, want at least the time so far", s.GetCatchUp())
	}
	w.scrapeUntil("db-1", "the metric has the estimate", func(s scraped) bool { return s["mysql_instance_catch_up_seconds"] >= 2 })
	release()

	_, release = replica.hold("SELECT * FROM `odd``one`")
	app.exec("ALTER TABLE `odd``one` COMMENT 'secret'")
	w.awaitCause("db-1", "waits for a session that has locked `app`.`odd``one`")
	release()
	w.equal()

	w.setCommitDelay(time.Second, "db-1") // each of the following takes a second, and they cannot overlap
	app.exec("INSERT INTO `odd``one` VALUES (0, '')")
	for i := range 30 {
		app.exec(fmt.Sprintf("UPDATE `odd``one` SET note = '%d'", i))
	}
	w.awaitCause("db-1", "applies many transactions, most on `app`.`odd``one`")
	w.setCommitDelay(0, "db-1")
	w.await("db-1", "it has caught up", func(s *wire.Snapshot) bool { return s.GetCatchUp() != nil && s.GetCatchUp().String() == "" })
}

// setCommitDelay slows the appliers of replicas, as a slow disk would.
func (w *world) setCommitDelay(delay time.Duration, names ...string) {
	w.t.Helper()
	for _, name := range names {
		w.admin(name).exec(fmt.Sprintf("SET GLOBAL binlog_group_commit_sync_delay = %d", delay.Microseconds()))
	}
}

func (w *world) setBound(bound time.Duration) {
	w.t.Helper()
	for name, n := range w.instances {
		w.must(w.pool.SetBound(w.t.Context(), n.key(), &wire.SetBoundRequest{Milliseconds: bound.Milliseconds()}))
		w.awaitBound(name, bound)
	}
}

func (w *world) awaitBound(name string, bound time.Duration) {
	w.t.Helper()
	w.await(name, "it reports the bound", func(s *wire.Snapshot) bool {
		return s.MaxCatchUpMilliseconds != nil && s.GetMaxCatchUpMilliseconds() == bound.Milliseconds()
	})
}

func (w *world) awaitDelay() {
	w.t.Helper()
	w.scrapeUntil(w.ha.primary, "commits are delayed", func(s scraped) bool { return s[delayMetric] > 0 })
}

func (w *world) awaitNoDelay(because string) {
	w.t.Helper()
	admin := w.admin(w.ha.primary)
	w.scrapeUntil(w.ha.primary, "the delay ends because "+because, func(s scraped) bool {
		var delay int
		err := admin.db.QueryRowContext(w.t.Context(), "SELECT @@binlog_group_commit_sync_delay").Scan(&delay)
		return err == nil && delay == 0 && s[delayMetric] == 0 // a primary that closes kills this session
	})
}

// updateHotRow lets several clients queue for one row until stop is called. Replicas apply that one at a time.
func (w *world) updateHotRow() (stop func()) {
	app := w.connect(w.ha.primary)
	app.exec("CREATE TABLE hot (id INT PRIMARY KEY, n INT)")
	app.exec("INSERT INTO hot VALUES (1, 0)")
	var stopped atomic.Bool
	var writers sync.WaitGroup
	// At full speed, a fast machine would commit minutes of backlog before the first delay.
	pace := time.NewTicker(25 * time.Millisecond)
	for range 2 {
		writers.Go(func() {
			for !stopped.Load() && app.try("UPDATE hot SET n = n + 1") == nil {
				<-pace.C
			}
		})
	}
	stop = func() { stopped.Store(true); writers.Wait() }
	w.t.Cleanup(stop)
	return stop
}

func commitsAreDelayedWhileThatHelps(w *world) {
	const slow = 150 * time.Millisecond
	w.setBound(catchUpBound)
	hung := w.ever(w.ha.primary, func(s *wire.Snapshot) bool { return s.GetHang().GetKind() == wire.HangKind_HANG_KIND_COMMIT })
	w.setCommitDelay(slow, "db-1", "db-2")
	stop := w.updateHotRow()
	w.awaitDelay()
	w.eventually("the primary logs the busy table", func() bool { return w.instances[w.ha.primary].logged("`hot`") })

	_, release1 := w.connect("db-1").hold("SELECT * FROM hot FOR SHARE")
	_, release2 := w.connect("db-2").hold("SELECT * FROM hot FOR SHARE")
	w.await("db-1", "it is held up", func(s *wire.Snapshot) bool { return s.GetCatchUp().InLongTransaction() })
	w.awaitNoDelay("one transaction holds up the replicas")
	release1()
	release2()
	w.awaitDelay()

	w.setCommitDelay(0, "db-2")
	w.await("db-2", "it is within the bound", func(s *wire.Snapshot) bool { return s.GetCatchUp().Time() < catchUpBound/4 })
	w.awaitNoDelay("one replica keeps up")
	if hung() {
		w.t.Error("the delay was reported as a hang")
	}

	w.shrink("db-2")
	w.awaitDelay() // only the slow replica is in sync now
	w.setBound(0)
	w.awaitNoDelay("the bound is removed")
	w.setBound(catchUpBound)
	w.awaitDelay()

	w.instances["db-1"].kill()
	w.awaitNoDelay("the replica is gone")
	w.instances["db-1"].start()
	w.awaitBound("db-1", catchUpBound)
	w.await("db-1", "it runs", func(s *wire.Snapshot) bool { return s.GetServer() != nil })
	w.setCommitDelay(slow, "db-1")
	w.sendRoles()
	w.awaitDelay()

	w.drain()
	w.awaitNoDelay("the primary closes")
	stop()
	if text := w.admin("db-1").query("SELECT @@binlog_group_commit_sync_delay"); !strings.HasPrefix(text, "150") {
		w.t.Errorf("the delay that the user set on a replica is %s now", text)
	}
}
