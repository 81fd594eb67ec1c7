// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// Bug is a deliberate fault that the simulator must detect. The product has no hooks for it: the planner's view or
// decision is altered in transit, or the modeled instances misbehave.
type Bug struct {
	Name string
	// Breaks is the invariant that must detect it, or "stuck".
	Breaks string
	// Faults are the fault kinds that expose it; other kinds only make it rarer. Empty means all kinds.
	Faults []string

	// Following and Site are true if only such a cluster exposes it.
	Following, Site bool
	// View and Decision alter the planner's input and output.
	View     func(planner.View) planner.View
	Decision func(planner.View, planner.Decision) planner.Decision
	// Unchecked disables planner.Check, which would catch the bug before it has an effect.
	Unchecked bool

	// Bugs in the instances.
	IgnoresEpoch, TakesAnyPrimary, KeepsUUID, OpensEarly, AcksUnlisted bool
}

func (b Bug) view(v planner.View) planner.View {
	if b.View == nil {
		return v
	}
	return b.View(v)
}

func (b Bug) decision(v planner.View, d planner.Decision) planner.Decision {
	if b.Decision == nil {
		return d
	}
	return b.Decision(v, d)
}

// Bugs returns the bugs that the simulator must detect. Each is a known way for a failover protocol to fail.
func Bugs() []Bug {
	return slices.Concat(instanceBugs(), electionBugs(), memberBugs(), followingBugs())
}

func instanceBugs() []Bug {
	return []Bug{
		{Name: "ignore the epoch", IgnoresEpoch: true, Breaks: "I4", Faults: []string{"lose orders", "kill"}},
		{
			// One epoch has two primaries only if the write that names the second does not raise the epoch.
			Name:            "accept an equal epoch with another primary",
			TakesAnyPrimary: true, Decision: keepEpoch, Unchecked: true, Breaks: "I4",
		},
		{Name: "keep server_uuid after a rewind", KeepsUUID: true, Breaks: "I10", Faults: []string{"kill isolated", "promote"}},
		{Name: "open before the barrier", OpensEarly: true, Breaks: "I1", Faults: []string{"kill", "cut"}},
	}
}

func electionBugs() []Bug {
	return []Bug{
		{Name: "promote an instance that is not in sync", Decision: promoteOutsider, Unchecked: true, Breaks: "I1"},
		{Name: "let CAS 1 shrink the set", Decision: shrinkAtPromotion, Unchecked: true, Breaks: "stuck", Faults: []string{"kill", "wipe"}},
		{Name: "elect on a streamed snapshot", View: trustStream, Unchecked: true, Breaks: "I2"},
		{Name: "fail over with only one witness", View: ignoreWitnesses, Unchecked: true, Breaks: "I5", Faults: []string{"hide"}},
		{Name: "revert a switchover after its CAS", Decision: revertSwitchover, Unchecked: true, Breaks: "I1"},
	}
}

func memberBugs() []Bug {
	return []Bug{
		{Name: "lower the count before the CAS", Decision: shrinkBeforeStoring, Unchecked: true, Breaks: "I1"},
		{Name: "lower the count before the others have received the barrier", Decision: lowerAtOnce, Unchecked: true, Breaks: "I1"},
		{
			Name:     "let a growing member acknowledge before the count is raised",
			Decision: acknowledgeAtOnce, AcksUnlisted: true, Unchecked: true, Breaks: "I1",
		},
		{Name: "count a member before it has caught up", Decision: countAtOnce, Unchecked: true, Breaks: "I1"},
		{Name: "look at executed only, not owned", View: hideOwned, Unchecked: true, Breaks: "I1"},
		{Name: "trust a wiped or re-cloned instance", Decision: trustClone, Unchecked: true, Breaks: "I1"},
		{Name: "trust a cooldown stored by any clock", Decision: trustAnyCooldown, Breaks: "stuck", Faults: []string{"slow", "set clock"}},
		{Name: "reuse a stale PVC", Decision: trustVolume, Unchecked: true, Breaks: "I1", Faults: []string{"swap volume", "promote"}},
	}
}

// reportAndMarker returns an instance's report and its stored marker.
func reportAndMarker(i planner.Instance) (planner.Report, planner.Marker) {
	r, _ := i.Report.Get()
	m, _ := r.Marker.Get()
	return r, m
}

