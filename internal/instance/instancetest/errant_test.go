// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"crypto/tls"
	"strconv"
	"sync"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/role"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// load runs that many clients against the primary until stop is called.
func (w *world) load(clients int) (stop func()) {
	w.t.Helper()
	w.connect(w.ha.primary).exec("CREATE TABLE IF NOT EXISTS noise (id BIGINT AUTO_INCREMENT PRIMARY KEY, client INT)")
	end := make(chan struct{})
	var all sync.WaitGroup
	for client := range clients {
		c := w.connect(w.ha.primary)
		all.Go(func() {
			for c.try("INSERT INTO noise (client) VALUES ("+strconv.Itoa(client)+")") == nil {
				select {
				case <-end:
					return
				default:
				}
			}
		})
	}
	return sync.OnceFunc(func() { close(end); all.Wait() })
}

// noFalseAlarm continuously compares an attached replica with its busy primary, as its manager does periodically.
// Reading the primary first would report transactions in flight as errant; the test runs until the load has
// demonstrated that.
func noFalseAlarm(w *world) {
	const transactions, rounds = 1000, 100
	name := w.others()[0]
	replica, err := mysql.Open(mysql.Config{
		Socket: w.instances[name].setup.Paths.Socket(), User: naming.AccountManager,
		Password: w.secrets[naming.KeyManagerPassword], Prefix: naming.AccountPrefix,
	})
	w.must(err)
	defer func() { _ = replica.Close() }() // only used here
	asker := w.asker(name)
	defer func() { _ = asker.Close() }()
	mine := func() (held gtid.Set) {
		w.eventually("the replica answers", func() bool {
			st, err := replica.Status(w.t.Context())
			held = st.Held()
			return err == nil
		})
		return held
	}
	lasting := role.Comparison{Epoch: w.ha.epoch, Source: w.ha.primary}
	compare := func() (errant gtid.Set, answered bool) {
		if err := lasting.Update(w.t.Context(), asker, w.ha.uid, mine()); err == nil && !lasting.Missed().IsEmpty() {
			w.t.Fatalf("it reports missed transactions: %s", lasting.Missed())
		}
		c := role.Comparison{Epoch: w.ha.epoch, Source: w.ha.primary}
		if err := c.Update(w.t.Context(), asker, w.ha.uid, mine()); err != nil {
			return gtid.Set{}, false // it is busy
		}
		return c.Errant()
	}
	stop := w.load(8)
	defer stop()
	first, done, wrong := mine().Count(), 0, 0
	w.eventually("there were transactions and comparisons enough", func() bool {
		for range 10 {
			errant, answered := compare()
			if !errant.IsEmpty() {
				w.t.Fatalf("comparison %d takes %s for errant", done, errant)
			}
			if answered {
				done++
			}
			theirs, err := asker.Ask(w.t.Context(), w.ha.primary)
			if err == nil && theirs.Known && !mine().Subtract(theirs.Held).IsEmpty() {
				wrong++
			}
		}
		return done >= rounds && wrong > 0 && mine().Count() >= first+transactions
	})
	stop()
	if s := w.snapshot(name); s.GetErrant() != "" {
		w.t.Errorf("the instance says that %s are errant", s.GetErrant())
	}
	w.t.Logf("%d transactions, %d comparisons; %d in the wrong order would have raised an alarm", mine().Count()-first, done, wrong)
	w.equal()
}

// asker returns a peer client with this instance's identity.
func (w *world) asker(name string) *peers.Client {
	w.t.Helper()
	pair, err := w.ca.Issue(pki.InstanceRequest(namespace, cluster, name), time.Now())
	w.must(err)
	var store pki.Store
	w.must(store.Set(pair, w.ca.CertPEM()))
	return &peers.Client{
		Self:    name,
		Address: func(peer string) string { return local(w.instances[peer].setup.Ports.Manager) },
		TLS: func(peer string) *tls.Config {
			return pki.ClientTLS(&store, pki.AcceptOnly(instanceIdentity(peer)), time.Now)
		},
	}
}

// flushedReplicas: a nightly job runs FLUSH on every replica, which creates errant GTIDs. The replicas must not be
// re-cloned for that. One is disconnected at the time; it is never sent the primary's empty transaction for its GTID,
// and so never acknowledges it.
func flushedReplicas(w *world) {
	others := w.others()
	w.instances[others[0]].killMysqld()
	w.eventually("it runs there as well", func() bool { return w.admin(others[0]).try("FLUSH STATUS") == nil })
	for _, name := range others {
		w.admin(name).exec("/* nightly */ FLUSH PRIVILEGES")
	}
	w.haveFlushed(others)
	w.connect(w.ha.primary).exec("INSERT INTO ledger VALUES (1000040)")
	w.equal()
}

// haveFlushed waits until the primary has all of the replicas' GTIDs. No replica may report errant transactions
// meanwhile.
func (w *world) haveFlushed(names []string) {
	w.t.Helper()
	executed := func(name string) gtid.Set { return set(w.admin(name).query("SELECT @@GLOBAL.gtid_executed")) }
	for _, name := range names {
		own := executed(name)
		w.eventually("the primary has all that "+name+" has", func() bool {
			for _, each := range names {
				if errant := w.snapshot(each).GetErrant(); errant != "" {
					w.t.Fatalf("%s would lose its data for %s", each, errant)
				}
			}
			return executed(w.ha.primary).Contains(own)
		})
	}
}

// flushedReplicaChangesSource: the primary changes before it knows of a FLUSH on a replica, so the new primary lacks
// that GTID.
func flushedReplicaChangesSource(w *world) {
	old := w.ha.primary
	others := w.closeGently()
	w.admin(others[1]).exec("FLUSH STATUS")
	w.promote(others[0], others[1])
	w.haveFlushed(others[1:])
	w.sendReplica(old)
	w.grow(old)
	w.equal()
}
