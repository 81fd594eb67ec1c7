// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

const (
	eventStates = "SELECT GROUP_CONCAT(STATUS ORDER BY EVENT_NAME) FROM information_schema.EVENTS"
	// eventAttributes is everything that a change of primary must leave as it is.
	eventAttributes = `SELECT EVENT_NAME, DEFINER, SQL_MODE, TIME_ZONE, CHARACTER_SET_CLIENT, COLLATION_CONNECTION, STARTS,
		LAST_ALTERED, EVENT_DEFINITION FROM information_schema.EVENTS ORDER BY EVENT_NAME`
)

// createEvents creates a disabled and an enabled event, and waits until both are recorded.
func (w *world) createEvents(latin1Name string) {
	app := w.connect(w.ha.primary)
	app.db.SetMaxOpenConns(1)
	app.exec("CREATE TABLE ticks (id INT AUTO_INCREMENT PRIMARY KEY, event CHAR(3), server CHAR(36))")
	app.exec("CREATE EVENT `off` ON SCHEDULE EVERY 1 SECOND DISABLE DO INSERT INTO ticks VALUES (NULL, 'off', @@server_uuid)")
	app.exec("SET NAMES latin1, sql_mode = 'ANSI_QUOTES', time_zone = '+05:30'")
	app.exec("CREATE EVENT `" + latin1Name + "` ON SCHEDULE EVERY 1 SECOND DO INSERT INTO \"ticks\" VALUES (NULL, 'on', @@server_uuid)")
	admin := w.admin(w.ha.primary)
	w.eventually("both events are recorded", func() bool {
		return admin.try("DO (SELECT 1 FROM mysql.keelson_events LIMIT 1)") == nil &&
			admin.query("SELECT COUNT(*) FROM mysql.keelson_events") == "2"
	})
}

// awaitEventRuns waits until the enabled event has run on the primary, and checks that the other one never has.
func (w *world) awaitEventRuns() {
	w.t.Helper()
	admin := w.admin(w.ha.primary)
	last := admin.query("SELECT COALESCE(MAX(id), 0) FROM app.ticks")
	w.eventually("the event runs on "+w.ha.primary, func() bool {
		return admin.query("SELECT COUNT(*) > 1 FROM app.ticks WHERE server = @@server_uuid AND id > "+last) == "1"
	})
	if got := admin.query(eventStates) + " " + admin.query("SELECT GROUP_CONCAT(DISTINCT event) FROM app.ticks"); got != "DISABLED,ENABLED on" {
		w.t.Errorf("the states of the events, and those that ran, are %q", got)
	}
}

func TestEventsFollowThePrimary(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.createEvents("on \xe9``?'")
	w.awaitEventRuns()
	first, second := w.admin("db-0"), w.admin("db-1")
	defined := first.query(eventAttributes)
	w.eventually("the replica has both events", func() bool { return second.query(eventAttributes) == defined })
	if got := second.query("SELECT COUNT(DISTINCT STATUS) FROM information_schema.EVENTS"); got != "1" {
		t.Errorf("a replica can tell enabled from disabled events, so the record is unnecessary: %s", second.query(eventStates))
	}

	w.changePrimary()
	w.awaitEventRuns()
	if got := second.query(eventAttributes); got != defined {
		t.Errorf("the switchover changed the events from\n%s\nto\n%s", defined, got)
	}
	if got := first.query("SELECT @@event_scheduler"); got != "OFF" {
		t.Errorf("the scheduler of the former primary is %s", got)
	}
	if own := set(first.query("SELECT @@gtid_executed")); !set(second.query("SELECT @@gtid_executed")).Contains(own) {
		t.Errorf("the former primary has errant transactions: %s", own)
	}

	// A failover follows a change that the primary could not record.
	locker, err := second.db.Conn(t.Context())
	w.must(err)
	defer func() { _ = locker.Close() }() // its server is killed
	_, err = locker.ExecContext(t.Context(), "LOCK TABLES mysql.keelson_events READ")
	w.must(err)
	w.connect("db-1").exec("CREATE EVENT unrecorded ON SCHEDULE EVERY 1 HOUR DO SET @x = 0")
	w.instances["db-1"].kill()
	w.stopReceivers("db-0")
	w.promote("db-0")
	w.eventually("the unrecorded event is reported", func() bool { return w.instances["db-0"].metric("unrecorded_events") == "1" })
	w.connect("db-0").exec("DROP EVENT unrecorded")
	w.awaitEventRuns()
	w.eventually("nothing is reported", func() bool { return w.instances["db-0"].metric("unrecorded_events") == "0" })
}

func TestRestoredEventsRunOnlyInTheOriginalCluster(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.createEvents("on")
	recorded := set(w.admin("db-0").query("SELECT @@gtid_executed"))
	w.await("db-1", "it has the records", func(s *wire.Snapshot) bool { return set(s.GetGtid().GetExecuted()).Contains(recorded) })
	k := w.tasks()
	k.backup("logical", plan.Logical)
	k.restoreInPlace(task.Restore{SnapshotID: "logical"})
	w.awaitEventRuns()

	n, admin := w.instances["db-0"], w.admin("db-0")
	n.kill()
	n.setup.EventsOwner = "test/copy"
	n.start()
	w.await(n.name, "the copy has started its scheduler", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() && admin.query("SELECT @@event_scheduler") == "ON"
	})
	if got := admin.query(eventStates); got != "DISABLED,DISABLED" {
		t.Fatalf("the events of the copy are %s", got)
	}
	w.connect("db-0").exec("ALTER EVENT `on` ENABLE")
	w.awaitEventRuns()
}
