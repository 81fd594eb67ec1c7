// SPDX-License-Identifier: Apache-2.0

package planner_test

import (
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/planner/plannertest"
)

// empty is a cluster of n that an operator has just begun to see.
func empty(n, minInSync int) *plannertest.World {
	w := plannertest.New(1, n, minInSync)
	w.Operate()
	return w
}

// healthy brings up a cluster of n and fails the test when it does not become healthy.
func healthy(t *testing.T, n, minInSync int) *plannertest.World {
	t.Helper()
	w := empty(n, minInSync)
	mustBecome(t, w, planner.ReasonHealthy)
	return w
}

func mustBecome(t *testing.T, w *plannertest.World, want planner.Reason) planner.Decision {
	t.Helper()
	d, err := w.Settle()
	if err != nil {
		t.Fatalf("invariant broken: %v", err)
	}
	if d.Reason != want {
		t.Fatalf("reason = %s %q, want %s", d.Reason, d.Because, want)
	}
	return d
}

// mustSoon lets time pass until something is so.
func mustSoon(t *testing.T, w *plannertest.World, what string, so func() bool) {
	t.Helper()
	if !w.Until(time.Minute, so) {
		t.Fatalf("within a minute it is not so that %s: %v", what, w.Err())
	}
}

func names(members []planner.Member) []string {
	var out []string
	for _, m := range members {
		out = append(out, m.Name)
	}
	return out
}

// cut cuts the link between two, both ways.
func cut(w *plannertest.World, a, b plannertest.Node) {
	w.Cut(a, b)
	w.Cut(b, a)
}

// lose forgets the status while everything is down, as when a MySQLCluster is deleted and made again over its volumes.
func lose(w *plannertest.World) {
	w.Store(planner.HA{})
	for _, i := range w.Instances {
		i.Crash()
	}
}

func TestBootstrapOfAnySizeEndsWithEveryInstanceInSync(t *testing.T) {
	for n := 1; n <= 7; n++ {
		w := healthy(t, n, min(n, 2))
		if len(w.HA.InSync) != n || !w.HA.Opened || w.HA.Primary != "c-0" || w.HA.Epoch != 1 {
			t.Errorf("n=%d: ha = %+v", n, w.HA)
		}
		w.Commit()
		mustBecome(t, w, planner.ReasonHealthy)
		if w.Acked().Count() != 1 {
			t.Errorf("n=%d: the commit was not acknowledged", n)
		}
	}
}

func TestNothingIsInitialisedWhileAVolumeCannotReport(t *testing.T) {
	w := empty(3, 2)
	w.Get("c-2").RemovePod()
	d := mustBecome(t, w, planner.ReasonBootstrapWaiting)
	want := []string{"c-2 has not reported: its pod does not exist"}
	if diff := cmp.Diff(want, d.Because); diff != "" {
		t.Errorf("facts mismatch (-want +got):\n%s", diff)
	}
}

func TestALostReplicaIsLeftOutAndComesBack(t *testing.T) {
	w := healthy(t, 3, 2)
	cut(w, w.Get("c-0"), w.Get("c-1"))
	w.Commit()
	mustBecome(t, w, planner.ReasonJoiningReplica)
	if diff := cmp.Diff([]string{"c-0", "c-2"}, names(w.HA.InSync)); diff != "" {
		t.Errorf("in-sync mismatch (-want +got):\n%s", diff)
	}
	if w.Acked().Count() != 1 {
		t.Error("writes still wait for the lost replica")
	}
	w.Heal()
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 {
		t.Errorf("in-sync = %v", names(w.HA.InSync))
	}
}

func TestTheSetIsNotShrunkBelowMinInSync(t *testing.T) {
	w := healthy(t, 2, 2)
	cut(w, w.Get("c-0"), w.Get("c-1"))
	w.Commit()
	mustBecome(t, w, planner.ReasonTooFewInSync)
	if acked := w.Acked(); len(w.HA.InSync) != 2 || !acked.IsEmpty() {
		t.Errorf("in-sync = %v, acknowledged %s", names(w.HA.InSync), acked)
	}
}

