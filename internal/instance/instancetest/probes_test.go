// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// holdMysqld puts a program before mysqld that keeps every server from getting anywhere while a file is there: to its
// manager it is one that recovers for hours.
func (n *node) holdMysqld() (hold, release func()) {
	n.w.t.Helper()
	file, program := filepath.Join(n.w.dir, n.name+".hold"), filepath.Join(n.w.dir, n.name+".mysqld")
	script := fmt.Sprintf("#!/bin/sh\ncase \"$*\" in *--version*) ;; *) while [ -e %s ]; do sleep 0.1; done ;; esac\nexec %s \"$@\"\n",
		file, n.setup.Paths.Mysqld)
	n.w.must(os.WriteFile(program, []byte(script), 0o755))
	n.setup.Paths.Mysqld = program
	return func() { n.w.must(os.WriteFile(file, nil, 0o600)) }, func() { n.w.must(os.Remove(file)) }
}

// lives checks that the kubelet would let the instance be, for as long as this lasts: what the probes ask is whether the
// manager's loop goes round, so it must be seen to do so, again and again.
func (w *world) lives(name, what string, state wire.State) {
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
		w.eventually(name+"'s loop goes round while "+what, func() bool { return alive(naming.ProbeLiveness) != last })
	}
	w.await(name, what, inState(state))
}

// Probes never kill a mysqld that recovers, clones (either side), or waits for an absent primary (I8).
func TestProbesLetItBe(t *testing.T) {
	w := newWorld(t, 2)
	hold0, release0 := w.instances["db-0"].holdMysqld()
	hold1, release1 := w.instances["db-1"].holdMysqld()
	w.bootstrap()
	w.openAll()
	w.connect("db-0").exec("CREATE TABLE ledger (id INT PRIMARY KEY)")

	hold1()
	w.instances["db-1"].start()
	w.lives("db-1", "it waits to be told what to become", wire.State_STATE_EMPTY)
	_, err := w.pool.Clone(t.Context(), w.instances["db-1"].key(), w.cloneOrder("db-0", ""))
	w.must(err)
	w.lives("db-1", "it receives a clone", wire.State_STATE_CLONING)
	release1()
	w.learn("db-1")
	w.grow("db-1")
	w.equal()

	stream, err := w.dial("db-1", instanceIdentity("db-0")).LendClone(t.Context(), &wire.LendCloneRequest{Recipient: "db-0"})
	w.must(err)
	_, err = stream.Recv()
	w.must(err)
	w.lives("db-1", "it gives a clone", wire.State_STATE_RUNNING)
	if !w.snapshot("db-1").GetLending() {
		t.Error("it does not lend any more")
	}

	w.instances["db-0"].kill()
	w.instances["db-1"].killMysqld()
	w.await("db-1", "it misses its primary", func(s *wire.Snapshot) bool {
		return strings.Contains(s.GetWhy(), "db-0 is not responding")
	})
	w.lives("db-1", "its primary is absent", wire.State_STATE_RUNNING)

	w.instances["db-1"].kill()
	w.instances["db-0"].start()
	w.lives("db-0", "nobody confirms its role", wire.State_STATE_OFFLINE)
	hold0()
	w.sendPrimary()
	w.lives("db-0", "it recovers", wire.State_STATE_STARTING)
	release0()
	w.lives("db-0", "it waits for its members", wire.State_STATE_RUNNING)
}
