// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Format is the version of State.
const Format = 1

// The values of State.Transport.
const (
	ByStream  = "Stream"
	ByArchive = "Archive"
)

// State is what a site tells the other. It may arrive late, repeatedly and out of order.
type State struct {
	Format int    `json:"format"`
	Group  string `json:"group"`
	Name   string `json:"name"`
	// Wanted is spec.sites.primary, unless that is yet to be forced.
	Wanted mysqlv1.SiteTerm `json:"wanted"`
	// These repeat status.sites. A site without data has an empty Closed set.
	Role           mysqlv1.SiteRole       `json:"role"`
	Primary        mysqlv1.SiteTerm       `json:"primary"`
	Ticket         string                 `json:"ticket"`
	PeerTicket     string                 `json:"peerTicket"`
	Timeline       string                 `json:"timeline"`
	SourceTimeline string                 `json:"sourceTimeline"`
	Closed         *gtid.Set              `json:"closed"`
	Local          gtid.Set               `json:"local"`
	SuspendedBy    mysqlv1.SiteSuspension `json:"suspendedBy,omitempty"`
	// Joined is true if the site's spec takes its first data from the other site. Copied is true if this object has
	// done that, or is about to, instead of adopting its volumes.
	Joined bool `json:"joined,omitempty"`
	Copied bool `json:"copied,omitempty"`
	// Unverified names the automatic indexes that may exist without having been verified.
	Unverified []string `json:"unverified,omitempty"`
	// Version is that of MySQL, or empty if it is unknown.
	Version string `json:"version"`
	// Obstacle is why the site cannot take part in a switchover now.
	Obstacle string `json:"obstacle"`
	// Delayed is true if the site has spec.sites.delay.
	Delayed bool `json:"delayed,omitempty"`
	// Differs is set by the primary site while the standby has other data. Its incarnation is the standby's timeline.
	Differs *mysqlv1.ReplicaDifference `json:"differs,omitempty"`
	// Passwords maps accounts to short digests.
	Passwords map[string]string `json:"passwords"`

	Measured
}

// Measured is the part of a State that the agent adds.
type Measured struct {
	Time time.Time `json:"time"`
	// Executed is nil without an open primary. It omits the no-ops that are not in Local yet.
	Executed *gtid.Set `json:"executed"`
	// Unchecked is true if Executed also omits transactions of this site that may have changed data.
	Unchecked bool `json:"unchecked,omitempty"`
	// Diverged is set by the primary site. It is what the other had and this one lacked afterwards.
	Diverged gtid.Set `json:"diverged"`
	// LagSeconds, Transport and Problem describe a standby.
	LagSeconds *int64 `json:"lagSeconds"`
	Transport  string `json:"transport"`
	Problem    string `json:"problem"`
}

// Request is what the operator tells the agent.
type Request struct {
	State State `json:"state"`
	// Primary and Epoch identify the instance to read. Members are the in-sync instances that may be donors.
	Primary string                 `json:"primary"`
	Epoch   int64                  `json:"epoch"`
	Members []mysqlv1.MemberStatus `json:"members"`
	// Incarnations are those of all instances that report.
	Incarnations []string `json:"incarnations"`
	// Diverged is true if status.sites has a diverged set.
	Diverged bool `json:"diverged"`
	// Delay and StopBefore hold transactions back.
	Delay      time.Duration `json:"delay"`
	StopBefore gtid.Set      `json:"stopBefore"`
	// Unfinished repeats status.sites.
	Unfinished []string `json:"unfinished,omitempty"`
	// Urgent is true while no site may be accepting writes.
	Urgent bool `json:"urgent"`
}

