// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// peerPollInterval is how often a request to the peers is repeated.
const peerPollInterval = poll.Interval

// replies maps each member to its reply, or to nil if it did not respond.
type replies map[marker.Member]*wire.AskReply

// askAll asks all members except this instance, concurrently.
func (m *Manager) askAll(ctx context.Context, members []marker.Member) replies {
	var mu sync.Mutex
	var wg sync.WaitGroup
	all := replies{}
	for _, member := range members {
		if member.Name == m.cfg.Instance {
			continue
		}
		wg.Go(func() {
			reply, err := m.peers.AskRaw(ctx, member.Name)
			if err != nil {
				reply = nil
			}
			mu.Lock()
			defer mu.Unlock()
			all[member] = reply
		})
	}
	wg.Wait()
	return all
}

// laterEpochWitness names a reachable instance that knows of a later epoch, whether or not it is a member, or returns
// "". A primary that is its only member has no member to ask. If an administrator forced a promotion while it was down,
// it would otherwise reopen beside the new primary.
func (m *Manager) laterEpochWitness(ctx context.Context, rec marker.Record) string {
	return m.findWitness(ctx, rec, func(*wire.Marker) bool { return true })
}

// otherPrimaryWitness names an instance that knows of another primary in a later epoch. An epoch without a primary does
// not count, because its election may still choose this instance.
func (m *Manager) otherPrimaryWitness(ctx context.Context, rec marker.Record) string {
	return m.findWitness(ctx, rec, func(theirs *wire.Marker) bool {
		return theirs.GetPrimary() != "" && theirs.GetPrimary() != m.cfg.Instance
	})
}

// findWitness names an instance whose marker has a later epoch and satisfies the predicate.
func (m *Manager) findWitness(ctx context.Context, rec marker.Record, of func(*wire.Marker) bool) string {
	all := make([]marker.Member, naming.MaxInstances)
	for ordinal := range all {
		all[ordinal].Name = naming.Instance(m.cfg.Cluster, ordinal)
	}
	snapshot := m.askAll(ctx, all)
	for _, other := range all { // in a fixed order, so that the reported status is stable
		if theirs := snapshot[other].GetMarker(); theirs.GetClusterUid() == rec.ClusterUID && theirs.GetEpoch() > rec.Order.Epoch && of(theirs) {
			return other.Name
		}
	}
	return ""
}

// objections joins the objections against all members, or returns "" if there are none.
func (r replies) objections(against func(marker.Member, *wire.AskReply) string) string {
	var out []string
	for member, reply := range r {
		why := "is not responding"
		if reply != nil {
			why = against(member, reply)
		}
		if why != "" {
			out = append(out, member.Name+" "+why)
		}
	}
	slices.Sort(out)
	return strings.Join(out, "; ")
}

// unconfirmed lists the members that do not confirm this instance as primary, or returns "".
func (r replies) unconfirmed(rec marker.Record) string {
	return r.objections(func(member marker.Member, reply *wire.AskReply) string {
		return whyUnconfirmed(rec, member, reply.GetMarker())
	})
}

// missing lists the members that are unreachable, have different data or know of a later epoch. A newer order in the
// same epoch does not count: the operator cannot reach this instance then, but the members still replicate from it.
func (r replies) missing(rec marker.Record) string {
	return r.objections(func(member marker.Member, reply *wire.AskReply) string {
		switch {
		case reply.GetMarker().GetIncarnation() != member.Incarnation:
			return "has a different incarnation"
		case reply.GetMarker().GetEpoch() > rec.Order.Epoch:
			return "reports a later epoch"
		}
		return ""
	})
}

// lacking returns the members that did not respond or do not hold the whole set.
func (r replies) lacking(set gtid.Set) []string {
	var out []string
	for member, reply := range r {
		if held, known, err := peers.Held(reply); err != nil || !known || !held.Contains(set) {
			out = append(out, member.Name)
		}
	}
	slices.Sort(out)
	return out
}

// anyWritingRelayLog reports whether a member is still writing what it has received.
func (r replies) anyWritingRelayLog() bool {
	for _, reply := range r {
		if reply.GetWritingRelayLog() {
			return true
		}
	}
	return false
}

// allHold reports whether every other member of the stored list responded and holds the whole set.
func (r replies) allHold(rec marker.Record, self string, set gtid.Set) bool {
	all := !slices.ContainsFunc(rec.Order.Members, func(m marker.Member) bool {
		_, asked := r[m]
		return m.Name != self && !asked
	})
	return all && r.missing(rec) == "" && len(r.lacking(set)) == 0
}

// whyUnconfirmed explains why a peer's marker does not confirm this instance as primary, or returns "". A peer without
// a stored order confirms nothing.
func whyUnconfirmed(rec marker.Record, member marker.Member, peer *wire.Marker) string {
	switch {
	case peer == nil || peer.GetEpoch() == 0:
		return "has no stored command"
	case peer.GetClusterUid() != rec.ClusterUID:
		return "belongs to another cluster"
	case peer.GetIncarnation() != member.Incarnation || !peer.GetInitialized():
		return "has a different incarnation"
	case marker.Compare(peer.GetEpoch(), peer.GetRevision(), rec.Order.Epoch, rec.Order.Revision) > 0:
		return "has a newer command"
	}
	return ""
}
