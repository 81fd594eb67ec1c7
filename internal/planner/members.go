// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"slices"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// dropMember leaves a lost member out of the in-sync set, as long as minInSync members remain. The write comes
// first; the primary then gets the shorter list, and stops waiting only when every remaining member has received
// what may be waiting on an ACK that the lost one had already given (ha-rules A3).
func dropMember(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !r.reachable() {
		// It acknowledges nothing, so nothing waits for the lost member.
		return Decision{}, false
	}
	for _, m := range slices.Concat(v.HA.InSync, v.HA.Joining) {
		if m.Name == p.Name || !mayLose(v, m) {
			continue
		}
		reason, why := leavesOut(v, r, m)
		if reason == "" {
			continue
		}
		ha := v.HA.Clone()
		ha.InSync, ha.Joining = without(ha.InSync, m), without(ha.Joining, m)
		if reason == ReasonReplicaSlow {
			putToRest(&ha, m.Name, v.Now)
		}
		return Decision{
			Reason: reason, Because: []string{why}, Persist: &ha, Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// reachable tells that mysqld of a primary runs and answers. Whoever cannot reach one that does not is not lost for that.
func (r Report) reachable() bool {
	_, answers := r.Server.Get()
	return r.State == StateRunning && answers && (r.Hang.Kind == HangNone || r.Hang.Kind == HangCommit)
}

// leavesOut says why commits should not wait for a member any more; the reason is empty when they should.
func leavesOut(v View, primary Report, m Member) (reason Reason, why string) {
	if why, sure := lost(v, primary, m); sure {
		return ReasonReplicaLost, why
	}
	i, _ := v.instance(m.Name)
	if i.errant() {
		return ReasonReplicaErrant, i.whyErrant()
	}
	if i.FenceWanted {
		return ReasonInstanceFenced, m.Name + " is to be fenced"
	}
	if slowest(v, primary) == m.Name {
		return ReasonReplicaSlow, m.Name + " keeps commits waiting for longer than maxAckDelay"
	}
	if joinsInVain(v, primary, m) {
		return ReasonReplicaSlow, m.Name + " keeps commits waiting: it receives, and does not acknowledge yet"
	}
	return "", ""
}

// joinPatience is for how long a commit may wait for a replica that joins. It is twice the threshold, since the commit may have waited for a
// lost member first.
const joinPatience = 2 * FailureThreshold

// joinsInVain tells that commits wait only for a joining replica that does not come, although it was told to. One whose manager cannot ask
// the primary's goes on receiving as before, without acknowledging: it lacks nothing and its connection is up, so that no other sign tells
// of it.
func joinsInVain(v View, primary Report, m Member) bool {
	s, _ := primary.Server.Get()
	i, _ := v.instance(m.Name)
	r, _ := i.live()
	order, _ := r.Marker.Get()
	told := order.Acking && order.Epoch == v.HA.Epoch && order.Revision == v.HA.Revision
	if !slices.Contains(v.HA.Joining, m) || s.OldestWait <= joinPatience || !told || acknowledges(i, m) || len(v.HA.InSync) < v.HA.MinInSync {
		return false
	}
	return !slices.ContainsFunc(v.HA.InSync, func(o Member) bool {
		other, _ := v.instance(o.Name)
		return o.Name != v.HA.Primary && !acknowledges(other, o)
	})
}

// reportAge is the age that the report of a member may have when all is well: two heartbeats.
const reportAge = 2 * time.Second

// restWhenSlow is how long a slow member stays out. It would be waited for again as soon as it has caught up, which a
// member with a slow disk does each time the load goes down.
const restWhenSlow = time.Minute

// slowest names the member that keeps commits waiting for too long; empty when there is none. One is left out at a time:
// while the primary has not stopped waiting for it, the others look slow too.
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

// putToRest keeps an instance out for a while, and forgets those whose time is over.
func putToRest(ha *HA, instance string, now time.Time) {
	ha.Resting = slices.DeleteFunc(ha.Resting, func(r Rest) bool { return r.Instance == instance || !now.Before(r.Until) })
	ha.Resting = append(ha.Resting, Rest{Instance: instance, Until: now.Add(restWhenSlow)})
}

// staysOut tells that an instance may not join: somebody wants it stopped, or it rests while others suffice. Writes waited for a minute for the last replica that
// was there.
func (v View) staysOut(i Instance) bool {
	return i.Deleting || i.FenceWanted || v.suffices() &&
		slices.ContainsFunc(v.HA.Resting, func(r Rest) bool { return r.Instance == i.Name && v.rests(r.Until, restWhenSlow) })
}

// suffices tells that writes need nobody who is not in sync: as many of the set as count, or all of them, are there. A set that is still small has lost nobody, and a slow
// newcomer would be let in and left out in turn.
func (v View) suffices() bool {
	_, r, _ := v.primary()
	there := 0
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		its, _ := i.live()
		if _, gone := lost(v, r, m); m.Name == v.HA.Primary || !gone || acknowledges(i, m) && !goes(i, its) {
			there++
		}
	}
	return v.HA.Opened && there >= min(len(v.HA.InSync), max(v.HA.MinInSync, v.Spec.bound()))
}

// reseedAfter is how long a member must have been silent before the primary is closed to make another copy instead:
// long enough for a pod to be started again elsewhere.
const reseedAfter = time.Minute

// reseed closes the primary, so that a clone can be taken from it. With fewer than minInSync left every commit waits
// for the lost member, and a clone waits for the commit: seen on MySQL 9.7.4, a CLONE from a server on which one
// INSERT waits for its ACK does not end (ha-rules F11 asks for a way out). Closing ends the waiting sessions, whose
// outcome the clients must ask for; it costs no write, since none could be acknowledged, and the primary opens again
// by the barrier as soon as the clone holds what it has.
func reseed(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !v.HA.Opened || r.State != StateRunning || slices.ContainsFunc(v.Instances, v.follows) ||
		!slices.ContainsFunc(v.Instances, v.wantsClone) {
		return Decision{}, false
	}
	for _, m := range v.HA.InSync {
		why, will := staysLost(v, m)
		if m.Name == p.Name || !will || mayLose(v, m) {
			continue
		}
		ha := v.HA.Clone()
		ha.Opened = false
		ha.Step, ha.StepDeadline = stepReseed, v.Now.Add(reprovisionDeadline)
		return Decision{
			Reason: ReasonReseeding, Because: []string{why + ", and only " + p.Name + " can give another copy"},
			Persist: &ha, Available: Of(false), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// staysLost tells that a member is not about to come back by itself.
func staysLost(v View, m Member) (why string, will bool) {
	i, found := v.instance(m.Name)
	r, live := i.live()
	switch {
	case !found:
		return m.Name + " does not exist any more", true
	case !live:
		return m.Name + " is silent for long", i.Silence > reseedAfter
	case r.State == StateEmpty || r.State == StateCloning || i.incarnation() != "" && i.incarnation() != m.Incarnation:
		return m.Name + " has lost its data", true
	}
	// One that acknowledges all the same keeps no commit waiting, so that a clone can be taken while the primary is open.
	return whyBroken(i), broken(i) && !acknowledges(i, m)
}

// follows tells that a replica receives from the primary and can apply: it is in sync, or will be, and can give a
// clone then.
func (v View) follows(i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	return live && running && i.Name != v.HA.Primary && s.ReceiverConnected && !broken(i)
}

// wantsClone tells that an instance becomes a new copy as soon as it gets a clone.
func (v View) wantsClone(i Instance) bool {
	r, live := i.live()
	given := v.HA.Reprovision != (Member{}) && i.member() == v.HA.Reprovision
	return live && i.Name != v.HA.Primary && !i.FenceWanted && (r.State == StateEmpty || r.State == StateCloning || given)
}

// mayLose tells that enough members remain without m. While the primary has not opened, nothing is acknowledged,
// and the set must stay as it was for the case that another must be chosen from it.
func mayLose(v View, m Member) bool {
	return v.HA.Opened && (!slices.Contains(v.HA.InSync, m) || len(without(v.HA.InSync, m)) >= max(1, v.HA.MinInSync))
}

// stalled is how long a commit must have waited to bear witness against a member that is silent. It takes milliseconds
// otherwise.
const stalled = time.Second

// lost tells whether a member certainly does not acknowledge any more, and why. Silence alone counts only when there is a
// second witness: the primary has no connection from it, or commits wait. When a node vanishes nothing closes its
// connections, and the primary takes them for alive for minutes.
func lost(v View, primary Report, m Member) (why string, sure bool) {
	i, found := v.instance(m.Name)
	if !found || !i.PVC {
		return m.Name + " has no volume any more", true
	}
	r, live := i.live()
	if !live {
		return silent(i, primary)
	}
	if why := unfit(i, r, m); why != "" {
		return why, true
	}
	if r.Hang.Kind != HangNone && r.Hang.For > FailureThreshold && commitsWait(primary) {
		return fmt.Sprintf("%s hangs and keeps commits waiting%s", m.Name, because(r.Hang.Why)), true
	}
	s, running := r.Server.Get()
	return m.Name + " is not connected to the primary" + because(s.ReceiverError), running && couldConnect(primary, s)
}

func silent(i Instance, primary Report) (why string, sure bool) {
	gone := !i.Pod || i.Deleting
	sure = gone || !i.maySpeak(FailureThreshold)
	if commitsWait(primary) {
		return i.Name + " is silent and keeps commits waiting", sure && (gone || !connected(primary, i) || keepsWaiting(primary, i.Name))
	}
	return i.Name + " is silent, and the primary has no connection from it", sure && !connected(primary, i)
}

// keepsWaiting tells that commits wait for a member that the operator does not hear, and not for another one: the healthy one was left out, and the other
// could not be any more. The primary asks them itself. One of a former release does not; then the time speaks, as it does for one that has not heard the
// answers yet.
func keepsWaiting(primary Report, member string) bool {
	if h, asked := hearsay(primary); asked {
		return slices.Contains(h.Lacking, member)
	}
	s, _ := primary.Server.Get()
	return s.OldestWait > FailureThreshold
}

func hearsay(primary Report) (h Hearsay, asked bool) {
	s, _ := primary.Server.Get()
	return s.Hearsay.Get()
}

// couldConnect tells that a receiver has been without a connection for long, while the primary has been up for as long.
func couldConnect(primary Report, replica Server) bool {
	s, _ := primary.Server.Get()
	return replica.ReceiverDown > FailureThreshold && (s.UpFor == 0 || s.UpFor > FailureThreshold)
}

// unfit says why a member that answers does not acknowledge, in its own words; empty when it does.
func unfit(i Instance, r Report, m Member) string {
	stored, ok := r.Marker.Get()
	switch {
	case !ok || stored.Incarnation != m.Incarnation:
		return m.Name + " holds other data than the member did"
	case r.StopRequested:
		return m.Name + " is being stopped"
	case r.State != StateRunning:
		return fmt.Sprintf("%s is %s%s", m.Name, r.State, because(r.Why))
	case broken(i):
		return whyBroken(i)
	case !r.Intact:
		return whyNotIntact(i, "has not caught up since")
	case r.Hang.Kind != HangNone && r.Hang.For >= hangLimit(r.Hang.Kind):
		return fmt.Sprintf("%s hangs%s", m.Name, because(r.Hang.Why))
	}
	return ""
}

// connected tells that the primary has a dump thread of that instance's own account.
func connected(primary Report, i Instance) bool {
	s, running := primary.Server.Get()
	return running && slices.Contains(s.Followers, i.Name)
}

// told tells that the primary has the orders of the stored state in effect. Until it has stored these numbers, an older
// order that is still on its way can take members off its list.
func (v View) told(primary Report) bool { return applied(primary) && v.heardOf(primary) }

// heardOf tells that a report was made after the instance had its order of the stored state in effect.
func (v View) heardOf(r Report) bool {
	return r.AppliedEpoch == v.HA.Epoch && r.AppliedRevision == v.HA.Revision
}

// addMember makes a joining replica a member, once it has received the barrier that the primary read after it began
// to wait for it: whatever was acknowledged without it is in there (ha.md, Grow).
func addMember(v View) (Decision, bool) {
	if !v.HA.Opened {
		return Decision{}, false
	}
	_, r, _ := v.primary()
	if !v.told(r) || !countsAll(r) {
		return Decision{}, false
	}
	for _, m := range v.HA.Joining {
		i, _ := v.instance(m.Name)
		if i.member() != m || !listed(r, m) || !holdsBarrier(v, r, i) {
			continue
		}
		ha := v.HA.Clone()
		// Another incarnation of the same name leaves by the same write: its data is gone, or will be refused.
		ha.InSync = append(slices.DeleteFunc(ha.InSync, func(o Member) bool { return o.Name == m.Name }), m)
		ha.Joining = without(ha.Joining, m)
		if len(ha.InSync) == v.Spec.Replicas {
			ha.Discarded = gtid.Set{} // every instance has been seen without them
		}
		if ha.Reprovision.Name == m.Name {
			endReprovision(&ha)
		}
		return Decision{
			Reason: ReasonReplicaJoined, Because: []string{i.Name + " has received everything and acknowledges"},
			Persist: &ha, Available: availability(r), Progressing: true,
		}, true
	}
	return Decision{}, false
}

// endReprovision notes that data which was given up is replaced. Another step may have begun meanwhile.
func endReprovision(ha *HA) {
	ha.Reprovision = Member{}
	if ha.Step == stepReprovision {
		ha.Step, ha.StepDeadline = "", time.Time{}
	}
}

// growSlack bounds what a replica may lack when the primary begins to wait for it: about what a busy primary
// commits between two heartbeats. Commits wait while it is transmitted.
const growSlack = 10_000

// joinMember lets the primary wait for replicas that follow closely. They count as in sync only after that (addMember).
func joinMember(v View) (Decision, bool) {
	p, r, _ := v.primary()
	if !v.HA.Opened || v.HA.Step == stepSwitchover || !applied(r) {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	var facts []string
	for _, i := range v.Instances {
		known := slices.Contains(ha.InSync, i.member()) || slices.Contains(ha.Joining, i.member())
		if i.Name == p.Name || known || !mayJoin(v, r, i) {
			continue
		}
		ha.Joining = append(slices.DeleteFunc(ha.Joining, func(o Member) bool { return o.Name == i.Name }), i.member())
		facts = append(facts, i.Name+" follows closely, and commits begin to wait for it")
	}
	if len(facts) == 0 {
		return Decision{}, false
	}
	return Decision{
		Reason: ReasonJoiningReplica, Because: facts, Persist: &ha, Available: availability(r), Progressing: true,
	}, true
}

// mayJoin tells that a replica follows the primary closely enough to be waited for. One whose disk is full does, for as long as
// it has room in its files: it would be left out again at once.
func mayJoin(v View, primary Report, i Instance) bool {
	r, live := i.live()
	s, running := r.Server.Get()
	m, _ := r.Marker.Get()
	if !live || !running || !v.ours(m) || !v.following(m) || broken(i) || i.errant() || v.staysOut(i) {
		return false
	}
	return r.fit() && r.Hang.Kind == HangNone && s.ReceiverConnected && keepsUp(primary, r)
}

// keepsUp tells that a replica is close, and applies what it receives or will when it has lent its data. Nobody knows how far one is behind whose
// applier has just failed: until that was sure, clients waited for it again and again.
func keepsUp(primary, r Report) bool {
	s, _ := r.Server.Get()
	_, applies := s.Lag.Get()
	return (applies || r.Lending) && isClose(primary, r)
}

// isClose tells that the replica lacks no more than growSlack of what the primary has executed.
func isClose(primary, r Report) bool {
	theirs, known := primary.GTID.Get()
	mine, ok := r.GTID.Get()
	return known && ok && theirs.Executed.Subtract(mine.Held()).Count() <= growSlack
}

// ours tells that the data belong to this cluster and are complete.
func (v View) ours(m Marker) bool { return m.Initialized && m.ClusterUID == v.HA.ClusterUID }

// following tells that a replica was ordered to follow the primary of record, in this epoch.
func (v View) following(m Marker) bool {
	return m.Role == RoleReplica && m.Source == v.HA.Primary && m.Epoch == v.HA.Epoch
}

// countsAll tells that the primary waits for everybody on its list, and for more while a shrink is unfinished.
func countsAll(primary Report) bool {
	m, ok := primary.Marker.Get()
	s, running := primary.Server.Get()
	return ok && running && m.WaitFor >= len(m.Members)-1 && s.WaitFor >= m.WaitFor
}

// waitsForListOnly tells that no shrink is unfinished: the primary waits for exactly those on its list.
func waitsForListOnly(primary Report) bool {
	m, _ := primary.Marker.Get()
	s, _ := primary.Server.Get()
	return countsAll(primary) && m.WaitFor == len(m.Members)-1 && s.WaitFor == m.WaitFor
}

// recordSettings stores the bound, so that an adoption knows which one was in force.
func recordSettings(v View) (Decision, bool) {
	if v.HA.MinInSync == v.Spec.bound() || !v.HA.Opened {
		return Decision{}, false
	}
	_, r, _ := v.primary()
	ha := v.HA.Clone()
	ha.MinInSync = v.Spec.bound()
	return Decision{
		Reason:  ReasonSettingsChanged,
		Because: []string{fmt.Sprintf("minInSync is %d now", ha.MinInSync)},
		Persist: &ha, Available: availability(r), Progressing: true,
	}, true
}

func without(list []Member, m Member) []Member {
	return slices.DeleteFunc(slices.Clone(list), func(o Member) bool { return o == m })
}

// availability is what the primary says of itself.
func availability(r Report) Known[bool] {
	s, _ := r.Server.Get()
	return Of(s.Open)
}
