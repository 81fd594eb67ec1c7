// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"maps"
	"slices"
	"time"
)

const (
	stepElect   = "Elect"
	stepPromote = "Promote"

	// electDeadline bounds an election. After it, the old primary resumes if it can.
	electDeadline = 10 * time.Second
	// electAnswerTimeout is how long an election that has one answer waits for the other reachable members.
	electAnswerTimeout = time.Second
	// promoteDeadline is the time within which a new primary should open.
	promoteDeadline = 10 * time.Second
	// openGracePeriod is how long a new primary that has enough replicas stays closed for any healthy member.
	openGracePeriod = time.Second
	// maxFailoverLag is the highest lag at which a replica replaces a primary that may return. It equals the time that
	// the primary is given to start.
	maxFailoverLag = startTimeout
)

// correctDeadline shortens a deadline that was stored by an operator whose clock is ahead. Without it, the new leader
// would wait for the whole clock difference. The corrected deadline is stored, because one computed on each pass would
// keep moving. The other steps do not end at their deadline.
func correctDeadline(v View) (Decision, bool) {
	var reason Reason
	var limit time.Duration
	switch v.HA.Step {
	case stepElect:
		reason, limit = ReasonElecting, electDeadline
	case stepPromote:
		reason, limit = ReasonPromoting, promoteDeadline
	case stepSwitchover:
		reason, limit = ReasonSwitchingOver, v.switchoverLimit()
	}
	return resetDeadline(v, reason, limit, "the deadline was stored by an operator whose clock is ahead"), limit > 0 && v.HA.StepDeadline.Sub(v.Now) > limit
}

// resetDeadline gives the current step its full time again.
func resetDeadline(v View, reason Reason, limit time.Duration, why string) Decision {
	ha := v.HA.Clone()
	ha.StepDeadline = v.Now.Add(limit)
	return Decision{Reason: reason, Because: []string{why}, Persist: &ha, Available: Of(false), Progressing: true}
}

// beginElection makes the first write of a failover (CAS 0). It changes only the epoch, so that only this election or
// the primary of record can continue. It does not apply if no member could win: a healthy primary that is back in
// three seconds must not find itself fenced (HA rule B2).
func beginElection(v View) (Decision, bool) {
	if v.HA.Step == stepElect {
		return Decision{}, false
	}
	for _, judge := range []func(View) assessment{assessPrimary, assessPassedOver, assessStuck, assessIsolated} {
		if now := judge(v); now.dead && worthElecting(v, now) {
			return startElection(v, now.why), true
		}
	}
	return suspectIsolation(v)
}

func startElection(v View, why string) Decision {
	ha := v.HA.Clone()
	ha.Epoch++
	ha.Joining, ha.Target = nil, "" // the target of a timed-out switchover gets no preference
	ha.Step, ha.StepDeadline = stepElect, v.Now.Add(electDeadline)
	if req, asked := v.promotionRequest(); asked {
		ha.Target = req.Promote
	}
	if _, r, _ := v.primary(); r.Hang.Kind.mayRecur() {
		ha.RestUntil, ha.RestCause = v.Now.Add(hangCooldown), causeHang
	} else if assessIsolated(v).dead || v.HA.RestCause == causeIsolation {
		ha.RestUntil, ha.RestCause = time.Time{}, causeIsolation
	}
	return Decision{
		Reason: ReasonElecting, Because: []string{why}, Persist: &ha, Available: Of(false), Progressing: true,
	}
}

// worthElecting reports whether a member can win and clients would benefit.
func worthElecting(v View, dead assessment) bool {
	all, running, _ := electable(v)
	if dead.permanent {
		return len(all) > 0
	}
	if v.inElectionCooldown() {
		return false
	}
	req, asked := v.promotionRequest()
	wanted := asked && slices.ContainsFunc(all, func(i Instance) bool { return i.Name == req.Promote })
	return wanted || opensSoon(v, all, running) && !v.primaryRestartsSooner(all) || dead.downFor > waitForPrimary && len(all) > 0 && (!primaryRecovering(v) || len(all) >= v.Spec.requiredCopies())
}

