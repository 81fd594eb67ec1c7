// SPDX-License-Identifier: Apache-2.0

package scaling

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

const (
	source = "3e11fa47-71ca-11e1-9e33-c80aa9429562"
	size   = 10 << 30
)

// cluster returns n instances, of which the first inSync are in sync. c-0 is the open primary, and the others are
// fenced.
func cluster(n, inSync int) View {
	v := View{Existing: n, DefaultMinInSync: true, Volumes: map[string]Volume{}, Storage: Storage{Size: size, Class: "a", Generation: 2}}
	v.State.Storage = Storage{Size: size, Class: "a"}
	v.Cluster = planner.View{
		Now: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), Spec: planner.Spec{Replicas: n, MinInSync: min(n, 2)},
		HA: planner.HA{ClusterUID: "uid", Bootstrapped: true, Opened: true, Primary: "c-0", MinInSync: min(n, 2)},
	}
	for o := range inSync {
		v.Cluster.HA.InSync = append(v.Cluster.HA.InSync, planner.Member{Name: "c-" + strconv.Itoa(o), Incarnation: "i"})
	}
	for o := range n {
		name := "c-" + strconv.Itoa(o)
		r := planner.Report{
			State: planner.StateFenced, Intact: true, GTID: planner.Of(planner.GTIDs{Executed: gtid.MustParse(source + ":1-5")}),
			Marker: planner.Of(planner.Marker{ClusterUID: "uid", Incarnation: "i", Members: v.Cluster.HA.InSync, WaitFor: inSync - 1}),
		}
		if o < inSync {
			r.State, r.Server = planner.StateRunning, planner.Of(planner.Server{Open: o == 0})
		}
		v.Cluster.Instances = append(v.Cluster.Instances, planner.Instance{Name: name, Ordinal: o, PVC: true, Pod: true, Report: planner.Of(r)})
		v.Volumes[name] = Volume{UID: "pvc-" + name, Size: size, Used: 1 << 30, Class: "a"}
	}
	return v
}

// changeThird changes the report of the third instance.
func (v View) changeThird(do func(*planner.Report)) {
	const ordinal = 2
	r, _ := v.Cluster.Instances[ordinal].Report.Get()
	do(&r)
	v.Cluster.Instances[ordinal].Report = planner.Of(r)
}

// settle stores states until the next step is not a write.
func settle(t *testing.T, v *View) Step {
	t.Helper()
	for range 10 {
		step := Next(*v)
		if err := Check(*v, step); err != nil {
			t.Fatal(err)
		}
		if step.Action != ActionStore {
			return step
		}
		if v.State = step.State; step.HA != nil {
			v.Cluster.HA = *step.HA
		}
	}
	t.Fatalf("the state keeps changing: %+v", v.State)
	return Step{}
}

func TestScaleInRetainsVolumeThatMayBeTheOnlyCopy(t *testing.T) {
	extra := gtid.MustParse(source + ":1-6")
	for want, change := range map[string]func(*View){
		"":               func(*View) {},
		"status.ha.kept": func(v *View) { v.Cluster.HA.Kept = []planner.Member{{Name: "c-2", Incarnation: "*"}} },
		"errant":         func(v *View) { v.changeThird(func(r *planner.Report) { r.Errant = planner.Of(extra) }) },
		"unusable":       func(v *View) { v.changeThird(func(r *planner.Report) { r.State = planner.StateQuarantined }) },
		"unreachable":    func(v *View) { v.Cluster.Instances[2].Silence = time.Hour },
		"lost+found": func(v *View) {
			v.Volumes["c-2"] = Volume{UID: "old", OnlyCopy: "lost+found"}
			v.changeThird(func(r *planner.Report) { r.State = planner.StateCloning })
		},
		"has not stopped": func(v *View) {
			v.changeThird(func(r *planner.Report) { r.State = planner.StateStopping })
		},
		"the primary lacks": func(v *View) {
			v.changeThird(func(r *planner.Report) { r.GTID = planner.Of(planner.GTIDs{Executed: extra}) })
		},
	} {
		v := cluster(3, 2)
		v.Cluster.Spec.Replicas = 2
		change(&v)
		settle(t, &v)
		v.Cluster.Now = v.Cluster.Now.Add(2 * fenceTimeout)
		settle(t, &v)
		if got := v.State.Retain; v.State.Phase != Removing || !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("the state is %+v, want a removal with the reason %q", v.State, want)
		}
	}
}

