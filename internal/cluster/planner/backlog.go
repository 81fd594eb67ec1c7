// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"cmp"
	"slices"
	"time"
)

// A new primary opens only after it has applied its backlog. The rules here use that time to choose among members that
// are all safe to promote.

// assumedApplyTime is the time for each transaction of an instance that sends no estimate.
const assumedApplyTime = maxFailoverLag / growSlack

// backlog returns how many received transactions the instance must apply before it can become the primary.
func (i Instance) backlog() int64 {
	r, _ := i.Report.Get()
	sets, _ := r.GTID.Get()
	return sets.Received.Subtract(sets.Executed).Count()
}

// catchUp returns how long the instance needs to apply its backlog. The estimate is a moment older than the GTID sets.
func (i Instance) catchUp() time.Duration {
	r, _ := i.Report.Get()
	if estimate, known := r.CatchUp.Get(); known && i.backlog() > 0 {
		return estimate
	}
	s, _ := r.Server.Get()
	lag, _ := s.Lag.Get()
	return max(lag, time.Duration(i.backlog())*assumedApplyTime)
}

// compareBacklogs orders instances by catch-up time. Fractions of a second are within the error of an estimate.
func compareBacklogs(a, b Instance) int {
	return cmp.Or(cmp.Compare(a.catchUp().Truncate(time.Second), b.catchUp().Truncate(time.Second)), cmp.Compare(a.backlog(), b.backlog()))
}

// farBehind reports whether an instance has too much to apply to open within timeout. It also checks the lag, because
// the estimate knows a long transaction only from the moment that it is applied.
func (i Instance) farBehind(timeout time.Duration) bool {
	r, _ := i.Report.Get()
	s, _ := r.Server.Get()
	lag, _ := s.Lag.Get() // unknown on a clone donor; the clone is aborted if the donor is elected
	if _, known := r.CatchUp.Get(); known {
		return lag > timeout || i.catchUp() > timeout
	}
	return lag > timeout || i.backlog() > growSlack
}

// opensWithinBound reports whether Spec.MaxCatchUp prefers a candidate: no other would open sooner by more than the
// bound, or in half the time. A smaller difference is not worth a clone.
//
// A member that has received more cannot replicate from the candidate, and is re-cloned. What it has in addition was
// never acknowledged, but the candidate must find enough other copies to open, and errantPolicy must allow the clone.
func (v View) opensWithinBound(i Instance, candidates []Instance) bool {
	if v.Spec.MaxCatchUp == 0 {
		return false
	}
	quickest := i.catchUp()
	for _, o := range candidates {
		quickest = min(quickest, o.catchUp())
	}
	soon := i.catchUp() <= quickest+max(v.Spec.MaxCatchUp, quickest)
	return soon && (countCompatible(i, candidates) == len(candidates) || !v.Spec.KeepErrant && opensWith(v, i))
}

// keepsLead reports whether a new primary that was preferred for Spec.MaxCatchUp will still open before a member that
// it has passed over. Otherwise one that needs longer than promoteDeadline would be replaced by the slower member.
func (v View) keepsLead(primary, passedOver Instance) bool {
	return v.Spec.MaxCatchUp > 0 && opensWith(v, primary) && primary.catchUp() < passedOver.catchUp()
}

// primaryRestartsSooner reports whether Spec.MaxCatchUp is better served by the primary of record, whose manager is
// restarting mysqld, than by the best candidate. That is so if a member that is far behind has received the most and is
// needed as a copy. Only sets that no longer grow are compared.
func (v View) primaryRestartsSooner(candidates []Instance) bool {
	p, r, live := v.primary()
	if v.Spec.MaxCatchUp == 0 || !live || !v.restarts(p, r) || len(candidates) == 0 || slices.ContainsFunc(candidates, Instance.receives) {
		return false
	}
	return rankCandidates(v, candidates)[0].farBehind(maxFailoverLag)
}

// restarts reports whether the primary is expected back soon. One that the election has fenced no longer reports its
// hang or isolation, so the stored cause decides.
func (v View) restarts(p Instance, r Report) bool {
	hung := r.Hang.Kind != HangNone || v.HA.RestCause == causeHang && v.inCooldown(v.HA.RestUntil, hangCooldown)
	return v.HA.Opened && r.State != StateRunning && !hung && v.HA.RestCause != causeIsolation &&
		!leaving(p, r) && r.DownFor <= waitForPrimary
}

func (i Instance) receives() bool {
	r, _ := i.live()
	s, _ := r.Server.Get()
	return s.ReceiverConnected
}

// loadsBufferPool reports whether the instance would begin as a primary with a partly empty cache.
func (i Instance) loadsBufferPool() bool {
	r, _ := i.live()
	s, _ := r.Server.Get()
	return s.LoadingBufferPool
}
