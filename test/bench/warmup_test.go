// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// sysbenchRowBytes is the size of a sysbench row in InnoDB's clustered index.
const sysbenchRowBytes = 225

// TestReadsAfterUpdate prints the p99 latency of reads on the primary in the 30 s before and after a rolling update.
// The reads are spread evenly over a table that fills nine tenths of the buffer pool. A miss may be served from the
// node's page cache, so the pages that InnoDB had to read are printed too.
func TestReadsAfterUpdate(t *testing.T) {
	k := keelson{cluster(t, namespace(t), "warm", 3, func(s *mysqlv1.MySQLClusterSpec) {
		s.UpdateStrategy.Soak, s.TLS.Required, s.Storage.Size = &metav1.Duration{}, new(false), resource.MustParse("2Gi")
	})}
	pool := k.number(t, "SELECT @@innodb_buffer_pool_size")
	rows := pool * 9 / 10 / sysbenchRowBytes
	reads, err := env.Sysbench(t.Context(), k.MySQLCluster, naming.ServiceRW(k.Name), rows)
	must(t, err)
	must(t, reads.Prepare(t.Context()))
	k.awaitAppliers(t)
	var before, after readLatency
	for run := range runs {
		k.number(t, "SELECT SUM(LENGTH(c)) FROM app.sbtest1") // a primary that has been serving has its data cached
		before.measure(t, k, reads)
		rollCluster(t, k, run)
		after.measure(t, k, reads)
	}
	fmt.Println(strings.Join([]string{
		title(t, fmt.Sprintf("Reads around a rolling update, %d rows and a buffer pool of %d MiB", rows, pool>>20)),
		"| | p99, median | pages read, median |", "|---|--:|--:|", before.row("30 s before"), after.row("30 s after"),
		fmt.Sprintf("\nThe p99 after the update is %.2f times that before it (target: 2 at most).",
			ledger.Percentile(after.p99, 50)/ledger.Percentile(before.p99, 50)),
	}, "\n"))
}

// number runs a query on the primary.
func (k keelson) number(t *testing.T, query string) int {
	primary, err := k.primary(t.Context(), framework.Container{})
	must(t, err)
	out, err := env.SQL(t.Context(), k.Namespace, primary.Pod, query)
	must(t, err)
	n, err := strconv.Atoi(out)
	must(t, err)
	return n
}

type readLatency struct {
	p99    []float64 // in milliseconds
	misses []int
}

func (l *readLatency) measure(t *testing.T, k keelson, reads *framework.Sysbench) {
	const misses = "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_buffer_pool_reads'"
	first := k.number(t, misses)
	report, err := reads.Run(t.Context(), "oltp_point_select", "--time=30", "--threads=4", "--rate=1000", "--rand-type=uniform", "--percentile=99")
	must(t, err)
	found := regexp.MustCompile(`99th percentile: +([0-9.]+)`).FindStringSubmatch(report)
	if found == nil {
		t.Fatalf("sysbench reports no percentile:\n%s", report)
	}
	p99, err := strconv.ParseFloat(found[1], 64)
	must(t, err)
	l.p99, l.misses = append(l.p99, p99), append(l.misses, k.number(t, misses)-first)
}

func (l *readLatency) row(name string) string {
	return fmt.Sprintf("| %s | %.2f ms | %d |", name, ledger.Percentile(l.p99, 50), ledger.Percentile(l.misses, 50))
}
