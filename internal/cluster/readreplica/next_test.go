// SPDX-License-Identifier: Apache-2.0

package readreplica

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

var (
	now = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)
	v84 = version.MySQL{Major: 8, Minor: 4, Patch: 2}
	v97 = version.MySQL{Major: 9, Minor: 7, Patch: 4}
)

// healthy returns a cluster with the primary m0, the replica m1, and the serving read replicas r0 and r1.
func healthy() View {
	v := View{
		Now: now, Desired: 2, Drain: time.Minute, MaxLag: 10 * time.Second, Open: true,
		Update:  Update{Target: "a", TemplateReady: true, MayBegin: true, MayRestart: true, Timeout: 10 * time.Minute},
		Primary: Member{Name: "m0", Version: v97, MayDonate: true}, Members: []Member{{Name: "m1", Version: v97, MayDonate: true}},
		Replicas: make([]Replica, 8),
	}
	for i := range v.Replicas {
		r := &v.Replicas[i]
		if r.Name = "r" + strconv.Itoa(i); i < v.Desired {
			r.PVC, r.Pod = true, Pod{Exists: true, Scheduled: true, Selected: true, Revision: "a"}
			r.Stored = mysqlv1.ReadReplicaStatus{Name: r.Name, State: mysqlv1.ReadReplicaServing, Serving: true}
			r.Report = &Report{Server: v97, Data: v97, Ready: true, MayDonate: true, Initialized: true, Ordered: true, Source: "m0"}
		}
	}
	return v
}

func empty(r *Replica) {
	r.Pod.Selected, r.Stored, r.Report = false, mysqlv1.ReadReplicaStatus{}, &Report{Server: v97, Empty: true}
}

func stored(r *Replica, state mysqlv1.ReadReplicaState, left time.Duration) {
	r.Stored = mysqlv1.ReadReplicaStatus{Name: r.Name, State: state, Deadline: new(metav1.NewTime(now.Add(left)))}
}

// describe shows the pod count and each decision. A star marks a read replica that serves.
func describe(p Plan) string {
	parts := []string{fmt.Sprint(p.Pods)}
	for _, d := range p.Decisions {
		state := string(d.State)
		if d.Serving {
			state += "*"
		}
		parts = append(parts, strings.TrimSpace(state+" "+string(d.Action)+" "+d.From))
	}
	return strings.Join(parts, ", ")
}

type testCase struct {
	name string
	// change gets a healthy view and its read replicas r0 and r1.
	change func(v *View, a, b *Replica)
	want   string
}

