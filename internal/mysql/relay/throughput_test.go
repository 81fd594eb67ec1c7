// SPDX-License-Identifier: Apache-2.0

//go:build bench

package relay

import (
	"crypto/tls"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var mysqlRouterDir = flag.String("mysql-router", "", "the directory that `devcluster mysql-router` prints")

// TestBenchmarkThroughput alternates between the server, the relay and MySQL Router. All three present the server's
// certificate, and every connection uses TLS. It never fails because a target is missed.
func TestBenchmarkThroughput(t *testing.T) {
	const rounds = 3
	s := startServer(t)
	s.Exec(t, "ALTER USER app REQUIRE SSL")
	certificate, err := tls.LoadX509KeyPair(s.DataDir+"/server-cert.pem", s.DataDir+"/server-key.pem")
	must(t, err)
	r := startRouter(t, s, func(c *Config) { c.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}} })
	bench, addresses := newSysbench(t, s), []string{r.current.address, r.front.address, startMySQLRouter(t, s)}
	bench.mustRun(t, addresses[0], "oltp_point_select prepare")
	for _, address := range addresses {
		bench.expectTLSRequired(t, address)
	}
	table := []string{
		fmt.Sprintf("| Queries a second over TLS; median of %d | Direct | Relay | MySQL Router | Relay / MySQL Router |", rounds),
		"|---|--:|--:|--:|--:|",
	}
	for _, workload := range []struct{ name, arguments string }{
		{"Point selects, 1 client", "oltp_point_select --threads=1"},
		{"Point selects, 16 clients", "oltp_point_select --threads=16"},
		{"Results of 5,000 rows, 4 clients", "oltp_read_only --threads=4 --range-size=5000 --point-selects=0 " +
			"--sum-ranges=0 --order-ranges=0 --distinct-ranges=0 --skip-trx"},
	} {
		rates := make([][]float64, len(addresses))
		for range rounds {
			for i, address := range addresses {
				rates[i] = append(rates[i], bench.rate(t, address, workload.arguments))
			}
		}
		median := func(i int) float64 { return slices.Sorted(slices.Values(rates[i]))[rounds/2] }
		table = append(table, fmt.Sprintf("| %s | %.0f | %.0f | %.0f | %.2f |", workload.name, median(0), median(1), median(2), median(1)/median(2)))
	}
	t.Log("\n" + strings.Join(table, "\n"))
}

// startMySQLRouter returns the address of a static route to the server.
func startMySQLRouter(t *testing.T, s *legacy.Server) string {
	t.Helper()
	if *mysqlRouterDir == "" {
		t.Fatal("the benchmark needs MySQL Router; run make bench-relay")
	}
	dir, port := t.TempDir(), mysqld.FreePort(t)
	config, address := filepath.Join(dir, "router.conf"), net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	format, err := os.ReadFile("../../../test/bench/testdata/mysqlrouter.conf")
	must(t, err)
	must(t, os.WriteFile(config, fmt.Appendf(nil, string(format), *mysqlRouterDir, dir, port, s.Host, s.Port, s.DataDir), 0o600))
	cmd := exec.CommandContext(t.Context(), filepath.Join(*mysqlRouterDir, "mysqlrouter"), "--config", config)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = t.Output(), t.Output(), &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	must(t, cmd.Start())
	t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test kills it
	db := (&instance{address: address}).open(t, "app:"+password, "?tls=skip-verify")
	eventually(t, "MySQL Router answers", func() bool { return db.PingContext(t.Context()) == nil })
	must(t, db.Close())
	return address
}

// sysbench is a working directory with the files that --mysql-ssl reads.
type sysbench string

func newSysbench(t *testing.T, s *legacy.Server) sysbench {
	t.Helper()
	dir := t.TempDir()
	for name, from := range map[string]string{"cacert.pem": "ca.pem", "client-cert.pem": "client-cert.pem", "client-key.pem": "client-key.pem"} {
		must(t, os.Symlink(filepath.Join(s.DataDir, from), filepath.Join(dir, name)))
	}
	return sysbench(dir)
}

func (b sysbench) run(t *testing.T, address, arguments string) (string, error) {
	t.Helper()
	host, port, err := net.SplitHostPort(address)
	must(t, err)
	cmd := exec.CommandContext(t.Context(), "sysbench", append([]string{
		"--mysql-host=" + host, "--mysql-port=" + port, "--mysql-user=app", "--mysql-password=" + password, "--mysql-db=a", "--time=2",
	}, strings.Fields(arguments)...)...)
	// Otherwise the threads race to load this plugin of MariaDB's library, and some logins to MySQL Router fail.
	cmd.Dir, cmd.Env = string(b), append(os.Environ(), "LIBMYSQL_PLUGINS=caching_sha2_password")
	output, err := cmd.CombinedOutput()
	return string(output), err
}

func (b sysbench) mustRun(t *testing.T, address, arguments string) string {
	t.Helper()
	output, err := b.run(t, address, "--mysql-ssl=on "+arguments)
	if err != nil {
		t.Fatalf("sysbench: %v\n%s", err, output)
	}
	return output
}

// expectTLSRequired shows that the measured clients use TLS: the same client is refused without it. The account's
// REQUIRE SSL shows that for the connections to the server.
func (b sysbench) expectTLSRequired(t *testing.T, address string) {
	t.Helper()
	const oneQuery = "oltp_point_select --events=1 run"
	b.mustRun(t, address, oneQuery)
	// MySQL Router sends the client error 2026, which MariaDB's library reports as a malformed packet.
	refused := regexp.MustCompile(`error (1045|2026|2027)`)
	if output, err := b.run(t, address, "--mysql-ssl=off "+oneQuery); err == nil || !refused.MatchString(output) {
		t.Fatalf("%s has not refused a client without TLS (%v):\n%s", address, err, output)
	}
}

func (b sysbench) rate(t *testing.T, address, workload string) float64 {
	t.Helper()
	output := b.mustRun(t, address, workload+" run")
	match := regexp.MustCompile(`queries: +\d+ +\(([\d.]+)`).FindStringSubmatch(output)
	if match == nil {
		t.Fatalf("sysbench has printed no rate:\n%s", output)
	}
	value, err := strconv.ParseFloat(match[1], 64)
	must(t, err)
	return value
}
