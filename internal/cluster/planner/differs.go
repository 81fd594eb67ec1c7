// SPDX-License-Identifier: Apache-2.0

package planner

import "slices"

// A replica whose rows differ from the primary's still holds every acknowledged write, so it stays in the in-sync set
// until its repair begins (ADR 0101).

func (i Instance) whyDiffers() string { return i.Name + " has other data than the primary" }

// repairs reports whether a replica that differs leaves the in-sync set to be re-cloned. That is not urgent, so it
// waits until all other instances work, and the primary is free to be its donor.
func (v View) repairs(i Instance) bool {
	r, live := i.live()
	return i.Repair && live && r.keepsRunning() && r.Hang.Kind == HangNone && !i.FenceWanted && !i.Deleting &&
		v.isFreeToRepair(i) && v.copiesWithout(i) >= max(v.Spec.Replicas-1, v.HA.MinInSync, v.Spec.requiredCopies())
}

func (v View) isFreeToRepair(i Instance) bool {
	p, _, _ := v.primary()
	return v.HA.Opened && v.HA.Step == "" && !reprovisioning(v) && p.clonesTo(i) && !slices.ContainsFunc(v.Instances, func(other Instance) bool {
		r, live := other.live()
		return !live || r.Donating || r.State == StateCloning
	})
}

// isReplaced reports whether a clone may overwrite the instance's data at any moment.
func (v View) isReplaced(i Instance) bool {
	return i.incarnation() != "" && i.member() == v.HA.Reprovision
}

// needsClone reports whether an instance will not replicate with its current data.
func (v View) needsClone(i Instance) bool { return broken(i) || v.isReplaced(i) }

// whyWithheld returns why a switchover does not choose an instance without need and without being forced to, or "". It
// would make differing rows the truth, for example.
func (v View) whyWithheld(i Instance) string {
	p, r, _ := v.primary()
	switch request, asked := v.promotionRequest(); {
	case terminating(p, r) || asked && request.Force:
		return ""
	case i.Differs:
		return i.whyDiffers() + "; if its data is the right one, add --force"
	}
	return i.Withheld
}
