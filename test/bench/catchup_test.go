// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

var (
	catchUpTime = flag.Duration("catch-up.time", 5*time.Minute, "how long the load runs before the primary is killed")
	catchUpWait = flag.Duration("catch-up.wait", 2*time.Minute, "the longest write gap that is measured")
)

const catchUpBound = 2 * time.Second

// pressure is a load of 48 writers that the replicas cannot keep up with.
type pressure struct {
	name string
	// flags are passed to test/heavy.
	flags []string
	// rebuilds is true if their table is copied meanwhile. The rates are calibrated without the copy.
	rebuilds bool
}

var pressures = []pressure{
	{name: "48 writers"},
	{name: "hot rows", flags: []string{"-updated-rows", "10"}},
	{name: "schema change", rebuilds: true},
}

// testbed is a subject with its client pod. Its rows share the servers, and one calibration for each kind of writers.
type testbed struct {
	administered
	client       framework.Container
	calibrations map[string]calibration
}

func newTestbed(t *testing.T, ns string, s administered) *testbed {
	t.Helper()
	client, err := env.Run(t.Context(), env.Application(ns, "client-of-"+s.secret(), s.secret()))
	must(t, err)
	return &testbed{s, client, map[string]calibration{}}
}

// onDemand returns a function that creates a testbed when the first row needs it. Each has its own namespace, because
// the objects of the schema change have fixed names.
func onDemand(t *testing.T, create func(t *testing.T, ns string) administered) func(*testing.T) *testbed {
	t.Helper()
	ns := namespace(t)
	var b *testbed
	return func(t *testing.T) *testbed {
		if b == nil {
			b = newTestbed(t, ns, create(t, ns))
		}
		return b
	}
}

// TestCatchUp prints the throughput and the write gap of a failover when the replicas apply half of the offered load.
// It fails if an acknowledged write is lost, but never because of a timing.
func TestCatchUp(t *testing.T) {
	ours := onDemand(t, func(t *testing.T, ns string) administered {
		return keelson{cluster(t, ns, "ours", 3, func(s *mysqlv1.MySQLClusterSpec) {
			withOneGiB(s)
			s.Storage.Size = resource.MustParse("10Gi")
		})}
	})
	peer := onDemand(t, func(t *testing.T, ns string) administered { return groupReplication(t, ns) })
	rows := make([][]string, len(pressures))
	for _, variant := range []struct {
		name, target string
		testbed      func(*testing.T) *testbed
		bound        time.Duration
	}{
		{"bound of 2 s", "gap under 4 s at 80%", ours, catchUpBound},
		{"bound of 10 min", "", ours, framework.LongestCatchUp},
		{"Group Replication", "", peer, 0}, // last, so that its servers take no CPU from the others
	} {
		for n, load := range pressures {
			if t.Failed() {
				break // the next row would start on an unhealthy cluster
			}
			t.Run(load.name+", "+variant.name, func(t *testing.T) {
				row := fmt.Sprintf("| %s | %s | %s | %s |", load.name, variant.name, variant.testbed(t).overload(t, load, variant.bound), variant.target)
				t.Log(row)
				rows[n] = append(rows[n], row)
			})
		}
	}
	if all := slices.Concat(rows...); len(all) > 0 {
		fmt.Println(title(t, "Replicas that apply half of the offered load; the primary's mysqld is killed after "+catchUpTime.String()))
		fmt.Println("| load | | offered per second | sustainable | commits per second | of sustainable | largest delay | largest estimate | " +
			"estimate before the kill | unapplied before the kill | write gap | writes resumed on | acknowledged | lost | target |")
		fmt.Println("|" + strings.Repeat("---|", 15) + "\n" + strings.Join(all, "\n"))
	}
}

// setBound sets the bound of a MySQLCluster, or its default with 0. Group Replication keeps its default flow control.
func (b *testbed) setBound(t *testing.T, bound time.Duration) {
	t.Helper()
	if k, ours := b.administered.(keelson); ours {
		must(t, env.BoundCatchUp(t.Context(), k.MySQLCluster, bound))
	}
}

