// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
)

// Facts are what Advance decides from, beside the cluster.
type Facts struct {
	Now time.Time
	// Random is part of a new ticket.
	Random string
	Report Report
	// Closed is true if the primary had become read-only for the stored HA state before the Report was made.
	Closed bool
	// Obstacle and Passwords are those of this site's State.
	Obstacle  string
	Passwords map[string]string
	// Staging is true if the Operations, read after Closed, include a table restore.
	Staging bool
	// Backup is the one that a rebuild waits for, or nil.
	Backup *mysqlv1.MySQLBackup
}

// transition changes a copy of a cluster.
type transition struct {
	Facts
	cluster *mysqlv1.MySQLCluster
	spec    *mysqlv1.SitesSpec
	status  *mysqlv1.SitesStatus
	// peer is nil unless the Report has the state of an accepted peer. refusal is why one was not accepted.
	peer    *State
	refusal string
}

// Advance returns the next status of a cluster that has spec.sites. It must be stored by compare-and-swap.
func Advance(before *mysqlv1.MySQLCluster, f Facts) mysqlv1.MySQLClusterStatus {
	c := before.DeepCopy()
	t := &transition{Facts: f, cluster: c, spec: c.Spec.Sites, status: c.Status.Sites}
	if HasOwnStatus(c) {
		t.recordData()
		t.acceptPeer()
		t.learn()
		t.suspend()
		t.recordUnfinished()
		t.step()
		t.measure()
		t.recordDifference()
	} else {
		t.join()
	}
	t.setCondition()
	return c.Status
}

func (t *transition) self() State {
	s := StateOf(t.cluster)
	s.Measured, s.Obstacle = t.Report.Measured, cmp.Or(t.Obstacle, t.Report.Obstacle)
	return s
}

// inContact reports whether the peer's state is current.
func (t *transition) inContact() bool { return t.peer != nil && t.Report.Silence == "" }

func (t *transition) enter(role mysqlv1.SiteRole) {
	if ha := t.cluster.Status.HA; ha != nil && t.status.Role == mysqlv1.SitePrimary {
		ha.Revision++ // without it, a planner that has seen only the old role could still store that following has ended
	}
	t.status.Role, t.status.RoleTime, t.status.SuspendedBy = role, metav1.NewTime(t.Now), ""
	if role == mysqlv1.SitePrimary {
		t.status.ClosedGTIDSet, t.status.LocalGTIDSet, t.status.SourceTimeline = nil, "", ""
	}
}

// join ignores force and rebuild, or a manifest in which they were forgotten would repeat them in a new object.
func (t *transition) join() {
	t.status = &mysqlv1.SitesStatus{
		Ticket:     string(t.cluster.UID) + "/" + t.Random,
		ForcedTerm: ptr.Deref(t.spec.Force, mysqlv1.SiteForce{}).Term, RebuiltTerm: ptr.Deref(t.spec.Rebuild, mysqlv1.SiteRebuild{}).Term,
	}
	if t.enter(mysqlv1.SiteStandby); !MustFollow(t.cluster) && t.spec.Primary.Site == t.spec.Self {
		t.status.Primary = t.spec.Primary
		t.enter(mysqlv1.SitePrimary)
	}
	t.cluster.Status.Sites, t.Report.Silence = t.status, "the agent has not started"
	if ha := t.cluster.Status.HA; ha != nil && ha.Bootstrapped {
		ha.Revision++ // the instances learn the group from their next command
	}
}

func (t *transition) recordData() {
	switch s, timeline := t.status, spec.CurrentTimeline(t.cluster); {
	case s.Timeline != timeline:
		s.Timeline, s.ClosedGTIDSet, s.LocalGTIDSet, s.DivergedGTIDSet, s.DiffersSince = timeline, nil, "", "", nil
		t.Report.Executed = nil
	case s.ClosedGTIDSet != nil:
		s.LocalGTIDSet = t.self().Local.Union(t.Report.Local).String()
	case s.Role != mysqlv1.SitePrimary && t.Closed && t.Report.Executed != nil:
		s.ClosedGTIDSet = new(t.Report.Executed.String())
	}
}

// acceptPeer examines an object at the first contact, so that the term of an unrelated cluster closes nothing.
func (t *transition) acceptPeer() {
	self, peer := t.self(), t.Report.Peer
	if peer == nil {
		return
	}
	if t.refusal = CheckNames(self, t.spec.Peers[0].Name, peer.Group, peer.Name); t.refusal != "" {
		return
	}
	switch {
	case self.Knows(*peer):
	case t.Report.Silence != "" || self.unreadable() || peer.unreadable():
		return
	case unrelated(self, *peer):
		t.refusal = messageUnrelated
		return
	default:
		t.renewTicket()
	}
	t.peer, t.status.PeerTicket = peer, peer.Ticket
}

// renewTicket voids every confirmation that the other site has given.
func (t *transition) renewTicket() {
	object, _, _ := strings.Cut(t.status.Ticket, "#")
	t.status.Ticket = object + "#" + t.Random
}

// learn takes over a higher term. A term begins without a switchover if both sites want it and none must close for it.
func (t *transition) learn() {
	self, peer := t.self(), t.peer
	switch {
	case peer == nil:
	case peer.Primary.Term > self.Primary.Term:
		t.status.Primary = peer.Primary
		t.standDown()
	case conflict(self, *peer):
		t.standDown()
	case !t.agreed() || peer.Role != mysqlv1.SiteStandby, sourceUnknown(self, *peer):
	case self.Role == mysqlv1.SitePrimary && self.Wanted.Site == self.Name, t.bothWait():
		t.status.Primary = self.Wanted
	}
}

// bothWait leaves a new term to the site that holds the old one. Only it knows that it is not about to open. A site
// that has woken reopens first, or the term would move without the checks of a switchover.
func (t *transition) bothWait() bool {
	self := t.self()
	return self.Role == mysqlv1.SiteStandby && self.SuspendedBy != mysqlv1.SuspendedByWaking && (self.holdsTerm() || self.Primary.Term == 0)
}

// agreed reports whether both sites ask for the same new term.
func (t *transition) agreed() bool {
	wanted := t.self().Wanted
	return t.peer != nil && wanted.Term > t.status.Primary.Term && t.peer.Wanted == wanted
}

func (t *transition) standDown() {
	if t.status.SuspendedBy == mysqlv1.SuspendedByWaking {
		t.status.SuspendedBy = "" // the site has no term to resume
	}
	if t.self().Leads() || t.status.Role == mysqlv1.SiteForcing {
		t.enter(mysqlv1.SiteStandby)
	}
	if t.peer != nil && conflict(t.self(), *t.peer) && t.agreed() {
		t.status.Primary = t.spec.Primary
	}
}

func (t *transition) confirmed() bool {
	return t.peer != nil && t.status.ClosedGTIDSet != nil && confirms(*t.peer, t.self())
}

func (t *transition) step() {
	if t.spec.Rebuild == nil {
		t.status.RebuiltTerm = 0
	}
	switch role := t.status.Role; {
	case role == mysqlv1.SiteRebuilding:
		t.rebuild()
	case role == mysqlv1.SiteForcing:
		t.force()
	case forceRequested(t.cluster) && t.whyNoForce() == "":
		t.beginForce()
	case role == mysqlv1.SitePrimary:
		t.beginSwitchover()
	case role == mysqlv1.SiteClosing:
		t.handOver()
	case t.mayOpen():
		t.enter(mysqlv1.SitePrimary)
	default:
		t.beginRebuild()
	}
}
