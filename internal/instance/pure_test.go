// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/go-logr/logr"

	"github.com/keelson-dev/mysql-operator/internal/instance/certs"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/pki"
)

func TestWhyUnconfirmed(t *testing.T) {
	rec := marker.Record{ClusterUID: "u", Order: marker.Order{Epoch: 5, Revision: 7, Primary: "db-0"}}
	member := marker.Member{Name: "db-1", Incarnation: "i"}
	good := func() *wire.Marker {
		return &wire.Marker{ClusterUid: "u", Incarnation: "i", Initialized: true, Epoch: 5, Revision: 7}
	}
	cases := map[string]struct {
		change func(*wire.Marker) *wire.Marker
		want   bool
	}{
		"the same order":                  {func(m *wire.Marker) *wire.Marker { return m }, true},
		"an older order":                  {func(m *wire.Marker) *wire.Marker { m.Epoch = 4; return m }, true},
		"a newer revision":                {func(m *wire.Marker) *wire.Marker { m.Revision = 8; return m }, false},
		"a newer epoch":                   {func(m *wire.Marker) *wire.Marker { m.Epoch, m.Revision = 6, 0; return m }, false},
		"nothing stored":                  {func(*wire.Marker) *wire.Marker { return nil }, false},
		"no order stored":                 {func(m *wire.Marker) *wire.Marker { m.Epoch = 0; return m }, false},
		"another cluster":                 {func(m *wire.Marker) *wire.Marker { m.ClusterUid = "v"; return m }, false},
		"another incarnation of the name": {func(m *wire.Marker) *wire.Marker { m.Incarnation = "j"; return m }, false},
		"data that is not complete":       {func(m *wire.Marker) *wire.Marker { m.Initialized = false; return m }, false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if why := whyUnconfirmed(rec, member, c.change(good())); (why == "") != c.want {
				t.Errorf("whyUnconfirmed() = %q, want confirmed: %v", why, c.want)
			}
		})
	}
}

func TestReplaceable(t *testing.T) {
	full := marker.Record{Initialized: true, Incarnation: "i"}
	cases := map[string]struct {
		record marker.Record
		order  *wire.CloneOrder
		want   bool
	}{
		"an empty instance":                 {marker.Record{}, &wire.CloneOrder{}, true},
		"an incomplete datadir":             {marker.Record{Incarnation: "i"}, &wire.CloneOrder{}, true},
		"data that the order does not name": {full, &wire.CloneOrder{}, false},
		"data with a rewind in progress": {
			marker.Record{Initialized: true, Incarnation: "i", Rewind: &marker.Rewind{}}, &wire.CloneOrder{Reprovision: "i"}, false,
		},
		"data of another incarnation":                 {full, &wire.CloneOrder{Reprovision: "j"}, false},
		"data that the order names":                   {full, &wire.CloneOrder{Reprovision: "i"}, true},
		"data of the primary of that epoch":           {full, &wire.CloneOrder{Reprovision: "i", Order: &wire.Order{Primary: "db-0"}}, false},
		"data, while another is primary (HA rule F5)": {full, &wire.CloneOrder{Reprovision: "i", Order: &wire.Order{Primary: "db-1"}}, true},
		"an empty one, although it was primary":       {marker.Record{}, &wire.CloneOrder{Order: &wire.Order{Primary: "db-0"}}, true},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if err := replaceable(c.record, c.order, "db-0"); (err == nil) != c.want {
				t.Errorf("replaceable() = %v, want ok %v", err, c.want)
			}
		})
	}
}

