// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// amended changes what one instance reports.
type amended struct {
	Instances
	instance string
	change   func(*Observation)
}

func (a amended) Observe(key client.Key) Observation {
	o := a.Instances.Observe(key)
	if key.Instance == a.instance {
		a.change(&o)
	}
	return o
}

func hanging(kind wire.HangKind, milliseconds int64) func(*Observation) {
	return func(o *Observation) {
		o.Snapshot.Hang = &wire.Hang{Kind: kind, Milliseconds: milliseconds, Why: "the cause", Full: kind == wire.HangKind_HANG_KIND_DISK}
	}
}

func waiting(milliseconds int64) func(*Observation) {
	return func(o *Observation) {
		o.Snapshot.Server.WaitSessions, o.Snapshot.Server.OldestWaitMilliseconds = 1, milliseconds
	}
}

// The cluster is paused, so that no failover or change of the in-sync set resolves the fault.
func TestAvailableIsFalseWhileWritesCannotComplete(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationPaused: "true"} })
	e.mustSettle()
	healthy := e.r.Instances
	for name, c := range map[string]struct {
		instance string
		change   func(*Observation)
		want     mysqlv1.Reason
	}{
		"a commit waits briefly":  {"c-0", waiting(1500), mysqlv1.ReasonPrimaryOpen},
		"a commit waits":          {"c-0", waiting(3000), mysqlv1.ReasonCommitsBlocked},
		"a member's disk fills":   {"c-1", hanging(wire.HangKind_HANG_KIND_DISK, 1000), mysqlv1.ReasonPrimaryOpen},
		"a member's disk is full": {"c-1", hanging(wire.HangKind_HANG_KIND_DISK, 5000), mysqlv1.ReasonCommitsBlocked},
		"a member is disconnected": {"c-2", func(o *Observation) {
			o.Snapshot.Server.Receiver, o.Snapshot.Server.ReceiverDownMilliseconds = wire.ReceiverState_RECEIVER_STATE_CONNECTING, 5000
		}, mysqlv1.ReasonCommitsBlocked},
		"only the operator cannot reach a member": {"c-2", func(o *Observation) {
			o.Received = o.Received.Add(-time.Minute)
		}, mysqlv1.ReasonPrimaryOpen},
	} {
		e.r.Instances = amended{healthy, c.instance, c.change}
		result, err := e.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: e.key})
		e.must(err)
		if got := e.condition(mysqlv1.ConditionAvailable); got.Reason != string(c.want) ||
			(got.Status == metav1.ConditionTrue) != (c.want == mysqlv1.ReasonPrimaryOpen) {
			t.Errorf("%s: Available is %+v, want reason %s", name, got, c.want)
		}
		if result.RequeueAfter <= 0 || result.RequeueAfter > 5*time.Second {
			t.Errorf("%s: the cluster is checked again after %s", name, result.RequeueAfter)
		}
	}
}

func TestSingleInstanceWarnsBeforeFullVolumeMakesItUnavailable(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	healthy := e.r.Instances
	report := func(change func(*Observation)) {
		e.r.Instances = amended{healthy, "c-0", change}
		e.must(e.reconcile())
	}
	report(func(o *Observation) { o.Snapshot.Volume = &wire.Volume{SizeBytes: 100, UsedBytes: 85} })
	e.mustBe(mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonVolumeAlmostFull)
	if got := strings.Join(e.get().Status.Instances[0].Reasons, ","); got != "VolumeAlmostFull" {
		t.Errorf("the instance has the reasons %q; want VolumeAlmostFull", got)
	}
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	for _, kind := range []wire.HangKind{wire.HangKind_HANG_KIND_DISK, wire.HangKind_HANG_KIND_ENGINE, wire.HangKind_HANG_KIND_COMMIT} {
		report(hanging(kind, 60_000))
		e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonInstanceHangs)
		if got := e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonInstanceHangs); !strings.Contains(got.Message, "the cause") {
			t.Errorf("%s: the message %q lacks the cause", kind, got.Message)
		}
		report(func(*Observation) {})
		e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	}
}
