// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	stepSwitchover = "Switchover"

	// switchoverTimeout is the default of Spec.SwitchoverTimeout: how long clients are kept out while commits end.
	switchoverTimeout = 5 * time.Second
)

// A switchover closes the old primary gently and waits until the others have all it has. Up to the write that names the
// new primary the way back is to open the old one again; after it there is only forward (ha-rules B5).

// beginSwitchover starts a change of the primary that somebody wants: a person, or a pod or node that is to go.
func beginSwitchover(v View) (Decision, bool) {
	p, r, live := v.primary()
	if !v.HA.Opened || v.HA.Step == stepSwitchover || !live || !applied(r) {
		return Decision{}, false
	}
	if req, asked := v.wanted(); asked {
		return answerRequest(v, req), true
	}
	targets, enough := relief(v, r)
	if !enough || len(targets) == 0 || !mustRelieve(p, r) || v.reliefRests(p, r) {
		return Decision{}, false
	}
	return startSwitchover(v, targets[0].Name, whyRelieved(p)), true
}

// mustRelieve tells that the primary is to go, and can close first or goes anyway.
func mustRelieve(p Instance, r Report) bool { return goes(p, r) || leaving(p, r) && !commitsWait(r) }

// relief returns who could take over from a primary that is to go, and whether enough would be left: the new one would wait for
// the old one otherwise, which is about to go. Others that are to go some time do not count, unless the primary ends now: all
// nodes may be cordoned before the first of them is drained.
func relief(v View, primary Report) (targets []Instance, enough bool) {
	p, _, _ := v.primary()
	leaves := func(i Instance) bool { return i.Leaving && !goes(p, primary) }
	followers, _ := fitFollowers(v, primary)
	left := len(slices.DeleteFunc(followers, leaves))
	targets, _ = switchoverTargets(v, primary)
	targets = slices.DeleteFunc(targets, leaves)
	return targets, left >= max(1, v.Spec.bound())
}

// commitsWait tells that the primary could not close now: clients would be kept out for nothing.
func commitsWait(primary Report) bool {
	s, _ := primary.Server.Get()
	return s.OldestWait > stalled
}

// wanted returns the request to promote an instance that has not been answered yet.
func (v View) wanted() (Request, bool) {
	r, open := v.pending()
	return r, open && r.Promote != "" && !r.AcceptDataLoss
}

// pending returns the request when it has not been answered yet.
func (v View) pending() (r Request, open bool) {
	return v.Request, v.Request.ID != "" && v.Request.ID != v.HA.Answered
}

func leaving(i Instance, r Report) bool { return i.unwanted() || goes(i, r) }

// unwanted tells that somebody wants the instance to end: a person, or whoever drains its node.
func (i Instance) unwanted() bool { return i.Leaving || i.FenceWanted }

func whyRelieved(p Instance) string {
	if p.FenceWanted {
		return p.Name + " is to be fenced"
	}
	return p.Name + " is to go"
}

// goes tells that the pod ends whatever anybody does.
func goes(i Instance, r Report) bool { return i.Deleting || r.StopRequested }

// answerRequest begins what was asked for, or says why not. A request is answered once: what is refused must be asked for
// again.
func answerRequest(v View, req Request) Decision {
	_, r, _ := v.primary()
	targets, refused := switchoverTargets(v, r)
	if slices.ContainsFunc(targets, func(i Instance) bool { return i.Name == req.Promote }) {
		switch {
		case commitsWait(r) && !v.wouldOpen():
			refused[req.Promote] = fmt.Sprintf("%s could not open either: writes need %d instances; bring one back, or lower minInSync", req.Promote, v.Spec.bound())
		case commitsWait(r) && !req.Force:
			refused[req.Promote] = v.HA.Primary + " cannot close while commits wait; force ends them"
		default:
			return startSwitchover(v, req.Promote, "it was asked for")
		}
	}
	d := refuseRequest(v, req, refused[req.Promote])
	d.Refused = refused
	if req.Promote == v.HA.Primary {
		d.Reason, d.Because = ReasonRequestDone, []string{req.Promote + " is the primary"}
	} else if refused[req.Promote] == "" {
		d.Because = []string{"there is no instance " + req.Promote}
	}
	return d
}

// wouldOpen tells that enough instances are there to hold what another primary has. A person moved it by force while writes waited for somebody who was lost; they
// could not go on there either, and nobody could read any more.
func (v View) wouldOpen() bool {
	p, r, _ := v.primary()
	all, running, _ := electable(v)
	there := len(all)
	if !goes(p, r) {
		there++
	}
	return slices.ContainsFunc(running, func(i Instance) bool { return there+len(followersOnly(v, i, all)) >= v.Spec.bound() })
}

// fitFollowers returns the members that receive from the primary and are to go on, and why each other one does not count.
func fitFollowers(v View, primary Report) (fit []Instance, refused map[string]string) {
	_, running, refused := electable(v)
	for _, i := range running {
		switch {
		case !connected(primary, i):
			refused[i.Name] = i.Name + " does not receive from the primary"
		case i.FenceWanted:
			refused[i.Name] = i.Name + " is to be fenced"
		default:
			fit = append(fit, i)
		}
	}
	return fit, refused
}

