// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var driverSwitchovers = flag.Int("drivers.switchovers", 50, "the number of switchovers in TestDriversFailNoRequest")

const hikariClassPath = "/usr/share/java/HikariCP.jar:/usr/share/java/mariadb-java-client.jar:" +
	"/usr/share/java/slf4j-api.jar:/usr/share/java/slf4j-nop.jar"

// driverClient is a program that prints what test/requests does. It reconnects only after it has reported a failure.
type driverClient struct {
	name string
	// command gets the arguments -until FILE HOST PORT SECRET_DIRECTORY.
	command string
	// check fails if the client cannot run, and remedy says what to do then.
	check, remedy string
	// table is created for the client. Each request writes its number to two rows.
	table string
	// written is a query for each request's number, and the number of times that its writes were applied.
	written string
	// reads selects port 3307, and pooled is true for a client with several connections.
	reads, pooled bool

	running  *framework.Requests
	requests []framework.Request
	// cells are the client's row in the table of results.
	cells []string
}

func driverClients() []*driverClient {
	const (
		apt, withMake  = "on Debian, run: apt-get install ", "install Node.js 26 and run: make e2e-drivers"
		python, hasPy  = `/usr/bin/python3 testdata/drivers/session.py "$@" `, "/usr/bin/python3 -c 'import pymysql'"
		pythonPackages = apt + "python3-pymysql"
	)
	return []*driverClient{{
		name: "database/sql", table: "requests", pooled: true, check: "go version", remedy: "install Go",
		command: `go run ../requests "$1" "$2" -host "$3" -port "$4" -secret "$5" -clients 4 -pause 150ms -work 20ms -long 500ms`,
	}, {
		name: "HikariCP", table: "hikari", pooled: true,
		command: "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp " + hikariClassPath + ` testdata/drivers/Requests.java "$@"`,
		check:   "javac -version && ls " + strings.ReplaceAll(hikariClassPath, ":", " "),
		remedy:  apt + "default-jdk-headless libhikaricp-java libmariadb-java libslf4j-java",
	}, {
		name: "mysql2", table: "mysql2", pooled: true, command: `node testdata/drivers/requests.cjs "$@"`,
		check: `node -e 'require("mysql2")'`, remedy: withMake,
	}, {
		name: "PyMySQL", table: "pymysql", command: python + "write", check: hasPy, remedy: pythonPackages,
	}, {
		name: "PyMySQL on port 3307", reads: true, command: python + "read", check: hasPy, remedy: pythonPackages,
	}, {
		name: "WordPress", command: `testdata/drivers/wordpress.sh "$@"`,
		written: "SELECT post_title, COUNT(*) FROM wp_posts WHERE post_content = 'request' GROUP BY post_title",
		check:   `php --ri mysqli >/dev/null && ls "$E2E_IMPORT_DEBIAN/usr/share/wordpress/wp-settings.php"`,
		remedy:  apt + "php-cli php-mysql; then run: make e2e-drivers",
	}, {
		name: "mysql", table: "mysql_client", command: `testdata/drivers/mysql.sh "$@"`,
		check: `"$KEELSON_MYSQL_BIN/mysql" --version`, remedy: "run: make e2e-drivers",
	}}
}

// TestDriversFailNoRequest runs real drivers without retries through the router during maintenance. They run on this
// machine, so Service addresses must be routable from it.
func TestDriversFailNoRequest(t *testing.T) {
	clients := installedDrivers(t)
	c := manifest(t, namespace(t), "three_instances")
	c.Spec.Router, c.Spec.UpdateStrategy.Soak = framework.Router(), &metav1.Duration{Duration: 5 * time.Second}
	must(t, env.Create(t.Context(), c))
	ready(t, c, 6*time.Minute)
	hasRouters(t, c, mysqlv1.DefaultRouterReplicas, 2*time.Minute)
	to := routerEndpoint(t, c)
	clients.createTables(t, to)
	equalSets(t, read(t, c)) // otherwise the reader could miss its table
	clients.start(t, to)

	columns := []string{"client"}
	for _, step := range []struct {
		name    string
		times   int
		mayFail bool
		run     func(t *testing.T, c *mysqlv1.MySQLCluster, round int)
	}{
		{"start", 1, false, func(*testing.T, *mysqlv1.MySQLCluster, int) {}},
		{fmt.Sprintf("%d switchovers", *driverSwitchovers), *driverSwitchovers, false, switchToNextReplica},
		{"rolling update", 1, false, updateEveryInstance},
		{"drain", 1, false, drainPrimaryWithoutRouter},
		{"deleted router pod", 1, true, deleteOneRouterPod},
	} {
		t.Run(step.name, func(t *testing.T) {
			columns = append(columns, step.name)
			defer clients.beginColumn()()
			report := t.Errorf
			if step.mayFail {
				report = t.Logf
			}
			for round := range step.times {
				step.run(t, ready(t, c, 3*time.Minute), round)
				clients.settle(t, round, report)
			}
		})
	}
	clients.finish(t, to)
	clients.print(append(columns, "requests"))
}

