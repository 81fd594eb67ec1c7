// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// drainScenarios insert negative IDs, because a ledger continues from the highest one.
var drainScenarios = []scenario{
	{"a router's short transactions finish", shortTransactionsFinish},
	{"only a router's idle sessions are closed, and an abort reopens", drainClosesOnlyIdleSessions},
	{"a router's sessions cannot prolong a drain", drainEndsAtItsDeadline},
	{"a router's sessions are not drained without instrumentation", drainNeedsInstrumentation},
	{"a drained primary ignores an order to reopen that arrives after a failover", lateOrderToReopen},
	{"the primary crashes while it drains a router's sessions", crashDuringADrain},
}

// routerPod checks the primary's role endpoint and holds new connections as HAProxy does, from its own loopback
// address. The end-to-end tests use HAProxy itself.
type routerPod struct {
	accepts atomic.Bool
	// db connects through it.
	db *sql.DB
}

// router starts a router pod for the current primary, which runs until the scenario ends.
func (w *world) router(address string) *routerPod {
	w.t.Helper()
	r, ports, l := &routerPod{}, w.instances[w.ha.primary].setup.Ports, w.owner()
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(address)}}
	checks := &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}}
	w.repeat(func() {
		reply, err := checks.Get("http://" + local(ports.Probes) + naming.RoleEndpointPrimary)
		r.accepts.Store(err == nil && reply.Body.Close() == nil && reply.StatusCode == http.StatusOK)
	}, 50*time.Millisecond)
	cfg := mysql.NewConfig()
	cfg.Net, cfg.Addr, cfg.User, cfg.Passwd, cfg.DBName = "tcp", local(ports.MySQL), l.user, l.password, database
	cfg.TLS, cfg.Logger = l.tls, &mysql.NopLogger{}
	cfg.DialFunc = func(ctx context.Context, network, to string) (net.Conn, error) {
		for again := time.NewTicker(10 * time.Millisecond); !r.accepts.Load() && ctx.Err() == nil; {
			<-again.C
		}
		return dialer.DialContext(ctx, network, to)
	}
	connector, err := mysql.NewConnector(cfg)
	w.must(err)
	r.db = sql.OpenDB(connector)
	r.db.SetMaxIdleConns(routedClients)
	w.t.Cleanup(func() { _ = r.db.Close() })
	w.eventually("the router has found the primary", r.accepts.Load)
	return r
}

// repeat calls f with pauses in between, until the scenario ends.
func (w *world) repeat(f func(), pause time.Duration) {
	ctx := w.t.Context()
	var running sync.WaitGroup
	w.t.Cleanup(running.Wait)
	running.Go(func() {
		for {
			f()
			select {
			case <-ctx.Done():
				return
			case <-time.After(pause):
			}
		}
	})
}

// hold opens a session and runs statements in it.
func (w *world) hold(db *sql.DB, statements ...string) *sql.Conn {
	w.t.Helper()
	conn, err := db.Conn(w.t.Context())
	w.must(err)
	w.t.Cleanup(func() { _ = conn.Close() })
	for _, statement := range statements {
		_, err := conn.ExecContext(w.t.Context(), statement)
		w.must(err)
	}
	return conn
}

// endlessTransaction keeps a transaction active, so that a drain waits for it.
func (w *world) endlessTransaction(r *routerPod) {
	w.t.Helper()
	ctx, conn := w.t.Context(), w.hold(r.db, "BEGIN")
	w.repeat(func() { _, _ = conn.ExecContext(ctx, "DO 1") }, 20*time.Millisecond)
}

const (
	routedClients = 16
	// drainAttempts allows for a saturated machine, on which a drain can miss its deadline. Outside a container, the low
	// priority of client threads ranks them below all other tests.
	drainAttempts = 10
)

// shortTransactionsFinish: transactions that need another 90 ms commit, and their pools reconnect without an error.
// Without a drain they fail in every attempt.
func shortTransactionsFinish(w *world) {
	ctx, routers := w.t.Context(), []*routerPod{w.router("127.0.0.2"), w.router("127.0.0.3")}
	for attempt := range drainAttempts {
		first, failures := -1000+attempt*routedClients, make([]error, routedClients)
		var open []*sql.Tx
		for n := range routedClients {
			tx, err := routers[n%len(routers)].db.BeginTx(ctx, nil)
			w.must(err)
			open = append(open, tx)
		}
		w.drain()
		var clients sync.WaitGroup
		for n, tx := range open {
			clients.Go(func() {
				_, err := tx.ExecContext(ctx, fmt.Sprintf("INSERT INTO ledger VALUES (%d)", first+n))
				_, slept := tx.ExecContext(ctx, "DO SLEEP(0.09)")
				failures[n] = errors.Join(err, slept, tx.Commit())
			})
		}
		clients.Wait()
		w.awaitClosed()
		w.openAll()
		if err := errors.Join(failures...); err != nil {
			w.t.Log(err)
			continue
		}
		for _, r := range routers {
			count := (&session{w: w, db: r.db}).query(fmt.Sprintf("SELECT COUNT(*) FROM ledger WHERE id - (%d) BETWEEN 0 AND %d", first, routedClients-1))
			if count != strconv.Itoa(routedClients) {
				w.t.Errorf("%s of %d transactions are committed", count, routedClients)
			}
		}
		w.equal()
		return
	}
	w.t.Errorf("transactions failed in each of %d drains", drainAttempts)
}