func TestReady(t *testing.T) {
	open := view{phase: wire.State_STATE_RUNNING, answering: true, opened: true}
	record := func(role wire.Role) marker.Record {
		return marker.Record{Initialized: true, Order: marker.Order{Role: role}}
	}
	closed, attached, stopping, offline, full, busy := open, open, open, open, open, open
	full.attached, full.hang = true, &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK, Milliseconds: 10_000}
	busy.attached, busy.hang = true, &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK, Milliseconds: 2_000}
	offline.attached, offline.status.Offline = true, true
	closed.status.SuperReadOnly = true
	attached.attached = true
	stopping.phase = wire.State_STATE_STOPPING
	cases := map[string]struct {
		view   view
		record marker.Record
		want   bool
	}{
		"an open primary":                      {open, record(wire.Role_ROLE_PRIMARY), true},
		"a closed primary":                     {closed, record(wire.Role_ROLE_PRIMARY), false},
		"a primary that stops":                 {stopping, record(wire.Role_ROLE_PRIMARY), false},
		"a replica that was attached":          {attached, record(wire.Role_ROLE_REPLICA), true},
		"a replica whose disk is full":         {full, record(wire.Role_ROLE_REPLICA), false},
		"a replica whose disk is busy":         {busy, record(wire.Role_ROLE_REPLICA), true},
		"a primary whose disk is full":         {full, record(wire.Role_ROLE_PRIMARY), true}, // the operator decides whether to fail over
		"a replica in offline mode":            {offline, record(wire.Role_ROLE_REPLICA), false},
		"a replica that was never attached":    {open, record(wire.Role_ROLE_REPLICA), false},
		"complete data without a role":         {attached, record(wire.Role_ROLE_UNSPECIFIED), false},
		"an incomplete datadir (invariant I3)": {attached, marker.Record{Order: marker.Order{Role: wire.Role_ROLE_REPLICA}}, false},
		"an unresponsive server":               {view{phase: wire.State_STATE_RUNNING, attached: true}, record(wire.Role_ROLE_REPLICA), false},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			if got := ready(c.view, c.record); got != c.want {
				t.Errorf("ready() = %v, want %v", got, c.want)
			}
		})
	}
}

func TestEnumerate(t *testing.T) {
	const u, v = "00000000-0000-0000-0000-00000000000a", "00000000-0000-0000-0000-00000000000b"
	set := gtid.MustParse(u + ":1-2:9:blue:5-6:red:1," + v + ":tag:7")
	got, ok := enumerate(set, 10)
	want := []string{u + ":1", u + ":2", u + ":9", u + ":blue:5", u + ":blue:6", u + ":red:1", v + ":tag:7"}
	if !ok || !slices.Equal(got, want) {
		t.Errorf("enumerate() = %v, %v", got, ok)
	}
	if _, ok := enumerate(set, 6); ok {
		t.Error("a set of 7 was enumerated with a limit of 6")
	}
}

func TestDatadirMismatch(t *testing.T) {
	for name, c := range map[string]struct {
		found, initialized, hasData, want bool
	}{
		"nothing at all":                     {},
		"a marker and its data":              {found: true, initialized: true, hasData: true},
		"a marker and an incomplete datadir": {found: true, hasData: true},
		"a marker and no data yet":           {found: true},
		"data and no marker":                 {hasData: true, want: true},
		"a marker whose data has vanished":   {found: true, initialized: true, want: true},
	} {
		t.Run(name, func(t *testing.T) {
			if why := datadirMismatch(c.found, c.initialized, c.hasData); (why != "") != c.want {
				t.Errorf("datadirMismatch() = %q, want a mismatch: %v", why, c.want)
			}
		})
	}
}

