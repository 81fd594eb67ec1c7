// SPDX-License-Identifier: Apache-2.0

//go:build bench

package relay

import (
	"runtime"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/protocol"
)

// TestBenchmarkMove is run by `make bench-relay`. It never fails because a target is missed.
func TestBenchmarkMove(t *testing.T) {
	const active, idle, rounds = 16, 2000, 3
	s := startServer(t)
	s.Exec(t, "CREATE TABLE a.ledger (id INT)")
	r := startRouter(t, s)
	// The clients are in this process too, so their memory is measured without the relay and subtracted.
	sessionKiB := func(to *instance) (list []client, _ float64) {
		before := memoryInUse()
		for range idle {
			list = append(list, to.logIn(t, basic|protocol.WithTLS))
			list[len(list)-1].exec("SELECT REPEAT('x', 100000)")
		}
		return list, (memoryInUse() - before) / idle / 1024
	}
	list, ofClient := sessionKiB(r.current)
	for _, c := range list {
		c.close()
	}
	list, ofBoth := sessionKiB(r.front)
	t.Logf("an idle session takes %.0f KiB", ofBoth-ofClient)
	for i := range int64(rounds) {
		<-time.After(longIdle)
		stop, began := r.startLoad(active), time.Now()
		r.switchOver()
		drained := time.Since(began)
		eventually(t, "all sessions have moved", func() bool { return r.moved.Load() >= (i+1)*(idle+active) })
		_, longest := stop()
		t.Logf("the drain takes %s, the longest transaction %s, and the whole move %s", drained, longest, time.Since(began))
	}
	runtime.KeepAlive(list)
}

func memoryInUse() float64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // a stack shrinks by half at a time
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc + m.StackInuse)
}
