// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// A pod that became Ready after it was read must not be deleted.
func TestChangedObjectIsNotDeleted(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	pod := &corev1.Pod{}
	e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: "c-0"}, pod))
	seen := pod.DeepCopy()
	pod.Annotations = map[string]string{"changed": "since"}
	e.must(e.api.Update(t.Context(), pod))
	if _, err := kube.DeleteExact(t.Context(), e.api, seen); !apierrors.IsConflict(err) {
		t.Errorf("the deletion gave %v, want a conflict", err)
	}
}

// While pods come and go, the status of their StatefulSet changes between every read and the deletion.
func TestStatefulSetIsDeletedWhileItsStatusChanges(t *testing.T) {
	t.Parallel()
	for name, remove := range map[string]func(*env) error{
		"with its cluster": func(e *env) error {
			e.must(e.api.Delete(e.t.Context(), e.get()))
			return e.reconcile()
		},
		"as an owned object": func(e *env) error {
			return kube.DeleteOwned(e.t.Context(), e.r.Client, e.get(), clusterName, &appsv1.StatefulSet{})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := readyCluster(t, 1)
			busy := busySet{Client: e.api}
			e.r.Client = kube.NewClient(busy, busy)
			e.must(remove(e))
			if err := e.api.Get(t.Context(), e.key, &appsv1.StatefulSet{}); !apierrors.IsNotFound(err) {
				t.Errorf("reading the StatefulSet gave %v, want it deleted", err)
			}
		})
	}
}

// busySet changes the status of a StatefulSet after each read.
type busySet struct{ client.Client }

func (c busySet) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	err := c.Client.Get(ctx, key, object, options...)
	set, isSet := object.(*appsv1.StatefulSet)
	if err != nil || !isSet {
		return err
	}
	changed := set.DeepCopy()
	changed.Status.Replicas++
	return c.Status().Update(ctx, changed)
}

func TestRecreatedObjectIsNotDeleted(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	seen := &corev1.ConfigMap{Name: "own", Namespace: e.key.Namespace}
	recreated := seen.DeepCopy()
	e.must(e.api.Create(t.Context(), seen))
	e.must(e.api.Delete(t.Context(), seen.DeepCopy()))
	e.must(e.api.Create(t.Context(), recreated))
	if err := kube.DeleteByUID(t.Context(), e.api, seen); !apierrors.IsConflict(err) {
		t.Errorf("the deletion gave %v, want a conflict", err)
	}
}

func TestOnlyOneOfTwoDecisionsIsStored(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	e.create(e.cluster(1))
	seen := e.get()
	first, err := kube.UpdateHA(t.Context(), e.api, e.api, seen, kube.Decided{HA: mysqlv1.HAStatus{Epoch: 1, ClusterUID: "first"}})
	if err != nil || first.Revision != 1 {
		t.Fatalf("the first write gave %+v, %v", first, err)
	}
	_, err = kube.UpdateHA(t.Context(), e.api, e.api, seen, kube.Decided{HA: mysqlv1.HAStatus{Epoch: 1, ClusterUID: "second"}})
	if !errors.Is(err, kube.ErrHAChanged) {
		t.Errorf("the second write, decided from the same state, gave %v, want %v", err, kube.ErrHAChanged)
	}
	if got := e.get().Status.HA.ClusterUID; got != "first" {
		t.Errorf("stored is the decision %q, want the first", got)
	}
}

func TestDecisionFromAnOldStateIsDroppedAndSendsNothing(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	orders := e.sim.orderCount()
	e.r.Plan = func(v planner.View) planner.Decision {
		// While we plan, another leader writes.
		other := e.get()
		other.Status.HA.Revision++
		e.must(e.api.Status().Update(t.Context(), other))
		ha := v.HA.Clone()
		ha.Epoch++
		return planner.Decision{Reason: "Test", Persist: &ha}
	}
	result, err := e.r.Reconcile(t.Context(), ctrl.Request{NamespacedName: e.key})
	if err != nil || result.RequeueAfter <= 0 {
		t.Errorf("a conflict gave %+v, %v; want to look again soon, without an error", result, err)
	}
	if got := e.get().Status.HA.Epoch; got != 1 || e.sim.orderCount() != orders {
		t.Errorf("epoch is %d and %d orders were sent, want the decision dropped", got, e.sim.orderCount()-orders)
	}
}

