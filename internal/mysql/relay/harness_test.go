// SPDX-License-Identifier: Apache-2.0

package relay

import (
	"context"
	"crypto/tls"
	"database/sql"
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
	"github.com/keelson-dev/mysql-operator/internal/mysql/sessions"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
	"github.com/keelson-dev/mysql-operator/internal/testing/userca"
)

const (
	password    = "a password that is longer than the nonce"
	waitTimeout = time.Minute
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// startServer disables the engines that an instance does.
func startServer(t *testing.T) *legacy.Server {
	t.Helper()
	s := legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Flags: []string{
		"--disabled-storage-engines=MyISAM,MRG_MyISAM,BLACKHOLE,FEDERATED,ARCHIVE,MEMORY,CSV,EXAMPLE", "--log-bin-trust-function-creators",
		"--local-infile", "--max-allowed-packet=1G", "--max-connections=5000",
	}})
	s.Exec(t, `CREATE DATABASE a; CREATE DATABASE b; CREATE DATABASE secret; CREATE ROLE reader; GRANT SELECT ON secret.* TO reader;
		CREATE TABLE secret.t (n INT); CREATE USER app IDENTIFIED BY ?; GRANT ALL ON a.* TO app; GRANT ALL ON b.* TO app; GRANT reader TO app`, password)
	return s
}

// instance is one name of a server or a relay. A move between two names of one server keeps the data.
type instance struct {
	sessions.Reader

	address string
	from    net.Addr
	// beforeInspect, unless it is nil, is called by Inspect.
	beforeInspect func()
}

func instanceOf(t *testing.T, s *legacy.Server) *instance {
	t.Helper()
	db, err := sql.Open("mysql", "root@unix("+s.Socket+")/")
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return &instance{DB: db, address: net.JoinHostPort(s.Host, strconv.Itoa(s.Port))}
}

func (i *instance) Dial(ctx context.Context) (net.Conn, *tls.Config, error) {
	network := "tcp"
	if filepath.IsAbs(i.address) {
		network = "unix"
	}
	socket, err := (&net.Dialer{LocalAddr: i.from}).DialContext(ctx, network, i.address)
	return socket, &tls.Config{InsecureSkipVerify: true}, err
}

func (i *instance) Inspect(ctx context.Context, ids []uint32) (map[uint32]*sessions.State, error) {
	if i.beforeInspect != nil {
		i.beforeInspect()
	}
	if err := i.CheckTracking(ctx); err != nil {
		return nil, err
	}
	return i.Reader.Inspect(ctx, ids)
}

// router is a Relay with a port, in front of two names of a server.
type router struct {
	*Relay

	t             *testing.T
	front         *instance
	current, next *instance
	moved         atomic.Int64
	closed        chan Cause
}

func startRouter(t *testing.T, s *legacy.Server, edits ...func(*Config)) *router {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	r := serveOn(t, listener, edits...)
	r.current, r.next = instanceOf(t, s), instanceOf(t, s)
	r.SetTargets(r.current)
	return r
}

