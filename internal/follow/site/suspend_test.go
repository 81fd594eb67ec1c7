// SPDX-License-Identifier: Apache-2.0

package site

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func TestSiteClosesWhenItsSpecForcesTheOther(t *testing.T) {
	w := newWorld().settle()
	if w.east.forceOther(2); !MustFollow(w.east.c) {
		t.Error("east may accept writes until its role is stored")
	}
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "has forced site west")
	w.west.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "force at site west")
	if StateOf(w.west.c).CatchesUp() {
		t.Error("west ends its delay before it knows where to stop")
	}
	// East still has a confirmation from before the link failed.
	w.cut, w.east.c.Spec.Sites.Force = true, nil
	w.commit(term("east", 3))
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "does not report")
	w.cut = false
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonPrimarySite, "")
}

func wokenDuringPartition(t *testing.T) *world {
	t.Helper()
	w := newWorld().settle()
	w.cut = true
	w.commit(term("west", 2))
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteLinkLost, "")
	w.east.hibernate()
	w.settle().east.wake()
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "name site east with a higher term")
	return w
}

func TestWokenSiteOpensForAHigherTermOfItsOwn(t *testing.T) {
	w := wokenDuringPartition(t)
	w.commit(term("east", 3))
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteLinkLost, "")
}

func TestWokenSiteKeepsTheChecksOfASwitchover(t *testing.T) {
	w := wokenDuringPartition(t)
	w.cut, w.east.xa = false, true
	w.settle().east.expect(t, mysqlv1.SitePrimary, mysqlv1.ReasonSiteSwitchoverWaiting, "XA")
}

func TestWokenSiteDoesNotResumeATermThatHasEnded(t *testing.T) {
	w := wokenDuringPartition(t)
	w.west.force(2, "")
	w.settle().cut, w.east.c.Spec.Sites.Primary = false, term("east", 3)
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteSwitchoverWaiting, "at site west too")
}

func TestConfirmationDuringHibernationOpensNothing(t *testing.T) {
	w := newWorld().settle()
	w.east.hibernate()
	w.east.forceOther(2)
	w.settle().east.c.Spec.Sites.Force = nil
	w.settle().cut = true
	w.west.force(2, "")
	w.settle().east.wake()
	w.settle().east.expect(t, mysqlv1.SiteStandby, mysqlv1.ReasonSiteUnconfirmed, "does not report")
}
