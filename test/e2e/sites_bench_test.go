// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var siteBench = flag.Duration("sites.bench", 0, "the length of each sysbench run of TestSitesBenchmark")

// TestSitesBenchmark prints measurements. It fails only if a write is lost.
func TestSitesBenchmark(t *testing.T) {
	if *siteBench == 0 {
		t.Skip("not run: run make bench-sites")
	}
	p := newSites(t, "two_instances").withArchive(t)
	p.east.c.Spec.TLS.Required, p.west.c.Spec.TLS.Required = new(false), new(false)
	p.startEast(t)
	sysbench, err := env.Sysbench(t.Context(), p.east.c, naming.ServiceRW(p.east.c.Name), 100_000)
	must(t, err)
	must(t, sysbench.Prepare(t.Context()))
	run := func(pattern string, flags ...string) []string {
		out, err := sysbench.Run(t.Context(), "oltp_write_only", append(flags, fmt.Sprint("--time=", siteBench.Seconds()))...)
		must(t, err)
		return regexp.MustCompile(pattern).FindStringSubmatch(out)
	}
	// With --rate, sysbench would add the time in its own queue, which grows without bound on a slow machine.
	latency := func() string {
		found := run(`(?s)avg: +(\S+).*percentile: +(\S+)`, "--threads=1")
		return "mean " + found[1] + " ms, 95th percentile " + found[2] + " ms"
	}
	writes := func() string { return run(`transactions: +\d+ +\((\S+)`, "--threads=4", "--rate=200")[1] }
	results := []string{"commit latency without a standby: " + latency()}
	p.addWest(t)
	p.east.leads(t)
	becomes(t, p.west.c, siteTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
	p.west.reports(t, mysqlv1.ReasonStandbySite, "by stream")
	results = append(results, "commit latency with a standby: "+latency(), "lag by stream (target 1 s): "+p.lagDuring(t, writes))
	gaps := p.underLoad(t, func(load *framework.Load) {
		for n := range 6 {
			p.switchTo(t, p.both()[(n+1)%2], load)
		}
	}).GapsAfterMarks
	results = append(results, fmt.Sprint("write gaps of switchovers by stream, in ms (target 5000): ", slices.Sorted(slices.Values(gaps))))
	changeSpec(t, p.west.c, func(s *mysqlv1.MySQLClusterSpec) { s.Sites.Peers[0].Stream = nil })
	p.west.reports(t, mysqlv1.ReasonStandbySite, "by archive")
	t.Log("\n" + strings.Join(append(results, "lag by archive (target 10 s): "+p.lagDuring(t, writes)), "\n"))
}

// lagDuring measures how long a write at east takes to become visible at west, again and again. The load
// returns the rate that it reached.
func (p *sitePair) lagDuring(t *testing.T, load func() string) string {
	t.Helper()
	east, west := p.east.connect(t), p.west.connect(t)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	done := make(chan []time.Duration, 1)
	go func() {
		var lags []time.Duration
		for tick := time.Tick(230 * time.Millisecond); ctx.Err() == nil; <-tick {
			var set string
			began := time.Now()
			err := east.QueryRowContext(ctx, "SELECT @@gtid_executed").Scan(&set)
			if _, failed := west.ExecContext(ctx, "DO WAIT_FOR_EXECUTED_GTID_SET('"+set+"')"); err == nil && failed == nil {
				lags = append(lags, time.Since(began).Round(time.Millisecond))
			}
		}
		done <- lags
	}()
	rate := load()
	cancel()
	lags := slices.Sorted(slices.Values(<-done))
	if len(lags) == 0 {
		t.Fatal("the standby never caught up")
	}
	return fmt.Sprintf("median %s, maximum %s, %d samples at %s transactions/s", lags[len(lags)/2], lags[len(lags)-1], len(lags), rate)
}

// connect logs in to the site's primary from this machine.
func (s *testSite) connect(t *testing.T) *sql.DB {
	t.Helper()
	secret, pod := &corev1.Secret{}, &corev1.Pod{}
	must(t, s.Get(t.Context(), client.ObjectKey{Namespace: s.c.Namespace, Name: naming.SecretApp(s.c.Name)}, secret))
	must(t, s.Get(t.Context(), client.ObjectKey{Namespace: s.c.Namespace, Name: read(t, s.c).Status.Primary}, pod))
	db, err := sql.Open("mysql", fmt.Sprintf("app:%s@tcp(%s:3306)/?tls=preferred", secret.Data[naming.KeyAppPassword], pod.Status.PodIP))
	must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}
