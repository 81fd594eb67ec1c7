// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"fmt"
	"net"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/follow/feed"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

// outside is a server that a cluster follows through a feed, with a client that keeps writing to it.
type outside struct {
	*session
	server *mysqld.Server
	// local holds the incarnations' own GTIDs, which are no-ops.
	local      atomic.Pointer[gtid.Set]
	stopWrites func()
}

// followOutside builds a cluster of three instances that follows a new server.
func followOutside(t *testing.T) (*world, *outside) {
	t.Helper()
	w, port := newWorld(t, 3), mysqld.FreePort(t)
	for _, n := range w.instances {
		n.setup.Timeouts.Operator = waitTimeout
	}
	o := &outside{server: mysqld.StartBare(t, "--log-bin=binlog", "--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2", "--gtid-mode=ON",
		"--enforce-gtid-consistency", "--skip-networking=0", "--bind-address=127.0.0.1", "--port="+strconv.Itoa(port))}
	// Without a key, a transaction that is applied twice causes no error but another checksum.
	o.server.Query(t, `CREATE USER importer IDENTIFIED BY 'secret'; GRANT REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO importer;
		CREATE DATABASE IF NOT EXISTS app; CREATE TABLE app.ledger (id INT)`)
	db, err := sql.Open("mysql", "root@unix("+o.server.Socket+")/app?multiStatements=true")
	w.must(err)
	t.Cleanup(func() { _ = db.Close() })
	o.session = &session{w: w, db: db}
	o.local.Store(&gtid.Set{})
	w.serveFeed(feed.Config{
		Source: feed.Source{Host: "127.0.0.1", Port: port, User: "importer", Password: "secret"},
		Local:  func(gtid.Set) gtid.Set { return *o.local.Load() },
	})
	w.build(3)
	o.keepWriting(t)
	return w, o
}

func (w *world) serveFeed(config feed.Config) {
	t := w.t
	pair, err := w.ca.Issue(pki.InstanceRequest(namespace, cluster, "db-8"), time.Now())
	w.must(err)
	certificate, err := tls.X509KeyPair(w.withAddress(pair), pair.KeyPEM)
	w.must(err)
	clients := x509.NewCertPool()
	clients.AddCert(w.ca.Certificate())
	server, err := feed.New(config)
	w.must(err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	w.must(err)
	w.feed = listener.Addr().String()
	done := make(chan error)
	go func() {
		done <- server.Serve(t.Context(), listener, &tls.Config{
			Certificates: []tls.Certificate{certificate}, ClientCAs: clients, ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS12,
		})
	}()
	t.Cleanup(func() {
		if err := <-done; err != nil || t.Failed() {
			t.Errorf("the feed ended with %v and the status %+v", err, server.Status())
		}
	})
}

// keepWriting writes at a rate that a loaded machine can follow.
func (o *outside) keepWriting(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	var writer sync.WaitGroup
	writer.Go(func() {
		for id, tick := 0, time.Tick(50*time.Millisecond); ctx.Err() == nil; id++ {
			<-tick
			if _, err := o.db.ExecContext(context.WithoutCancel(ctx), "INSERT INTO ledger VALUES (?)", id); err != nil {
				t.Error(err)
				return
			}
		}
	})
	o.stopWrites = func() { cancel(); writer.Wait() }
	t.Cleanup(o.stopWrites)
}

// arrives waits until all members have applied a new transaction of the outside server.
func (o *outside) arrives() {
	w := o.w
	w.t.Helper()
	o.exec("INSERT INTO ledger VALUES (-1)")
	all := set(o.query("SELECT @@GLOBAL.gtid_executed"))
	for _, name := range w.ha.inSync {
		w.await(name, fmt.Sprint("it has applied ", all), func(s *wire.Snapshot) bool {
			for _, incarnation := range w.ha.incarnations {
				o.local.Store(new(o.local.Load().Union(held(s).WithUUIDPrefix(incarnation))))
			}
			return set(s.GetGtid().GetExecuted()).Contains(all)
		})
	}
	w.await(w.ha.primary, "it is open and read-only", func(s *wire.Snapshot) bool {
		return s.GetReady() && s.GetServer().GetSuperReadOnly() && !s.AcceptsWrites()
	})
}