// ha-rules F11: with two instances the lost one cannot be left out, and a clone cannot be taken from a primary on which
// a commit waits. The waiting commit's client hears nothing; the transaction is on both when the cluster opens again.
func TestOfTwoInstancesALostVolumeIsReplaced(t *testing.T) {
	w := healthy(t, 2, 2)
	before := w.HA.InSync[1]
	w.Get("c-1").Wipe(time.Second)
	w.Commit()
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 2 || w.HA.InSync[1].Name != "c-1" || w.HA.InSync[1] == before {
		t.Errorf("in-sync = %v", w.HA.InSync)
	}
	for _, i := range w.View().Instances {
		report, _ := i.Report.Get()
		if sets, _ := report.GTID.Get(); sets.Executed.Count() != 1 {
			t.Errorf("%s has executed %q", i.Name, sets.Executed)
		}
	}
	w.Commit()
	mustBecome(t, w, planner.ReasonHealthy)
	if w.Acked().Count() != 1 {
		t.Errorf("acknowledged %q after the cluster opened again", w.Acked())
	}
}

func TestAReplicaWithoutVolumeIsClonedAgain(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-2").Wipe(time.Second)
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 || w.Counts().Clones != 3 {
		t.Errorf("in-sync = %v, %d clones", names(w.HA.InSync), w.Counts().Clones)
	}
}

// Somebody loaded a dump into the primary with GTID_PURGED. A clone of another replica lacks that as well, and one was taken after the other.
func TestADonorHasWhatThePrimaryPurged(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-2").Wipe(time.Second)
	donors := map[string]bool{}
	mustSoon(t, w, "a clone is ordered", func() bool {
		v := w.View()
		for _, o := range planner.Plan(v).Orders {
			if o.Kind != planner.OrderClone {
				continue
			}
			donors["usually "+o.Donor] = true
			r, _ := v.Instances[0].Report.Get()
			sets, _ := r.GTID.Get()
			sets.Purged = gtid.MustParse("99999999-0000-0000-0000-000000000001:1-5")
			sets.Executed = sets.Executed.Union(sets.Purged)
			r.GTID = planner.Of(sets)
			v.Instances[0].Report = planner.Of(r)
			donors["then "+planner.Plan(v).Orders[0].Donor] = true
		}
		return len(donors) > 0
	})
	if want := map[string]bool{"usually c-1": true, "then c-0": true}; !maps.Equal(donors, want) {
		t.Errorf("donors = %v, want %v", donors, want)
	}
}

// A replica's node lost a third of its packets, and acknowledgements with them: commits hung on each primary in turn, and the role went from one to
// the next.
func TestCommitsThatHangEverywhereDoNotMoveTheRoleOn(t *testing.T) {
	v := healthy(t, 3, 2).View()
	after := func(hang time.Duration, rest time.Duration) planner.Decision {
		r, _ := v.Instances[0].Report.Get()
		r.Hang = planner.Hang{Kind: planner.HangCommit, For: hang}
		v.Instances[0].Report = planner.Of(r)
		v.HA.RestUntil = v.Now.Add(rest)
		return planner.Plan(v)
	}
	first := after(4*time.Second, 0)
	if first.Reason != planner.ReasonElecting {
		t.Fatalf("the first time: %s %q", first.Reason, first.Because)
	}
	v.HA.RestCause = first.Persist.RestCause
	rest := first.Persist.RestUntil.Sub(v.Now)
	if d := after(14*time.Second, rest-time.Second); d.Reason == planner.ReasonElecting {
		t.Errorf("soon after that: %q", d.Because)
	}
	if d := after(16*time.Second, rest-time.Second); d.Reason != planner.ReasonElecting {
		t.Errorf("nobody ends it: %s %q", d.Reason, d.Because)
	}
	if d := after(4*time.Second, -time.Second); d.Reason != planner.ReasonElecting {
		t.Errorf("long after that: %s %q", d.Reason, d.Because)
	}
}

func TestGrowingFromOneToThree(t *testing.T) {
	w := healthy(t, 1, 1)
	w.Commit()
	w.Spec.MinInSync = 2
	w.Grow(3)
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 || w.HA.MinInSync != 2 {
		t.Errorf("ha = %+v", w.HA)
	}
}

