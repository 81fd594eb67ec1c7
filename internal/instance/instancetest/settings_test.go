// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// configure gives every instance these settings of spec.mysql.config at its next start.
func (w *world) configure(config map[string]string) {
	w.t.Helper()
	settings, err := json.Marshal(mycnf.Settings{Config: config})
	w.must(err)
	for _, n := range w.instances {
		w.must(os.WriteFile(n.setup.Paths.Settings(), settings, 0o600))
	}
}

// changePrimary makes the other one of two members the primary as planned, and the old one follow it in sync.
func (w *world) changePrimary() {
	w.t.Helper()
	old, next := w.ha.primary, w.others()[0]
	w.drain()
	all := held(w.awaitClosed())
	w.await(next, "it has all that the old primary has", func(s *wire.Snapshot) bool { return held(s).Contains(all) })
	w.promote(next)
	w.sendReplica(old)
	w.grow(old)
}

// Settings that the API takes must not keep an instance from becoming primary, or a replica from coming back: the manager's own
// accounts and sessions are under them as well.
func TestSettingsThatPeopleBring(t *testing.T) {
	for name, config := range map[string]map[string]string{
		"another collation": {"character_set_server": "latin1", "collation_server": "latin1_german2_ci", "max_allowed_packet": "1M"},
		"limits of sessions": {
			"wait_timeout": "5", "interactive_timeout": "5", "max_execution_time": "1", "lock_wait_timeout": "1", "innodb_lock_wait_timeout": "1",
			"net_read_timeout": "2", "net_write_timeout": "2", "max_user_connections": "2", "max_prepared_stmt_count": "0", "max_connect_errors": "1",
		},
		"ways to write binlogs": {
			"binlog_transaction_compression": "ON", "binlog_row_image": "MINIMAL", "binlog_rows_query_log_events": "ON", "binlog_row_value_options": "PARTIAL_JSON",
			"binlog_row_metadata": "FULL", "max_binlog_cache_size": "4096",
		},
		"strict and foreign": {
			"sql_require_primary_key": "ON", "partial_revokes": "ON", "lc_messages": "de_DE", "default_time_zone": "+05:30", "transaction_isolation": "SERIALIZABLE",
			"thread_stack": "192K", "max_join_size": "1000", "validate_password.policy": "STRONG",
			"explicit_defaults_for_timestamp": "OFF", "event_scheduler": "OFF", "default_password_lifetime": "1",
		},
		"rules for passwords": {"password_history": "5", "password_reuse_interval": "365", "default_password_lifetime": "365"},
		"defaults of sessions": {
			"autocommit": "0", "completion_type": "CHAIN", "sql_mode": "ANSI_QUOTES,NO_BACKSLASH_ESCAPES",
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 2)
			w.configure(config)
			w.build(2)
			w.admin("db-0").exec("CREATE TABLE app.ledger (id INT PRIMARY KEY)")
			w.changePrimary()
			w.changePrimary()
			w.equal()
			for _, n := range w.instances {
				if n.logged("MY-000061") { // what the server says of a statement in its init file that failed
					t.Errorf("%s did not execute all of its init file", n.name)
				}
			}
		})
	}
}

// Backups belong on replicas, and one that reads for hours under a lock must not keep its replica from becoming the primary.
func TestABackupOnTheNextPrimaryIsEnded(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.equal()
	backup, err := w.admin("db-1").db.Conn(t.Context())
	w.must(err)
	_, err = backup.ExecContext(t.Context(), "FLUSH TABLES WITH READ LOCK")
	w.must(err)
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1)")
	w.changePrimary()
	w.equal()
}

// A dump that was made with GTIDs makes transactions known that nobody else can get: a person is told at once.
func TestRewrittenGTIDsAreTold(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	admin := w.admin("db-0")
	admin.exec("SET GLOBAL GTID_PURGED = '+99999999-0000-0000-0000-000000000001:1-5'")
	w.await("db-0", "it tells of the dump", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "no replica will receive 99999999-0000-0000-0000-000000000001:1-5")
	})
	admin.exec("RESET BINARY LOGS AND GTIDS")
	w.await("db-0", "it tells of the reset", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "RESET BINARY LOGS AND GTIDS") })
}

