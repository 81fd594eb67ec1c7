// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// disturbance injects faults into a test.
type disturbance struct {
	// inject is called before each round, and stop after the last.
	inject func(e *env, random *rand.Rand)
	stop   func(e *env)
}

// A decision that is based on a stale object must have no effect.
func TestStaleCachesCauseNoHarm(t *testing.T) {
	t.Parallel()
	disturbed(t, func(e *env) disturbance {
		lagging := &laggingClient{Client: e.r.Client, namespace: e.key.Namespace, old: map[schema.GroupVersionKind][]runtime.Object{}}
		e.r.Client = kube.NewClient(lagging, e.api)
		return disturbance{
			inject: func(e *env, random *rand.Rand) { e.must(lagging.lag(e.t.Context(), random)) },
			stop:   func(*env) { lagging.catchUp() },
		}
	})
}

// Requests are rejected, or their responses are lost.
func TestFailingAPIServerDoesNoHarm(t *testing.T) {
	t.Parallel()
	disturbed(t, func(*env) disturbance {
		return disturbance{
			inject: func(e *env, random *rand.Rand) {
				e.transport.disturb = func(request *http.Request) fault {
					const often = 5 // one request in so many
					if random.IntN(often) > 0 {
						return faultNone
					}
					if request.Method == http.MethodGet {
						// client-go sleeps for a second and retries if the response to a read is lost.
						return []fault{faultBusy, faultInternal}[random.IntN(2)]
					}
					return []fault{faultBusy, faultInternal, faultAnswerLost, faultConflict}[random.IntN(4)]
				}
			},
			stop: func(e *env) { e.transport.disturb = nil },
		}
	})
}

// disturbed runs cluster lifecycles under fault injection.
func disturbed(t *testing.T, begin func(*env) disturbance) {
	t.Helper()
	const lives = 3
	for n := range uint64(lives) {
		seed := *seed + n
		t.Run(fmt.Sprintf("seed %d", seed), func(t *testing.T) {
			t.Parallel()
			e := newEnv(t, 3)
			e.expands = true
			e.storageClass("fast", true)
			live(e, begin(e), rand.New(rand.NewPCG(seed, 0)))
		})
	}
}

// live applies a series of spec changes, each followed by rounds with faults. The cluster must then converge and keep
// its data and passwords.
func live(e *env, d disturbance, random *rand.Rand) {
	e.t.Helper()
	var secrets map[string]map[string][]byte
	var pods map[string]types.UID
	changes := []struct {
		replicas int
		ask      func()
	}{
		{2, func() { e.create(e.cluster(2)) }},
		{3, func() { e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(3)) }) }},
		{3, func() { e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = gibibytes(2) }) }},
	}
	for i, change := range changes {
		change.ask()
		e.runWithFaults(d, random)
		e.mustBe(mysqlv1.ConditionReady, metav1.ConditionTrue, mysqlv1.ReasonAllInstancesReady)
		e.mustBe(mysqlv1.ConditionUpToDate, metav1.ConditionTrue, mysqlv1.ReasonAllUpToDate)
		e.endState(change.replicas)
		if i > 0 {
			if diff := cmp.Diff(secrets, e.passwords()); diff != "" {
				e.t.Errorf("the passwords differ after change %d", i)
			}
			for name, uid := range pods {
				if e.podUIDs()[name] != uid {
					e.t.Errorf("change %d replaced pod %s", i, name)
				}
			}
		}
		secrets, pods = e.passwords(), e.podUIDs()
	}
	if small := e.smallVolumes(); len(small) > 0 {
		e.t.Errorf("smaller than asked for are %v", small)
	}
	e.must(e.api.Delete(e.t.Context(), e.get()))
	e.runWithFaults(d, random)
	if diff := cmp.Diff([]string{"c-app", "c-internal", "data-c-0", "data-c-1", "data-c-2"}, e.kept()); diff != "" {
		e.t.Errorf("what is left mismatch (-want +got):\n%s", diff)
	}
}

// runWithFaults runs rounds with faults, and then lets the cluster settle.
func (e *env) runWithFaults(d disturbance, random *rand.Rand) {
	e.t.Helper()
	const rounds = 25
	for range rounds {
		d.inject(e, random)
		// Errors are expected, but invariant violations are not.
		if _, err := e.round(); err != nil && strings.Contains(err.Error(), "check decision") {
			e.t.Fatal(err)
		}
		e.commit()
	}
	d.stop(e)
	e.mustSettle()
}

// commit lets the primary take writes, and fails when an acknowledged one is not where status.ha says.
func (e *env) commit() {
	e.t.Helper()
	cluster := &mysqlv1.MySQLCluster{}
	if err := e.api.Get(e.t.Context(), e.key, cluster); err != nil || cluster.Status.HA == nil {
		return // not there yet, or not any more
	}
	e.must(e.sim.commit(convert.HAToPlanner(*cluster.Status.HA)))
}

// passwords returns the content of the Secrets that instances and applications were given.
func (e *env) passwords() map[string]map[string][]byte {
	e.t.Helper()
	out := map[string]map[string][]byte{}
	for _, name := range []string{naming.SecretInternal(clusterName), naming.SecretApp(clusterName), naming.SecretCA(clusterName)} {
		secret := &corev1.Secret{}
		e.must(e.api.Get(e.t.Context(), types.NamespacedName{Namespace: e.key.Namespace, Name: name}, secret))
		out[name] = secret.Data
	}
	return out
}
