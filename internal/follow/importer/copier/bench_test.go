// SPDX-License-Identifier: Apache-2.0

//go:build bench

package copier

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/tempserver"
	"github.com/keelson-dev/mysql-operator/internal/testing/legacy"
	"github.com/keelson-dev/mysql-operator/internal/testing/mysqld"
)

var benchMiB = flag.Int("import.mib", 1024, "the size of the source")

// The Job and the feed run in the test's process, whose peak memory is printed. The smaller size therefore comes first.
func TestImportBenchmark(t *testing.T) {
	deadline = time.Hour
	for _, mib := range []int{*benchMiB / 10, *benchMiB} {
		t.Run(fmt.Sprint(mib, "MiB"), func(t *testing.T) {
			r := newRig(t, legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Flags: legacy.WithGTIDs("--innodb-buffer-pool-size=2G")}))
			r.source.Exec(t, "CREATE DATABASE shop")
			r.source.Sysbench(t, mib, "prepare")
			copying := timed(func() { r.run(t, task.KindImportCopy) })
			t.Logf("logical copy: %.1f s", copying)
			r.follow(t)
			t.Logf("verification: %.1f s", timed(func() { expectText(t, r.verify(t), "[]") }))
			if mib == *benchMiB {
				dumping := r.dumpAndLoad(t)
				t.Logf("mysqldump | mysql: %.1f s; the copy is %.2f times as fast (target: 2)", dumping, dumping/copying)
				r.compareFollowing(t, mib)
			}
			logPeakMemory(t)
		})
	}
}

// The large table has rows of 64 KiB, which load far faster than those of sysbench.
func TestLargeImportBenchmark(t *testing.T) {
	const databases, tablesEach, gib = 20, 100, 10
	deadline = time.Hour
	r := newRig(t, legacy.Start(t, legacy.Options{Bin: mysqld.Bin(t), Flags: []string{"--innodb-doublewrite=OFF"}}))
	r.source.Exec(t, `ALTER INSTANCE DISABLE INNODB REDO_LOG; CREATE DATABASE shop;
		CREATE TABLE shop.files (id INT AUTO_INCREMENT PRIMARY KEY, content MEDIUMBLOB)`)
	for i := range databases * tablesEach {
		r.source.Exec(t, fmt.Sprintf(`CREATE DATABASE IF NOT EXISTS d%[1]d;
			CREATE TABLE d%[1]d.t%[2]d (id INT PRIMARY KEY); INSERT INTO d%[1]d.t%[2]d VALUES (%[2]d)`, i%databases, i))
	}
	for range gib * 32 {
		r.source.Exec(t, `SET sql_log_bin = 0; INSERT INTO shop.files (content)
			WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 512)
			SELECT REPEAT(RANDOM_BYTES(1024), 64) FROM n; SET sql_log_bin = 1`)
	}
	r.source.Exec(t, "ANALYZE LOCAL TABLE shop.files")
	t.Logf("logical copy: %.1f s", timed(func() { expectText(t, r.run(t, task.KindImportCopy).Blockers, "[]") }))
	r.follow(t)
	t.Logf("verification: %.1f s", timed(func() { expectText(t, r.verify(t), "[]") }))
	t.Logf("fence: %.1f s", timed(func() {
		if report := r.step(t, mysqlv1.ImportFencing); report.Problem != "" {
			t.Error(report.Problem)
		}
	}))
	logPeakMemory(t)
}

func logPeakMemory(t *testing.T) {
	t.Helper()
	status, err := os.ReadFile("/proc/self/status")
	must(t, err)
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	kib, err := strconv.Atoi(strings.Fields(rest)[0])
	must(t, err)
	t.Logf("peak memory of the Job and the feed, without mysqld: %d MiB (target: 256)", kib>>10)
}

func timed(work func()) (seconds float64) {
	began := time.Now()
	work()
	return time.Since(began).Seconds()
}

// dumpAndLoad creates and fills a server without a binlog, a doublewrite buffer or a flush at each commit.
func (r *rig) dumpAndLoad(t *testing.T) float64 {
	t.Helper()
	programs, dir := r.job.Programs, filepath.Join(t.TempDir(), "data")
	return timed(func() {
		must(t, programs.Initialize(t.Context(), dir))
		server, err := programs.Start(t.Context(), dir, tempserver.LoadFlags()...)
		must(t, err)
		defer server.Kill()
		out, err := exec.CommandContext(t.Context(), "bash", "-o", "pipefail", "-c", `"$0/mysqldump" --no-defaults -uroot -S "$1" \
			--single-transaction --set-gtid-purged=OFF --databases shop | "$0/mysql" --no-defaults -S "$2" -u"$3" -p"$4"`,
			programs.Dir, r.source.Socket, server.Socket, naming.AccountManager, server.Password).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	})
}

// compareFollowing lets one server apply equal backlogs through the feed and directly, in turns.
func (r *rig) compareFollowing(t *testing.T, mib int) {
	t.Helper()
	const transactions = 10000
	logins := []string{
		fmt.Sprintf("SOURCE_PORT = %d, SOURCE_USER = 'keelson_feed', SOURCE_SSL_CERT = '%[2]s/tls.crt', SOURCE_SSL_KEY = '%[2]s/tls.key'",
			r.feedPort, r.task.Cluster.CredentialsDir),
		fmt.Sprintf("SOURCE_PORT = %d, SOURCE_USER = '%s', SOURCE_PASSWORD = %s, SOURCE_SSL_CERT = '', SOURCE_SSL_KEY = ''",
			r.source.Port, legacy.User, mysql.Quote(legacy.Password)),
	}
	var seconds [2]float64
	for round, turn := range []int{0, 1, 0, 0, 1, 1, 0} {
		must(t, tables.Exec(t.Context(), r.primary(), "STOP REPLICA", "SET GLOBAL server_id = 2",
			"CHANGE REPLICATION SOURCE TO "+logins[turn]+" FOR CHANNEL 'keelson_feed'"))
		r.source.Sysbench(t, mib, fmt.Sprint("--events=", transactions), "--time=0", "run")
		wait := "SELECT WAIT_FOR_EXECUTED_GTID_SET('" + r.source.Value(t, "SELECT @@gtid_executed") + "', 300)"
		took := timed(func() {
			must(t, tables.Exec(t.Context(), r.primary(), "START REPLICA FOR CHANNEL 'keelson_feed'"))
			expectValue(t, r.primary(), wait, "0")
		})
		if round > 0 { // the first warms the buffer pool
			seconds[turn] += took / 3
		}
	}
	t.Logf("following: %.0f transactions/s through the feed, %.0f directly: %.0f%% (target: 90%%)",
		transactions/seconds[0], transactions/seconds[1], 100*seconds[1]/seconds[0])
}