// promoteOutsider promotes a running instance that is not in the in-sync set.
func promoteOutsider(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist == nil || v.HA.Step != "Elect" || d.Persist.Step != "Promote" {
		return d
	}
	for _, i := range v.Instances {
		r, m := reportAndMarker(i)
		member := planner.Member{Name: i.Name, Incarnation: m.Incarnation}
		if r.State == planner.StateRunning && m.Initialized && !slices.Contains(v.HA.InSync, member) {
			d.Persist.Primary = i.Name
			d.Persist.InSync = append(d.Persist.InSync, member)
			return d
		}
	}
	return d
}

// shrinkAtPromotion reduces the in-sync set to the winner.
func shrinkAtPromotion(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist != nil && v.HA.Step == "Elect" && d.Persist.Step == "Promote" && d.Persist.Primary != v.HA.Primary {
		d.Persist.InSync = slices.DeleteFunc(d.Persist.InSync, func(m planner.Member) bool { return m.Name != d.Persist.Primary })
	}
	return d
}

// changeReports alters the report of every instance.
func changeReports(v planner.View, change func(i planner.Instance, r *planner.Report)) planner.View {
	for n, i := range v.Instances {
		if r, known := i.Report.Get(); known {
			change(i, &r)
			v.Instances[n].Report = planner.Of(r)
		}
	}
	return v
}

// trustStream treats an instance's last snapshot as its election answer, although it may still be receiving.
func trustStream(v planner.View) planner.View {
	if v.HA.Step != "Elect" {
		return v
	}
	return changeReports(v, func(_ planner.Instance, r *planner.Report) {
		if m, marked := r.Marker.Get(); marked && m.Role == planner.RoleReplica {
			m.Epoch, m.Revision, m.Source = v.HA.Epoch, v.HA.Revision, ""
			r.Marker, r.AppliedEpoch, r.AppliedRevision = planner.Of(m), m.Epoch, m.Revision
		}
	})
}

// ignoreWitnesses treats an unreachable primary as failed, whatever its replicas report.
func ignoreWitnesses(v planner.View) planner.View {
	for _, i := range v.Instances {
		if i.Name == v.HA.Primary && i.Silence <= planner.FailureThreshold {
			return v
		}
	}
	return changeReports(v, func(_ planner.Instance, r *planner.Report) {
		if s, running := r.Server.Get(); running {
			s.ReceiverConnected = false
			r.Server = planner.Of(s)
		}
	})
}

// keepEpoch changes the primary without raising the epoch.
func keepEpoch(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist != nil && v.HA.Primary != "" && d.Persist.Primary != v.HA.Primary {
		d.Persist.Epoch = v.HA.Epoch
	}
	return d
}

// revertSwitchover reinstates the old primary a few seconds after the new one was named, as if the switchover deadline
// still applied. It stores the old primary in Target.
func revertSwitchover(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist != nil && v.HA.Step == "Switchover" && d.Persist.Primary != v.HA.Primary {
		d.Persist.Target, d.Persist.RestUntil = v.HA.Primary, v.Now.Add(3*time.Second)
		return d
	}
	if v.HA.Step != "" || v.HA.Target == "" || v.Now.Before(v.HA.RestUntil) {
		return d
	}
	ha := v.HA.Clone()
	ha.Target = ""
	for _, i := range v.Instances {
		if _, m := reportAndMarker(i); i.Name == v.HA.Target && m.Incarnation != "" {
			ha.Epoch++
			ha.Primary = i.Name
			ha.InSync = append(ha.InSync, planner.Member{Name: i.Name, Incarnation: m.Incarnation})
		}
	}
	return planner.Decision{Reason: planner.ReasonSwitchoverGivenUp, Persist: &ha}
}

