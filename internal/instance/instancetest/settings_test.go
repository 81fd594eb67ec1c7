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

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// configure gives every instance these settings of spec.mysql.config at its next start.
func (w *world) configure(config map[string]string, myCnf ...string) {
	w.t.Helper()
	settings, err := json.Marshal(mycnf.Settings{Config: mycnf.Merge(config, strings.Join(myCnf, "\n"))})
	w.must(err)
	for _, n := range w.instances {
		w.must(os.WriteFile(n.setup.Paths.Settings(), settings, 0o600))
	}
}

// changePrimary switches over to the other of two members, and adds the old primary to the in-sync set again.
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

// The user's settings also apply to the manager's accounts and sessions. No setting that the API accepts may keep an
// instance from becoming the primary or a replica from rejoining.
func TestUserSettingsDoNotBreakSwitchover(t *testing.T) {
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
				if n.logged("MY-000061") { // a statement in the init file failed
					t.Errorf("%s did not execute all of its init file", n.name)
				}
			}
		})
	}
}

// A backup that holds a lock on a replica for hours must not keep that replica from becoming the primary.
func TestPromotionKillsLockHolder(t *testing.T) {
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

// Importing a dump with GTIDs adds transactions that no replica can receive. The instance must report that at once.
func TestRewrittenGTIDsAreReported(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	admin := w.admin("db-0")
	admin.exec("SET GLOBAL GTID_PURGED = '+99999999-0000-0000-0000-000000000001:1-5'")
	w.await("db-0", "it reports the dump", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "no replica will receive 99999999-0000-0000-0000-000000000001:1-5")
	})
	admin.exec("RESET BINARY LOGS AND GTIDS")
	w.await("db-0", "it reports the reset", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "RESET BINARY LOGS AND GTIDS") })
}

// If a user makes the primary read-only for a migration, the manager reopens it and must report that. Otherwise the
// migration would silently miss later writes.
func TestManualReadOnlyIsRevertedAndReported(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	admin := w.admin("db-0")
	for _, c := range []struct{ statement, reported string }{
		{"SET GLOBAL super_read_only = ON", "a user set super_read_only"},
		{"SET GLOBAL offline_mode = ON", "a user set offline_mode"},
		{"SET GLOBAL read_only = ON", "a user set read_only"},
		{"CHANGE REPLICATION SOURCE TO SOURCE_HOST = 'old.example'", "a user made the primary replicate from old.example"},
	} {
		admin.exec(c.statement)
		w.await("db-0", "it is open, and reports "+c.statement, func(s *wire.Snapshot) bool {
			return s.GetServer().GetOpen() && strings.Contains(s.GetWhy(), c.reported)
		})
	}
}

// The manual's procedure for stopping writes relies on an account lock surviving a primary change.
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

// droppedAccountsComeBack: a user drops accounts that look unused, or imports another server's accounts.
func droppedAccountsComeBack(w *world) {
	const own = "keelson@localhost, keelson_clone, keelson_catchup, keelson_repl_1, keelson_repl_2"
	w.admin("db-0").exec("DROP USER " + own)
	w.eventually("the manager may do everything again", func() bool { return w.admin("db-0").try("CREATE USER IF NOT EXISTS afterwards@'%'") == nil })
	for _, name := range w.others() { // replicated after the DROP
		w.eventually(name+" lets its manager in", func() bool { return w.admin(name).try("SHOW CREATE USER afterwards@'%'") == nil })
	}
	w.killDumpThreads()
	w.connect("db-0").exec("INSERT INTO ledger VALUES (5000001)") // acknowledged by members that logged in again
	w.shrink("db-2")
	w.grow("db-2") // uses the catch-up account
	w.equal()
}

// accountsOnThePrimaryOnly: release 0.2.0 created the members' accounts only on the primary, so a statement that names
// one stops the replicas. One replica repairs that while running, the other at startup.
func accountsOnThePrimaryOnly(w *world) {
	for _, name := range []string{"db-1", "db-2"} {
		w.execUnlogged(name, "DROP USER IF EXISTS keelson_repl_0, keelson_repl_1, keelson_repl_2")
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

// killDumpThreads kills the primary's binlog dump threads. The replicas log in again.
func (w *world) killDumpThreads() {
	w.t.Helper()
	server := w.admin(w.ha.primary)
	for id := range strings.SplitSeq(server.query("SELECT ID FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%'"), "\n") {
		w.eventually("KILL "+id, func() bool { // an application may have taken the last connection
			err := server.try("KILL " + id)
			return err == nil || strings.Contains(err.Error(), "Unknown thread")
		})
	}
}

// fullOfClients: an application takes every connection it can and keeps them while its commits wait. The server
// reserves only one connection, but two members have to log in.
func fullOfClients(w *world) {
	app := w.crowd("db-0")
	full := func() bool { return app.refused() != 0 }
	w.eventually("the connection limit is reached", full)
	w.killDumpThreads()
	w.eventually("the connection limit is reached", full)
	ctx, cancel := context.WithTimeout(w.t.Context(), waitTimeout)
	defer cancel()
	if _, err := app.all[0].ExecContext(ctx, "INSERT INTO ledger VALUES (7000001)"); err != nil {
		w.t.Errorf("a commit is not acknowledged: %v", err)
	}
	app.leave()
	w.equal()
}

// variablesAreGuarded: a short semi-sync timeout would acknowledge writes that no replica has, and without syncs a
// node reset would lose them.
func variablesAreGuarded(w *world) {
	server, client := w.admin("db-0"), w.connect("db-0")
	resume := w.instances["db-1"].pause()
	server.exec("SET GLOBAL rpl_semi_sync_source_timeout = 10, GLOBAL sync_binlog = 0, GLOBAL innodb_flush_log_at_trx_commit = 2")
	first := make(chan error, 1)
	go func() { first <- client.try("INSERT INTO ledger VALUES (6000001)") }()
	w.eventually("they are as they were", func() bool {
		return server.query("SELECT @@GLOBAL.sync_binlog, @@GLOBAL.innodb_flush_log_at_trx_commit, @@GLOBAL.rpl_semi_sync_source_timeout") ==
			"1\t1\t18446744073709551615"
	})
	// The first commit may time out and disable semi-sync until the manager notices, so an earlier snapshot proves
	// nothing.
	w.eventually("commits wait again", func() bool {
		settled := len(first) == 1 ||
			server.query("SELECT COUNT(*) FROM performance_schema.processlist WHERE STATE LIKE 'Waiting for semi-sync ACK%' AND TIME > 0") != "0"
		const status = "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_source_status'"
		return settled && server.query(status) == "ON"
	})
	second := w.waiting("INSERT INTO ledger VALUES (6000002)")
	timedOut := len(first) == 1 // false if the manager reverted the timeout before the commit
	resume()
	w.must(errors.Join(<-first, <-second))
	w.await("db-0", "it reports what that may cost", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "may be on fewer instances") || !timedOut
	})
	server.exec("ALTER INSTANCE DISABLE INNODB REDO_LOG") // as users do to load data faster
	w.eventually("the redo log is written", func() bool {
		return server.query("SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_redo_log_enabled'") == "ON"
	})
	w.equal()
}

