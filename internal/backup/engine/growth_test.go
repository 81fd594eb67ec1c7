// SPDX-License-Identifier: Apache-2.0

package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

func TestLargeStoreIsPlannedAndPrunedInBoundedMemory(t *testing.T) {
	for _, c := range []struct{ days, format int }{{3, 2}, {30, 2}, {8, 1}} {
		ctx, site := t.Context(), largestore.Compacted(t, time.Now(), c.days, c.format)
		var restore plan.Restore
		planning := site.Measure(func() {
			var err error
			restore, err = planRestore(ctx, site.Repo, plan.Request{})
			must(t, err)
		})
		if !restore.Set.Equal(site.Executed()) || len(restore.Binlogs) != 1 {
			t.Errorf("the plan reaches %s through %d runs, want %s through the last", restore.Set, len(restore.Binlogs), site.Executed())
		}
		p := &pruning{repo: site.Repo}
		expired := site.Timeline.Created.Format("20060102-150405")
		request := &task.Backup{WindowDays: c.days - 1, Shortened: []string{expired}}
		retention := site.Measure(func() { must(t, p.run(ctx, task.Task{Timeline: site.Timeline, Backup: request})) })
		left, err := site.List(ctx, "shop/orders/uid/data/"+expired)
		if !slices.Equal(p.deleted, []string{expired}) || len(left) > 0 || err != nil {
			t.Errorf("retention deleted %q and left %d of its objects, want only %s: %v", p.deleted, len(left), expired, err)
		}
		t.Logf("%d days, manifests of format %d: planning %+v, retention %+v", c.days, c.format, planning, retention)
		if max(planning.HeapMiB, retention.HeapMiB) >= 256 {
			t.Error("want less than 256 MiB")
		}
	}
}
