// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// dropMember removes a lost member from the in-sync set, provided that minInSync members remain. The status is written
// first. The primary then gets the shorter list, and lowers its count only when every remaining member has received
// the commits that the lost member may have acknowledged (HA rule A3).
func dropMember(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !r.reachable() {
		// The primary acknowledges nothing, so no commit is waiting for the lost member.
		return Decision{}, false
	}
	for _, m := range slices.Concat(v.HA.InSync, v.HA.Joining) {
		if m.Name == p.Name || !mayRemove(v, m) || v.mayReplaceIsolated(r, m) {
			continue
		}
		reason, why := whyRemove(v, r, m)
		if reason == "" {
			continue
		}
		ha := v.HA.Clone()
		ha.InSync, ha.Joining = without(ha.InSync, m), without(ha.Joining, m)
		if reason == ReasonReplicaSlow {
			startRejoinCooldown(&ha, m.Name, v.Now, slowReplicaCooldown)
		}
		return Decision{
			Reason: reason, Because: []string{why}, Persist: &ha, Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// reachable reports whether the primary's mysqld is running and responding. If it is not, a disconnected replica does
// not count as lost.
func (r Report) reachable() bool {
	_, answers := r.Server.Get()
	return r.State == StateRunning && answers && (r.Hang.Kind == HangNone || r.Hang.Kind == HangCommit)
}

// whyRemove returns why commits should no longer wait for a member. The reason is empty if they should.
func whyRemove(v View, primary Report, m Member) (reason Reason, why string) {
	if why, sure := memberLost(v, primary, m); sure {
		return ReasonReplicaLost, why
	}
	i, _ := v.instance(m.Name)
	if i.errant() {
		return ReasonReplicaErrant, i.whyErrant()
	}
	if i.FenceWanted {
		return ReasonInstanceFenced, m.Name + " is marked for fencing"
	}
	if v.repairs(i) {
		return ReasonRepairingReplica, i.whyDiffers()
	}
	if i.fillsWithRelayLogs() && v.canSpareDonor(i) {
		return ReasonReplicaLost, m.Name + whyDonorPaused
	}
	if slowest(v, primary) == m.Name {
		return ReasonReplicaSlow, m.Name + " delays commits for longer than maxAckDelay"
	}
	if joinStalled(v, primary, m) {
		return ReasonReplicaSlow, m.Name + " delays commits: it receives transactions but does not acknowledge them yet"
	}
	return "", ""
}

// joinTimeout is how long a commit may wait for a joining replica. It is twice the failure threshold, because the
// commit may have waited for a lost member first.
const joinTimeout = 2 * FailureThreshold

// joinStalled reports whether commits wait only for a joining replica that was ordered to acknowledge and does not. If
// its manager cannot reach the primary's manager, it keeps receiving without acknowledging. It is connected and up to
// date, so nothing else reveals the problem.
func joinStalled(v View, primary Report, m Member) bool {
	s, _ := primary.Server.Get()
	i, _ := v.instance(m.Name)
	r, _ := i.live()
	order, _ := r.Marker.Get()
	ordered := order.Acking && order.Epoch == v.HA.Epoch && order.Revision == v.HA.Revision
	if !slices.Contains(v.HA.Joining, m) || s.OldestWait <= joinTimeout || !ordered || acknowledges(i, m) || len(v.HA.InSync) < v.HA.MinInSync {
		return false
	}
	return !slices.ContainsFunc(v.HA.InSync, func(o Member) bool {
		other, _ := v.instance(o.Name)
		return o.Name != v.HA.Primary && !acknowledges(other, o)
	})
}

// reportAge is the highest age of a healthy member's report: two heartbeats.
const reportAge = 2 * time.Second

// slowReplicaCooldown is how long a slow member stays out of the set. Without it, a member with a slow disk would
// rejoin whenever the load drops.
const slowReplicaCooldown = time.Minute

// lateReplicaCooldown is how long a member stays out of the set if a new primary opens without it. A primary opens only
// when every replica on its list is connected, so an immediate rejoin would keep it closed.
const lateReplicaCooldown = 5 * time.Second

// slowest returns the member that delays commits for too long, or "". Only one is removed at a time: until the primary
// has stopped waiting for it, the others look slow too.
func slowest(v View, primary Report) string {
	s, _ := primary.Server.Get()
	sets, known := primary.GTID.Get()
	if v.Spec.MaxAckDelay == 0 || s.OldestWait <= max(v.Spec.MaxAckDelay, reportAge) || !known || !waitsForListOnly(primary) {
		return ""
	}
	worst, most := "", int64(0)
	for _, m := range slices.Concat(v.HA.InSync, v.HA.Joining) {
		i, _ := v.instance(m.Name)
		if lacks := sets.Owned.Subtract(i.held()).Count(); m.Name != v.HA.Primary && lacks > most {
			worst, most = m.Name, lacks
		}
	}
	return worst
}

// startRejoinCooldown starts an instance's cooldown and drops the entries that have expired.
func startRejoinCooldown(ha *HA, instance string, now time.Time, length time.Duration) {
	ha.Resting = slices.DeleteFunc(ha.Resting, func(r Rest) bool { return r.Instance == instance || !now.Before(r.Until) })
	ha.Resting = append(ha.Resting, Rest{Instance: instance, Until: now.Add(length)})
}

// joinBlocked reports whether an instance may not join: it is about to stop or be re-cloned, or it is in a cooldown
// and is not needed. Without the last condition, writes would wait a minute for the only remaining replica.
func (v View) joinBlocked(i Instance) bool {
	return i.Deleting || i.FenceWanted || v.repairs(i) || v.isReplaced(i) || v.enoughInSync() &&
		slices.ContainsFunc(v.HA.Resting, func(r Rest) bool { return r.Instance == i.Name && v.inCooldown(r.Until, slowReplicaCooldown) })
}

// enoughInSync reports whether writes can proceed with the current set: the required number of members, or all of
// them, are available. A set that is still small has lost no member, and a slow newcomer would be added and removed in
// a loop.
func (v View) enoughInSync() bool {
	_, r, _ := v.primary()
	available := 0
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		its, _ := i.live()
		if _, gone := memberLost(v, r, m); m.Name == v.HA.Primary || !gone || acknowledges(i, m) && !terminating(i, its) {
			available++
		}
	}
	return v.HA.Opened && available >= min(len(v.HA.InSync), max(v.HA.MinInSync, v.Spec.requiredCopies()))
}

// reseedAfter is how long a member must be unreachable before the primary is closed to make another copy. It is long
// enough for a pod to restart on another node.
const reseedAfter = time.Minute

// reseed closes the primary so that it can be cloned (HA rule F11). With fewer than minInSync members left, every
// commit waits for the lost member, and on MySQL 9.7.4 a CLONE does not finish while a commit on the donor waits for
// its ACK. Closing kills the waiting sessions, whose clients must check the outcome. No write is lost, because none
// could be acknowledged. The primary reopens as soon as the clone holds its barrier.
func reseed(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !v.HA.Opened || r.State != StateRunning || !v.needsPrimaryAsDonor(r) {
		return Decision{}, false
	}
	for _, m := range v.HA.InSync {
		why, will := staysLost(v, m)
		if m.Name == p.Name || !will || mayRemove(v, m) {
			continue
		}
		ha := v.HA.Clone()
		ha.Opened = false
		ha.Step, ha.StepDeadline = stepReseed, v.Now.Add(reprovisionDeadline)
		return Decision{
			Reason: ReasonReseeding, Because: []string{why + ", and only " + p.Name + " can be the clone donor"},
			Persist: &ha, Available: Of(false), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// needsPrimaryAsDonor reports whether an instance must be cloned from the primary: no replica replicates, or the clone
// has begun there because the replicas lagged.
func (v View) needsPrimaryAsDonor(primary Report) bool {
	begun := primary.Donating && !primary.BackupLease
	return slices.ContainsFunc(v.Instances, v.wantsClone) && (begun || !slices.ContainsFunc(v.Instances, v.isReplicating))
}

// staysLost reports whether a member is not expected to return on its own.
func staysLost(v View, m Member) (why string, will bool) {
	i, found := v.instance(m.Name)
	r, live := i.live()
	switch {
	case !found:
		return m.Name + " no longer exists", true
	case !live:
		return m.Name + " has been unreachable for too long", i.Silence > reseedAfter
	case r.State == StateEmpty || r.State == StateCloning || i.incarnation() != "" && i.incarnation() != m.Incarnation:
		return m.Name + " has lost its data", true
	}
	// A broken member that still acknowledges blocks no commit, so the primary can be cloned while it is open.
	return whyBroken(i), broken(i) && !acknowledges(i, m)
}

// isReplicating reports whether a replica receives from the primary and can apply. It is or will be in sync, and can
// then be a clone donor.
func (v View) isReplicating(i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	return live && running && i.Name != v.HA.Primary && s.ReceiverConnected && !broken(i)
}

// wantsClone reports whether an instance needs only a clone to become a new copy.
func (v View) wantsClone(i Instance) bool {
	r, live := i.live()
	recorded := v.HA.Reprovision != (Member{}) && i.member() == v.HA.Reprovision
	return live && i.Name != v.HA.Primary && !i.FenceWanted && (r.State == StateEmpty || r.State == StateCloning || recorded)
}

// mayRemove reports whether enough members remain without m. Until the primary opens, the set must not change, in case
// another member has to be elected from it.
func mayRemove(v View, m Member) bool {
	return v.HA.Opened && (!slices.Contains(v.HA.InSync, m) || len(without(v.HA.InSync, m)) >= max(1, v.HA.MinInSync))
}

// stalledCommitAge is how long a commit must have waited to be evidence against an unreachable member. A commit
// normally takes milliseconds.
const stalledCommitAge = time.Second

// memberLost reports whether a member has certainly stopped acknowledging, and why. Missed heartbeats count only with
// a second witness: the primary has no connection from the member, or commits are waiting. When a node disappears,
// nothing closes its connections, and the primary considers them alive for minutes.
func memberLost(v View, primary Report, m Member) (why string, sure bool) {
	i, found := v.instance(m.Name)
	if !found || !i.PVC {
		return m.Name + " no longer has a volume", true
	}
	r, live := i.live()
	if !live {
		return unreachableMemberLost(i, primary)
	}
	if why := whyNotAcking(i, r, m); why != "" {
		return why, true
	}
	if r.Hang.Kind != HangNone && r.Hang.For > FailureThreshold && commitsWait(primary) {
		return fmt.Sprintf("%s is hung and blocks commits%s", m.Name, detail(r.Hang.Why)), true
	}
	s, running := r.Server.Get()
	return m.Name + " is not connected to the primary" + detail(s.ReceiverError), running && couldConnect(primary, s)
}

func unreachableMemberLost(i Instance, primary Report) (why string, sure bool) {
	gone := !i.Pod || i.Deleting
	sure = gone || !i.withinSilenceTimeout(FailureThreshold)
	if commitsWait(primary) {
		return i.Name + " is unreachable and blocks commits", sure && (gone || !connected(primary, i) || keepsWaiting(primary, i.Name))
	}
	return i.Name + " is unreachable and is not connected to the primary", sure && !connected(primary, i)
}

// keepsWaiting reports whether commits wait for this unreachable member rather than for another one. Without it, a
// healthy member could be removed, after which minInSync would keep the faulty one in the set. The primary polls its
// members itself. If it has no answers yet, or runs a release that does not poll, the wait time decides.
func keepsWaiting(primary Report, member string) bool {
	if h, asked := peerStatus(primary); asked {
		return slices.Contains(h.Lacking, member)
	}
	s, _ := primary.Server.Get()
	return s.OldestWait > FailureThreshold
}

func peerStatus(primary Report) (h PeerStatus, asked bool) {
	s, _ := primary.Server.Get()
	return s.PeerStatus.Get()
}

// couldConnect reports whether a receiver has been disconnected for longer than the failure threshold while the
// primary was up.
func couldConnect(primary Report, replica Server) bool {
	s, _ := primary.Server.Get()
	return replica.ReceiverDown > FailureThreshold && (s.UpFor == 0 || s.UpFor > FailureThreshold)
}

// whyNotAcking returns why a reachable member does not acknowledge, according to its own report, or "" if it does.
func whyNotAcking(i Instance, r Report, m Member) string {
	stored, ok := r.Marker.Get()
	switch {
	case !ok || stored.Incarnation != m.Incarnation:
		return m.Name + " holds different data than when it joined the in-sync set"
	case r.StopRequested:
		return m.Name + " is shutting down"
	case r.State != StateRunning:
		return fmt.Sprintf("%s is %s%s", m.Name, r.State, detail(r.Why))
	case broken(i):
		return whyBroken(i)
	case !r.Intact:
		return whyNotIntact(i, "has not caught up since")
	case r.Hang.Kind != HangNone && r.Hang.For >= hangLimit(r.Hang.Kind):
		return fmt.Sprintf("%s is hung%s", m.Name, detail(r.Hang.Why))
	}
	return ""
}

// connected reports whether the primary has a binlog dump thread for the instance's own account.
func connected(primary Report, i Instance) bool {
	s, running := primary.Server.Get()
	return running && slices.Contains(s.ConnectedReplicas, i.Name)
}

// primaryUpToDate reports whether the primary has applied the order of the stored state. Until it has stored that
// epoch and revision, an older order in flight can still remove members from its list.
func (v View) primaryUpToDate(primary Report) bool {
	return applied(primary) && v.reportIsCurrent(primary)
}

// reportIsCurrent reports whether a report was made after the instance applied the order of the stored state.
func (v View) reportIsCurrent(r Report) bool {
	return r.AppliedEpoch == v.HA.Epoch && r.AppliedRevision == v.HA.Revision
}

// addMember adds a joining replica to the in-sync set once it has received the barrier that the primary read after it
// started to wait for the replica. The barrier contains every write that was acknowledged without it.
func addMember(v View) (Decision, bool) {
	if !v.HA.Opened {
		return Decision{}, false
	}
	_, r, _ := v.primary()
	if !v.primaryUpToDate(r) || !waitsForAll(r) {
		return Decision{}, false
	}
	for _, m := range v.HA.Joining {
		i, _ := v.instance(m.Name)
		if i.member() != m || !listed(r, m) || !holdsBarrier(v, r, i) {
			continue
		}
		ha := v.HA.Clone()
		// The same write removes any other incarnation of the instance: its data is gone, or will be refused.
		ha.InSync = append(slices.DeleteFunc(ha.InSync, func(o Member) bool { return o.Name == m.Name }), m)
		ha.Joining = without(ha.Joining, m)
		if len(ha.InSync) == v.Spec.Replicas {
			ha.Discarded = gtid.Set{} // no instance has these transactions any more
		}
		if ha.Reprovision.Name == m.Name {
			endReprovision(&ha)
		}
		return Decision{
			Reason: ReasonReplicaJoined, Because: []string{i.Name + " has caught up and acknowledges commits"},
			Persist: &ha, Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// endReprovision records that a re-clone is complete. Another step may have begun in the meantime.
func endReprovision(ha *HA) {
	ha.Reprovision = Member{}
	if ha.Step == stepReprovision {
		ha.Step, ha.StepDeadline = "", time.Time{}
	}
}

// growSlack is the most transactions a replica may lack when the primary starts to wait for it: about what a busy
// primary commits between two heartbeats. Commits wait while they are transferred.
const growSlack = 10_000

// newReceiverSlack replaces growSlack until a replica has had time to fetch what it missed, because that many large
// transactions would block commits for seconds. The time is limited: some replicas keep up only if commits wait.
const newReceiverSlack = 100

// joinMember makes the primary wait for replicas that have nearly caught up. They count as in sync only after
// addMember.
func joinMember(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !v.HA.Opened || v.HA.Step == stepSwitchover || !applied(r) {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	var facts []string
	for _, i := range v.Instances {
		known := slices.Contains(ha.InSync, i.member()) || slices.Contains(ha.Joining, i.member())
		if i.Name == p.Name || known || !mayJoin(v, r, i) || isCatchingUp(r, i) {
			continue
		}
		ha.Joining = append(slices.DeleteFunc(ha.Joining, func(o Member) bool { return o.Name == i.Name }), i.member())
		facts = append(facts, i.Name+" has nearly caught up, and commits now wait for it")
	}
	if len(facts) == 0 {
		return Decision{}, false
	}
	return Decision{
		Reason: ReasonJoiningReplica, Because: facts, Persist: &ha, Available: availability(r), Progressing: true,
	}, true
}

// mayJoin reports whether a replica is close enough to the primary for commits to wait for it. A replica with a full
// disk is excluded: it keeps up while its files have space, but would be removed again at once.
func mayJoin(v View, primary Report, i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	m, _ := r.Marker.Get()
	if !live || !running || !v.ownsData(m) || !v.orderedToReplicate(m) || broken(i) || i.errant() || v.joinBlocked(i) {
		return false
	}
	return r.runningIntact() && r.Hang.Kind == HangNone && s.ReceiverConnected && keepsUp(primary, r)
}

// keepsUp reports whether a replica is close and is applying, or will be once it is no longer a clone donor. The lag
// is unknown just after an applier fails. Without this check, such a replica would join and block commits repeatedly
// until the error is reported.
func keepsUp(primary, r Report) bool {
	s, _ := r.Server.Get()
	_, applies := s.Lag.Get()
	return (applies || r.Donating) && (!r.Donating || !r.DonorSpaceLow) && isClose(primary, r, growSlack)
}

func isCatchingUp(primary Report, i Instance) bool {
	r, _ := i.live()
	s, _ := r.Server.Get()
	return s.ReceiverIsNew && !isClose(primary, r, newReceiverSlack)
}

// isClose reports whether the replica lacks at most slack of the primary's executed transactions.
func isClose(primary, r Report, slack int64) bool {
	theirs, known := primary.GTID.Get()
	mine, ok := r.GTID.Get()
	return known && ok && theirs.Executed.Subtract(mine.Held()).Count() <= slack
}

// ownsData reports whether the marker describes complete data of this cluster.
func (v View) ownsData(m Marker) bool { return m.Initialized && m.ClusterUID == v.HA.ClusterUID }

// orderedToReplicate reports whether a replica was ordered, in this epoch, to replicate from the primary of record.
func (v View) orderedToReplicate(m Marker) bool {
	return m.Role == RoleReplica && m.Source == v.HA.Primary && m.Epoch == v.HA.Epoch
}

// waitsForAll reports whether the primary waits for every replica on its list, or for more during a shrink.
func waitsForAll(primary Report) bool {
	m, ok := primary.Marker.Get()
	s, running := primary.Server.Get()
	return ok && running && m.WaitFor >= len(m.Members)-1 && s.WaitFor >= m.WaitFor
}

// waitsForListOnly reports whether the primary waits for exactly the replicas on its list, so no shrink is in
// progress.
func waitsForListOnly(primary Report) bool {
	m, _ := primary.Marker.Get()
	s, _ := primary.Server.Get()
	return waitsForAll(primary) && m.WaitFor == len(m.Members)-1 && s.WaitFor == m.WaitFor
}

// recordSettings stores minInSync, so that an adoption knows which value was in effect.
func recordSettings(v View) (Decision, bool) {
	if v.HA.MinInSync == v.Spec.requiredCopies() || !v.HA.Opened {
		return Decision{}, false
	}
	_, r, _ := v.primary()
	ha := v.HA.Clone()
	ha.MinInSync = v.Spec.requiredCopies()
	return Decision{
		Reason:  ReasonSettingsChanged,
		Because: []string{fmt.Sprintf("minInSync is now %d", ha.MinInSync)},
		Persist: &ha, Available: availability(r), Progressing: true,
	}, true
}

func without(list []Member, m Member) []Member {
	return slices.DeleteFunc(slices.Clone(list), func(o Member) bool { return o == m })
}

// availability returns whether the primary reports itself open.
func availability(r Report) Known[bool] {
	s, _ := r.Server.Get()
	return Of(s.Open)
}