// primaryRecovering reports whether the primary's mysqld is starting, which can take minutes after a crash. If it were
// replaced by a member that cannot open without it, it would be elected again and restart its recovery each time.
// Where a third instance could be cloned meanwhile, the planner cannot tell which is faster; the user can request
// another primary.
func primaryRecovering(v View) bool {
	_, r, live := v.primary()
	return live && r.State == StateStarting
}

// opensSoon reports whether a running member could open within moments: it has little left to apply, and enough
// instances can replicate from it. Otherwise a failover would only exchange a down primary for a closed one. The
// replicas keep applying in the meantime.
func opensSoon(v View, all, running []Instance) bool {
	return slices.ContainsFunc(running, func(m Instance) bool {
		return !m.farBehind(maxFailoverLag) && len(all)+len(replicaOnlyInstances(v, m, all)) >= v.Spec.requiredCopies()
	})
}

// replicaOnlyInstances returns the instances that cannot be elected but could replicate from a new primary at once: a
// replica that has just returned, an earlier primary, or a member whose node was reset. Without the last, a cluster
// that lost power on two nodes would wait a minute although the replica's node is back.
func replicaOnlyInstances(v View, primary Instance, electable []Instance) []Instance {
	return slices.DeleteFunc(slices.Clone(v.Instances), func(i Instance) bool {
		may := slices.ContainsFunc(electable, func(e Instance) bool { return e.Name == i.Name })
		r, _ := i.Report.Get()
		return may || i.Name == v.HA.Primary || r.Hang.Kind != HangNone || !couldReplicate(v, primary, i)
	})
}

func couldReplicate(v View, primary, i Instance) bool {
	r, live := i.live()
	m, _ := r.Marker.Get()
	if !live || !v.ownsData(m) || !hasGTIDSets(r) || terminating(i, r) || i.FenceWanted || !v.canCatchUp(primary, i) {
		return false
	}
	if r.State == StateOffline {
		// The extra transactions of a former primary can be rewound while mysqld is not running.
		return !v.keeps(i) && r.CannotRewind == ""
	}
	return r.State == StateRunning && !v.needsClone(i) && primary.held().Contains(i.held())
}

// canCatchUp reports whether an instance lacks nothing that a new primary has purged, and is close to it or cannot
// come closer without a failover.
func (v View) canCatchUp(primary, i Instance) bool {
	theirs, _ := primary.Report.Get()
	r, _ := i.Report.Get()
	sets, _ := theirs.GTID.Get()
	return i.held().Contains(sets.Purged) && (isClose(theirs, r, growSlack) || v.isStranded(primary, i))
}

// assessPassedOver detects a member that answered the election too late and has unacknowledged transactions that the
// new primary lacks. Its mysqld is running, so it can neither be rewound nor replicate. It takes over, as it would
// have with a timely answer: early if the new primary cannot open without it, otherwise when the promotion is overdue.
//
// A member that is being rewound takes over only when the promotion is overdue. Otherwise the previous primary would
// be re-elected during its rewind, and a healthy primary would be closed while it recovers.
func assessPassedOver(v View) assessment {
	p, _, live := v.primary()
	overdue := v.Now.After(v.HA.StepDeadline)
	if v.HA.Step != stepPromote || !live || !overdue && !v.staysClosed(p) {
		return assessment{}
	}
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		if m.Name != p.Name && blocksOpening(v, p, i) && unelectable(v, m) == "" {
			return assessment{dead: true, permanent: true, why: p.Name + " cannot open without " + m.Name + ", which has more transactions"}
		}
	}
	return assessment{}
}

func blocksOpening(v View, primary, i Instance) bool {
	return i.errant() && (v.Now.After(v.HA.StepDeadline) || !v.mayDiscard(i)) && !v.keepsLead(primary, i)
}

func (v View) promotionOverdue() bool {
	return v.HA.Step == stepPromote && v.Now.After(v.HA.StepDeadline)
}

