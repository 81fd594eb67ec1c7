// SPDX-License-Identifier: Apache-2.0

package archive

import (
	"bytes"
	"context"
	"errors"
	"io"
	"maps"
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

// memoryStore stores each object, and then reports an error if its key contains failing, as after a lost response.
type memoryStore struct {
	objectstore.Store
	objects map[string][]byte
	failing string
}

func (m *memoryStore) Put(_ context.Context, key string, content io.ReaderAt, size int64) (err error) {
	m.objects[key], err = io.ReadAll(io.NewSectionReader(content, 0, size))
	if m.failing != "" && strings.Contains(key, m.failing) {
		return errors.New("timeout")
	}
	return err
}

func (m *memoryStore) Get(_ context.Context, key string) (io.ReadCloser, error) {
	content, ok := m.objects[key]
	if !ok {
		return nil, objectstore.ErrNotFound
	}
	return io.NopCloser(bytes.NewReader(content)), nil
}

func (m *memoryStore) List(ctx context.Context, directory string) ([]objectstore.Object, error) {
	return m.ListAfter(ctx, directory, "", 0)
}

func (m *memoryStore) ListAfter(_ context.Context, directory, after string, _ int) (found []objectstore.Object, _ error) {
	for _, key := range slices.Sorted(maps.Keys(m.objects)) {
		if strings.HasPrefix(key, directory+"/") && key > after {
			found = append(found, objectstore.Object{Key: key})
		}
	}
	return found, nil
}

func (m *memoryStore) Delete(_ context.Context, keys ...string) error {
	for _, key := range keys {
		delete(m.objects, key)
	}
	return nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestWriterBeginsFewRuns(t *testing.T) {
	store := &memoryStore{objects: map[string][]byte{}}
	w := &writer{
		repo: repository.New(store, "shop", "db", repository.Keys{}), timeline: plan.Timeline{ID: "uid"}, dir: t.TempDir(),
		status: newStatus("uid", &task.Reporter{}, logr.Discard()), log: logr.Discard(),
	}
	primary := primaryOf(1, "A:1-9", "")
	connect := func() {
		t.Helper()
		must(t, w.resume(primary))
		must(t, w.recordStart(t.Context(), primary))
	}
	put := func(gtids string) error {
		return w.put(t.Context(), primary, plan.SegmentHeader{GTIDs: set(gtids), Last: time.Now()}, strings.NewReader("x"))
	}
	expect := func(when string, count int, archived string) {
		t.Helper()
		runs, err := w.repo.Runs(t.Context(), "uid")
		must(t, err)
		got, err := readPosition(t.Context(), w.repo, "uid")
		must(t, err)
		if len(runs) != count || !got.archived.Equal(set(archived)) {
			t.Fatalf("%s: %d runs end with %s, want %d and %s", when, len(runs), got.archived, count, archived)
		}
	}
	connect()
	expect("at the start", 1, "")
	must(t, put("A:1"))
	connect()
	must(t, put("A:2"))
	expect("after a reconnect", 1, "A:1-2")

	for _, store.failing = range []string{"/binlogs/", "/runs/", "/binlogs/"} {
		for range 5 {
			if put("A:3") == nil {
				t.Fatal("put() hid an error of the store")
			}
		}
	}
	store.failing = ""
	must(t, put("A:3-4"))
	expect("after an outage", 2, "A:1-4")

	w.segments, w.run = nil, plan.Run{}
	connect()
	expect("after a restart without writes", 2, "A:1-4")
	primary = primaryOf(2, "A:1-3", "")
	connect()
	expect("after a failover that lost a transaction", 3, "A:1-3")

	must(t, put("B:1"))
	primary.Variables = map[string]string{"partial_revokes": "1"}
	must(t, put("B:2"))
	must(t, put("B:3"))
	expect("after a variable has changed", 4, "A:1-3,B:1-3")
	if runs, _ := w.repo.Runs(t.Context(), "uid"); !maps.Equal(runs[3].Variables, primary.Variables) {
		t.Errorf("the new run records the variables %v", runs[3].Variables)
	}
}

func TestStatusExtendsRangeOnlyAfterHistoryIsRead(t *testing.T) {
	var report task.Reporter
	s := newStatus("uid", &report, logr.Discard())
	run := plan.Run{Epoch: 1}
	history := plan.History{Backups: []plan.Manifest{{Time: time.Unix(10, 0)}}, Runs: []plan.ArchivedRun{{Run: run}}}
	expect := func(when string, second int64) {
		t.Helper()
		if got := report.Status().Range.To.Unix(); got != second {
			t.Errorf("%s, the range ends at %d, want %d", when, got, second)
		}
	}
	s.runBegan(run)
	before := s.written()
	s.uploaded(plan.SegmentHeader{Last: time.Unix(20, 0)})
	s.historyRead(before, history, plan.Inventory{})
	expect("after an upload during the read", 20)
	s.historyChanged()
	s.uploaded(plan.SegmentHeader{Last: time.Unix(30, 0)})
	expect("after a possible gap", 20)
	s.historyRead(s.written(), history, plan.Inventory{})
	expect("after the next read", 30)
	if s.runLost() {
		t.Error("a stored run was reported as lost")
	}
	s.historyRead(s.written(), plan.History{}, plan.Inventory{})
	if !s.runLost() {
		t.Error("a deleted run was not noticed")
	}
}

func TestWriterRecordsIdleTimeOnceAMinute(t *testing.T) {
	w := &writer{
		repo:     repository.New(&memoryStore{objects: map[string][]byte{}}, "shop", "db", repository.Keys{}),
		timeline: plan.Timeline{ID: "uid"}, log: logr.Discard(),
	}
	for _, c := range []struct{ seen, recorded int64 }{{100, 100}, {159, 100}, {160, 160}} {
		w.checkpoint(t.Context(), observation{Primary: primaryOf(2, "A:1-9", ""), at: time.Unix(c.seen, 0)})
		h, err := w.repo.History(t.Context(), w.timeline)
		if got := h.Checkpoint; err != nil || got.Time.Unix() != c.recorded || got.Epoch != 2 || !got.GTIDSet.Equal(set("A:1-9")) {
			t.Errorf("at %d, the checkpoint is %+v, %v; want that of %d", c.seen, got, err, c.recorded)
		}
	}
}

func TestSessionDefersUploadsUntilTheIntervalEnds(t *testing.T) {
	for name, c := range map[string]struct {
		interval, elapsed time.Duration
		executed          string
		files             int
		want              bool
	}{
		"the default":     {0, 0, "A:1-2", 1, false},
		"one second":      {time.Second, time.Millisecond, "A:1-2", 1, false},
		"early":           {10 * time.Second, 9 * time.Second, "A:1-2", 1, true},
		"nearly due":      {10 * time.Second, 9900 * time.Millisecond, "A:1-2", 1, false},
		"nothing to send": {10 * time.Second, time.Second, "A:1", 1, false},
		"a full file":     {10 * time.Second, time.Second, "A:1-2", 2, false},
	} {
		s := &session{interval: c.interval, writer: &writer{end: set("A:1")}, spool: &spool{files: make([]*spoolFile, c.files)}}
		if got := s.defers(observation{Primary: primaryOf(1, c.executed, ""), at: s.uploaded.Add(c.elapsed)}); got != c.want {
			t.Errorf("%s: defers() = %t", name, got)
		}
	}
}
