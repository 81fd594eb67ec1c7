// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/backup/objectstore"
	"github.com/keelson-dev/mysql-operator/internal/backup/plan"
	"github.com/keelson-dev/mysql-operator/internal/backup/repository"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// watched is an archive of one backup and three segments in a directory, with the watcher of its archiver.
type watched struct {
	*historyWatcher
	t      *testing.T
	store  objectstore.Store
	report task.Reporter
	now    time.Time
}

func newWatched(t *testing.T) *watched {
	t.Helper()
	w := &watched{t: t, store: objectstore.NewDirectory(t.TempDir()), now: time.Now()}
	w.historyWatcher = &historyWatcher{
		repo: repository.New(w.store, "shop", "db", repository.Keys{}), timeline: plan.Timeline{ID: "uid"},
		status: newStatus("uid", &w.report, logr.Discard()),
	}
	uploads := &writer{repo: w.repo, timeline: w.timeline, dir: t.TempDir(), status: w.status, log: logr.Discard()}
	primary := primaryOf(1, "A:1-3", "")
	must(t, uploads.resume(primary))
	w.backup("first", "", 10)
	for i := range int64(3) {
		header := plan.SegmentHeader{GTIDs: set(fmt.Sprint("A:", i+1)), Last: time.Unix(11+i, 0)}
		must(t, uploads.put(t.Context(), primary, header, strings.NewReader("x")))
	}
	w.expect(0, plan.Range{From: time.Unix(10, 0), To: time.Unix(13, 0)}, "first")
	return w
}

func (w *watched) backup(id, gtids string, second int64) {
	ctx := w.t.Context()
	upload, err := repository.BeginUpload(ctx, []*repository.Repository{w.repo}, "uid", id, w.now)
	must(w.t, err)
	parts, _, err := upload.Write(ctx, strings.NewReader("data"))
	must(w.t, err)
	_, err = upload.Commit(ctx, plan.Manifest{Method: plan.Physical, Time: time.Unix(second, 0), Epoch: 1, GTIDSet: set(gtids), Parts: parts})
	must(w.t, errors.Join(err, upload.Close(ctx)))
}

func (w *watched) delete(directory string, index int) {
	objects, err := w.store.List(w.t.Context(), "shop/db/"+directory)
	must(w.t, err)
	must(w.t, w.store.Delete(w.t.Context(), objects[index].Key))
}

func (w *watched) expect(after time.Duration, want plan.Range, backups ...string) {
	w.t.Helper()
	w.now = w.now.Add(after)
	must(w.t, w.refresh(w.t.Context(), w.now))
	s := w.report.Status()
	if got := s.Range; !got.From.Equal(want.From) || !got.To.Equal(want.To) || got.Gap != want.Gap || !slices.Equal(s.Inventory.Backups, backups) {
		w.t.Errorf("range %+v with backups %v; want %+v with %v", got, s.Inventory.Backups, want, backups)
	}
}

func TestWatcherDropsTheRangeOfADeletedBackup(t *testing.T) {
	w := newWatched(t)
	w.delete("uid/backups", 0)
	w.expect(backupPollInterval, plan.Range{})

	w = newWatched(t)
	w.delete("uid/data", 0)
	w.expect(historyMaxAge, plan.Range{Gap: true})
}

func TestWatcherReportsAMissingSegmentUntilTheNextBackup(t *testing.T) {
	for index, noticed := range []time.Duration{probeInterval, historyMaxAge} {
		w := newWatched(t)
		w.delete("uid/binlogs", index)
		w.expect(noticed, plan.Range{From: time.Unix(10, 0), To: time.Unix(10, 0), Gap: true}, "first")
		w.backup("second", "A:1-2", 12)
		w.expect(backupPollInterval, plan.Range{From: time.Unix(12, 0), To: time.Unix(13, 0)}, "first", "second")
	}
}

func TestWatcherHasTheDeletedEndOfTheArchiveWrittenAgain(t *testing.T) {
	w := newWatched(t)
	w.delete("uid/binlogs", 2)
	w.expect(historyMaxAge, plan.Range{From: time.Unix(10, 0), To: time.Unix(12, 0)}, "first")
	if !w.status.runLost() {
		t.Error("the archiver would continue after the missing segment")
	}
}

func TestWatcherNoticesASecondWriterAndADeletedTimelineRecord(t *testing.T) {
	w := newWatched(t)
	w.delete("timelines", 0)
	_, err := w.repo.EnsureTimeline(t.Context(), plan.Timeline{ID: "copy", Parent: "uid", Created: w.now})
	must(t, err)
	must(t, w.refresh(t.Context(), w.now.Add(probeInterval)))
	timelines, err := w.repo.Timelines(t.Context())
	if got := w.report.Status().Inventory.SecondWriters; !slices.Equal(got, []string{"copy"}) || len(timelines) != 2 || err != nil {
		t.Errorf("second writers %v, timelines %v, error %v", got, timelines, err)
	}
}

func TestWatcherCountsTheBinlogsThatFillAVolume(t *testing.T) {
	w := newWatched(t)
	tail := func(free int64) int64 {
		w.report.Update(func(s *task.Status) { s.Volume = &task.Volume{Bytes: 100, FreeBytes: free} })
		must(t, w.refresh(t.Context(), w.now))
		return w.report.Status().Inventory.TailBytes
	}
	before := tail(90)
	w.delete("uid/binlogs", 2)
	if same, changed := tail(87), tail(84); before == 0 || same != before || changed == before {
		t.Errorf("the tail has %d, %d and %d bytes; want a new count only after a twentieth has filled", before, same, changed)
	}
}
