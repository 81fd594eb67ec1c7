// SPDX-License-Identifier: Apache-2.0

//go:build bench

package relay

import (
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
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

// TestBenchmarkThroughput alternates between the server and the relay.
func TestBenchmarkThroughput(t *testing.T) {
	const rounds = 3
	s := startServer(t)
	r := startRouter(t, s)
	rate := func(to *instance, arguments string) float64 {
		_, port, _ := strings.Cut(to.address, ":")
		cmd := exec.CommandContext(t.Context(), "sysbench", append([]string{
			"--mysql-host=127.0.0.1", "--mysql-port=" + port, "--mysql-user=app", "--mysql-password=" + password, "--mysql-db=a", "--time=2",
		}, strings.Fields(arguments)...)...)
		output, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("sysbench: %v\n%s", err, output)
		}
		value, _ := strconv.ParseFloat(regexp.MustCompile(`queries: +\d+ +\(([\d.]+)|$`).FindStringSubmatch(string(output))[1], 64) // 0 for prepare
		return value
	}
	rate(r.current, "oltp_point_select prepare")
	for _, workload := range []string{
		"oltp_point_select --threads=1", "oltp_point_select --threads=16",
		"oltp_read_only --threads=4 --range-size=5000 --point-selects=0 --sum-ranges=0 --order-ranges=0 --distinct-ranges=0 --skip-trx",
	} {
		var direct, relayed []float64
		for range rounds {
			direct, relayed = append(direct, rate(r.current, workload+" run")), append(relayed, rate(r.front, workload+" run"))
		}
		t.Logf("%s: %.0f queries a second directly, and %.0f through the relay", workload, slices.Sorted(slices.Values(direct))[1], slices.Sorted(slices.Values(relayed))[1])
	}
}
