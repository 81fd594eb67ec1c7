// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// adopt takes over data that the status does not describe: the MySQLCluster was deleted with Retain and recreated, the
// namespace or etcd was restored, or a running adoption lost its chosen primary. It does not apply when the status is
// newer than every stored marker (HA rules B7, F3).
func adopt(v View) (Decision, bool) {
	if !mustAdopt(v) {
		return Decision{}, false
	}
	if facts := mixedClusters(v); len(facts) > 0 {
		return refuse(ReasonMixedClusters, facts), true
	}
	newest, from := newestMarker(v)
	if better, found := betterSeed(v); found {
		ha := adoptedState(v, newest, better)
		return Decision{
			Reason: ReasonAdopting, Because: []string{better + " has more transactions than the instance that was chosen"}, Persist: &ha,
			Available: Of(false), Progressing: true,
		}, true
	}
	d := adoptWithoutLoss(v, newest, from)
	if req, open := v.pendingRequest(); open && req.AcceptDataLoss && d.Persist == nil {
		return adoptOnRequest(v, newest, req), true
	}
	return d, true
}

// adoptWithoutLoss adopts the data if no acknowledged write is missing. Otherwise it reports what may be missing.
func adoptWithoutLoss(v View, newest Marker, from string) Decision {
	if waiting := unknownVolumes(v); len(waiting) > 0 {
		return waitFor(ReasonWaitingToAdopt, waiting)
	}
	list, minimum := newest.InSync, newest.MinInSync
	if len(list) == 0 {
		// Between Initialize and the first role, only the marker exists. The initialized instance is the only member.
		list, minimum = []Member{{Name: from, Incarnation: newest.Incarnation}}, 1
	}
	// minInSync may have been lowered while the remaining instances were down. Only the spec records that.
	winner, facts, ok := chooseSeed(v, newest, list, min(minimum, v.Spec.requiredCopies()))
	if !ok {
		return refuse(ReasonAdoptRefused, facts)
	}
	ha := adoptedState(v, newest, winner)
	first, _ := v.instance(winner)
	if r, _ := first.live(); !r.Intact {
		list = []Member{first.member()} // as the only member, it becomes intact without catching up from a source
	}
	ha.InSync, ha.MinInSync = list, max(minimum, v.Spec.requiredCopies())
	ha.Kept = append(ha.Kept, unlistedWithExtraData(v, list, winner)...)
	if newest.Epoch > v.HA.Epoch {
		// The status may predate an accepted data loss. Its watermark would then make the winner look as if it had been
		// restored from an older copy.
		ha.Watermark = ha.Watermark.Intersect(first.held())
	}
	return Decision{
		Reason: ReasonAdopting, Because: facts, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// unlistedWithExtraData returns the instances that are not in the last in-sync set and have more than the winner. The
// lost status may have recorded a data loss that was accepted while they were down. They may then hold acknowledged
// writes, which only the user may discard.
func unlistedWithExtraData(v View, list []Member, winner string) []Member {
	var out []Member
	first, _ := v.instance(winner)
	for _, i := range v.Instances {
		m := i.member()
		known := m.Incarnation == "" || slices.Contains(list, m) || v.HA.Keeps(m) || first.held().Contains(i.held())
		if !known && !i.ackedWritesHeldBy(first) {
			out = append(out, m)
		}
	}
	return out
}

// ackedWritesHeldBy reports whether other holds every acknowledged write of i, although i appears to have more. Either
// i replicates from other and its report is newer, or other was in sync while i was the primary. A replica that was
// only joining does not qualify: it may lack thousands of writes.
func (i Instance) ackedWritesHeldBy(other Instance) bool {
	r, _ := i.live()
	m, _ := i.marker()
	s, _ := r.Server.Get()
	return s.ReceiverConnected && replicatesFrom(r, other.Name) || m.Role == RolePrimary && slices.Contains(m.InSync, other.member())
}

// adoptOnRequest handles a request to adopt without the missing volumes. The last primary is unknown, so any
// unreachable instance may be a primary that is still running.
func adoptOnRequest(v View, newest Marker, req Request) Decision {
	if why := cmp.Or(unpromotable(v, req.Promote, newest.ClusterUID), whyBetterCandidate(v, req.Promote)); why != "" {
		return refuseRequest(v, req, why)
	}
	may := slices.Clone(newest.InSync)
	for _, i := range v.Instances {
		may = append(may, i.member())
	}
	if n := slices.IndexFunc(may, v.mayStillRun); n >= 0 && !req.Force {
		return refuseRequest(v, req, v.whyForceRequired(may[n].Name))
	}
	return adoptWithLoss(v, newest, req)
}

// adoptedState returns the state of an adopted cluster. The primary is closed until enough replicas hold its data.
func adoptedState(v View, newest Marker, winner string) HA {
	ha := v.HA.Clone()
	ha.ClusterUID, ha.Following = newest.ClusterUID, newest.Following || v.Standby
	ha.Bootstrapped, ha.Bootstrapping = true, ""
	ha.Epoch = max(highestEpoch(v), v.HA.Epoch) + adoptionEpochGap
	ha.Revision = max(newest.Revision, v.HA.Revision)
	setPrimary(&ha, winner)
	ha.Reprovision = Member{}
	ha.Step, ha.StepDeadline = stepAdopt, v.Now.Add(adoptDeadline)
	return ha
}

// adoptWithLoss adopts without the volumes whose loss the user has accepted. Their data is kept if they return.
func adoptWithLoss(v View, newest Marker, req Request) Decision {
	i, _ := v.instance(req.Promote)
	ha := adoptedState(v, newest, i.Name)
	ha.Kept = keepOthers(v, newest.InSync, i)
	ha.InSync, ha.MinInSync, ha.Answered = []Member{i.member()}, v.Spec.requiredCopies(), req.ID
	ha.Watermark = ha.Watermark.Intersect(i.held())
	return Decision{
		Reason: ReasonPromotedWithLoss, Because: []string{withLoss(i.Name)}, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// adoptionEpochGap is how much an adoption raises the epoch. The lost status may have started epochs that no volume
// has stored, and an order from one of them may still be in flight. If that epoch were reused, the receiver of the
// order would refuse the new primary. Each such epoch needs a status write followed by an operator crash, so 100 is a
// safe margin.
const adoptionEpochGap = 100

// betterSeed returns a member that has a strict superset of the chosen primary's transactions, which happens when its
// report was stale at the time of the choice. Nothing has been acknowledged since, so the choice can be repeated.
func betterSeed(v View) (name string, found bool) {
	if v.HA.Step != stepAdopt {
		return "", false
	}
	p, r, _ := v.primary()
	if !applied(r) || !hasGTIDSets(r) {
		return "", false
	}
	members, _ := intactMembers(v, v.HA.InSync)
	for _, i := range members {
		if holdsAll(i, members) && !p.held().Contains(i.held()) {
			return i.Name, true
		}
	}
	return "", false
}

func mustAdopt(v View) bool {
	if !v.HA.Bootstrapped && v.HA.Bootstrapping != "" {
		// During a bootstrap, the first instance stores a marker with this UID before the status records it. Data with any
		// other UID is on a volume that has returned.
		return slices.ContainsFunc(v.Instances, func(i Instance) bool {
			m, _ := i.marker()
			return m.Initialized && m.ClusterUID != v.HA.ClusterUID
		})
	}
	if !v.HA.Bootstrapped {
		return slices.ContainsFunc(v.Instances, func(i Instance) bool { return i.incarnation() != "" })
	}
	_, better := betterSeed(v)
	return better || statusBehind(v) || adoptionLostItsPrimary(v)
}

// statusBehind reports whether an instance has stored a later decision than the status, which means that the status
// was restored from an older copy. Adoption writes by compare-and-swap, so a status read from a stale cache causes a
// conflict, not an adoption.
func statusBehind(v View) bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool {
		m, ok := i.marker()
		return ok && m.ClusterUID == v.HA.ClusterUID && markerAheadOfStatus(m, v.HA)
	})
}

func markerAheadOfStatus(m Marker, ha HA) bool {
	return m.Epoch > ha.Epoch || m.Epoch == ha.Epoch && m.Revision > ha.Revision
}

// adoptionLostItsPrimary reports whether the data of the chosen primary is gone. Nothing has been acknowledged since
// the adoption began, so another member of the same set may be chosen.
func adoptionLostItsPrimary(v View) bool {
	if v.HA.Step != stepAdopt {
		return false
	}
	of, ok := v.HA.primaryMember()
	i, found := v.instance(v.HA.Primary)
	if !ok || !found {
		return ok && !found
	}
	r, live := i.live()
	reset := !r.Intact && len(v.HA.InSync) > 1
	return live && (r.State == StateEmpty || reset || i.incarnation() != "" && i.incarnation() != of.Incarnation)
}

// mixedClusters lists the cluster UIDs when the volumes hold data of more than one cluster.
func mixedClusters(v View) []string {
	var facts, uids []string
	for _, i := range v.Instances {
		m, ok := i.marker()
		if !ok || !m.Initialized {
			continue
		}
		facts = append(facts, fmt.Sprintf("%s holds data of cluster %s", i.Name, m.ClusterUID))
		if !slices.Contains(uids, m.ClusterUID) {
			uids = append(uids, m.ClusterUID)
		}
	}
	if len(uids) < 2 {
		return nil
	}
	return append(facts, "delete the PVCs that do not belong to this cluster")
}

// unknownVolumes returns one message for each volume whose content is unknown. Such a volume may hold the newest data.
func unknownVolumes(v View) []string {
	var waiting []string
	for _, i := range v.Instances {
		r, live := i.live()
		switch {
		case live:
			if why := contentUnknown(i, r); why != "" {
				waiting = append(waiting, why)
			}
		case i.Unbound:
		case i.PVC && i.Ordinal >= v.Spec.Replicas:
			waiting = append(waiting, i.whyPVCWithoutPod())
		default:
			waiting = append(waiting, i.whyNoReport())
		}
	}
	slices.Sort(waiting)
	return waiting
}

// contentUnknown returns why a reachable instance cannot report what it holds, or "" if it can.
func contentUnknown(i Instance, r Report) string {
	switch {
	case r.State == StateQuarantined:
		return fmt.Sprintf("%s cannot be used%s", i.Name, detail(r.Why))
	case r.State == StateEmpty || hasGTIDSets(r):
		return ""
	}
	return fmt.Sprintf("%s has not determined its GTID sets yet (%s)%s", i.Name, r.State, detail(r.Why))
}

// whyPVCWithoutPod returns the message for a PVC that no pod of this cluster mounts. It does not suggest deleting the
// PVC, because the adoption may need that volume.
func (i Instance) whyPVCWithoutPod() string {
	return fmt.Sprintf("the PVC of %s may hold acknowledged writes and has no pod to read it: increase spec.replicas to %d", i.Name, i.Ordinal+1)
}

func hasGTIDSets(r Report) bool {
	_, known := r.GTID.Get()
	return known
}

// newestMarker returns the marker with the highest (epoch, revision) and the instance that stores it. A marker without
// a role belongs to newly initialized or cloned data and has no in-sync set, so it counts only if there is no other.
func newestMarker(v View) (newest Marker, from string) {
	for _, i := range v.Instances {
		m, ok := i.marker()
		if !ok || !m.Initialized {
			continue
		}
		if from == "" || newerMarker(m, newest) {
			newest, from = m, i.Name
		}
	}
	return newest, from
}

func newerMarker(m, than Marker) bool {
	if ordered, before := m.Role != RoleNone, than.Role != RoleNone; ordered != before {
		return ordered
	}
	return m.Epoch > than.Epoch || m.Epoch == than.Epoch && m.Revision > than.Revision
}

// highestEpoch returns the highest epoch that any instance has stored. Every instance must accept the new one.
func highestEpoch(v View) int64 {
	var highest int64
	for _, i := range v.Instances {
		if m, ok := i.marker(); ok {
			highest = max(highest, m.Epoch)
		}
	}
	return highest
}

// chooseSeed chooses the primary after a full outage, among the intact members of the newest stored in-sync set. It
// prefers the last primary if that has everything the others have, and otherwise takes the member that does.
//
// The newest stored set may be older than the last effective one, which may have been smaller. That set always had at
// least minimum members. So while fewer than minimum are missing, one of the remaining members was in it, and the
// superset holds every acknowledged write.
//
// A member that still names another primary was deposed or replicated from a deposed primary. Its extra transactions
// are unacknowledged and must not block the choice.
func chooseSeed(v View, newest Marker, list []Member, minimum int) (winner string, facts []string, ok bool) {
	last := newest.Primary
	present, missing := intactMembers(v, list)
	if len(missing) >= max(1, minimum) {
		return "", append(missing, fmt.Sprintf(
			"each acknowledged write was held by at least %d instances, and %d members of the last in-sync set are missing: "+
				"restore a missing volume", minimum, len(missing))), false
	}
	if len(present) == 0 {
		return "", append(missing, "no member of the last in-sync set has reported with its data"), false
	}
	present = withoutDeposed(present, newest)
	for _, i := range sortPreferring(present, last) {
		if holdsAll(i, present) {
			return i.Name, append(missing, fmt.Sprintf("%s has every transaction of the last in-sync set", i.Name)), true
		}
	}
	for _, i := range present {
		missing = append(missing, fmt.Sprintf("%s has transactions that another member lacks", i.Name))
	}
	return "", append(missing, "no member has all transactions; choose the instance to promote manually"), false
}

// withoutDeposed removes the instances that name a different primary than the newest marker. If all of them do, the
// newest epoch was never opened and any of them is eligible.
func withoutDeposed(present []Instance, newest Marker) []Instance {
	rest := slices.DeleteFunc(slices.Clone(present), func(i Instance) bool {
		m, _ := i.marker()
		return m.Epoch < newest.Epoch && m.Primary != newest.Primary
	})
	if len(rest) == 0 {
		return present
	}
	return rest
}

// intactMembers returns the members that report with the listed incarnation and are intact, and why each other member
// is missing.
func intactMembers(v View, list []Member) (present []Instance, missing []string) {
	for _, m := range list {
		i, found := v.instance(m.Name)
		r, _ := i.live()
		switch {
		case !found || i.incarnation() == "":
			missing = append(missing, m.Name+" no longer has data")
		case i.incarnation() != m.Incarnation:
			missing = append(missing, m.Name+" holds different data than it did in the last in-sync set")
		case !r.Intact && !hasAllOfPrimary(v, i):
			// After a node reset, the end of the relay log may be lost (HA rule A5b). A primary stays intact, because its
			// binlog is synced before any replica can acknowledge.
			missing = append(missing, whyNotIntact(i, "may lack the last transactions it acknowledged"))
		default:
			present = append(present, i)
		}
	}
	slices.Sort(missing)
	return present, missing
}

// hasAllOfPrimary reports whether an instance has everything the last primary has, and therefore every acknowledged
// write. Without this, replicas restored from later snapshots than the primary would count as missing, although they
// cannot replicate from it. The GTIDs of an instance that skipped transactions prove nothing: it counts only if the
// primary has all of them too, in which case the primary is chosen.
func hasAllOfPrimary(v View, i Instance) bool {
	newest, _ := newestMarker(v)
	p, _ := v.instance(newest.Primary)
	r, live := p.live()
	m, _ := p.marker()
	if mine, _ := i.marker(); mine.SkippedTransactions && !p.held().Contains(i.held()) {
		return false
	}
	return live && r.Intact && hasGTIDSets(r) && m.Role == RolePrimary && m.Epoch == newest.Epoch && m.Revision == newest.Revision && i.held().Contains(p.held())
}

func sortPreferring(list []Instance, name string) []Instance {
	out := slices.Clone(list)
	slices.SortStableFunc(out, func(a, b Instance) int {
		return cmp.Or(compareBool(b.Name == name, a.Name == name), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	return out
}

func holdsAll(i Instance, all []Instance) bool {
	mine := i.held()
	return !slices.ContainsFunc(all, func(o Instance) bool { return !mine.Contains(o.held()) })
}

// held returns the transactions that the instance has, applied or not. It is empty when unknown; check hasGTIDSets
// first where that matters. It includes the GTIDs that a running primary owns, because they are in its binlog and a
// replica that has received them is not ahead. A replica owns a GTID as soon as it has the transaction's first event.
func (i Instance) held() gtid.Set {
	r, _ := i.Report.Get()
	sets, _ := r.GTID.Get()
	if m, _ := r.Marker.Get(); m.Role != RolePrimary && m.Role != RoleFenced {
		return sets.Held()
	}
	return sets.Held().Union(sets.Owned)
}
