// SPDX-License-Identifier: Apache-2.0

package monitoring

import (
	"slices"
	"strings"
	"testing"
)

func TestDashboardsOfClustersDoNotCollide(t *testing.T) {
	const maxUID = 40
	seen := map[string]bool{}
	for _, c := range []Cluster{
		{Namespace: "a-b", Name: "c"}, {Namespace: "a", Name: "b-c"}, {Namespace: strings.Repeat("n", 63), Name: strings.Repeat("c", 40)},
	} {
		d := c.Dashboard()
		if seen[d.UID] || seen[d.Title] || len(d.UID) > maxUID {
			t.Errorf("%s has the UID %q and the title %q, want unique ones and at most %d characters", c.id(), d.UID, d.Title, maxUID)
		}
		seen[d.UID], seen[d.Title] = true, true
	}
}

func TestDashboardHasRouterRowOnlyWithRouter(t *testing.T) {
	for _, want := range []bool{false, true} {
		panels := Cluster{HasRouter: want}.Dashboard().Panels
		if got := slices.ContainsFunc(panels, func(p Panel) bool { return p.Title == "Router" }); got != want {
			t.Errorf("HasRouter is %t, but the presence of the row is %t", want, got)
		}
	}
}

func TestPanelsDoNotOverlap(t *testing.T) {
	panels := SharedDashboard().Panels
	for i, p := range panels {
		a := p.GridPos
		if a.X+a.W > gridWidth {
			t.Errorf("%q is outside the grid: %+v", p.Title, a)
		}
		for _, other := range panels[:i] {
			if b := other.GridPos; a.X < b.X+b.W && b.X < a.X+a.W && a.Y < b.Y+b.H && b.Y < a.Y+a.H {
				t.Errorf("%q overlaps %q", p.Title, other.Title)
			}
		}
	}
}