// Somebody froze the primary for a migration. It was open again after a moment without a word, and what was written from then on stayed behind.
func TestWhoClosesThePrimaryIsTold(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	admin := w.admin("db-0")
	for _, c := range []struct{ statement, told string }{
		{"SET GLOBAL super_read_only = ON", "a user set super_read_only"},
		{"SET GLOBAL offline_mode = ON", "a user set offline_mode"},
		{"SET GLOBAL read_only = ON", "a user set read_only"},
		{"CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'old.example'", "a user made the primary replicate from old.example"},
	} {
		admin.exec(c.statement)
		w.await("db-0", "it is open, and tells of "+c.statement, func(s *wire.Snapshot) bool {
			return s.GetServer().GetOpen() && strings.Contains(s.GetWhy(), c.told)
		})
	}
}

// The runbook "Stop writes, for a migration" promises that a lock stays, whoever leads.
func TestLockedAccountsStayLocked(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.admin("db-0").exec("CREATE TABLE app.ledger (id INT PRIMARY KEY)")
	app := w.connect("db-0")
	app.exec("INSERT INTO ledger VALUES (9000001)")
	admin := w.admin("db-0")
	admin.exec("ALTER USER app ACCOUNT LOCK")
	for id := range strings.Lines(admin.query("SELECT ID FROM performance_schema.processlist WHERE USER = 'app'")) {
		admin.exec("KILL " + id)
	}
	w.changePrimary()
	w.crash(w.ha.primary)()
	w.openAll()
	for _, name := range w.ha.inSync {
		if err := w.connect(name).try("SELECT 1"); err == nil || !strings.Contains(err.Error(), "locked") {
			w.t.Errorf("%s lets the application in: %v", name, err)
		}
	}
	w.admin(w.ha.primary).exec("ALTER USER app ACCOUNT UNLOCK")
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (9000002)")
}

// droppedAccountsComeBack: somebody cleans up accounts that nobody seems to use, or loads a dump of another server with its accounts.
func droppedAccountsComeBack(w *world) {
	const own = "keelson@localhost, keelson_clone, keelson_catchup, keelson_repl_1, keelson_repl_2"
	w.admin("db-0").exec("DROP USER " + own)
	w.eventually("the manager may do everything again", func() bool { return w.admin("db-0").try("CREATE USER IF NOT EXISTS afterwards@'%'") == nil })
	for _, name := range w.others() { // it comes there after the DROP
		w.eventually(name+" lets its manager in", func() bool { return w.admin(name).try("SHOW CREATE USER afterwards@'%'") == nil })
	}
	w.endDumps()
	w.connect("db-0").exec("INSERT INTO ledger VALUES (5000001)") // acknowledged by members that have logged in anew
	w.shrink("db-2")
	w.grow("db-2") // it catches up with an account of its own
	w.equal()
}

// accountsOnThePrimaryOnly: 0.2.0 made the accounts of members on the primary only, and a statement that names one stopped the others.
// The one notices while it runs, the other when it starts.
func accountsOnThePrimaryOnly(w *world) {
	for _, name := range []string{"db-1", "db-2"} {
		w.behind(name, "DROP USER IF EXISTS keelson_repl_0, keelson_repl_1, keelson_repl_2")
	}
	w.admin("db-0").exec("ALTER USER keelson_repl_1, keelson_repl_2 COMMENT 'whose is this?'")
	w.crash("db-2")()
	w.equal()
	for _, name := range []string{"db-1", "db-2"} {
		w.eventually(name+" has them, locked", func() bool {
			return w.admin(name).query("SELECT COUNT(*) FROM mysql.user WHERE User LIKE 'keelson\\_repl\\__' AND account_locked = 'Y'") == "9"
		})
	}
}