// prepare creates the writers' table.
func (b *testbed) prepare(t *testing.T, load pressure) framework.Heavy {
	t.Helper()
	heavy, err := env.Heavy(t.Context(), b.client, append([]string{"-host", b.hosts(), "-only", "update", "-clients", "48"}, load.flags...)...)
	must(t, err)
	_, err = heavy.Prepare(t.Context())
	must(t, err)
	return heavy
}

// start starts the writers and the ledger. finish stops them, and verifies the acknowledged writes.
func (b *testbed) start(t *testing.T, heavy framework.Heavy) (probe *framework.Load, finish func() ledger.Report) {
	t.Helper()
	probe, err := env.Load(t.Context(), b.client, "-host", b.hosts(), "-rows-only", "-pause", thinkTime)
	must(t, err)
	must(t, probe.Flows(t.Context()))
	writers, err := heavy.Start(t.Context())
	must(t, err)
	must(t, writers.AwaitRound(t.Context()))
	return probe, func() ledger.Report {
		counts, err := writers.Stop(t.Context())
		must(t, err)
		report, err := probe.Report(t.Context())
		must(t, err)
		t.Logf("%s; %+v", counts, report)
		if err := report.Check(); err != nil {
			t.Error(err)
		}
		return report
	}
}

func (b *testbed) calibrated(t *testing.T, load pressure, heavy framework.Heavy) calibration {
	t.Helper()
	key := strings.Join(load.flags, " ")
	if _, known := b.calibrations[key]; !known {
		servers := settled(t, b.administered)
		_, finish := b.start(t, heavy)
		b.calibrations[key] = servers.calibrate(t)
		finish()
	}
	return b.calibrations[key]
}

// overload runs a load against slowed replicas, kills the primary, and returns the columns of the result.
func (b *testbed) overload(t *testing.T, load pressure, bound time.Duration) string {
	t.Helper()
	b.setBound(t, framework.LongestCatchUp)
	heavy := b.prepare(t, load)
	rates, ready := b.calibrated(t, load, heavy), always
	var jobs *rebuilds
	if load.rebuilds {
		jobs = newRebuilds(t, settled(t, b.administered))
		ready = func() bool { return jobs.keepCopying(t) }
	}
	servers := settled(t, b.administered)
	b.setBound(t, bound)
	probe, finish := b.start(t, heavy)
	servers.slowReplicas(t, rates.delay)
	var seen flowControl
	got := servers.measure(t, func() { seen = servers.watch(t, *catchUpTime, ready) })
	t.Logf("the faster replica has applied %.0f transactions a second", got.applied)
	must(t, probe.Mark(t.Context()))
	must(t, env.SignalMysqld(t.Context(), servers.source, "KILL"))

	// At full speed the replicas work off a long backlog sooner, so a gap that includes that time is only a lower limit.
	waiting, cancel := context.WithTimeout(t.Context(), *catchUpWait)
	defer cancel()
	stalled := framework.Poll(waiting, *catchUpWait, func() error { return probe.Flows(waiting) })
	servers.slowReplicas(t, 0)
	eventually(t, func() error { return probe.Flows(t.Context()) })
	report := finish()
	if load.rebuilds {
		jobs.cleanUp(t)
	}
	gap := fmt.Sprintf("%.2f s", float64(report.GapsAfterMarks[0])/1000)
	if stalled != nil && report.GapsAfterMarks[0] > catchUpWait.Milliseconds() {
		gap = fmt.Sprintf("more than %.0f s", catchUpWait.Seconds())
	}
	successor := "a replica"
	if report.Servers == 1 {
		successor = "the restarted primary"
	}
	estimates := "- | - | -"
	if seen.samples > 0 {
		estimates = fmt.Sprintf("%d ms | %.1f s | %.1f s", seen.mostDelay.Milliseconds(), seen.largestEstimate.Seconds(), seen.estimate.Seconds())
	}
	return fmt.Sprintf("%.0f | %.0f | %.0f | %.0f%% | %s | %d | %s | %s | %d | %d", rates.offered, rates.sustained, got.committed,
		100*got.committed/rates.sustained, estimates, got.unapplied, gap, successor, report.Acknowledged, report.Missing)
}
