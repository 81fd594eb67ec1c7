// SPDX-License-Identifier: Apache-2.0

package site

import (
	"fmt"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// This file closes the site that holds the term when only its own spec suggests that the other has been promoted. The
// site does not store the spec's term: a standby that learned it would end its delay before it has force.beforeGTID.

// dueSuspension returns why the site must be read-only whatever the other one has reported, or "".
func dueSuspension(c *mysqlv1.MySQLCluster) mysqlv1.SiteSuspension {
	switch want, s := c.Spec.Sites, c.Status.Sites; {
	case want == nil || s == nil:
	case s.Primary.Site != want.Self || want.Primary.Site == want.Self || want.Primary.Term <= s.Primary.Term:
	case want.Force != nil && want.Force.Term == want.Primary.Term:
		return mysqlv1.SuspendedByForce
	case c.Status.ScalingStep() == mysqlv1.ScalingWaking:
		return mysqlv1.SuspendedByWaking
	}
	return ""
}

// SuspensionPending reports whether a site has yet to store that it is read-only. Its waking must not end before that,
// or nothing would keep it from opening.
func SuspensionPending(c *mysqlv1.MySQLCluster) bool {
	return dueSuspension(c) != "" && StateOf(c).Leads()
}

// suspend renews the ticket, because the other site may have been forced since its last confirmation.
func (t *transition) suspend() {
	switch due, s := dueSuspension(t.cluster), t.status; {
	case due == s.SuspendedBy:
	case due == mysqlv1.SuspendedByForce, SuspensionPending(t.cluster):
		t.standDown()
		s.SuspendedBy = due
		t.renewTicket()
	case t.cluster.Status.ScalingStep().Hibernates() && t.self().holdsTerm(): // a confirmation must follow the waking
	case s.SuspendedBy == mysqlv1.SuspendedByForce:
		s.SuspendedBy = ""
		t.renewTicket()
	}
}

// mayOpen reports whether a standby becomes the primary site. One that has woken resumes its own term: at once if the
// switchover is canceled, and otherwise not while the other site is about to be forced.
func (t *transition) mayOpen() bool {
	switch {
	case dueSuspension(t.cluster) != "":
		return false
	case t.status.SuspendedBy == mysqlv1.SuspendedByWaking:
		return !t.switchoverRequested() || t.confirmed() && t.peer.Wanted.Term > 0
	}
	return t.confirmed()
}

func (t *transition) describeSuspension() finding {
	s, other := t.self(), t.spec.Peers[0].Name
	if s.SuspendedBy == "" && t.inContact() && t.peer.Primary == s.Primary {
		s, other = *t.peer, s.Name
	}
	var message string
	switch s.SuspendedBy {
	case mysqlv1.SuspendedByForce:
		message = fmt.Sprintf("site %[1]s is read-only, because its spec has forced site %[2]s; set the same primary and "+
			"force at site %[2]s, or cancel: remove force, and name site %[1]s with a higher term at both", s.Name, other)
	case mysqlv1.SuspendedByWaking:
		message = fmt.Sprintf("site %[1]s woke with a spec that names site %[2]s, and is read-only until that site confirms a term; "+
			"if site %[2]s has not been forced, you can name site %[1]s with a higher term instead", s.Name, other)
	default:
		return finding{}
	}
	if t.Report.Silence != "" {
		message += "; site " + other + " does not report: " + t.Report.Silence
	}
	return finding{mysqlv1.ReasonSiteUnconfirmed, message}
}
