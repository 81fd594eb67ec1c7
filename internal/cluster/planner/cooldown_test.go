// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
	"time"
)

// withCooldown puts a view in the last second of the cooldown that a decision stored.
func withCooldown(d Decision) func(*View) {
	return func(v *View) { v.HA.RestUntil, v.HA.RestCause = v.Now.Add(time.Second), d.Persist.RestCause }
}

func commitsHang(v *View) {
	report(0, func(r *Report) { r.Hang = Hang{Kind: HangCommit, For: hangLimit(HangCommit)} })(v)
}

func primaryDeleted(v *View) { v.Instances[0].Deleting = true }

// The cooldown after a hang must not postpone the switchover from a terminating pod, and the last seconds of a
// cooldown must not be mistaken for the cooldown after an election, which delays a failover.
func TestCooldownPostponesOnlyItsCause(t *testing.T) {
	type heldUp struct{ Died, Hangs, Deleted, Cordoned bool }
	cordoned := func(v *View) { v.Instances[0].Leaving = true }
	afterHang := withCooldown(Plan(sample(commitsHang)))
	after := func(rest func(*View)) heldUp {
		return heldUp{
			Died:     Plan(sample(rest, state(0, StateDown))).Reason != ReasonElecting,
			Hangs:    Plan(sample(rest, commitsHang)).Reason != ReasonElecting,
			Deleted:  Plan(sample(rest, primaryDeleted)).Reason != ReasonSwitchingOver,
			Cordoned: Plan(sample(rest, cordoned)).Reason != ReasonSwitchingOver,
		}
	}
	cases{
		"nothing":            {after(func(*View) {}), heldUp{}},
		"a hang":             {after(afterHang), heldUp{Hangs: true, Cordoned: true}},
		"an election":        {after(withCooldown(abortElection(sample(), nil))), heldUp{Died: true, Hangs: true, Deleted: true, Cordoned: true}},
		"a switchover":       {after(withCooldown(abortSwitchover(sample(cordoned), ""))), heldUp{Cordoned: true}},
		"one after a hang":   {after(withCooldown(abortSwitchover(sample(afterHang), ""))), heldUp{Hangs: true, Cordoned: true}},
		"one at shutdown":    {after(withCooldown(abortSwitchover(sample(primaryDeleted), ""))), heldUp{Deleted: true, Cordoned: true}},
		"no cause is stored": {after(withCooldown(Decision{Persist: &HA{}})), heldUp{Died: true, Hangs: true, Deleted: true, Cordoned: true}},
	}.check(t)
}

// Nodes are drained one after another. A failed switchover from one primary says nothing about the next.
func TestNewPrimaryInheritsOnlyHangCooldown(t *testing.T) {
	inherits := func(before Decision) bool {
		v := sample(withCooldown(before))
		return promote(v, v.Instances[1:], map[string]string{}).Persist.RestUntil.After(v.Now)
	}
	cases{
		"the previous switchover failed": {inherits(abortSwitchover(sample(primaryDeleted), "")), false},
		"no cause is stored":             {inherits(Decision{Persist: &HA{}}), true},
		"the one before hung":            {inherits(Plan(sample(commitsHang))), true},
	}.check(t)
}

// After an aborted switchover the primary reopens, and its pod may be deleted before the operator sees that. If the
// earlier Closed report counted for the second switchover, a replica would be promoted while the old primary is open.
func TestSwitchoverIgnoresClosedReportFromEarlierAttempt(t *testing.T) {
	closed := func(revisionsSince int64) View {
		return sample(
			stored(0, func(m *Marker) { m.Drain, m.Open = true, false }), serving(0, func(s *Server) { s.Closed, s.Open = true, false }),
			func(v *View) {
				v.HA = *startSwitchover(*v, "c-1", "").Persist
				v.HA.Revision += revisionsSince
			})
	}
	now, earlier := closed(0), closed(2)
	p, r, _ := earlier.primary()
	tooSoon, _ := changePrimary(earlier, p, r)
	cases{
		"it has closed for this one":        {Plan(now).Reason == ReasonPromoting, true},
		"Check lets that pass":              {Check(now, Plan(now)) == nil, true},
		"it had closed for an earlier one":  {Plan(earlier).Reason == ReasonPromoting, false},
		"Check lets a change for that pass": {Check(earlier, tooSoon) == nil, false},
	}.check(t)
}

func TestAbortedSwitchoverBlamesNoStatementForARestart(t *testing.T) {
	d := Plan(sample(state(0, StateStarting), func(v *View) {
		v.HA = *startSwitchover(*v, "c-1", "").Persist
		v.Now = v.HA.StepDeadline.Add(1)
	}))
	cases{"the cause": {d.Because[0], "c-0 stopped during the switchover"}}.check(t)
}

func TestCooldownDoublesWhileThePrimaryCannotClose(t *testing.T) {
	v := sample(func(v *View) { v.Instances[0].Leaving = true })
	abort := func(at time.Time) time.Duration {
		v.Now, v.HA.Target = at, "c-1"
		v.HA = *abortSwitchover(v, "").Persist
		return v.HA.RestUntil.Sub(at)
	}
	v.HA.RestUntil = v.Now
	for i, seconds := range []int{30, 60, 120, 240, 480, 900, 900} {
		if got := abort(v.HA.RestUntil); got != time.Duration(seconds)*time.Second {
			t.Errorf("cooldown %d is %s, want %d s", i+1, got, seconds)
		}
	}
	if got := abort(v.Now.Add(time.Hour)); got != shortSwitchoverCooldown {
		t.Errorf("an hour later, the cooldown is %s", got)
	}
	if setPrimary(&v.HA, "c-1"); v.HA.Aborts != 0 {
		t.Error("the next primary inherits the count")
	}
}
