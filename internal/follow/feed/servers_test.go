// SPDX-License-Identifier: Apache-2.0

package feed

import (
	"cmp"
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	_ "github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const (
	// envSourceBin names a directory with the source's mysqld and mysql, if they differ from the follower's.
	envSourceBin = "KEELSON_FEED_SOURCE_BIN"
	password     = "a password that is longer than the nonce"
	importUUID   = "11111111-2222-3333-4444-555555555555"
	otherUUID    = "99999999-2222-3333-4444-555555555555"
	deadline     = 2 * time.Minute
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

type server struct {
	*mysqld.Server
	db   *sql.DB
	port int
	data string
	// series is 57, 80, 84 and so on.
	series int
	start  func()
}

// initialize returns a data directory without a server_uuid, to be copied.
func initialize(t *testing.T, bin string) string {
	t.Helper()
	dir := t.TempDir()
	t.Setenv(mysqld.EnvBin, bin)
	mysqld.Initialize(t, append(baseFlags(dir), "--initialize-insecure")...)
	must(t, os.Remove(filepath.Join(dir, "auto.cnf")))
	return dir
}

func baseFlags(data string) []string {
	return []string{"--no-defaults", "--datadir=" + data, "--innodb-flush-method=nosync", "--innodb-doublewrite=0"}
}

func newServer(t *testing.T, bin, template string, flags ...string) *server {
	t.Helper()
	dir, err := os.MkdirTemp("", "kfeed") //nolint:usetesting // the path of a socket must be short
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	s, socket := &server{port: mysqld.FreePort(t), data: filepath.Join(dir, "data")}, filepath.Join(dir, "s")
	must(t, os.CopyFS(s.data, os.DirFS(template)))
	// Both servers have the same server_id, with which a direct replica would drop every event.
	flags = append(flags, "--server-id=1", "--socket="+socket, "--port="+strconv.Itoa(s.port),
		"--bind-address=127.0.0.1", "--loose-mysqlx=OFF", "--log-bin=binlog", "--gtid-mode=ON", "--skip-name-resolve",
		"--enforce-gtid-consistency", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2", "--max-allowed-packet=1G")
	if _, err := os.Stat(filepath.Join(bin, "..", "lib", "plugin")); err == nil {
		// The build of 5.7 does not find its files.
		flags = append(flags, "--plugin-dir="+bin+"/../lib/plugin", "--lc-messages-dir="+bin+"/../share/mysql")
	}
	s.start = func() {
		t.Setenv(mysqld.EnvBin, bin)
		s.Server = mysqld.Start(t, socket, append(baseFlags(s.data), flags...)...)
	}
	s.start()
	s.db, err = sql.Open("mysql", "root@unix("+socket+")/?multiStatements=true&readTimeout="+deadline.String())
	must(t, err)
	s.db.SetMaxIdleConns(0) // each statement gets a new session
	t.Cleanup(func() { _ = s.db.Close() })
	var major, minor int
	_, err = fmt.Sscanf(s.row(t, "SELECT @@version")[0], "%d.%d", &major, &minor)
	must(t, err)
	s.series = major*10 + minor
	return s
}

func (s *server) dialect(statement string) string {
	if s.series < 84 {
		statement = strings.NewReplacer("BINARY LOG STATUS", "MASTER STATUS", "BINARY LOGS AND GTIDS", "MASTER").
			Replace(statement)
	}
	if s.series < 80 {
		statement = strings.ReplaceAll(statement, "sync_source", "sync_master")
	}
	return statement
}

func (s *server) exec(t *testing.T, statements string) {
	t.Helper()
	_, err := s.db.Exec(s.dialect(statements))
	must(t, err)
}

// row returns the first row of a result.
func (s *server) row(t *testing.T, statement string) []string {
	t.Helper()
	rows, err := s.db.Query(s.dialect(statement))
	must(t, err)
	defer func() { _ = rows.Close() }()
	values, err := rows.Columns()
	must(t, err)
	targets := make([]any, len(values))
	for i := range values {
		targets[i] = &values[i]
	}
	rows.Next()
	must(t, cmp.Or(rows.Err(), rows.Scan(targets...)))
	return values
}

func (s *server) executed(t *testing.T) gtid.Set {
	t.Helper()
	return gtid.MustParse(s.row(t, "SELECT @@GLOBAL.gtid_executed")[0])
}

func (s *server) position(t *testing.T) binlog.Position {
	t.Helper()
	row := s.row(t, "SHOW BINARY LOG STATUS")
	offset, err := strconv.ParseInt(row[1], 10, 64)
	must(t, err)
	return binlog.Position{File: row[0], Offset: offset}
}

// setGTIDMode takes ON or OFF.
func (s *server) setGTIDMode(t *testing.T, mode string) {
	t.Helper()
	steps := map[string]string{"ON": "OFF_PERMISSIVE ON_PERMISSIVE ON", "OFF": "ON_PERMISSIVE OFF_PERMISSIVE OFF"}
	if s.row(t, "SELECT @@GLOBAL.gtid_mode")[0] != mode {
		for step := range strings.FieldsSeq(steps[mode]) {
			s.exec(t, "SET GLOBAL gtid_mode = "+step)
		}
	}
}

// rig is a source, a follower and the feed between them.
type rig struct {
	source, follower     *server
	certs                string
	serverTLS, clientTLS *tls.Config

	gtidMode string
	port     int
	config   Config
	feed     *Feed
	stop     func()
	// wrap, if not nil, wraps the connections that the next feed accepts.
	wrap func(net.Conn) net.Conn
}

func newRig(t *testing.T) *rig {
	t.Helper()
	r := &rig{certs: t.TempDir()}
	ca, err := pki.NewCA(time.Now())
	must(t, err)
	pair, err := ca.Issue(pki.InstanceRequest("shop", "orders", "orders-0"), time.Now())
	must(t, err)
	for name, text := range map[string][]byte{"ca": ca.CertPEM(), "cert": pair.CertPEM, "key": pair.KeyPEM} {
		must(t, os.WriteFile(filepath.Join(r.certs, name), text, 0o600))
	}
	store, peers := &pki.Store{}, pki.AcceptCluster("shop", "orders")
	must(t, store.Set(pair, ca.CertPEM()))
	r.serverTLS, r.clientTLS = pki.ServerTLS(store, peers, time.Now), pki.ClientTLS(store, peers, time.Now)

	bin := mysqld.Bin(t)
	template := initialize(t, bin)
	r.follower = newServer(t, bin, template, "--replica-net-timeout=3", "--plugin-load-add=semisync_replica.so")
	if other := os.Getenv(envSourceBin); other != "" { //nolint:forbidigo // a test has no flags for it
		bin, template = other, initialize(t, other)
	}
	r.source = newServer(t, bin, template)
	r.source.exec(t, `INSTALL PLUGIN rpl_semi_sync_source SONAME 'semisync_source.so';
CREATE USER reader IDENTIFIED BY '`+password+`'; GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO reader`)
	return r
}

// reset gives both servers an empty table and no history. The table has no key, so a repeated insert adds a row.
func (r *rig) reset(t *testing.T, gtidMode string) {
	t.Helper()
	const empty = `DROP DATABASE IF EXISTS d; CREATE DATABASE d; CREATE TABLE d.t (v LONGBLOB);
SET GLOBAL binlog_checksum = CRC32; RESET BINARY LOGS AND GTIDS`
	r.gtidMode, r.port, r.wrap = gtidMode, mysqld.FreePort(t), nil
	r.source.setGTIDMode(t, gtidMode)
	r.source.exec(t, empty)
	r.follower.exec(t, "STOP REPLICA; RESET REPLICA ALL;"+empty)
	r.follower.exec(t, fmt.Sprintf(`CHANGE REPLICATION SOURCE TO SOURCE_HOST = '127.0.0.1', SOURCE_PORT = %d,
SOURCE_USER = '%s', SOURCE_AUTO_POSITION = 1, SOURCE_HEARTBEAT_PERIOD = 1, SOURCE_CONNECT_RETRY = 1,
SOURCE_RETRY_COUNT = 1000, SOURCE_SSL = 1, SOURCE_SSL_CA = '%[3]s/ca', SOURCE_SSL_CERT = '%[3]s/cert',
SOURCE_SSL_KEY = '%[3]s/key' FOR CHANNEL 'feed'`, r.port, User, r.certs))
	r.config = Config{Source: Source{Host: "127.0.0.1", Port: r.source.port, User: "reader", Password: password}}
	if gtidMode == "OFF" {
		r.config.Source.UUID = r.source.row(t, "SELECT @@server_uuid")[0]
		r.config.Numbering = &Numbering{UUID: importUUID, Checkpoints: []Checkpoint{{Position: r.source.position(t)}}}
	}
}

func (r *rig) address() string { return net.JoinHostPort("127.0.0.1", strconv.Itoa(r.port)) }

type wrappingListener struct {
	net.Listener
	wrap func(net.Conn) net.Conn
}

func (l wrappingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil && l.wrap != nil {
		conn = l.wrap(conn)
	}
	return conn, err
}

// serve replaces the feed.
func (r *rig) serve(t *testing.T) {
	t.Helper()
	if r.stop != nil {
		r.stop()
	}
	feed, err := New(r.config)
	must(t, err)
	listener, err := net.Listen("tcp", r.address())
	must(t, err)
	listener, config := wrappingListener{listener, r.wrap}, r.serverTLS
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error)
	go func() { done <- feed.Serve(ctx, listener, config) }()
	r.feed, r.stop = feed, sync.OnceFunc(func() {
		cancel()
		must(t, <-done)
	})
	t.Cleanup(r.stop)
}

// follow replaces the feed and connects the follower to it.
func (r *rig) follow(t *testing.T) {
	t.Helper()
	r.follower.exec(t, "STOP REPLICA IO_THREAD")
	r.serve(t)
	r.follower.exec(t, "START REPLICA")
}

// await fails at once if an error has stopped the follower.
func (r *rig) await(t *testing.T, what string, done func() bool) {
	t.Helper()
	tick, limit := time.Tick(20*time.Millisecond), time.Now().Add(deadline)
	for !done() {
		stopped := r.follower.row(t, `SELECT COALESCE(MAX(m), '') FROM (
SELECT last_error_message m FROM performance_schema.replication_connection_status
WHERE service_state = 'OFF' AND last_error_number NOT BETWEEN 2000 AND 2999
UNION SELECT last_error_message FROM performance_schema.replication_applier_status_by_coordinator
UNION SELECT last_error_message FROM performance_schema.replication_applier_status_by_worker) e`)[0]
		if stopped != "" || (<-tick).After(limit) {
			t.Fatalf("waiting for %s: %s\nfeed: %+v", what, stopped, r.feed.Status())
		}
	}
}

func (r *rig) awaitState(t *testing.T, state State) (status Status) {
	t.Helper()
	r.await(t, string(state), func() bool {
		status = r.feed.Status()
		return status.State == state
	})
	return status
}

func (r *rig) awaitHeartbeat(t *testing.T) {
	t.Helper()
	const count = "SELECT count_received_heartbeats FROM performance_schema.replication_connection_status"
	before := r.follower.row(t, count)[0]
	r.await(t, "a heartbeat", func() bool { return r.follower.row(t, count)[0] != before })
}

const insert = "INSERT INTO d.t VALUES (UUID());"

// awaitEqual commits one more row, and compares the tables once the follower has it.
func (r *rig) awaitEqual(t *testing.T) {
	t.Helper()
	r.source.exec(t, insert)
	const count, sum = "SELECT COUNT(*) FROM d.t", "SELECT SUM(CRC32(v)) FROM d.t"
	rows := r.source.row(t, count)[0]
	r.await(t, rows+" rows", func() bool { return r.follower.row(t, "SELECT ("+count+") >= "+rows)[0] == "1" })
	if got, want := r.follower.row(t, sum)[0], r.source.row(t, sum)[0]; got != want {
		t.Fatalf("the follower has the checksum %s, want %s", got, want)
	}
	r.await(t, "the sent set", func() bool { return r.feed.Status().Sent.Equal(r.follower.executed(t)) })
}

// gtids returns those of the source's transactions with the given numbers.
func (r *rig) gtids(t *testing.T, numbers string) gtid.Set {
	t.Helper()
	if r.config.Numbering != nil {
		return gtid.MustParse(importUUID + ":" + numbers)
	}
	return gtid.MustParse(r.source.row(t, "SELECT @@server_uuid")[0] + ":" + numbers)
}

func (r *rig) expectSent(t *testing.T, want gtid.Set) {
	t.Helper()
	sent, executed := r.feed.Status().Sent, r.follower.executed(t)
	if !want.Contains(sent.Union(executed)) {
		t.Fatalf("the feed has sent %s and the follower has %s, want at most %s", sent, executed, want)
	}
}
