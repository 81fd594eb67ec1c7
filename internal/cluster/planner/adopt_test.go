// SPDX-License-Identifier: Apache-2.0

package planner

import (
	"testing"
)

func adopting(h *HA) { h.Opened, h.Step = false, stepAdopt }

func TestAdoptionChoosesNewSeed(t *testing.T) {
	better := func(edits ...func(*View)) string {
		name, _ := betterSeed(sample(append([]func(*View){ha(adopting)}, edits...)...))
		return name
	}
	lost := func(edits ...func(*View)) bool {
		return adoptionLostItsPrimary(sample(append([]func(*View){ha(adopting)}, edits...)...))
	}
	has := func(n, last int) func(*View) {
		return report(n, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, last)}) })
	}
	reset := report(0, func(r *Report) { r.Intact = false })
	unmarked := report(0, func(r *Report) { r.Marker = Known[Marker]{} })
	cases{
		"not when all have the same":                    {better(), ""},
		"for one that has more":                         {better(has(1, 12)), "c-1"},
		"for the one that has most":                     {better(has(1, 12), has(2, 14)), "c-2"},
		"not before the primary took its role":          {better(has(1, 12), report(0, func(r *Report) { r.AppliedRevision = 1 })), ""},
		"not while it does not know what it has":        {better(report(0, func(r *Report) { r.GTID.ok, r.GTID.value = false, GTIDs{} })), ""},
		"not after it":                                  {better(has(1, 12), ha(func(h *HA) { h.Step = "" })), ""},
		"the chosen one is there":                       {lost(), false},
		"it has not read its marker":                    {lost(unmarked), false},
		"it does not exist":                             {lost(func(v *View) { v.Instances = v.Instances[1:] }), true},
		"it does not exist, and is no member":           {lost(func(v *View) { v.Instances, v.HA.InSync = v.Instances[1:], nil }), false},
		"it is no member":                               {lost(ha(func(h *HA) { h.InSync = h.InSync[1:] })), false},
		"its node was reset":                            {lost(reset), true},
		"its node was reset, and it is the only member": {lost(reset, ha(func(h *HA) { h.InSync = h.InSync[:1] })), false},
	}.check(t)
}

func TestBootstrapAdoptsReturnedVolume(t *testing.T) {
	must := func(uid string, edits ...func(*View)) bool {
		return mustAdopt(sample(append(edits, ha(func(h *HA) { h.Bootstrapped, h.Bootstrapping, h.ClusterUID = false, "c-0", uid }))...))
	}
	half := func(v *View) {
		for n := range v.Instances {
			stored(n, func(m *Marker) { m.Initialized = false })(v)
		}
	}
	cases{
		"what was just made":       {must("u"), false},
		"data of another cluster":  {must("v"), true},
		"what another left behind": {must("v", half), false},
	}.check(t)
}

func TestNewestMarkerHasLatestOrder(t *testing.T) {
	newest := func(markers ...Marker) string {
		v := View{}
		for n, m := range markers {
			m.Initialized = true
			v.Instances = append(v.Instances, Instance{Name: string(rune('a' + n)), Report: Of(Report{Marker: Of(m)})})
		}
		_, from := newestMarker(v)
		return from
	}
	ordered := func(epoch, revision int64) Marker { return Marker{Role: RoleReplica, Epoch: epoch, Revision: revision} }
	cases{
		"a marker without a role":              {newest(Marker{}), "a"},
		"a role beats no role":                 {newest(Marker{Epoch: 9}, ordered(1, 1)), "b"},
		"no role does not beat a role":         {newest(ordered(1, 1), Marker{Epoch: 9}), "a"},
		"a higher epoch":                       {newest(ordered(1, 9), ordered(2, 1)), "b"},
		"a lower epoch":                        {newest(ordered(2, 1), ordered(1, 9)), "a"},
		"a higher revision":                    {newest(ordered(2, 1), ordered(2, 2)), "b"},
		"a lower revision":                     {newest(ordered(2, 2), ordered(2, 1)), "a"},
		"of equals the first":                  {newest(ordered(2, 2), ordered(2, 2)), "a"},
		"neither has a role: the higher epoch": {newest(Marker{Epoch: 1}, Marker{Epoch: 2}), "b"},
	}.check(t)
}

