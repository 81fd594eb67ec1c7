// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"slices"
)

// memberList returns the primary's acknowledgement list and how many replicas a commit should wait for. The list of an
// open primary is the persisted one. A closed primary acknowledges nothing and need not wait for an absent member, so
// its list is every instance that can replicate from it.
func (c *convergence) memberList() (list []Member, others int) {
	list = []Member{c.primary.member()}
	if c.v.HA.Opened {
		for _, m := range slices.Concat(c.v.HA.InSync, c.v.HA.Joining) {
			if m.Name != c.primary.Name {
				list = append(list, m)
			}
		}
		others = len(list) - 1
		list = c.withoutReplaced(list)
	} else {
		for _, i := range c.v.Instances {
			if i.Name != c.primary.Name && c.mayReplicate(i) {
				list = append(list, i.member())
			}
		}
		others = len(list) - 1
	}
	slices.SortStableFunc(list, func(a, b Member) int { return c.ordinal(a) - c.ordinal(b) })
	return list, others
}

// withoutReplaced removes members whose data was replaced. A member that lost its volume and could not be removed from
// the set is listed beside its successor of the same name. They share one account, which can admit only one of them.
// The count is unchanged, so commits wait until the successor has joined.
func (c *convergence) withoutReplaced(list []Member) []Member {
	return slices.DeleteFunc(list, func(m Member) bool {
		i, _ := c.v.instance(m.Name)
		return i.member() != m && slices.Contains(list, i.member())
	})
}

// mayReplicate reports whether an instance can catch up with a closed primary within moments: a running member of the
// in-sync set, or a replica that is already close.
func (c *convergence) mayReplicate(i Instance) bool {
	r, live := i.live()
	if !live || c.v.needsClone(i) || i.errant() {
		return false
	}
	if slices.Contains(c.v.HA.InSync, i.member()) {
		return r.runningIntact()
	}
	s, _ := r.Server.Get()
	if m, _ := r.Marker.Get(); listed(c.report, i.member()) && c.v.orderedToReplicate(m) && !i.FenceWanted {
		return r.keepsRunning() && s.ReceiverDown <= FailureThreshold
	}
	return mayJoin(c.v, c.report, i)
}

func (c *convergence) ordinal(m Member) int {
	i, _ := c.v.instance(m.Name)
	return i.Ordinal
}

// currentAckCount returns how many replicas the primary waits for now: the stored count, or more if mysqld has not
// applied it yet.
func (c *convergence) currentAckCount(stored Marker) int {
	n := 0
	if stored.Role == RolePrimary {
		n = stored.WaitFor
	}
	if s, _ := c.report.Server.Get(); s.SourceEnabled {
		n = max(n, s.WaitFor)
	}
	return n
}

// waitFor returns how many replicas a commit waits for. The count rises by one for each new member. It falls to the
// size of the list only when that list is in effect and every remaining member has received the primary's barrier. An
// ACK from a lost member still counts for the commits that were waiting then (HA rule A3), so lowering the count
// earlier, or adding a newcomer's ACK, would release them with one copy too few. This also holds across epochs.
func (c *convergence) waitFor(stored Marker) int {
	now := c.currentAckCount(stored)
	if stored.Role == RolePrimary && stored.WaitFor == c.others && slices.Equal(stored.Members, c.members) {
		// The lower count was ordered when it was safe. Until it is applied, the server still shows the higher one, which
		// must not raise the count again.
		return c.others
	}
	if stored.Role == RolePrimary {
		for _, m := range c.members {
			if !slices.Contains(stored.Members, m) {
				now++
			}
		}
	}
	if c.shrinkComplete(stored) {
		return c.others
	}
	return max(c.others, now)
}

// shrinkComplete reports whether the desired list is in effect and every remaining member has received the barrier.
func (c *convergence) shrinkComplete(stored Marker) bool {
	if !applied(c.report) || !slices.Equal(stored.Members, c.members) {
		return false
	}
	if h, _ := peerStatus(c.report); h.BarrierHeld {
		return true
	}
	for _, m := range c.members {
		i, found := c.v.instance(m.Name)
		if m.Name == c.primary.Name {
			continue
		}
		if !found || i.incarnation() != m.Incarnation || !receivedBarrier(c.report, i) {
			return false
		}
	}
	return true
}
