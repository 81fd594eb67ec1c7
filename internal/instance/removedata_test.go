// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// The manager may end between the order to take a clone and the first step of that, and the order may come again.
func TestWhatOnlyThisInstanceHasIsSavedBeforeItIsRemoved(t *testing.T) {
	const errant, written = "00000000-0000-0000-0000-000000000001:5", "no server can read this"
	m := &Manager{cfg: Config{Paths: layout.Paths{Data: t.TempDir()}}}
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
		t.Error("a start removed what was not saved")
	}
	must(m.removeData())
	if !layout.Gone(p.Datadir()) {
		t.Error("the datadir is still there")
	}
	if got, err := os.ReadFile(filepath.Join(p.LostAndFound(), "7-i-binlog.000001")); string(got) != written {
		t.Errorf("saved was %q: %v", got, err)
	}
	if r, _ := store.Get(); r.Lost != (marker.Lost{}) {
		t.Errorf("it is to be saved again: %+v", r.Lost)
	}
}

// The manager was restarted between the operator's decision and its order, and has not compared itself with its source since.
func TestACloneRightAfterARestartSavesWhatWasGivenUp(t *testing.T) {
	const own, given = "00000000-0000-0000-0000-000000000001:5", "00000000-0000-0000-0000-000000000001:5-6"
	order := &wire.CloneOrder{Discarded: given}
	for name, c := range map[string]struct {
		said *wire.Snapshot
		want string
	}{
		"it has said nothing yet":      {nil, given},
		"it has not compared itself":   {&wire.Snapshot{}, given},
		"it knows what only it has":    {&wire.Snapshot{Errant: new(own)}, own},
		"it knows that it has nothing": {&wire.Snapshot{Errant: new("")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			if got := lostByClone(c.said, order); got != c.want {
				t.Errorf("losing() = %q, want %q", got, c.want)
			}
		})
	}
}
