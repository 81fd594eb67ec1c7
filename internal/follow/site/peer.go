// SPDX-License-Identifier: Apache-2.0

package site

import (
	"fmt"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// CheckNames returns why a site with this group and name is not the expected peer, or "".
func CheckNames(self State, expected, group, name string) string {
	switch {
	case group != self.Group:
		return fmt.Sprintf("the sites are in different groups, %q and %q; check group and peers in spec.sites", self.Group, group)
	case name == self.Name:
		return fmt.Sprintf("both sites are named %q; check that peers leads to the other site, and that each has its own self", name)
	case name != expected:
		return fmt.Sprintf("site %q expects the peer %q, but has reached %q; correct spec.sites.peers", self.Name, expected, name)
	}
	return ""
}

// CheckSeries returns why a standby cannot follow a source, or "". It takes their versions.
func CheckSeries(standby, source string) string {
	own, errOwn := version.ParseMySQL(standby)
	other, errOther := version.ParseMySQL(source)
	if errOwn != nil || errOther != nil || own.Series() == other.Series() || own.Compare(other) > 0 {
		return ""
	}
	return fmt.Sprintf("the standby runs MySQL %s, an older series than the primary site's %s; upgrade the standby", own, other)
}

func unrelated(a, b State) bool {
	return !a.Data().IsEmpty() && !b.Data().IsEmpty() && a.Data().Intersect(b.Data()).IsEmpty()
}

func conflict(a, b State) bool {
	return a.Primary.Term == b.Primary.Term && a.Primary.Site != b.Primary.Site
}

// unreadable reports whether a site has data that is not known now.
func (s State) unreadable() bool { return s.Executed == nil && (s.Timeline != "" || s.Closed == nil) }

func diverged(standby, primary State) gtid.Set { return primary.Diverged.Intersect(standby.Data()) }

// Follows reports whether a site applies the other's transactions. A former primary site waits until the other is
// known to have everything that it wrote, so that diverged data stays as it is.
func Follows(self, peer State) bool {
	switch {
	case self.Closed == nil || conflict(self, peer) || CheckSeries(self.Version, peer.Version) != "":
		return false
	case self.Role != mysqlv1.SiteForcing && (self.Role != mysqlv1.SiteStandby || !self.Knows(peer)):
		return false
	}
	return peer.Executed != nil && peer.Executed.Contains(*self.Closed) && diverged(self, peer).IsEmpty()
}

// CatchesUp reports whether a standby ignores its delay, because it is to be promoted.
func (s State) CatchesUp() bool {
	return s.holdsTerm() && s.Wanted.Term > 0 || s.Wanted.Site == s.Name && s.Wanted.Term > s.Primary.Term
}

// sourceLost reports whether acknowledged writes may be at neither site.
func sourceLost(a, b State) bool { return a.LostSource(b) || b.LostSource(a) }

// sourceUnknown reports whether two new objects want to open a former standby, or a new copy of it. The primary site
// may have lost its volumes, and no status remembers that.
func sourceUnknown(a, b State) bool {
	wanted := func(s State) bool { return s.Joined && s.Wanted.Site == s.Name }
	return a.Primary.Term == 0 && b.Primary.Term == 0 && (a.Copied || b.Copied) && (wanted(a) || wanted(b))
}

// confirms is invariant I11: it reports whether the other site's state lets this one accept writes.
func confirms(peer, self State) bool {
	if peer.Role != mysqlv1.SiteStandby || peer.Closed == nil || peer.unreadable() || self.Executed == nil || sourceLost(self, peer) {
		return false
	}
	return self.holdsTerm() && peer.Primary == self.Primary && peer.PeerTicket == self.Ticket && !peer.Unchecked &&
		self.Executed.Contains(peer.Closed.Union(peer.Data()))
}
