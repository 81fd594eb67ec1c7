// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/binlog"
)

func TestBinlogHoldKeepsExpiredFilesUntilArchived(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	n, admin := w.instances["db-0"], w.admin("db-0")
	hold := func(request *wire.HoldRequest) { w.must(w.pool.HoldBinlogs(t.Context(), n.key(), request)) }
	hold(&wire.HoldRequest{Enabled: true})

	admin.exec("CREATE TABLE app.archived (id INT PRIMARY KEY)")
	admin.exec("FLUSH LOCAL BINARY LOGS")
	archived := admin.query("SELECT @@global.gtid_executed")
	admin.exec("CREATE TABLE app.not_archived (id INT PRIMARY KEY)")
	admin.exec("FLUSH LOCAL BINARY LOGS")
	files, err := binlog.Files(n.setup.Paths.BinlogIndex())
	w.must(err)
	withArchived, withUnarchived := files[len(files)-3], files[len(files)-2]
	for _, file := range files {
		w.must(os.Chtimes(file, time.Time{}, time.Now().AddDate(-1, 0, 0)))
	}

	n.kill()
	n.start()
	w.await(n.name, "it has reopened", func(s *wire.Snapshot) bool { return s.GetServer().GetOpen() })
	if !layout.Exists(withArchived) {
		t.Fatal("mysqld purged a held file at startup")
	}

	hold(&wire.HoldRequest{Enabled: true, Archived: archived})
	w.await(n.name, "the archived file is purged", func(*wire.Snapshot) bool { return layout.Gone(withArchived) })

	if !layout.Exists(withUnarchived) {
		t.Fatal("a file was purged before it was archived")
	}
	hold(&wire.HoldRequest{})
	w.eventually("the released file is purged", func() bool { return layout.Gone(withUnarchived) })
}

// metric returns the value of a metric without labels.
func (n *node) metric(name string) string {
	n.w.t.Helper()
	response, err := http.Get("http://" + local(n.setup.Ports.Metrics) + "/metrics")
	n.w.must(err)
	defer func() { _ = response.Body.Close() }() // only read
	text, err := io.ReadAll(response.Body)
	n.w.must(err)
	_, rest, _ := strings.Cut(string(text), "\nmysql_instance_"+name+" ")
	value, _, _ := strings.Cut(rest, "\n")
	return value
}

// binlogs returns the binlog files, oldest first, and their size in MiB.
func (n *node) binlogs() (files []string, miB int64) {
	files, _ = binlog.Files(n.setup.Paths.BinlogIndex()) // a purge may be in progress
	var size int64
	for _, file := range files {
		if info, err := os.Stat(file); err == nil {
			size += info.Size()
		}
	}
	return files, size >> 20
}

// smallVolume builds a cluster whose primary has a volume of 512 MiB, and returns a function that writes about that
// many MiB of binlog without adding data.
func smallVolume(w *world) (v *volume, churn func(miB int)) {
	v = w.instances["db-0"].mountVolume("512m")
	w.configure(map[string]string{"max_binlog_size": "8M", "innodb_redo_log_capacity": "32M"})
	w.build(1)
	app := w.connect("db-0")
	app.exec("CREATE TABLE t (id INT PRIMARY KEY, n INT, body LONGBLOB)")
	app.exec("INSERT INTO t VALUES (1, 0, REPEAT('x', 1 << 20))")
	return v, func(miB int) {
		for range miB / 2 { // the row is logged before and after the change
			// A memory-backed volume fills faster than a busy machine schedules the purger.
			w.eventually("binlogs are purged before the volume is full", func() bool {
				var stat unix.Statfs_t
				w.must(unix.Statfs(w.instances["db-0"].setup.Paths.Data, &stat))
				return stat.Bavail > stat.Blocks/50
			})
			app.exec("UPDATE t SET n = n + 1")
		}
	}
}