func TestKeptVolumesAreAdopted(t *testing.T) {
	for _, lost := range []string{"", "c-0", "c-1", "c-2"} {
		t.Run("without "+lost, func(t *testing.T) {
			w := healthy(t, 3, 2)
			for range 3 {
				w.Commit()
			}
			w.Run(time.Second)
			lose(w)
			if lost != "" {
				w.Get(lost).Wipe(time.Second)
			}
			mustBecome(t, w, planner.ReasonHealthy)
			if w.HA.Epoch < 2 || len(w.HA.InSync) != 3 || !w.HA.Opened || w.Acked().Count() != 3 {
				t.Errorf("ha = %+v, acknowledged %s", w.HA, w.Acked())
			}
		})
	}
}

func TestAdoptionIsRefusedWhenAnAcknowledgedWriteMayBeOnTheMissingVolumes(t *testing.T) {
	w := healthy(t, 3, 2)
	lose(w)
	w.Get("c-0").Wipe(time.Second)
	w.Get("c-1").Wipe(time.Second)
	mustBecome(t, w, planner.ReasonAdoptRefused)
}

// ha-rules F3: etcd was restored from an older copy; the instances know better.
func TestAStatusOlderThanTheMarkersIsNotTheTruth(t *testing.T) {
	w := healthy(t, 3, 2)
	old := w.HA.Clone()
	w.Get("c-2").Wipe(time.Second)
	mustBecome(t, w, planner.ReasonHealthy)
	w.Store(old)
	mustBecome(t, w, planner.ReasonHealthy)
	if w.HA.Epoch < 2 {
		t.Errorf("epoch = %d, want a new one", w.HA.Epoch)
	}
}

func TestVolumesOfTwoClustersAreRefused(t *testing.T) {
	w, other := healthy(t, 3, 2), plannertest.New(2, 3, 2)
	other.Operate()
	mustBecome(t, other, planner.ReasonHealthy)
	w.Get("c-1").Mount(other.Get("c-1").Backup())
	w.Store(planner.HA{})
	mustBecome(t, w, planner.ReasonMixedClusters)
}

func TestSilenceOfThePrimarySeenByUsAloneChangesNothing(t *testing.T) {
	w := healthy(t, 3, 2)
	cut(w, w.Get("c-0"), w.Operators[0])
	before := w.HA
	d := mustBecome(t, w, planner.ReasonPrimaryUnreachable)
	if _, known := d.Available.Get(); known {
		t.Error("nobody can tell whether the cluster is available")
	}
	if diff := cmp.Diff(before.InSync, w.HA.InSync); diff != "" {
		t.Errorf("in-sync changed (-before +after):\n%s", diff)
	}
}

func TestASilentReplicaThatStillAcknowledgesStays(t *testing.T) {
	w := healthy(t, 3, 2)
	cut(w, w.Get("c-1"), w.Operators[0])
	mustBecome(t, w, planner.ReasonInstanceMissing)
	if len(w.HA.InSync) != 3 {
		t.Errorf("in-sync = %v", names(w.HA.InSync))
	}
}

