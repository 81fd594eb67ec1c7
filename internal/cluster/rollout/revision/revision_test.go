// SPDX-License-Identifier: Apache-2.0

package revision

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

func full() *mysqlv1.MySQLCluster {
	return &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{
		Version: "9.7.4", Image: "own:9.7.4", ImagePullSecrets: []corev1.LocalObjectReference{{Name: "pull"}},
		Resources:   corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1Gi")}},
		MySQL:       mysqlv1.MySQLSpec{Config: map[string]string{"back_log": "200"}},
		PodTemplate: &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(`{"priorityClassName":"a<b"}`)}},
		Placement:   mysqlv1.PlacementSpec{Tolerations: []corev1.Toleration{{Key: "db"}}},
	}}
}

// If this name changes, an operator upgrade restarts the instances of existing clusters.
func TestNameIsStable(t *testing.T) {
	if got, want := Of(full()).Name, "781a617d17"; got != want {
		t.Errorf("name = %s, want %s; encoded as %s", got, want, Of(full()).Status().Spec)
	}
}

func TestNameIgnoresEmptyAndOtherFields(t *testing.T) {
	plain := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.4"}}
	other := plain.DeepCopy()
	other.Spec.Replicas, other.Spec.UpdateStrategy.Mode = new(int32(5)), mysqlv1.UpdateManual
	other.Spec.MySQL.Config, other.Spec.PodTemplate = map[string]string{}, &mysqlv1.PodTemplateSpec{}
	other.Spec.Resources.Limits, other.Spec.Placement.Tolerations = corev1.ResourceList{}, []corev1.Toleration{}
	if Of(plain).Name != Of(other).Name {
		t.Errorf("the revisions differ: %s", Of(other).Status().Spec)
	}
}

func TestEffectiveRestoresTheLastGoodRevision(t *testing.T) {
	good := Of(full())
	c := &mysqlv1.MySQLCluster{Spec: mysqlv1.MySQLClusterSpec{Version: "9.7.99"}}
	if Effective(c) != c {
		t.Error("a cluster without a last good revision was changed")
	}
	c.Status.Rollout = &mysqlv1.RolloutStatus{LastGoodRevision: good.Name, Revisions: []mysqlv1.RevisionStatus{Of(c).Status(), good.Status()}}
	if got := Of(Effective(c)); got.Name != good.Name || c.Spec.Version != "9.7.99" {
		t.Errorf("effective revision = %+v, want %+v with the original unchanged", got, good)
	}
}

func TestDiff(t *testing.T) {
	for want, edit := range map[Change]func(*mysqlv1.MySQLClusterSpec){
		{}:                func(*mysqlv1.MySQLClusterSpec) {},
		{Image: true}:     func(s *mysqlv1.MySQLClusterSpec) { s.Image = "" },
		{Pod: true}:       func(s *mysqlv1.MySQLClusterSpec) { s.Placement.RequireSeparateNodes = true },
		{Resources: true}: func(s *mysqlv1.MySQLClusterSpec) { s.Resources.Limits = nil },
		{Settings: true}:  func(s *mysqlv1.MySQLClusterSpec) { s.MySQL.MyCnf = "[mysqld]" },
	} {
		c := full()
		edit(&c.Spec)
		if got := Diff(Of(full()), Of(c)); got != want {
			t.Errorf("Diff() = %+v, want %+v", got, want)
		}
	}
}
