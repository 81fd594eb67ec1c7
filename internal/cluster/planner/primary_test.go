// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
	"time"
)

// withLateMember returns a cluster whose primary was promoted some time ago, and to which c-2 has not connected.
func withLateMember(ago time.Duration, edits ...func(*View)) View {
	return sample(append(edits, ha(promoting),
		func(v *View) { v.HA.StepDeadline = v.Now.Add(promoteDeadline - ago) },
		serving(0, func(s *Server) { s.Open = false }),
		serving(2, func(s *Server) { s.ReceiverConnected = false }))...)
}

func TestNewPrimaryWaitsLongerForAttachingMember(t *testing.T) {
	opens := func(ago time.Duration, edits ...func(*View)) bool {
		return Plan(withLateMember(ago, edits...)).Reason == ReasonOpening
	}
	noOrder := stored(2, func(m *Marker) { m.Epoch-- })
	cases{
		"attaching":              {opens(FailureThreshold), false},
		"attaching for too long": {opens(FailureThreshold + 1), true},
		"no order yet":           {opens(openGracePeriod, noOrder), false},
		"no order for too long":  {opens(openGracePeriod+1, noOrder), true},
		"receiver error":         {opens(openGracePeriod+1, serving(2, func(s *Server) { s.ReceiverError = "no route" })), true},
		"waiting commit":         {opens(openGracePeriod+1, serving(2, func(s *Server) { s.OldestWait = time.Minute })), true},
		"down":                   {opens(0, state(2, StateDown)), true},
	}.check(t)
}

func TestLateMemberDoesNotKeepNewPrimaryClosed(t *testing.T) {
	opening := Plan(withLateMember(FailureThreshold + 1))
	if opening.Reason != ReasonOpening {
		t.Fatalf("reason = %s, want %s", opening.Reason, ReasonOpening)
	}
	joins := func(after time.Duration, edits ...func(*View)) bool {
		v := sample(edits...)
		v.HA, v.Now = *opening.Persist, v.Now.Add(after)
		_, applies := joinMember(v)
		return applies
	}
	cases{
		"at once":                  {joins(0), false},
		"after the cooldown":       {joins(lateReplicaCooldown), true},
		"at once if it is needed":  {joins(0, state(1, StateDown), serving(1, func(s *Server) { *s = Server{} })), true},
		"no cooldown after a stop": {len(Plan(withLateMember(0, state(2, StateDown))).Persist.Resting), 0},
	}.check(t)
}
