// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// After an interrupted `kubectl delete pvc --all`, each instance loses its data at its next restart, possibly weeks
// later.
func TestTerminatingPVCsAreReported(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 3)
	drainEvents(e)
	e.must(e.api.DeleteAllOf(t.Context(), &corev1.PersistentVolumeClaim{}, client.InNamespace(e.key.Namespace)))
	e.mustSettle()
	for _, i := range e.get().Status.Instances {
		if !i.Ready || !slices.Equal(i.Reasons, []string{"VolumeClaimDeleted"}) || !strings.Contains(i.Why, "its PVC is being deleted") {
			t.Errorf("%s: ready %v, %q: want a terminating PVC", i.Name, i.Ready, i.Why)
		}
	}
	e.mustBe(mysqlv1.ConditionDurable, metav1.ConditionFalse, mysqlv1.ReasonVolumeClaimDeleted)
	e.mustBe(mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonVolumeClaimDeleted)
	if n := warnings(e); n != 1 {
		t.Errorf("%d events warn, want one", n)
	}
	for _, name := range []string{"c-2", "c-1", "c-0"} {
		if budget := e.budget(); budget != 1 {
			t.Errorf("before %s %d pods may be evicted, want 1", name, budget)
		}
		e.wipe(name)
		for n := 0; e.budget() != 0; n++ {
			if _, err := e.round(); err != nil || n == 5 {
				t.Fatalf("while %s is cloned another copy may be evicted, and would go (%v)", name, err)
			}
		}
		e.mustSettle()
	}
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
	e.mustBe(mysqlv1.ConditionDegraded, metav1.ConditionFalse, mysqlv1.ReasonAllInstancesReady)
	if n := warnings(e); n != 0 {
		t.Errorf("%d events warn again", n)
	}
}

// warnings drains the events and counts the warnings about PVCs.
func warnings(e *env) (n int) {
	for _, recorded := range drainEvents(e) {
		if strings.Contains(recorded, "VolumeClaimDeleted PVC deletion is pending") {
			n++
		}
	}
	return n
}

// budget returns how many pods may be evicted.
func (e *env) budget() int {
	e.t.Helper()
	budget := &policyv1.PodDisruptionBudget{}
	e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: naming.PDB(e.key.Name)}, budget))
	return budget.Spec.MaxUnavailable.IntValue()
}
