// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// ledger is a client that writes rows one after the other and remembers each that was acknowledged.
type ledger struct {
	w       *world
	target  atomic.Pointer[session] // the current target of the Service
	stop    chan struct{}
	stopped sync.WaitGroup

	mu    sync.Mutex
	acked []int
	// refused counts the writes that were not acknowledged.
	refused int
	gap     time.Duration // the longest time between two acknowledgements
}

// write begins to write to the primary.
func (w *world) write() *ledger {
	w.t.Helper()
	c := w.connect(w.ha.primary)
	c.exec("CREATE TABLE IF NOT EXISTS ledger (id INT PRIMARY KEY)")
	first, err := strconv.Atoi(c.query("SELECT COALESCE(MAX(id), 0) + 1 FROM ledger"))
	w.must(err)
	l := &ledger{w: w, stop: make(chan struct{})}
	l.target.Store(c)
	l.stopped.Go(func() {
		last := time.Now()
		for id := first; ; id++ {
			select {
			case <-l.stop:
				return
			default:
			}
			if l.note(id, l.target.Load().try(fmt.Sprintf("INSERT INTO ledger VALUES (%d)", id)), time.Since(last)) {
				last = time.Now()
			}
		}
	})
	w.t.Cleanup(func() { l.end() })
	return l
}

// note records the result of a write and the time since the last acknowledged one.
func (l *ledger) note(id int, err error, after time.Duration) (acknowledged bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.refused++ // or the outcome is unknown
		return false
	}
	l.acked, l.gap = append(l.acked, id), max(l.gap, after)
	return true
}

// follow points the client at another primary.
func (l *ledger) follow(name string) {
	l.w.t.Helper()
	l.target.Store(l.w.connect(name))
}

func (l *ledger) end() {
	select {
	case <-l.stop:
	default:
		close(l.stop)
	}
	l.stopped.Wait()
}

func (l *ledger) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.acked)
}

func (l *ledger) failures() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.refused
}

// progress waits until more rows were acknowledged.
func (l *ledger) progress(rows int) {
	l.w.t.Helper()
	from := l.count()
	l.w.eventually("writes go on", func() bool { return l.count() >= from+rows })
}

// verify checks that the instance has every acknowledged row.
func (l *ledger) verify(name string) {
	l.w.t.Helper()
	has := map[int]bool{}
	for line := range strings.SplitSeq(l.w.admin(name).query("SELECT id FROM "+database+".ledger"), "\n") {
		id, err := strconv.Atoi(line)
		l.w.must(err)
		has[id] = true
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, id := range l.acked {
		if !has[id] {
			l.w.t.Errorf("%s lacks row %d, which was acknowledged", name, id)
		}
	}
}

// eventually waits until cond holds.
func (w *world) eventually(what string, cond func() bool) {
	w.t.Helper()
	deadline := time.NewTimer(waitTimeout)
	defer deadline.Stop()
	again := time.NewTicker(20 * time.Millisecond)
	defer again.Stop()
	for !cond() {
		select {
		case <-deadline.C:
			w.t.Fatalf("timed out waiting until %s", what)
		case <-again.C:
		}
	}
}

// equal waits until all members have executed what the primary has now, and compares the data: equal sets must mean
// equal data (I10).
func (w *world) equal() {
	w.t.Helper()
	executed := func(name string) gtid.Set { return set(w.admin(name).query("SELECT @@GLOBAL.gtid_executed")) }
	sum := w.admin(w.ha.primary).query("CHECKSUM TABLE " + database + ".ledger")
	for _, name := range without(w.ha.inSync, w.ha.primary) {
		// Read both on each attempt, because the manager may add a no-op transaction.
		w.eventually(name+" has executed what the primary has", func() bool { return executed(name).Equal(executed(w.ha.primary)) })
		if got := w.admin(name).query("CHECKSUM TABLE " + database + ".ledger"); got != sum {
			w.t.Errorf("%s has checksum %s, want %s: equal sets, different data", name, got, sum)
		}
	}
}