// rolledBackGTID: a session that replays a binlog disconnects in the middle of a transaction while a replica is
// removed. No member will ever have that GTID, so commits must not wait for it.
func rolledBackGTID(w *world) {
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
	w.await("db-0", "the barrier no longer requires it", func(s *wire.Snapshot) bool {
		return s.GetServer().GetBarrier() != "" && held(w.snapshot("db-1")).Contains(set(s.GetServer().GetBarrier()))
	})
	w.ha.waitFor = len(w.ha.list) - 1
	w.sendRoles()
	w.grow("db-2")
	w.equal()
}

// nonMemberAcknowledges: another cluster replicates from this one with semi-sync on. Its acknowledgements must not
// count.
func nonMemberAcknowledges(w *world) {
	w.admin("db-0").exec("CREATE USER dr@'%' IDENTIFIED BY 'dr'")
	w.admin("db-0").exec("GRANT REPLICATION SLAVE ON *.* TO dr@'%'")
	w.startNonMember("dr")
	// Its session stays visible for a while after it is killed, and is seen repeatedly.
	w.await("db-0", "only members acknowledge, and it reports why", func(s *wire.Snapshot) bool {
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

// nonMemberWithRole: its account has REPLICATION SLAVE through a role. A REVOKE on the account has no effect, and it
// would reconnect after each kill.
func nonMemberWithRole(w *world) {
	w.admin("db-0").exec("CREATE ROLE replicator")
	w.admin("db-0").exec("GRANT REPLICATION SLAVE ON *.* TO replicator")
	w.admin("db-0").exec("CREATE USER dr_role@'%' IDENTIFIED BY 'dr' DEFAULT ROLE replicator")
	nonMember := w.startNonMember("dr_role")
	w.await("db-0", "it reports the other replica", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "its account dr_role was locked on this instance")
	})
	w.eventually("it is not let in any more", func() bool {
		const erAccountHasBeenLocked = "3118"
		return nonMember.Query(w.t, "SELECT LAST_ERROR_NUMBER FROM performance_schema.replication_connection_status") == erAccountHasBeenLocked
	})
	w.equal()
}

// startNonMember starts a server that is not a member and replicates from the primary with semi-sync on. It stops with
// the test.
func (w *world) startNonMember(account string) *mysqld.Server {
	w.t.Helper()
	nonMember := mysqld.StartBare(w.t, "--server-id=77", "--gtid-mode=ON", "--enforce-gtid-consistency=ON")
	for _, statement := range []string{
		"INSTALL PLUGIN rpl_semi_sync_replica SONAME 'semisync_replica.so'", "SET GLOBAL rpl_semi_sync_replica_enabled = 1",
		fmt.Sprintf("CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d, SOURCE_USER = '%s', SOURCE_PASSWORD = 'dr', "+
			"SOURCE_SSL = 1, SOURCE_AUTO_POSITION = 1, SOURCE_CONNECT_RETRY = 1", w.instances["db-0"].setup.Ports.MySQL, account),
		"START REPLICA IO_THREAD",
	} {
		nonMember.Query(w.t, statement)
	}
	return nonMember
}

func TestUserSQLDoesNotBreakDurability(t *testing.T) {
	w := newWorld(t, 3)
	w.configure(map[string]string{"max_connections": "30"})
	w.build(3)
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")
	w.runScenarios([]scenario{
		{"a transaction that is rolled back while the list shrinks", rolledBackGTID},
		{"durability variables are reverted", variablesAreGuarded},
		{"accounts of the operator are dropped", droppedAccountsComeBack},
		{"accounts of members are on the primary only", accountsOnThePrimaryOnly},
		{"a replica that is no member acknowledges", nonMemberAcknowledges},
		{"its account may replicate by a role", nonMemberWithRole},
		{"a receiver has logged in when its member is removed", loginBeforeTheLock},
		{"a receiver is logging in when its member is removed", pendingLoginIsRefused},
		{"a member acknowledges and is lost before the other does", ackOfLostMemberStillCounts},
		{"an application takes every connection", fullOfClients},
	})
}
