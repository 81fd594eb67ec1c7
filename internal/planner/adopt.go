// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// adopt takes over data that the status does not know: the MySQLCluster was deleted with Retain and made again, the
// namespace or etcd was restored, or an adoption under way lost its chosen primary. Status written later than any
// stored marker is the truth, and this row does not apply (ha-rules B7, F3).
func adopt(v View) (Decision, bool) {
	if !mustAdopt(v) {
		return Decision{}, false
	}
	if facts := mixedClusters(v); len(facts) > 0 {
		return refuse(ReasonMixedClusters, facts), true
	}
	newest, from := newestMarker(v)
	if better, found := betterSeed(v); found {
		ha := adopted(v, newest, better)
		return Decision{
			Reason: ReasonAdopting, Because: []string{better + " has more than the instance that was chosen"}, Persist: &ha,
			Available: Of(false), Progressing: true,
		}, true
	}
	d := adoptWhole(v, newest, from)
	if req, open := v.pending(); open && req.AcceptDataLoss && d.Persist == nil {
		return adoptAsked(v, newest, req), true
	}
	return d, true
}

// adoptWhole takes over data of which nothing that was acknowledged is missing, or says what may be.
func adoptWhole(v View, newest Marker, from string) Decision {
	if waiting := notReported(v); len(waiting) > 0 {
		return waitFor(ReasonWaitingToAdopt, waiting)
	}
	list, minimum := newest.InSync, newest.MinInSync
	if len(list) == 0 {
		// Between Initialize and the first order nothing but the marker exists: whoever was initialised is alone.
		list, minimum = []Member{{Name: from, Incarnation: newest.Incarnation}}, 1
	}
	// The bound may have been lowered while the instances that are left were away: the spec tells, where no volume does.
	winner, facts, ok := seed(v, newest, list, min(minimum, v.Spec.bound()))
	if !ok {
		return refuse(ReasonAdoptRefused, facts)
	}
	ha := adopted(v, newest, winner)
	first, _ := v.instance(winner)
	if r, _ := first.live(); !r.Intact {
		list = []Member{first.member()} // alone it knows that nothing is missing: it need not hear a source out
	}
	ha.InSync, ha.MinInSync = list, max(minimum, v.Spec.bound())
	ha.Kept = append(ha.Kept, strangers(v, list, winner)...)
	if newest.Epoch > v.HA.Epoch {
		// A status from before a loss that a person has accepted: what was lost then would make the winner seem to be restored from an older copy.
		ha.Watermark = ha.Watermark.Intersect(first.held())
	}
	return Decision{
		Reason: ReasonAdopting, Because: facts, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// strangers are instances that were in no last list and have more than the winner. With the status it was lost whether a loss had been accepted while they were
// away: what was acknowledged then was cut off them, and only a person may do that.
func strangers(v View, list []Member, winner string) []Member {
	var out []Member
	first, _ := v.instance(winner)
	for _, i := range v.Instances {
		m := i.member()
		known := m.Incarnation == "" || slices.Contains(list, m) || v.HA.Keeps(m) || first.held().Contains(i.held())
		if !known && !i.heldBy(first) {
			out = append(out, m)
		}
	}
	return out
}

// heldBy tells that all which was acknowledged with an instance is on another one too, though it seems to have more: it follows that one, and has said later what it has; or
// that one was in sync when it led. One that it had only begun to wait for may lack thousands of writes.
func (i Instance) heldBy(other Instance) bool {
	r, _ := i.live()
	m, _ := i.marker()
	s, _ := r.Server.Get()
	return s.ReceiverConnected && follows(r, other.Name) || m.Role == RolePrimary && slices.Contains(m.InSync, other.member())
}

// adoptAsked answers a person who does not want to wait for what is missing. Nobody knows who was the last primary: each that
// is not heard may be one that goes on.
func adoptAsked(v View, newest Marker, req Request) Decision {
	if why := cmp.Or(unpromotable(v, req.Promote, newest.ClusterUID), loseLess(v, req.Promote)); why != "" {
		return refuseRequest(v, req, why)
	}
	may := slices.Clone(newest.InSync)
	for _, i := range v.Instances {
		may = append(may, i.member())
	}
	if n := slices.IndexFunc(may, v.mayGoOn); n >= 0 && !req.Force {
		return refuseRequest(v, req, v.makeSure(may[n].Name))
	}
	return adoptWithLoss(v, newest, req)
}

// adopted is the state of a cluster whose data were found, closed until others hold what the winner has.
func adopted(v View, newest Marker, winner string) HA {
	ha := v.HA.Clone()
	ha.ClusterUID = newest.ClusterUID
	ha.Bootstrapped, ha.Bootstrapping = true, ""
	ha.Epoch = max(highestEpoch(v), v.HA.Epoch) + adoptionGap
	ha.Revision = max(newest.Revision, v.HA.Revision)
	appoint(&ha, winner)
	ha.Reprovision = Member{}
	ha.Step, ha.StepDeadline = stepAdopt, v.Now.Add(adoptDeadline)
	return ha
}

// adoptWithLoss does not wait for volumes that a person gave up. What is on them is kept should they come back.
func adoptWithLoss(v View, newest Marker, req Request) Decision {
	i, _ := v.instance(req.Promote)
	ha := adopted(v, newest, i.Name)
	ha.Kept = keepOthers(v, newest.InSync, i)
	ha.InSync, ha.MinInSync, ha.Answered = []Member{i.member()}, v.Spec.bound(), req.ID
	ha.Watermark = ha.Watermark.Intersect(i.held())
	return Decision{
		Reason: ReasonPromotedWithLoss, Because: []string{withLoss(i.Name)}, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// adoptionGap is by how much an adoption raises the epoch. The status that was lost may have begun epochs that no volume has
// heard of, and an order of one may still be on its way: were its epoch used again, the instance that gets it would refuse
// the new primary. Each takes a write and the end of the operator right after it, so that a hundred are beyond all.
const adoptionGap = 100

// betterSeed names a member that has all that the chosen one has, and more: its report was old when the choice was made.
// Nothing was acknowledged since, so the choice is made again.
func betterSeed(v View) (name string, found bool) {
	if v.HA.Step != stepAdopt {
		return "", false
	}
	p, r, _ := v.primary()
	if !applied(r) || !knowsItsSets(r) {
		return "", false
	}
	members, _ := present(v, v.HA.InSync)
	for _, i := range members {
		if holdsAll(i, members) && !p.held().Contains(i.held()) {
			return i.Name, true
		}
	}
	return "", false
}

func mustAdopt(v View) bool {
	if !v.HA.Bootstrapped && v.HA.Bootstrapping != "" {
		// A bootstrap under way: its instance gets a marker of this UID before the status says so. Anything else
		// with data is a volume that came back, and bootstrapStep or the UID check speaks of it.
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

// statusBehind tells that an instance has stored a later decision than the status holds: the status was restored
// from an older copy and is not the truth. The write of an adoption is a compare-and-swap, so a status that is only
// read from a stale cache makes a conflict, not an adoption.
func statusBehind(v View) bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool {
		m, ok := i.marker()
		return ok && m.ClusterUID == v.HA.ClusterUID && later(m, v.HA)
	})
}

func later(m Marker, ha HA) bool {
	return m.Epoch > ha.Epoch || m.Epoch == ha.Epoch && m.Revision > ha.Revision
}

// adoptionLostItsPrimary: nothing was acknowledged since the adoption began, so another of the same set may be
// chosen when the chosen one's data is gone.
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
	return append(facts, "remove the volume claims that do not belong to this cluster")
}

// notReported returns, for each volume whose content is not known, why: an unread volume may hold the newest data.
func notReported(v View) []string {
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
			waiting = append(waiting, i.claimWithoutPod())
		default:
			waiting = append(waiting, i.whyNoReport())
		}
	}
	slices.Sort(waiting)
	return waiting
}

// contentUnknown says why an instance that answers cannot tell what it holds; empty when it can.
func contentUnknown(i Instance, r Report) string {
	switch {
	case r.State == StateQuarantined:
		return fmt.Sprintf("%s cannot be used%s", i.Name, because(r.Why))
	case r.State == StateEmpty || knowsItsSets(r):
		return ""
	}
	return fmt.Sprintf("%s does not know its GTID sets yet (%s)%s", i.Name, r.State, because(r.Why))
}

// claimWithoutPod is what a person is told about a volume claim that no pod of this cluster mounts. That it can be deleted is not said: somebody did so, and was asked
// to bring the volume back then.
func (i Instance) claimWithoutPod() string {
	return fmt.Sprintf("the volume claim of %s exists, and may hold acknowledged writes, which only a pod can tell: raise replicas to %d", i.Name, i.Ordinal+1)
}

func knowsItsSets(r Report) bool {
	_, known := r.GTID.Get()
	return known
}

// newestMarker returns the stored marker with the highest (epoch, revision), and whose it is. A marker without a role
// is that of data just made or cloned, which was not told of any set yet: it counts only when there is no other.
func newestMarker(v View) (newest Marker, from string) {
	for _, i := range v.Instances {
		m, ok := i.marker()
		if !ok || !m.Initialized {
			continue
		}
		if from == "" || newer(m, newest) {
			newest, from = m, i.Name
		}
	}
	return newest, from
}

func newer(m, than Marker) bool {
	if told, before := m.Role != RoleNone, than.Role != RoleNone; told != before {
		return told
	}
	return m.Epoch > than.Epoch || m.Epoch == than.Epoch && m.Revision > than.Revision
}

// highestEpoch is the highest that anybody has stored: the new one must be accepted by all.
func highestEpoch(v View) int64 {
	var highest int64
	for _, i := range v.Instances {
		if m, ok := i.marker(); ok {
			highest = max(highest, m.Epoch)
		}
	}
	return highest
}

// seed chooses the primary after a full outage: among the members of the newest stored list that report and are
// intact, the last primary if it has everything the others have, else the one that has.
//
// The newest stored list may be older than the last one that was in force, which may have left members out. At
// least minimum members were always in it; so while fewer than minimum of the list are missing, one of those that
// report was in it, and the superset has everything that was acknowledged.
//
// A member that still names another primary was deposed, or followed one: what only it has was told to nobody, and
// must not make the choice impossible.
func seed(v View, newest Marker, list []Member, minimum int) (winner string, facts []string, ok bool) {
	last := newest.Primary
	present, missing := present(v, list)
	if len(missing) >= max(1, minimum) {
		return "", append(missing, fmt.Sprintf(
			"an acknowledged write was held by at least %d instances, and %d of the last list are missing: "+
				"bring a missing volume back", minimum, len(missing))), false
	}
	if len(present) == 0 {
		return "", append(missing, "no member of the last in-sync set has reported with its data"), false
	}
	present = undeposed(present, newest)
	for _, i := range preferring(present, last) {
		if holdsAll(i, present) {
			return i.Name, append(missing, fmt.Sprintf("%s has everything that any member of the last in-sync set has", i.Name)), true
		}
	}
	for _, i := range present {
		missing = append(missing, fmt.Sprintf("%s has transactions that another lacks", i.Name))
	}
	return "", append(missing, "no member has all of them; a person must choose"), false
}

// undeposed leaves out those that name another primary than the newest order does. When all do, the newest epoch was
// never opened, and any of them will do.
func undeposed(present []Instance, newest Marker) []Instance {
	rest := slices.DeleteFunc(slices.Clone(present), func(i Instance) bool {
		m, _ := i.marker()
		return m.Epoch < newest.Epoch && m.Primary != newest.Primary
	})
	if len(rest) == 0 {
		return present
	}
	return rest
}

// present splits the list into instances that report as that incarnation and are intact, and the reasons of the rest.
func present(v View, list []Member) (present []Instance, missing []string) {
	for _, m := range list {
		i, found := v.instance(m.Name)
		r, _ := i.live()
		switch {
		case !found || i.incarnation() == "":
			missing = append(missing, m.Name+" has no data any more")
		case i.incarnation() != m.Incarnation:
			missing = append(missing, m.Name+" holds other data than the member of the last list did")
		case !r.Intact && !hasAllOfPrimary(v, i):
			// Its node was reset, so the end of its relay log may be gone (ha-rules A5b). A primary stays intact: its binlog
			// was synced before anybody could acknowledge.
			missing = append(missing, whyNotIntact(i, "may lack the last transactions it acknowledged"))
		default:
			present = append(present, i)
		}
	}
	slices.Sort(missing)
	return present, missing
}

// hasAllOfPrimary tells that an instance has all that the last primary has, so that nothing which was acknowledged is missing. Where all volumes had been restored from copies,
// the replicas had more than the primary, could not follow it, and were taken for missing. Of one that has skipped changes the GTIDs prove nothing: it counts only where the
// primary has all of them too, and then the primary is chosen.
func hasAllOfPrimary(v View, i Instance) bool {
	newest, _ := newestMarker(v)
	p, _ := v.instance(newest.Primary)
	r, live := p.live()
	m, _ := p.marker()
	if mine, _ := i.marker(); mine.Hollow && !p.held().Contains(i.held()) {
		return false
	}
	return live && r.Intact && knowsItsSets(r) && m.Role == RolePrimary && m.Epoch == newest.Epoch && m.Revision == newest.Revision && i.held().Contains(p.held())
}

func preferring(list []Instance, name string) []Instance {
	out := slices.Clone(list)
	slices.SortStableFunc(out, func(a, b Instance) int {
		return cmp.Or(rank(b.Name == name, a.Name == name), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	return out
}

func holdsAll(i Instance, all []Instance) bool {
	mine := i.held()
	return !slices.ContainsFunc(all, func(o Instance) bool { return !mine.Contains(o.held()) })
}

// held returns what the instance has, applied or not; empty when unknown, so ask knowsItsSets first where that
// matters. What a running primary owns is in its binlog: a replica that has received it does not have more.
func (i Instance) held() gtid.Set {
	r, _ := i.Report.Get()
	sets, _ := r.GTID.Get()
	return sets.Held().Union(sets.Owned)
}
