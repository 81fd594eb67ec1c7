// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
	"github.com/keelson-dev/mysql-operator/internal/router"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
)

func TestRouter(t *testing.T) {
	runWithOperator(t, []scenario{
		{"no request fails in switchovers", noRequestFails},
		{"readers leave the next primary and a stopping replica", readersMove},
		{"a session does not go back in time", readerWaitsForItsReplica},
		{"an aborted switchover returns the sessions", abortReturnsSessions},
		{"a stopping router costs only its own sessions", routerStopsDuringAMove},
		{"a crash during a move is a failover", crashDuringAMove},
		{"the sessions of a frozen instance are closed", frozenInstanceLosesSessions},
		{"MySQL decides each login", routedLogins},
		{"a query is canceled through another router", cancelThroughAnotherRouter},
		{"the user's certificate is presented", routerPresentsUserCertificate},
	})
}

// routed is a router pod in this process. Its hosts are the names of the instances.
type routed struct {
	w *world
	router.Listeners

	log  string
	stop func()
}

// startRouter returns a router that has found the primary, and runs until the scenario ends.
func (w *world) startRouter() *routed {
	w.t.Helper()
	dir := w.t.TempDir()
	pair, err := w.ca.Issue(pki.ServerNames{}.RouterRequest(namespace, cluster), time.Now())
	w.must(err)
	for name, content := range map[string][]byte{
		naming.KeyCACert: w.ca.CertPEM(), naming.KeyRouterCert: pair.CertPEM, naming.KeyRouterKey: pair.KeyPEM,
	} {
		w.must(os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	r := &routed{w: w, log: filepath.Join(dir, "log")}
	for _, listener := range []*net.Listener{&r.Writes, &r.Reads, &r.Probes, &r.Metrics} {
		*listener, err = net.Listen("tcp", local(0))
		w.must(err)
	}
	log, err := os.Create(r.log)
	w.must(err)
	ctx, cancel := context.WithCancel(w.t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- errors.Join(router.Run(ctx, router.Config{
			Namespace: namespace, Cluster: cluster, TLSDir: dir, MaxSessions: router.MaxSessions(0), Log: logr.FromSlogHandler(slog.NewJSONHandler(log, nil)),
			LookUp: func(context.Context) ([]string, error) { return slices.Collect(maps.Keys(w.instances)), nil },
			Locate: func(name string) (string, string) {
				return local(w.instances[name].setup.Ports.Manager), local(w.instances[name].setup.Ports.MySQL)
			},
		}, r.Listeners), log.Close())
	}()
	r.stop = cancel
	w.t.Cleanup(func() {
		if w.must(<-ended); w.t.Failed() {
			text, _ := os.ReadFile(r.log) // it is only shown
			w.t.Logf("the router's log:\n%s", text)
		}
	})
	r.awaitMetric(`mysql_router_targets{port="writes"} 1`)
	return r
}

func (r *routed) metrics() string {
	reply, err := http.Get("http://" + r.Metrics.Addr().String() + "/metrics")
	r.w.must(err)
	text, err := io.ReadAll(reply.Body)
	r.w.must(errors.Join(err, reply.Body.Close()))
	return string(text)
}

func (r *routed) awaitMetric(line string) {
	r.w.t.Helper()
	r.w.eventually("the router reports "+line, func() bool { return strings.Contains(r.metrics(), line+"\n") })
}

func (r *routed) open(address string, l login) *sql.DB {
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.TLS, cfg.Logger = "tcp", address, l.user, l.password, l.tls, &mysql.NopLogger{}
	connector, err := mysql.NewConnector(cfg)
	r.w.must(err)
	db := sql.OpenDB(connector)
	r.w.t.Cleanup(func() { _ = db.Close() })
	return db
}

// owner verifies the router's name.
func (r *routed) owner() login {
	l := r.w.owner()
	l.tls.ServerName = naming.Router(cluster)
	return l
}

// session never reconnects.
func (r *routed) session(port net.Listener, statements ...string) *sql.Conn {
	r.w.t.Helper()
	return r.w.hold(r.open(port.Addr().String(), r.owner()), append([]string{"USE " + database}, statements...)...)
}

func (w *world) answer(conn *sql.Conn, query string) (value string) {
	w.t.Helper()
	w.must(conn.QueryRowContext(w.t.Context(), query).Scan(&value))
	return value
}

// instanceOf returns the instance that a session is on.
func (w *world) instanceOf(conn *sql.Conn) string {
	w.t.Helper()
	port := w.answer(conn, "SELECT @@port")
	for name, n := range w.instances {
		if fmt.Sprint(n.setup.Ports.MySQL) == port {
			return name
		}
	}
	return port
}

func (w *world) selectForReads(r *routed, names ...string) {
	w.t.Helper()
	for _, selected := range [][]string{nil, names} { // the metric shows only their number
		for name, n := range w.instances {
			w.must(w.pool.SetReads(w.t.Context(), n.key(), &wire.SetReadsRequest{Selected: slices.Contains(selected, name)}))
		}
		r.awaitMetric(fmt.Sprint(`mysql_router_targets{port="reads"} `, len(selected)))
	}
}

// handOver is a whole switchover, as the operator orders it.
func (w *world) handOver() {
	w.t.Helper()
	old, others := w.ha.primary, w.others()
	w.cas(func(h *ha) { h.open = false })
	order := w.primaryOrder()
	order.Drain, order.Successor = true, others[0]
	w.order(old, order)
	all := held(w.awaitClosed())
	for _, name := range others {
		w.await(name, "it has all that the old primary has", func(s *wire.Snapshot) bool { return held(s).Contains(all) })
	}
	w.promote(others[0], others[1])
	w.sendReplica(old)
	w.grow(old)
}

// transact runs transactions until the result is called, which returns their number and the longest.
func (w *world) transact(table string, sessions []*sql.Conn) (stop func() (int64, time.Duration)) {
	var count atomic.Int64
	var stopped atomic.Bool
	var clients sync.WaitGroup
	ctx, longest := context.WithoutCancel(w.t.Context()), make([]time.Duration, len(sessions))
	for i, conn := range sessions {
		insert, err := conn.PrepareContext(ctx, "INSERT INTO "+table+" VALUES (?)")
		w.must(err)
		clients.Go(func() {
			defer func() { _ = insert.Close() }()
			for !stopped.Load() {
				began := time.Now()
				_, opened := conn.ExecContext(ctx, "BEGIN")
				_, inserted := insert.ExecContext(ctx, count.Add(1))
				_, slept := conn.ExecContext(ctx, "DO SLEEP(0.02)")
				if _, committed := conn.ExecContext(ctx, "COMMIT"); errors.Join(opened, inserted, slept, committed) != nil {
					w.t.Errorf("a transaction has failed: %v", errors.Join(opened, inserted, slept, committed))
					return
				}
				longest[i] = max(longest[i], time.Since(began))
			}
		})
	}
	stop = func() (int64, time.Duration) {
		stopped.Store(true)
		clients.Wait()
		return count.Load(), slices.Max(longest)
	}
	w.t.Cleanup(func() { stop() })
	return stop
}

func noRequestFails(w *world) {
	routers := []*routed{w.startRouter(), w.startRouter()}
	idle := routers[0].session(routers[0].Writes, "CREATE TABLE routed (id INT PRIMARY KEY)", "SET @kept = 7")
	var sessions []*sql.Conn
	for _, r := range slices.Repeat(routers, 2) {
		sessions = append(sessions, r.session(r.Writes))
	}
	stop := w.transact("routed", sessions)
	for range 2 {
		w.handOver()
	}
	count, longest := stop()
	if w.t.Logf("the longest transaction took %s", longest); w.instanceOf(idle) != w.ha.primary {
		w.t.Error("the idle session is not on the primary")
	}
	if got, want := w.answer(idle, "SELECT CONCAT(@kept, ' ', COUNT(*)) FROM routed"), fmt.Sprint(7, count); got != want {
		w.t.Errorf("the variable and the number of rows are %s, want %s", got, want)
	}
}

func readersMove(w *world) {
	r, others := w.startRouter(), w.others()
	w.selectForReads(r, others...)
	readers := []*sql.Conn{r.session(r.Reads), r.session(r.Reads)}
	if w.instanceOf(readers[0]) == w.instanceOf(readers[1]) {
		w.t.Error("the readers are not balanced")
	}
	expectOn := func(want string) {
		w.t.Helper()
		for _, reader := range readers {
			if got := w.instanceOf(reader); got != want {
				w.t.Errorf("a reader is on %s, want %s", got, want)
			}
		}
	}
	old := w.ha.primary
	w.handOver()
	expectOn(others[1])
	w.selectForReads(r, old, others[1])
	n := w.instances[others[1]]
	n.terminate()
	w.shrink(n.name)
	w.release(n.name)
	expectOn(old)
	n.start()
	w.await(n.name, "it is back", inState(wire.State_STATE_RUNNING))
	w.grow(n.name)
}

func readerWaitsForItsReplica(w *world) {
	r, others := w.startRouter(), w.others()
	w.selectForReads(r, others[0])
	reader, lagging := r.session(r.Reads), w.hold(w.admin(others[1]).db, "LOCK TABLES "+database+".ledger READ")
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (-70)")
	const count = "SELECT COUNT(*) FROM ledger WHERE id = -70"
	w.eventually("the reader sees the row", func() bool { return w.answer(reader, count) == "1" })
	w.selectForReads(r, others...)
	w.cas(func(h *ha) { h.open = false })
	order := w.primaryOrder()
	order.Drain, order.Successor = true, others[0]
	w.order(w.ha.primary, order)
	w.eventually("the reader waits for the other replica", func() bool {
		return w.admin(others[1]).query("SELECT COUNT(*) FROM performance_schema.threads WHERE PROCESSLIST_STATE = 'Waiting for GTID to be committed'") == "1"
	})
	_, err := lagging.ExecContext(w.t.Context(), "UNLOCK TABLES")
	if w.must(err); w.answer(reader, count) != "1" {
		w.t.Error("the row has disappeared")
	}
	w.openAll()
}

// abortReturnsSessions keeps the primary from closing with a write lock.
func abortReturnsSessions(w *world) {
	r := w.startRouter()
	idle, open := r.session(r.Writes, "SET @kept = 7"), r.session(r.Writes, "BEGIN", "DO 1")
	r.session(r.Writes, "DO GET_LOCK('leader', 0)")
	blocker := w.hold(w.connect(w.ha.primary).db, "LOCK TABLES ledger WRITE")
	w.drain()
	w.await(w.ha.primary, "the move has ended", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "a write is still running") })
	w.openAll()
	_, unlocked := blocker.ExecContext(w.t.Context(), "UNLOCK TABLES")
	_, committed := open.ExecContext(w.t.Context(), "COMMIT")
	if w.must(errors.Join(unlocked, committed)); w.answer(idle, "SELECT @kept") != "7" {
		w.t.Error("the idle session has lost its variable")
	}
	r.awaitMetric(`mysql_router_closed_sessions_total{cause="lock",port="writes"} 1`)
}

