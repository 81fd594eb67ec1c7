// SPDX-License-Identifier: Apache-2.0

package site

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
)

// closing returns two sites that both know that east is closing.
func closing() *world {
	w := newWorld().settle()
	w.commit(term("west", 2))
	w.round(w.west)
	w.round(w.east)
	w.round(w.west)
	return w
}

func (w *world) expectUpdatesWait(t *testing.T, east, west bool) {
	t.Helper()
	for n, want := range map[*node]bool{w.east: east, w.west: west} {
		if got := operation.Of(n.c, w.now).Ask(operation.Update); got.Blocks() != want {
			t.Fatalf("an update at %s gets %+v with %+v", n.c.Spec.Sites.Self, got, Condition(n.c.Status))
		}
	}
}

func TestUpdatesWaitAtBothSitesUntilOneAcceptsWrites(t *testing.T) {
	w := closing()
	w.expectUpdatesWait(t, true, true)
	w.round(w.east)
	w.east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSwitchingSites, "")
	w.receive(w.west, 0)
	w.reconcile(w.west)
	w.expectUpdatesWait(t, true, true)
	w.settle().expectUpdatesWait(t, false, false)
}

func TestSiteThatIsLostWhileClosingHoldsNoUpdateOfTheStandby(t *testing.T) {
	w := closing()
	w.cut = true
	w.settle().expectUpdatesWait(t, true, false)
}

func TestSiteThatCannotCatchUpForItsTermMayBeUpdated(t *testing.T) {
	w := closing()
	w.round(w.east)
	w.east.executed = w.east.executed.Union(w.east.next())
	w.publish(w.east)
	w.receive(w.west, 0)
	w.reconcile(w.west)
	w.west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSwitchingSites, "opens once")
	w.expectUpdatesWait(t, true, false)
}

func (w *world) restoreTablesAt(at *node) {
	w.bug = func(n *node, f *Facts) {
		if n == at {
			f.Staging, f.Obstacle = true, "a table restore"
		}
	}
}

func TestClosingSiteReopensForATableRestoreAndThenSwitchesOver(t *testing.T) {
	w := closing()
	w.restoreTablesAt(w.east)
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverWaiting, "a table restore")
	w.write(w.east)
	w.bug = nil
	w.settle().west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonPrimarySite, "east follows")
	if !w.west.executed.Contains(w.acked) {
		t.Errorf("west has %s, want %s", w.west.executed, w.acked)
	}
}

func TestForcedPromotionWaitsForNoTableRestore(t *testing.T) {
	w := newWorld().settle()
	w.restoreTablesAt(w.east)
	w.west.force(2, "")
	if w.settle(); w.east.writable || !w.west.writable {
		t.Errorf("east is %s, and west is %s", w.east.c.Status.Sites.Role, w.west.c.Status.Sites.Role)
	}
}
