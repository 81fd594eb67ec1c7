// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// seed is the first seed of the random tests. It is fixed so that unrelated changes do not fail by chance.
var seed = flag.Uint64("seed", 1, "the first seed of random tests")

// choice is a field of the spec with values that users may try, good and bad.
type choice func(spec *mysqlv1.MySQLClusterSpec, random *rand.Rand)

func one[T any](random *rand.Rand, values ...T) T { return values[random.IntN(len(values))] }

// choices returns the changes that can be reverted.
func choices() []choice {
	return []choice{
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Version = one(r, "", "9.7.4", "9.7.99", "9.7", "8.4.6", "8.0.44", "9.70.1", "latest")
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Image = one(r, "", "mysql:9.7.5", "mysql:8.4.6", "own:latest", "own@sha256:"+fmt.Sprintf("%064d", 7), "not an image", "UPPER/case:1", "mysql:")
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.MySQL.Config = map[string]string{
				one(r, "max_connections", "server_id", "Upper", "a.b", "innodb_buffer_pool_size", "sql_mode", ""): one(r, "", "5", "#", "a\nb", `"`, "ä"),
			}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Replication.MinInSync = new(one(r, int32(0), 1, 2, 3, 9))
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			quantity := func() corev1.ResourceList {
				return corev1.ResourceList{one(r, corev1.ResourceMemory, corev1.ResourceCPU, "example.com/gpu", "no such/thing/"): resource.MustParse(one(r, "0", "1Mi", "1Gi", "-1", "1500m"))}
			}
			s.Resources = corev1.ResourceRequirements{Limits: quantity(), Requests: quantity()}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.PodTemplate = &mysqlv1.PodTemplateSpec{
				Labels:      map[string]string{one(r, "team", "mysql.keelson.dev/role", "app.kubernetes.io/name", "no good", "a/b/c"): one(r, "", "x", "no good")},
				Annotations: map[string]string{one(r, "note", "mysql.keelson.dev/paused", "no good", "a/b/c"): "x"},
			}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			raw := one(r, `{}`, `null`, `[]`, `"text"`, `{"hostNetwork":true}`, `{"containers":[{"name":"mysql","command":["sh"]}]}`,
				`{"containers":[{"name":"log","image":"busybox"}]}`, `{"containers":[{"name":"log"}]}`, `{"containers":[{"image":"busybox"}]}`,
				`{"containers":[{"name":"mysql","env":[{"name":"A=B","value":"c"}]}]}`, `{"priorityClassName":"no good"}`, `{"restartPolicy":"Never"}`,
				`{"terminationGracePeriodSeconds":-1}`, `{"unknown":1}`, `{"volumes":[{"name":"data","emptyDir":{}}]}`, `{"securityContext":{"runAsUser":0}}`,
				`{"schedulerName":"other"}`, `{"activeDeadlineSeconds":5}`, `{"nodeName":"x"}`, `{"hostAliases":[{"ip":"no ip"}]}`)
			s.PodTemplate = &mysqlv1.PodTemplateSpec{Spec: &runtime.RawExtension{Raw: []byte(raw)}}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Placement.NodeSelector = map[string]string{one(r, "disk", "no good", ""): one(r, "ssd", "no good")}
			s.Placement.RequireSeparateNodes = r.IntN(2) == 0
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Placement.Tolerations = []corev1.Toleration{{
				Key: one(r, "", "a", "no good"), Operator: one(r, "", corev1.TolerationOpExists, "Perhaps"), Value: one(r, "", "x"),
				Effect: one(r, "", corev1.TaintEffectNoExecute, "Sometimes"),
			}}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Placement.TopologySpread = []corev1.TopologySpreadConstraint{{
				MaxSkew: one(r, int32(0), 1), TopologyKey: one(r, "", "zone", "no good"), WhenUnsatisfiable: one(r, corev1.DoNotSchedule, "Never"),
			}}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.Placement.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
				RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{TopologyKey: one(r, "", "zone", "no good")}},
			}}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.ImagePullSecrets = []corev1.LocalObjectReference{{Name: one(r, "", "registry", "no good")}}
		},
		func(s *mysqlv1.MySQLClusterSpec, r *rand.Rand) {
			s.DeletionPolicy = one(r, "", mysqlv1.DeletionDelete, "Perhaps")
		},
	}
}

// Random specs are applied to an existing cluster. An admitted one must converge or be explained by a condition, and
// reverting it must restore the cluster.
func TestAnySpecConvergesOrIsExplained(t *testing.T) {
	t.Parallel()
	const tries = 25
	random := rand.New(rand.NewPCG(*seed, 0))
	e := readyCluster(t, 2)
	e.holds = map[string]string{"docker.io/library/mysql:8.4.6": "8.4.6"}
	e.unpullable = "own:latest"
	e.edit(manual)
	good := e.get().Spec
	admitted := 0
	for range tries {
		tried := e.get()
		for range 1 + random.IntN(2) {
			one(random, choices()...)(&tried.Spec, random)
		}
		switch err := e.api.Update(t.Context(), tried); {
		case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
			continue
		case err != nil:
			t.Fatal(err)
		}
		admitted++
		_ = e.settle() // an error is allowed, but a condition must explain it
		e.deletePod("c-1")
		_ = e.settle()
		e.mustSayWhy(tried)
		e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec = *good.DeepCopy() })
		e.mustSettle()
		if e.condition(mysqlv1.ConditionUpToDate).Reason == string(mysqlv1.ReasonRestartPending) {
			e.deletePod("c-1")
			e.mustSettle()
		}
		ready, current := e.condition(mysqlv1.ConditionReady), e.condition(mysqlv1.ConditionUpToDate)
		if ready.Status != metav1.ConditionTrue || current.Status != metav1.ConditionTrue {
			t.Fatalf("set back, the cluster is not well: %+v %+v\nafter %+v", ready, current, tried.Spec)
		}
	}
	if admitted < tries/10 {
		t.Errorf("only %d of %d specs were admitted: this test does not see what it should", admitted, tries)
	}
	t.Logf("%d of %d specs were admitted", admitted, tries)
}

// mustSayWhy fails unless all instances match the spec or a condition explains why not.
func (e *env) mustSayWhy(tried *mysqlv1.MySQLCluster) {
	e.t.Helper()
	status := e.get().Status
	if status.ObservedGeneration != tried.Generation {
		e.t.Fatalf("the status speaks of generation %d, and the spec is of %d: %+v", status.ObservedGeneration, tried.Generation, tried.Spec)
	}
	for _, c := range []metav1.Condition{e.condition(mysqlv1.ConditionReady), e.condition(mysqlv1.ConditionUpToDate)} {
		if c.Status == metav1.ConditionUnknown || c.Status == metav1.ConditionFalse && (c.Reason == "" || c.Message == "") {
			e.t.Fatalf("condition %s is %s %s %q: %+v", c.Type, c.Status, c.Reason, c.Message, tried.Spec)
		}
	}
}
