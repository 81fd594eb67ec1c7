// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
)

// override promotes an instance although acknowledged writes may be lost. It does so only on a request that names the
// instance, never automatically (HA rule B4), and refuses while an instance with every acknowledged write is left.
func override(v View) (Decision, bool) {
	if !v.HA.Bootstrapped {
		return Decision{}, false
	}
	if req, open := v.pendingRequest(); open && req.AcceptDataLoss {
		return overrideAsked(v, req), true
	}
	if name := returnedCandidate(v); name != "" {
		d := promoteWithLoss(v, name)
		d.Because = []string{fmt.Sprintf("%s returned before %s opened and has all of its transactions", name, v.HA.Primary)}
		return d, true
	}
	return Decision{}, false
}

func overrideAsked(v View, req Request) Decision {
	why := cmp.Or(whyLossUnneeded(v), unpromotable(v, req.Promote, v.HA.ClusterUID), whyBetterCandidate(v, req.Promote), whyMayStillWrite(v, req))
	if why != "" {
		return refuseRequest(v, req, why)
	}
	return promoteWithLoss(v, req.Promote)
}

// refuseRequest marks a request as answered and changes nothing else.
func refuseRequest(v View, req Request, why string) Decision {
	ha := v.HA.Clone()
	ha.Answered = req.ID
	d := Decision{Reason: ReasonRequestRefused, Because: []string{why}, Persist: &ha}
	if _, r, live := v.primary(); live || !v.HA.Bootstrapped {
		d.Available = availability(r)
	}
	return d
}

// whyMayStillWrite returns a refusal if the old primary may still accept writes where the operator cannot reach it. It
// waits only for the in-sync set, and all members may be on its side of a partition. Promoting another instance would
// then cause a split brain. One member that is known not to be with it rules this out, because the old primary cannot
// acknowledge without that member. Otherwise only the user can rule it out.
func whyMayStillWrite(v View, req Request) string {
	ended := func(m Member) bool { return !v.mayStillRun(m) }
	if req.Force || slices.ContainsFunc(v.HA.InSync, ended) {
		return ""
	}
	return v.whyForceRequired(v.HA.Primary)
}

func (v View) whyForceRequired(name string) string {
	why := name + " is unreachable and may still accept writes"
	if v.UnreachableNode != "" {
		why = fmt.Sprintf("%s may still accept writes on node %s, which Kubernetes cannot reach", name, v.UnreachableNode)
	}
	return why + ": make sure that it is not running, then repeat the request with --force"
}

// mayStillRun reports whether the server with a member's data is unreachable and may be running, now or shortly: the
// replacement of a deleted pod may start where only the old primary can reach it. While a node is unreachable, the
// state of pods and volumes in Kubernetes proves nothing: a force-deleted pod keeps running there, even if its
// replacement responds elsewhere.
func (v View) mayStillRun(m Member) bool {
	i, _ := v.instance(m.Name)
	_, live := i.live()
	switch {
	case live && i.member() == m, !live && i.provenStopped():
		return false
	case v.UnreachableNode != "":
		return true
	}
	return !live && i.PVC && !i.Unbound && i.StartupFailure == ""
}

// provenStopped reports whether an instance is certainly not running and no pod is about to start on another node.
func (i Instance) provenStopped() bool { return i.Gone && i.Silence > waitForPrimary }

// whyLossUnneeded returns a refusal that names an instance with every acknowledged write, or "" if there is none.
func whyLossUnneeded(v View) string {
	_, _, live := v.primary()
	if receiver, _ := witnesses(v); live && !assessPrimary(v).dead || !live && receiver != "" {
		return v.HA.Primary + " has not failed"
	}
	all, _, _ := electable(v)
	if len(all) == 0 {
		return ""
	}
	who := all[0]
	if asked, _ := v.instance(v.Request.Promote); slices.ContainsFunc(all, func(i Instance) bool { return i.Name == asked.Name }) {
		who = asked
	}
	return who.Name + " holds every acknowledged write: promote it without --accept-data-loss"
}

// unpromotable returns why an instance cannot be promoted even with data loss, or "" if it can.
func unpromotable(v View, name, clusterUID string) string {
	i, _ := v.instance(name)
	r, live := i.live()
	m, _ := r.Marker.Get()
	switch {
	case !live:
		return name + " is unreachable"
	case terminating(i, r):
		return name + " is shutting down"
	case i.incarnation() == "" || m.ClusterUID != clusterUID || !hasGTIDSets(r):
		return name + " has no data of this cluster"
	}
	return ""
}

// returnedCandidate returns an instance that came back after its loss was accepted and has a strict superset of the
// promoted instance's transactions. Nothing is lost until the promoted instance opens, and it may never open, because
// an instance that has more cannot replicate from it. If the promoted instance is gone, an equal set is enough.
func returnedCandidate(v View) string {
	p, ok := v.promotedAlone()
	if !ok {
		return ""
	}
	gone, best := p.Silence > v.Spec.silenceTimeout(), ""
	for _, i := range v.Instances {
		if v.HA.Keeps(i.member()) && (v.hasMore(i, p) || gone && best == "" && v.hasAll(i, p)) {
			best, p = i.Name, i
		}
	}
	return best
}