// The official MySQL image keeps its data in the root of the volume. If that volume counted as empty, the foreign data
// would be treated as the cluster's and deleted with it.
func TestOpenMarkerQuarantinesForeignData(t *testing.T) {
	m := &Manager{cfg: Config{Paths: layout.Paths{Data: t.TempDir()}}}
	if err := os.WriteFile(filepath.Join(m.cfg.Paths.Data, "ibdata1"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := m.openMarker(); err != nil || m.quarantine == "" {
		t.Errorf("openMarker() = %v, want the volume quarantined", err)
	}
}

// A rewind order based on an older report must not truncate transactions that the source now has.
func TestWhyNotRewindable(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	good := func() *wire.Snapshot {
		return &wire.Snapshot{State: wire.State_STATE_OFFLINE, Errant: new(uuid + ":7-8")}
	}
	for name, c := range map[string]struct {
		change func(*wire.Snapshot)
		want   bool
	}{
		"exactly the errant set":    {func(*wire.Snapshot) {}, true},
		"the errant set has shrunk": {func(s *wire.Snapshot) { s.Errant = new(uuid + ":8") }, false},
		"nothing is errant":         {func(s *wire.Snapshot) { s.Errant = new("") }, false},
		"the source was not asked":  {func(s *wire.Snapshot) { s.Errant = nil }, false},
		"mysqld runs":               {func(s *wire.Snapshot) { s.State = wire.State_STATE_RUNNING }, false},
		"a rewind is impossible":    {func(s *wire.Snapshot) { s.CannotRewind = "it is not the end" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := good()
			c.change(s)
			if why := whyNotRewindable(s, gtid.MustParse(uuid+":7-8")); (why == "") != c.want {
				t.Errorf("whyNotRewindable() = %q, want rewindable: %v", why, c.want)
			}
		})
	}
}

// The errant set of a replica that receives direct writes keeps growing. If each change restarted the check, the
// replica would never be reported as errant.
func TestNoOpCheckCoversRelatedSets(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-000000000001"
	for name, c := range map[string]struct {
		harmless bool
		errant   string
		want     bool
	}{
		"subset of no-ops":     {true, ":2", true},
		"superset of no-ops":   {true, ":1-3", false},
		"superset of a change": {false, ":1-3", true},
		"subset of a change":   {false, ":2", false},
	} {
		t.Run(name, func(t *testing.T) {
			r := noOpCheck{gtids: gtid.MustParse(uuid + ":1-2"), noOps: c.harmless}
			if got := r.covers(gtid.MustParse(uuid + c.errant)); got != c.want {
				t.Errorf("covers(%s) = %v", c.errant, got)
			}
		})
	}
}

// A cloned instance has its whole history in the base set. Repeating it in the log mark could leave no room in the
// marker for an order.
func TestLogMarkOmitsBaseSet(t *testing.T) {
	const uuid = "00000000-0000-0000-0000-00000000000"
	rec := marker.Record{Base: new(uuid + "1:1-100," + uuid + "2:1-5")}
	if got := beyondBase(rec, gtid.MustParse(uuid+"1:1-100,"+uuid+"2:1-7")); got != uuid+"2:6-7" {
		t.Errorf("beyondBase() = %s", got)
	}
}

// A volume that was unreachable is remounted for the next pod without its unsynced writes (ADR 0032).
func TestBootIDChangesWithPod(t *testing.T) {
	ids := map[string]bool{}
	for _, pod := range []string{"a", "a", "b"} {
		id, err := ReadBootID(pod)
		if err != nil {
			t.Fatal(err)
		}
		ids[id] = true
	}
	if len(ids) != 2 {
		t.Errorf("two containers of one pod and one of another have the ids %v, want two", ids)
	}
}

// With too little memory, even the version check of mysqld fails. Replacing the pod to fix that must not make the relay
// log suspect.
func TestQuarantinedManagerSyncsVolumeOnStop(t *testing.T) {
	store, err := marker.Open(filepath.Join(t.TempDir(), "marker"))
	if err != nil {
		t.Fatal(err)
	}
	lock, err := os.Open(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = errors.Join(store.Close(), lock.Close()) }() // both are temporary
	err = store.Update(func(marker.Record) (marker.Record, error) {
		return marker.Record{ClusterUID: "u", Incarnation: "i", Initialized: true, BootID: "a"}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	m := &Manager{store: store, lock: lock, cfg: Config{BootID: "a"}, log: logr.Discard()}
	m.certs = certs.NewLoader(layout.Paths{TLS: t.TempDir()}, pki.Identity{}, m.log)
	m.unusable.Store(new("no memory"))
	m.inbox.stop = true
	done := m.step(t.Context())
	if rec, _ := store.Get(); !done || rec.IsRelayLogSuspect("b") {
		t.Errorf("done = %t, relay log suspect in the next pod: %t", done, rec.IsRelayLogSuspect("b"))
	}
}

// A donor that is demoted has its applier stopped for the clone, so it cannot change its source. A new primary would
// wait for it until the clone finishes.
func TestDonorLeaseTracksDemotion(t *testing.T) {
	follow := func(source string) *wire.RoleOrder {
		return &wire.RoleOrder{Role: wire.Role_ROLE_REPLICA, Source: source}
	}
	lends := &donorLease{}
	for _, order := range []*wire.RoleOrder{{Role: wire.Role_ROLE_PRIMARY}, follow(""), follow("db-1")} {
		if lends.conflictsWith(order) {
			t.Errorf("the lease conflicts with %v", order)
		}
		lends.trackRole(order)
	}
	if lends.conflictsWith(follow("db-1")) || !lends.conflictsWith(follow("db-2")) || !lends.conflictsWith(&wire.RoleOrder{Role: wire.Role_ROLE_PRIMARY}) {
		t.Error("want a replica's lease to conflict with exactly a new source and a promotion")
	}
}
