// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// loadPhase is a part of the changing load.
type loadPhase struct {
	name string
	// percent is its share of the run, and rate its queries per second. A rate of 0 means as many as possible.
	percent, rate int
}

var loadPhases = []loadPhase{{"quiet", 35, 50}, {"peak, first part", 50, 0}, {"peak, settled", 15, 0}}

// sizedCluster is one contender and its results.
type sizedCluster struct {
	name, cpu, memory string
	c                 *mysqlv1.MySQLCluster
	load              *framework.Sysbench
	perSecond, p95    []float64
	gibHours          float64
}

// TestAutopilot prints throughput, latency and memory-hours of a small cluster, the same cluster in Auto, and a cluster
// of the size of its upper bounds. All three get the same load at the same time, and their CPU limits keep them from
// taking each other's share. AUTOPILOT_SECONDS is the length of the load, and AUTOPILOT_ROWS the size of the table.
func TestAutopilot(t *testing.T) {
	seconds, bad := strconv.Atoi(cmp.Or(os.Getenv("AUTOPILOT_SECONDS"), "300"))
	rows, worse := strconv.Atoi(cmp.Or(os.Getenv("AUTOPILOT_ROWS"), "400000"))
	must(t, errors.Join(bad, worse))
	ns := namespace(t)
	auto, large := &sizedCluster{name: "auto", cpu: "250m", memory: "512Mi"}, &sizedCluster{name: "large", cpu: "500m", memory: "1Gi"}
	all := []*sizedCluster{{name: "small", cpu: auto.cpu, memory: auto.memory}, auto, large}
	each := func(do func(*sizedCluster) error) {
		var running sync.WaitGroup
		errs := make([]error, len(all))
		for n, s := range all {
			running.Go(func() { errs[n] = do(s) })
		}
		running.Wait()
		must(t, errors.Join(errs...))
	}
	each(func(s *sizedCluster) error { return s.create(t.Context(), ns, rows) })
	permit := fmt.Sprintf(`{"spec":{"autopilot":{"mode":"Auto","resources":{"max":{"cpu":%q,"memory":%q}}}}}`, large.cpu, large.memory)
	for n, phase := range loadPhases {
		if n == 1 { // earlier, it would react to the loading of the data
			must(t, env.Patch(t.Context(), auto.c, client.RawPatch(types.MergePatchType, []byte(permit))))
		}
		each(func(s *sizedCluster) error { return s.run(t.Context(), max(seconds*phase.percent/100, 1), phase.rate) })
	}

	table := []string{"| cluster | phase | queries per second | p95 |", "|---|---|---|---|"}
	hours := []string{"| cluster | starts with | GiB-hours |", "|---|---|---|"}
	for _, s := range all {
		for n, phase := range loadPhases {
			table = append(table, fmt.Sprintf("| %s | %s | %.0f | %.2f ms |", s.name, phase.name, s.perSecond[n], s.p95[n]))
		}
		hours = append(hours, fmt.Sprintf("| %s | %s, %s | %.4f |", s.name, s.cpu, s.memory, s.gibHours))
	}
	fmt.Println(title(t, fmt.Sprintf("One run of %d s of point selects on %d rows", seconds, rows)) + "\n" +
		strings.Join(table, "\n") + "\n\n" + strings.Join(hours, "\n"))
	last := len(loadPhases) - 1
	fmt.Printf("\nAuto has %.0f%% of the large cluster's settled throughput (target: 90%%) for %.0f%% of its memory-hours (target: at most 70%%).\n",
		100*auto.perSecond[last]/large.perSecond[last], 100*auto.gibHours/large.gibHours)
	now, err := env.Read(t.Context(), auto.c)
	must(t, err)
	if status := now.Status.Autopilot; status != nil {
		for _, r := range status.History {
			fmt.Printf("* %s from %s to %s: %s (%s)\n", r.Job, r.From, r.To, r.Result, r.Message)
		}
	}
}

func (s *sizedCluster) create(ctx context.Context, ns string, rows int) (err error) {
	s.c = &mysqlv1.MySQLCluster{Namespace: ns, Name: s.name}
	spec := &s.c.Spec
	spec.Version, spec.DeletionPolicy, spec.Replicas = env.Version, mysqlv1.DeletionDelete, new(int32(1))
	spec.Storage.Size, spec.TLS.Required = resource.MustParse("1Gi"), new(false)
	spec.Autopilot.Window = &metav1.Duration{Duration: 10 * time.Second}
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(s.cpu), corev1.ResourceMemory: resource.MustParse(s.memory)}
	if err := env.Create(ctx, s.c); err != nil {
		return fmt.Errorf("create %s: %w", s.name, err)
	}
	if err := framework.Poll(ctx, 10*time.Minute, func() error { return healthy(ctx, s.c) }); err != nil {
		return err
	}
	if s.load, err = env.Sysbench(ctx, s.c, naming.ServiceRW(s.name), rows); err != nil {
		return err
	}
	// kube-proxy takes a moment to route to a new primary.
	return framework.Poll(ctx, time.Minute, func() error { return s.load.Prepare(ctx) })
}

