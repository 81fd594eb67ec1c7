// SPDX-License-Identifier: Apache-2.0

package instance

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/instance/marker"
	"github.com/keelson-dev/mysql-operator/internal/instance/peers"
	"github.com/keelson-dev/mysql-operator/internal/instance/poll"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// peerPollInterval is how often the same is asked of the peers again.
const peerPollInterval = poll.Interval

// replies are what the others on a list answered, nil for one that did not.
type replies map[marker.Member]*wire.AskReply

// askAll asks all of them but this instance.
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

// laterEpochWitness names an instance that has heard of a later epoch, in the stored list or not; empty when none that answers has. A primary that was alone in its
// list came back after a person had made another one the primary, accepting the loss of it; there was nobody to ask, and it opened beside that one.
func (m *Manager) laterEpochWitness(ctx context.Context, rec marker.Record) string {
	return m.findWitness(ctx, rec, func(*wire.Marker) bool { return true })
}

// otherPrimaryWitness names an instance that knows another primary of a later epoch. An epoch that has only begun may end with this one.
func (m *Manager) otherPrimaryWitness(ctx context.Context, rec marker.Record) string {
	return m.findWitness(ctx, rec, func(theirs *wire.Marker) bool {
		return theirs.GetPrimary() != "" && theirs.GetPrimary() != m.cfg.Instance
	})
}

// findWitness names an instance that has heard of a later epoch, and of something in it.
func (m *Manager) findWitness(ctx context.Context, rec marker.Record, of func(*wire.Marker) bool) string {
	all := make([]marker.Member, naming.MaxInstances)
	for ordinal := range all {
		all[ordinal].Name = naming.Instance(m.cfg.Cluster, ordinal)
	}
	snapshot := m.askAll(ctx, all)
	for _, other := range all { // in this order: the status must not change from one look to the next
		if theirs := snapshot[other].GetMarker(); theirs.GetClusterUid() == rec.ClusterUID && theirs.GetEpoch() > rec.Order.Epoch && of(theirs) {
			return other.Name
		}
	}
	return ""
}

// objections returns what speaks against each member; empty when nothing does.
func (r replies) objections(against func(marker.Member, *wire.AskReply) string) string {
	var out []string
	for member, reply := range r {
		why := "does not answer"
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

// unconfirmed says who does not confirm that this instance is still the primary; empty when all do.
func (r replies) unconfirmed(rec marker.Record) string {
	return r.objections(func(member marker.Member, reply *wire.AskReply) string {
		return whyUnconfirmed(rec, member, reply.GetMarker())
	})
}

// missing says who is out of reach, has other data, or has heard of another epoch. A newer order of this epoch is no reason:
// the operator cannot reach this instance then, and all the others go on with it.
func (r replies) missing(rec marker.Record) string {
	return r.objections(func(member marker.Member, reply *wire.AskReply) string {
		switch {
		case reply.GetMarker().GetIncarnation() != member.Incarnation:
			return "is another incarnation"
		case reply.GetMarker().GetEpoch() > rec.Order.Epoch:
			return "has heard of another epoch"
		}
		return ""
	})
}

// lacking names those who did not answer, or do not hold all of the set.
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

// allHold tells that every member of the stored list but this instance answered, and holds all of the set.
func (r replies) allHold(rec marker.Record, self string, set gtid.Set) bool {
	all := !slices.ContainsFunc(rec.Order.Members, func(m marker.Member) bool {
		_, asked := r[m]
		return m.Name != self && !asked
	})
	return all && r.missing(rec) == "" && len(r.lacking(set)) == 0
}

// whyUnconfirmed tells why what a peer has stored does not confirm that this instance is still the primary; empty when it
// does. An instance that has stored nothing confirms nothing.
func whyUnconfirmed(rec marker.Record, member marker.Member, peer *wire.Marker) string {
	switch {
	case peer == nil || peer.GetEpoch() == 0:
		return "has stored no order"
	case peer.GetClusterUid() != rec.ClusterUID:
		return "belongs to another cluster"
	case peer.GetIncarnation() != member.Incarnation || !peer.GetInitialized():
		return "is another incarnation"
	case marker.Compare(peer.GetEpoch(), peer.GetRevision(), rec.Order.Epoch, rec.Order.Revision) > 0:
		return "has stored a newer order"
	}
	return ""
}
