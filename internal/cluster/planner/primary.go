// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// primaryLost applies when the data of the primary of record is gone and no instance can take over yet.
func primaryLost(v View) (Decision, bool) {
	if _, ok := v.HA.primaryMember(); !ok {
		return refuse(ReasonPrimaryLost, []string{"the in-sync set does not contain the primary " + v.HA.Primary}), true
	}
	now := assessPrimary(v)
	if !now.permanent {
		return Decision{}, false
	}
	_, _, refused := electable(v)
	if req, asked := v.promotionRequest(); asked {
		return refuseRequest(v, req, cmp.Or(refused[req.Promote], now.why)), true // no later row would answer the request
	}
	return refuseNoCandidate(now, refused), true
}

// refuseNoCandidate reports what is missing when no instance can be the primary.
func refuseNoCandidate(lost assessment, refused map[string]string) Decision {
	d := refuse(ReasonPrimaryLost, append([]string{lost.why}, slices.Sorted(maps.Values(refused))...))
	d.Refused = refused
	return d
}

// primaryUnreachable applies when the operator cannot reach the primary. That is one witness, which justifies no
// action. The cluster keeps running, but the in-sync set cannot be changed.
func primaryUnreachable(v View) (Decision, bool) {
	i, r, live := v.primary()
	if live && r.State != "" {
		return Decision{}, false
	}
	d := Decision{Reason: ReasonPrimaryUnreachable, Because: whyNoFailover(v, i), Wait: requeueInterval}
	if !i.Pod || i.StartupFailure != "" {
		d.Reason, d.Available = ReasonPrimaryDown, Of(false)
	} else if assessPrimary(v).dead {
		d.Available = Of(false)
	}
	return d, true
}

// whyNoFailover returns why an unreachable primary is not replaced, and what the user can do if no instance is
// eligible.
func whyNoFailover(v View, i Instance) []string {
	now, facts := assessPrimary(v), []string{i.whyUnreachable()}
	receiver, _ := witnesses(v)
	all, _, refused := electable(v)
	switch {
	case now.dead:
		return []string{now.why, "failover is postponed because " + whyNoQuickFailover(v, all)}
	case receiver != "":
		return []string{fmt.Sprintf("%s, but %s still replicates from it", facts[0], receiver)}
	case len(all) > 0:
		return facts
	}
	facts = append(facts, slices.Sorted(maps.Values(refused))...)
	if !anyPromotable(v) {
		return facts
	}
	return append(facts, fmt.Sprintf("restore an instance that holds every acknowledged write (%s), or promote another one and accept data loss",
		memberNames(v.HA.InSync)))
}

// whyNoQuickFailover returns why the eligible members would not serve sooner than the old primary.
func whyNoQuickFailover(v View, members []Instance) string {
	switch {
	case len(members) >= v.Spec.requiredCopies():
		return "the replicas have a large apply backlog"
	case len(members) == 0:
		return "no other instance can take over"
	}
	return fmt.Sprintf("fewer than %d instances could continue without it", v.Spec.requiredCopies())
}

func memberNames(list []Member) string {
	var names []string
	for _, m := range list {
		names = append(names, m.Name)
	}
	return strings.Join(names, ", ")
}

