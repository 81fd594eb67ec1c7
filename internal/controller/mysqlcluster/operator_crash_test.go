// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/controller/mysqlcluster/convert"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// scenario is an operation during which the operator may be killed after any write.
type scenario struct {
	// begin returns the cluster to use. before is the one from the previous run, or nil.
	begin func(t *testing.T, before *env) *env
	// ask starts the operation for the k-th time.
	ask func(e *env, k int)
	// done is set if the operation has quiet periods, or needs its deleted volumes to be released.
	done func(*mysqlv1.MySQLCluster) bool
	// end returns the state that must be the same wherever the operator was killed.
	end func(e *env) any
	// least is the minimum number of writes. Fewer means that the test is not exercising the operation.
	least int
}

func scenarios() map[string]scenario {
	return map[string]scenario{
		"bootstrap": {
			begin: func(t *testing.T, _ *env) *env {
				t.Helper()
				return newEnv(t, 2)
			},
			ask:   func(e *env, _ int) { e.create(e.cluster(2)) },
			end:   func(e *env) any { return e.endState(2) },
			least: 20,
		},
		"more instances": {
			begin: func(t *testing.T, _ *env) *env {
				t.Helper()
				e := readyCluster(t, 1)
				e.sim.grow(2)
				return e
			},
			ask:   func(e *env, _ int) { e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Replicas = new(int32(2)) }) },
			end:   func(e *env) any { return e.endState(2) },
			least: 8,
		},
		"larger volumes": {
			begin: func(t *testing.T, before *env) *env {
				t.Helper()
				if before != nil {
					return before
				}
				e := newEnv(t, 2)
				e.expands = true
				e.storageClass("fast", true)
				e.create(e.cluster(2))
				e.mustSettle()
				return e
			},
			ask: func(e *env, k int) {
				e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Storage.Size = gibibytes(k + 1) })
			},
			end:   func(e *env) any { return []any{e.endState(2), e.podUIDs(), e.smallVolumes()} },
			least: 4, // two volumes, and what the status says of them
		},
		"a primary that is lost": {
			begin: threeOnce,
			ask:   func(e *env, _ int) { e.sim.kill(e.rememberPrimary()) },
			end:   func(e *env) any { return e.topologyState() },
			least: 8,
		},
		"another primary that is asked for": {
			begin: threeOnce,
			ask: func(e *env, k int) {
				n, _ := naming.Ordinal(clusterName, e.rememberPrimary())
				next := naming.Instance(clusterName, (n+1)%3)
				e.ask(mysqlv1.PromoteRequest{ID: fmt.Sprint("r", k), Object: string(e.get().UID), Instance: next})
			},
			end:   func(e *env) any { return e.topologyState() },
			least: 8,
		},
		"a replica that is lost and returns": {
			begin: threeOnce,
			ask:   func(e *env, _ int) { e.sim.kill(aReplica) },
			end:   func(e *env) any { return e.unchangedTopologyState() },
			least: 3, // it leaves the set, is waited for, and is in sync
		},
		"a replica that is lost with its volume": {
			begin: threeOnce,
			ask:   func(e *env, _ int) { e.wipe(aReplica) },
			end:   func(e *env) any { return e.unchangedTopologyState() },
			least: 3, // it leaves the set, is waited for, and is in sync
		},
		"deletion that keeps the data": deletion(mysqlv1.DeletionRetain),
		"deletion with the data":       deletion(mysqlv1.DeletionDelete),
	}
}

// operationScenarios are those of the long operations. A restore is covered from the point where the instances return.
func operationScenarios() map[string]scenario {
	two := func(t *testing.T, _ *env) *env {
		t.Helper()
		return readyCluster(t, 2)
	}
	members := func(e *env) any {
		e.checkTraffic(e.get().Status.HA.Primary)
		return []any{len(e.get().Status.HA.InSync), len(e.podUIDs()), len(e.dataPVCs()), e.get().Status.ScalingStep()}
	}
	hibernate := func(wanted bool) func(*env, int) {
		return func(e *env, _ int) { e.edit(func(c *mysqlv1.MySQLCluster) { c.Spec.Hibernate = wanted }) }
	}
	return map[string]scenario{
		"a rolling update": {begin: two, ask: func(e *env, _ int) { e.edit(staticSetting) }, done: matchesSpec, end: members, least: 20},
		"a scale-in":       {begin: two, ask: func(e *env, _ int) { e.must(e.scaleTo(1)) }, done: matchesSpec, end: members, least: 8},
		"hibernation": {
			begin: two, ask: hibernate(true), done: isHibernated, least: 4,
			end: func(e *env) any { return []any{len(e.podUIDs()), len(e.dataPVCs()), e.get().Status.HA.InSync != nil} },
		},
		"waking": {
			begin: func(t *testing.T, _ *env) *env {
				t.Helper()
				e := readyCluster(t, 2)
				hibernate(true)(e, 0)
				e.runUntil("hibernated", isHibernated)
				return e
			},
			ask: hibernate(false), done: matchesSpec, end: members, least: 4,
		},
		"the loading of a restore": {
			begin: func(t *testing.T, _ *env) *env {
				t.Helper()
				e := readyCluster(t, 2)
				e.beginLoading()
				return e
			},
			ask: func(*env, int) {}, end: members, least: 8,
		},
	}
}

// threeOnce returns a cluster of three, and reuses it across runs.
func threeOnce(t *testing.T, before *env) *env {
	t.Helper()
	if before != nil {
		return before
	}
	return readyCluster(t, 3)
}

