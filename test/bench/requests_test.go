// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// hikariClassPath needs Debian's libhikaricp-java and libmariadb-java.
const hikariClassPath = "/usr/share/java/HikariCP.jar:/usr/share/java/mariadb-java-client.jar:" +
	"/usr/share/java/slf4j-api.jar:/usr/share/java/slf4j-nop.jar"

// poolClient starts the clients of one kind of connection pool against a Service.
type poolClient func(t *testing.T, service string) (*framework.Requests, error)

// TestFailedRequests prints how many requests a switchover fails, with and without the drain.
func TestFailedRequests(t *testing.T) {
	ns := namespace(t)
	k := keelson{cluster(t, ns, "routed", 3, func(s *mysqlv1.MySQLClusterSpec) { s.Router = framework.Router() })}
	eventually(t, func() error { return env.HasRouters(t.Context(), k.MySQLCluster, mysqlv1.DefaultRouterReplicas) })
	from, err := env.Run(t.Context(), env.Application(ns, "client", k.secret()))
	must(t, err)
	inGo := func(flags ...string) poolClient {
		return func(t *testing.T, service string) (*framework.Requests, error) {
			return env.Requests(t.Context(), from, append(flags, "-host", naming.ServiceHost(ns, service))...)
		}
	}
	table := []string{
		title(t, "Failed requests per switchover, 16 clients with transactions of 90 ms"),
		"| client | through | drain | failed, mean | maximum | write gap, median | maximum |", "|---|---|---|--:|--:|--:|--:|",
	}
	for _, c := range []struct {
		name  string
		start poolClient
	}{
		{"database/sql", inGo()},
		{"ping before each request", inGo("-validate")},
		{"HikariCP", k.hikari("")},
		{"HikariCP with aliveBypassWindowMs=-1", k.hikari("-Dcom.zaxxer.hikari.aliveBypassWindowMs=-1")},
		{"database/sql without pauses", inGo("-pause", "0")},
	} {
		for _, through := range [][2]string{{"router", naming.Router(k.Name)}, {"-rw", naming.ServiceRW(k.Name)}} {
			label := c.name + " | " + through[0]
			t.Run(strings.ReplaceAll(c.name, "/", " ")+" "+through[0], func(t *testing.T) {
				table = append(table, k.failedRequests(t, label, startClients(t, c.start, through[1]))...)
			})
		}
	}
	fmt.Println(strings.Join(table, "\n"))
}

// hikari runs Java on this machine, so Service addresses must be routable from it.
func (k keelson) hikari(options string) poolClient {
	return func(t *testing.T, service string) (*framework.Requests, error) {
		secret, target, dir := &corev1.Secret{}, &corev1.Service{}, t.TempDir()
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: k.Namespace, Name: k.secret()}, secret))
		must(t, env.Get(t.Context(), client.ObjectKey{Namespace: k.Namespace, Name: service}, target))
		for key, value := range secret.Data {
			must(t, os.WriteFile(filepath.Join(dir, key), value, 0o600))
		}
		script := fmt.Sprintf(`exec java -XX:TieredStopAtLevel=1 %s -cp %s testdata/Requests.java "$@"`, options, hikariClassPath)
		return framework.RequestsFromHere(t.Context(), dir, script, net.JoinHostPort(target.Spec.ClusterIP, strconv.Itoa(naming.PortMySQL)), dir)
	}
}

// failures collects the outcomes of one application, one for each switchover.
type failures struct {
	counts []int
	gaps   []time.Duration
}

// failedRequests returns the rows of one kind of client and one Service.
func (k keelson) failedRequests(t *testing.T, label string, clients *framework.Requests) (rows []string) {
	for _, drain := range []string{"yes", "no"} {
		k.trackTransactions(t, drain)
		_, err := clients.Settle(t.Context())
		must(t, err)
		var got failures
		for range runs {
			switchOver(t, k)
			got.add(t, clients)
		}
		t.Logf("drain %s: failed %v, gaps %v", drain, got.counts, got.gaps)
		rows = append(rows, got.row(label+" | "+drain))
	}
	return rows
}

// trackTransactions turns the drain on or off: an instance skips it unless performance_schema records transactions.
func (k keelson) trackTransactions(t *testing.T, enabled string) {
	for ordinal := range int(*k.Spec.Replicas) {
		_, err := env.SQL(t.Context(), k.Namespace, naming.Instance(k.Name, ordinal),
			"UPDATE performance_schema.setup_consumers SET ENABLED = '"+enabled+"' WHERE NAME = 'events_transactions_current'")
		must(t, err)
	}
}

func startClients(t *testing.T, start poolClient, service string) *framework.Requests {
	clients, err := start(t, service)
	must(t, err)
	t.Cleanup(func() { must(t, clients.Stop(context.WithoutCancel(t.Context()))) })
	return clients
}

func (f *failures) add(t *testing.T, clients *framework.Requests) {
	got, err := clients.Settle(t.Context())
	must(t, err)
	f.counts, f.gaps = append(f.counts, len(got.Errors)), append(f.gaps, got.Gap)
}

func (f *failures) row(label string) string {
	sum := 0
	for _, count := range f.counts {
		sum += count
	}
	return fmt.Sprintf("| %s | %.1f | %d | %s | %s |", label, float64(sum)/float64(len(f.counts)), slices.Max(f.counts),
		ledger.Percentile(f.gaps, 50), slices.Max(f.gaps))
}
