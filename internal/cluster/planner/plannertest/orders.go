// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Deliver passes an order to its instance, which stores or refuses it (I4). The order carries the epoch and revision
// of the state it was decided from, which may be outdated. Deliver returns the reason for a refusal, or "".
func (w *World) Deliver(from planner.HA, o planner.Order) (refused string) {
	i := w.find(o.Instance)
	if i == nil || !i.up {
		return "no connection"
	}
	switch {
	case o.Kind == planner.OrderUnblock: // it has no epoch, and is not stored
		if s := i.server; s != nil && s.blockedAt > 0 {
			i.endReader()
		}
		return ""
	case i.hang.OfDisk() && o.Role != planner.RoleFenced:
		return "the order cannot be stored" // only a fence is still carried out (HA rule M12)
	case i.job != nil:
		return "the instance is being provisioned"
	case i.stopping > 0 && o.Kind != planner.OrderSetRole:
		return "the instance is stopping"
	}
	if why := i.disk.refuses(w, from, o); why != "" {
		w.counts.RefusedOrders++
		return why
	}
	w.checkObeyed(i, from)
	switch o.Kind {
	case planner.OrderInitialize:
		return i.initialize(from)
	case planner.OrderClone:
		return i.clone(from, o)
	case planner.OrderRewind:
		return i.rewind(from, o)
	case planner.OrderSetRole:
		return i.setRole(from, o)
	case planner.OrderUnblock:
	}
	return "unknown order"
}

// refuses implements I4: epoch and revision never decrease, and each epoch has one primary.
func (d *disk) refuses(w *World, from planner.HA, o planner.Order) string {
	m := &d.marker
	if !m.Initialized && m.ClusterUID != from.ClusterUID {
		return "" // leftovers of an older cluster with the same name block nothing
	}
	lower := from.Epoch < m.Epoch || from.Epoch == m.Epoch && from.Revision < m.Revision
	switch {
	case m.ClusterUID != from.ClusterUID:
		return "the order comes from another cluster"
	case lower && !w.Bug.IgnoresEpoch:
		return "the order is older than the stored one"
	case from.Epoch == m.Epoch && m.Primary != "" && from.Primary != "" && m.Primary != from.Primary && !w.Bug.TakesAnyPrimary:
		return "the order names another primary in the same epoch"
	case o.Kind == planner.OrderSetRole && o.Role == planner.RolePrimary && m.Role == planner.RolePrimary && !d.matchesBase(o):
		return "the order was decided from another list or count than the stored one"
	}
	return ""
}

// matchesBase reports whether a primary's order is based on the stored one or repeats it. Otherwise a delayed step of
// a shrink could restore a lower count.
func (d *disk) matchesBase(o planner.Order) bool {
	m := &d.marker
	return m.WaitFor == o.WaitFor && sameMembers(m.Members, o.Members) ||
		m.WaitFor == o.ReplacesWaitFor && sameMembers(m.Members, o.Replaces)
}

// sameMembers reports whether two lists have the same members in any order.
func sameMembers(a, b []planner.Member) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(m planner.Member) bool { return !slices.Contains(b, m) })
}

// storeEpoch stores the cluster UID, epoch, revision and primary of an order.
func (d *disk) storeEpoch(from planner.HA) {
	d.marker.ClusterUID, d.marker.Epoch, d.marker.Revision = from.ClusterUID, from.Epoch, from.Revision
	d.marker.Following = from.Following
	if from.Primary != "" {
		d.marker.Primary = from.Primary
	}
	d.orders++
}

func (i *Instance) setRole(from planner.HA, o planner.Order) string {
	if !i.disk.marker.Initialized {
		return "the instance is empty"
	}
	before := i.disk.marker
	i.ordered = i.w.now
	m := &i.disk.marker
	m.Role, m.InSync, m.MinInSync = o.Role, o.InSync, o.MinInSync
	m.Members, m.WaitFor, m.Open, m.Drain = o.Members, o.WaitFor, o.Open, o.Drain
	m.Source, m.Acking = o.Source, o.Acking
	orders := i.disk.orders
	i.disk.storeEpoch(from)
	if same(before, *m) {
		i.disk.orders = orders // a repeated order is still in effect
	} else {
		i.changed()
	}
	if before.Source != m.Source {
		i.errantCheck = errantCheck{}
		if i.spaceLow && m.Source != "" {
			i.endBackup()
		}
	}
	if o.Role == planner.RolePrimary {
		i.confirmed = true
		if slices.Equal(o.InSync, []planner.Member{i.member()}) {
			i.disk.relayLogSuspect, i.disk.wasPrimary = false, true // the only member cannot lack an acknowledged write
		}
		if i.server != nil && !i.server.isPrimary {
			i.recipients = 0 // the winner must apply, so it stops being a donor (HA rule M9)
		}
	}
	i.schedulePass(i.w.soon())
	return ""
}

// same reports whether two markers describe the same role.
func same(a, b planner.Marker) bool {
	return a.Epoch == b.Epoch && a.Revision == b.Revision && a.Primary == b.Primary && a.Role == b.Role &&
		a.WaitFor == b.WaitFor && a.Open == b.Open && a.Drain == b.Drain && a.Source == b.Source && a.Acking == b.Acking &&
		slices.Equal(a.Members, b.Members)
}
