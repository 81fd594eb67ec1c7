// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

const (
	stepElect   = "Elect"
	stepPromote = "Promote"

	// electDeadline bounds an election; then the old primary is asked to go on, if it can.
	electDeadline = 10 * time.Second
	// electPatience is how long answers of reachable members are waited for when there is one already.
	electPatience = time.Second
	// promoteDeadline is by when a new primary should have opened.
	promoteDeadline = 10 * time.Second
	// openPatience is how long a new primary stays closed for members that are about to follow it, when enough do.
	openPatience = time.Second
	// applyPatience is how far behind with applying a replica may be to take over from a primary that may come back: that takes
	// as long.
	applyPatience = startPatience
)

// correctDeadline keeps a new leader from waiting for as long as the clock of the one before is ahead of its own. The deadline is
// stored: one that is worked out at each look would move on with the time. Other steps are not ended by time.
func correctDeadline(v View) (Decision, bool) {
	var reason Reason
	var most time.Duration
	switch v.HA.Step {
	case stepElect:
		reason, most = ReasonElecting, electDeadline
	case stepPromote:
		reason, most = ReasonPromoting, promoteDeadline
	case stepSwitchover:
		reason, most = ReasonSwitchingOver, v.closedFor()
	}
	return beginAnew(v, reason, most, "the deadline was stored by a clock that is ahead"), most > 0 && v.HA.StepDeadline.Sub(v.Now) > most
}

// beginAnew gives a step all of its time once more.
func beginAnew(v View, reason Reason, most time.Duration, why string) Decision {
	ha := v.HA.Clone()
	ha.StepDeadline = v.Now.Add(most)
	return Decision{Reason: reason, Because: []string{why}, Persist: &ha, Available: Of(false), Progressing: true}
}

// beginElection is the first write of a failover (CAS 0): it changes the epoch and nothing else, so that only this
// election or the primary of record can go on. It is not made when nobody could win: a healthy primary that is back in
// three seconds must not find itself fenced (ha-rules B2).
func beginElection(v View) (Decision, bool) {
	if v.HA.Step == stepElect {
		return Decision{}, false
	}
	for _, judge := range []func(View) verdict{judge, judgePassedOver, judgeStuck, judgeAlone} {
		if now := judge(v); now.dead && worthElecting(v, now) {
			return startElection(v, now.why), true
		}
	}
	return Decision{}, false
}

