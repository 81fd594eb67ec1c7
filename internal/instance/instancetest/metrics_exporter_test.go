// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

const exporterPackage = "prometheus-mysqld-exporter"

// sameCoverage are the options with which the exporter also serves the binlog sizes and the thread states.
var sameCoverage = []string{"--collect.binlog_size", "--collect.info_schema.processlist"}

// exporterProgram returns Debian's mysqld_exporter. The package is only unpacked, because installing it starts a
// service.
func exporterProgram(t *testing.T) string {
	t.Helper()
	if path, err := exec.LookPath(exporterPackage); err == nil {
		return path
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(cache, "keelson", exporterPackage)
	if _, err := os.Stat(path); err == nil {
		return path
	}
	const unpack = `apt-get download "$0" && dpkg -x ./*.deb files && install -D "files/usr/bin/$0" "$1.$$" && mv "$1.$$" "$1"`
	command := exec.CommandContext(t.Context(), "sh", "-c", unpack, exporterPackage, path)
	command.Dir = t.TempDir()
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("put %s in PATH, or on Debian run apt-get update: %v\n%s", exporterPackage, err, out)
	}
	return path
}

// startExporter runs the exporter for an instance until the test ends, and returns its port on loopback.
func (n *node) startExporter(options ...string) int {
	w, port := n.w, mysqld.FreePort(n.w.t)
	config := filepath.Join(w.t.TempDir(), "my.cnf")
	w.must(os.WriteFile(config, fmt.Appendf(nil, "[client]\nuser=%s\npassword=%s\nsocket=%s\n",
		naming.AccountManager, w.secrets[naming.KeyManagerPassword], n.setup.Paths.Socket()), 0o600))
	command := exec.CommandContext(w.t.Context(), exporterProgram(w.t), append(options, "--config.my-cnf="+config, "--web.listen-address="+local(port))...)
	command.Env = []string{} // DATA_SOURCE_NAME would override the file
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	w.must(command.Start())
	w.t.Cleanup(func() { _ = command.Wait() }) // the test's context has killed it
	w.eventually("the exporter listens", func() bool {
		conn, err := (&net.Dialer{}).DialContext(w.t.Context(), "tcp", local(port))
		return err == nil && conn.Close() == nil
	})
	return port
}

func TestMetricsAgreeWithExporter(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.connect("db-0").exec("CREATE TABLE t (id INT PRIMARY KEY)")
	w.connect("db-0").exec("INSERT INTO t VALUES (1), (2), (3)")
	for _, n := range w.instances {
		w.compareWithExporter(n, n.startExporter(sameCoverage...))
	}
}

// isComparable reports whether the instance must serve a series of the exporter.
func isComparable(series string, own scraped) bool {
	if _, served := own[series]; served {
		return strings.HasPrefix(series, "mysql_")
	}
	name, _, _ := strings.Cut(series, "{")
	for prefix, list := range exporterNames {
		for suffix := range strings.FieldsSeq(list) {
			if name == prefix+suffix {
				return true
			}
		}
	}
	return strings.HasPrefix(name, "mysql_global_status_")
}

// compareWithExporter expects each value to lie between those of a scrape of the exporter before and after it. A gauge
// can leave that range meanwhile, so a series has to agree in one of several rounds.
func (w *world) compareWithExporter(n *node, port int) {
	ctx, cancel := context.WithTimeout(w.t.Context(), waitTimeout/3)
	defer cancel()
	agreed := map[string]bool{}
	for {
		before, own, after := w.scrapePort(port), w.scrapePort(n.setup.Ports.Metrics), w.scrapePort(port)
		var differences []string
		for series, first := range before {
			last, stays := after[series]
			if !stays || !isComparable(series, own) {
				continue
			}
			low, high := min(first, last), max(first, last)
			if strings.Contains(series, "threads") {
				low, high = low-1, high+1 // the exporter's own session
			}
			value, served := own[series]
			if agreed[series] = agreed[series] || served && low <= value && value <= high; !agreed[series] {
				differences = append(differences, fmt.Sprintf("%s = %v (served: %v), want %v to %v", series, value, served, low, high))
			}
		}
		const fewest = 400
		if len(differences) == 0 && len(agreed) >= fewest {
			w.t.Logf("%s: %d series agree; the exporter serves %d about replication", n.name, len(agreed), len(before.with("mysql_slave_status_")))
			return
		}
		select {
		case <-ctx.Done():
			w.t.Errorf("%s: of %d series, these differ:\n%s", n.name, len(agreed), strings.Join(differences, "\n"))
			return
		case <-time.After(1100 * time.Millisecond): // the instance reuses a result for a second
		}
	}
}