// endDumps ends the connections of the primary's replicas, which log in again.
func (w *world) endDumps() {
	w.t.Helper()
	server := w.admin(w.ha.primary)
	for id := range strings.SplitSeq(server.query("SELECT ID FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'"), "\n") {
		w.eventually("KILL "+id, func() bool { // an application may have taken the place by which this came
			err := server.try("KILL " + id)
			return err == nil || strings.Contains(err.Error(), "Unknown thread")
		})
	}
}

// fullOfClients: an application takes every connection that it gets, and keeps them while its commits wait. The server keeps one place,
// and two members have to log in.
func fullOfClients(w *world) {
	app := w.crowd("db-0")
	full := func() bool { return app.refused() != 0 }
	w.eventually("nobody else is let in", full)
	w.endDumps()
	w.eventually("nobody else is let in", full)
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	if _, err := app.all[0].ExecContext(ctx, "INSERT INTO ledger VALUES (7000001)"); err != nil {
		w.t.Errorf("a commit is not acknowledged: %v", err)
	}
	app.leave()
	w.equal()
}

// variablesAreGuarded: one that is told to wait for a moment only acknowledges what nobody else has, and one that does not wait for
// the disk loses it with its node.
func variablesAreGuarded(w *world) {
	server := w.admin("db-0")
	resume := w.instances["db-1"].pause()
	server.exec("SET GLOBAL rpl_semi_sync_source_timeout = 10, GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 2")
	first := make(chan error, 1)
	go func() { first <- w.connect("db-0").try("INSERT INTO ledger VALUES (6000001)") }()
	w.eventually("they are as they were", func() bool {
		return server.query("SELECT @@GLOBAL.sync_binlog, @@GLOBAL.innodb_flush_log_at_trx_commit, @@GLOBAL.rpl_semi_sync_source_timeout") ==
			"1\t1\t18446744073709551615"
	})
	// The first commit may end the waiting for all, until the manager notices: a snapshot from before that says that they wait.
	w.eventually("commits wait again", func() bool {
		settled := len(first) == 1 ||
			server.query("SELECT COUNT(*) FROM performance_schema.processlist WHERE STATE LIKE 'Waiting for semi-sync ACK%' AND TIME > 0") != "0"
		const status = "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_status'"
		return settled && server.query(status) == "ON"
	})
	second := w.waiting("INSERT INTO ledger VALUES (6000002)")
	resume()
	w.must(errors.Join(<-first, <-second))
	w.await("db-0", "it says what that may cost", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "may be on fewer instances") })
	server.exec("ALTER INSTANCE DISABLE INNODB REDO_LOG") // as one does to load data sooner
	w.eventually("the redo log is written", func() bool {
		return server.query("SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_redo_log_enabled'") == "ON"
	})
	w.equal()
}

// rolledBackNumber: somebody replays a binlog, and is cut off in the middle of a transaction while a replica is dropped. No member
// will ever have what was begun, and every commit would wait for that.
func rolledBackNumber(w *world) {
	conn, err := w.admin("db-0").db.Conn(w.t.Context())
	w.must(err)
	_, err = conn.ExecContext(w.t.Context(), "SET gtid_next = '00000000-0000-0000-0000-000000000001:7'")
	w.must(err)
	w.await("db-0", "it owns the number", func(s *wire.Snapshot) bool { return strings.Contains(s.GetGtid().GetOwned(), ":7") })
	w.cas(func(h *ha) { h.inSync = without(h.inSync, "db-2") })
	w.ha.list = without(w.ha.list, "db-2")
	w.sendPrimary()
	w.await("db-0", "the shorter list is in effect", func(s *wire.Snapshot) bool {
		return w.applied(s) && strings.Contains(s.GetServer().GetBarrier(), ":7")
	})
	w.must(conn.Close())
	w.await("db-0", "nobody has to have it any more", func(s *wire.Snapshot) bool {
		return s.GetServer().GetBarrier() != "" && held(w.snapshot("db-1")).Contains(set(s.GetServer().GetBarrier()))
	})
	w.ha.waitFor = len(w.ha.list) - 1
	w.tellAll()
	w.grow("db-2")
	w.equal()
}

