// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// forceRequested reports whether spec.sites.force applies to this site and has not begun.
func forceRequested(c *mysqlv1.MySQLCluster) bool {
	want, s := c.Spec.Sites, c.Status.Sites
	return want.Force != nil && want.Force.Term == want.Primary.Term && want.Force.Term > s.ForcedTerm &&
		want.Primary.Site == want.Self && (want.Primary.Term > s.Primary.Term || want.Primary == s.Primary)
}

// StopBefore returns the transaction that the site must not apply, or an empty set. It holds from the moment of the
// request, because the delay may be about to release that transaction.
func StopBefore(c *mysqlv1.MySQLCluster) gtid.Set {
	if force := c.Spec.Sites.Force; force != nil && c.Spec.Sites.Primary.Site == c.Spec.Sites.Self && force.Term >= c.Status.Sites.Primary.Term {
		return value(parse(&force.BeforeGTID))
	}
	return gtid.Set{}
}

// whyNoForce returns why a requested promotion cannot go on, or "". With a mistyped target, the standby would apply
// the very transaction that the user wants to avoid.
func (t *transition) whyNoForce() string {
	self, target := t.self(), StopBefore(t.cluster)
	known := value(parse(t.status.PeerGTIDSet)).Union(value(ptr.Deref(t.Report.Peer, State{}).Executed)).Union(t.Report.Archived)
	switch {
	case self.Leads():
		return ""
	case t.status.ClosedGTIDSet == nil || self.Executed == nil:
		return "the forced promotion waits for this site's primary and agent; " + cmp.Or(t.Obstacle, t.Report.Silence, "see the condition Available")
	case t.cluster.Spec.Hibernate:
		return "this site would hibernate after its promotion; set spec.hibernate to false"
	case target.IsEmpty():
		return ""
	case self.Executed.Union(t.Report.Sent).Contains(target):
		return "this site has already received " + target.String() + "; correct force.beforeGTID, or restore a backup"
	case !known.Contains(target):
		return "the other site has not reported the transaction " + target.String() + "; correct force.beforeGTID"
	}
	return ""
}

func (t *transition) beginForce() {
	role := mysqlv1.SiteForcing
	if t.self().Leads() {
		role = mysqlv1.SitePrimary
	}
	t.status.Primary, t.status.ForcedTerm = t.spec.Primary, t.spec.Primary.Term
	t.enter(role)
}

// force keeps the term if the request is withdrawn, because the other site may have closed for it. The site then needs
// a confirmation, or another request.
func (t *transition) force() {
	switch {
	case t.spec.Force == nil || t.spec.Primary != t.status.Primary:
		t.status.ForcedTerm = 0
		t.enter(mysqlv1.SiteStandby)
	case t.whyNoForce() != "":
	case t.confirmed() && t.peer.Timeline != "", t.Report.Drained: // a site without data may have left an archive
		t.enter(mysqlv1.SitePrimary)
	}
}

// UnreadArchive returns the warning for a forced promotion that has just ended before the end of the archive, or "".
func UnreadArchive(before, after *mysqlv1.SitesStatus, r Report) string {
	if r.Unread == "" || before == nil || before.Role != mysqlv1.SiteForcing || after.Role != mysqlv1.SitePrimary {
		return ""
	}
	return "this site was promoted without reading the other site's archive to its end (" + r.Unread + "); it may lack more " +
		"transactions than were reported, so keep that archive, and restore it into a new cluster to recover them"
}