func TestScaleInKeepsVolumeWhilePrimaryIsDown(t *testing.T) {
	v := cluster(2, 1)
	v.Cluster.Spec.Replicas, v.Cluster.Spec.MinInSync = 1, 1
	settle(t, &v)
	v.SetScaledIn, v.Existing, v.Cluster.Instances[1].Pod = true, 1, false
	if step := Next(v); step.Action != ActionDeleteVolume {
		t.Fatalf("Next() = %+v, want the PVC deleted", step)
	}
	v.Cluster.Instances[0].Silence = time.Minute
	if step := settle(t, &v); step.Action != ActionNone || v.count() != 1 {
		t.Errorf("Next() = %+v with %d instances, want to wait", step, v.count())
	}
	v.Cluster.Spec.Replicas = 2
	if settle(t, &v); v.State.Phase != Idle || v.count() != 2 {
		t.Errorf("the state is %+v, want the instance back", v.State)
	}
}

func TestScaleInEndsRecloneOfRemovedInstance(t *testing.T) {
	v := cluster(3, 2)
	v.Cluster.Spec.Replicas = 2
	v.Cluster.HA.Step, v.Cluster.HA.Reprovision = stepReprovision, planner.Member{Name: "c-2", Incarnation: "i"}
	if settle(t, &v); v.Cluster.HA.Step != "" || v.Cluster.HA.Reprovision.Name != "" {
		t.Errorf("the HA state is %+v, want no re-clone", v.Cluster.HA)
	}
}

func TestScaleInWaitsForRollingUpdate(t *testing.T) {
	v := cluster(3, 3)
	v.Cluster.Spec.Replicas, v.Waits.ScaleIn = 2, "updating"
	if settle(t, &v); v.State.Phase != Idle || Adjust(v).Instances[2].FenceWanted {
		t.Errorf("the state is %+v, want no instance disturbed", v.State)
	}
}

func TestReplacementIgnoresVolumesWithoutSpecChange(t *testing.T) {
	v := cluster(3, 3)
	v.State.Storage = Storage{}
	v.Volumes["c-1"] = Volume{UID: "adopted", Size: 5 * size, Class: "other"}
	if step := settle(t, &v); step.Reason != "" {
		t.Errorf("Next() = %+v, want nothing to do", step)
	}
}

func TestReplacementOfUnboundVolumeNeedsNoHealthyCluster(t *testing.T) {
	v := cluster(1, 1)
	v.Cluster.HA, v.Storage.Class = planner.HA{}, "corrected"
	v.Cluster.Instances[0].Unbound, v.Cluster.Instances[0].Report = true, planner.Known[planner.Report]{}
	if step := settle(t, &v); step.Action != ActionReplaceVolume {
		t.Errorf("Next() = %+v, want the PVC replaced", step)
	}
}

func TestReplacementIsAbortedIfPrimaryFailsFirst(t *testing.T) {
	v := cluster(3, 2)
	v.Storage.Size = size / 2
	if step := settle(t, &v); step.Action != ActionReplaceVolume || v.State.Instance != "c-2" {
		t.Fatalf("Next() = %+v in %+v, want the volume of c-2 replaced", step, v.State)
	}
	v.Cluster.Instances[0].Silence = time.Minute
	if step := settle(t, &v); step.Action != ActionNone || Adjust(v).Instances[2].FenceWanted {
		t.Errorf("Next() = %+v in %+v, want c-2 back in service", step, v.State)
	}
}

