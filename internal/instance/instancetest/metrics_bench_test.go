// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
)

var (
	insightTables  = flag.Int("insight.tables", 0, "number of tables for the second measurement of the scrape time")
	insightSeconds = flag.Int("insight.seconds", 0, "scrape interval, and duration of each sysbench run")
	insightRounds  = flag.Int("insight.rounds", 0, "number of pairs of sysbench runs")
)

// insightBench is one instance with sysbench data, and the reference exporter.
type insightBench struct {
	backupBench

	n        *node
	interval time.Duration
	// exporter has the default collectors, and fullExporter also those for binlogs, threads and digests.
	exporter, fullExporter int
	table                  strings.Builder
}

// TestInsightBenchmark is run by `make bench-insight`. It fails if a scrape fails, never because a target is missed.
func TestInsightBenchmark(t *testing.T) {
	if *insightTables < 1 || *insightSeconds < 2 || *insightRounds < 1 {
		t.Fatal("run this with make bench-insight; INSIGHT_TABLES and INSIGHT_ROUNDS must be at least 1, and INSIGHT_SECONDS 2")
	}
	w := newWorld(t, 1)
	w.configure(map[string]string{"performance_schema_digests_size": "10000"})
	w.instances[benchPrimary].setup.Sampling = true
	w.build(1)
	b := &insightBench{w: w, rows: 10000, n: w.instances[benchPrimary], interval: time.Duration(*insightSeconds) * time.Second}
	w.admin(benchPrimary).exec("CREATE USER " + benchUser + " IDENTIFIED BY '" + benchUser + "'")
	w.admin(benchPrimary).exec("GRANT ALL ON " + database + ".* TO " + benchUser)
	b.sysbench("oltp_read_only", "prepare", runOptions(1, b.rows, 0)...)
	b.exporter = b.n.startExporter()
	b.fullExporter = b.n.startExporter(slices.Concat(sameCoverage, []string{"--collect.perf_schema.eventsstatements"})...)

	b.measureThroughput()
	b.measureIdle()
	if report, err := w.pool.ReadSignals(t.Context(), b.n.key(), signals.Settings{Window: 5 * time.Minute}); err != nil || len(report.Samples) == 0 {
		t.Fatalf("the instance has taken no samples: %v", err)
	}
	b.measureScrapes("one table")
	b.createTables()
	b.measureScrapes(strconv.Itoa(*insightTables) + " tables")
	b.rowf("Manager's resident memory after that", "", "%.1f MiB", b.managerMiB("VmRSS"))
	_, _ = fmt.Fprintf(os.Stdout, "\n| Measurement | Result | Target |\n|---|--:|---|\n%s\n", &b.table)
}

func (b *insightBench) rowf(name, target, format string, values ...any) {
	fmt.Fprintf(&b.table, "| %s | %s | %s |\n", name, fmt.Sprintf(format, values...), target)
}

