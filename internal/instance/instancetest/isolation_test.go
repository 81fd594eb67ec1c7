// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"net/http"
	"syscall"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

// isolationLimit is the isolation timeout in these tests.
const isolationLimit = time.Second

// servesAlone writes for several times the limit, while no operator is connected.
func (w *world) servesAlone() {
	w.t.Helper()
	l := w.write()
	begun := time.Now()
	w.eventually("it has been without an operator for long", func() bool { return time.Since(begun) > 5*isolationLimit })
	l.progress(5)
	l.end()
	if refused := l.failures(); refused > 0 {
		w.t.Errorf("%d writes were refused while no operator was connected", refused)
	}
}

// awaitReady waits until the primary's readiness probe returns that status.
func (w *world) awaitReady(want int) {
	w.t.Helper()
	w.eventually("the primary answers the readiness probe as it should", func() bool {
		got, _ := w.get(w.instances[w.ha.primary].setup.Ports.Probes, naming.ProbeReadiness)
		return got == want
	})
}

// A primary that reaches no operator and misses a member may have been replaced, so it must stop serving possibly
// stale data. It reopens when all members confirm its role.
func TestIsolatedPrimaryCloses(t *testing.T) {
	w := newWorld(t, 2)
	for _, n := range w.instances {
		n.setup.Timeouts.Isolation = isolationLimit
	}
	w.bootstrap()
	w.openAll()
	primary, member := w.instances["db-0"], w.instances["db-1"]

	w.pool.Forget(primary.key())
	w.servesAlone() // it is the only member
	primary.watch()
	w.clone("db-1")
	w.grow("db-1")

	w.pool.Forget(primary.key())
	w.servesAlone()

	idle := w.connect("db-0")
	w.must(idle.db.PingContext(t.Context()))
	member.kill()
	w.awaitReady(http.StatusServiceUnavailable)
	if err := idle.db.PingContext(t.Context()); err == nil {
		t.Error("a client is still let in")
	}
	member.start()
	w.awaitReady(http.StatusOK)
	idle.exec("INSERT INTO ledger VALUES (1000001)")
	w.equal()

	member.pause()
	result := w.waiting("INSERT INTO ledger VALUES (1000002)")
	member.kill()
	if err := <-result; err == nil {
		t.Error("a commit returned success without an acknowledgement")
	}
	w.awaitReady(http.StatusServiceUnavailable)
	member.start()
	w.awaitReady(http.StatusOK)
	w.connect("db-0").exec("INSERT INTO ledger VALUES (1000003)")
	w.equal()
}

// The operator's stream stays open in a partition, and nothing refuses a connection. The primary must still close,
// but not while either the operator or its member answers.
func TestPartitionedPrimaryClosesWhenASuccessorCanOpen(t *testing.T) {
	w := newWorld(t, 2)
	w.failover = client.Failover{Timeout: 5 * time.Second, Instances: 2}
	primary, member := w.instances["db-0"], w.instances["db-1"]
	primary.setup.Timeouts.Isolation = time.Hour
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE ledger (id BIGINT PRIMARY KEY)")
	reader, err := w.connect("db-0").db.Conn(t.Context())
	w.must(err)
	defer func() { _ = reader.Close() }()
	staysOpen := func() {
		t.Helper()
		begun := time.Now()
		w.eventually("the timeout has passed", func() bool {
			w.must(reader.PingContext(t.Context()))
			return time.Since(begun) > w.failover.Timeout+3*time.Second
		})
	}
	signalMember := func(signal syscall.Signal) {
		w.must(member.cmd.Process.Signal(signal))
		w.must(syscall.Kill(member.mysqldPID(), signal))
	}

	signalMember(syscall.SIGSTOP)
	w.await("db-0", "it wants a ping", (*wire.Snapshot).GetWantsPing)
	staysOpen()
	signalMember(syscall.SIGCONT)
	w.await("db-0", "it wants no ping", func(s *wire.Snapshot) bool { return !s.GetWantsPing() })

	w.pool.Forget(primary.key())
	silent, err := w.dial("db-0", pki.Identity{Namespace: namespace, Cluster: cluster, Role: naming.IdentityOperator}).
		Watch(t.Context(), &wire.WatchRequest{Failover: &wire.Failover{TimeoutMilliseconds: w.failover.Timeout.Milliseconds(), Instances: 2}})
	w.must(err)
	_, err = silent.Recv()
	w.must(err)
	staysOpen()

	member.pause()
	result := w.waiting("INSERT INTO ledger VALUES (1)")
	signalMember(syscall.SIGSTOP)
	cut := time.Now()
	w.eventually("the reader is disconnected", func() bool { return reader.PingContext(t.Context()) != nil })
	t.Logf("closed after %s, with a failover timeout of %s", time.Since(cut), w.failover.Timeout)
	if err := <-result; err == nil {
		t.Error("a commit returned success without an acknowledgement")
	}
	w.awaitReady(http.StatusServiceUnavailable)
	signalMember(syscall.SIGCONT)
	w.awaitReady(http.StatusOK)
	w.connect("db-0").exec("INSERT INTO ledger VALUES (2)")
	w.equal()
}