func switchToNextReplica(t *testing.T, c *mysqlv1.MySQLCluster, round int) {
	t.Helper()
	candidates := replicas(c)
	lead(t, c, candidates[round%len(candidates)])
}

func updateEveryInstance(t *testing.T, c *mysqlv1.MySQLCluster, _ int) {
	t.Helper()
	expectOneRestartEach(t, c, followRollout(t, c, mysqlv1.ReasonAllUpToDate, func() { changeSpec(t, c, withVariable("back_log", "77")) }))
}

// drainPrimaryWithoutRouter first moves the primary to a node without a router pod. Only the primary's pod is evicted.
func drainPrimaryWithoutRouter(t *testing.T, c *mysqlv1.MySQLCluster, _ int) {
	t.Helper()
	routers := routerPods(t, c)
	for _, i := range c.Status.Instances {
		if slices.ContainsFunc(routers, func(pod corev1.Pod) bool { return pod.Spec.NodeName == i.Node }) {
			continue
		}
		c = lead(t, c, i.Name)
		uncordon, err := framework.Drain(t.Context(), i.Node, appsv1.StatefulSetPodNameLabel+"="+i.Name)
		must(t, errors.Join(err, uncordon()))
		another(t, c)
		return
	}
	t.Fatal("the node of each instance has a router pod; the test needs three nodes")
}

func deleteOneRouterPod(t *testing.T, c *mysqlv1.MySQLCluster, _ int) {
	t.Helper()
	deleted := routerPods(t, c)[0]
	must(t, env.Delete(t.Context(), &deleted))
	eventually(t, 5*time.Minute, func() error {
		if slices.ContainsFunc(routerPods(t, c), func(pod corev1.Pod) bool { return pod.UID == deleted.UID }) {
			return fmt.Errorf("pod %s still exists", deleted.Name)
		}
		return env.HasRouters(t.Context(), c, mysqlv1.DefaultRouterReplicas)
	})
}

// driverEndpoint is where the clients connect.
type driverEndpoint struct {
	host                string
	writePort, readPort int
	// secret is a directory with the application's Secret.
	secret string
}

func routerEndpoint(t *testing.T, c *mysqlv1.MySQLCluster) driverEndpoint {
	t.Helper()
	secret, service, dir := &corev1.Secret{}, &corev1.Service{}, t.TempDir()
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.SecretApp(c.Name)}, secret))
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: naming.Router(c.Name)}, service))
	for key, value := range secret.Data {
		must(t, os.WriteFile(filepath.Join(dir, key), value, 0o600))
	}
	return driverEndpoint{service.Spec.ClusterIP, naming.PortRouterWrites, naming.PortRouterReads, dir}
}

// open returns the test's own connections, once the port answers. The caller closes them.
func (e driverEndpoint) open(t *testing.T, port int) *sql.DB {
	t.Helper()
	dsn, err := os.ReadFile(filepath.Join(e.secret, naming.KeyAppGoDSN))
	must(t, err)
	config, err := mysql.ParseDSN(string(dsn))
	must(t, err)
	config.Addr, config.Timeout, config.ReadTimeout = net.JoinHostPort(e.host, strconv.Itoa(port)), 5*time.Second, time.Minute
	connector, err := mysql.NewConnector(config)
	must(t, err)
	db := sql.OpenDB(connector)
	eventually(t, time.Minute, func() error { return db.PingContext(t.Context()) })
	return db
}

// driverSet is the clients that run at once.
type driverSet []*driverClient

func installedDrivers(t *testing.T) driverSet {
	t.Helper()
	clients := driverClients()
	for _, d := range clients {
		if out, err := exec.CommandContext(t.Context(), "sh", "-c", d.check).CombinedOutput(); err != nil {
			t.Errorf("%s cannot run; %s\n%v: %s", d.name, d.remedy, err, out)
		}
	}
	if t.Failed() {
		t.FailNow()
	}
	return clients
}

func (s driverSet) createTables(t *testing.T, to driverEndpoint) {
	t.Helper()
	db := to.open(t, to.writePort)
	defer func() { _ = db.Close() }()
	for _, d := range s {
		if d.table != "" {
			_, err := db.ExecContext(t.Context(), "CREATE TABLE "+d.table+" (id SERIAL PRIMARY KEY, request BIGINT NOT NULL)")
			must(t, err)
			d.written = "SELECT request, COUNT(*) / 2 FROM " + d.table + " GROUP BY request"
		}
	}
}