// After the status is lost and the volumes are restored, the replica with the most GTIDs must not be chosen if it
// skipped a transaction: it would become the primary without those rows.
func TestAdoptionRejectsSeedWithSkippedTransactions(t *testing.T) {
	chosen := func(members int, edits ...func(*View)) string {
		v := sample(append(edits, report(1, func(r *Report) { r.Intact = false }))...)
		v.Instances, v.Spec = v.Instances[:members], Spec{Replicas: members, MinInSync: members - 1}
		for n := range v.Instances {
			stored(n, func(m *Marker) { m.InSync, m.MinInSync = v.HA.InSync[:members], members-1 })(&v)
		}
		v.HA = HA{}
		d := Plan(v)
		if d.Persist == nil {
			return string(d.Reason)
		}
		return d.Persist.Primary
	}
	more := report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 12)}) })
	skipped := stored(1, func(m *Marker) { m.SkippedTransactions = true })
	cases{
		"its node was reset":                            {chosen(3, more), "c-1"},
		"it skipped something":                          {chosen(3, more, skipped), "c-0"},
		"only the primary is left, and lacks something": {chosen(2, more, skipped), string(ReasonAdoptRefused)},
		"only the primary is left, and lacks nothing":   {chosen(2, skipped), "c-0"},
	}.check(t)
}

func TestSeedChoiceIgnoresDeposedMembers(t *testing.T) {
	seeds := func(edits ...func(*View)) string {
		v := sample(edits...)
		name, _, _ := chooseSeed(v, v.marker(2), v.HA.InSync, 2)
		return name
	}
	more := report(0, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 9).Union(numbers(20, 20))}) })
	follows := func(n int, epoch int64, primary string) func(*View) {
		return stored(n, func(m *Marker) { m.Epoch, m.Primary = epoch, primary })
	}
	other := report(1, func(r *Report) { r.GTID = Of(GTIDs{Executed: numbers(1, 11)}) })
	cases{
		"the last primary":                        {seeds(), "c-0"},
		"another than the first":                  {seeds(follows(0, 2, "c-2"), follows(1, 2, "c-2"), follows(2, 2, "c-2")), "c-2"},
		"whom the last primary cannot follow":     {seeds(more, other), ""},
		"a former primary has more":               {seeds(more, other, follows(0, 1, "c-0"), follows(1, 2, "c-1"), follows(2, 2, "c-1")), "c-1"},
		"it has stored the new primary":           {seeds(more, other, follows(0, 1, "c-1"), follows(1, 2, "c-1"), follows(2, 2, "c-1")), ""},
		"it names another in the last epoch":      {seeds(more, other, follows(0, 2, "c-0"), follows(1, 2, "c-1"), follows(2, 2, "c-1")), ""},
		"no member has stored the newest primary": {seedWhenAllDeposed(), "c-1"},
	}.check(t)
}

// seedWhenAllDeposed returns the seed when every remaining member names an earlier primary than the newest marker.
func seedWhenAllDeposed() string {
	v := sample()
	newest := v.marker(1)
	newest.Epoch, newest.Primary = 7, "c-1"
	name, _, _ := chooseSeed(v, newest, v.HA.InSync, 2)
	return name
}

// The watermark reveals a restored volume. It can be wrong only in a status that is older than the volumes.
func TestAdoptionLowersOnlyOutdatedWatermark(t *testing.T) {
	watermark := func(epoch int64) string {
		v := sample(ha(func(h *HA) { h.Epoch, h.Watermark = epoch, numbers(1, 12) }))
		return adoptWithoutLoss(v, v.marker(0), "c-0").Persist.Watermark.String()
	}
	cases{
		"an older one":       {watermark(1), numbers(1, 9).String()},
		"one of their epoch": {watermark(2), numbers(1, 12).String()},
	}.check(t)
}

func TestAckedWritesAreHeldOnlyByInSyncMembers(t *testing.T) {
	v := sample(stored(0, func(m *Marker) { m.InSync = m.Members[:2] }))
	cases{
		"a member":             {v.Instances[0].ackedWritesHeldBy(v.Instances[1]), true},
		"one that was joining": {v.Instances[0].ackedWritesHeldBy(v.Instances[2]), false},
	}.check(t)
}
