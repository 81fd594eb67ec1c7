// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// An election needs no quorum: every member of the in-sync set holds every acknowledged write, and the primary cannot
// acknowledge anything once one member has durably stopped its receiver. Additional answers only help to choose a
// winner that the others can replicate from without a rewind or a clone.

// unelectable returns why a member of the in-sync set may not become the primary, or "" if it may.
func unelectable(v View, m Member) string {
	i, found := v.instance(m.Name)
	if !found || !i.PVC {
		return m.Name + " no longer has a volume"
	}
	r, live := i.live()
	switch {
	case !live:
		return i.whyUnreachable()
	case i.incarnation() != m.Incarnation:
		return m.Name + " holds different data than when it joined the in-sync set"
	case r.StopRequested || i.Deleting:
		return m.Name + " is shutting down"
	}
	return whyCannotBePrimary(v, i, r)
}

// whyCannotBePrimary returns why the state of a reachable member rules it out as the primary, or "" if it does not.
func whyCannotBePrimary(v View, i Instance, r Report) string {
	switch {
	case r.State != StateRunning && r.State != StateOffline && !fencedByOrder(r):
		return fmt.Sprintf("%s is %s%s", i.Name, r.State, detail(r.Why))
	case !r.Intact:
		return whyNotIntact(i, "may lack the last transactions it acknowledged")
	case r.Hang.Kind != HangNone:
		return fmt.Sprintf("%s is hung%s", i.Name, detail(r.Hang.Why))
	case broken(i):
		return whyBroken(i)
	}
	return whyRestored(v, i)
}

// fencedByOrder reports whether an instance is stopped only because an election fenced it. Its data is complete, and
// it may still be needed.
func fencedByOrder(r Report) bool {
	m, _ := r.Marker.Get()
	return r.State == StateFenced && m.Role == RoleFenced
}

// electable returns the members that may replace the primary, those among them whose mysqld is running, and why each
// other instance is not eligible.
func electable(v View) (all, running []Instance, refused map[string]string) {
	refused = map[string]string{}
	for _, i := range v.Instances {
		if i.Name == v.HA.Primary {
			continue
		}
		m, ok := v.HA.member(i.Name)
		if !ok {
			refused[i.Name] = i.Name + " is not in sync and may lack acknowledged writes"
			continue
		}
		if why := unelectable(v, m); why != "" {
			refused[i.Name] = why
			continue
		}
		all = append(all, i)
		if r, _ := i.live(); r.State == StateRunning {
			running = append(running, i)
		}
	}
	return all, running, refused
}

// answeredElection reports whether the instance has applied this epoch's order to stop replicating or to be fenced.
// The GTID sets in its report were read afterwards and do not change until the next order (HA rule A8).
func answeredElection(v View, i Instance) bool {
	r, live := i.live()
	m, ok := r.Marker.Get()
	if !live || !ok || m.Epoch != v.HA.Epoch || !hasGTIDSets(r) || !inEffect(r, m) {
		return false
	}
	return m.Role == RoleFenced || m.Role == RoleReplica && m.Source == ""
}

func inEffect(r Report, m Marker) bool {
	return r.AppliedEpoch == m.Epoch && r.AppliedRevision == m.Revision
}

// chooseWinner returns the candidate that most others can replicate from, and why each other one was not chosen. No
// candidate would lose data, so there is always a winner.
func chooseWinner(v View, answers []Instance) (winner Instance, refused map[string]string) {
	ranked := rankCandidates(v, answers)
	winner = ranked[0]
	refused = map[string]string{}
	for _, i := range ranked[1:] {
		refused[i.Name] = whyNotChosen(winner, i)
	}
	return winner, refused
}

// rankCandidates sorts the members that have answered, best first.
func rankCandidates(v View, answers []Instance) []Instance {
	return slices.SortedFunc(slices.Values(answers), func(a, b Instance) int {
		return cmp.Or(
			-compareBool(v.opensWithinBound(a, answers), v.opensWithinBound(b, answers)),
			-cmp.Compare(countCompatible(a, answers), countCompatible(b, answers)),
			-cmp.Compare(a.held().Count(), b.held().Count()),
			compareBool(a.Differs, b.Differs),
			compareBool(a.farBehind(maxFailoverLag), b.farBehind(maxFailoverLag)),
			-compareBool(a.Name == v.HA.Target, b.Name == v.HA.Target),
			compareBool(a.LastResort, b.LastResort),
			compareBool(a.evacuationWanted(), b.evacuationWanted()),
			compareBacklogs(a, b),
			cmp.Compare(a.Ordinal, b.Ordinal),
		)
	})
}

func whyNotChosen(winner, i Instance) string {
	if lacks := winner.held().Subtract(i.held()); !lacks.IsEmpty() {
		return fmt.Sprintf("%s lacks %s, which %s has", i.Name, lacks, winner.Name)
	}
	if i.Differs && !winner.Differs {
		return i.whyDiffers()
	}
	if i.catchUp() > winner.catchUp()+time.Second {
		return fmt.Sprintf("%s needs longer than %s to apply its backlog", i.Name, winner.Name)
	}
	return fmt.Sprintf("%s is an equally good candidate as %s", i.Name, winner.Name)
}

// countCompatible counts the instances that could replicate from i without a rewind or a clone.
func countCompatible(i Instance, all []Instance) int {
	n := 0
	for _, o := range all {
		if i.held().Contains(o.held()) {
			n++
		}
	}
	return n
}

// compareBool orders false before true.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}
