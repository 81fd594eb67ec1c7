// SPDX-License-Identifier: Apache-2.0

package planner

// A replica applies nothing while it is a donor, so its relay logs can fill its volume. Its receiver is stopped only
// after it has left the in-sync set, because commits would otherwise wait. A donor that stays in the set aborts the
// clone itself.

const whyDonorPaused = " is a donor and has little space for relay logs, so it replicates again after the backup or clone"

func (i Instance) fillsWithRelayLogs() bool {
	r, _ := i.live()
	return r.Donating && r.DonorSpaceLow
}

// canSpareDonor reports whether minInSync members work without the donor. That also applies with Preferred: a backup
// is no reason to accept writes with fewer copies.
func (v View) canSpareDonor(donor Instance) bool {
	return v.HA.Opened && v.copiesWithout(donor) >= max(v.HA.MinInSync, v.Spec.MinInSync)
}

// copiesWithout counts the other members of the in-sync set that work.
func (v View) copiesWithout(i Instance) (copies int) {
	p, r, _ := v.primary()
	for _, m := range v.HA.InSync {
		if _, lost := memberLost(v, r, m); m.Name == p.Name || m.Name != i.Name && !lost {
			copies++
		}
	}
	return copies
}

// pausesDonor reports whether a donor's receiver must be stopped. A paused donor that gets a source again aborts its
// clone, so one that is needed is paused and then resumed.
func (c *convergence) pausesDonor(i Instance, m Marker) bool {
	switch {
	case !i.fillsWithRelayLogs() || c.v.HA.lists(i.member()):
		return false
	case c.v.canSpareDonor(i):
		return !c.acking(i, m)
	}
	return m.Source != ""
}

// tooLoadedToDonate reports whether a replica lags, or has no space for the relay logs of another clone.
func (r Report) tooLoadedToDonate() bool {
	s, _ := r.Server.Get()
	lag, _ := s.Lag.Get()
	return r.DonorSpaceLow || lag > maxDonorLag && !r.Donating
}
