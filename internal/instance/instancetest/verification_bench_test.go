// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

var verifyMiB = flag.Int("verify.mib", 0, "size of the data")

// verifyBench is a cluster of three with the tables of sysbench.
type verifyBench struct {
	*verifier

	load *versus
}

// TestVerificationBenchmark is run by `make bench-verify`. It never fails because a target is missed.
func TestVerificationBenchmark(t *testing.T) {
	if *verifyMiB < 10 || *versusSeconds < 1 || *versusRounds < 1 {
		t.Fatal("run this with make bench-verify; VERIFY_MIB must be at least 10")
	}
	var table strings.Builder
	for _, mebibytes := range []int{*verifyMiB / 10, *verifyMiB} {
		t.Run(fmt.Sprintf("%dMi", mebibytes), func(t *testing.T) {
			b := newVerifyBench(t, mebibytes)
			row := func(what, format string, values ...float64) {
				fmt.Fprintf(&table, "| %d MiB | %s | "+format+" | "+format+" to "+format+" |\n", mebibytes, what, middle(values), slices.Min(values), slices.Max(values))
			}
			b.requestedPasses(row)
			if mebibytes == *verifyMiB {
				b.backgroundPass(row)
			} else {
				b.longestWrites(row)
			}
		})
	}
	_, _ = fmt.Fprintf(os.Stdout, "\n| Data | Figure | Median | Range |\n|--:|---|--:|--:|\n%s\n", &table)
}

// newVerifyBench clones the replicas after the load, which is faster than replication.
func newVerifyBench(t *testing.T, mebibytes int) verifyBench {
	t.Helper()
	w := newSerialWorld(t, 3)
	for _, n := range w.instances {
		n.setup.Sampling = true
	}
	w.build(1)
	w.script(benchPrimary, fmt.Sprintf("CREATE USER %[1]s IDENTIFIED BY '%[1]s'; GRANT ALL ON %[2]s.* TO %[1]s", benchUser, database))
	n := w.instances[benchPrimary]
	load := &versus{world: w, rows: mebibytes << 20 / storedRowBytes / benchTables, ours: &contender{socket: n.setup.Paths.Socket(), port: n.setup.Ports.MySQL}}
	load.load(load.ours)
	for _, name := range []string{"db-1", "db-2"} {
		w.clone(name)
		w.grow(name)
	}
	return verifyBench{&verifier{world: w}, load}
}

func (b verifyBench) awaitReplicas() {
	executed := b.admin(benchPrimary).query("SELECT @@GLOBAL.gtid_executed")
	for _, name := range b.others() {
		b.admin(name).expect("SELECT WAIT_FOR_EXECUTED_GTID_SET('"+executed+"')", "0")
	}
}

func seconds(work func()) float64 {
	began := time.Now()
	work()
	return time.Since(began).Seconds()
}

// requestedPasses alternates with pt-table-checksum, which has ended when the replicas have applied its statements.
func (b verifyBench) requestedPasses(row func(what, format string, values ...float64)) {
	var ours, theirs, ratios []float64
	for i := range *versusRounds {
		ours = append(ours, seconds(func() { b.expect(b.verify("", "")) }))
		theirs = append(theirs, seconds(func() {
			b.command("pt-table-checksum", "--no-version-check", "--recursion-method=none", "--no-check-binlog-format", "--no-check-replication-filters",
				"--no-replicate-check", "--databases="+database,
				"S="+b.load.ours.socket+",u="+naming.AccountManager+",p="+b.secrets[naming.KeyManagerPassword])
			b.awaitReplicas()
		}))
		b.script(benchPrimary, "DROP DATABASE percona") // each server has its own sums there
		ratios = append(ratios, theirs[i]/ours[i])
	}
	row("A requested pass, in seconds", "%.1f", ours...)
	row("`pt-table-checksum`, in seconds", "%.1f", theirs...)
	row("Speed relative to `pt-table-checksum`", "%.2f", ratios...)
	var peaks []float64
	for _, n := range b.instances {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", n.cmd.Process.Pid))
		b.must(err)
		peaks = append(peaks, b.number(`VmHWM:\s+(\d+) kB`, string(status))/1024)
	}
	row("Peak memory of an instance manager, in MiB", "%.0f", peaks...)
}

func (b verifyBench) number(pattern, text string) float64 {
	n, err := strconv.ParseFloat(regexp.MustCompile(pattern).FindStringSubmatch(text)[1], 64)
	b.must(err)
	return n
}

// longestWrites alternates writes with and without the comparison of their tables. Rows beside the written ones differ,
// so that each comparison takes locks.
func (b verifyBench) longestWrites(row func(what, format string, values ...float64)) {
	const comparisons = 10
	b.fillTable("hot", "(id INT PRIMARY KEY, n INT)", "i, 0", 3000)
	b.fillTable("heap", "(id INT, n INT)", "i, 0", 50)
	b.plant("db-1", "UPDATE app.hot SET n = 5 WHERE id = 9", "DELETE FROM app.heap WHERE id = 9")
	longest := func(during func()) float64 {
		stop := b.keepWriting("UPDATE hot SET n = n + 1 WHERE id = 7", "UPDATE hot SET n = n + 1 WHERE id = 8", "UPDATE heap SET n = 1 - n WHERE id = 1")
		during()
		return float64(stop().Milliseconds())
	}
	var with, without []float64
	for range *versusRounds {
		began := time.Now()
		with = append(with, longest(func() {
			for range comparisons {
				b.verify(database, "hot")
				b.verify(database, "heap")
			}
		}))
		took := time.Since(began)
		without = append(without, longest(func() { <-time.After(took) }))
	}
	row("Longest write to a table that is being compared and differs, in ms", "%.0f", with...)
	row("Longest write without a request, in ms", "%.0f", without...)
}

// backgroundPass alternates runs with and without a pass. Each pass first spends the work that needs no pause.
func (b verifyBench) backgroundPass(row func(what, format string, values ...float64)) {
	const settle = 3
	run := func(interval time.Duration, duration int) string {
		b.interval = interval
		b.direct(&wire.VerificationOrder{})
		return b.command("sysbench", slices.Concat([]string{
			"oltp_read_write", "--db-driver=mysql", "--mysql-socket=" + b.load.ours.socket, "--mysql-user=" + benchUser, "--mysql-password=" + benchUser,
			"--mysql-db=" + database, "--threads=" + strconv.Itoa(versusClients), "--rand-type=uniform", "--percentile=99",
		}, runOptions(benchTables, b.load.rows, duration), []string{"run"})...)
	}
	var rates, latencies []float64
	for i := range 2 * *versusRounds {
		var rate, latency [2]float64
		for _, with := range []int{i % 2, 1 - i%2} {
			run(time.Duration(with)*time.Second, settle)
			out := run(time.Duration(with)*time.Second, *versusSeconds)
			rate[with], latency[with] = b.number(`transactions:\s+\d+\s+\(([\d.]+) per sec`, out), b.number(`99th percentile:\s+([\d.]+)`, out)
		}
		rates, latencies = append(rates, rate[1]/rate[0]), append(latencies, latency[1]/latency[0])
	}
	row("Throughput during a background pass, relative to none", "%.2f", rates...)
	row("p99 latency during a background pass, relative to none", "%.2f", latencies...)
	b.interval = 0
	b.awaitReplicas()
	b.expect(b.verify("", ""))
}
