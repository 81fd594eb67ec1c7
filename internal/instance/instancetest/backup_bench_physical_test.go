// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"fmt"
	"os"
	"slices"
	"testing"
)

// TestPhysicalBackupBenchmark is run by `make bench-backup BACKUP_ONLY=1`.
func TestPhysicalBackupBenchmark(t *testing.T) {
	forEachSize(t, func(t *testing.T, mib int) {
		t.Helper()
		b := newBackupBench(t, mib)
		dump, err := os.Stat(b.measureBackup())
		b.w.must(err)
		t.Logf("%.0f MiB: backup %.1f s with a peak of %.0f MiB, dump %.1f s of %d MiB, speedup %.2f",
			b.data, b.backup, b.backupPeak, b.dump, dump.Size()>>20, b.dump/b.backup)
		b.measureRestore(checksums(b.w.admin(benchPrimary)))
		t.Logf("restore %.1f s", b.restore)
		b.w.instances[benchSpare].end()
		b.measureUnderWrites()
	})
}

// measureUnderWrites backs up the primary while random rows of all tables change, so that no early part can be kept.
func (b *backupBench) measureUnderWrites() {
	writer := b.sysbenchCommand("oltp_write_only", "run", append(runOptions(benchTables, b.rows, 0), "--rate=200")...)
	b.w.must(writer.Start())
	current := *benchManager
	defer func() {
		*benchManager = current
		_ = writer.Process.Kill() // it may have exited
		if _ = writer.Wait(); writer.ProcessState.Exited() {
			b.w.t.Error("sysbench exited during the backups")
		}
	}()
	for i, manager := range slices.DeleteFunc([]string{current, *benchBaseline}, func(path string) bool { return path == "" }) {
		*benchManager = manager
		seconds, _ := b.timeBackup(fmt.Sprint("written-", i), benchPrimary)
		b.w.t.Logf("backup of the primary under writes by %s: %.1f s", manager, seconds)
	}
}