func routerStopsDuringAMove(w *world) {
	stopping, other := w.startRouter(), w.startRouter()
	stopping.session(stopping.Writes, "BEGIN")
	kept := other.session(other.Writes)
	stopping.stop()
	w.handOver()
	if w.instanceOf(kept) != w.ha.primary {
		w.t.Error("the other router's session is not on the primary")
	}
}

// crashDuringAMove: a session that was parked has no locks, so it may continue.
func crashDuringAMove(w *world) {
	old, others, r := w.ha.primary, w.others(), w.startRouter()
	parked, open := r.session(r.Writes, "INSERT INTO ledger VALUES (-71)"), r.session(r.Writes, "BEGIN", "INSERT INTO ledger VALUES (-72)")
	w.hold(w.connect(old).db, "CREATE TABLE blocking (id INT PRIMARY KEY)", "LOCK TABLES blocking WRITE")
	w.drain()
	w.await(old, "the move has ended", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "a write is still running") })
	w.instances[old].killMysqld()
	w.await(old, "it reports the crash", func(s *wire.Snapshot) bool { return s.GetOffline() })
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	if _, err := open.ExecContext(w.t.Context(), "COMMIT"); err == nil {
		w.t.Error("a transaction of the old primary was committed")
	}
	if got := w.answer(parked, "SELECT GROUP_CONCAT(id) FROM ledger WHERE id IN (-71, -72)"); got != "-71" {
		w.t.Errorf("the new primary has the rows %s, want the acknowledged one", got)
	}
	w.grow(old)
	w.equal()
}