func TestDecisionThatViolatesAnInvariantIsNotExecuted(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.r.Plan = func(v planner.View) planner.Decision {
		ha := v.HA.Clone()
		ha.Epoch--
		return planner.Decision{Reason: "Test", Persist: &ha}
	}
	if err := e.reconcile(); err == nil {
		t.Error("the reconcile gave no error")
	}
	if got := e.get().Status.HA.Epoch; got != 1 {
		t.Errorf("epoch is %d, want 1", got)
	}
}

// Two pods must never have the primary label at once.
func TestOldPrimaryLabelIsRemovedFirst(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	cluster := e.get()
	cluster.Status.HA.Primary, cluster.Status.HA.Epoch = "c-1", 2
	e.must(e.api.Status().Update(t.Context(), cluster))
	s, err := e.r.load(t.Context(), ctrl.Request{NamespacedName: e.key})
	e.must(err)
	e.must(e.r.observe(t.Context(), s))
	if out := e.r.writeChildren(t.Context(), s); out.Err() != nil {
		t.Fatal(out.Err())
	}
	e.must(e.r.connect(s))
	// The model has not failed over, so mark the new primary as open.
	s.observations["c-1"].Snapshot.Server.Open = true
	s.observations["c-0"].Snapshot.Server.Open = true
	before, _ := e.transport.count()
	e.transport.dieAfter = before + 1
	_ = e.r.reconcileLabels(t.Context(), s) // dies after its first write
	for name, pod := range e.podLabels() {
		if pod[naming.LabelRole] == naming.RolePrimary {
			t.Errorf("after the first write %s is labelled primary, want none", name)
		}
	}
}

// kube-proxy applies one change immediately and delays the next by a second, so nothing else may change (ADR 0015). A
// new primary that still accepts clients could serve stale reads.
func TestWriteServiceMovesOnceToClosedNewPrimary(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	labels := e.podLabels()
	moves := func(opened, offline bool) int {
		cluster := e.get()
		cluster.Status.HA.Primary, cluster.Status.HA.Epoch, cluster.Status.HA.Opened = "c-1", 2, opened
		e.must(e.api.Status().Update(t.Context(), cluster))
		s, err := e.r.load(t.Context(), ctrl.Request{NamespacedName: e.key})
		e.must(err)
		e.must(e.r.observe(t.Context(), s))
		e.must(e.r.connect(s))
		reported := s.observations["c-1"].Snapshot
		reported.Marker.Role, reported.Marker.Epoch, reported.Server.OfflineMode = wire.Role_ROLE_PRIMARY, 2, offline
		before, _ := e.transport.count()
		if out := e.r.reconcileTraffic(t.Context(), s); out.Err() != nil {
			t.Fatal(out.Err())
		}
		writes, _ := e.transport.count()
		if out := e.r.reconcileLabels(t.Context(), s); out.Err() != nil {
			t.Fatal(out.Err())
		}
		return writes - before
	}
	if n := moves(false, false); n != 0 || e.writesGoTo() != "c-0" {
		t.Errorf("while the new primary lets clients in and is not open -rw changed %d times and selects %s", n, e.writesGoTo())
	}
	if n := moves(false, true); n != 1 || e.writesGoTo() != "c-1" {
		t.Errorf("with a new primary that keeps clients out -rw changed %d times and selects %s, want once, c-1", n, e.writesGoTo())
	}
	for name, now := range e.podLabels() {
		if now[naming.LabelTraffic] != labels[name][naming.LabelTraffic] {
			t.Errorf("before the new primary is open %s changed from traffic %q to %q", name, labels[name][naming.LabelTraffic], now[naming.LabelTraffic])
		}
	}
	if n := moves(true, false); n != 0 || e.writesGoTo() != "c-1" {
		t.Errorf("when the new primary opens -rw changed %d times more and selects %s", n, e.writesGoTo())
	}
}

