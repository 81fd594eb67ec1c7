// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// arrivals reads a dump until it has a number of transactions, and returns when each was complete.
func (w *world) arrivals(port int, held gtid.Set, count int64) func() []time.Time {
	conn := w.beginDump(port, held, "SET ROLE ALL")
	var times []time.Time
	var err error
	var reading sync.WaitGroup
	reading.Go(func() {
		for dump := binlog.NewDump(conn.Events()); err == nil && int64(len(times)) < count; {
			var item binlog.Item
			if item, err = dump.Next(); item.Transaction != nil && err == nil {
				err = dump.CopyBody(io.Discard)
				times = append(times, time.Now())
			}
		}
	})
	return func() []time.Time {
		reading.Wait()
		conn.Close()
		w.must(err)
		return times
	}
}

// catchUpTimes returns the median of five dumps for each port.
func (w *world) catchUpTimes(held, until gtid.Set, ports ...int) (medians []time.Duration) {
	times := make([][]time.Duration, len(ports))
	for range 5 {
		for i, port := range ports {
			began := time.Now()
			w.arrivals(port, held, until.Subtract(held).Count())()
			times[i] = append(times[i], time.Since(began).Round(time.Millisecond))
		}
	}
	for _, all := range times {
		medians = append(medians, slices.Sorted(slices.Values(all))[len(all)/2])
	}
	return medians
}

func (n *node) managerPeakMiB(during func()) int {
	dir := fmt.Sprintf("/proc/%d/", n.cmd.Process.Pid)
	n.w.must(os.WriteFile(dir+"clear_refs", []byte("5"), 0))
	during()
	status, err := os.ReadFile(dir + "status")
	n.w.must(err)
	kib, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s+(\d+)`).FindSubmatch(status)[1]))
	return kib >> 10
}

func TestConsumersBenchmark(t *testing.T) {
	w := newWorld(t, 3)
	w.build(3)
	w.introduce()
	w.createConsumer()
	n, app := w.instances[w.ha.primary], w.connect(w.ha.primary)
	direct, relayed := n.setup.Ports.MySQL, n.setup.Ports.Binlog

	const transactions = 30_000
	start := w.executed()
	early, late, stop := w.arrivals(direct, start, transactions), w.arrivals(relayed, start, transactions), w.load(8)
	var delays []time.Duration
	sent := early()
	for i, at := range late() {
		delays = append(delays, at.Sub(sent[i]).Round(100*time.Microsecond))
	}
	stop()
	slices.Sort(delays)
	t.Logf("added delay at %.0f commits a second: median %s, p99 %s", transactions/sent[transactions-1].Sub(sent[0]).Seconds(), delays[transactions/2], delays[transactions*99/100])
	compare := func(what string, held gtid.Set) {
		times := w.catchUpTimes(held, w.executed(), direct, relayed)
		t.Logf("catching up on %s: direct %s, relayed %s, ratio %.2f", what, times[0], times[1], times[0].Seconds()/times[1].Seconds())
	}
	compare("30,000 small transactions", start)
	small := n.managerPeakMiB(func() { w.arrivals(relayed, start, transactions)() })

	app.exec("CREATE TABLE large (id INT PRIMARY KEY, n INT, body MEDIUMBLOB)")
	app.exec("INSERT INTO large VALUES (1, 0, REPEAT('x', 1 << 20))")
	before := w.executed()
	app.exec("CREATE PROCEDURE churn() BEGIN DECLARE i INT DEFAULT 0; START TRANSACTION; WHILE i < 512 DO UPDATE large SET n = n + 1; SET i = i + 1; END WHILE; COMMIT; END")
	app.exec("CALL churn()")
	until := w.executed()
	w.equal()
	compare("a transaction of 1 GiB", before)
	read := func() { w.arrivals(relayed, before, until.Subtract(before).Count())() }
	large := n.managerPeakMiB(read)
	w.purge(n.name)
	t.Logf("the same from a replica: %s", w.catchUpTimes(before, until, relayed)[0])
	t.Logf("peak memory of the manager: %d MiB for small transactions, %d MiB for 1 GiB, %d MiB for 1 GiB from a replica", small, large, n.managerPeakMiB(read))
}
