// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/revision"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/wayback"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func manual(c *mysqlv1.MySQLCluster) { c.Spec.UpdateStrategy.Mode = mysqlv1.UpdateManual }

// staticSetting is an edit that needs a restart, with a short soak.
func staticSetting(c *mysqlv1.MySQLCluster) {
	c.Spec.MySQL.Config = map[string]string{"back_log": "200"}
	c.Spec.UpdateStrategy.Soak = &metav1.Duration{Duration: 2 * time.Second}
}

func (e *env) pod(name string) *corev1.Pod {
	e.t.Helper()
	pod := &corev1.Pod{}
	e.must(e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, pod))
	return pod
}

// updateUntil runs rounds until the update of the current spec satisfies done. It returns the pods that were recreated,
// in order. An operator that was killed is restarted.
func (e *env) updateUntil(done func(*mysqlv1.RolloutStatus) bool) (recreated []string) {
	e.t.Helper()
	uids := e.podUIDs()
	for range 150 {
		if _, err := e.round(); errors.Is(err, errKilled) {
			e.restart(e.transport.dieAfter)
		}
		for name, uid := range e.podUIDs() {
			if uids[name] != uid {
				uids[name], recreated = uid, append(recreated, name)
			}
		}
		if c := e.get(); c.Status.Rollout.Revision == revision.Of(c).Name && done(c.Status.Rollout) {
			return recreated
		}
	}
	e.t.Fatalf("the update did not get there: %+v\n%+v", e.get().Status.Rollout, e.get().Status.Conditions)
	return nil
}

// mustUpdate runs the update to a phase and checks which pods are recreated on the way.
func (e *env) mustUpdate(phase mysqlv1.RolloutPhase, want ...string) {
	e.t.Helper()
	got := e.updateUntil(func(r *mysqlv1.RolloutStatus) bool { return r.Phase == phase })
	if !slices.Equal(got, want) {
		e.t.Fatalf("recreated pods until phase %s = %q, want %q", phase, got, want)
	}
}

func TestUpdateRestartsEachInstanceOnceWithOneSwitchover(t *testing.T) {
	t.Parallel()
	for n, order := range map[int32][]string{1: {"c-0"}, 2: {"c-1", "c-0"}, 3: {"c-2", "c-1", "c-0"}} {
		e := readyCluster(t, n)
		epoch := e.get().Status.HA.Epoch
		e.edit(staticSetting)
		e.mustUpdate(mysqlv1.RolloutComplete, order...)
		e.mustSettle()
		e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
		e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
		if got := e.get().Status.HA.Epoch - epoch; n == 3 && got != 1 {
			t.Errorf("the primary changed %d times, want 1", got)
		}
		if got := e.pod("c-0").Annotations[naming.AnnotationSettings]; !strings.Contains(got, `"back_log":"200"`) {
			t.Errorf("the settings of c-0 are %s", got)
		}
	}
}

func TestUpdateSaysWhatItsSwitchoverWaitsFor(t *testing.T) {
	t.Parallel()
	for _, n := range []int32{2, 3} {
		e := readyCluster(t, n)
		primary := e.sim.world.Get("c-0")
		primary.Rebuild(5 * time.Minute)
		e.sim.world.Run(10 * time.Second)
		e.edit(staticSetting)
		for _, want := range []mysqlv1.RolloutStatus{
			{WaitingFor: mysqlv1.WaitingForSwitchover, Message: "it is running a long statement"},
			{WaitingFor: mysqlv1.WaitingForCatchUp, Message: "the replicas have yet to apply a long statement"},
		} {
			e.updateUntil(func(r *mysqlv1.RolloutStatus) bool {
				return r.WaitingFor == want.WaitingFor && strings.Contains(r.Message, "from c-0: "+want.Message)
			})
			if ha := e.get().Status.HA; ha.Step != "" || ha.RestUntil != nil {
				t.Errorf("a switchover was attempted: %+v", ha)
			}
			e.sim.world.Run(5 * time.Minute)
		}
		e.mustUpdate(mysqlv1.RolloutComplete, "c-0")
	}
}

