// SPDX-License-Identifier: Apache-2.0

package site

import (
	"strings"
	"testing"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func (n *node) expect(t *testing.T, role mysqlv1.SiteRole, reason mysqlv1.Reason, text string) {
	t.Helper()
	got := Condition(n.c.Status)
	if n.c.Status.Sites.Role != role || got.Reason != string(reason) || !strings.Contains(got.Message, text) || n.writable != (role == mysqlv1.SitePrimary) {
		t.Fatalf("%s is %s, %s: %s; want %s, %s with %q", n.c.Spec.Sites.Self, n.c.Status.Sites.Role, got.Reason, got.Message, role, reason, text)
	}
}

func TestSwitchoverWaitsForBothManifestsAndForXA(t *testing.T) {
	w := newWorld().settle()
	w.east.c.Spec.Sites.Primary = term("west", 2)
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverWaiting, "at site west too")
	w.commit(term("west", 2))
	w.east.xa = true
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverWaiting, "XA")
	w.east.xa = false
	w.settle().west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonPrimarySite, "east follows")
}

func TestAbortedSwitchoverNeedsAHigherTerm(t *testing.T) {
	for cause, fault := range map[string]func(*world){
		"XA":              func(w *world) { w.east.xa = true },
		"does not report": func(w *world) { w.cut, w.now = true, w.now.Add(closingTimeout) },
	} {
		w := newWorld().settle()
		w.commit(term("west", 2))
		w.round(w.west)
		w.round(w.east)
		w.east.expect(t, mysqlv1.SiteClosing, mysqlv1.ReasonSwitchingSites, "")
		fault(w)
		w.settle()
		w.cut, w.east.xa = false, false
		w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverAborted, cause)
		w.commit(term("west", 3))
		w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonStandbySite, "")
	}
}

func forcedDuringPartition(t *testing.T) *world {
	t.Helper()
	w := newWorld().settle()
	w.cut = true
	w.west.force(2, "")
	w.settle().west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteLinkLost, "")
	w.write(w.west)
	w.cut = false
	return w
}

func TestOldSiteFollowsIfItHasNothingExtra(t *testing.T) {
	w := forcedDuringPartition(t).settle()
	w.east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSitesMisconfigured, "term 2 names site west")
	if !w.east.executed.Equal(w.acked) {
		t.Errorf("east has %s, want %s", w.east.executed, w.acked)
	}
}

func TestOldSiteKeepsDivergedDataUntilItIsBackedUp(t *testing.T) {
	w := forcedDuringPartition(t)
	w.write(w.east)
	kept := w.east.executed
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteDiverged, "rebuild")
	w.commit(term("west", 2))
	w.east.c.Spec.Sites.Rebuild, w.west.c.Spec.Sites.Rebuild = &mysqlv1.SiteRebuild{Term: 2}, &mysqlv1.SiteRebuild{Term: 2}
	w.east.backup = &mysqlv1.MySQLBackup{Status: mysqlv1.MySQLBackupStatus{Phase: mysqlv1.OperationFailed}}
	w.settle().east.expect(t, mysqlv1.SiteRebuilding, mysqlv1.ReasonStandbyStalled, "backup")
	if !w.east.executed.Equal(kept) || w.east.c.Status.Restore != nil {
		t.Fatalf("east has %s and the restore %+v, want %s and none", w.east.executed, w.east.c.Status.Restore, kept)
	}
	w.east.backup.Status.Phase = mysqlv1.OperationCompleted
	w.settle().west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonRebuildingSite, "")
	w.east.c.Status.Restore.Step, w.east.c.Status.HA.ClusterUID, w.east.executed = mysqlv1.RestoreDone, "rebuilt", w.west.executed
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonStandbySite, "")
}

func TestOneTermForBothSitesClosesBoth(t *testing.T) {
	w := forcedDuringPartition(t)
	w.cut = true
	w.east.force(2, "")
	w.settle().cut = false
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "both sites")
	w.west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "both sites")
}

func TestRecreatedSiteIgnoresAForgottenForce(t *testing.T) {
	w := forcedDuringPartition(t).settle()
	w.cut = true
	w.create(w.west, w.west.c.Spec.Sites)
	w.settle().west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "higher term")
	w.cut = false
	w.settle().west.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonPrimarySite, "")
}