func TestAReplicaWithTransactionsOfItsOwnIsNotAttached(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Spec.KeepErrant = true
	r := w.Get("c-1")
	cut(w, r, w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	r.Scribble()
	w.Heal()
	d := mustBecome(t, w, planner.ReasonReplicaRefused)
	if d.Refused["c-1"] == "" {
		t.Errorf("refused = %v", d.Refused)
	}
}

// The last primary is preferred as the seed, but not when another member holds more: it was deposed without hearing of it.
func TestAdoptionTakesTheMemberThatHasEverything(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Commit()
	w.Run(time.Second)
	w.Get("c-1").Scribble()
	lose(w)
	mustSoon(t, w, "the cluster is adopted", func() bool { return w.HA.Bootstrapped })
	if w.HA.Primary != "c-1" {
		t.Errorf("primary = %s, want c-1", w.HA.Primary)
	}
}

func TestAdoptionRefusesHistoriesThatDiverged(t *testing.T) {
	w := healthy(t, 3, 2)
	for _, i := range w.Instances {
		i.Scribble()
	}
	lose(w)
	d := mustBecome(t, w, planner.ReasonAdoptRefused)
	if len(d.Because) != 4 {
		t.Errorf("facts = %q", d.Because)
	}
}

// ha-rules A5b: a replica acknowledges before its relay log is synced, so after a reset of its node it may lack what
// it acknowledged. It is no seed, and it leaves the set until it has caught up.
func TestAResetNodeIsNeitherSeedNorMember(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-1").PowerOff()
	lose(w)
	w.Get("c-0").Wipe(time.Second)
	w.Get("c-1").PowerOn()
	d := mustBecome(t, w, planner.ReasonAdoptRefused)
	if len(d.Because) != 3 {
		t.Errorf("facts = %q", d.Because)
	}
}

func TestAnEmptyVolumeThatWasNeverBoundBlocksNothing(t *testing.T) {
	v := plannertest.New(1, 3, 2).View()
	v.Instances[2].Unbound = true
	v.Instances[2].Report = planner.Known[planner.Report]{}
	if d := planner.Plan(v); d.Reason != planner.ReasonBootstrapping || d.Persist == nil {
		t.Errorf("decision = %+v", d)
	}
	v.Instances[2].Unbound = false
	if d := planner.Plan(v); d.Reason != planner.ReasonBootstrapWaiting {
		t.Errorf("decision = %+v", d)
	}
}

// A claim kept from a larger cluster may hold the newest data, and no pod can say so.
func TestAKeptClaimBeyondReplicasBlocksWithWhatToDo(t *testing.T) {
	w := empty(4, 2)
	w.Spec.Replicas = 3
	w.Get("c-3").RemovePod()
	d := mustBecome(t, w, planner.ReasonBootstrapWaiting)
	want := []string{"the volume claim of c-3 exists, and may hold acknowledged writes, which only a pod can tell: raise replicas to 4"}
	if diff := cmp.Diff(want, d.Because); diff != "" {
		t.Errorf("facts mismatch (-want +got):\n%s", diff)
	}
}

// Every instance's data is gone except what has never been told anything: the cluster is that one instance.
func TestDeathBetweenInitializeAndTheFirstOrderIsAdopted(t *testing.T) {
	w := empty(3, 2)
	mustSoon(t, w, "c-0 has data", func() bool {
		m, _ := w.Get("c-0").Report().Marker.Get()
		return m.Initialized
	})
	w.Store(planner.HA{})
	mustBecome(t, w, planner.ReasonHealthy)
	if w.HA.Epoch < 2 || w.HA.Primary != "c-0" {
		t.Errorf("ha = %+v", w.HA)
	}
}

// A replica whose source purged what it lacks can never catch up; its data is given up in writing, then replaced.
func TestABrokenReplicaIsGivenUpInWritingAndClonedAgain(t *testing.T) {
	w := healthy(t, 3, 2)
	old := w.HA.InSync
	cut(w, w.Get("c-0"), w.Get("c-2"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	w.Commit()
	w.Run(time.Second)
	w.Get("c-0").Purge()
	w.Heal()
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 || w.HA.InSync[2].Name != "c-2" || w.HA.InSync[2] == old[2] {
		t.Errorf("in-sync = %v, was %v", w.HA.InSync, old)
	}
	if w.HA.Reprovision != (planner.Member{}) || w.HA.Step != "" {
		t.Errorf("ha = %+v", w.HA)
	}
}

func TestAReplicaThatIsBeingStoppedIsLeftOutFirst(t *testing.T) {
	w := healthy(t, 3, 2)
	r := w.Get("c-1")
	r.Delete()
	mustSoon(t, w, "it is asked to stop, and nobody waits for it", func() bool {
		report := r.Report()
		m, _ := report.Marker.Get()
		return report.StopRequested && !m.Acking
	})
	if diff := cmp.Diff([]string{"c-0", "c-2"}, names(w.HA.InSync)); diff != "" {
		t.Errorf("in-sync mismatch (-want +got):\n%s", diff)
	}
	mustBecome(t, w, planner.ReasonHealthy)
}

// Found by a reviewer: of four, c-2 acknowledges T, c-1 does not yet, c-2 dies, and c-3 comes close enough to join before
// c-1 has the barrier. c-3's ACK and the one that c-2 had given released T without c-1, which is in the set.
func TestANewcomerDuringAShrinkReleasesNothingThatAMemberLacks(t *testing.T) {
	w := healthy(t, 4, 2)
	cut(w, w.Get("c-3"), w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	w.Slow(w.Get("c-0"), w.Get("c-1"))
	w.Commit()
	w.Run(100 * time.Millisecond)
	w.Get("c-2").PowerOff()
	w.Mend(w.Get("c-3"), w.Get("c-0"))
	w.Mend(w.Get("c-0"), w.Get("c-3"))
	w.Run(time.Minute)
	w.Heal()
	w.Get("c-2").PowerOn()
	mustBecome(t, w, planner.ReasonHealthy)
}

// Found by a reviewer: the status comes from an older copy while commits wait on a primary that runs. The seed is that
// primary, although a replica has received what it owns, and it is not told to wait for fewer before it is closed.
func TestAnOlderStatusDoesNotReleaseWhatWaits(t *testing.T) {
	w := healthy(t, 3, 2)
	old := w.HA.Clone()
	cut(w, w.Get("c-2"), w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	w.Cut(w.Get("c-1"), w.Get("c-0"))
	w.Commit()
	w.Run(time.Second)
	w.Store(old)
	mustSoon(t, w, "the cluster is adopted", func() bool { return w.HA.Epoch > 1 })
	if w.HA.Primary != "c-0" {
		t.Fatalf("ha = %+v", w.HA)
	}
	w.Run(time.Second)
	if acked := w.Acked(); !acked.IsEmpty() {
		t.Errorf("acknowledged %s, which c-0 alone was to hold for certain", acked)
	}
}

// handOver ends an operator, and lets another one with its own clock go on.
func handOver(o *plannertest.Operator, ahead time.Duration) {
	o.Stop()
	o.Ahead = ahead
	o.Start()
}

// Nothing that is stored for a healthy cluster depends on the time, whoever leads and whatever clock that one has.
func TestAWrongClockChangesNothingInAHealthyCluster(t *testing.T) {
	for _, clocks := range [][2]time.Duration{{time.Hour, time.Hour}, {-time.Hour, -time.Hour}, {time.Hour, -time.Hour}, {-time.Hour, time.Hour}} {
		w := healthy(t, 3, 2)
		w.Write(time.Second, 0)
		before := w.HA.Clone()
		w.Operators[0].Ahead = clocks[0] // it is set while the operator runs
		w.Run(10 * time.Minute)
		handOver(w.Operators[0], clocks[1])
		w.Run(10 * time.Minute)
		w.Operate().Ahead = clocks[0] // both believe to lead
		w.Run(10 * time.Minute)
		if diff := cmp.Diff(before, w.HA); diff != "" || w.Err() != nil {
			t.Errorf("clocks ahead by %v: %v, and what is stored changed (-before +after):\n%s", clocks, w.Err(), diff)
		}
		if n := w.Acked().Count(); n < 1500 {
			t.Errorf("clocks ahead by %v: %d writes in half an hour", clocks, n)
		}
	}
}

// A step that cannot end as it should ends by its deadline, which another clock may have stored: without that nobody was let in
// for as long as one was ahead of the other.
func TestAStepThatAnotherClockBeganEndsWithAPrimary(t *testing.T) {
	deaf := func(w *plannertest.World) { w.Cut(w.Operators[0], w.Get("c-3")) } // it is waited for, and no order reaches it
	hinder := map[string]func(*plannertest.World){
		"Elect": deaf, "Promote": deaf, "Switchover": func(w *plannertest.World) { w.Get("c-1").Behind = 2 * time.Hour },
	}
	set := func(o *plannertest.Operator, ahead time.Duration) { o.Ahead = ahead }
	for step := range hinder {
		for _, ahead := range []time.Duration{-time.Hour, -10 * time.Second, 10 * time.Second, time.Hour} {
			for _, change := range []func(*plannertest.Operator, time.Duration){set, handOver} {
				w := healthy(t, 4, 2)
				w.Write(100*time.Millisecond, 0)
				if step == "Switchover" {
					w.Promote(planner.Request{Promote: "c-1"})
				} else {
					w.Get("c-0").PowerOff()
				}
				mustSoon(t, w, "the step is "+step, func() bool { return w.HA.Step == step })
				hinder[step](w)
				change(w.Operators[0], ahead)
				before := w.Acked().Count()
				mustSoon(t, w, "it can be written after "+step, func() bool { return w.HA.Step == "" && w.Acked().Count() > before })
			}
		}
	}
}

func TestEveryReasonIsListedOnce(t *testing.T) {
	seen := map[planner.Reason]bool{}
	for _, r := range planner.Reasons() {
		if seen[r] {
			t.Errorf("%s is listed twice", r)
		}
		seen[r] = true
	}
}

func TestCheckRefuses(t *testing.T) {
	base := healthy(t, 3, 2).View()
	persist := func(change func(*planner.HA)) planner.Decision {
		ha := base.HA.Clone()
		change(&ha)
		return planner.Decision{Persist: &ha}
	}
	primary := planner.Order{
		Kind: planner.OrderSetRole, Instance: "c-0", Role: planner.RolePrimary, Members: base.HA.InSync, WaitFor: 2, Open: true,
	}
	fewer, shorter := primary, primary
	fewer.WaitFor = 1
	shorter.Members, shorter.WaitFor = base.HA.InSync[:2], 1
	for name, d := range map[string]planner.Decision{
		"persisting and ordering at once":     {Persist: &base.HA, Orders: []planner.Order{primary}},
		"an epoch that falls":                 persist(func(h *planner.HA) { h.Epoch-- }),
		"another primary in the same epoch":   persist(func(h *planner.HA) { h.Primary = "c-1" }),
		"another cluster":                     persist(func(h *planner.HA) { h.ClusterUID = "x" }),
		"forgetting the bootstrap":            persist(func(h *planner.HA) { h.Bootstrapped = false }),
		"a set without its primary":           persist(func(h *planner.HA) { h.InSync = h.InSync[1:] }),
		"two members less at once":            persist(func(h *planner.HA) { h.InSync = h.InSync[:1] }),
		"a primary that waits for too few":    {Orders: []planner.Order{fewer}},
		"a list without a member":             {Orders: []planner.Order{shorter}},
		"initialising a bootstrapped cluster": {Orders: []planner.Order{{Kind: planner.OrderInitialize, Instance: "c-0"}}},
		"cloning over a member":               {Orders: []planner.Order{{Kind: planner.OrderClone, Instance: "c-1", Donor: "c-2"}}},
		"fencing a member":                    {Orders: []planner.Order{{Kind: planner.OrderSetRole, Instance: "c-1", Role: planner.RoleFenced}}},
		"cloning over the primary":            {Orders: []planner.Order{{Kind: planner.OrderClone, Instance: "c-0", Donor: "c-2"}}},
	} {
		t.Run(name, func(t *testing.T) {
			if err := planner.Check(base, d); err == nil {
				t.Error("Check() accepted it")
			}
		})
	}
	if err := planner.Check(base, planner.Decision{Orders: []planner.Order{primary}}); err != nil {
		t.Errorf("Check() of a good order = %v", err)
	}
}

// The status was lost while c-2 followed outside of the set, and said what it has a moment later than the primary. It seemed to have more, was kept for that, and was promoted
// without anybody's word: what the primary had acknowledged since was gone.
func TestAnAdoptionTakesNoFollowerForAStranger(t *testing.T) {
	kept := func(follows bool) int {
		v := healthy(t, 3, 2).View()
		v.HA = planner.HA{}
		for n := range v.Instances {
			r, _ := v.Instances[n].Report.Get()
			m, _ := r.Marker.Get()
			m.InSync, m.Members = m.InSync[:2], nil
			if n == 2 {
				sets, _ := r.GTID.Get()
				sets.Executed = sets.Executed.Union(gtid.MustParse("99999999-0000-0000-0000-000000000001:1"))
				server, _ := r.Server.Get()
				server.ReceiverConnected = follows
				r.GTID, r.Server = planner.Of(sets), planner.Of(server)
			}
			r.Marker = planner.Of(m)
			v.Instances[n].Report = planner.Of(r)
		}
		d := planner.Plan(v)
		if d.Reason != planner.ReasonAdopting || d.Persist == nil {
			t.Fatalf("%s %q", d.Reason, d.Because)
		}
		return len(d.Persist.Kept)
	}
	if kept(true) != 0 || kept(false) != 1 {
		t.Errorf("kept %d who follow, and %d who do not; want 0 and 1", kept(true), kept(false))
	}
}
