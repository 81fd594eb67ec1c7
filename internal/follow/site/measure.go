// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	maxPasswords = 32
	// maxSet is the CRD's limit for a GTID set. A status that cannot be stored would keep the site from closing.
	maxSet = 65536
)

// measure keeps what it cannot update, so that the figures for a forced promotion outlast a restart of the agent.
func (t *transition) measure() {
	s, self := t.status, t.self()
	s.LagSeconds, s.Transport = nil, self.Transport
	if t.peer != nil {
		t.recordPeerData()
		t.measurePeer()
	}
	switch other := parse(s.PeerGTIDSet); {
	case other == nil || s.Timeline == "":
		s.MissingTransactions = nil
	case self.Executed == nil:
	case self.Leads():
		s.MissingTransactions = new(self.Executed.Subtract(*other).Count())
	default:
		s.MissingTransactions = new(other.Subtract(*self.Executed).Count())
	}
}

func (t *transition) recordPeerData() {
	s, peer := t.status, t.peer
	if peer.Leads() && peer.Primary == s.Primary {
		s.SourceTimeline = cmp.Or(peer.Timeline, s.SourceTimeline)
	}
	if self := t.self(); sourceUnknown(self, *peer) && !self.Copied {
		s.SourceTimeline = unknownTimeline
	}
	switch text := value(peer.Executed).String(); {
	case t.self().LostSource(*peer):
	case peer.Executed != nil && len(text) <= maxSet:
		s.PeerGTIDSet = &text
	case peer.Timeline == "":
		s.PeerGTIDSet = nil
	}
}

func (t *transition) measurePeer() {
	s, peer := t.status, t.peer
	primary, standby := t.pair()
	s.PeerRole, s.ContactTime = peer.Role, new(metav1.NewTime(peer.Time).Rfc3339Copy())
	if text := diverged(standby, primary).String(); primary.Leads() && !primary.unreadable() && !standby.unreadable() && len(text) <= maxSet {
		s.DivergedGTIDSet = text
	}
	if t.inContact() {
		s.LagSeconds, s.Transport = standby.LagSeconds, standby.Transport
	}
	s.DifferentPasswords = differentPasswords(t.Passwords, peer.Passwords)
}

func differentPasswords(own, other map[string]string) (accounts []string) {
	for _, account := range slices.Sorted(maps.Keys(own)) {
		if digest, both := other[account]; both && digest != own[account] && len(accounts) < maxPasswords {
			accounts = append(accounts, account)
		}
	}
	return accounts
}

// OnlyFiguresDiffer reports whether a status can be stored later. Each write may delay a failover.
func OnlyFiguresDiffer(a, b mysqlv1.MySQLClusterStatus) bool {
	if a.Sites == nil || (a.Sites.PeerGTIDSet == nil) != (b.Sites.PeerGTIDSet == nil) {
		return false
	}
	a, b = *a.DeepCopy(), *b.DeepCopy()
	for _, s := range []*mysqlv1.SitesStatus{a.Sites, b.Sites} {
		s.ContactTime, s.LagSeconds, s.MissingTransactions, s.PeerGTIDSet = nil, nil, nil, nil
	}
	return equality.Semantic.DeepEqual(a, b)
}

// NeedsBinlogs reports whether the instances must keep binlogs for the other site, and which transactions it has.
func NeedsBinlogs(c *mysqlv1.MySQLCluster) (has gtid.Set, needs bool) {
	s := c.Status.Sites
	if c.Spec.Sites == nil || s == nil || s.PeerTicket == "" || c.Spec.Sites.Peers[0].Archive != nil {
		return has, false
	}
	return value(parse(s.PeerGTIDSet)), s.DivergedGTIDSet == "" || s.PeerRole == mysqlv1.SiteRebuilding
}

// DescribeHold continues the message about a full volume if binlogs pile up for the standby, and otherwise returns "".
func DescribeHold(c *mysqlv1.MySQLCluster) string {
	const farBehind = 60 // seconds
	if _, needs := NeedsBinlogs(c); !needs || c.Status.Sites.Role != mysqlv1.SitePrimary {
		return ""
	}
	if s := c.Status.Sites; s.Transport != "" && s.LagSeconds != nil && *s.LagSeconds < farBehind {
		return ""
	}
	return "; binlogs are kept for the standby site " + c.Spec.Sites.Peers[0].Name + ", which has not applied them " +
		"(see the condition SitesReady); if that site is lost, remove spec.sites to release them"
}
