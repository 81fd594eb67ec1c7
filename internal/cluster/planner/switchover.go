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

	// switchoverTimeout is the default of Spec.SwitchoverTimeout: how long clients are blocked while commits finish.
	switchoverTimeout = 5 * time.Second
	// maxMoving is more than an instance waits for the routers.
	maxMoving = 35 * time.Second
)

// A switchover closes the old primary gracefully and waits until the replicas have all its transactions. Until the
// write that names the new primary, it can be aborted by reopening the old one. After that write it can only go
// forward (HA rule B5).

// beginSwitchover starts a switchover on request, or because the primary's pod or node is going away.
func beginSwitchover(v View) (Decision, bool) {
	p, r, live := v.primary()
	if !v.HA.Opened || v.HA.Step == stepSwitchover || !live || !applied(r) {
		return Decision{}, false
	}
	if req, asked := v.promotionRequest(); asked {
		return answerRequest(v, req), true
	}
	if !needsAutoSwitchover(p, r) || v.inSwitchoverCooldown(p, r) {
		return Decision{}, false
	}
	targets, enough := autoSwitchoverTargets(v, r)
	if !enough || !hasWarmTarget(p, r, targets) {
		return Decision{}, false
	}
	return startSwitchover(v, targets[0].Name, whyAutoSwitchover(p)), true
}

// SwitchoverTarget returns the instance that could now replace a primary that is to be moved, or what that waits for.
// Both are empty while the primary is not serving or is being changed.
func SwitchoverTarget(v View) (target, wait string) {
	p, r, live := v.primary()
	if !live || v.HA.ChangesPrimary() {
		return "", ""
	}
	switch targets, enough := autoSwitchoverTargets(v, r); {
	case !enough:
		return "", "too few replicas are in sync and on nodes that are not cordoned"
	case commitsWait(r):
		return "", "commits are waiting for a replica"
	case len(targets) == 0:
		return "", v.whyNoTarget(r)
	case v.inSwitchoverCooldown(p, r):
		return "", whyCooldown
	case !hasWarmTarget(p, r, targets):
		return "", targets[0].Name + " is loading its buffer pool, for up to a minute"
	default:
		return targets[0].Name, ""
	}
}

// hasWarmTarget reports whether the best target has loaded its buffer pool, or there is no time to wait for that. The
// instance limits the wait, by reporting the load for at most a minute.
func hasWarmTarget(p Instance, r Report, targets []Instance) bool {
	return len(targets) > 0 && (!targets[0].loadsBufferPool() || terminating(p, r) || p.FenceWanted)
}

// needsAutoSwitchover reports whether the primary is terminating, or should be moved and is able to close.
func needsAutoSwitchover(p Instance, r Report) bool {
	return terminating(p, r) || leaving(p, r) && !commitsWait(r)
}

// autoSwitchoverTargets returns the instances that could replace a departing primary, and whether enough instances
// would remain. With too few, the new primary would wait for the departing one. Replicas on cordoned nodes count only
// if the primary is terminating now, because all nodes may be cordoned before the first one is drained.
func autoSwitchoverTargets(v View, primary Report) (targets []Instance, enough bool) {
	p, _, _ := v.primary()
	followers, _ := eligibleReplicas(v, primary)
	targets, _ = switchoverTargets(v, primary)
	if p.Outdated && !leaving(p, primary) { // the update accepts that writes wait for the restart
		return targets, len(followers) > 0
	}
	leaves := func(i Instance) bool { return i.Leaving && !terminating(p, primary) }
	left := len(slices.DeleteFunc(followers, leaves))
	targets = slices.DeleteFunc(targets, leaves)
	return targets, left >= max(1, v.Spec.requiredCopies())
}

// commitsWait reports whether commits are stalled. The primary could not close, so a switchover would only block
// clients.
func commitsWait(primary Report) bool {
	s, _ := primary.Server.Get()
	return s.OldestWait > stalledCommitAge
}

// promotionRequest returns the unanswered request for a promotion without data loss.
func (v View) promotionRequest() (Request, bool) {
	r, open := v.pendingRequest()
	return r, open && r.Promote != "" && !r.AcceptDataLoss
}

// pendingRequest returns the request, and whether it is unanswered.
func (v View) pendingRequest() (r Request, open bool) {
	return v.Request, v.Request.ID != "" && v.Request.ID != v.HA.Answered
}

func leaving(i Instance, r Report) bool { return i.evacuationWanted() || terminating(i, r) }

// evacuationWanted reports whether the instance should stop because of a fence request or a node drain.
func (i Instance) evacuationWanted() bool { return i.Leaving || i.FenceWanted }

