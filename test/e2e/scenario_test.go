// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// scenario is a fault inside the servers of a cluster of three instances.
type scenario struct {
	name string
	// threshold is the maximum write gap. It is 0 if the gap does not depend on the operator alone.
	threshold time.Duration
	// happens injects the fault under load. It returns after the cluster has reacted and the fault is removed.
	happens func(*testing.T, *mysqlv1.MySQLCluster, app)
}

// survives runs scenarios under a load that also creates and drops accounts.
func survives(t *testing.T, c *mysqlv1.MySQLCluster, scenarios ...scenario) {
	t.Helper()
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	runScenarios(t, now, scenarios...)
}

// runScenarios runs scenarios in turn on a Ready cluster. After each, the cluster must recover automatically with no
// acknowledged write missing.
func runScenarios(t *testing.T, now *mysqlv1.MySQLCluster, scenarios ...scenario) {
	t.Helper()
	a := application(t, now)
	for _, m := range scenarios {
		if !t.Run(m.name, func(t *testing.T) {
			a.within(m.threshold).underLoad(t, func() {
				m.happens(t, now, a)
				now = ready(t, now, 4*time.Minute)
			})
			equalSets(t, now)
		}) {
			replicates(t, now, "null") // the failed scenario may have left its settings behind
			now = recoverAfterFailure(t, now)
		}
	}
}

// decided waits for a decision with the given reason that is not yet in since.
func decided(t *testing.T, since *mysqlv1.MySQLCluster, reason planner.Reason) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), since)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(now.Status.Decisions, func(d mysqlv1.DecisionStatus) bool {
			return d.Reason == string(reason) && !slices.ContainsFunc(since.Status.Decisions, func(o mysqlv1.DecisionStatus) bool { return o.Time == d.Time })
		}) {
			return fmt.Errorf("there is no decision with reason %s: %+v", reason, now.Status.Decisions)
		}
		return nil
	})
}

// reportsMessage waits until an instance's status message contains the given text.
func reportsMessage(t *testing.T, c *mysqlv1.MySQLCluster, instance, why string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(now.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.Name == instance && strings.Contains(i.Why, why) }) {
			return fmt.Errorf("%s does not report %q: %+v", instance, why, now.Status.Instances)
		}
		return nil
	})
}

// processIdentityOf returns the processIdentity of an instance.
func processIdentityOf(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) (string, error) {
	list, err := pods(ctx, c)
	if err != nil {
		return "", err
	}
	p, found := list[instance]
	if !found || len(p.Status.ContainerStatuses) == 0 {
		return "", errors.New(instance + " has no running pod")
	}
	return processIdentity(ctx, p)
}

// restarted returns an error unless the instance is running and has restarted since before was read.
func restarted(ctx context.Context, c *mysqlv1.MySQLCluster, instance, before string) error {
	now, err := processIdentityOf(ctx, c, instance)
	if err == nil && now == before {
		err = errors.New(instance + " has not restarted yet")
	}
	return err
}

// disk injects a fault into an instance's volume, and returns a function that removes it.
func disk(t *testing.T, c *mysqlv1.MySQLCluster, instance, what, undo string) (end func()) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // the fault is also removed after the test has ended
	must(t, framework.Disk(ctx, c.Namespace, instance, what))
	return once(t, func() error { return framework.Disk(ctx, c.Namespace, instance, undo) })
}

// delayWrites makes every write to an instance's volume take about half a second. The fault only limits the volume to
// 100 writes per second, so 45 writers keep its queue full. Otherwise, the latency would depend on what MySQL flushes.
func delayWrites(t *testing.T, c *mysqlv1.MySQLCluster, instance string) (end func()) {
	t.Helper()
	run := func(script string) error {
		_, err := execute(context.WithoutCancel(t.Context()), c.Namespace, instance, naming.ContainerMySQL, "sh", "-ec", script, naming.PathData+"/neighbor")
		return err
	}
	fast := disk(t, c, instance, "slow", "fast")
	must(t, run(`for n in $(seq 45); do
		: >"$0$n"
		while dd if=/dev/zero of="$0$n" bs=4k count=50 oflag=direct conv=nocreat,notrunc; do :; done >/dev/null 2>&1 &
	done`))
	stop := once(t, func() error { return run(`rm "$0"*`) })
	return func() {
		fast()
		stop()
	}
}