func TestReplacementKeepsDiscardedTransactionsUntilTheUserDecides(t *testing.T) {
	for name, pvc := range map[string]Volume{
		"another class": {Class: "a"}, "a restore": {Class: "b", Superseded: true}, "an upgrade": {Class: "b", UpgradeFailed: true},
	} {
		v := cluster(3, 2)
		pvc.UID, pvc.OnlyCopy = "old", "7-i-binlog.000001"
		v.Storage.Class, v.Volumes["c-2"] = "b", pvc
		step := settle(t, &v)
		if step.Reason != ReasonStorageChangeRefused || v.State.Phase != Idle || !strings.Contains(step.Message, pvc.OnlyCopy) {
			t.Errorf("%s: Next() = %+v in %+v, want a refusal that names the file", name, step, v.State)
		}
		pvc.Reclone = true
		v.Volumes["c-2"] = pvc
		if step := settle(t, &v); step.Action != ActionReplaceVolume {
			t.Errorf("%s: Next() = %+v, want the requested replacement", name, step)
		}
	}
}

func TestDiscardedTransactionsDoNotHoldUpOtherReplacements(t *testing.T) {
	v := cluster(3, 3)
	v.Storage.Class, v.Volumes["c-2"] = "b", Volume{UID: "old", Class: "a", OnlyCopy: "7-i-binlog.000001"}
	if settle(t, &v); v.State.Instance != "c-1" {
		t.Errorf("the state is %+v, want c-1 taken out of service", v.State)
	}
}

func TestRecloneRequestReplacesUnreachableInstance(t *testing.T) {
	v := cluster(3, 2)
	v.Volumes["c-2"], v.Waits.Replacement = Volume{UID: "old", Reclone: true}, "updating"
	v.Cluster.Instances[2].Report = planner.Known[planner.Report]{}
	if step := settle(t, &v); step.Action != ActionReplaceVolume || v.State.VolumeUID != "old" {
		t.Errorf("Next() = %+v in %+v, want the volume replaced", step, v.State)
	}
}

func TestRecloneOfThePrimaryWaitsForAnUpgrade(t *testing.T) {
	v := cluster(3, 2)
	v.Volumes["c-0"], v.Waits.Replacement = Volume{UID: "old", Reclone: true}, "upgrading"
	if settle(t, &v); v.State.Phase != Idle || Adjust(v).Instances[0].FenceWanted {
		t.Errorf("the state is %+v, want the primary undisturbed", v.State)
	}
}

func TestScaleInDoesNotMoveThePrimaryToAnotherVersion(t *testing.T) {
	v := cluster(3, 3)
	v.Cluster.Spec.Replicas, v.Cluster.Spec.MinInSync = 1, 1
	v.Cluster.HA.Primary, v.Cluster.Instances[0].LastResort = "c-2", true
	if step := settle(t, &v); v.State.Phase != Idle || !strings.Contains(step.Message, "the MySQL version of c-2") {
		t.Errorf("Next() = %+v in %+v, want to wait for the upgrade of c-0", step, v.State)
	}
}

// Without the count, the PVCs of the surplus instances would be left behind.
func TestCountOutlivesTheCutoverOfARestore(t *testing.T) {
	v := cluster(3, 3)
	v.Waits.Cutover = true
	settle(t, &v)
	v.Existing, v.Cluster.Spec.Replicas = 0, 1
	if got := v.count(); got != 3 {
		t.Errorf("the count is %d, want 3 until a scale-in has removed the instances", got)
	}
}

func TestWakingReleasesPlannerIfPrimaryDoesNotReturn(t *testing.T) {
	v := cluster(3, 3)
	v.State.Phase, v.State.Replicas = Hibernated, 3
	v.Cluster.Instances[0].Report = planner.Known[planner.Report]{}
	if step := settle(t, &v); !v.HoldsPlanner() || !strings.Contains(step.Message, "c-0") {
		t.Fatalf("Next() = %+v, want the planner held for c-0", step)
	}
	v.Cluster.Now = v.Cluster.Now.Add(wakeTimeout + time.Second)
	if settle(t, &v); v.HoldsPlanner() || Adjust(v).Spec.FailoverDelay != 0 {
		t.Errorf("the state is %+v, want failover to work as usual", v.State)
	}
}
