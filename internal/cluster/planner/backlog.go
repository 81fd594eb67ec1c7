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
	return time.Duration(i.backlog()) * assumedApplyTime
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

// failoverLimit is the longest catch-up time at which a replica replaces a primary that may return. Flow control keeps
// replicas near a longer bound for hours, and a failover must not be postponed for that.
func (v View) failoverLimit() time.Duration { return max(maxFailoverLag, v.Spec.MaxCatchUp) }

// opensWithinBound reports whether Spec.MaxCatchUp prefers a candidate. If none is within the bound, it prefers those
// that come close to the quickest.
//
// A member that has received more cannot replicate from the candidate, and is re-cloned. What it has in addition was
// never acknowledged, but the candidate must find enough other copies to open, and errantPolicy must allow the clone.
func (v View) opensWithinBound(i Instance, candidates []Instance) bool {
	if v.Spec.MaxCatchUp == 0 {
		return false
	}
	limit, quickest := v.Spec.MaxCatchUp, i.catchUp()
	for _, o := range candidates {
		quickest = min(quickest, o.catchUp())
	}
	if quickest > limit {
		limit = 2 * quickest
	}
	return i.catchUp() <= limit && (countCompatible(i, candidates) == len(candidates) || !v.Spec.KeepErrant && opensWith(v, i))
}

// primaryRestartsSooner reports whether Spec.MaxCatchUp is better served by the primary of record, whose manager is
// restarting mysqld, than by the best candidate. That is so if a member that is far behind has received the most and is
// needed as a copy. Only sets that no longer grow are compared.
func (v View) primaryRestartsSooner(candidates []Instance) bool {
	p, r, live := v.primary()
	restarts := live && v.HA.Opened && r.State != StateRunning && r.Hang.Kind == HangNone && !leaving(p, r) && r.DownFor <= waitForPrimary
	if v.Spec.MaxCatchUp == 0 || !restarts || len(candidates) == 0 || slices.ContainsFunc(candidates, Instance.receives) {
		return false
	}
	return rankCandidates(v, candidates)[0].farBehind(v.failoverLimit())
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