func middle(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// scrape returns the milliseconds of one scrape. An answer with the previous results counts as a failure.
func (b *insightBench) scrape(port int) float64 {
	began := time.Now()
	_, text := b.w.get(port, "/metrics")
	took := time.Since(began)
	if !strings.Contains(text, "\nmysql_up 1\n") || port == b.n.setup.Ports.Metrics && (took > time.Second || strings.Contains(text, "workload\"} 0\n")) {
		b.w.t.Errorf("the scrape of port %d is incomplete after %s", port, took)
	}
	return float64(took) / float64(time.Millisecond)
}

// scrapeMidway scrapes the instance once, after half an interval.
func (b *insightBench) scrapeMidway() {
	time.Sleep(b.interval / 2)
	b.scrape(b.n.setup.Ports.Metrics)
}

func (b *insightBench) measureThroughput() {
	perSecond := regexp.MustCompile(`transactions:\s+\d+\s+\(([\d.]+) per sec`)
	run := func(seconds int) float64 {
		return b.number(perSecond.FindStringSubmatch(b.sysbench("oltp_read_only", "run", runOptions(1, b.rows, seconds)...))[1])
	}
	run(2) // fills the caches
	var with, without []float64
	for i := range 2 * *insightRounds {
		// The order ABBA cancels a steady drift of the machine's speed.
		if i%4 == 0 || i%4 == 3 {
			without = append(without, run(*insightSeconds))
			continue
		}
		var scraper sync.WaitGroup
		scraper.Go(b.scrapeMidway)
		with = append(with, run(*insightSeconds))
		scraper.Wait()
	}
	const format = "%.0f/s (%.0f to %.0f)"
	b.rowf("sysbench transactions without scraping", "", format, middle(without), slices.Min(without), slices.Max(without))
	b.rowf("With a scrape every "+b.interval.String(), "", format, middle(with), slices.Min(with), slices.Max(with))
	b.rowf("Throughput change", "within 2%", "%+.1f%%", 100*(middle(with)/middle(without)-1))
}

func (b *insightBench) measureIdle() {
	const intervals = 2
	began, before := time.Now(), b.managerSeconds()
	for range intervals {
		b.scrapeMidway()
		time.Sleep(b.interval / 2)
	}
	b.rowf("Idle manager's CPU, scraped and sampling", "at most 2.5% of a core", "%.1f%%", 100*(b.managerSeconds()-before)/time.Since(began).Seconds())
	b.rowf("Idle manager's resident memory", "at most 44 MiB", "%.1f MiB (%.1f anonymous)", b.managerMiB("VmRSS"), b.managerMiB("RssAnon"))
}

func (b *insightBench) managerFile(name string) string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", b.n.cmd.Process.Pid, name))
	b.w.must(err)
	return string(text)
}

// managerSeconds returns the CPU time of the manager, without that of mysqld.
func (b *insightBench) managerSeconds() float64 {
	const utime, stime, ticksPerSecond = 11, 12, 100
	_, rest, _ := strings.Cut(b.managerFile("stat"), ") ")
	fields := strings.Fields(rest)
	return (b.number(fields[utime]) + b.number(fields[stime])) / ticksPerSecond
}

func (b *insightBench) managerMiB(key string) float64 {
	_, rest, _ := strings.Cut(b.managerFile("status"), key+":")
	return b.number(strings.Fields(rest)[0]) / 1024
}

func (b *insightBench) measureScrapes(with string) {
	const scrapes = 7
	app := b.w.connect(benchPrimary)
	times := map[int][]float64{}
	for range scrapes {
		app.exec("SELECT 1")                // without a client statement, the instance would skip the digests
		time.Sleep(1100 * time.Millisecond) // it reuses a result for a second
		for _, port := range []int{b.n.setup.Ports.Metrics, b.exporter, b.fullExporter} {
			times[port] = append(times[port], b.scrape(port))
		}
	}
	b.rowf("Scrape time with "+with, "no slower than the exporter", "%.1f ms", middle(times[b.n.setup.Ports.Metrics]))
	b.rowf("mysqld_exporter with binlogs, threads and digests", "", "%.1f ms", middle(times[b.fullExporter]))
	b.rowf("mysqld_exporter with its defaults", "", "%.1f ms", middle(times[b.exporter]))
}

// createTables creates the tables, which also gives each a row in the digest table. They share a tablespace, because
// creating a file for each takes minutes.
func (b *insightBench) createTables() {
	const sessions = 8
	b.w.admin(benchPrimary).exec("CREATE TABLESPACE many")
	b.w.admin(benchPrimary).exec("GRANT CREATE TABLESPACE ON *.* TO " + owner)
	app, errs := b.w.connect(benchPrimary), make([]error, sessions)
	app.db.SetMaxIdleConns(sessions)
	var all sync.WaitGroup
	for s := range sessions {
		all.Go(func() {
			for i := s; i < *insightTables && errs[s] == nil; i += sessions {
				errs[s] = app.try(fmt.Sprintf("CREATE TABLE many%d (id INT PRIMARY KEY) TABLESPACE many", i))
			}
		})
	}
	all.Wait()
	b.w.must(errors.Join(errs...))
}