func whyAutoSwitchover(p Instance) string {
	if p.FenceWanted {
		return p.Name + " is marked for fencing"
	}
	if p.Outdated {
		return p.Name + " must restart for an update"
	}
	return p.Name + " is terminating or on a cordoned node"
}

// terminating reports whether the pod is shutting down regardless of what the planner decides.
func terminating(i Instance, r Report) bool { return i.Deleting || r.StopRequested }

// answerRequest starts the requested switchover or refuses it. A request is answered once; a refused request must be
// repeated.
func answerRequest(v View, req Request) Decision {
	_, r, _ := v.primary()
	targets, refused := switchoverTargets(v, r)
	if slices.ContainsFunc(targets, func(i Instance) bool { return i.Name == req.Promote }) {
		switch {
		case commitsWait(r) && !v.wouldOpen():
			refused[req.Promote] = fmt.Sprintf("%s could not accept writes either: writes require %d instances; restore an instance or lower minInSync", req.Promote, v.Spec.requiredCopies())
		case commitsWait(r) && !req.Force:
			refused[req.Promote] = v.HA.Primary + " cannot close while commits are waiting; --force terminates them"
		default:
			return startSwitchover(v, req.Promote, "switchover requested")
		}
	}
	d := refuseRequest(v, req, refused[req.Promote])
	d.Refused = refused
	if req.Promote == v.HA.Primary {
		d.Reason, d.Because = ReasonRequestDone, []string{req.Promote + " is already the primary"}
	} else if refused[req.Promote] == "" {
		d.Because = []string{"there is no instance " + req.Promote}
	}
	return d
}

// wouldOpen reports whether enough instances are available for another primary to open. Without this check, a forced
// switchover while writes wait for a lost replica would leave writes blocked and stop reads too.
func (v View) wouldOpen() bool {
	p, r, _ := v.primary()
	all, running, _ := electable(v)
	available := len(all)
	if !terminating(p, r) {
		available++
	}
	return slices.ContainsFunc(running, func(i Instance) bool {
		return available+len(replicaOnlyInstances(v, i, all)) >= v.Spec.requiredCopies()
	})
}

// eligibleReplicas returns the members that are connected to the primary and will keep running, and why each other
// instance does not count.
func eligibleReplicas(v View, primary Report) (fit []Instance, refused map[string]string) {
	_, running, refused := electable(v)
	for _, i := range running {
		switch {
		case !connected(primary, i):
			refused[i.Name] = i.Name + " is not replicating from the primary"
		case i.FenceWanted:
			refused[i.Name] = i.Name + " is marked for fencing"
		default:
			fit = append(fit, i)
		}
	}
	return fit, refused
}

// switchoverTargets returns the instances that could take over with only a brief pause, best first, and why each other
// one could not.
func switchoverTargets(v View, primary Report) (targets []Instance, refused map[string]string) {
	targets, refused = eligibleReplicas(v, primary)
	targets = slices.DeleteFunc(targets, func(i Instance) bool {
		if d := v.delayOf(primary, i); d != noDelay {
			refused[i.Name] = d.refusal(v.HA.Primary, i.Name)
		}
		if why := v.whyWithheld(i); why != "" {
			refused[i.Name] = why
		}
		return refused[i.Name] != ""
	})
	slices.SortFunc(targets, func(a, b Instance) int {
		return cmp.Or(compareBool(a.Differs, b.Differs), compareBool(a.Leaving, b.Leaving), compareBool(a.LastResort, b.LastResort),
			compareBool(a.isDonor(), b.isDonor()), compareBool(a.loadsBufferPool(), b.loadsBufferPool()),
			compareBacklogs(a, b), cmp.Compare(a.Ordinal, b.Ordinal))
	})
	return targets, refused
}

// isDonor reports whether the instance is a clone donor. The clone is aborted if the donor becomes the primary.
func (i Instance) isDonor() bool {
	r, _ := i.live()
	return r.Donating
}

// switchoverLimit returns how long a switchover may block clients.
func (v View) switchoverLimit() time.Duration {
	return cmp.Or(v.Spec.SwitchoverTimeout, switchoverTimeout)
}

func startSwitchover(v View, target, why string) Decision {
	ha := v.HA.Clone()
	ha.Step, ha.Target, ha.StepDeadline = stepSwitchover, target, v.Now.Add(v.switchoverLimit())
	return Decision{
		Reason: ReasonSwitchingOver, Because: []string{fmt.Sprintf("switching over to %s: %s", target, why)},
		Persist: &ha, Available: Of(true), Progressing: true,
	}
}