func frozenInstanceLosesSessions(w *world) {
	r, frozen := w.startRouter(), w.others()[0]
	w.selectForReads(r, frozen)
	reader, pid := r.session(r.Reads), w.instances[frozen].mysqldPID()
	w.must(syscall.Kill(pid, syscall.SIGSTOP))
	_, err := reader.ExecContext(w.t.Context(), "DO SLEEP(60)")
	if w.must(syscall.Kill(pid, syscall.SIGCONT)); err == nil {
		w.t.Error("a frozen server has answered")
	}
	r.awaitMetric(`mysql_router_closed_sessions_total{cause="failure",port="reads"} 1`)
	w.await(frozen, "it is Ready again", (*wire.Snapshot).GetReady)
}

func routedLogins(w *world) {
	const secret = "a-password-for-no-log"
	r, admin := w.startRouter(), w.admin(w.ha.primary)
	for name, options := range map[string]string{
		"good": "", "expired": "PASSWORD EXPIRE", "locked": "ACCOUNT LOCK", "certified": "REQUIRE X509", "revoked": "",
	} {
		admin.exec(fmt.Sprintf("CREATE USER %s IDENTIFIED BY '%s' %s", name, secret, options))
	}
	as := func(name string) login { return login{user: name, password: secret, tls: r.owner().tls} }
	w.must(r.open(r.Writes.Addr().String(), as("revoked")).PingContext(w.t.Context()))
	admin.exec("ALTER USER revoked IDENTIFIED BY 'another'")
	plaintext := r.owner()
	plaintext.tls = nil
	number := func(db *sql.DB) uint16 {
		err := db.PingContext(w.t.Context())
		if refusal, is := errors.AsType[*mysql.MySQLError](err); is {
			return refusal.Number
		}
		w.must(err)
		return 0
	}
	for _, l := range []login{as("good"), as("expired"), as("locked"), as("certified"), as("revoked"), as(owner), plaintext} {
		got := number(r.open(r.Writes.Addr().String(), l))
		if l.tls != nil {
			l.tls = w.owner().tls
		}
		if want := number(r.open(local(w.instances[w.ha.primary].setup.Ports.MySQL), l)); got != want || (got == 0) != (l.user == "good") {
			w.t.Errorf("%s gets error %d through the router, and %d directly", l.user, got, want)
		}
	}
	log, err := os.ReadFile(r.log)
	if w.must(err); strings.Contains(string(log)+r.metrics(), secret) {
		w.t.Error("the router has shown a password")
	}
}