// Report is what the agent knows.
type Report struct {
	Measured
	// Local are the no-ops that the current instances have committed since the site closed.
	Local      gtid.Set `json:"local"`
	PreparedXA bool     `json:"preparedXA"`
	// Sent is what the primary has been given, applied or not.
	Sent gtid.Set `json:"sent"`
	// Obstacle is that of the published State.
	Obstacle string `json:"obstacle"`
	// Drained is true if a forced promotion has nothing more to wait for.
	Drained bool `json:"drained"`
	// Unread is why a forced promotion has stopped waiting before the end of the archive, or empty.
	Unread string `json:"unread,omitempty"`
	// Archived is the content of the timeline that a forced promotion has found in the archive.
	Archived gtid.Set `json:"archived"`
	// Staged has the prefix of each table restore's databases, during a forced promotion.
	Staged []string `json:"staged,omitempty"`
	// Leftovers describes what exists under each name of Request.Unfinished that has been looked up.
	Leftovers map[string][]string `json:"leftovers,omitempty"`
	// Peer is the last state of the other site, or nil. Silence says why it is not current, and is empty if it is.
	Peer    *State `json:"peer"`
	Silence string `json:"silence"`
}

// StateOf returns the stored part of the state of a cluster that has spec.sites and status.sites.
func StateOf(c *mysqlv1.MySQLCluster) State {
	want, s := c.Spec.Sites, c.Status.Sites
	state := State{
		Format: Format, Group: want.Group, Name: want.Self, Role: s.Role, Primary: s.Primary, Ticket: s.Ticket,
		PeerTicket: s.PeerTicket, Timeline: s.Timeline, Closed: parse(s.ClosedGTIDSet), Local: value(parse(&s.LocalGTIDSet)),
		SourceTimeline: s.SourceTimeline, SuspendedBy: s.SuspendedBy, Unverified: unverifiedIndexes(c),
		Version: cmp.Or(ptr.Deref(c.Status.MySQL, mysqlv1.MySQLStatus{}).Version, c.Spec.Version),
	}
	state.Differs = standbyDifference(c)
	if !forceRequested(c) {
		state.Wanted = want.Primary
	}
	if ha := c.Status.HA; ha != nil && !ha.Bootstrapped && ha.Bootstrapping != "" && ha.Following {
		state.Closed = &gtid.Set{}
	}
	if b := c.Spec.Bootstrap; b != nil && b.Recovery != nil && b.Recovery.Standby {
		state.Joined, state.Copied = true, s.Timeline == "" || c.Status.Origin != nil
	}
	return state
}

// Leads reports whether the site has the current data.
func (s State) Leads() bool { return s.Role == mysqlv1.SitePrimary || s.Role == mysqlv1.SiteClosing }

// Data returns the site's transactions without its no-ops.
func (s State) Data() gtid.Set { return value(s.Executed).Subtract(s.Local) }

func (s State) holdsTerm() bool { return s.Primary.Site == s.Name }

// LostSource reports whether the primary site that this one followed has been recreated without its data.
func (s State) LostSource(peer State) bool {
	return s.SourceTimeline != "" && s.SourceTimeline != peer.Timeline && !peer.Leads()
}

// Knows reports whether the site has accepted the other as its peer.
func (s State) Knows(peer State) bool {
	known, _, _ := strings.Cut(s.PeerTicket, "#")
	object, _, _ := strings.Cut(peer.Ticket, "#")
	return known == object
}

// MustFollow reports whether a cluster must refuse writes because it is a site. Only one that accepted writes before it
// became a site needs no confirmation.
func MustFollow(c *mysqlv1.MySQLCluster) bool {
	if s := c.Status.Sites; s != nil {
		return s.Role != mysqlv1.SitePrimary || !HasOwnStatus(c) || SuspensionPending(c)
	}
	ha := c.Status.HA
	return c.Spec.Sites != nil && (ha == nil || !ha.Bootstrapped || ha.Following)
}

// HasOwnStatus is false if status.sites is absent, or was copied from another object by a backup tool.
func HasOwnStatus(c *mysqlv1.MySQLCluster) bool {
	return c.Status.Sites != nil && strings.HasPrefix(c.Status.Sites.Ticket, string(c.UID)+"/")
}

// Group returns spec.sites.group, or "".
func Group(c *mysqlv1.MySQLCluster) string { return ptr.Deref(c.Spec.Sites, mysqlv1.SitesSpec{}).Group }

func parse(text *string) *gtid.Set {
	if text != nil {
		if set, err := gtid.Parse(*text); err == nil {
			return &set
		}
	}
	return nil
}

func value(set *gtid.Set) gtid.Set { return ptr.Deref(set, gtid.Set{}) }
