// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// holdMysqld wraps mysqld in a script that blocks every start while a file exists. To the manager, that looks like a
// long crash recovery.
func (n *node) holdMysqld() (hold, release func()) {
	n.w.t.Helper()
	file, program := filepath.Join(n.w.dir, n.name+".hold"), filepath.Join(n.w.dir, n.name+".mysqld")
	script := fmt.Sprintf("#!/bin/sh\ncase \"$*\" in *--version*) ;; *) while [ -e %s ]; do sleep 0.1; done ;; esac\nexec %s \"$@\"\n",
		file, n.setup.Paths.Mysqld)
	n.w.must(os.WriteFile(program, []byte(script), 0o755))
	n.setup.Paths.Mysqld = program
	return func() { n.w.must(os.WriteFile(file, nil, 0o600)) }, func() { n.w.must(os.Remove(file)) }
}

// staysAlive checks that the probes succeed in this state. They test the manager's loop, so it must be seen to make
// several passes.
func (w *world) staysAlive(name, what string, state wire.State) {
	w.t.Helper()
	w.await(name, what, inState(state))
	port := w.instances[name].setup.Ports.Probes
	alive := func(path string) string {
		status, body := w.get(port, path)
		if status != http.StatusOK {
			w.t.Fatalf("while %s, %s answers %d %s", what, path, status, body)
		}
		return body
	}
	for range 4 {
		alive(naming.ProbeStartup)
		last := alive(naming.ProbeLiveness)
		w.eventually(name+"'s loop runs while "+what, func() bool { return alive(naming.ProbeLiveness) != last })
	}
	w.await(name, what, inState(state))
}

// Probes never kill a mysqld that recovers, clones (either side), or waits for an absent primary (I8).
func TestProbesSucceedDuringLongOperations(t *testing.T) {
	w := newWorld(t, 2)
	hold0, release0 := w.instances["db-0"].holdMysqld()
	hold1, release1 := w.instances["db-1"].holdMysqld()
	w.bootstrap()
	w.openAll()
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")

	hold1()
	w.instances["db-1"].start()
	w.staysAlive("db-1", "it waits for its first order", wire.State_STATE_EMPTY)
	_, err := w.pool.Clone(t.Context(), w.instances["db-1"].key(), w.cloneOrder("db-0", ""))
	w.must(err)
	w.staysAlive("db-1", "it receives a clone", wire.State_STATE_CLONING)
	release1()
	w.learn("db-1")
	w.grow("db-1")
	w.equal()

	stream, err := w.dial("db-1", instanceIdentity("db-0")).LendClone(t.Context(), &wire.LendCloneRequest{Recipient: "db-0"})
	w.must(err)
	_, err = stream.Recv()
	w.must(err)
	w.staysAlive("db-1", "it is a clone donor", wire.State_STATE_RUNNING)
	if !w.snapshot("db-1").GetLending() {
		t.Error("it is no longer a donor")
	}

	w.instances["db-0"].kill()
	w.instances["db-1"].killMysqld()
	w.await("db-1", "it misses its primary", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "db-0 is not responding")
	})
	w.staysAlive("db-1", "its primary is absent", wire.State_STATE_RUNNING)

	w.instances["db-1"].kill()
	w.instances["db-0"].start()
	w.staysAlive("db-0", "its role is unconfirmed", wire.State_STATE_OFFLINE)
	hold0()
	w.sendPrimary()
	w.staysAlive("db-0", "it recovers", wire.State_STATE_STARTING)
	release0()
	w.staysAlive("db-0", "it waits for its members", wire.State_STATE_RUNNING)
}
