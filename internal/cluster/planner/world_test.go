// SPDX-License-Identifier: Apache-2.0

package planner_test

import (
	"maps"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner/plannertest"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

// empty returns a new cluster of n instances with a running operator.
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

// mustEventually advances the time until a condition holds.
func mustEventually(t *testing.T, w *plannertest.World, what string, so func() bool) {
	t.Helper()
	if !w.Until(time.Minute, so) {
		t.Fatalf("timed out after a minute waiting until %s: %v", what, w.Err())
	}
}

func names(members []planner.Member) []string {
	var out []string
	for _, m := range members {
		out = append(out, m.Name)
	}
	return out
}

// cut partitions two nodes in both directions.
func cut(w *plannertest.World, a, b plannertest.Node) {
	w.Cut(a, b)
	w.Cut(b, a)
}

// loseStatus drops the status and restarts all instances, as when a MySQLCluster is recreated over its volumes.
func loseStatus(w *plannertest.World) {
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

func TestBootstrapWaitsForEveryVolume(t *testing.T) {
	w := empty(3, 2)
	w.Get("c-2").RemovePod()
	d := mustBecome(t, w, planner.ReasonBootstrapWaiting)
	want := []string{"c-2 has not reported: its pod does not exist"}
	if diff := cmp.Diff(want, d.Because); diff != "" {
		t.Errorf("facts mismatch (-want +got):\n%s", diff)
	}
}

func TestLostReplicaIsRemovedAndRejoins(t *testing.T) {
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

func TestInSyncSetStaysAtMinInSync(t *testing.T) {
	w := healthy(t, 2, 2)
	cut(w, w.Get("c-0"), w.Get("c-1"))
	w.Commit()
	mustBecome(t, w, planner.ReasonTooFewInSync)
	if acked := w.Acked(); len(w.HA.InSync) != 2 || !acked.IsEmpty() {
		t.Errorf("in-sync = %v, acknowledged %s", names(w.HA.InSync), acked)
	}
}

// HA rule F11: with two instances, the lost one cannot be removed, and a primary with a waiting commit cannot be
// cloned. That commit's client gets no response; the transaction is on both instances when the cluster reopens.
func TestReseedReplacesLostVolumeOfTwo(t *testing.T) {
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

func TestReplicaWithoutVolumeIsRecloned(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-2").Wipe(time.Second)
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 || w.Counts().Clones != 3 {
		t.Errorf("in-sync = %v, %d clones", names(w.HA.InSync), w.Counts().Clones)
	}
}

// After a dump is imported into the primary with GTID_PURGED, a clone of a replica would lack those GTIDs too and be
// repeated forever.
func TestDonorHoldsPurgedTransactions(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-2").Wipe(time.Second)
	donors := map[string]bool{}
	mustEventually(t, w, "a clone is ordered", func() bool {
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

// If a replica's node drops acknowledgements, commits hang on every primary. The role must not keep moving.
func TestRecurringHangGetsLongerTimeout(t *testing.T) {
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

func TestScaleOutEndsInSync(t *testing.T) {
	w := healthy(t, 1, 1)
	w.Commit()
	w.Spec.MinInSync = 2
	w.Grow(3)
	mustBecome(t, w, planner.ReasonHealthy)
	if len(w.HA.InSync) != 3 || w.HA.MinInSync != 2 {
		t.Errorf("ha = %+v", w.HA)
	}
}

func TestRetainedVolumesAreAdopted(t *testing.T) {
	for _, lost := range []string{"", "c-0", "c-1", "c-2"} {
		t.Run("without "+lost, func(t *testing.T) {
			w := healthy(t, 3, 2)
			for range 3 {
				w.Commit()
			}
			w.Run(time.Second)
			loseStatus(w)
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

func TestAdoptionRefusesWithTooManyMissingVolumes(t *testing.T) {
	w := healthy(t, 3, 2)
	loseStatus(w)
	w.Get("c-0").Wipe(time.Second)
	w.Get("c-1").Wipe(time.Second)
	mustBecome(t, w, planner.ReasonAdoptRefused)
}

// HA rule F3: etcd was restored from an older copy, and the markers are newer.
func TestOutdatedStatusTriggersAdoption(t *testing.T) {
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

func TestUnreachablePrimaryAloneChangesNothing(t *testing.T) {
	w := healthy(t, 3, 2)
	cut(w, w.Get("c-0"), w.Operators[0])
	before := w.HA
	d := mustBecome(t, w, planner.ReasonPrimaryUnreachable)
	if _, known := d.Available.Get(); known {
		t.Error("availability is known, want unknown")
	}
	if diff := cmp.Diff(before.InSync, w.HA.InSync); diff != "" {
		t.Errorf("in-sync changed (-before +after):\n%s", diff)
	}
}

func TestUnreachableReplicaStaysWhileAcknowledging(t *testing.T) {
	w := healthy(t, 3, 2)
	cut(w, w.Get("c-1"), w.Operators[0])
	mustBecome(t, w, planner.ReasonInstanceMissing)
	if len(w.HA.InSync) != 3 {
		t.Errorf("in-sync = %v", names(w.HA.InSync))
	}
}

func TestErrantReplicaIsNotAttached(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Spec.KeepErrant = true
	r := w.Get("c-1")
	cut(w, r, w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	r.WriteErrant()
	w.Heal()
	d := mustBecome(t, w, planner.ReasonReplicaRefused)
	if d.Refused["c-1"] == "" {
		t.Errorf("refused = %v", d.Refused)
	}
}

// The last primary is preferred as the seed, unless another member holds more: it may have been deposed without
// knowing.
func TestAdoptionTakesTheMemberThatHasEverything(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Commit()
	w.Run(time.Second)
	w.Get("c-1").WriteErrant()
	loseStatus(w)
	mustEventually(t, w, "the cluster is adopted", func() bool { return w.HA.Bootstrapped })
	if w.HA.Primary != "c-1" {
		t.Errorf("primary = %s, want c-1", w.HA.Primary)
	}
}

func TestAdoptionRefusesHistoriesThatDiverged(t *testing.T) {
	w := healthy(t, 3, 2)
	for _, i := range w.Instances {
		i.WriteErrant()
	}
	loseStatus(w)
	d := mustBecome(t, w, planner.ReasonAdoptRefused)
	if len(d.Because) != 4 {
		t.Errorf("facts = %q", d.Because)
	}
}

// HA rule A5b: a replica acknowledges before its relay log is synced, so after a node reset it may lack acknowledged
// writes. It cannot be the seed, and it leaves the set until it has caught up.
func TestResetReplicaIsNeitherSeedNorMember(t *testing.T) {
	w := healthy(t, 3, 2)
	w.Get("c-1").PowerOff()
	loseStatus(w)
	w.Get("c-0").Wipe(time.Second)
	w.Get("c-1").PowerOn()
	d := mustBecome(t, w, planner.ReasonAdoptRefused)
	if len(d.Because) != 3 {
		t.Errorf("facts = %q", d.Because)
	}
}

func TestUnboundPVCDoesNotBlockBootstrap(t *testing.T) {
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

// A PVC retained from a larger cluster may hold the newest data, and no pod can report it.
func TestExtraPVCBlocksBootstrapWithRemedy(t *testing.T) {
	w := empty(4, 2)
	w.Spec.Replicas = 3
	w.Get("c-3").RemovePod()
	d := mustBecome(t, w, planner.ReasonBootstrapWaiting)
	want := []string{"the PVC of c-3 may hold acknowledged writes and has no pod to read it: increase spec.replicas to 4"}
	if diff := cmp.Diff(want, d.Because); diff != "" {
		t.Errorf("facts mismatch (-want +got):\n%s", diff)
	}
}

// The status is lost when only the first instance has data and it has no role yet. It is adopted as the only member.
func TestAdoptionAcceptsInstanceWithoutRole(t *testing.T) {
	w := empty(3, 2)
	mustEventually(t, w, "c-0 has data", func() bool {
		m, _ := w.Get("c-0").Report().Marker.Get()
		return m.Initialized
	})
	w.Store(planner.HA{})
	mustBecome(t, w, planner.ReasonHealthy)
	if w.HA.Epoch < 2 || w.HA.Primary != "c-0" {
		t.Errorf("ha = %+v", w.HA)
	}
}

// A replica whose source has purged what it lacks can never catch up. It is recorded for re-cloning and then
// re-cloned.
func TestBrokenReplicaIsRecloned(t *testing.T) {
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

func TestStoppingReplicaIsRemovedFirst(t *testing.T) {
	w := healthy(t, 3, 2)
	r := w.Get("c-1")
	r.Delete()
	mustEventually(t, w, "it is stopping and no commit waits for it", func() bool {
		report := r.Report()
		m, _ := report.Marker.Get()
		return report.StopRequested && !m.Acking
	})
	if diff := cmp.Diff([]string{"c-0", "c-2"}, names(w.HA.InSync)); diff != "" {
		t.Errorf("in-sync mismatch (-want +got):\n%s", diff)
	}
	mustBecome(t, w, planner.ReasonHealthy)
}

// Of four instances, c-2 acknowledges T and fails before c-1 has T, and c-3 joins before c-1 has the barrier. The ACKs
// of c-2 and c-3 must not release T, because c-1 is in the set and lacks it.
func TestJoinDuringShrinkReleasesNoCommitEarly(t *testing.T) {
	w := healthy(t, 4, 2)
	cut(w, w.Get("c-3"), w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	w.Slow(w.Get("c-0"), w.Get("c-1"))
	w.Commit()
	w.Run(100 * time.Millisecond)
	w.Get("c-2").PowerOff()
	w.HealLink(w.Get("c-3"), w.Get("c-0"))
	w.HealLink(w.Get("c-0"), w.Get("c-3"))
	w.Run(time.Minute)
	w.Heal()
	w.Get("c-2").PowerOn()
	mustBecome(t, w, planner.ReasonHealthy)
}

// The status is restored from an older copy while commits wait on a running primary. That primary is the seed,
// although a replica has received the GTIDs it owns, and its count is not lowered before it is closed.
func TestOutdatedStatusReleasesNoWaitingCommit(t *testing.T) {
	w := healthy(t, 3, 2)
	old := w.HA.Clone()
	cut(w, w.Get("c-2"), w.Get("c-0"))
	mustBecome(t, w, planner.ReasonJoiningReplica)
	w.Cut(w.Get("c-1"), w.Get("c-0"))
	w.Commit()
	w.Run(time.Second)
	w.Store(old)
	mustEventually(t, w, "the cluster is adopted", func() bool { return w.HA.Epoch > 1 })
	if w.HA.Primary != "c-0" {
		t.Fatalf("ha = %+v", w.HA)
	}
	w.Run(time.Second)
	if acked := w.Acked(); !acked.IsEmpty() {
		t.Errorf("acknowledged %s, which c-0 alone was to hold for certain", acked)
	}
}

// handOver replaces an operator with one whose clock has the given skew.
func handOver(o *plannertest.Operator, ahead time.Duration) {
	o.Stop()
	o.Ahead = ahead
	o.Start()
}

// The stored state of a healthy cluster does not depend on any operator's clock.
func TestClockSkewLeavesHealthyClusterUnchanged(t *testing.T) {
	for _, clocks := range [][2]time.Duration{{time.Hour, time.Hour}, {-time.Hour, -time.Hour}, {time.Hour, -time.Hour}, {-time.Hour, time.Hour}} {
		w := healthy(t, 3, 2)
		w.Write(time.Second, 0)
		before := w.HA.Clone()
		w.Operators[0].Ahead = clocks[0] // the clock changes while the operator runs
		w.Run(10 * time.Minute)
		handOver(w.Operators[0], clocks[1])
		w.Run(10 * time.Minute)
		w.Operate().Ahead = clocks[0] // both act as the leader
		w.Run(10 * time.Minute)
		if diff := cmp.Diff(before, w.HA); diff != "" || w.Err() != nil {
			t.Errorf("clocks ahead by %v: %v, and what is stored changed (-before +after):\n%s", clocks, w.Err(), diff)
		}
		if n := w.Acked().Count(); n < 1500 {
			t.Errorf("clocks ahead by %v: %d writes in half an hour", clocks, n)
		}
	}
}

// A step that cannot complete ends at its deadline, which another clock may have stored. Clients must not be blocked
// for as long as the clocks differ.
func TestStepEndsWithPrimaryDespiteClockSkew(t *testing.T) {
	// It is waited for, but receives no orders.
	disconnected := func(w *plannertest.World) { w.Cut(w.Operators[0], w.Get("c-3")) }
	hinder := map[string]func(*plannertest.World){
		"Elect": disconnected, "Promote": disconnected, "Switchover": func(w *plannertest.World) { w.Get("c-1").Behind = 2 * time.Hour },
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
				mustEventually(t, w, "the step is "+step, func() bool { return w.HA.Step == step })
				hinder[step](w)
				change(w.Operators[0], ahead)
				before := w.Acked().Count()
				mustEventually(t, w, "writes succeed after "+step, func() bool { return w.HA.Step == "" && w.Acked().Count() > before })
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

// The status is lost while c-2 replicates outside the set, and its report is newer than the primary's. If it were kept
// for appearing to have more, it could be promoted without a request, and later acknowledged writes would be lost.
func TestAdoptionDoesNotKeepConnectedReplica(t *testing.T) {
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
		t.Errorf("kept %d connected and %d disconnected replicas; want 0 and 1", kept(true), kept(false))
	}
}