func TestForceWithAWrongTargetChangesNothing(t *testing.T) {
	w := newWorld().settle()
	for text, target := range map[string]gtid.Set{"already received": w.acked, "has not reported": w.east.next()} {
		w.commit(term("west", 2))
		w.west.force(2, target.String())
		w.settle().west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteSwitchoverWaiting, text)
		if !w.east.writable || StateOf(w.west.c).CatchesUp() {
			t.Error("east has closed, or west ignores its delay")
		}
	}
}

func TestWrongPeerWithAHigherTermClosesNothing(t *testing.T) {
	for text, change := range map[string]func(*node){
		"different groups": func(n *node) { n.c.Spec.Sites.Group = "other" },
		"both sites are":   func(n *node) { n.c.Spec.Sites.Self = "east" },
		"unrelated":        func(n *node) { n.executed = n.next() },
	} {
		w := newWorld()
		change(w.west)
		w.west.c.Status.HA.Following, w.west.c.Spec.Sites.Primary = false, term(w.west.c.Spec.Sites.Self, 7)
		w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSitesMisconfigured, text)
	}
}

func TestOlderSeriesIsNotPromoted(t *testing.T) {
	w := newWorld().settle()
	w.west.c.Spec.Version = "8.4.2"
	w.commit(term("west", 2))
	w.settle().west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSitesMisconfigured, "older series")
}

func TestMissingTransactionsOutlastTheAgent(t *testing.T) {
	w := newWorld().settle()
	w.write(w.east)
	w.publish(w.east)
	w.receive(w.west, 0)
	w.reconcile(w.west)
	w.cut, w.west.received = true, nil
	if s := w.settle().west.c.Status.Sites; ptr.Deref(s.MissingTransactions, 0) != 1 || s.LagSeconds != nil {
		t.Errorf("got %+v, want one missing transaction and an unknown lag", s)
	}
}

func TestPrimarySiteThatIsRecreatedFromTheStandbyStaysClosed(t *testing.T) {
	w := newWorld().settle()
	w.write(w.east)
	w.create(w.east, w.east.c.Spec.Sites)
	w.east.c.Status.HA.ClusterUID, w.east.executed = "copied", w.west.executed
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "without its data")
	w.commit(term("west", 2))
	w.settle().west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "without its data")
	w.west.force(3, "")
	w.commit(term("west", 3))
	w.bug = func(_ *node, f *Facts) { f.Report.Drained = true }
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonStandbySite, "")
}

func TestRecreatedStandbyAndItsCopyStayClosed(t *testing.T) {
	w := newWorld().settle()
	w.write(w.east)
	for _, n := range []*node{w.east, w.west} {
		w.create(n, n.c.Spec.Sites)
		n.c.Spec.Bootstrap, n.sent, n.received = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Standby: true}}, nil, nil
	}
	w.east.c.Status.HA.ClusterUID, w.east.c.Status.Origin, w.east.executed = "copied", &mysqlv1.OriginStatus{}, w.west.executed
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "without its data")
	w.commit(term("west", 2))
	w.settle().west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "without its data")
	w.west.force(3, "")
	w.commit(term("west", 3))
	w.bug = func(_ *node, f *Facts) { f.Report.Drained = false }
	w.settle().west.expect(t, mysqlv1.SiteForcing, mysqlv1.ReasonSwitchingSites, "applying")
	if got := (Source{Self: w.state(w.west), Peer: w.state(w.east), PeerName: "east", Found: "old"}).Timeline(); got != "old" {
		t.Errorf("the promotion reads the timeline %q, want the one that it has found", got)
	}
	w.bug = func(_ *node, f *Facts) { f.Report.Drained = true }
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonStandbySite, "")
}

func TestSwitchoverWaitsForAnObstacleOfTheAgent(t *testing.T) {
	w := newWorld().settle()
	w.bug = func(_ *node, f *Facts) { f.Report.Obstacle = "the link works in one direction" }
	w.commit(term("west", 2))
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverWaiting, "one direction")
}