// strangerAcknowledges: another cluster follows this one, with its semi-sync plugin on. What it acknowledges is on no member.
func strangerAcknowledges(w *world) {
	w.admin("db-0").exec("CREATE USER dr@'%' IDENTIFIED BY 'dr'")
	w.admin("db-0").exec("GRANT REPLICATION SLAVE ON *.* TO dr@'%'")
	w.followAsStranger("dr")
	// Its session stays for a while after it was killed, and is looked at again and again.
	w.await("db-0", "only members acknowledge, and it tells why", func(s *wire.Snapshot) bool {
		return int(s.GetServer().GetClients()) == len(w.others()) && strings.Contains(s.GetWhy(), "its account dr lost the REPLICATION SLAVE privilege")
	})
	if locked := w.admin("db-0").query("SELECT account_locked FROM mysql.user WHERE User = 'dr'"); locked != "N" {
		w.t.Error("the account was locked, which may be the application's too")
	}
	resume := w.instances["db-1"].pause()
	result := w.waiting("INSERT INTO ledger VALUES (8000001)")
	resume()
	w.must(<-result)
	w.equal()
}

// strangerWithRole: its account may replicate by a role. What was revoked from the account did not take that, and it was back after each kill.
func strangerWithRole(w *world) {
	w.admin("db-0").exec("CREATE ROLE replicator")
	w.admin("db-0").exec("GRANT REPLICATION SLAVE ON *.* TO replicator")
	w.admin("db-0").exec("CREATE USER dr_role@'%' IDENTIFIED BY 'dr' DEFAULT ROLE replicator")
	stranger := w.followAsStranger("dr_role")
	w.await("db-0", "it tells of the other replica", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "its account dr_role was locked on this instance")
	})
	w.eventually("it is not let in any more", func() bool {
		const erAccountHasBeenLocked = "3118"
		return stranger.Query(w.t, "SELECT LAST_ERROR_NUMBER FROM performance_schema.replication_connection_status") == erAccountHasBeenLocked
	})
	w.equal()
}

// followAsStranger starts a server that is no member and follows the primary with its semi-sync plugin on. It ends with the test.
func (w *world) followAsStranger(account string) *mysqld.Server {
	w.t.Helper()
	stranger := mysqld.StartBare(w.t, "--server-id=77", "--gtid-mode=ON", "--enforce-gtid-consistency=ON")
	for _, statement := range []string{
		"INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'", "SET GLOBAL rpl_semi_sync_replica_enabled = 1",
		fmt.Sprintf("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = '%s', SOURCE_PASSWORD = 'dr', "+
			"SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1", w.instances["db-0"].setup.Ports.MySQL, account),
		"START REPLICA IO_THREAD",
	} {
		stranger.Query(w.t, statement)
	}
	return stranger
}

func TestWhatPeopleDoOverSQL(t *testing.T) {
	w := newWorld(t, 3)
	w.configure(map[string]string{"max_connections": "30"})
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.live([]scenario{
		{"a transaction that is rolled back while the list shrinks", rolledBackNumber},
		{"variables that acknowledged writes rest on", variablesAreGuarded},
		{"accounts of the operator are dropped", droppedAccountsComeBack},
		{"accounts of members are on the primary only", accountsOnThePrimaryOnly},
		{"a replica that is no member acknowledges", strangerAcknowledges},
		{"its account may replicate by a role", strangerWithRole},
		{"a receiver has logged in when its member is left out", loginBeforeTheLock},
		{"a receiver is logging in when its member is left out", loginUnderWay},
		{"a member acknowledges and is lost before the other does", bankedAcknowledgement},
		{"an application takes every connection", fullOfClients},
	})
}
