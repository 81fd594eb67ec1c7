// SPDX-License-Identifier: Apache-2.0

//go:build bench

package fleet

import (
	"context"
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
)

var (
	managerPath = flag.String("fleet.manager", "", "path of the manager binary")
	sizes       = flag.String("fleet.sizes", "100 1000", "numbers of clusters, each from 25 to 5000")
	window      = flag.Duration("fleet.window", 30*time.Second, "length of each measurement of CPU time and requests")
	stepTimeout = flag.Duration("fleet.timeout", 3*time.Minute, "timeout of each step")
	memoryLimit = flag.String("fleet.gomemlimit", "819MiB", "the operator's GOMEMLIMIT; the default is 80% of the Deployment's limit")
	profiles    = flag.String("fleet.profiles", "", "directory for heap and CPU profiles, and for the operator's logs")
)

// failovers is the number of failovers that are measured in each situation.
const failovers = 5

// failoverInterval lets the work that has yielded to one failover resume before the next one.
const failoverInterval = 4 * time.Second

// table holds the values of each figure, one for each size.
type table struct {
	figures []string
	values  map[string][]float64
}

func (r *table) add(t *testing.T, figure string, value float64) {
	t.Helper()
	t.Logf("%s: %.1f", figure, value)
	if r.values[figure] == nil {
		r.figures = append(r.figures, figure)
	}
	r.values[figure] = append(r.values[figure], value)
}

func (r *table) print(columns []string) {
	fmt.Printf("\n| Clusters | %s | Ratio |\n|---|%s\n", strings.Join(columns, " | "), strings.Repeat("--:|", len(columns)+1))
	for _, figure := range r.figures {
		values := r.values[figure]
		fmt.Printf("| %s |", figure)
		for _, value := range values {
			fmt.Printf(" %.1f |", value)
		}
		if values[0] > 0 {
			fmt.Printf(" %.1f", values[len(values)-1]/values[0])
		}
		fmt.Println(" |")
	}
}

func TestFleet(t *testing.T) {
	if *managerPath == "" {
		t.Fatal("set -fleet.manager, or run make bench-fleet")
	}
	ctrl.SetLogger(logr.Discard())
	debug.SetGCPercent(400) // the simulation shares the CPUs with the operator
	results := &table{values: map[string][]float64{}}
	for text := range strings.FieldsSeq(*sizes) {
		size, err := strconv.Atoi(text)
		if err != nil || size < 5*failovers || size > 5000 {
			t.Fatalf("the number of clusters must be from %d to 5000, not %q", 5*failovers, text)
		}
		if !t.Run(text, func(t *testing.T) { measure(t, size, results) }) {
			return
		}
	}
	results.print(strings.Fields(*sizes))
}

func measure(t *testing.T, size int, r *table) {
	began := time.Now()
	f := newFleet(t, size)
	t.Logf("set up in %s", time.Since(began).Round(time.Second))

	o := f.startOperator()
	t.Logf("first start took %s", o.awaitConvergence().Round(time.Second))
	time.Sleep(*window / 2) // the other controllers finish their first pass
	f.measureWindow(o, "At rest", r)
	o.saveProfile("heap", "heap?gc=1")
	f.measureFailovers("at rest", r)
	f.writeToEvery(1)
	f.measureWindow(o, "With client writes", r)
	r.add(t, "Metric series", o.scrape()["series"])
	f.measureFailovers("with client writes", r)
	peak := o.memory("VmHWM")

	f.writeToEvery(10)
	o.stop()
	f.await("the streams to close", func() bool { return f.countConnected() == 0 })
	o = f.startOperator()
	f.await("the first connections", func() bool { return f.countConnected() >= size/10 })
	var meanwhile sync.WaitGroup
	defer meanwhile.Wait()
	meanwhile.Go(func() { o.saveProfile("cpu-restart", fmt.Sprintf("profile?seconds=%d", 1+size/40)) })
	meanwhile.Go(func() { f.measureFailovers("during a restart", r) })
	converged, cpu := o.awaitConvergence(), o.scrape()["process_cpu_seconds_total"]
	meanwhile.Wait()
	r.add(t, "Restart: time to connect (s)", o.connectedAfter.Seconds())
	r.add(t, "Restart: time to converge (s)", converged.Seconds())
	r.add(t, "Restart: CPU time (s)", cpu)
	time.Sleep(*window / 3)
	counted := f.requestsSince(o.started)
	r.add(t, "Restart: API reads", counted.reads)
	r.add(t, "Restart: API writes", counted.writes)

	stop := f.changeAll()
	time.Sleep(time.Duration(size) * 5 * time.Millisecond) // a backlog builds up
	meanwhile.Go(func() { o.saveProfile("cpu-changed", "profile?seconds=10") })
	f.measureFailovers("while the others are changed", r)
	meanwhile.Wait()
	stop()

	r.add(t, "Time to reconnect after a pause (s)", o.pause().Seconds())
	f.measureFailovers("after the pause", r)
	r.add(t, "Peak resident memory (MiB)", max(peak, o.memory("VmHWM")))
}

