// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// Counts counts events, to show that a run exercised something.
type Counts struct {
	// Plans counts decisions, and Acts those that wrote the status or sent an order.
	Plans, Acts int

	Acknowledged, Unknown, Failovers, Switchovers, Rewinds, Clones, Refusals, RefusedOrders, Losses int

	// DeletedVolumes and RetainedVolumes count what scale-in did with PVCs, and Reversals the scale-ins that were ended
	// by raising the count again.
	DeletedVolumes, RetainedVolumes, Reversals int
}

// Plus returns the sum of both counts.
func (c Counts) Plus(o Counts) Counts {
	return Counts{
		Plans: c.Plans + o.Plans, Acts: c.Acts + o.Acts,
		Acknowledged: c.Acknowledged + o.Acknowledged, Unknown: c.Unknown + o.Unknown,
		Failovers: c.Failovers + o.Failovers, Switchovers: c.Switchovers + o.Switchovers,
		Rewinds: c.Rewinds + o.Rewinds, Clones: c.Clones + o.Clones,
		Refusals: c.Refusals + o.Refusals, RefusedOrders: c.RefusedOrders + o.RefusedOrders, Losses: c.Losses + o.Losses,
		DeletedVolumes: c.DeletedVolumes + o.DeletedVolumes, RetainedVolumes: c.RetainedVolumes + o.RetainedVolumes,
		Reversals: c.Reversals + o.Reversals,
	}
}

// String lists the counts.
func (c Counts) String() string {
	return fmt.Sprintf("%d decisions, %d writes acknowledged and %d with unknown outcome, %d failovers, %d switchovers, "+
		"%d rewinds, %d clones, %d refusals, %d orders refused, %d promotions with loss",
		c.Plans, c.Acknowledged, c.Unknown, c.Failovers, c.Switchovers, c.Rewinds, c.Clones, c.Refusals, c.RefusedOrders, c.Losses)
}

// primaryChanged counts a change of the primary.
func (w *World) primaryChanged(before planner.HA) {
	if before.Step == "Switchover" {
		w.counts.Switchovers++
	} else {
		w.counts.Failovers++
	}
}