func TestBinlogsStayWithinTheirShareOfTheVolume(t *testing.T) {
	w := newWorld(t, 1)
	_, churn := smallVolume(w)
	n := w.instances["db-0"]
	churn(700)
	w.eventually("the binlogs take a quarter of the volume", func() bool {
		_, miB := n.binlogs()
		return miB > 100 && miB <= 128
	})
	if got := n.metric("needed_binlogs_purged_total"); got != "0" {
		t.Errorf("%s needed files were counted", got)
	}
}

func TestBinlogsOfLegacyClusterExceedShareButNeverFillVolume(t *testing.T) {
	w := newWorld(t, 1)
	_, churn := smallVolume(w)
	w.must(w.inOneSession("db-0", "CREATE TABLE IF NOT EXISTS mysql.keelson_defaults (generation INT PRIMARY KEY)",
		"DELETE FROM mysql.keelson_defaults"))
	churn(560)
	if _, miB := w.instances["db-0"].binlogs(); miB < 200 {
		t.Errorf("only %d MiB of binlogs were kept", miB)
	}
}

func TestBinlogsOfStoppedReplicaAreKeptUntilVolumeIsNearlyFull(t *testing.T) {
	w := newWorld(t, 2)
	n, replica := w.instances["db-0"], w.instances["db-1"]
	w.must(os.WriteFile(filepath.Join(n.setup.Paths.TLS, naming.CertKey(replica.name)), nil, 0o600))
	v, churn := smallVolume(w)
	w.clone(replica.name)
	w.catchUp(replica.name)
	replica.kill()
	churn(2)
	files, _ := n.binlogs()
	needed := files[len(files)-1]
	churn(170)
	w.eventually("a pass has seen the binlogs exceed their share", func() bool {
		size, _ := strconv.ParseFloat(n.metric("binlog_bytes"), 64)
		return size > 150<<20
	})
	replica.start()
	w.learn(replica.name)
	if layout.Gone(needed) {
		t.Fatal("a file that the replica needs was purged")
	}
	w.catchUp(replica.name)
	w.eventually("the file is purged once the replica has applied it", func() bool { return layout.Gone(needed) })
	if got := n.metric("needed_binlogs_purged_total"); got != "0" {
		t.Errorf("%s needed files were counted", got)
	}

	replica.kill()
	churn(500)
	if got := n.metric("needed_binlogs_purged_total"); got == "0" || !n.logged(`"neededBy":"db-1"`) {
		t.Errorf("%s needed files were counted, or the log does not name the replica", got)
	}

	// Otherwise the filler would take the space of each purged file, until none is left.
	before, _ := n.binlogs()
	w.must(n.cmd.Process.Signal(unix.SIGSTOP))
	v.fill()
	w.must(n.cmd.Process.Signal(unix.SIGCONT))
	w.eventually("files are purged from the full volume", func() bool { return layout.Gone(before[3]) })
	churn(2)
}

func TestBinlogsArePurgedIfVolumeFillsDuringPass(t *testing.T) {
	w := newWorld(t, 1)
	v, churn := smallVolume(w)
	n, admin := w.instances["db-0"], w.admin("db-0")
	churn(40)
	files, _ := n.binlogs()

	// A pass reads this table after it has measured the free space.
	lock, err := admin.db.Conn(t.Context())
	w.must(err)
	_, err = lock.ExecContext(t.Context(), "LOCK TABLES mysql.keelson_defaults WRITE")
	w.must(err)
	w.must(os.Chtimes(files[0], time.Time{}, time.Now().AddDate(-1, 0, 0)))
	w.must(w.pool.HoldBinlogs(t.Context(), n.key(), &wire.HoldRequest{Enabled: true, Archived: admin.query("SELECT @@global.gtid_executed")}))
	w.eventually("a pass waits for the table", func() bool {
		return admin.query("SELECT COUNT(*) FROM performance_schema.processlist WHERE info LIKE 'SELECT COUNT(*) = 0 %keelson_defaults'") != "0"
	})
	v.fill()
	w.must(lock.Close())

	w.eventually("files are purged from the full volume", func() bool { return layout.Gone(files[3]) })
	churn(2)
}
