// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// TestFullSpeed prints the throughput and the write gap of a failover under sysbench's oltp_update_index, on replicas
// that are not slowed. It fails if an acknowledged write is lost, but never because of a timing.
func TestFullSpeed(t *testing.T) {
	t.Run("shared CPUs", func(t *testing.T) { atFullSpeed(t, nil) })
	// With equal limits, a replica cannot use more CPU than the primary, as on nodes of one size.
	limits := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}
	t.Run("equal limits", func(t *testing.T) { atFullSpeed(t, limits) })
}

func atFullSpeed(t *testing.T, limits corev1.ResourceList) {
	t.Helper()
	const rows = 100000
	k := keelson{cluster(t, namespace(t), "ours", 3, func(s *mysqlv1.MySQLClusterSpec) {
		withOneGiB(s)
		maps.Copy(s.Resources.Limits, limits)
		s.Storage.Size, s.TLS.Required = resource.MustParse("10Gi"), new(false)
	})}
	b := newTestbed(t, k.Namespace, k)
	writers, err := env.Sysbench(t.Context(), k.MySQLCluster, naming.ServiceRW(k.Name), rows)
	must(t, err)
	must(t, writers.Prepare(t.Context()))
	table := []string{"| load | bound | commits per second | applied per second | unapplied | largest delay | write gap |", strings.Repeat("|---", 7) + "|"}
	for range runs {
		for _, row := range []struct {
			name    string
			bound   time.Duration
			writers *framework.Sysbench
		}{
			{"none | default", 0, nil},
			{"48 threads | 10m", framework.LongestCatchUp, writers},
			{"48 threads | default", 0, writers},
			{"48 threads | 2s", catchUpBound, writers},
		} {
			b.setBound(t, row.bound)
			table = append(table, fmt.Sprintf("| %s | %s |", row.name, b.killAtFullSpeed(t, row.writers)))
			t.Log(table[len(table)-1])
		}
	}
	fmt.Println(title(t, "The primary's mysqld is killed after "+writersTime.String()+"; the rates are those of the second half"))
	fmt.Println(strings.Join(table, "\n"))
}

// killAtFullSpeed kills the primary under the writers, which may be nil, and returns the columns of the result.
func (b *testbed) killAtFullSpeed(t *testing.T, writers *framework.Sysbench) string {
	t.Helper()
	servers := settled(t, b.administered)
	probe, err := env.Load(t.Context(), b.client, "-host", b.hosts(), "-rows-only", "-pause", thinkTime)
	must(t, err)
	must(t, probe.Flows(t.Context()))
	var got throughput
	var seen flowControl
	if writers != nil {
		stop := writers.Start(t.Context(), "oltp_update_index", "--threads=48")
		defer func() { _ = stop() }() // sysbench fails when its server is killed
		servers.watch(t, *writersTime/2, always)
		got = servers.measure(t, func() { seen = servers.watch(t, *writersTime/2, always) })
	}
	must(t, probe.Mark(t.Context()))
	must(t, env.SignalMysqld(t.Context(), servers.source, "KILL"))
	eventually(t, func() error { return probe.Flows(t.Context()) })
	report, err := probe.Report(t.Context())
	must(t, err)
	must(t, report.Check())
	return fmt.Sprintf("%.0f | %.0f | %d | %d ms | %.2f s",
		got.committed, got.applied, got.unapplied, seen.mostDelay.Milliseconds(), float64(report.GapsAfterMarks[0])/1000)
}