func cancelThroughAnotherRouter(w *world) {
	r, other := w.startRouter(), w.startRouter()
	victim, killer := r.session(r.Writes), other.session(other.Writes)
	id := w.answer(victim, "SELECT ATTR_VALUE FROM performance_schema.session_account_connect_attrs "+
		"WHERE ORDINAL_POSITION = 0 AND PROCESSLIST_ID = CONNECTION_ID()")
	_, err := killer.ExecContext(w.t.Context(), "KILL "+id)
	w.must(err)
	w.eventually("the session has ended", func() bool { return victim.PingContext(w.t.Context()) != nil })
}

func routerPresentsUserCertificate(w *world) {
	const host = "db.example.com"
	r, root := w.startRouter(), userca.Root(w.t, "root", time.Now())
	issued := root.Issue(w.t, host)
	served, err := servercert.Validate(servercert.Input{Cert: issued.CertPEM, Key: issued.KeyPEM, CA: root.CertPEM, Now: time.Now()})
	w.must(err)
	w.mountServerCertificate(w.ha.primary, served, served)
	client := w.owner()
	client.tls = &tls.Config{RootCAs: pki.Pool([]*x509.Certificate{root.Cert}), ServerName: host, MinVersion: tls.VersionTLS12}
	db := r.open(r.Writes.Addr().String(), client)
	w.eventually("a client that trusts only the user's CA logs in", func() bool { return db.PingContext(w.t.Context()) == nil })
}
