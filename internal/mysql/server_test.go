// SPDX-License-Identifier: Apache-2.0

package mysql

import (
	"context"
	"database/sql"
	"errors"
	"net"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// MySQL 8.4 omits pending logins from performance_schema.processlist. A replica that is logging in when it is removed
// must still be killed, or it would keep acknowledging.
func TestPendingLoginIsKilled(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1", "--gtid-mode=ON", "--enforce-gtid-consistency=ON")
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	for name, end := range map[string]func() error{
		"of a removed replica": func() error {
			last, err := s.LastConnectionID(t.Context())
			if err != nil {
				return err
			}
			found, err := s.Evict(t.Context(), Eviction{Accounts: []string{"keelson_repl_2"}, Last: last, Logins: true})
			if !found {
				t.Error("it was not seen")
			}
			return err
		},
		"of a client": func() error { return s.KillClientAndPendingSessions(t.Context()) },
	} {
		t.Run(name, func(t *testing.T) {
			conn := beginLogin(t, server.Socket)
			if err := end(); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Read(make([]byte, 1)); err == nil || errors.Is(err, os.ErrDeadlineExceeded) {
				t.Errorf("it goes on: %v", err)
			}
		})
	}
}

// beginLogin connects and reads the server greeting, but does not authenticate.
func beginLogin(t *testing.T, socket string) net.Conn {
	t.Helper()
	conn, err := (&net.Dialer{}).DialContext(t.Context(), "unix", socket)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	soon := time.Now().Add(5 * time.Second) //nolint:forbidigo // real server; it times out after 10 s
	if err := conn.SetDeadline(soon); err != nil {
		t.Fatal(err)
	}
	if _, err := conn.Read(make([]byte, 512)); err != nil {
		t.Fatal(err)
	}
	return conn
}

// Server threads carry the user that started them. If they counted as that user's sessions, killing those would stop a
// replica's appliers.
func TestServerThreadsAreNotKilled(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1", "--gtid-mode=ON", "--enforce-gtid-consistency=ON", "--event-scheduler=ON")
	for _, statement := range []string{
		"CREATE USER dba@localhost", "GRANT ALL ON *.* TO dba@localhost",
		"CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = 1, SOURCE_USER = 'nobody', SOURCE_AUTO_POSITION = 1",
	} {
		server.Query(t, statement)
	}
	if out, err := server.Client(t, "START REPLICA", "--user=dba", "--socket="+server.Socket); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	const threads = `SELECT NAME, PROCESSLIST_ID FROM performance_schema.threads
		WHERE PROCESSLIST_ID IS NOT NULL AND NAME <> 'thread/sql/one_connection' ORDER BY 2`
	before := server.Query(t, threads)
	if err := s.KillClientAndPendingSessions(t.Context()); err != nil {
		t.Fatal(err)
	}
	if found, err := s.Evict(t.Context(), Eviction{Accounts: []string{"dba"}, Last: 1000, Logins: true}); err != nil || found {
		t.Errorf("found = %t, %v, want no session", found, err)
	}
	if after := server.Query(t, threads); after != before {
		t.Errorf("before:\n%s\nafter:\n%s", before, after)
	}
}

// A setting such as performance_schema_max_thread_instances=2 would hide every session, and removed replicas would
// keep acknowledging. This server has the lowest value of every such setting that users may change.
func TestStatusWorksWithMinimalInstrumentation(t *testing.T) {
	server := mysqld.StartBare(t, append([]string{
		"--server-id=1", "--log-bin=binlog", "--plugin-load-add=semisync_source.so", "--plugin-load-add=semisync_replica.so",
	}, leastMeasured(t)...)...)
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	if err := errors.Join(s.MeasureWaits(t.Context()), s.WaitForAcks(t.Context(), 1), s.WarmPool(t.Context())); err != nil {
		t.Fatal(err)
	}
	var waits sync.WaitGroup
	waits.Go(func() { _, _ = server.Client(t, "CREATE USER waits", "--user=root", "--socket="+server.Socket) })
	defer waits.Wait()
	defer func() { _ = s.WaitForAcks(t.Context(), 0) }()
	var st Status
	for range 500 { // 200 attempts take about a second
		if st, err = s.Status(t.Context()); err != nil || st.OldestWait > 0 {
			break
		}
		_, err = s.db.ExecContext(t.Context(), `DO SLEEP(0.005)`)
	}
	if err != nil || st.OldestWait == 0 {
		t.Errorf("%d commits wait, and the oldest for %s: %v", st.WaitSessions, st.OldestWait, err)
	}
	if got := s.ProbeLogins(t.Context()); got != LoginsBlocked {
		t.Errorf("ProbeLogins() = %d while CREATE USER waits", got)
	}
	if all, err := s.sessions(t.Context()); err != nil || len(all) < Connections {
		t.Errorf("sessions are %v, %v", all, err)
	}
}

func TestApplierStartsWithFewerWorkersAndKeepsTheSetting(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1", "--replica-parallel-workers=6")
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	server.Query(t, "CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1'") // the receiver is not started
	for most, want := range map[int64]string{2: "2\t6", 9: "6\t6"} {
		fewer, err := s.WithWorkers(t.Context(), most, s.StartApplier)
		got := server.Query(t, `SELECT COUNT(*), @@replica_parallel_workers
			FROM performance_schema.replication_applier_status_by_worker; STOP REPLICA`)
		if err != nil || got != want || fewer != (most < 6) {
			t.Errorf("with at most %d, the workers and the setting are %q: %t, %v", most, got, fewer, err)
		}
	}
}

// mysqld is killed only for a statement that is seen, so the manager's own must be seen too. The pool may run it in the
// session that last changed accounts without binary logging.
func TestOwnWaitingAccountStatementIsSeen(t *testing.T) {
	server := mysqld.StartBare(t, "--server-id=1", "--log-bin=binlog", "--plugin-load-add=semisync_source.so")
	s, err := Open(Config{Socket: server.Socket, User: "root", Prefix: "keelson"})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.Close() }()
	if err := errors.Join(s.WaitForAcks(t.Context(), 1), s.local(t.Context(), "do nothing", func(context.Context, *sql.Conn) error { return nil })); err != nil {
		t.Fatal(err)
	}
	reused, err := s.db.Conn(t.Context()) // the only one in the pool
	if err := errors.Join(err, s.WarmPool(t.Context())); err != nil {
		t.Fatal(err)
	}
	var waits sync.WaitGroup
	waits.Go(func() { _, _ = reused.ExecContext(t.Context(), "CREATE USER waits"); _ = reused.Close() })
	defer waits.Wait()
	defer func() { _ = s.WaitForAcks(t.Context(), 0) }()
	for range 1000 {
		if s.AccountStatementWaits(t.Context()) {
			return
		}
		_, _ = s.db.ExecContext(t.Context(), `DO SLEEP(0.005)`)
	}
	t.Error("the statement was never seen")
}

// leastMeasured returns the lowest value of every instrumentation option that the operator does not own.
func leastMeasured(t *testing.T) (flags []string) {
	t.Helper()
	help, err := mysqld.Command(t.Context(), mysqld.Bin(t), "--no-defaults", "--verbose", "--help").Output()
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(help)) {
		name, _, _ := strings.Cut(line, " ")
		least := "0"
		switch name {
		case "performance-schema-instrument", "performance-schema-logger", "performance-schema-meter":
			least = "%=OFF"
		case "thread-handling":
			least = "no-threads"
		default:
			if !strings.HasPrefix(name, "performance-schema") {
				continue
			}
		}
		if !mycnf.Owned(name) {
			flags = append(flags, "--"+name+"="+least)
		}
	}
	return flags
}
