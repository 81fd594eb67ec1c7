// SPDX-License-Identifier: Apache-2.0

package top

import (
	"database/sql"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/activity"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type fixture struct {
	*mysqld.Server

	paths layout.Paths
}

func TestSessionsWithMysqld(t *testing.T) {
	server := mysqld.StartBare(t, "--log-bin=binlog", "--plugin-load-add=semisync_source.so", "--max-user-connections=50")
	server.Query(t, `CREATE USER keelson@localhost IDENTIFIED BY 'p'; GRANT ALL ON *.* TO keelson@localhost;
		CREATE USER app IDENTIFIED BY 'p'; CREATE USER leak IDENTIFIED BY 'p' WITH MAX_USER_CONNECTIONS 2;
		CREATE DATABASE shop; GRANT ALL ON shop.* TO app, leak; CREATE TABLE shop.t (id CHAR(9) PRIMARY KEY);
		INSERT INTO shop.t VALUES ('secret1'), ('secret2')`)
	dir := filepath.Dir(server.Socket)
	f := fixture{server, layout.Paths{Run: dir, Internal: dir, App: dir}}
	must(t, os.Symlink(server.Socket, f.paths.Socket()))
	for _, key := range []string{naming.KeyManagerPassword, naming.KeyClonePassword, naming.KeyCatchupPassword} {
		must(t, os.WriteFile(filepath.Join(dir, key), []byte("p"), 0o600))
	}
	t.Run("limits", f.limitsAreRead)
	t.Run("queue", f.killingTheRootEndsTheQueue)
	t.Run("deadlock", f.deadlockHasNoData)
	t.Run("protected", f.killSparesCommitsAndTheOperator)
}

// client runs setup in a new session. start sends a further statement without waiting for it.
func (f fixture) client(t *testing.T, user, setup string) (id uint64, start func(string)) {
	t.Helper()
	db, err := sql.Open("mysql", user+":p@unix("+f.Socket+")/shop?multiStatements=true")
	must(t, err)
	db.SetMaxOpenConns(1)
	t.Cleanup(func() { _ = db.Close() })
	must(t, db.QueryRowContext(t.Context(), "SELECT CONNECTION_ID()").Scan(&id))
	_, err = db.ExecContext(t.Context(), setup)
	must(t, err)
	return id, func(statement string) { go func() { _, _ = db.ExecContext(t.Context(), statement) }() }
}

func (f fixture) await(t *testing.T, done func(activity.Snapshot) bool) activity.Snapshot {
	t.Helper()
	// InnoDB refreshes INNODB_TRX only after 100 ms without a reader.
	for deadline := time.Now().Add(30 * time.Second); ; <-time.After(150 * time.Millisecond) {
		s, err := Sessions(t.Context(), f.paths)
		if err == nil && s.Error == "" && done(s) {
			return s
		}
		if time.Now().After(deadline) {
			t.Fatalf("timed out with %+v, %v", s, err)
		}
	}
}

func (f fixture) limitsAreRead(t *testing.T) {
	f.client(t, "leak", "DO 1")
	f.client(t, "leak", "DO 1")
	_, admin := f.client(t, naming.AccountManager, "SET GLOBAL max_connections = 3")
	s := f.await(t, func(s activity.Snapshot) bool { return s.Connections == 3 && s.MaxConnections == 3 })
	if len(s.Sessions) != 2 || s.Sessions[0].Host != "localhost" || s.UserLimits["leak"] != 2 || s.UserLimits["app"] != 50 {
		t.Errorf("got %+v", s)
	}
	admin("SET GLOBAL max_connections = 2")
	f.await(t, func(s activity.Snapshot) bool { return s.Full })
	admin("SET GLOBAL max_connections = 99")
	f.await(t, func(s activity.Snapshot) bool { return s.MaxConnections == 99 && !s.Full })
}

func (f fixture) killingTheRootEndsTheQueue(t *testing.T) {
	root, _ := f.client(t, "app", "BEGIN; INSERT INTO t VALUES ('new')") // an implicit lock
	_, middle := f.client(t, "app", "BEGIN; DELETE FROM t WHERE id = 'secret1'")
	_, last := f.client(t, "app", "BEGIN")
	_, ddl := f.client(t, "app", "DO 1")
	middle("DELETE FROM t WHERE id = 'new'; ROLLBACK")
	last("DELETE FROM t WHERE id = 'secret1'; ROLLBACK")
	queued := func(n int) func(activity.Snapshot) bool {
		return func(s activity.Snapshot) bool {
			return len(s.Queues) == 1 && s.Queues[0].Root.ID == root && s.Queues[0].Waiting == n
		}
	}
	f.await(t, queued(2))
	ddl("ALTER TABLE t COMMENT 'x'")
	f.await(t, queued(3))
	_, err := Kill(t.Context(), f.paths, root)
	must(t, err)
	f.await(t, func(s activity.Snapshot) bool { return len(s.Queues) == 0 })
}