// writeToEvery gives every nth cluster a client that commits once a second.
func (f *fleet) writeToEvery(n int) {
	for _, c := range f.clusters {
		c.busy.Store(c.n%n == 0)
	}
}

// measureWindow measures the operator while nothing changes in Kubernetes.
func (f *fleet) measureWindow(o *operator, situation string, r *table) {
	before, start := o.scrape(), time.Now()
	o.saveProfile("cpu-"+strings.ReplaceAll(strings.ToLower(situation), " ", "-"), fmt.Sprintf("profile?seconds=%.0f", window.Seconds()))
	time.Sleep(*window - time.Since(start))
	after, elapsed := o.scrape(), time.Since(start)
	counted := f.requestsSince(start)
	increase := func(metric string) float64 { return after[metric] - before[metric] }
	add := func(figure string, value float64) { r.add(f.t, situation+": "+figure, value) }
	add("resident memory (MiB)", o.memory("VmRSS"))
	add("live heap and stacks (MiB)", (after["go_gc_heap_live_bytes"]+after["go_memstats_stack_inuse_bytes"])/mebibyte)
	add("CPU (millicores)", 1000*increase("process_cpu_seconds_total")/elapsed.Seconds())
	add("cluster reconciles per minute", increase("mysql_operator_reconciles_total")/elapsed.Minutes())
	add("API reads per minute", counted.reads/elapsed.Minutes())
	add("API writes per minute", counted.writes/elapsed.Minutes())
	add("Lease requests per minute", counted.lease/elapsed.Minutes())
}

// measureFailovers kills the primary's mysqld in a few clusters, one after the other. It measures the time until an
// instance receives a command of the next epoch, and until another primary is open.
func (f *fleet) measureFailovers(situation string, r *table) {
	var decisions, totals []float64
	for range failovers {
		c := f.nextVictim()
		var killedAt, decidedAt, openedAt time.Time
		c.do(func(w *plannertest.World) {
			w.Get(w.HA.Primary).Kill()
			killedAt, c.newEpochAt = time.Now(), time.Time{}
			c.activate()
		})
		f.await("a failover in "+namespaceOf(c.n), func() bool {
			c.do(func(*plannertest.World) { decidedAt, openedAt = c.newEpochAt, c.openedAt })
			return !decidedAt.IsZero() && openedAt.After(decidedAt)
		})
		var primary string
		c.do(func(w *plannertest.World) { primary = w.HA.Primary })
		f.route(c.n, primary)
		f.t.Logf("%s: killed at %s, decided after %s, open after %s", namespaceOf(c.n), killedAt.Format(time.StampMilli),
			decidedAt.Sub(killedAt), openedAt.Sub(killedAt))
		decisions = append(decisions, float64(decidedAt.Sub(killedAt).Milliseconds()))
		totals = append(totals, float64(openedAt.Sub(killedAt).Milliseconds()))
		time.Sleep(failoverInterval)
	}
	slices.Sort(decisions)
	slices.Sort(totals)
	r.add(f.t, "Failover "+situation+": median decision (ms)", decisions[failovers/2])
	r.add(f.t, "Failover "+situation+": median (ms)", totals[failovers/2])
	r.add(f.t, "Failover "+situation+": maximum (ms)", totals[failovers-1])
}

// nextVictim returns a connected cluster that has had no failover.
func (f *fleet) nextVictim() *cluster {
	var n int
	f.await("a connected cluster", func() bool {
		n = slices.IndexFunc(f.clusters, func(c *cluster) bool { return c.connected() && !f.failed[namespaceOf(c.n)] })
		return n >= 0
	})
	f.failed[namespaceOf(n)] = true
	return f.clusters[n]
}

// changeAll keeps changing an inherited annotation, which the operator writes to every object of a cluster. It spares
// the first clusters, among which the next victims are.
func (f *fleet) changeAll() (stop func()) {
	const spared = 4 * failovers
	ctx, cancel := context.WithCancel(f.t.Context())
	var user sync.WaitGroup
	user.Go(func() {
		for n := 0; ctx.Err() == nil; n++ {
			object := &mysqlv1.MySQLCluster{}
			object.Namespace, object.Name = namespaceOf(spared+n%(len(f.clusters)-spared)), clusterName
			patch := fmt.Appendf(nil, `{"spec":{"inheritedMetadata":{"annotations":{"example.com/change":"%d"}}}}`, n)
			if err := f.api.Patch(ctx, object, client.RawPatch(types.MergePatchType, patch)); err != nil && ctx.Err() == nil {
				f.t.Errorf("change %s: %v", object.Namespace, err)
				return
			}
		}
	})
	stop = func() {
		cancel()
		user.Wait()
	}
	f.t.Cleanup(stop)
	return stop
}