func (s driverSet) start(t *testing.T, to driverEndpoint) {
	t.Helper()
	must(t, to.open(t, to.readPort).Close())
	for _, d := range s {
		port := to.writePort
		if d.reads {
			port = to.readPort
		}
		var err error
		// Without the timeout, a client would run forever if the test is killed.
		d.running, err = framework.RequestsFromHere(t.Context(), t.TempDir(), "exec timeout 90m "+d.command, to.host, strconv.Itoa(port), to.secret)
		must(t, err)
		t.Cleanup(func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), time.Minute)
			defer cancel()
			if err := d.running.Stop(ctx); err != nil {
				t.Errorf("stop %s: %v", d.name, err)
			}
		})
	}
}

// settle waits until each client works, and reports the failures since its last call.
func (s driverSet) settle(t *testing.T, round int, report func(string, ...any)) {
	t.Helper()
	outcomes, errs := make([]framework.Outcome, len(s)), make([]error, len(s))
	var waiting sync.WaitGroup
	for i, d := range s {
		inARow := 5
		if d.pooled {
			inARow = 30 // with fewer, a long transaction that fails could be counted in the next step
		}
		waiting.Go(func() { outcomes[i], errs[i] = d.running.SettleAfter(t.Context(), inARow) })
	}
	waiting.Wait()
	for i, d := range s {
		if errs[i] != nil {
			errs[i] = fmt.Errorf("%s: %w", d.name, errs[i])
		}
		d.record(outcomes[i], fmt.Sprintf("round %d", round+1), report)
	}
	must(t, errors.Join(errs...))
}

func (d *driverClient) record(o framework.Outcome, when string, report func(string, ...any)) {
	d.requests = append(d.requests, o.Requests...)
	for _, r := range o.Requests {
		if r.Error != "" {
			report("%s: request %d of %s failed at %s: %s", when, r.Number, d.name, r.End.UTC().Format("15:04:05.000"), r.Error)
		}
	}
}

// beginColumn returns a function that sums up each client's requests since this call.
func (s driverSet) beginColumn() (end func()) {
	var from []int
	for _, d := range s {
		from = append(from, len(d.requests))
	}
	return func() {
		for i, d := range s {
			failed, longest := 0, time.Duration(0)
			for _, r := range d.requests[from[i]:] {
				longest = max(longest, r.Wait)
				if r.Error != "" {
					failed++
				}
			}
			d.cells = append(d.cells, fmt.Sprintf("%d, %d ms", failed, longest.Milliseconds()))
		}
	}
}

// finish stops the clients, and compares their requests with their rows.
func (s driverSet) finish(t *testing.T, to driverEndpoint) {
	t.Helper()
	db := to.open(t, to.writePort)
	defer func() { _ = db.Close() }()
	for _, d := range s {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		rest, err := d.running.Finish(ctx)
		cancel()
		d.record(rest, "after the last step", t.Logf)
		d.cells = append(d.cells, strconv.Itoa(len(d.requests)))
		if err != nil {
			t.Errorf("%s has not finished its requests: %v", d.name, err)
		} else if !d.reads {
			d.verifyWrites(t, db)
		}
	}
}

// verifyWrites allows a failed request to be applied once or not at all, because the answer to its commit may be lost.
func (d *driverClient) verifyWrites(t *testing.T, db *sql.DB) {
	t.Helper()
	rows, err := db.QueryContext(t.Context(), d.written)
	must(t, err)
	defer func() { _ = rows.Close() }()
	applied := map[int64]float64{}
	for rows.Next() {
		var number int64
		var times float64
		must(t, rows.Scan(&number, &times))
		applied[number] = times
	}
	must(t, rows.Err())
	for _, r := range d.requests {
		if times := applied[r.Number]; times != 1 && (r.Error == "" || times != 0) {
			t.Errorf("request %d of %s was applied %v times; its error is %q", r.Number, d.name, times, r.Error)
		}
		delete(applied, r.Number)
	}
	if len(applied) > 0 {
		t.Errorf("%s has rows of requests that it did not report: %v", d.name, applied)
	}
}

func (s driverSet) print(columns []string) {
	table := []string{
		"Failed requests, and the longest wait of a request", "",
		"| " + strings.Join(columns, " | ") + " |", "|---|" + strings.Repeat("--:|", len(columns)-1),
	}
	for _, d := range s {
		table = append(table, "| "+d.name+" | "+strings.Join(d.cells, " | ")+" |")
	}
	fmt.Println(strings.Join(table, "\n"))
}