func startElection(v View, why string) Decision {
	ha := v.HA.Clone()
	ha.Epoch++
	ha.Joining, ha.Target = nil, "" // whom a switchover could not make the primary in time is no better than others
	ha.Step, ha.StepDeadline = stepElect, v.Now.Add(electDeadline)
	if req, asked := v.wanted(); asked {
		ha.Target = req.Promote
	}
	if _, r, _ := v.primary(); r.Hang.Kind.mayRecur() {
		ha.RestUntil, ha.RestCause = v.Now.Add(restAfterHang), causeHang
	}
	return Decision{
		Reason: ReasonElecting, Because: []string{why}, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// worthElecting tells that somebody can win, and that clients gain by it.
func worthElecting(v View, dead verdict) bool {
	all, running, _ := electable(v)
	if dead.hopeless {
		return len(all) > 0
	}
	if v.electionRests() {
		return false
	}
	req, asked := v.wanted()
	wanted := asked && slices.ContainsFunc(all, func(i Instance) bool { return i.Name == req.Promote })
	return wanted || opensSoon(v, all, running) || dead.downFor > waitForPrimary && len(all) > 0 && (!recovers(v) || len(all) >= v.Spec.bound())
}

// recovers tells that the primary's mysqld starts, which takes minutes after a crash with much to write. Replaced by one that cannot open without
// it, it became the primary again, and began its recovery anew each time. Where a third one could be cloned meanwhile nobody knows which takes
// longer: a person may ask for another primary.
func recovers(v View) bool {
	_, r, live := v.primary()
	return live && r.State == StateStarting
}

// opensSoon tells that one of the members that run would open within moments: it has little left to apply, and enough others
// can follow it. Else it would only be closed instead of the old one being down; and it goes on applying meanwhile.
func opensSoon(v View, all, running []Instance) bool {
	return slices.ContainsFunc(running, func(m Instance) bool {
		return !m.farBehind(applyPatience) && len(all)+len(followersOnly(v, m, all)) >= v.Spec.bound()
	})
}

// followersOnly are the instances that could follow a new primary at once, although they may not lead: a replica that has just come back, or the
// primary before the last. A member whose node was reset is one as well: a cluster of which two nodes had lost their power waited for a minute when
// the replica's was back.
func followersOnly(v View, primary Instance, electable []Instance) []Instance {
	return slices.DeleteFunc(slices.Clone(v.Instances), func(i Instance) bool {
		may := slices.ContainsFunc(electable, func(e Instance) bool { return e.Name == i.Name })
		r, _ := i.Report.Get()
		return may || i.Name == v.HA.Primary || r.Hang.Kind != HangNone || !couldFollow(v, primary, i)
	})
}

func couldFollow(v View, primary, i Instance) bool {
	r, live := i.live()
	m, _ := r.Marker.Get()
	if !live || !v.ours(m) || !knowsItsSets(r) || goes(i, r) || i.FenceWanted || !near(primary, i) {
		return false
	}
	if r.State == StateOffline {
		// What a former primary has more can be cut, as mysqld does not run.
		return !v.keeps(i) && r.CannotRewind == ""
	}
	return r.State == StateRunning && !broken(i) && primary.held().Contains(i.held())
}

// near tells that an instance lacks little of what a new primary has, and nothing that it has purged.
func near(primary, i Instance) bool {
	theirs, _ := primary.Report.Get()
	r, _ := i.Report.Get()
	sets, _ := theirs.GTID.Get()
	return i.held().Contains(sets.Purged) && isClose(theirs, r)
}

// judgePassedOver: a member answered too late, and has more than the new primary: transactions that nobody was told are committed. mysqld runs there, so
// that they cannot be cut, and it cannot follow. It takes over, as it would have with an answer in time: soon where the new primary needs it to open, which
// waited for ten seconds before, else when that is overdue. So does one whose end is cut, but only then: the primary before was elected again
// while that was done, and began its recovery with a healthy one closed for it.
func judgePassedOver(v View) verdict {
	p, _, live := v.primary()
	overdue := v.Now.After(v.HA.StepDeadline)
	if v.HA.Step != stepPromote || !live || !overdue && !v.staysClosed(p) {
		return verdict{}
	}
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		if m.Name != p.Name && i.errant() && (overdue || !v.mayGiveUp(i)) && unelectable(v, m) == "" {
			return verdict{dead: true, hopeless: true, why: p.Name + " cannot open without " + m.Name + ", which has more"}
		}
	}
	return verdict{}
}

// promotedAt is when the step Promote began.
func (h HA) promotedAt() time.Time { return h.StepDeadline.Add(-promoteDeadline) }

// staysClosed tells that a new primary has waited for whoever was about to follow, and too few can.
func (v View) staysClosed(p Instance) bool {
	return v.Now.After(v.HA.promotedAt().Add(openPatience)) && !opensWith(v, p) && !v.isNew()
}

// isNew tells that somebody has only begun to listen, and an instance may be there that was not heard yet.
func (v View) isNew() bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool {
		_, heard := i.Report.Get()
		return i.Pod && !heard && i.Silence <= FailureThreshold
	})
}

// opensWith tells that enough others run that can follow a new primary as they are.
func opensWith(v View, primary Instance) bool {
	n := 1
	for _, i := range v.Instances {
		if r, _ := i.live(); i.Name != primary.Name && r.State == StateRunning && !i.errant() && couldFollow(v, primary, i) {
			n++
		}
	}
	return n >= v.Spec.bound()
}