// switchoverTargets returns who could take over without a pause of more than a moment, the best first, and why each
// other one could not.
func switchoverTargets(v View, primary Report) (targets []Instance, refused map[string]string) {
	targets, refused = fitFollowers(v, primary)
	targets = slices.DeleteFunc(targets, func(i Instance) bool {
		if i.farBehind(v.closedFor()) {
			refused[i.Name] = i.Name + " is far behind with applying what it has received, and clients would wait for that"
		}
		return refused[i.Name] != ""
	})
	slices.SortFunc(targets, func(a, b Instance) int {
		return cmp.Or(rank(a.Leaving, b.Leaving), rank(a.lends(), b.lends()), cmp.Compare(a.backlog(), b.backlog()), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	return targets, refused
}

// lends tells that a clone is being taken from the instance. It ends when the donor becomes primary.
func (i Instance) lends() bool {
	r, _ := i.live()
	return r.Lending
}

// closedFor is how long clients may be kept out for a planned change.
func (v View) closedFor() time.Duration { return cmp.Or(v.Spec.SwitchoverTimeout, switchoverTimeout) }

func startSwitchover(v View, target, why string) Decision {
	ha := v.HA.Clone()
	ha.Step, ha.Target, ha.StepDeadline = stepSwitchover, target, v.Now.Add(v.closedFor())
	return Decision{
		Reason: ReasonSwitchingOver, Because: []string{fmt.Sprintf("%s becomes primary: %s", target, why)},
		Persist: &ha, Available: Of(true), Progressing: true,
	}
}

// switchOver makes the target the primary of record as soon as the old one is closed and enough hold what it has, or
// gives up. Until one of the two can be done it does not apply, and the rows below close the old primary and leave out
// members that are lost meanwhile.
func switchOver(v View) (Decision, bool) {
	if v.HA.Step != stepSwitchover {
		return Decision{}, false
	}
	p, r, _ := v.primary()
	if why := targetLost(v); why != "" {
		return giveUpSwitchover(v, why), true
	}
	if v.drainedNow(r) {
		if d, done := changePrimary(v, p, r); done {
			return d, true
		}
	}
	if !v.Now.After(v.HA.StepDeadline) {
		return Decision{}, false
	}
	all, running, _ := electable(v)
	if req, open := v.pending(); goes(p, r) && opensSoon(v, all, running) || open && req.Force && v.wouldOpen() {
		return startElection(v, notInTime(p, r)+", and it must go"), true
	}
	return giveUpSwitchover(v, notInTime(p, r)), true
}

// targetLost says why the target can no longer take over; empty when it can.
func targetLost(v View) string {
	target, ok := v.HA.member(v.HA.Target)
	if !ok {
		return v.HA.Target + " is not in sync any more"
	}
	return unelectable(v, target)
}

func notInTime(old Instance, r Report) string {
	if !drained(r) {
		return old.Name + " did not close in time: a commit, a lock or a statement did not end"
	}
	return "the others did not receive and apply in time what " + old.Name + " has"
}

// drained tells that the old primary has closed by the order to do so, and that its sets were read afterwards.
func drained(r Report) bool {
	m, _ := r.Marker.Get()
	s, _ := r.Server.Get()
	return applied(r) && m.Drain && !m.Open && s.Closed && knowsItsSets(r)
}

// drainedNow tells that it has closed for this switchover. A report may be seconds old, and of one that was given up: the primary has opened since.
func (v View) drainedNow(r Report) bool { return drained(r) && v.heardOf(r) }

// changePrimary is the point of no return. From here on it is as in a failover: the new primary opens when enough hold what
// it has, and the set stays as it was until then, the old primary in it. The reports of the others may be seconds old: were
// the set made of them now, two nodes that had just died would be all of it, and the old primary, which has everything, could
// not be primary again.
func changePrimary(v View, p Instance, r Report) (Decision, bool) {
	enough, ready := 0, false
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		if m.Name == p.Name && goes(p, r) || m.Name != p.Name && (unelectable(v, m) != "" || !i.held().Contains(p.held())) {
			continue
		}
		enough++
		ready = ready || m.Name == v.HA.Target && mayOpenSoon(i, p)
	}
	if !ready || enough < v.Spec.bound() {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	ha.Epoch++
	appoint(&ha, ha.Target)
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	answer(&ha, v.Request, ha.Primary)
	return Decision{
		Reason: ReasonPromoting, Because: []string{fmt.Sprintf("%s has all that %s has", ha.Primary, p.Name)},
		Persist: &ha, Available: Of(false), Progressing: true,
	}, true
}

// mayOpenSoon tells that the new primary has applied all that the old one has. There is no way back afterwards: were it behind, clients
// would be kept out until it has caught up, however long that takes. One from which a clone is taken applies nothing until it is chosen.
func mayOpenSoon(i, old Instance) bool {
	r, _ := i.live()
	sets, _ := r.GTID.Get()
	return r.Lending || sets.Executed.Contains(old.held())
}

// answer notes that a request is done when it asked for this primary.
func answer(ha *HA, r Request, primary string) {
	if r.Promote == primary {
		ha.Answered = r.ID
	}
}

func giveUpSwitchover(v View, why string) Decision {
	ha := v.HA.Clone()
	answer(&ha, v.Request, ha.Target)
	ha.Step, ha.StepDeadline, ha.Target = "", time.Time{}, ""
	ha.RestUntil, ha.RestCause = switchoverRest(v)
	return Decision{
		Reason: ReasonSwitchoverGivenUp, Because: []string{why, v.HA.Primary + " opens again"},
		Persist: &ha, Available: Of(false), Progressing: true,
	}
}
