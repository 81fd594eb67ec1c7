// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"slices"
)

// withUnblock orders the members to kill the sessions that block their appliers, while a change of the primary waits
// for them. One idle transaction on each replica would otherwise postpone a failover for a minute, and a drain forever.
//
// The blocked time is not simply discounted, because the statement that waits may itself take an hour (ADR 0096).
func withUnblock(v View, d Decision) Decision {
	if d.Persist != nil || !slices.ContainsFunc(v.Instances, Instance.blocked) || !v.awaitsAppliers() {
		return d
	}
	_, running, _ := electable(v)
	for _, i := range running {
		if i.blocked() {
			d.Orders, d.Wait = append(d.Orders, Order{Kind: OrderUnblock, Instance: i.Name}), cmp.Or(d.Wait, requeueInterval)
		}
	}
	return d
}

func (i Instance) blocked() bool {
	r, live := i.live()
	return live && r.Blocked
}

// awaitsAppliers reports whether the primary is to be replaced, and no replacement is under way.
func (v View) awaitsAppliers() bool {
	switch {
	case !v.HA.Bootstrapped || v.HA.Step == stepElect || v.HA.Step == stepSwitchover:
		return false
	case assessPrimary(v).dead || assessIsolated(v).dead || v.promotionOverdue():
		return true
	}
	return v.lacksSwitchoverTarget()
}

func (v View) lacksSwitchoverTarget() bool {
	p, r, live := v.primary()
	if !live || !v.HA.Opened || !leaving(p, r) && !p.Outdated {
		return false
	}
	// Killing a reader does not help while the switchover waits for something else.
	if v.inSwitchoverCooldown(p, r) || v.awaitsStatement(r) {
		return false
	}
	targets, enough := autoSwitchoverTargets(v, r)
	return enough && len(targets) == 0
}