// judgeStuck: a new primary cannot open, and a member that came back could. It has applied all, as the old primary has, while the new one cannot, or
// has hours of that before it. It must be heard: an
// operator that had just begun to lead, by a clock that was ahead, took a primary for stuck before that one had said a word.
func judgeStuck(v View) verdict {
	p, _, live := v.primary()
	if v.HA.Step != stepPromote || !v.Now.After(v.HA.StepDeadline) || !live {
		return verdict{}
	}
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		switch {
		case m.Name == p.Name || unelectable(v, m) != "":
		case broken(p):
			// The member may be the primary before, whose mysqld does not run: nobody else would ever let it begin. It gets its turn after a while,
			// and not at once: where neither can apply a transaction they would relieve each other every few seconds.
			return verdict{dead: true, downFor: v.Now.Sub(v.HA.StepDeadline), why: whyBroken(p)}
		case p.farBehind(applyPatience) && !i.farBehind(applyPatience):
			return verdict{dead: true, hopeless: true, why: p.Name + " has much to apply before it can open, and " + m.Name + " has not"}
		}
	}
	return verdict{}
}

// judgeAlone: the primary serves, and so few members hear it that what it is told stays unacknowledged. They cannot be left out, and
// waiting may not help: a network can be broken between two nodes for hours. The others go on without it if they are enough.
func judgeAlone(v View) verdict {
	p, r, live := v.primary()
	all, running, _ := electable(v)
	if !live || !r.reachable() || !v.HA.Opened || !opensSoon(v, all, running) {
		return verdict{}
	}
	left, deaf := len(v.HA.InSync), []Member(nil)
	for _, m := range v.HA.InSync {
		if _, sure := lost(v, r, m); m.Name == p.Name || !sure {
			continue
		}
		left--
		if hearsNothing(v, r, m) {
			deaf = append(deaf, m)
		}
	}
	return verdict{
		dead: left < min(v.HA.MinInSync, v.Spec.bound()) && len(deaf) > 0, // the bound may have been lowered, and is in force next
		why:  fmt.Sprintf("%s serves, and can acknowledge nothing: it is not heard by %s", p.Name, memberNames(deaf)),
	}
}

// hearsNothing tells that a member runs, and has not heard a primary for long that it could hear.
func hearsNothing(v View, primary Report, m Member) bool {
	i, _ := v.instance(m.Name)
	r, _ := i.live()
	s, running := r.Server.Get()
	return running && couldConnect(primary, s) && s.ReceiverDown >= v.Spec.FailoverDelay
}

// elect collects the answers and makes the winner the primary of record (CAS 1). The in-sync set stays as it is: all of
// it holds what was acknowledged, and the winner may die before it opens.
func elect(v View) (Decision, bool) {
	if v.HA.Step != stepElect {
		return Decision{}, false
	}
	answers, waiting, refused := answers(v)
	if len(answers) > 0 && (len(waiting) == 0 || v.patienceEnds(answers, waiting)) {
		return promote(v, answers, refused), true
	}
	if now := judge(v); len(waiting) == 0 && now.hopeless {
		return nobodyLeft(now, refused), true
	} else if len(waiting) == 0 || v.Now.After(v.HA.StepDeadline) && !now.hopeless {
		return endElection(v, waiting, refused), true
	}
	return Decision{
		Reason: ReasonElecting, Because: []string{"waiting for an answer of a member of the in-sync set"},
		Refused: refused, Orders: electionOrders(v), Wait: electPatience / 4, Available: Of(false), Progressing: true,
	}, true
}

