// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"net/http"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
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