func TestUpdateSurvivesAnOperatorThatKeepsCrashing(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.restart(3)
	e.edit(staticSetting)
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1", "c-0")
}

func TestUpdateKeepsUnprovenRevisionFromOtherPods(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.edit(staticSetting)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.UpdateStrategy.Soak.Duration = time.Hour })
	e.mustUpdate(mysqlv1.RolloutSoaking, "c-2")
	e.deletePod("c-1")
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRollingOut)
	e.mustBe(mysqlv1.ConditionProgressing, metav1.ConditionTrue, mysqlv1.ReasonRollingOut)
	if got := e.pod("c-1").Annotations[naming.AnnotationSettings]; strings.Contains(got, "back_log") {
		t.Errorf("a pod that was recreated during the soak has the settings %s", got)
	}
}

func TestUpdateRollsBackAndRetriesOnRequest(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.unpullable = "docker.io/library/mysql:9.7.99"
	e.edit(staticSetting)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Version = "9.7.99" })
	e.mustUpdate(mysqlv1.RolloutRolledBack, "c-2", "c-2")
	e.deletePod("c-1")
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRolledBack); !strings.Contains(c.Message, "ErrImagePull") {
		t.Errorf("the message %q lacks the cause", c.Message)
	}
	if got := revision.Effective(e.get()).Spec.Version; got != "9.7.4" {
		t.Errorf("backups would use version %s", got)
	}

	e.unpullable = ""
	e.requestRestart(mysqlv1.RestartRequest{ID: "r", Object: string(e.get().UID), All: true, Retry: true, Time: metav1.NewTime(e.clock.Now())})
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1", "c-0")
}

func TestUpdateRollsBackARejectedTemplateWithoutARestart(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"dnsPolicy":"Sometimes"}`)}}
	})
	e.mustUpdate(mysqlv1.RolloutRolledBack)
	e.mustSettle()
	if c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRolledBack); !strings.Contains(c.Message, "dnsPolicy") {
		t.Errorf("the message %q lacks the cause", c.Message)
	}
}

func TestClusterWithAnUnsupportedManagerOnlyRestartsOnRequest(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	c := e.get()
	e.sim.manager = "0.4.0"
	e.mustSettle()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = true })
	before := e.podUIDs()
	e.restart(0)
	e.r.Platform.OperatorImage += "-next"
	e.mustSettle()
	if diff := cmp.Diff(before, e.podUIDs()); diff != "" {
		t.Fatalf("the upgrade or the hibernation has changed pods:\n%s", diff)
	}
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = false })
	e.mustSettle()
	const want = "c-0 runs the instance manager of the unsupported release 0.4.0"
	if got := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending); !strings.Contains(got.Message, want) {
		t.Errorf("the message is %q, want %q", got.Message, want)
	}

	e.requestRestart(mysqlv1.RestartRequest{ID: "r", Object: string(c.UID), All: true, Time: metav1.NewTime(e.clock.Now())})
	e.must(e.reconcile())
	e.mustUpdate(mysqlv1.RolloutComplete, "c-2", "c-1", "c-0")
	e.sim.manager = "dev"
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)

	before = e.podUIDs()
	e.r.Platform.OperatorImage += "-next"
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonRestartPending)
	if diff := cmp.Diff(before, e.podUIDs()); diff != "" {
		t.Errorf("the next upgrade restarted pods:\n%s", diff)
	}
}

// Without its revision, a read replica that is updated after the members would be restarted for an online change.
func TestRevisionOfAReadReplicaIsKept(t *testing.T) {
	pod := &corev1.Pod{Annotations: map[string]string{naming.AnnotationRevision: "old"}}
	s := &scope{cluster: &mysqlv1.MySQLCluster{}, readPods: map[string]*corev1.Pod{"c--read-0": pod}}
	s.cluster.Status.Rollout = &mysqlv1.RolloutStatus{Revisions: []mysqlv1.RevisionStatus{{Name: "old"}, {Name: "unused"}}}
	if got := wayback.Revisions(s.cluster, rollout.Progress{}, revisionsOfPods(s)); len(got) != 1 || got[0].Name != "old" {
		t.Errorf("revisions = %+v, want the pod's", got)
	}
}