// patienceEnds tells that an election goes on without those that have not answered. It waits longer for an instance that has more than the winner, if the
// winner could not open without it: that one took over a second later, and one healthy server after the other was closed. Where the former primary is
// heard, that may follow the winner soon instead.
func (v View) patienceEnds(answers, waiting []Instance) bool {
	begun, winner := v.HA.StepDeadline.Add(-electDeadline), best(v, answers)[0]
	_, _, heard := v.primary()
	needed := !heard && !opensWith(v, winner) && slices.ContainsFunc(waiting, func(i Instance) bool { return !winner.held().Contains(i.held()) })
	return v.Now.After(begun.Add(electPatience)) && !needed || v.Now.After(v.HA.StepDeadline)
}

// answers sorts the members into those that have answered, those that will, and the reasons of the others.
func answers(v View) (got, waiting []Instance, refused map[string]string) {
	all, _, refused := electable(v)
	for _, i := range all {
		if answered(v, i) {
			got = append(got, i)
			continue
		}
		refused[i.Name] = i.Name + " has not stopped receiving yet"
		waiting = append(waiting, i)
	}
	return got, waiting, refused
}

func promote(v View, answers []Instance, refused map[string]string) Decision {
	winner, others := choose(v, answers)
	maps.Copy(refused, others)
	ha := v.HA.Clone()
	ha.Epoch++
	appoint(&ha, winner.Name)
	answer(&ha, v.Request, winner.Name)
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	return Decision{
		Reason: ReasonPromoting, Because: []string{winner.Name + " holds every acknowledged write"},
		Persist: &ha, Refused: refused, Available: Of(false), Progressing: true,
	}
}

// appoint names another primary of record, which is closed. That the one before could not be relieved says nothing of it, and its node may be drained next:
// of the rests it inherits only that after a hang.
func appoint(ha *HA, primary string) {
	ha.Primary, ha.Opened, ha.Joining, ha.Target = primary, false, nil, ""
	if !ha.RestCause.mayBe(causeHang) {
		ha.RestUntil, ha.RestCause = time.Time{}, ""
	}
}

// endElection gives an election up, unless nobody was there to end it in time: an operator that runs looks four times a second. This one was
// away, or its clock is ahead of that which stored the deadline, and the members may never have been asked. Clients waited for a second
// election then, which begins only after a rest.
func endElection(v View, waiting []Instance, refused map[string]string) Decision {
	if len(waiting) > 0 && v.Now.After(v.HA.StepDeadline.Add(FailureThreshold)) {
		return beginAnew(v, ReasonElecting, electDeadline, "the time was over when nobody looked")
	}
	return giveUpElection(v, refused)
}

// giveUpElection lets the primary of record go on, which is a legal winner without any answer: nobody else was made
// primary since.
func giveUpElection(v View, refused map[string]string) Decision {
	ha := v.HA.Clone()
	ha.Step, ha.StepDeadline, ha.Target = "", time.Time{}, ""
	if !ha.Opened {
		ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	}
	ha.RestUntil, ha.RestCause = v.Now.Add(restAfterElection), causeElection
	return Decision{
		Reason: ReasonElecting, Because: []string{"nobody else can take over: " + v.HA.Primary + " goes on when it can"},
		Persist: &ha, Refused: refused, Available: Of(false), Progressing: true,
	}
}

// electionOrders stop the receivers of the members and fence the old primary. Each is sent until it is stored. A primary that never opened is fenced too: clients are
// led to it, and as a replica without a source it would let them read what it has not applied yet.
func electionOrders(v View) []Order {
	var orders []Order
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		r, live := i.live()
		stored, _ := r.Marker.Get()
		if !live || i.incarnation() != m.Incarnation {
			continue
		}
		o := Order{
			Kind: OrderSetRole, Instance: m.Name, Role: RoleReplica, InSync: v.HA.InSync, MinInSync: v.HA.MinInSync,
		}
		if m.Name == v.HA.Primary {
			o.Role = RoleFenced
		}
		if stored.Epoch != v.HA.Epoch || stored.Revision != v.HA.Revision || stored.Role != o.Role || stored.Source != "" {
			orders = append(orders, o)
		}
	}
	return orders
}
