// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// A higher limit is the remedy for replicas that run out of memory, so the update must not wait for them to be Ready.
// A file in a memory-backed volume takes their memory, because no statement is supposed to cause a crash loop.
func TestHeavyMemoryIncreaseReachesFailingReplicas(t *testing.T) {
	c := manifest(t, namespace(t), "heavy")
	c.Spec.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: fmt.Appendf(nil,
		`{"volumes":[{"name":"ballast","emptyDir":{"medium":"Memory"}}],
		"containers":[{"name":%q,"volumeMounts":[{"name":"ballast","mountPath":"/ballast"}]}]}`, naming.ContainerMySQL)}}
	g := startGuard(t, c.Namespace)
	must(t, env.Create(t.Context(), c))
	c = ready(t, c, heavyTimeout)
	var noticed atomic.Bool
	g.allow(func(i framework.Incident) bool {
		noticed.CompareAndSwap(false, i.Kind == framework.OOMKill)
		return slices.Contains(replicas(c), i.Object)
	})
	application(t, c).report(t, func(*framework.Load) {
		for _, replica := range replicas(c) {
			eventually(t, 2*time.Minute, func() error { // with cgroup v2, dd is killed with mysqld
				_, err := execute(t.Context(), c.Namespace, replica, naming.ContainerMySQL, "dd", "if=/dev/zero", "of=/ballast/file", "bs=1M", "count=850", "conv=notrunc")
				return err
			})
			reportsMessage(t, c, replica, "ran out of memory")
		}
		changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) {
			s.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("2Gi")
		})
		ready(t, c, 4*time.Minute) // after five minutes, any outdated pod in a crash loop is recreated
		hasInstances(t, c, 3)
	}, "-pause", "100ms")
	now := converges(t, c)
	expectMemoryLimit(t, now, "2Gi")
	for _, replica := range replicas(c) {
		if framework.Incarnation(now, replica) != framework.Incarnation(c, replica) {
			t.Errorf("%s was re-cloned", replica)
		}
	}
	if !noticed.Load() {
		t.Error("the guard has not noticed the OOM kills")
	}
}
