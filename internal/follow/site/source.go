// SPDX-License-Identifier: Apache-2.0

package site

import (
	"cmp"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// unknownTimeline is the source timeline of a recreated site whose peer has lost its data.
const unknownTimeline = "unknown"

// Source decides what a site reads of the other.
type Source struct {
	// Peer has the other site's last known Executed set. It is the zero value if no state has arrived.
	Self, Peer State
	// PeerName is the one in the spec, and Diverged is that of the Request.
	PeerName string
	Diverged bool
	// Delayed is true if the spec has a delay.
	Delayed bool
	// Found is the result of ChooseTimeline, or empty.
	Found string
}

func (s Source) known() bool { return s.Peer.Executed != nil && !s.Self.LostSource(s.Peer) }

// Follows reports whether the site applies the other's current data, from the stream or the archive.
func (s Source) Follows() bool {
	return s.known() && CheckNames(s.Self, s.PeerName, s.Peer.Group, s.Peer.Name) == "" && Follows(s.Self, s.Peer)
}

// Timeline returns the timeline to read in the archive, or "".
func (s Source) Timeline() string {
	switch {
	case s.Follows():
		return s.Peer.Timeline
	case s.Self.Role != mysqlv1.SiteForcing || s.Diverged:
		return ""
	case !s.known() && s.Self.SourceTimeline != "" && s.Self.SourceTimeline != unknownTimeline:
		return s.Self.SourceTimeline
	case CheckSeries(s.Self.Version, s.Peer.Version) != "":
		return ""
	}
	return s.Found
}

// Refusal returns why a forced promotion must not go on without the archive, or "". It takes the archive's last error.
// A recreated standby has no figures, so it would silently lose all that its delay has withheld.
func (s Source) Refusal(failure string) string {
	recreated := s.Self.SourceTimeline == unknownTimeline || s.Self.SourceTimeline == "" && (s.Self.PeerTicket == "" || s.Peer.Timeline == "")
	if s.Self.Role != mysqlv1.SiteForcing || !s.Delayed || !recreated || s.Timeline() != "" && failure == "" {
		return ""
	}
	return "the promotion waits for the transactions that the delay has withheld (" +
		cmp.Or(failure, "no archived binlogs have been found that continue this site's data") +
		"); check spec.sites.peers[0].archive, or remove spec.sites.delay to promote without them"
}

// Archived is a timeline in the other site's archive, and its transactions.
type Archived struct {
	Timeline string
	Set      gtid.Set
}

// ChooseTimeline returns the timeline that continues a site's data the furthest, or the zero value. One that lacks
// some of the data would mix two histories.
func ChooseTimeline(data gtid.Set, timelines []Archived) (best Archived) {
	for _, one := range timelines {
		if one.Set.Contains(data) && one.Set.Count() > best.Set.Count() {
			best = one
		}
	}
	return best
}
