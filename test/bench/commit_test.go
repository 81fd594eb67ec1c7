// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"strings"
	"testing"

	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// TestCommit prints commit latency and throughput for 1, 8 and 48 clients. It compares a MySQLCluster (both replicas
// acknowledge), plain semi-synchronous replication (one replica acknowledges) and Group Replication.
func TestCommit(t *testing.T) {
	ns := namespace(t)
	ours, semi, group := keelson{cluster(t, ns, "ours", 3, withOneGiB)}, semiSync(t, ns), groupReplication(t, ns)
	type contender struct {
		name, secret, host string
		client             framework.Container
	}
	contenders := []contender{
		{name: "MySQLCluster, acknowledged by both replicas", secret: ours.secret(), host: ours.hosts()},
		{name: "semi-synchronous, acknowledged by one replica", secret: semi.name, host: semi.host(0)},
		{name: "Group Replication", secret: group.secret(), host: group.host(0)},
	}
	for n, c := range contenders {
		client, err := env.Run(t.Context(), env.Application(ns, "client-of-"+c.secret, c.secret))
		must(t, err)
		contenders[n].client = client
	}
	table := []string{"| clients | | commits per second | commit p50 | p99 |", "|---|---|---|---|---|"}
	throughput := func(r ledger.Report) float64 { return r.PerSecond }
	for _, writers := range []int{1, 8, 48} {
		seen := map[string][]ledger.Report{}
		for run := range runs {
			measured := contenders
			if run >= max(peerRuns, 1) {
				measured = contenders[:1] // the MySQLCluster
			}
			for _, c := range measured { // alternate, so that machine load affects all equally
				load, err := env.Load(t.Context(), c.client, "-host", c.host, "-rows-only", "-writers", fmt.Sprint(writers), "-at-most", "10s")
				must(t, err)
				r, err := load.Wait(t.Context())
				must(t, err)
				if err := r.Check(); err != nil {
					t.Errorf("%s: %v", c.name, err)
				}
				seen[c.name] = append(seen[c.name], r)
				ours.awaitAppliers(t)
			}
		}
		for _, c := range contenders {
			table = append(table, fmt.Sprintf("| %d | %s | %.0f | %.2f ms | %.2f ms |", writers, c.name,
				median(seen[c.name], throughput),
				median(seen[c.name], func(r ledger.Report) float64 { return float64(r.MedianMicroseconds) / 1000 }),
				median(seen[c.name], func(r ledger.Report) float64 { return float64(r.P99Microseconds) / 1000 })))
		}
	}
	fmt.Println(title(t, "Commits of one row, ten seconds each, medians of the runs") + "\n" + strings.Join(table, "\n"))
}

// awaitAppliers waits until the replicas have no backlog, which would take CPU from the next measurement.
func (k keelson) awaitAppliers(t *testing.T) {
	t.Helper()
	primary, err := k.primary(t.Context(), framework.Container{})
	must(t, err)
	executed, err := env.SQL(t.Context(), k.Namespace, primary.Pod, "SELECT @@global.gtid_executed")
	must(t, err)
	for replica := another(primary); replica != primary; replica = another(replica) {
		_, err := env.SQL(t.Context(), k.Namespace, replica.Pod, "DO WAIT_FOR_EXECUTED_GTID_SET('"+executed+"', 300)")
		must(t, err)
	}
}

func median(all []ledger.Report, of func(ledger.Report) float64) float64 {
	values := make([]float64, 0, len(all))
	for _, r := range all {
		values = append(values, of(r))
	}
	return ledger.Percentile(values, 50)
}