func (e *env) podLabels() map[string]map[string]string {
	e.t.Helper()
	out := map[string]map[string]string{}
	s := &scope{cluster: e.get()}
	e.must((&Reconciler{Client: kube.NewClient(e.api, e.api), Uncached: e.api}).observePods(e.t.Context(), s))
	for name, pod := range s.pods {
		out[name] = pod.Labels
	}
	return out
}

// A label write to a pod that was just replaced must not be reported as a failure.
func TestReplacedPodIsNotAFailure(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	s, err := e.r.load(t.Context(), ctrl.Request{NamespacedName: e.key})
	e.must(err)
	e.must(e.r.observe(t.Context(), s))
	e.must(e.r.connect(s))
	e.deletePod("c-0")
	e.kubernetes()
	if now := e.podLabels()["c-0"]; now == nil || now[naming.LabelRole] != "" {
		t.Fatalf("the new pod has the labels %v, want some without a role", now)
	}
	if out := e.r.reconcileLabels(t.Context(), s); out.Err() != nil {
		t.Error(out.Err())
	}
}

// A failed deletion must not be reported as an unreachable primary.
func TestFailedDeletionIsReportedAsDeleting(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	e.must(e.api.Delete(t.Context(), e.get()))
	e.restart(0)
	e.transport.faultAt = 1 // the response to the StatefulSet deletion is lost
	if err := e.reconcile(); !errors.Is(err, errAfterCommit) {
		t.Fatalf("the reconcile gave %v, want %v", err, errAfterCommit)
	}
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionFalse, mysqlv1.ReasonDeleting)
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionFalse, mysqlv1.ReasonDeleting)
}

// No later reconcile would record the event.
func TestDecisionEventIsRecordedWhenStatusWriteFails(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 1)
	e.create(e.cluster(1))
	e.transport.refuseStatus = true
	for range 20 {
		if _, err := e.round(); err != nil && !errors.Is(err, errNoStatus) { // none while the planner waits for something
			t.Fatalf("the reconcile gave %v, want %v", err, errNoStatus)
		}
		if e.get().Status.HA != nil {
			break
		}
	}
	if recorded := drainEvents(e); !slices.ContainsFunc(recorded, func(s string) bool { return strings.Contains(s, "Bootstrapping") }) {
		t.Errorf("events are %q, want one that tells of the bootstrap", recorded)
	}
}

// corruptCA makes the cluster's CA unreadable.
func (e *env) corruptCA() *corev1.Secret {
	e.t.Helper()
	secret := &corev1.Secret{}
	e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: naming.SecretCA(clusterName)}, secret))
	secret.Data[naming.KeyCACert] = []byte("damaged")
	e.must(e.api.Update(e.t.Context(), secret))
	return secret
}

// The existing streams still work, so the replication key for the orders must be loaded despite the CA error.
func TestFailoverWorksWithCorruptCA(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	e.corruptCA()
	e.deletePod("c-0")
	_ = e.settle() // it keeps returning the CA error
	e.mustBe(mysqlv1.ConditionAvailable, metav1.ConditionTrue, mysqlv1.ReasonPrimaryOpen)
	if got := e.writesGoTo(); got != "c-1" && got != "c-2" {
		t.Errorf("-rw selects %q, want a replica that took over", got)
	}
}

// A restarted operator that cannot read the CA opens no stream. It must report that instead of waiting for one.
func TestRestartedOperatorReportsCorruptCA(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 1)
	secret := e.corruptCA()
	e.restart(0)
	clear(e.sim.tracked)
	_ = e.reconcile() // the error is reported in the condition
	c := e.mustBe(mysqlv1.ConditionCertificatesValid, metav1.ConditionFalse, mysqlv1.ReasonCertificateInvalid)
	if !strings.Contains(c.Message, "delete it to have a new CA created") {
		t.Errorf("message %q does not say what to do", c.Message)
	}
	e.must(e.api.Delete(t.Context(), secret))
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionCertificatesValid, metav1.ConditionTrue, mysqlv1.ReasonCertificatesValid)
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}