// drainClosesOnlyIdleSessions uses a write lock to keep the primary from closing, so that the survivors can be seen.
func drainClosesOnlyIdleSessions(w *world) {
	r, direct := w.router("127.0.0.2"), w.connect(w.ha.primary)
	direct.exec("CREATE TABLE locked (id INT PRIMARY KEY)")
	idle := w.hold(r.db, "SELECT COUNT(*) FROM ledger")
	kept := map[string]*sql.Conn{
		"an empty transaction":    w.hold(r.db, "BEGIN"),
		"an implicit transaction": w.hold(r.db, "SET autocommit = 0", "INSERT INTO ledger VALUES (-60)"),
		"a table lock":            w.hold(r.db, "LOCK TABLES locked WRITE"),
		"a user lock":             w.hold(r.db, "DO GET_LOCK('leader', 0)"),
		"a prepared transaction":  w.hold(r.db, "XA START 'kept'", "INSERT INTO ledger VALUES (-61)", "XA END 'kept'", "XA PREPARE 'kept'"),
		"a direct connection":     w.hold(direct.db, "DO 1"),
	}
	for attempt := 0; idle.PingContext(w.t.Context()) == nil; attempt++ {
		if attempt == drainAttempts {
			w.t.Fatal("the idle session was not closed")
		}
		w.drain()
		w.await(w.ha.primary, "the drain has ended", func(s *wire.Snapshot) bool { return strings.Contains(s.GetWhy(), "a write is still running") })
		w.openAll()
	}
	for name, conn := range kept {
		if err := conn.PingContext(w.t.Context()); err != nil {
			w.t.Errorf("the session with %s was closed: %v", name, err)
		}
	}
	w.hold(r.db, "XA COMMIT 'kept'")
	w.equal()
}

// drainEndsAtItsDeadline: the primary closes although no session of the router ever becomes idle.
func drainEndsAtItsDeadline(w *world) {
	r := w.router("127.0.0.2")
	w.endlessTransaction(r)
	w.hold(r.db, "BEGIN", "INSERT INTO ledger VALUES (-62)")
	w.hold(r.db, "CREATE TABLE read_locked (id INT PRIMARY KEY)", "LOCK TABLES read_locked READ")
	w.hold(r.db, "XA START 'left'", "INSERT INTO ledger VALUES (-63)", "XA END 'left'", "XA PREPARE 'left'")
	expired := func() int { return strings.Count(w.instances[w.ha.primary].logText(), `"expired":true`) }
	before := expired()
	w.closeGently()
	w.eventually("the drain has ended at its deadline", func() bool { return expired() > before })
	w.openAll()
	w.connect(w.ha.primary).exec("XA COMMIT 'left'")
	w.equal()
}

// drainNeedsInstrumentation: without the instrumentation, a session in a transaction appears to be idle.
func drainNeedsInstrumentation(w *world) {
	const consumer = "UPDATE performance_schema.setup_consumers SET ENABLED = '%s' WHERE NAME = 'events_transactions_current'"
	w.admin(w.ha.primary).exec(fmt.Sprintf(consumer, "NO"))
	w.router("127.0.0.2")
	w.closeGently()
	w.eventually("the drain is skipped", func() bool { return w.instances[w.ha.primary].logged("does not record transactions") })
	w.openAll()
	w.admin(w.ha.primary).exec(fmt.Sprintf(consumer, "YES"))
}

// lateOrderToReopen: the order waited in the socket of a paused node. The old primary would serve stale reads.
func lateOrderToReopen(w *world) {
	old, others := w.ha.primary, w.closeGently()
	w.cas(func(h *ha) { h.open = true })
	late := w.primaryOrder()
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.order(old, late)
	s := w.await(old, "it has carried out the order", func(s *wire.Snapshot) bool {
		return s.GetServer().GetOpen() || strings.Contains(s.GetWhy(), "knows of a later election")
	})
	if s.GetServer().GetOpen() {
		w.t.Error("the old primary has reopened")
	}
	w.sendReplica(old)
	w.grow(old)
	w.equal()
}

// crashDuringADrain is an ordinary failover.
func crashDuringADrain(w *world) {
	old, others, r := w.ha.primary, w.others(), w.router("127.0.0.2")
	w.endlessTransaction(r)
	w.hold(r.db, "INSERT INTO ledger VALUES (-64)")
	w.drain()
	w.await(old, "it drains", w.applied)
	w.instances[old].killMysqld()
	w.await(old, "it reports the crash", func(s *wire.Snapshot) bool { return s.GetOffline() })
	w.stopReceivers(others...)
	w.promote(others[0], others[1])
	w.grow(old)
	w.equal()
	if got := w.connect(w.ha.primary).query("SELECT COUNT(*) FROM ledger WHERE id = -64"); got != "1" {
		w.t.Error("the new primary lacks an acknowledged row")
	}
}
