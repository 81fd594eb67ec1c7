// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
)

// override promotes an instance although acknowledged writes may be lost by it: because a person asked for it by name,
// never by itself (ha-rules B4). It is refused while anybody is left that lacks nothing.
func override(v View) (Decision, bool) {
	if !v.HA.Bootstrapped {
		return Decision{}, false
	}
	if req, open := v.pending(); open && req.AcceptDataLoss {
		return overrideAsked(v, req), true
	}
	if name := regained(v); name != "" {
		d := promoteWithLoss(v, name)
		d.Because = []string{fmt.Sprintf("%s is back before %s has opened, and has all of it", name, v.HA.Primary)}
		return d, true
	}
	return Decision{}, false
}

func overrideAsked(v View, req Request) Decision {
	why := cmp.Or(needless(v), unpromotable(v, req.Promote, v.HA.ClusterUID), loseLess(v, req.Promote), unseenWriter(v, req))
	if why != "" {
		return refuseRequest(v, req, why)
	}
	return promoteWithLoss(v, req.Promote)
}

// refuseRequest answers a request, and changes nothing else.
func refuseRequest(v View, req Request, why string) Decision {
	ha := v.HA.Clone()
	ha.Answered = req.ID
	d := Decision{Reason: ReasonRequestRefused, Because: []string{why}, Persist: &ha}
	if _, r, live := v.primary(); live || !v.HA.Bootstrapped {
		d.Available = availability(r)
	}
	return d
}

// unseenWriter says that the old primary may go on where nobody hears it: it waits for the in-sync set only, and all of that may
// be with it. Clients would write to two, and lose what one of them acknowledged. One member that is known not to be there is
// enough: the old primary can acknowledge nothing without it. Only a person can rule the rest out.
func unseenWriter(v View, req Request) string {
	ended := func(m Member) bool { return !v.mayGoOn(m) }
	if req.Force || slices.ContainsFunc(v.HA.InSync, ended) {
		return ""
	}
	return v.makeSure(v.HA.Primary)
}

func (v View) makeSure(name string) string {
	why := name + " does not answer and may go on accepting writes"
	if v.CutOff != "" {
		why = fmt.Sprintf("%s may go on accepting writes on the node %s, which Kubernetes does not hear", name, v.CutOff)
	}
	return why + ": make sure that it does not run, and ask again with force"
}

// mayGoOn tells that nobody hears the server that has a member's data, and nobody can say that it does not run, or that it will not in a moment:
// the pod that takes the place of a deleted one may come up where only the old primary hears it. What Kubernetes says of pods and volumes is no
// proof while it does not hear a node: a pod that is deleted by force there goes on, also when another one has taken its place elsewhere and answers.
func (v View) mayGoOn(m Member) bool {
	i, _ := v.instance(m.Name)
	_, live := i.live()
	switch {
	case live && i.member() == m, !live && i.staysAway():
		return false
	case v.CutOff != "":
		return true
	}
	return !live && i.PVC && !i.Unbound && i.Obstacle == ""
}

// staysAway tells that it is proven that an instance does not run, and that no pod is on its way to another node.
func (i Instance) staysAway() bool { return i.Gone && i.Silence > waitForPrimary }

// needless says who would lose nothing; empty when nobody is left.
func needless(v View) string {
	_, _, live := v.primary()
	if receiver, _ := witnesses(v); live && !judge(v).dead || !live && receiver != "" {
		return v.HA.Primary + " is not lost"
	}
	all, _, _ := electable(v)
	if len(all) == 0 {
		return ""
	}
	who := all[0]
	if asked, _ := v.instance(v.Request.Promote); slices.ContainsFunc(all, func(i Instance) bool { return i.Name == asked.Name }) {
		who = asked
	}
	return who.Name + " holds every acknowledged write: ask for it without accepting loss"
}

// unpromotable says why an instance cannot even be promoted with loss.
func unpromotable(v View, name, clusterUID string) string {
	i, _ := v.instance(name)
	r, live := i.live()
	m, _ := r.Marker.Get()
	switch {
	case !live:
		return name + " does not answer"
	case goes(i, r):
		return name + " is being stopped"
	case i.incarnation() == "" || m.ClusterUID != clusterUID || !knowsItsSets(r):
		return name + " has no data of this cluster"
	}
	return ""
}

// regained names an instance that came back after its data were given up, with all that the promoted one has, and more. While that
// has not opened nothing is lost yet; and it may never open, since whoever has more cannot follow it, or it is gone itself. Then whoever has as much will do.
func regained(v View) string {
	p, ok := v.promotedAlone()
	if !ok {
		return ""
	}
	gone, best := p.Silence > v.Spec.silence(), ""
	for _, i := range v.Instances {
		if v.HA.Keeps(i.member()) && (v.hasMore(i, p) || gone && best == "" && v.hasAll(i, p)) {
			best, p = i.Name, i
		}
	}
	return best
}