func deletion(policy mysqlv1.DeletionPolicy) scenario {
	return scenario{
		begin: func(t *testing.T, _ *env) *env {
			t.Helper()
			e := newEnv(t, 1)
			cluster := e.cluster(1)
			cluster.Spec.DeletionPolicy = policy
			e.create(cluster)
			e.mustSettle()
			return e
		},
		ask: func(e *env, _ int) { e.must(e.api.Delete(e.t.Context(), e.get())) },
		end: func(e *env) any {
			cluster := e.api.Get(e.t.Context(), e.key, &mysqlv1.MySQLCluster{})
			set := e.api.Get(e.t.Context(), e.key, &appsv1.StatefulSet{})
			return []any{apierrors.IsNotFound(cluster), apierrors.IsNotFound(set), e.kept(), len(e.podUIDs()), len(e.sim.tracked)}
		},
		least: 3,
	}
}

// The operator is killed after each write of an operation in turn, and a new one finishes it.
func TestOperatorConvergesAfterCrashAtAnyWrite(t *testing.T) {
	t.Parallel()
	all := scenarios()
	maps.Copy(all, operationScenarios())
	for name, s := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s.run(t)
		})
	}
}

// finish runs the operation to its end, or until the operator is killed.
func (s scenario) finish(e *env) error {
	for rounds := 0; s.done != nil && !s.done(e.get()); rounds++ {
		if _, err := e.round(); errors.Is(err, errKilled) {
			return err
		}
		if e.releaseVolumes(); rounds > 300 {
			e.t.Fatalf("the operation does not end: %+v", e.get().Status)
		}
	}
	return e.settle()
}

func (s scenario) run(t *testing.T) {
	t.Helper()
	var ends []any
	var e *env
	for k := 1; ; k++ {
		e = s.begin(t, e)
		e.restart(k)
		s.ask(e, k)
		err := s.finish(e)
		if err != nil && !errors.Is(err, errKilled) {
			t.Fatalf("killed after write %d: %v", k, err)
		}
		if err != nil {
			e.restart(0)
			e.must(s.finish(e))
		}
		ends = append(ends, s.end(e))
		if err != nil {
			continue
		}
		if k <= s.least {
			t.Fatalf("it took only %d writes: this test does not see what it should", k-1)
		}
		t.Logf("killed after each of %d writes", k-1)
		for i, end := range ends {
			if diff := cmp.Diff(ends[len(ends)-1], end); diff != "" {
				t.Errorf("killed after write %d, the end is another (-not killed +killed):\n%s", i+1, diff)
			}
		}
		return
	}
}

// rememberPrimary records and returns the primary that is about to be replaced.
func (e *env) rememberPrimary() string {
	e.t.Helper()
	e.formerPrimary = e.get().Status.HA.Primary
	return e.formerPrimary
}

// topologyState returns the final HA state, and checks that traffic goes to the new primary. It omits the epoch,
// because a killed operator may need an extra election.
func (e *env) topologyState() map[string]any {
	e.t.Helper()
	status := e.get().Status
	if err := e.sim.commit(convert.HAToPlanner(*status.HA)); err != nil {
		e.t.Error(err)
	}
	var members []string
	for _, m := range status.HA.InSync {
		members = append(members, m.Name)
	}
	slices.Sort(members)
	if status.HA.Primary == e.formerPrimary {
		e.t.Errorf("%s is still the primary", e.formerPrimary)
	}
	e.checkTraffic(status.HA.Primary)
	return map[string]any{
		"opened": status.HA.Opened, "step": status.HA.Step, "inSync": members, "ready": status.ReadyReplicas,
		"answered": status.HA.Answered == readRequest(e.get()).ID,
	}
}

// aReplica is a replica in a cluster of three whose primary has not changed.
const aReplica = "c-1"

// unchangedTopologyState adds the primary and the epoch to topologyState. Losing a replica must change neither.
func (e *env) unchangedTopologyState() []any {
	e.t.Helper()
	ha := e.get().Status.HA
	return []any{e.topologyState(), ha.Primary, ha.Epoch}
}

// endState returns the final state of a cluster of n instances.
func (e *env) endState(n int) map[string]any {
	e.t.Helper()
	status := e.get().Status
	var members, conditions []string
	for _, m := range status.HA.InSync {
		members = append(members, m.Name)
	}
	for _, c := range status.Conditions {
		conditions = append(conditions, c.Type+"="+string(c.Status)+" "+c.Reason)
	}
	e.checkChildren(n)
	e.checkTraffic("c-0")
	return map[string]any{
		"primary": status.HA.Primary, "opened": status.HA.Opened, "epoch": status.HA.Epoch, "inSync": members,
		"conditions": conditions, "phase": status.Phase, "ready": status.ReadyReplicas,
	}
}

func gibibytes(n int) resource.Quantity { return resource.MustParse(fmt.Sprintf("%dGi", n)) }

// smallVolumes returns the volumes that are smaller than the spec asks for.
func (e *env) smallVolumes() []string {
	e.t.Helper()
	want := e.get().Spec.Storage.Size
	claims := &corev1.PersistentVolumeClaimList{}
	e.must(e.api.List(e.t.Context(), claims, client.InNamespace(e.key.Namespace)))
	var out []string
	for _, c := range claims.Items {
		if size := c.Status.Capacity[corev1.ResourceStorage]; size.Cmp(want) != 0 {
			out = append(out, c.Name)
		}
	}
	return out
}