// serveOn returns a router without instances.
func serveOn(t *testing.T, listener net.Listener, edits ...func(*Config)) *router {
	t.Helper()
	issued := userca.Root(t, "root", time.Now()).Issue(t, "router")
	certificate, err := tls.X509KeyPair(issued.CertPEM, issued.KeyPEM)
	must(t, err)
	r := &router{t: t, closed: make(chan Cause, 10_000)}
	config := Config{
		TLS: &tls.Config{Certificates: []tls.Certificate{certificate}}, Memory: NewMemory(5000), HoldTimeout: waitTimeout, LoginTimeout: waitTimeout,
		AdmitTimeout: func() time.Duration { return waitTimeout }, Waited: func(time.Duration) {},
		Moved: func() { r.moved.Add(1) }, Closed: func(c Cause) { r.closed <- c },
	}
	for _, edit := range edits {
		edit(&config)
	}
	r.Relay = New(config)
	r.front = &instance{address: listener.Addr().String()}
	var serving sync.WaitGroup
	serving.Go(func() {
		for socket, err := listener.Accept(); err == nil; socket, err = listener.Accept() {
			serving.Go(func() { _ = r.Serve(t.Context(), socket) }) // the tests look at what the clients get
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		serving.Wait()
	})
	return r
}

func (r *router) drain(ctx context.Context) {
	r.Drain(ctx, r.current, holdingAfter(func() { r.SetTargets() }, func() {}))
}

func holdingAfter(prepared, settled func()) Stages {
	hold := make(chan struct{})
	return Stages{Prepared: func() { prepared(); close(hold) }, Hold: hold, Settled: settled}
}

// switchOver moves all sessions, and returns when the next instance is the target.
func (r *router) switchOver() {
	r.t.Helper()
	ctx, cancel := context.WithTimeout(r.t.Context(), waitTimeout)
	defer cancel()
	if r.drain(ctx); ctx.Err() != nil {
		r.t.Errorf("drain: %v", ctx.Err())
	}
	r.current, r.next = r.next, r.current
	r.SetTargets(r.current)
}

// beginDrain returns once the sessions are asked to leave. Its result ends the switchover.
func (r *router) beginDrain() (finish func()) {
	done := make(chan struct{})
	from := r.current
	go func() {
		defer close(done)
		r.switchOver()
	}()
	r.awaitAsked(from)
	return func() { <-done }
}

func (r *router) awaitAsked(from *instance) {
	eventually(r.t, "the sessions are asked to leave", func() bool {
		for _, s := range r.sessionsOf(from) {
			if d := s.drain.Load(); d == nil || d.from != from {
				return false
			}
		}
		return true
	})
}

func (r *router) expectClosed(want Cause) {
	r.t.Helper()
	select {
	case got := <-r.closed:
		if got != want {
			r.t.Errorf("the cause is %q, want %q", string(got), string(want))
		}
	case <-time.After(waitTimeout):
		r.t.Fatalf("no session was closed for %q", string(want))
	}
}

func eventually(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.After(waitTimeout); !is(); {
		select {
		case <-deadline:
			t.Fatalf("timed out waiting until %s", what)
		case <-time.After(time.Millisecond):
		}
	}
}

func (i *instance) open(t *testing.T, account, options string) *sql.DB {
	t.Helper()
	config, err := mysql.ParseDSN(fmt.Sprintf("%s@tcp(%s)/%s", account, i.address, options))
	must(t, err)
	config.Logger = &mysql.NopLogger{}
	connector, err := mysql.NewConnector(config)
	must(t, err)
	db := sql.OpenDB(connector)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

const basic = protocol.LongPassword | protocol.WithDatabase | protocol.Protocol41 | protocol.SecureConnection | protocol.PluginAuth |
	protocol.MultiStatements | protocol.MultiResults

// client sends commands byte by byte, and never reconnects.
type client struct {
	*server

	t *testing.T
}

func (i *instance) logIn(t *testing.T, c protocol.Capabilities) client {
	t.Helper()
	b, err := dial(t.Context(), i)
	must(t, err)
	limit(b.Stream, waitTimeout)
	hello := protocol.Hello{Capabilities: c, Collation: 255, User: "app", Database: "a"}
	must(t, b.begin(t.Context(), hello, 0))
	auth := protocol.Authentication{Password: password, Nonce: b.greeting.Nonce, Encrypted: c.Has(protocol.WithTLS)}
	_, err = auth.LogIn(hello, b.Send, b.receive)
	must(t, err)
	return client{b, t}
}

func (c client) exec(statements ...string) {
	c.t.Helper()
	must(c.t, c.run(statements...))
}

func (c client) expect(query, want string) {
	c.t.Helper()
	a, err := c.query(query)
	if got := fmt.Sprintf("%s", a.row); err != nil || got != want {
		c.t.Errorf("%s gives %s (%v), want %s", query, got, err, want)
	}
}
