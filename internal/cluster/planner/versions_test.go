// SPDX-License-Identifier: Apache-2.0

package planner

import "testing"

func TestLastResortIsChosenOnlyIfItIsBetter(t *testing.T) {
	winner := func(edits ...func(*View)) string {
		v := sample(edits...)
		return rankCandidates(v, v.Instances[1:])[0].Name
	}
	last := func(v *View) { v.Instances[1].LastResort = true }
	v := sample(last)
	_, primary, _ := v.primary()
	targets, _ := switchoverTargets(v, primary)
	cases{
		"an election among equals": {winner(last), "c-2"},
		"it has more transactions": {winner(last, report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 12)}) })), "c-1"},
		"a switchover":             {targets[0].Name, "c-2"},
	}.check(t)
}

func TestWithheldReplicaTakesOverOnlyFromATerminatingPrimary(t *testing.T) {
	target := func(edits ...func(*View)) string {
		v := sample(edits...)
		v.Instances[0].Leaving, v.Instances[1].Withheld, v.Instances[2].Withheld = true, "it is old", "it is old"
		name, wait := SwitchoverTarget(v)
		return name + wait
	}
	cases{
		"a node drain":  {target(), "it is old"},
		"a deleted pod": {target(func(v *View) { v.Instances[0].Deleting = true }), "c-1"},
	}.check(t)
}

func TestDonorIsInTheCloneGroupOfTheRecipient(t *testing.T) {
	donor := func(groups ...string) string {
		v := sample()
		for n, group := range groups {
			v.Instances[n].CloneGroup = group
		}
		p, r, _ := v.primary()
		if name, ok := (&convergence{v: v, primary: p, report: r}).donor(v.Instances[2]); ok {
			return name
		}
		return ""
	}
	cases{
		"all are equal":            {donor("a", "a", "a"), "c-1"},
		"the replica differs":      {donor("a", "b", "a"), "c-0"},
		"the recipient differs":    {donor("a", "a", "b"), ""},
		"the recipient is unknown": {donor("a", "b", ""), "c-1"},
		"the replica is unknown":   {donor("a", "", "a"), "c-1"},
	}.check(t)
}
