// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestVolumesGrowWhereTheirClassAllowsIt(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 2)
	e.storageClass("fast", true)
	e.create(e.cluster(2))
	e.mustSettle()
	pods := e.podUIDs()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonStorageGrowing)
	for _, name := range []string{"data-c-0", "data-c-1"} {
		claim := &corev1.PersistentVolumeClaim{}
		e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, claim))
		if got := claim.Spec.Resources.Requests[corev1.ResourceStorage]; got.String() != "2Gi" {
			t.Errorf("%s asks for %s, want 2Gi", name, got.String())
		}
		claim.Status.Capacity = claim.Spec.Resources.Requests
		e.must(e.api.Status().Update(t.Context(), claim))
	}
	e.mustSettle()
	e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
	if diff := cmp.Diff(pods, e.podUIDs()); diff != "" {
		t.Errorf("pods were replaced (-before +after):\n%s", diff)
	}
}

// Each volume grows according to its own usage, and a new instance gets room for the others' data.
func TestVolumesExpandAutomatically(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	e.expands = true
	e.storageClass("fast", true)
	c := e.cluster(2)
	c.Spec.Storage.MaxSize = new(resource.MustParse("2Gi"))
	e.create(c)
	e.mustSettle()
	e.sim.volumes = map[string]*wire.Volume{
		"c-0": {SizeBytes: 1 << 30, UsedBytes: 900 << 20},
		"c-1": {SizeBytes: 100 << 30, UsedBytes: 99 << 30}, // the node's own
	}
	e.mustSettle()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(3)) })
	e.mustSettle()
	for name, want := range map[string]string{"data-c-0": "1536Mi", "data-c-1": "1Gi", "data-c-2": "1536Mi"} {
		claim := &corev1.PersistentVolumeClaim{}
		e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, claim))
		if got := claim.Spec.Resources.Requests[corev1.ResourceStorage]; got.String() != want {
			t.Errorf("%s asks for %s, want %s", name, got.String(), want)
		}
	}
}

// Recreating the StatefulSet twice in quick succession can make the garbage collector delete all pods.
func TestExpansionDoesNotRecreateStatefulSet(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	e.expands = true
	e.storageClass("fast", true)
	e.create(e.cluster(2))
	e.mustSettle()
	before, after := &appsv1.StatefulSet{}, &appsv1.StatefulSet{}
	e.must(e.api.Get(t.Context(), e.key, before))
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
	e.mustSettle()
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(3)) })
	e.mustSettle()
	e.must(e.api.Get(t.Context(), e.key, after))
	if before.UID != after.UID {
		t.Error("the StatefulSet is another one")
	}
	claim := &corev1.PersistentVolumeClaim{}
	e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: "data-c-2"}, claim))
	if size := claim.Spec.Resources.Requests[corev1.ResourceStorage]; size.String() != "2Gi" || claim.Labels[naming.LabelCluster] != e.key.Name {
		t.Errorf("the new instance has a volume of %s with labels %v, want 2Gi as the others have by now, and our label", size.String(), claim.Labels)
	}
}

// A typo such as 100Ti for 100Gi cannot be reverted, and no driver could provision a new volume of that size.
func TestStuckExpansionDoesNotBlockNewInstances(t *testing.T) {
	t.Parallel()
	e := newEnv(t, 3)
	e.storageClass("fast", true)
	e.create(e.cluster(2))
	e.mustSettle()
	e.expands = true
	e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
	e.mustSettle()
	e.expands = false
	e.edit(func(c *mysqlv1.MySQLCluster) {
		c.Spec.Storage.Size, c.Spec.Replicas = resource.MustParse("100Ti"), new(int32(3))
	})
	e.mustSettle()
	claim := &corev1.PersistentVolumeClaim{}
	e.must(e.api.Get(t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: "data-c-2"}, claim))
	if made := claim.Status.Capacity[corev1.ResourceStorage]; made.String() != "2Gi" {
		t.Errorf("the new volume was made with %s, want 2Gi like the others", made.String())
	}
	c := e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionFalse, mysqlv1.ReasonStorageGrowing)
	if want := "data-c-2 from 2Gi to 100Ti"; !strings.Contains(c.Message, want) {
		t.Errorf("message is %q, want one that says %q", c.Message, want)
	}
	e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
}