var sysbenchResult = regexp.MustCompile(`(?s)queries: +\d+ +\(([0-9.]+) per sec.*95th percentile: +([0-9.]+)`)

// run runs one phase, and adds up the memory that the container has meanwhile.
func (s *sizedCluster) run(ctx context.Context, seconds, rate int) error {
	metering, stop := context.WithCancel(ctx)
	metered := make(chan error)
	go func() { metered <- s.meter(ctx, metering.Done()) }()
	report, err := s.load.Run(ctx, "oltp_point_select", "--rand-type=uniform", "--threads=2", fmt.Sprint("--time=", seconds), fmt.Sprint("--rate=", rate))
	stop()
	if err := errors.Join(err, <-metered); err != nil {
		return err
	}
	found := sysbenchResult.FindStringSubmatch(report)
	if found == nil {
		return fmt.Errorf("read the report of sysbench: %s", report)
	}
	perSecond, bad := strconv.ParseFloat(found[1], 64)
	p95, worse := strconv.ParseFloat(found[2], 64)
	s.perSecond, s.p95 = append(s.perSecond, perSecond), append(s.p95, p95)
	return errors.Join(bad, worse)
}

func (s *sizedCluster) meter(ctx context.Context, stop <-chan struct{}) error {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for last, done := time.Now(), false; !done; {
		select {
		case <-stop:
			done = true
		case <-tick.C:
		}
		pod := &corev1.Pod{}
		if err := env.Get(ctx, client.ObjectKey{Namespace: s.c.Namespace, Name: naming.Instance(s.name, 0)}, pod); err != nil {
			return fmt.Errorf("read the memory of %s: %w", s.name, err)
		}
		now := time.Now()
		s.gibHours += pod.Spec.Containers[0].Resources.Limits.Memory().AsApproximateFloat64() / (1 << 30) * now.Sub(last).Hours()
		last = now
	}
	return nil
}

// TestReadReplicaCommit prints the commit latency of one cluster of three, first without and then with two read
// replicas.
func TestReadReplicaCommit(t *testing.T) {
	ns := namespace(t)
	k := keelson{cluster(t, ns, "readers", 3, nil)}
	from, err := env.Run(t.Context(), env.Application(ns, "client", k.secret()))
	must(t, err)
	table := []string{"| read replicas | commits per second | commit p50 | p99 |", "|---|---|---|---|"}
	for _, count := range []int{0, 2} {
		must(t, env.Patch(t.Context(), k.MySQLCluster, client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{"readReplicas":%d}}`, count))))
		eventually(t, func() error { return readReplicasServe(t.Context(), k.MySQLCluster, count) })
		var seen []ledger.Report
		for range runs {
			load, err := env.Load(t.Context(), from, "-host", k.hosts(), "-rows-only", "-writers", "1", "-at-most", "5s")
			must(t, err)
			r, err := load.Wait(t.Context())
			must(t, errors.Join(err, r.Check()))
			seen = append(seen, r)
		}
		table = append(table, fmt.Sprintf("| %d | %.0f | %.2f ms | %.2f ms |", count,
			median(seen, func(r ledger.Report) float64 { return r.PerSecond }),
			median(seen, func(r ledger.Report) float64 { return float64(r.MedianMicroseconds) / 1000 }),
			median(seen, func(r ledger.Report) float64 { return float64(r.P99Microseconds) / 1000 })))
	}
	fmt.Println(title(t, "Commits of one client, five seconds each, medians of the runs") + "\n" + strings.Join(table, "\n"))
}

func readReplicasServe(ctx context.Context, c *mysqlv1.MySQLCluster, count int) error {
	now, err := env.Read(ctx, c)
	if err != nil {
		return err
	}
	for _, r := range now.Status.ReadReplicas {
		if r.Serving {
			count--
		}
	}
	if count != 0 {
		return fmt.Errorf("the read replicas are %+v", now.Status.ReadReplicas)
	}
	return nil
}
