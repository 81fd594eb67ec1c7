// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// finishQuietly runs an operation to its end. Ready must follow Available, and there must be no warning.
func (e *env) finishQuietly(operation string) {
	e.t.Helper()
	steady := 0
	e.runUntil("done with "+operation, func(c *mysqlv1.MySQLCluster) bool {
		is := func(t mysqlv1.ConditionType) bool { return meta.IsStatusConditionTrue(c.Status.Conditions, string(t)) }
		if is(mysqlv1.ConditionReady) != is(mysqlv1.ConditionAvailable) || is(mysqlv1.ConditionDegraded) {
			e.t.Errorf("%s: Ready is %+v, and Degraded %+v", operation, e.condition(mysqlv1.ConditionReady), e.condition(mysqlv1.ConditionDegraded))
		}
		if steady++; !matchesSpec(c) || c.Status.HA.Step != "" {
			steady = 0
		}
		return steady == 3
	})
	if got := e.recordedEvents("Warning"); len(got) > 0 {
		e.t.Errorf("%s: %q", operation, got)
	}
	e.clock.SetTime(e.clock.Now().Add(time.Hour)) // so that one operation cannot excuse the next
}

func TestRequestedOperationsEmitNoWarning(t *testing.T) {
	t.Parallel()
	for _, n := range []int32{1, 2, 3} {
		t.Run(fmt.Sprint(n, " instances"), func(t *testing.T) {
			t.Parallel()
			e := newEnv(t, int(n))
			c := e.cluster(n)
			c.Spec.Storage.StorageClassName, e.expands = &e.key.Namespace, true
			e.storageClass(e.key.Namespace, true)
			e.create(c)
			e.mustSettle()
			e.finishQuietly("creation")
			e.edit(staticSetting)
			e.finishQuietly("rolling update")
			e.upgradeOperator("operator:next")
			e.finishQuietly("operator upgrade")
			e.mustRunManager("operator:next")
			e.sim.grow(int(n) + 1)
			e.must(e.scaleTo(n + 1))
			e.finishQuietly("scale-out")
			added := naming.Instance(clusterName, int(n))
			e.requestRestart(e.restartRequest("replica", added))
			e.finishQuietly("restart of a replica")
			e.requestRestart(e.restartRequest("primary", e.get().Status.Primary))
			e.finishQuietly("restart of the primary")
			e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(c.UID), Instance: added})
			e.finishQuietly("switchover")
			e.must(e.scaleTo(n))
			e.finishQuietly("scale-in")
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
			e.finishQuietly("volume expansion")
			e.reportUsage(100 << 20)
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("1Gi") })
			e.finishQuietly("volume replacement")
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
			e.mustSettle()
			e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = nil })
			e.finishQuietly("pause")
		})
	}
}

func TestFaultDuringARequestedOperationWarns(t *testing.T) {
	t.Parallel()
	timeout := func(e *env) { e.clock.SetTime(e.clock.Now().Add(time.Hour)) }
	for name, test := range map[string]struct {
		replicas int32
		ready    metav1.ConditionStatus
		fault    func(*env)
	}{
		"the instance does not return": {3, metav1.ConditionTrue, timeout},
		"writes stay blocked":          {2, metav1.ConditionFalse, timeout},
		"another instance is lost":     {3, metav1.ConditionTrue, func(e *env) { e.wipe("c-2") }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, test.replicas)
			e.unschedulable = "c-1"
			e.requestRestart(e.restartRequest("r", "c-1"))
			e.mustSettle()
			e.mustBe(mysqlv1.ConditionReady, test.ready, mysqlv1.ReasonChangeInProgress)
			e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonChangeInProgress)
			if got := e.recordedEvents("Warning"); len(got) > 0 {
				t.Errorf("before the fault: %q", got)
			}
			test.fault(e)
			e.runUntil("degraded", func(c *mysqlv1.MySQLCluster) bool {
				return meta.IsStatusConditionTrue(c.Status.Conditions, string(mysqlv1.ConditionDegraded))
			})
			if ready := e.condition(mysqlv1.ConditionReady); ready.Status != metav1.ConditionFalse || len(e.recordedEvents("Warning")) == 0 {
				t.Errorf("want a warning and Ready=False, got %+v", ready)
			}
		})
	}
}

func TestSwitchoverDoesNotExplainARejoinAfterAFault(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.ask(mysqlv1.PromoteRequest{ID: "r", Object: string(e.get().UID), Instance: "c-1"})
	e.runUntil("promoted", func(c *mysqlv1.MySQLCluster) bool { return c.Status.HA.Primary == "c-1" })
	e.unschedulable = "c-0"
	e.deletePod("c-0")
	e.mustSettle()
	e.unschedulable = ""
	e.runUntil("Ready", func(c *mysqlv1.MySQLCluster) bool {
		return meta.IsStatusConditionTrue(c.Status.Conditions, string(mysqlv1.ConditionReady))
	})
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}

// failScheduling reports a pod as unschedulable, as the scheduler does, and lets the operator react.
func (e *env) failScheduling(name, message string) {
	e.t.Helper()
	pod := &corev1.Pod{}
	e.must(e.api.Get(e.t.Context(), client.ObjectKey{Namespace: e.key.Namespace, Name: name}, pod))
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: corev1.PodReasonUnschedulable, Message: message,
	}}
	e.must(e.api.Status().Update(e.t.Context(), pod))
	e.mustSettle()
}

func TestNewClusterMayWaitForItsVolumes(t *testing.T) {
	t.Parallel()
	for message, warnsAtOnce := range map[string]bool{
		`persistentvolumeclaim "data-c-1" not found`:       false,
		"pod has unbound immediate PersistentVolumeClaims": false,
		"3 Insufficient memory":                            true,
	} {
		t.Run(message, func(t *testing.T) {
			e := newEnv(t, 3)
			e.unschedulable = "c-1"
			e.create(e.cluster(3))
			e.mustSettle()
			e.failScheduling("c-1", "0/3 nodes are available: "+message)
			if got := e.recordedEvents(string(mysqlv1.ReasonPodUnschedulable)); (len(got) > 0) != warnsAtOnce {
				t.Errorf("got the events %q, want a warning: %t", got, warnsAtOnce)
			}
			e.clock.SetTime(e.clock.Now().Add(volumeGrace))
			e.mustSettle()
			e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonPodUnschedulable)
		})
	}
}

func TestNewPodMayWaitForANode(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.unschedulable = "c-1"
	e.requestRestart(e.restartRequest("r", "c-1"))
	e.mustSettle()
	e.failScheduling("c-1", "0/3 nodes are available")
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonChangeInProgress)
	e.clock.SetTime(e.clock.Now().Add(schedulingGrace))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonPodUnschedulable)
}

func TestOnlyAnInstanceThatAdvancesMayExceedTheTimeout(t *testing.T) {
	t.Parallel()
	for reported, want := range map[*wire.Snapshot]bool{
		{State: wire.State_STATE_CLONING}:                        true,
		{State: wire.State_STATE_EMPTY}:                          false,
		{Server: &wire.Server{LagMilliseconds: 3_600_000}}:       true,
		{Server: &wire.Server{ReceiverError: "bad certificate"}}: false,
		{Server: &wire.Server{ApplierError: "duplicate key"}}:    false,
		{Server: &wire.Server{ReceiverDownMilliseconds: 60_000}}: false,
	} {
		if got := mayCatchUp(reported, false); got != want {
			t.Errorf("mayCatchUp(%v) = %t", reported, got)
		}
	}
}