// promotedAlone returns the primary while it has nobody else and has not opened. What is known of it must be what it was promoted with, or newer: an operator that
// had not heard it for long took it for one that had little, and gave up writes that only it had. One that was adopted may be the old primary, and serve still.
func (v View) promotedAlone() (p Instance, ok bool) {
	p, r, live := v.primary()
	m, _ := r.Marker.Get()
	promoted := v.HA.Step == stepPromote && !v.Now.Add(FailureThreshold-p.Silence).Before(v.HA.promotedAt())
	if v.HA.Opened || !knowsItsSets(r) || !live && m.Epoch != v.HA.Epoch && !promoted {
		return p, false
	}
	return p, slices.Equal(v.HA.InSync, []Member{p.member()})
}

// hasMore tells that an instance that could serve as primary has all that another has, and more.
func (v View) hasMore(i, than Instance) bool {
	return v.hasAll(i, than) && !than.held().Contains(i.held())
}

// hasAll tells that an instance that could serve as primary has all that another has. One that hangs, cannot apply or is to be fenced would only be in the way.
// And of one that was made to skip changes the GTIDs prove nothing: while its mysqld started, it was promoted again without rows that another had.
func (v View) hasAll(i, than Instance) bool {
	r, _ := i.live()
	if m, _ := i.marker(); m.Hollow || r.Hang.Kind != HangNone || broken(i) || i.FenceWanted {
		return false
	}
	return unpromotable(v, i.Name, than.clusterUID()) == "" && i.held().Contains(than.held())
}

func (i Instance) clusterUID() string {
	m, _ := i.marker()
	return m.ClusterUID
}

// loseLess names another instance that has all that the promoted one would have, and more. Nobody could follow but by losing that.
func loseLess(v View, name string) string {
	i, _ := v.instance(name)
	for _, o := range v.Instances {
		if v.hasMore(o, i) {
			return fmt.Sprintf("%s has all that %s has, and more: ask for that one", o.Name, name)
		}
	}
	return ""
}

func withLoss(name string) string { return name + " is promoted, and may lack acknowledged writes" }

// somebodyIsLeft tells that a person could promote an instance and accept the loss.
func somebodyIsLeft(v View) bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool { return unpromotable(v, i.Name, v.HA.ClusterUID) == "" })
}

// promoteWithLoss makes a new set of one. Everybody else, in the old set or not, may hold acknowledged writes that this one
// lacks: they are not touched until a person says so.
func promoteWithLoss(v View, name string) Decision {
	i, _ := v.instance(name)
	ha := v.HA.Clone()
	ha.Epoch++
	ha.Kept = keepOthers(v, ha.InSync, i)
	appoint(&ha, name)
	ha.InSync, ha.Reprovision = []Member{i.member()}, Member{}
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	ha.Watermark = ha.Watermark.Intersect(i.held())
	answer(&ha, v.Request, name)
	return Decision{
		Reason: ReasonPromotedWithLoss, Because: []string{withLoss(name)},
		Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// keepOthers returns whose data only a person may give up, when one instance is promoted with loss.
func keepOthers(v View, set []Member, promoted Instance) []Member {
	kept := append(slices.Clone(v.HA.Kept), set...)
	for _, i := range v.Instances {
		m := i.member()
		if _, live := i.live(); m.Incarnation == "" && i.PVC && !live {
			m.Incarnation = anyIncarnation // it has no pod now, or was not heard by this operator
		}
		if m.Incarnation != "" && !slices.Contains(kept, m) {
			kept = append(kept, m)
		}
	}
	return without(kept, promoted.member())
}

// anyIncarnation stands for the incarnation of data that nobody has told of.
const anyIncarnation = "*"

// Keeps tells that only a person may give up what a member has and the primary lacks, since a loss was accepted while it was away.
func (h HA) Keeps(m Member) bool {
	return slices.Contains(h.Kept, m) || slices.Contains(h.Kept, Member{m.Name, anyIncarnation})
}

// maxKept is how many the status takes: one more, and nothing could be stored any more.
const maxKept = 64

// forgetKept leaves out whom an open primary counts as in sync: it has nothing more than others. What was replaced under the
// same name stays, if its incarnation is known, as its volume may be found and mounted again by a person who wants what is on it. Of too many the oldest go.
func forgetKept(ha *HA) {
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