// promotedAt returns when the Promote step began.
func (h HA) promotedAt() time.Time { return h.StepDeadline.Add(-promoteDeadline) }

// staysClosed reports whether a new primary has waited for its replicas and too few can attach.
func (v View) staysClosed(p Instance) bool {
	return v.Now.After(v.HA.promotedAt().Add(openGracePeriod)) && !opensWith(v, p) && !v.awaitsFirstReport()
}

// awaitsFirstReport reports whether the operator has only just started to watch an instance that has not reported yet.
func (v View) awaitsFirstReport() bool {
	return slices.ContainsFunc(v.Instances, func(i Instance) bool {
		_, reachable := i.Report.Get()
		return i.Pod && !reachable && i.Silence <= FailureThreshold
	})
}

// opensWith reports whether enough running instances can replicate from a new primary without a rewind or a clone.
func opensWith(v View, primary Instance) bool {
	n := 1
	for _, i := range v.Instances {
		if r, _ := i.live(); i.Name != primary.Name && r.State == StateRunning && !i.errant() && couldReplicate(v, primary, i) {
			n++
		}
	}
	return n >= v.Spec.requiredCopies()
}

// assessStuck detects a new primary that cannot open while another member could. The new primary has a failed applier
// or a long backlog, and the member, such as the old primary, has applied everything. The new primary must be
// reachable: otherwise a new leader whose clock is ahead would declare it stuck before its first report.
func assessStuck(v View) assessment {
	p, _, live := v.primary()
	if !v.promotionOverdue() || !live {
		return assessment{}
	}
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		switch {
		case m.Name == p.Name || unelectable(v, m) != "":
		case broken(p):
			// The member may be the previous primary, whose mysqld is stopped and would never be started otherwise. It takes
			// over after a delay: if neither can apply a transaction, they would otherwise replace each other every few
			// seconds.
			return assessment{dead: true, downFor: v.Now.Sub(v.HA.StepDeadline), why: whyBroken(p)}
		case v.opensSooner(i, p):
			return assessment{dead: true, permanent: true, why: p.Name + " has a large apply backlog and cannot open, while " + m.Name + " has no such backlog"}
		}
	}
	return assessment{}
}

// opensSooner reports whether a member could open before a new primary that is far behind. One that lacks some of the
// primary's transactions needs other replicas. Without them the two would replace each other until the backlog is gone.
// After an isolation, the election would choose the isolated instance, which has the most and cannot open.
func (v View) opensSooner(i, primary Instance) bool {
	return v.HA.RestCause != causeIsolation && primary.farBehind(maxFailoverLag) && !i.farBehind(maxFailoverLag) &&
		(i.held().Contains(primary.held()) || opensWith(v, i))
}

// elect collects the answers and makes the winner the primary of record (CAS 1). The in-sync set does not change: all
// its members hold the acknowledged writes, and the winner may fail before it opens.
func elect(v View) (Decision, bool) {
	if v.HA.Step != stepElect {
		return Decision{}, false
	}
	answers, waiting, refused := collectAnswers(v)
	if len(answers) > 0 && (len(waiting) == 0 || v.answerWaitOver(answers, waiting)) {
		return finishElection(v, answers, refused), true
	}
	if now := assessPrimary(v); len(waiting) == 0 && now.permanent {
		return refuseNoCandidate(now, refused), true
	} else if len(waiting) == 0 || v.Now.After(v.HA.StepDeadline) && !now.permanent {
		return endElection(v, waiting, refused), true
	}
	return Decision{
		Reason: ReasonElecting, Because: []string{"waiting for a member of the in-sync set to respond"},
		Refused: refused, Orders: electionOrders(v), Wait: electAnswerTimeout / 4, Available: Of(false), Progressing: true,
	}, true
}

