// SPDX-License-Identifier: Apache-2.0

//go:build bench

package instancetest

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// The releases take turns, on the first of the sizes.
func TestBackupBenchmarkOfDumps(t *testing.T) {
	var mib int
	if _, err := fmt.Sscan(*benchSizes, &mib); err != nil {
		t.Fatal("run this with make bench-backup")
	}
	t.Run("measure", func(t *testing.T) {
		b, current := newBackupBench(t, mib), *benchManager
		defer func() { *benchManager = current }()
		for i, manager := range slices.Repeat([]string{cmp.Or(*benchBaseline, current), current}, 3) {
			dump := b.base
			dump.Kind, dump.Backup = task.KindBackup, &task.Backup{ID: fmt.Sprint("dump-", i), Method: plan.Logical, Donors: []string{benchReplica}}
			*benchManager = manager
			job := b.w.startTask(dump)
			job.wait()
			t.Logf("logical backup of %.0f MiB by %s: %.1f s, with a peak of %.0f MiB", b.data, manager, job.ended.Sub(job.began).Seconds(), job.peakMiB())
		}
	})
}
