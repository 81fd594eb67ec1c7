// SPDX-License-Identifier: Apache-2.0

package routing

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/instance/component"
	"github.com/keelson-dev/mysql-operator/internal/instance/drain"
	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func running(role wire.Role, change func(*wire.Snapshot)) *wire.Snapshot {
	s := &wire.Snapshot{Ready: true, Marker: &wire.Marker{Role: role}, Server: &wire.Server{Open: role == wire.Role_ROLE_PRIMARY}}
	if change != nil {
		change(s)
	}
	return s
}

func TestVerdictFollowsTheSnapshot(t *testing.T) {
	const primary, replica = wire.Role_ROLE_PRIMARY, wire.Role_ROLE_REPLICA
	unresponsive := func(s *wire.Snapshot) { s.Ready, s.Server = false, nil }
	for name, c := range map[string]struct {
		snapshot      *wire.Snapshot
		writes, reads verdict
	}{
		"no snapshot":          {nil, down, down},
		"open primary":         {running(primary, nil), serve, keep},
		"switchover has begun": {running(primary, func(s *wire.Snapshot) { s.Marker.Drain = true }), keep, keep},
		"closed primary":       {running(primary, func(s *wire.Snapshot) { s.Ready, s.Server.Open = false, false }), keep, down},
		"terminating primary":  {running(primary, func(s *wire.Snapshot) { s.StopRequested = true }), serve, keep},
		"frozen primary":       {running(primary, unresponsive), down, down},
		"deposed, still open":  {running(primary, func(s *wire.Snapshot) { s.Marker.Role = wire.Role_ROLE_FENCED }), down, keep},
		"replica":              {running(replica, nil), down, serve},
		"terminating replica":  {running(replica, func(s *wire.Snapshot) { s.StopRequested = true }), down, keep},
		"former primary":       {running(replica, func(s *wire.Snapshot) { s.Server.DisconnectsSoon = true }), down, keep},
		"frozen replica":       {running(replica, unresponsive), down, down},
	} {
		if writes, reads := forWrites(c.snapshot), forReads(c.snapshot, true); writes != c.writes || reads != c.reads {
			t.Errorf("%s: writes %d and reads %d, want %d and %d", name, writes, reads, c.writes, c.reads)
		}
	}
}

func TestClosingPrimaryServesUntilAllRoutersAreReady(t *testing.T) {
	closing := running(wire.Role_ROLE_PRIMARY, func(s *wire.Snapshot) { s.Marker.Drain, s.Marker.Primary = true, "db-0" })
	for step, want := range map[wire.MoveStep]verdict{wire.MoveStep_MOVE_STEP_PREPARE: serve, wire.MoveStep_MOVE_STEP_HOLD: keep} {
		if got := routeOf(closing, false, &wire.Move{Id: 1, Step: step}, "db-1"); got.GetWrites() != want || got.GetPrimary() != "db-1" {
			t.Errorf("%s: got %v, want %s", step, got, want)
		}
	}
}

func start(t *testing.T, run string, latest *wire.Snapshot) component.Registration {
	t.Helper()
	r := New(layout.Paths{Run: run}, "shop", "db", &drain.Routers{}, nil)
	env := component.Env{Latest: func() (*wire.Snapshot, <-chan struct{}) { return latest, nil }}
	if err := r.Component.Run(t.Context(), env); err != nil {
		t.Fatal(err)
	}
	return r
}

func expect(t *testing.T, r component.Registration, path string, want verdict) {
	t.Helper()
	codes := map[verdict]int{serve: http.StatusOK, keep: http.StatusNotFound, down: http.StatusServiceUnavailable}
	got := httptest.NewRecorder()
	component.Set{r}.WithEndpoints(http.NotFoundHandler()).ServeHTTP(got, httptest.NewRequest(http.MethodGet, path, nil))
	if named := strings.Contains(got.Body.String(), naming.RoleAnswer("shop", "db")); got.Code != codes[want] || named != (want == serve) {
		t.Errorf("%s answers %d %q, want %d", path, got.Code, got.Body, want)
	}
}

func TestDeposedPrimaryDrainsBeforeItIsDown(t *testing.T) {
	run := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		latest := running(wire.Role_ROLE_PRIMARY, nil)
		r := start(t, run, latest)
		expect(t, r, naming.RoleEndpointPrimary, serve)
		latest.Marker.Role = wire.Role_ROLE_REPLICA
		expect(t, r, naming.RoleEndpointPrimary, keep)
		time.Sleep(grace)
		expect(t, r, naming.RoleEndpointPrimary, down)
	})
}

func TestSelectionForReadsSurvivesAContainerRestart(t *testing.T) {
	run, latest := t.TempDir(), running(wire.Role_ROLE_REPLICA, nil)
	r := start(t, run, latest)
	expect(t, r, naming.RoleEndpointReplica, keep)
	for _, want := range []verdict{keep, serve, serve, keep} {
		if _, err := r.Component.(*service).SetReads(t.Context(), &wire.SetReadsRequest{Selected: want == serve}); err != nil {
			t.Fatal(err)
		}
		expect(t, r, naming.RoleEndpointReplica, want)
		expect(t, start(t, run, latest), naming.RoleEndpointReplica, want)
	}
}
