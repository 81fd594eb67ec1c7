// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/server"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

// The manager may exit between storing a clone order and starting the job, and the order may be repeated.
func TestRemoveDataSavesErrantTransactionsFirst(t *testing.T) {
	const errant, written = "00000000-0000-0000-0000-000000000001:5", "no server can read this"
	m := &Manager{cfg: Config{Paths: layout.Paths{Data: t.TempDir()}}, hub: server.NewHub(nil)}
	p := m.cfg.Paths
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(os.MkdirAll(p.Datadir(), 0o750))
	must(os.WriteFile(filepath.Join(p.Datadir(), "binlog.000001"), []byte(written), 0o600))
	store, err := marker.Open(p.Marker())
	must(err)
	defer func() { must(store.Close()) }()
	m.store = store
	must(store.Update(func(marker.Record) (marker.Record, error) {
		r := marker.Record{Initialized: true, Incarnation: "i", Order: marker.Order{Epoch: 7}}
		r = r.WithLost(errant).WithNewData(&wire.Order{Epoch: 8}, "j")
		return r.WithLost("").WithNewData(&wire.Order{Epoch: 9}, "k"), nil
	}))

	must(m.removeLeftovers())
	if !layout.Exists(p.Datadir()) {
		t.Error("removeLeftovers deleted unsaved data")
	}
	must(m.removeData())
	if !layout.Gone(p.Datadir()) {
		t.Error("the datadir is still there")
	}
	if got, err := os.ReadFile(filepath.Join(p.LostAndFound(), "7-i-binlog.000001")); string(got) != written {
		t.Errorf("the saved file contains %q: %v", got, err)
	}
	if m.hub.Reports().Saved == "" {
		t.Error("the saved file is not reported")
	}
	if r, _ := store.Get(); r.Lost != (marker.Lost{}) {
		t.Errorf("Lost = %+v, want it cleared", r.Lost)
	}
}

// The manager can restart between the operator's decision and its order, before it compares itself with its source.
func TestLostByCloneFallsBackToDiscardedSet(t *testing.T) {
	const own, given = "00000000-0000-0000-0000-000000000001:5", "00000000-0000-0000-0000-000000000001:5-6"
	order := &wire.CloneOrder{Discarded: given}
	for name, c := range map[string]struct {
		snapshot *wire.Snapshot
		want     string
	}{
		"no snapshot yet":           {nil, given},
		"no comparison yet":         {&wire.Snapshot{}, given},
		"errant transactions known": {&wire.Snapshot{Errant: new(own)}, own},
		"no errant transactions":    {&wire.Snapshot{Errant: new("")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := lostByClone(c.snapshot, order); got != c.want {
				t.Errorf("lostByClone() = %q, want %q", got, c.want)
			}
		})
	}
}
