// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/task"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// TestBackupBenchmarkOfOneTable is run by `make bench-backup`. It compares the two ways to get one of the sysbench
// tables back into a cluster of two instances.
func TestBackupBenchmarkOfOneTable(t *testing.T) {
	if *benchManager == "" || *benchSizes == "" {
		t.Fatal("run this with make bench-backup")
	}
	table := "\n| Data | Table restore | Full restore | `mysqldump \\| mysql` | Speedup (target: at least 2) |\n|--:|--:|--:|--:|--:|\n"
	for size := range strings.FieldsSeq(*benchSizes) {
		mib, err := strconv.Atoi(size)
		if err != nil || mib < 1 {
			t.Fatalf("BACKUP_MIB has %q; write sizes in MiB, such as \"205 2048\"", size)
		}
		// A world is a parallel test. The outer test waits for it, so that two sizes never run together.
		t.Run(size+"MiB", func(t *testing.T) {
			t.Run("measure", func(t *testing.T) { table += measureOneTable(t, mib) })
		})
	}
	_, _ = fmt.Fprintln(os.Stdout, table)
}

func measureOneTable(t *testing.T, mib int) (row string) {
	t.Helper()
	const spare = "db-2"
	w := newWorld(t, 3)
	for _, n := range w.instances {
		w.must(os.WriteFile(n.setup.Paths.Settings(), []byte(`{"config": {"innodb_buffer_pool_size": "512M"}}`), 0o600))
	}
	w.build(2)
	b := &backupBench{w: w, base: w.tasks().base, rows: mib << 20 / benchRowBytes / benchTables}
	b.base.Cluster.Instances = b.base.Cluster.Instances[:2]
	b.load()
	backup := b.base
	backup.Kind, backup.Backup = task.KindBackup, &task.Backup{ID: benchSnapshot, Method: plan.Physical, Donors: []string{benchReplica}}
	w.startTask(backup).wait()

	// timed drops the table, and counts until the replica has it again.
	want := checksums(w.admin(benchPrimary))
	timed := func(restore func()) float64 {
		w.admin(benchPrimary).exec("DROP TABLE " + database + ".sbtest1")
		b.awaitReplica()
		began := time.Now()
		restore()
		b.awaitReplica()
		seconds := time.Since(began).Seconds()
		b.expectChecksums(w.admin(benchReplica), want)
		return seconds
	}
	direct := timed(b.restoreTable)
	full := b.restoreInto(spare)
	piped := timed(func() {
		b.pipeline(w.instances[benchPrimary].setup.Paths.Socket(), w.secrets[naming.KeyManagerPassword],
			`mysqldump "${login[@]}" --socket="$2" --single-transaction --set-gtid-purged=OFF "$1" sbtest1 | mysql "${login[@]}" "$1"`,
			database, w.instances[spare].setup.Paths.Socket())
	})
	return fmt.Sprintf("| %.0f MiB in %d tables | %.1f s | %.1f s | %.1f s | %.2f |\n", b.data, benchTables, direct, full, piped, (full+piped)/direct)
}

func (b *backupBench) restoreTable() {
	t := b.base
	t.Kind, t.Restore = task.KindTables, &task.Restore{SnapshotID: benchSnapshot}
	t.Tables = &task.Tables{
		Prefix: naming.StagingPrefix("bench"), Attempt: 1, ClusterUID: b.w.ha.uid, Objects: []task.Object{{Database: database, Table: "sbtest1"}},
		PasswordFile: b.w.file(naming.LoaderPassword(b.w.secrets[naming.KeyClonePassword])),
	}
	b.w.startTask(t).wait()
}

// restoreInto returns the seconds that it takes to restore the backup into an empty instance whose manager is running.
func (b *backupBench) restoreInto(name string) float64 {
	w, instance := b.w, b.w.instances[name]
	instance.start()
	w.awaitEmpty(name)
	target := &task.Restore{SnapshotID: benchSnapshot}
	job, result := b.startRestore(target)
	_, err := w.pool.Initialize(w.t.Context(), instance.key(), &wire.InitializeOrder{
		Order: w.header(), Restore: &wire.RestoreSource{
			Host: "127.0.0.1", Port: int32(target.Port), GtidSet: result.GTIDSet, DataBytes: result.DataBytes,
		},
	})
	w.must(err)
	w.awaitLong("the instance runs on the restored data", func() bool {
		s := w.snapshot(name)
		return s.GetState() == wire.State_STATE_RUNNING && s.GetMarker().GetInitialized() && s.GetServer() != nil
	})
	defer job.stop()
	return time.Since(job.began).Seconds()
}
