// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/task"
	"github.com/keelson-dev/mysql-operator/internal/task/source"
	"github.com/keelson-dev/mysql-operator/internal/testing/largestore"
)

func TestLargeStoreLetsTheArchiverStartCheaply(t *testing.T) {
	var starts []int
	for _, c := range []struct{ days, format int }{{3, 2}, {30, 2}, {8, 1}} {
		site := largestore.Compacted(t, time.Now(), c.days, c.format)
		report := &task.Reporter{}
		a := &archiver{
			task: task.Task{Timeline: site.Timeline, WorkDir: t.TempDir()}, repo: site.Repo, client: &source.Client{},
			status: newStatus("uid", report, logr.Discard()),
		}
		start := site.Measure(func() { must(t, a.setUp(t.Context())) })
		watcher := &historyWatcher{repo: site.Repo, timeline: site.Timeline, status: a.status}
		history := site.Measure(func() { must(t, watcher.refresh(t.Context(), site.Now)) })
		site.Now = site.Now.Add(2 * time.Hour)
		compaction := site.Measure(func() { must(t, site.Compact()) })
		t.Logf("%d days, manifests of format %d: start %+v, hourly check %+v, compaction of an hour %+v",
			c.days, c.format, start, history, compaction)

		status := report.Status()
		if status.Archive.GTIDSet != site.Executed().String() || !status.Range.From.Equal(site.Timeline.Created) ||
			len(status.Inventory.Backups) != c.days {
			t.Errorf("the archiver reports %+v, %+v and %+v", status.Archive, status.Range, status.Inventory)
		}
		if start.Requests > 20 || max(start.HeapMiB, history.HeapMiB, compaction.HeapMiB) >= 48 {
			t.Error("want at most 20 requests for the start, and a heap that leaves 16 of 64 MiB for the rest")
		}
		starts = append(starts, start.Requests)
	}
	if starts[0] != starts[1] {
		t.Errorf("the start takes %d requests after 3 days and %d after 30", starts[0], starts[1])
	}
}