// promotedAlone returns the primary if it is the only member and has not opened. Its report must date from the
// promotion or later: a stale report would understate what it holds, and writes that only it has would be discarded.
// An unreachable primary chosen by an adoption is excluded, because it may be the old primary and still be serving.
func (v View) promotedAlone() (p Instance, ok bool) {
	p, r, live := v.primary()
	m, _ := r.Marker.Get()
	promoted := v.HA.Step == stepPromote && !v.Now.Add(FailureThreshold-p.Silence).Before(v.HA.promotedAt())
	if v.HA.Opened || !hasGTIDSets(r) || !live && m.Epoch != v.HA.Epoch && !promoted {
		return p, false
	}
	return p, slices.Equal(v.HA.InSync, []Member{p.member()})
}

// hasMore reports whether i could be the primary and has a strict superset of the transactions of than.
func (v View) hasMore(i, than Instance) bool {
	return v.hasAll(i, than) && !than.held().Contains(i.held())
}

// hasAll reports whether i could be the primary and has every transaction of than. An instance that is hung, cannot
// apply or is marked for fencing does not qualify. Nor does one that skipped transactions: its GTIDs prove nothing,
// and it could be promoted without rows that the other has.
func (v View) hasAll(i, than Instance) bool {
	r, _ := i.live()
	if m, _ := i.marker(); m.SkippedTransactions || r.Hang.Kind != HangNone || broken(i) || i.FenceWanted {
		return false
	}
	return unpromotable(v, i.Name, than.clusterUID()) == "" && i.held().Contains(than.held())
}

func (i Instance) clusterUID() string {
	m, _ := i.marker()
	return m.ClusterUID
}

// whyBetterCandidate returns a refusal if another instance has a strict superset of the requested one's transactions.
// That instance could become a replica only by losing them.
func whyBetterCandidate(v View, name string) string {
	i, _ := v.instance(name)
	for _, o := range v.Instances {
		if v.hasMore(o, i) {
			return fmt.Sprintf("%s has every transaction of %s and more: promote that instance instead", o.Name, name)
		}
	}
	return ""
}

func withLoss(name string) string { return name + " is promoted and may lack acknowledged writes" }

// anyPromotable reports whether the user could promote any instance by accepting data loss.
func anyPromotable(v View) bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool { return unpromotable(v, i.Name, v.HA.ClusterUID) == "" })
}

// promoteWithLoss makes the instance the only member of a new in-sync set. Every other instance may hold acknowledged
// writes that it lacks, so their data is kept until the user decides.
func promoteWithLoss(v View, name string) Decision {
	i, _ := v.instance(name)
	ha := v.HA.Clone()
	ha.Epoch++
	ha.Kept = keepOthers(v, ha.InSync, i)
	setPrimary(&ha, name)
	ha.InSync, ha.Reprovision = []Member{i.member()}, Member{}
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	ha.Watermark = ha.Watermark.Intersect(i.held())
	markAnswered(&ha, v.Request, name)
	return Decision{
		Reason: ReasonPromotedWithLoss, Because: []string{withLoss(name)},
		Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// keepOthers returns the instances whose data only the user may discard after a promotion with data loss.
func keepOthers(v View, set []Member, promoted Instance) []Member {
	kept := append(slices.Clone(v.HA.Kept), set...)
	for _, i := range v.Instances {
		m := i.member()
		if _, live := i.live(); m.Incarnation == "" && i.PVC && !live {
			m.Incarnation = anyIncarnation // it has no pod, or has not reported to this operator
		}
		if m.Incarnation != "" && !slices.Contains(kept, m) {
			kept = append(kept, m)
		}
	}
	return without(kept, promoted.member())
}

// anyIncarnation stands for an incarnation that has not been reported.
const anyIncarnation = "*"

// Keeps reports whether only the user may discard a member's errant transactions, because a data loss was accepted
// while the member was absent.
func (h HA) Keeps(m Member) bool {
	return slices.Contains(h.Kept, m) || slices.Contains(h.Kept, Member{m.Name, anyIncarnation})
}

// maxKept is the CRD's limit for ha.kept. With more entries, every status write would be rejected.
const maxKept = 64

// pruneKept removes the instances that are in sync with an open primary, because they hold nothing extra. A replaced
// incarnation stays listed, because the user may find its volume and mount it again. Beyond maxKept, the oldest
// entries are dropped.
func pruneKept(ha *HA) {
	if ha == nil {
		return
	}
	if ha.Opened {
		ha.Kept = slices.DeleteFunc(ha.Kept, func(m Member) bool {
			return slices.ContainsFunc(ha.InSync, func(in Member) bool { return in == m || m == Member{in.Name, anyIncarnation} })
		})
	}
	ha.Kept = ha.Kept[max(0, len(ha.Kept)-maxKept):]
}