// switchOver makes the target the primary of record once the old primary is closed and enough instances hold its
// transactions, or aborts the switchover. Until then it does not apply, and later rows close the old primary and
// remove members that are lost in the meantime.
func switchOver(v View) (Decision, bool) {
	if v.HA.Step != stepSwitchover {
		return Decision{}, false
	}
	p, r, _ := v.primary()
	if why := targetLost(v); why != "" {
		return abortSwitchover(v, why), true
	}
	if v.drainedNow(r) {
		if d, done := changePrimary(v, p, r); done {
			return d, true
		}
	}
	if !v.Now.After(v.stepDeadline()) {
		return Decision{}, false
	}
	all, running, _ := electable(v)
	if req, open := v.pendingRequest(); terminating(p, r) && opensSoon(v, all, running) || open && req.Force && v.wouldOpen() {
		return startElection(v, whyTimedOut(p, r)+", and it must be replaced"), true
	}
	return abortSwitchover(v, whyTimedOut(p, r)), true
}

// stepDeadline extends that of a switchover by the time in which the routers moved sessions, because that depends on
// their number and the primary still accepts writes.
func (v View) stepDeadline() time.Time {
	if _, r, _ := v.primary(); v.HA.Step == stepSwitchover {
		return v.HA.StepDeadline.Add(min(r.Moving, maxMoving))
	}
	return v.HA.StepDeadline
}

// targetLost returns why the target can no longer take over, or "" if it can.
func targetLost(v View) string {
	target, ok := v.HA.member(v.HA.Target)
	if !ok {
		return v.HA.Target + " is no longer in sync"
	}
	return unelectable(v, target)
}

func whyTimedOut(old Instance, r Report) string {
	if r.State != StateRunning {
		return old.Name + " stopped during the switchover"
	}
	if !drained(r) {
		return old.Name + " did not close in time: a commit, lock or statement did not finish"
	}
	return "the replicas did not catch up in time with " + old.Name
}

// drained reports whether the old primary has closed on a drain order, and its GTID sets were read afterwards.
func drained(r Report) bool {
	m, _ := r.Marker.Get()
	s, _ := r.Server.Get()
	return applied(r) && m.Drain && !m.Open && s.Closed && hasGTIDSets(r)
}

// drainedNow reports whether the primary has closed for this switchover. A report can be seconds old and stem from an
// aborted switchover, after which the primary reopened.
func (v View) drainedNow(r Report) bool { return drained(r) && v.reportIsCurrent(r) }

// changePrimary is the point of no return. The rest is as in a failover: the new primary opens when enough replicas
// hold its transactions, and until then the set is unchanged and includes the old primary. The replicas' reports can
// be seconds old. A set built from them now could consist of two nodes that have just failed, and the old primary,
// which has everything, could not be re-elected.
func changePrimary(v View, p Instance, r Report) (Decision, bool) {
	enough, ready := 0, false
	for _, m := range v.HA.InSync {
		i, _ := v.instance(m.Name)
		if m.Name == p.Name && terminating(p, r) || m.Name != p.Name && (unelectable(v, m) != "" || !i.held().Contains(p.held())) {
			continue
		}
		enough++
		ready = ready || m.Name == v.HA.Target && mayOpenSoon(i, p)
	}
	if !ready || enough < v.Spec.requiredCopies() {
		return Decision{}, false
	}
	ha := v.HA.Clone()
	ha.Epoch++
	setPrimary(&ha, ha.Target)
	ha.Step, ha.StepDeadline = stepPromote, v.Now.Add(promoteDeadline)
	markAnswered(&ha, v.Request, ha.Primary)
	return Decision{
		Reason: ReasonPromoting, Because: []string{fmt.Sprintf("%s has every transaction of %s", ha.Primary, p.Name)},
		Persist: &ha, Available: Of(false), Progressing: true,
	}, true
}

// mayOpenSoon reports whether the target has applied every transaction of the old primary. The change cannot be
// undone, so a lagging target would block clients until it has caught up. A clone donor is exempt, because it applies
// nothing until it is promoted.
func mayOpenSoon(i, old Instance) bool {
	r, _ := i.live()
	sets, _ := r.GTID.Get()
	return r.Donating || sets.Executed.Contains(old.held())
}

// markAnswered marks the request as answered if it asked for this primary.
func markAnswered(ha *HA, r Request, primary string) {
	if r.Promote == primary {
		ha.Answered = r.ID
	}
}

func abortSwitchover(v View, why string) Decision {
	ha := v.HA.Clone()
	markAnswered(&ha, v.Request, ha.Target)
	ha.Step, ha.StepDeadline, ha.Target = "", time.Time{}, ""
	startCooldownAfterAbort(v, &ha)
	return Decision{
		Reason: ReasonSwitchoverGivenUp, Because: []string{why, v.HA.Primary + " remains the primary and reopens"},
		Persist: &ha, Available: Of(false), Progressing: true,
	}
}
