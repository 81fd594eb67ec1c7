// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
	"time"
)

// resting gives a view the last second of the rest that a decision has stored.
func resting(d Decision) func(*View) {
	return func(v *View) { v.HA.RestUntil, v.HA.RestCause = v.Now.Add(time.Second), d.Persist.RestCause }
}

func commitsHang(v *View) {
	report(0, func(r *Report) { r.Hang = Hang{Kind: HangCommit, For: hangLimit(HangCommit)} })(v)
}

func primaryDeleted(v *View) { v.Instances[0].Deleting = true }

// A primary was replaced for a hang, and half a minute later the pod of the next one was deleted: nobody relieved it, and nobody could write
// for 6.5 s. And the last seconds of every rest were taken for those after an election, so that a primary which died then was waited for.
func TestARestHoldsUpOnlyWhatItIsFor(t *testing.T) {
	type heldUp struct{ Died, Hangs, Deleted, Cordoned bool }
	cordoned := func(v *View) { v.Instances[0].Leaving = true }
	afterHang := resting(Plan(sample(commitsHang)))
	after := func(rest func(*View)) heldUp {
		return heldUp{
			Died:     Plan(sample(rest, state(0, StateDown))).Reason != ReasonElecting,
			Hangs:    Plan(sample(rest, commitsHang)).Reason != ReasonElecting,
			Deleted:  Plan(sample(rest, primaryDeleted)).Reason != ReasonSwitchingOver,
			Cordoned: Plan(sample(rest, cordoned)).Reason != ReasonSwitchingOver,
		}
	}
	asked{
		"nothing":            {after(func(*View) {}), heldUp{}},
		"a hang":             {after(afterHang), heldUp{Hangs: true, Cordoned: true}},
		"an election":        {after(resting(giveUpElection(sample(), nil))), heldUp{Died: true, Hangs: true, Deleted: true, Cordoned: true}},
		"a switchover":       {after(resting(giveUpSwitchover(sample(cordoned), ""))), heldUp{Cordoned: true}},
		"one after a hang":   {after(resting(giveUpSwitchover(sample(afterHang), ""))), heldUp{Hangs: true, Cordoned: true}},
		"one at shutdown":    {after(resting(giveUpSwitchover(sample(primaryDeleted), ""))), heldUp{Deleted: true, Cordoned: true}},
		"no cause is stored": {after(resting(Decision{Persist: &HA{}})), heldUp{Died: true, Hangs: true, Deleted: true, Cordoned: true}},
	}.check(t)
}

// Nodes are drained one after the other. That the first primary could not be relieved says nothing of the next.
func TestTheNextPrimaryInheritsNoRestButThatAfterAHang(t *testing.T) {
	inherits := func(before Decision) bool {
		v := sample(resting(before))
		return promote(v, v.Instances[1:], map[string]string{}).Persist.RestUntil.After(v.Now)
	}
	asked{
		"the one before could not be relieved": {inherits(giveUpSwitchover(sample(primaryDeleted), "")), false},
		"no cause is stored":                   {inherits(Decision{Persist: &HA{}}), true},
		"the one before hung":                  {inherits(Plan(sample(commitsHang))), true},
	}.check(t)
}

// A switchover was given up, the primary opened again, and its pod was deleted before the operator had heard of that. What it had said when it was closed
// for the first one passed for the second: another was made the primary beside one that was open, whose commits then hung until it was killed.
func TestThatThePrimaryClosedForAnEarlierSwitchoverCountsForNothing(t *testing.T) {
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
	asked{
		"it has closed for this one":        {Plan(now).Reason == ReasonPromoting, true},
		"Check lets that pass":              {Check(now, Plan(now)) == nil, true},
		"it had closed for an earlier one":  {Plan(earlier).Reason == ReasonPromoting, false},
		"Check lets a change for that pass": {Check(earlier, tooSoon) == nil, false},
	}.check(t)
}