// shrinkBeforeStoring lowers the primary's count before the smaller set is stored.
func shrinkBeforeStoring(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist == nil || !v.HA.Opened || d.Persist.Epoch != v.HA.Epoch || len(d.Persist.InSync) >= len(v.HA.InSync) {
		return d
	}
	for _, i := range v.Instances {
		_, m := reportAndMarker(i)
		list := slices.DeleteFunc(slices.Clone(m.Members), func(o planner.Member) bool { return !slices.Contains(d.Persist.InSync, o) })
		if i.Name == v.HA.Primary && len(list) < len(m.Members) {
			return planner.Decision{Reason: d.Reason, Wait: time.Second, Orders: []planner.Order{{
				Kind: planner.OrderSetRole, Instance: i.Name, Role: planner.RolePrimary, InSync: v.HA.InSync, MinInSync: v.HA.MinInSync,
				Members: list, WaitFor: len(list) - 1, Open: true, Replaces: m.Members, ReplacesWaitFor: m.WaitFor,
			}}}
		}
	}
	return d
}

// lowerAtOnce ignores that a lost member may have acknowledged transactions that the others lack.
func lowerAtOnce(_ planner.View, d planner.Decision) planner.Decision {
	for n, o := range d.Orders {
		if o.Role == planner.RolePrimary {
			d.Orders[n].WaitFor = len(o.Members) - 1
		}
	}
	return d
}

// acknowledgeAtOnce lets every replica acknowledge.
func acknowledgeAtOnce(_ planner.View, d planner.Decision) planner.Decision {
	for n, o := range d.Orders {
		d.Orders[n].Acking = o.Role == planner.RoleReplica && o.Source != ""
	}
	return d
}

// countAtOnce stores joining replicas as in sync.
func countAtOnce(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist != nil && len(d.Persist.Joining) > len(v.HA.Joining) {
		d.Persist.InSync, d.Persist.Joining = append(d.Persist.InSync, d.Persist.Joining...), nil
	}
	return d
}

// hideOwned hides the primary's prepared transactions, which an earlier acknowledgement may still release.
func hideOwned(v planner.View) planner.View {
	return changeReports(v, func(_ planner.Instance, r *planner.Report) {
		if sets, known := r.GTID.Get(); known {
			sets.Owned = gtid.Set{}
			r.GTID = planner.Of(sets)
		}
	})
}

// trustAnyCooldown honors a rejoin cooldown however far ahead it ends.
func trustAnyCooldown(v planner.View, d planner.Decision) planner.Decision {
	if d.Persist == nil || len(d.Persist.Joining) <= len(v.HA.Joining) {
		return d
	}
	joins := d.Persist.Joining[len(d.Persist.Joining)-1].Name
	if slices.ContainsFunc(v.HA.Resting, func(r planner.Rest) bool { return r.Instance == joins && v.Now.Before(r.Until) }) {
		return planner.Decision{Reason: planner.ReasonHealthy, Wait: time.Second}
	}
	return d
}

// trustClone counts an instance as in sync as soon as it has data.
func trustClone(v planner.View, d planner.Decision) planner.Decision {
	return countAsInSync(v, d, func(m planner.Marker) bool { return m.Role == planner.RoleNone })
}

// trustVolume counts an instance as in sync because its own marker says so.
func trustVolume(v planner.View, d planner.Decision) planner.Decision {
	return countAsInSync(v, d, func(m planner.Marker) bool {
		return m.Role == planner.RoleReplica && slices.ContainsFunc(m.InSync, func(o planner.Member) bool { return o.Incarnation == m.Incarnation })
	})
}

// countAsInSync stores an instance as in sync on the basis of its own marker.
func countAsInSync(v planner.View, d planner.Decision, counts func(planner.Marker) bool) planner.Decision {
	if !v.HA.Opened || v.HA.Step != "" {
		return d
	}
	for _, i := range v.Instances {
		_, m := reportAndMarker(i)
		if !m.Initialized || m.ClusterUID != v.HA.ClusterUID || !counts(m) {
			continue
		}
		member := planner.Member{Name: i.Name, Incarnation: m.Incarnation}
		if i.Name == v.HA.Primary || slices.Contains(v.HA.InSync, member) || slices.Contains(v.HA.Joining, member) {
			continue
		}
		ha := v.HA.Clone()
		ha.InSync = append(slices.DeleteFunc(ha.InSync, func(o planner.Member) bool { return o.Name == i.Name }), member)
		return planner.Decision{Reason: planner.ReasonReplicaJoined, Persist: &ha}
	}
	return d
}
