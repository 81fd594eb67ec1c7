// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// TestCommit prints commit latency and throughput for 1, 8 and 48 clients. It compares a MySQLCluster (both replicas
// acknowledge), one with the settings of release 0.4.0, plain semi-synchronous replication (one replica acknowledges)
// and Group Replication.
func TestCommit(t *testing.T) {
	ns := namespace(t)
	ours, semi, group := keelson{cluster(t, ns, "ours", 3, withOneGiB)}, semiSync(t, ns), groupReplication(t, ns)
	earlier := keelson{cluster(t, ns, "earlier", 3, withSettingsOf040)}
	type contender struct {
		name, secret, host string
		client             framework.Container
	}
	contenders := []contender{
		{name: "MySQLCluster, acknowledged by both replicas", secret: ours.secret(), host: ours.hosts()},
		{name: "MySQLCluster with the settings of 0.4.0", secret: earlier.secret(), host: earlier.hosts()},
		{name: "semi-synchronous, acknowledged by one replica", secret: semi.name, host: semi.host(0)},
		{name: "Group Replication", secret: group.secret(), host: group.host(0)},
	}
	for n, c := range contenders {
		client, err := env.Run(t.Context(), env.Application(ns, "client-of-"+c.secret, c.secret))
		must(t, err)
		contenders[n].client = client
	}
	table := []string{"| clients | | commits per second | commit p50 | p99 |", "|---|---|---|---|---|"}
	var ratios []string
	throughput := func(r ledger.Report) float64 { return r.PerSecond }
	for _, writers := range []int{1, 8, 48} {
		seen := map[string][]ledger.Report{}
		for run := range runs {
			measured := contenders
			if run >= max(peerRuns, 1) {
				measured = contenders[:2] // the MySQLClusters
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
				earlier.awaitAppliers(t)
			}
		}
		for _, c := range contenders {
			table = append(table, fmt.Sprintf("| %d | %s | %.0f | %.2f ms | %.2f ms |", writers, c.name,
				median(seen[c.name], throughput),
				median(seen[c.name], func(r ledger.Report) float64 { return float64(r.MedianMicroseconds) / 1000 }),
				median(seen[c.name], func(r ledger.Report) float64 { return float64(r.P99Microseconds) / 1000 })))
		}
		ratio := median(seen[contenders[0].name], throughput) / median(seen[contenders[1].name], throughput)
		ratios = append(ratios, fmt.Sprintf("%.0f%% with %d", 100*ratio, writers))
	}
	fmt.Println(title(t, "Commits of one row, ten seconds each, medians of the runs") + "\n" + strings.Join(table, "\n"))
	fmt.Println("\nThroughput relative to the settings of 0.4.0 (target: at least 90%), by clients: " + strings.Join(ratios, ", "))
}

// withSettingsOf040 pins the variables whose values at 1Gi differ from those of release 0.4.0, and lets tcmalloc keep
// freed memory. The CPU priority of mysqld and the thresholds of glibc's allocator remain the current ones.
func withSettingsOf040(s *mysqlv1.MySQLClusterSpec) {
	withOneGiB(s)
	s.MySQL.Config = map[string]string{
		"innodb_buffer_pool_size": "384M", "innodb_buffer_pool_chunk_size": "128M", "key_buffer_size": "8M",
		"replica_parallel_workers": "4", "replica_pending_jobs_size_max": "128M",
		"performance_schema_accounts_size": "-1", "performance_schema_hosts_size": "-1",
		"thread_cache_size": "9", "connection_memory_limit": "100G", "parser_max_mem_size": "100G",
	}
	if strings.HasPrefix(s.Version, "9.") {
		s.MySQL.Config["binlog_transaction_dependency_history_size"] = "10000000"
	}
	s.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: fmt.Appendf(nil,
		`{"containers":[{"name":%q,"env":[{"name":"TCMALLOC_AGGRESSIVE_DECOMMIT","value":"0"}]}]}`, naming.ContainerMySQL)}}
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