// answerWaitOver reports whether an election proceeds without the members that have not answered. It waits longer for
// a member that has more than the winner if the winner cannot open without it. Otherwise that member would take over a
// second later, and healthy servers would be closed one after another. If the former primary is reachable, it can
// become the winner's replica instead.
func (v View) answerWaitOver(answers, waiting []Instance) bool {
	begun, winner := v.HA.StepDeadline.Add(-electDeadline), rankCandidates(v, answers)[0]
	_, _, reachable := v.primary()
	needed := !reachable && !opensWith(v, winner) && slices.ContainsFunc(waiting, func(i Instance) bool { return !winner.held().Contains(i.held()) })
	return v.Now.After(begun.Add(electAnswerTimeout)) && !needed || v.Now.After(v.HA.StepDeadline)
}

// collectAnswers returns the members that have answered, those that are expected to, and why each other instance is
// not eligible.
func collectAnswers(v View) (got, waiting []Instance, refused map[string]string) {
	all, _, refused := electable(v)
	for _, i := range all {
		if answeredElection(v, i) {
			got = append(got, i)
			continue
		}
		refused[i.Name] = i.Name + " has not stopped its receiver yet"
		waiting = append(waiting, i)
	}
	return got, waiting, refused
}

// finishElection promotes the winner, unless the primary of record can accept writes sooner.
func finishElection(v View, answers []Instance, refused map[string]string) Decision {
	if v.HA.Target != "" || assessPrimary(v).permanent || !v.primaryRestartsSooner(answers) {
		return promote(v, answers, refused)
	}
	d := abortElection(v, refused)
	d.Because = []string{rankCandidates(v, answers)[0].Name + " has a large apply backlog: " + v.HA.Primary + " resumes as the primary when it can"}
	return d
}

func promote(v View, answers []Instance, refused map[string]string) Decision {
	winner, others := chooseWinner(v, answers)
	maps.Copy(refused, others)
	ha := v.HA.Clone()
	ha.Epoch++
	setPrimary(&ha, winner.Name)
	markAnswered(&ha, v.Request, winner.Name)
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	return Decision{
		Reason: ReasonPromoting, Because: []string{winner.Name + " holds every acknowledged write"},
		Persist: &ha, Refused: refused, Available: Of(false), Progressing: true,
	}
}

// setPrimary records a new primary, which starts closed. It inherits only the cause of a hang or an isolation: a
// failed switchover says nothing about the new primary, whose node may be drained next.
func setPrimary(ha *HA, primary string) {
	ha.Primary, ha.Opened, ha.Joining, ha.Target, ha.Aborts = primary, false, nil, "", 0
	if !ha.RestCause.mayBe(causeHang) && ha.RestCause != causeIsolation {
		ha.RestUntil, ha.RestCause = time.Time{}, ""
	}
}

// endElection aborts an election, unless its deadline passed unobserved. A running operator plans four times a second,
// so in that case it was down or its clock is ahead, and the members may never have been asked. Aborting would make
// clients wait for the cooldown and a second election.
func endElection(v View, waiting []Instance, refused map[string]string) Decision {
	if len(waiting) > 0 && v.Now.After(v.HA.StepDeadline.Add(FailureThreshold)) {
		return resetDeadline(v, ReasonElecting, electDeadline, "the election deadline passed while no operator was watching")
	}
	return abortElection(v, refused)
}

// abortElection lets the primary of record resume. It is a valid winner without any answer, because no other instance
// has been made the primary since.
func abortElection(v View, refused map[string]string) Decision {
	ha := v.HA.Clone()
	ha.Step, ha.StepDeadline, ha.Target = "", time.Time{}, ""
	if !ha.Opened {
		ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	}
	ha.RestUntil, ha.RestCause = v.Now.Add(electionCooldown), causeElection
	return Decision{
		Reason: ReasonElecting, Because: []string{"no other instance can take over: " + v.HA.Primary + " resumes as the primary when it can"},
		Persist: &ha, Refused: refused, Available: Of(false), Progressing: true,
	}
}

// electionOrders stops the receivers of the members and fences the old primary. Each order is repeated until it is
// stored. A primary that never opened is fenced too: clients are routed to it, and as a replica without a source it
// would serve reads that miss its unapplied transactions.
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
