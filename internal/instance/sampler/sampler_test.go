// SPDX-License-Identifier: Apache-2.0

package sampler

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/anomaly"
	"github.com/keelson-dev/mysql-operator/internal/autopilot/signals/guard"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

var start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func loadedStore() *store {
	s := newStore()
	s.loaded = true
	return s
}

// fill adds n samples in which every field is set, and returns the time of the last.
func fill(h *history, from time.Time, n int) time.Time {
	interval := h.Window / signals.SamplesPerWindow
	for range n {
		from = from.Add(interval)
		h.add(signals.Sample{
			Time: from, Duration: interval, Primary: true, SlowDisk: true, Statements: 1, StatementSeconds: 2, CPUKnown: true,
			CPUSeconds: 3, PoolBytes: 4, PoolChunkBytes: 5, PoolInstances: 6, PoolPages: 7, PoolFreePages: 8, PoolReads: 9,
			PoolMisses: 10, CheckpointAge: 11, RedoCapacity: 12, RedoBytes: 13, PagesFlushed: 14, Commits: 15, CommitSeconds: 16,
			OldestTransaction: 17 * time.Second,
		}, nil)
	}
	return from
}

func TestHistoryIsBoundedToSevenDays(t *testing.T) {
	h := &history{Window: signals.DefaultWindow}
	now := fill(h, start, 8*24*120)
	if oldest := now.Sub(h.summaries[0].Time); len(h.summaries) != maxSummaries || oldest != retention-h.Window {
		t.Errorf("there are %d summaries, and the oldest is %s old", len(h.summaries), oldest)
	}
	r := h.report(now.Add(time.Second))
	if len(r.Samples) != 150 || len(r.Summaries) != 300 || r.Summaries[0].Statements != 10 || r.History != retention {
		t.Errorf("got %d samples and %d summaries such as %+v", len(r.Samples), len(r.Summaries), r.Summaries[0])
	}
}

func TestSummaryCoversNoGap(t *testing.T) {
	h := &history{Window: time.Minute}
	fill(h, fill(h, start, 4).Add(time.Hour), 10)
	if len(h.summaries) != 2 || h.summaries[0].Statements != 4 || h.summaries[1].Statements != 10 {
		t.Errorf("got %+v", h.summaries)
	}
}

func TestSamplesStayOrderedWhenTheClockIsSetBack(t *testing.T) {
	h := &history{Window: time.Minute}
	fill(h, start, 10)
	fill(h, start, 2)
	if len(h.samples) != 2 {
		t.Errorf("got %+v", h.samples)
	}
}

func TestStoppedInstanceWithdrawsItsFindings(t *testing.T) {
	h := &history{Window: time.Minute, schema: &signals.Schema{}}
	now := fill(h, start, 10)
	if h.report(now.Add(time.Minute)).Schema == nil || h.report(now.Add(3*time.Minute)).Schema != nil {
		t.Error("findings do not last for two windows after the last sample")
	}
}

func TestHistorySurvivesARestart(t *testing.T) {
	h := &history{Window: time.Minute}
	now := fill(h, start, 70)
	h.Detector.Observe(h.samples[69], []anomaly.Usage{{Query: signals.Query{Digest: "d"}, Calls: 1, Seconds: 1}}, h.Window)
	h.Guard.Killed(guard.Target{Rule: signals.LongQuery, Connection: 7}, now)
	h.Guard.Decide(nil, signals.Settings{Window: h.Window}, now)
	data, err := h.encode()
	must(t, err)
	path := filepath.Join(t.TempDir(), "signals")
	must(t, writeHistory(path, data))
	got, err := readHistory(path)
	must(t, err)
	if diff := cmp.Diff(h.report(now), got.report(now)); diff != "" || len(got.Detector.Statements) != 1 || len(got.report(now).Kills) != 1 {
		t.Errorf("%d baselines; report (-before +after):\n%s", len(got.Detector.Statements), diff)
	}

	newer, err := proto.Marshal(&wire.SignalsFile{Version: fileVersion + 1, State: []byte("{}")})
	must(t, err)
	for name, content := range map[string][]byte{"empty": nil, "truncated": data[:len(data)/2], "zeros": make([]byte, 100), "newer": newer} {
		must(t, os.WriteFile(path, content, 0o600))
		if got, err := readHistory(path); err == nil || len(got.samples) > 0 || got.Window != signals.DefaultWindow {
			t.Errorf("%s file: got %+v and %v, want an empty history and an error", name, got, err)
		}
	}
}

func TestFullVolumeKeepsThePreviousFileAndTheHistory(t *testing.T) {
	s := &sampler{paths: layout.Paths{Data: t.TempDir()}, store: loadedStore(), unsaved: true}
	path := filePath(s.paths)
	must(t, os.MkdirAll(filepath.Dir(path), 0o750))
	stored := func() int {
		s.unsaved = true
		s.save(logr.Discard(), 0)
		h, err := readHistory(path)
		must(t, err)
		return len(h.samples)
	}
	now := fill(&s.store.history, start, 1)
	stored()
	fill(&s.store.history, now, 1)
	must(t, os.Symlink("/dev/full", path+".new"))
	if n := stored(); n != 1 || layout.Exists(path+".new") {
		t.Errorf("the file has %d samples, or the partial file was left", n)
	}
	if n := stored(); n != 2 {
		t.Errorf("with free space, the file has %d samples", n)
	}
}

func TestPermissionToKillLapsesWithoutTheOperator(t *testing.T) {
	s := loadedStore()
	s.exchange(signals.Settings{Window: time.Minute, Guard: signals.Guard{Enforce: true}}, start)
	if !s.settings(start.Add(2*time.Minute)).Guard.Enforce || s.settings(start.Add(3*time.Minute)).Guard.Enforce {
		t.Error("the permission does not last for three windows")
	}
	s.exchange(signals.Settings{Off: true, Window: time.Minute, Guard: signals.Guard{Enforce: true}}, start)
	if s.settings(start).Guard.Enforce {
		t.Error("the guard may kill in mode Off")
	}
}

func TestServiceRefusesBadSettingsAndWaitsForTheFile(t *testing.T) {
	for settings, want := range map[string]codes.Code{"{": codes.InvalidArgument, `{"window":5}`: codes.InvalidArgument, "{}": codes.Unavailable} {
		_, err := (&service{store: newStore()}).Read(t.Context(), &wire.SignalsRequest{Settings: []byte(settings)})
		if status.Code(err) != want {
			t.Errorf("%s: got %v, want %s", settings, err, want)
		}
	}
}