// A full or stalled disk removes only its own instance from service. A slow disk (half a second per fsync) slows writes
// and is reported in the status, but changes no role.
func TestDisks(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	if env.StorageClass != "" {
		c.Spec.Storage.StorageClassName = &env.StorageClass
	}
	must(t, env.Create(t.Context(), c))
	survives(t, c,
		scenario{"a replica's disk is full", 10 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			begin := time.Now()
			end := disk(t, c, aReplica(c), "fill", "empty")
			decided(t, c, planner.ReasonReplicaLost)
			reportsMessage(t, c, aReplica(c), "no space left")
			took(t, "it was removed from the in-sync set and reported the cause", begin, 30*time.Second)
			readsThrough(t, c, slices.DeleteFunc(replicas(c), func(name string) bool { return name == aReplica(c) })...)
			end()
		}},
		scenario{"the primary's disk is full", 10 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			disk(t, c, c.Status.HA.Primary, "fill", "empty")
			replaced(t, c)
			reportsMessage(t, c, c.Status.HA.Primary, "no space left")
			now := read(t, c)
			grown := now.DeepCopy()
			grown.Spec.Storage.Size = *resourceQuantity(t, "2Gi") // the only manual step
			must(t, env.Patch(t.Context(), grown, client.MergeFrom(now)))
			becomes(t, c, 3*time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
		}},
		scenario{"the primary's disk is full, and then the pod of the next is deleted", 0, deletedAfterAHang},
		scenario{"the primary's disk stalls", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			end := disk(t, c, c.Status.HA.Primary, "freeze", "thaw")
			replaced(t, c)
			end()
		}},
		scenario{"a replica's disk stalls", 0, slowDisk},
		scenario{"a replica's disk is slow", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) { slows(t, c, a, aReplica(c)) }},
		scenario{"the primary's disk is slow", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) { slows(t, c, a, c.Status.HA.Primary) }},
		// This scenario is last, because the filler data is still being flushed for a while afterwards.
		scenario{"every disk is full, and volumes expand automatically", 0, volumesExpandAutomatically},
	)
}

// deletedAfterAHang verifies that the cooldown after a hang does not block the switchover from a terminating primary.
// Without the switchover, writes would wait until the pod had exited.
func deletedAfterAHang(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	next := replacedForAHang(t, c)
	planned := expectNoElection(t, next)
	deletePrimary(t, next)
	replaced(t, next)
	planned()
}

// replacedForAHang fills the primary's disk until a failover starts the cooldown after a hang. Depending on which write
// fails first, mysqld exits instead of hanging.
func replacedForAHang(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	for range 3 {
		end := disk(t, c, c.Status.HA.Primary, "fill", "empty")
		replaced(t, c)
		end()
		c = ready(t, c, 4*time.Minute)
		if ha := c.Status.HA; ha.RestCause == "Hang" && ha.RestUntil.After(time.Now()) {
			return c
		}
		t.Logf("no cooldown after these decisions: %+v", c.Status.Decisions)
	}
	t.Fatalf("the scenario needs a cooldown after a hang, and there is none: %+v", c.Status.HA)
	return nil
}

func slows(t *testing.T, c *mysqlv1.MySQLCluster, a app, instance string) {
	t.Helper()
	fast := delayWrites(t, c, instance)
	if all := primaries(t, c); len(all) > 1 {
		t.Errorf("the primary changed: %v, for %+v", all, read(t, c).Status.Decisions)
	}
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonDiskSlow})
	if reported := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionDegraded)).Message; !strings.Contains(reported, instance) {
		t.Errorf("the disk of %s is slow, and the status says %q", instance, reported)
	}
	a.isServed(t)
	fast()
	becomes(t, c, 2*time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionFalse, ""})
}

// volumesExpandAutomatically fills all disks at once, as happens when every instance has the same data. With
// storage.maxSize, no manual step is needed.
func volumesExpandAutomatically(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	may := c.DeepCopy()
	may.Spec.Storage.MaxSize = resourceQuantity(t, "4Gi")
	must(t, env.Patch(t.Context(), may, client.MergeFrom(c)))
	before := fileSystems(t, c)
	for _, i := range c.Status.Instances {
		disk(t, c, i.Name, "fill", "empty")
	}
	eventually(t, 3*time.Minute, func() error {
		for name, size := range fileSystems(t, c) {
			if size <= before[name] {
				return fmt.Errorf("the file system of %s still has %d bytes", name, size)
			}
		}
		return nil
	})
}