func (f fixture) deadlockHasNoData(t *testing.T) {
	_, a := f.client(t, "app", "BEGIN; DELETE FROM t WHERE id = 'secret1'")
	_, b := f.client(t, "app", "BEGIN; DELETE FROM t WHERE id = 'secret2'")
	a("DELETE FROM t\nWHERE id = 'secret2'")
	b("DELETE FROM t /* secret */ WHERE id = 'secret1'")
	d := f.await(t, func(s activity.Snapshot) bool { return s.Deadlock != nil }).Deadlock
	if len(d.Transactions) != 2 || d.Transactions[0].RolledBack == d.Transactions[1].RolledBack || time.Since(d.Time).Abs() > time.Minute {
		t.Fatalf("got %+v", d)
	}
	for _, x := range d.Transactions {
		if x.Statement != "DELETE FROM t WHERE id = ?" || x.WaitedFor != "index PRIMARY of table `shop`.`t`" {
			t.Errorf("got %+v", x)
		}
	}
}

func (f fixture) killSparesCommitsAndTheOperator(t *testing.T) {
	own, _ := f.client(t, naming.AccountManager, "SET GLOBAL rpl_semi_sync_source_timeout = 600000, GLOBAL rpl_semi_sync_source_enabled = ON")
	defer f.Query(t, "SET GLOBAL rpl_semi_sync_source_enabled = OFF")
	refusals := map[uint64]string{own: "operator", 1 << 30: "does not exist"}
	for _, statement := range []string{"INSERT INTO t VALUES ('a')", "BEGIN; INSERT INTO t VALUES ('b'); COMMIT", "CREATE TABLE u (id INT)"} {
		id, start := f.client(t, "app", "DO 1")
		start(statement)
		refusals[id] = "committing"
	}
	f.await(t, func(s activity.Snapshot) bool {
		return len(slices.DeleteFunc(s.Sessions, func(s activity.Session) bool { return s.Protected == "" || s.Seconds < 2 })) == 3
	})
	for id, want := range refusals {
		if _, err := Kill(t.Context(), f.paths, id); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("session %d: got %v, want %s", id, err, want)
		}
	}
}

func TestReplicationOfAnyUserIsProtected(t *testing.T) {
	for _, s := range []thread{{kind: threadConnection, command: "Binlog Dump GTID"}, {kind: "thread/sql/replica_worker"}} {
		if s.User = "app"; s.protection() == "" {
			t.Errorf("%+v may be killed", s)
		}
	}
}

func TestApplierWorkersQueueOnlyBehindOtherSessions(t *testing.T) {
	threads := map[uint64]thread{1: {kind: threadWorker}, 2: {kind: threadWorker}, 3: {kind: threadConnection}}
	if got := queues(map[uint64]wait{2: {blocking: 1}}, threads); len(got) != 0 {
		t.Errorf("queues = %+v for workers that wait for each other", got)
	}
	if got := queues(map[uint64]wait{2: {blocking: 1}, 1: {blocking: 3}}, threads); len(got) != 1 || got[0].Waiting != 2 {
		t.Errorf("queues = %+v, want both workers behind the client", got)
	}
}

func TestDeadlockIgnoresHeadingsInLiterals(t *testing.T) {
	transaction := func(n int, statement, table string) string {
		return fmt.Sprintf("\n*** (%[1]d) TRANSACTION:\nx\nMySQL thread id 9, x\n%s\n*** (%[1]d) WAITING FOR THIS LOCK TO BE GRANTED:\n"+
			"TABLE LOCK table %[3]s trx id 1\n", n, statement, table)
	}
	for n := 1; n <= 3; n++ {
		quoting := "DO '" + transaction(n, "secret", "secret") + "'"
		d := parseDeadlock(deadlockHeading + "2026-01-02 03:00:00 1" + transaction(1, "DO 1", "t") + transaction(2, quoting, "t"))
		if d == nil || strings.Contains(fmt.Sprint(d), "secret") {
			t.Errorf("got %+v", d)
		}
	}
}

func TestHistoryDoesNotTakeUnknownWaitsForCPU(t *testing.T) {
	got := periods([]signals.Sample{
		{Time: time.Unix(60, 0), Duration: time.Minute},
		{Time: time.Unix(120, 0), Duration: time.Minute, StatementSeconds: 60},
		{Time: time.Unix(180, 0), Duration: time.Minute, StatementSeconds: 180, WaitsKnown: true, LockSeconds: 120},
	}, time.Unix(60, 0), time.Unix(150, 0))
	if len(got) != 2 || got[0].Load != (activity.Load{activity.ClassUnknown: 1}) || got[1].Load != (activity.Load{1, 0, 2}) {
		t.Errorf("got %+v", got)
	}
}
