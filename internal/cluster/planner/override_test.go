// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
	"time"
)

// A standby operator may have only an old report of the promoted instance. Acting on it would discard writes that only
// that instance has.
func TestReturnedCandidateIgnoresStaleReport(t *testing.T) {
	promoted := func(edits ...func(*View)) string {
		kept := ha(func(h *HA) { h.InSync, h.Kept, h.Opened, h.Epoch = h.InSync[:1], h.InSync[1:], false, 3 })
		return returnedCandidate(sample(append([]func(*View){kept, report(2, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 12)}) })}, edits...)...))
	}
	ordered := stored(0, func(m *Marker) { m.Epoch = 3 })
	cases{
		"it is reachable":                             {promoted(), "c-2"},
		"its last report predates the promotion":      {promoted(unreachableFor(0, time.Minute)), ""},
		"it reported at the promotion":                {promoted(unreachableFor(0, time.Minute), ha(func(h *HA) { h.Step = stepPromote }), func(v *View) { v.HA.StepDeadline = v.Now.Add(promoteDeadline + FailureThreshold - time.Minute) }), "c-2"},
		"it was adopted, and may serve":               {promoted(unreachableFor(0, time.Minute), ha(func(h *HA) { h.Step = stepAdopt }), func(v *View) { v.HA.StepDeadline = v.Now.Add(adoptDeadline + FailureThreshold - time.Minute) }), ""},
		"it reported long before the promotion":       {promoted(unreachableFor(0, time.Minute), ha(func(h *HA) { h.Step = stepPromote }), func(v *View) { v.HA.StepDeadline = v.Now.Add(promoteDeadline + FailureThreshold - time.Minute + 1) }), ""},
		"it has reported since, and has less":         {promoted(unreachableFor(0, time.Minute), ordered), "c-2"},
		"it has reported since, and has as much":      {promoted(unreachableFor(0, time.Minute), ordered, report(0, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 12)}) })), "c-2"},
		"it has reported since, and has more":         {promoted(unreachableFor(0, time.Minute), ordered, report(0, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 13)}) })), ""},
		"the other was made to skip changes":          {promoted(stored(2, func(m *Marker) { m.SkippedTransactions = true })), ""},
		"it is reachable, and has as much as another": {promoted(report(0, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 12)}) })), ""},
	}.check(t)
}