func run(t *testing.T, cases []testCase) {
	t.Helper()
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			v := healthy()
			c.change(&v, &v.Replicas[0], &v.Replicas[1])
			if got := describe(Next(v)); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

//nolint:dupword // one state for each read replica
func TestNextScales(t *testing.T) {
	run(t, []testCase{
		{"at rest", func(*View, *Replica, *Replica) {}, "2, Serving*, Serving*"},
		{"added", func(v *View, _, _ *Replica) { v.Desired = 3 }, "3, Serving*, Serving*, Pending CreatePVC"},
		{"blocked", func(v *View, _, _ *Replica) { v.Desired, v.Replicas[2].Blocker = 3, "no" }, "2, Serving*, Serving*, Pending"},
		{"drain begins", func(v *View, _, _ *Replica) { v.Desired = 1 }, "2, Serving*, Draining"},
		{"drain continues", func(v *View, _, b *Replica) {
			v.Desired, b.Pod.Selected = 1, false
			stored(b, mysqlv1.ReadReplicaDraining, time.Second)
		}, "2, Serving*, Draining"},
		{"drain is canceled", func(_ *View, _, b *Replica) {
			b.Pod.Selected = false
			stored(b, mysqlv1.ReadReplicaDraining, time.Second)
		}, "2, Serving*, Serving*"},
		{"one pod stops at a time", func(v *View, a, b *Replica) {
			v.Desired, a.Pod.Selected, b.Pod.Selected = 0, false, false
			stored(a, mysqlv1.ReadReplicaDraining, 0)
			stored(b, mysqlv1.ReadReplicaDraining, 0)
		}, "1, Removing, Removing"},
		{"PVC follows the pod", func(v *View, _, b *Replica) { v.Desired, b.Pod = 1, Pod{} }, "1, Serving*, Removing DeletePVC"},
		{"PVC stays without a primary", func(v *View, _, b *Replica) { v.Desired, v.Open, b.Pod = 1, false, Pod{} }, "1, Serving*, Removing"},
		{"a retained PVC stays", func(v *View, _, b *Replica) { v.Desired, b.Pod, b.Retained = 1, Pod{}, "why" }, "1, Serving*"},
		{"a retained PVC takes no node", func(v *View, _, b *Replica) {
			v.MemberNeedsNode, *b = true, Replica{Name: b.Name, PVC: true, Retained: "why"}
		}, "1, Serving*"},
		{"an unusable PVC with the only copy stays", func(_ *View, _, b *Replica) {
			b.Report.Unusable, b.Report.OnlyCopy = "restored", "why"
		}, "2, Serving*, Diverged"},
		{"stopped", func(v *View, _, _ *Replica) { v.Stopped = "hibernating" }, "0, Stopped, Stopped"},
		{"one that displaced a member yields", func(v *View, a, b *Replica) {
			v.Unschedulable, a.Pod.ScheduledAt, b.Pod.ScheduledAt = []time.Time{now}, now.Add(-time.Hour), now.Add(-time.Second)
		}, "2, Serving*, Draining"},
		{"a new one yields its node", func(v *View, _, b *Replica) { v.MemberNeedsNode = true; empty(b) }, "1, Serving*, Removing"},
	})
}

func TestNextRoutesReads(t *testing.T) {
	run(t, []testCase{
		{"lag within the limit", func(_ *View, _, b *Replica) { b.Report.Lag = 10 * time.Second }, "2, Serving*, Serving*"},
		{"lag above the limit", func(_ *View, _, b *Replica) { b.Report.Lag = 11 * time.Second }, "2, Serving*, CatchingUp"},
		{"returns at half", func(_ *View, _, b *Replica) { b.Report.Lag, b.Pod.Selected = 6*time.Second, false }, "2, Serving*, CatchingUp"},
		{"unknown lag", func(_ *View, _, b *Replica) { b.Report.Lag = -1 }, "2, Serving*, CatchingUp"},
		{"briefly unreachable", func(_ *View, _, b *Replica) { b.Report, b.Silence = nil, 5*time.Second }, "2, Serving*, Serving*"},
		{"unreachable", func(_ *View, _, b *Replica) { b.Report, b.Silence = nil, 11*time.Second }, "2, Serving*, Unreachable"},
		{"new primary", func(v *View, _, b *Replica) {
			v.Primary.Name, b.Pod.Selected = "m1", false
		}, "2, Serving* Follow m1, CatchingUp Follow m1"},
		{"older than the primary", func(_ *View, _, b *Replica) { b.Report.Server, b.Report.Data = v84, v84 }, "2, Serving*, Pending Follow"},
		{"other rows", func(_ *View, _, b *Replica) { b.Report.Differs = "why" }, "2, Serving*, Diverged"},
	})
}

func TestNextClones(t *testing.T) {
	run(t, []testCase{
		{"from a read replica", func(_ *View, _, b *Replica) { empty(b) }, "2, Serving*, Pending Clone r0"},
		{"other rows, from the primary", func(_ *View, _, b *Replica) {
			b.Pod.Selected, b.Report.Differs, b.Report.Repair = false, "why", true
		}, "2, Serving*, Diverged Clone m0"},
		{"one at a time, from a member", func(v *View, a, b *Replica) {
			v.Members = append(v.Members, Member{Name: "m2", Version: v97, MayDonate: true})
			empty(a)
			empty(b)
		}, "2, Pending Clone m1, Pending"},
		{"spares the last endpoint", func(_ *View, a, b *Replica) { empty(a); empty(b) }, "2, Pending Clone m0, Pending"},
		{"from the only instance", func(v *View, a, b *Replica) { v.Members = nil; empty(a); empty(b) }, "2, Pending Clone m0, Pending"},
		{"waits for a busy replica", func(v *View, a, b *Replica) { v.Members[0].MayDonate = false; empty(a); empty(b) }, "2, Pending, Pending"},
		{"waits for another clone", func(_ *View, a, b *Replica) { a.Report.Cloning = true; empty(b) }, "2, Cloning, Pending"},
		{"yields to a repair", func(v *View, _, b *Replica) { v.MemberBusy = true; empty(b) }, "2, Serving*, Pending"},
		{"needs the same series", func(_ *View, _, b *Replica) { empty(b); b.Report.Server = v84 }, "2, Serving*, Pending"},
		{"pauses after a failure", func(_ *View, _, b *Replica) { empty(b); b.Stored.State = mysqlv1.ReadReplicaCloning }, "2, Serving*, Pending"},
		{"retries", func(_ *View, _, b *Replica) { empty(b); stored(b, mysqlv1.ReadReplicaPending, 0) }, "2, Serving*, Pending Clone r0"},
		{"ahead of the primary", func(_ *View, _, b *Replica) { b.Report.Errant = true }, "2, Serving*, Diverged Clone r0"},
		{"errantPolicy Manual", func(v *View, _, b *Replica) { v.KeepErrant, b.Report.Errant = true, true }, "2, Serving*, Diverged"},
		{"purged binlogs", func(_ *View, _, b *Replica) { b.Report.Broken = "1236" }, "2, Serving*, Diverged Clone r0"},
		{"predates a restore", func(_ *View, _, b *Replica) { b.Report.Unusable = "old" }, "2, Serving*, Diverged DeletePVC"},
		{"PVC is terminating", func(_ *View, _, b *Replica) { b.PVCTerminating = true }, "2, Serving*, Pending DeletePod"},
		{"data stays without a primary", func(v *View, a, b *Replica) {
			v.Open, a.Report.Errant, b.Report.Unusable = false, true, "old"
		}, "2, Diverged, Diverged"},
	})
}

func TestNextUpdates(t *testing.T) {
	updating := func(v *View, b *Replica, left time.Duration) {
		v.Update.Target = "b"
		stored(b, mysqlv1.ReadReplicaUpdating, left)
	}
	run(t, []testCase{
		{"state is stored first", func(v *View, _, _ *Replica) { v.Update.Target = "b" }, "2, Serving*, Updating*"},
		{"waits for the members", func(v *View, _, _ *Replica) { v.Update.Target, v.Update.MayBegin = "b", false }, "2, Serving*, Serving*"},
		{"waits for the window", func(v *View, _, _ *Replica) { v.Update.Target, v.Update.MayRestart = "b", false }, "2, Serving*, Serving*"},
		{"restart", func(v *View, _, b *Replica) { updating(v, b, time.Hour) }, "2, Serving*, Updating DeletePod"},
		{"waits for the template", func(v *View, _, b *Replica) { updating(v, b, time.Hour); v.Update.TemplateReady = false }, "2, Serving*, Updating*"},
		{"online", func(v *View, _, b *Replica) { updating(v, b, time.Hour); b.Pod.Online = true }, "2, Serving*, Updating* Apply"},
		{"slow online change", func(v *View, _, b *Replica) { updating(v, b, time.Minute); b.Pod.Online = true }, "2, Serving*, Updating DeletePod"},
		{"waits for the new pod", func(v *View, _, b *Replica) { updating(v, b, time.Hour); b.Pod = Pod{} }, "2, Serving*, Updating"},
		{"next one", func(v *View, _, b *Replica) { updating(v, b, time.Hour); b.Pod.Revision = "b" }, "2, Updating*, Serving*"},
		{"a failure spares the others", func(v *View, _, b *Replica) {
			updating(v, b, time.Hour)
			b.Pod, b.Report = Pod{Exists: true, Revision: "b", Failure: "ImagePullBackOff"}, nil
		}, "2, Serving*, Pending"},
		{"a broken pod does not wait", func(v *View, _, b *Replica) {
			v.Update.MayBegin, b.Pod, b.Report = false, Pod{Exists: true, Revision: "bad", Failure: "ImagePullBackOff"}, nil
		}, "2, Serving*, Pending DeletePod"},
		{"data is upgraded", func(_ *View, _, b *Replica) { b.Report.Data = v84 }, "2, Serving*, Pending Upgrade"},
		{"data is discarded after a rollback", func(_ *View, _, b *Replica) { b.Report.Server = v84 }, "2, Serving*, Pending Discard"},
	})
}

func TestRolloutOrdersReadReplicasAfterCanaryAndBeforePrimary(t *testing.T) {
	serving := func(revision string) mysqlv1.ReadReplicaStatus {
		return mysqlv1.ReadReplicaStatus{Name: "r0", State: mysqlv1.ReadReplicaServing, Revision: revision}
	}
	broken := mysqlv1.ReadReplicaStatus{Name: "r1", State: mysqlv1.ReadReplicaPending, Revision: "b"}
	type statuses = []mysqlv1.ReadReplicaStatus
	for _, c := range []struct {
		name     string
		phase    rollout.Phase
		waiting  rollout.Wait
		single   bool
		replicas statuses
		target   string
		precedes bool
	}{
		{"canary", rollout.PhaseSoaking, "", false, statuses{serving("a")}, "a", false},
		{"proven", rollout.PhaseUpdating, "", false, statuses{serving("a")}, "b", true},
		{"done", rollout.PhaseUpdating, "", false, statuses{serving("b")}, "b", false},
		{"a failure releases the members", rollout.PhaseUpdating, "", false, statuses{serving("a"), broken}, "b", false},
		{"one member, preflight", rollout.PhasePending, rollout.WaitPreflight, true, statuses{serving("a")}, "a", true},
		{"one member, waiting", rollout.PhasePending, rollout.WaitOperation, true, statuses{serving("a")}, "b", true},
		{"one member, done", rollout.PhasePending, "", true, statuses{serving("b")}, "b", false},
	} {
		r := Rollout{
			PrimaryIsCanary: c.single, Replicas: c.replicas,
			Revision: "b", LastGood: "a", Phase: c.phase, WaitingFor: c.waiting,
		}
		if r.Target() != c.target || r.Precedes() != c.precedes {
			t.Errorf("%s: target %s, precedes %t; want %s, %t", c.name, r.Target(), r.Precedes(), c.target, c.precedes)
		}
	}
}

func TestCrashLoopingReadReplicasAreUpdatedFirst(t *testing.T) {
	run(t, []testCase{
		{"before a working one, and not in place", func(v *View, a, _ *Replica) {
			v.Update.Target, a.Pod.CrashLooping, a.Pod.Online = "b", true, true
		}, "2, Pending DeletePod, Serving*"},
		{"one at a time, outside the window", func(v *View, a, b *Replica) {
			v.Update.Target, v.Update.MayBegin, v.Update.MayRestart = "b", false, false
			a.Pod.CrashLooping, b.Pod.CrashLooping = true, true
		}, "2, Pending DeletePod, Serving*"},
		{"the second waits for the first", func(v *View, a, b *Replica) {
			v.Update.Target, a.Pod.Revision, a.Report.Ready, b.Pod.CrashLooping = "b", "b", false, true
		}, "2, Pending, Serving*"},
		{"not without a change", func(_ *View, a, _ *Replica) { a.Pod.CrashLooping = true }, "2, Serving*, Serving*"},
	})
}

func TestUpdateExcludesOthersOnlyWhileItAdvances(t *testing.T) {
	recovering := func(r *Replica) { r.Pod.Revision, r.Report.Ready = "b", false }
	for name, test := range map[string]struct {
		change func(*Replica)
		want   Action
		lasts  bool
	}{
		"flush":    {func(*Replica) {}, ActionDeletePod, true},
		"recovery": {func(r *Replica) { recovering(r); r.Advancing = true }, ActionNone, true},
		"stalled":  {recovering, ActionNone, false},
		"resize":   {func(r *Replica) { r.Pod.Online, r.Advancing = true, true }, ActionApply, true},
		"flush after an online change": {func(r *Replica) {
			r.Pod.Online = true
			stored(r, mysqlv1.ReadReplicaUpdating, time.Minute)
		}, ActionDeletePod, true},
	} {
		v := healthy()
		v.Update.Target, v.Update.MayBegin = "b", false
		r := &v.Replicas[1]
		stored(r, mysqlv1.ReadReplicaUpdating, v.Update.Timeout)
		test.change(r)
		for range 3600 {
			d := Next(v).Decisions[1]
			if d.Action != test.want {
				t.Fatalf("%s: action %q after %s, want %q", name, d.Action, v.Now.Sub(now), test.want)
			}
			if d.FlushesFirst() {
				d = v.WhileFlushing(d)
			}
			r.Stored, v.Now = d.ReadReplicaStatus, v.Now.Add(time.Second)
		}
		if lasts := Updating([]mysqlv1.ReadReplicaStatus{r.Stored}, v.Now) != ""; lasts != test.lasts {
			t.Errorf("%s: updating after an hour = %v, want %v", name, lasts, test.lasts)
		}
	}
}