// openPrimary lets a closed primary open (CAS 2). The write makes the primary and the replicas that acknowledge to it
// and hold its barrier the in-sync set of this epoch.
func openPrimary(v View) (Decision, bool) {
	if v.HA.Opened {
		return Decision{}, false
	}
	p, r, _ := v.primary()
	if !v.primaryUpToDate(r) {
		return Decision{}, false
	}
	held := append([]Member{p.member()}, holders(v, r)...)
	late := lateMembers(v, held)
	if len(held) < v.Spec.requiredCopies() || slices.ContainsFunc(late, v.awaitsMember) {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	for _, i := range late {
		startRejoinCooldown(&ha, i.Name, v.Now, lateReplicaCooldown)
	}
	ha.InSync, ha.Joining, ha.MinInSync, ha.Opened = held, nil, v.Spec.requiredCopies(), true
	ha.Step, ha.StepDeadline = "", time.Time{}
	if ha.RestCause == causeIsolation {
		ha.RestUntil, ha.RestCause = time.Time{}, ""
	}
	return Decision{
		Reason:      ReasonOpening,
		Because:     []string{whoHolds(p.Name, held)},
		Persist:     &ha,
		Available:   Of(false),
		Progressing: true,
	}, true
}

func whoHolds(primary string, members []Member) string {
	if len(members) == 1 {
		return primary + " is allowed to be the only in-sync instance"
	}
	return fmt.Sprintf("all transactions of %s are on %s", primary, memberNames(members))
}

// holders returns the replicas on the primary's list that hold its barrier.
func holders(v View, primary Report) []Member {
	var held []Member
	for _, i := range v.Instances {
		if i.Name != v.HA.Primary && listed(primary, i.member()) && holdsBarrier(v, primary, i) {
			held = append(held, i.member())
		}
	}
	return held
}

// lateMembers returns the healthy members that do not hold the barrier of a new primary yet.
func lateMembers(v View, held []Member) (late []Instance) {
	if v.HA.Step != stepPromote {
		return nil
	}
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		if r, _ := i.live(); !slices.Contains(held, m) && r.State == StateRunning && unelectable(v, m) == "" && !i.errant() {
			late = append(late, i)
		}
	}
	return late
}

// awaitsMember reports whether a new primary should stay closed for a late member. Leaving it out takes time too: the
// primary must lock its account and lower the count, and commits wait again when it rejoins. One that is attaching
// therefore gets as long as a disconnected member of an open primary.
func (v View) awaitsMember(i Instance) bool {
	waited := v.Now.Sub(v.HA.promotedAt())
	return waited <= openGracePeriod || waited <= FailureThreshold && v.isAttaching(i)
}

// isAttaching reports whether a member has its order to replicate from the new primary and reports no obstacle. A
// former primary with a waiting commit has to be restarted first.
func (v View) isAttaching(i Instance) bool {
	r, _ := i.live()
	m, _ := r.Marker.Get()
	s, _ := r.Server.Get()
	return v.orderedToReplicate(m) && s.ReceiverError == "" && !commitsWait(r)
}

// applied reports whether the primary's running mysqld has applied its stored order.
func applied(r Report) bool {
	m, ok := r.Marker.Get()
	_, running := r.Server.Get()
	return ok && running && m.Role == RolePrimary && r.AppliedEpoch == m.Epoch && r.AppliedRevision == m.Revision
}

// listed reports whether the member is on the primary's stored list.
func listed(primary Report, m Member) bool {
	stored, ok := primary.Marker.Get()
	return ok && slices.Contains(stored.Members, m)
}

// holdsBarrier reports whether the replica acknowledges to this primary and has received everything that could have
// been acknowledged before the primary's list took effect. It must meet none of the conditions of memberLost, or a
// replica that is shutting down would leave and rejoin the set forever. Its order must be from this epoch, or it may
// belong to the previous history.
func holdsBarrier(v View, primary Report, i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	m, ok := r.Marker.Get()
	if !live || !running || !ok || !m.Acking || !v.orderedToReplicate(m) || !s.ReplicaStatus || !s.ReceiverConnected {
		return false
	}
	if !r.runningIntact() || v.needsClone(i) || i.errant() {
		return false
	}
	return receivedBarrier(primary, i)
}

// runningIntact reports whether an instance is running, is not about to stop, and holds every write it acknowledged.
func (r Report) runningIntact() bool { return r.keepsRunning() && r.Intact }

// keepsRunning reports whether an instance is running and is not about to stop.
func (r Report) keepsRunning() bool { return r.State == StateRunning && !r.StopRequested }

// receivedBarrier reports whether the instance has received the primary's barrier. A GTID that left the primary's
// owned set without being executed was rolled back and will never arrive (HA rule M3).
func receivedBarrier(primary Report, i Instance) bool {
	s, running := primary.Server.Get()
	now, known := primary.GTID.Get()
	mine, ok := i.Report.Get()
	sets, setsKnown := mine.GTID.Get()
	if !running || !known || !ok || !setsKnown {
		return false
	}
	return sets.Held().Contains(s.Barrier.Intersect(now.Executed.Union(now.Owned)))
}
