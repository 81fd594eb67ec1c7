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
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// mishap is something that goes wrong inside the servers of a cluster of three.
type mishap struct {
	name string
	// bar is for how long nobody may be able to write; 0: that depends on more than the operator.
	bar time.Duration
	// happens does it while somebody writes. It returns when the cluster has noticed and the cause is gone.
	happens func(*testing.T, *mysqlv1.MySQLCluster, app)
}

// survives lets one after the other happen. After each the cluster is whole again by itself, and no acknowledged write is missing.
func survives(t *testing.T, c *mysqlv1.MySQLCluster, mishaps ...mishap) {
	t.Helper()
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, m := range mishaps {
		if !t.Run(m.name, func(t *testing.T) {
			a.within(m.bar).underLoad(t, func() {
				m.happens(t, now, a)
				now = ready(t, now, 4*time.Minute)
			})
			equalSets(t, now)
		}) {
			replicates(t, now, "null") // it may have left what it had changed
			now = mended(t, now)
		}
	}
}

// decided waits until the operator has decided something for that reason since.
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
			return fmt.Errorf("nothing was decided for the reason %s: %+v", reason, now.Status.Decisions)
		}
		return nil
	})
}

// says waits until the status of an instance gives that reason for not being as it should be.
func says(t *testing.T, c *mysqlv1.MySQLCluster, instance, why string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(now.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.Name == instance && strings.Contains(i.Why, why) }) {
			return fmt.Errorf("%s does not say %q: %+v", instance, why, now.Status.Instances)
		}
		return nil
	})
}

// lifeOf is another text after an instance was started anew.
func lifeOf(ctx context.Context, c *mysqlv1.MySQLCluster, instance string) (string, error) {
	list, err := pods(ctx, c)
	if err != nil {
		return "", err
	}
	p, found := list[instance]
	if !found || len(p.Status.ContainerStatuses) == 0 {
		return "", errors.New(instance + " has no pod that runs")
	}
	return life(ctx, p)
}

// restarted returns an error unless the instance runs, and has been started anew since.
func restarted(ctx context.Context, c *mysqlv1.MySQLCluster, instance, before string) error {
	now, err := lifeOf(ctx, c, instance)
	if err == nil && now == before {
		err = errors.New(instance + " has not ended yet")
	}
	return err
}

// disk does something to the volume of an instance, and returns how to end it.
func disk(t *testing.T, c *mysqlv1.MySQLCluster, instance, what, undo string) (end func()) {
	t.Helper()
	ctx := context.WithoutCancel(t.Context()) // it is ended also when the test has
	must(t, framework.Disk(ctx, c.Namespace, instance, what))
	return once(t, func() error { return framework.Disk(ctx, c.Namespace, instance, undo) })
}

// TestDisks: a disk that is full or stands still takes its instance out, and nobody else. One that is slow, so that an fsync takes half a
// second, makes writes slow, is named in the status, and changes no role.
func TestDisks(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	if env.StorageClass != "" {
		c.Spec.Storage.StorageClassName = &env.StorageClass
	}
	must(t, env.Create(t.Context(), c))
	survives(t, c,
		mishap{"a replica's disk is full", 10 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			begin := time.Now()
			end := disk(t, c, aReplica(c), "fill", "empty")
			decided(t, c, planner.ReasonReplicaLost)
			says(t, c, aReplica(c), "no space left")
			took(t, "it is left out, and says why", begin, 30*time.Second)
			readsThrough(t, c, slices.DeleteFunc(replicas(c), func(name string) bool { return name == aReplica(c) })...)
			end()
		}},
		mishap{"the primary's disk is full", 10 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			disk(t, c, c.Status.HA.Primary, "fill", "empty")
			replaced(t, c)
			says(t, c, c.Status.HA.Primary, "no space left")
			now := read(t, c)
			grown := now.DeepCopy()
			grown.Spec.Storage.Size = *resourceQuantity(t, "2Gi") // all that a person has to do
			must(t, env.Patch(t.Context(), grown, client.MergeFrom(now)))
			becomes(t, c, 3*time.Minute, state{mysqlv1.ConditionUpToDate, metav1.ConditionTrue, ""})
		}},
		mishap{"the primary's disk is full, and then the pod of the next is deleted", 0, deletedAfterAHang},
		mishap{"the primary's disk stands still", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
			end := disk(t, c, c.Status.HA.Primary, "freeze", "thaw")
			replaced(t, c)
			end()
		}},
		mishap{"a replica's disk stands still", 0, slowDisk},
		mishap{"a replica's disk is slow", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) { slows(t, c, a, aReplica(c)) }},
		mishap{"the primary's disk is slow", 0, func(t *testing.T, c *mysqlv1.MySQLCluster, a app) { slows(t, c, a, c.Status.HA.Primary) }},
		// The last: what filled the disks is still being written to them for a while.
		mishap{"every disk is full, and volumes may grow by themselves", 0, growsByItself},
	)
}

// deletedAfterAHang: changes of the primary rest after a hang. Nobody relieved the next one when its pod was deleted, and writes waited until it had ended.
func deletedAfterAHang(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	end := disk(t, c, c.Status.HA.Primary, "fill", "empty")
	replaced(t, c)
	end()
	next := ready(t, c, 4*time.Minute)
	if ha := next.Status.HA; ha.RestCause != "Hang" || ha.RestUntil.Time.Before(time.Now()) {
		t.Fatalf("nothing rests after a hang, so that this shows nothing: %+v", ha)
	}
	planned := nobodyElected(t, next)
	deletePrimary(t, next)
	replaced(t, next)
	planned()
}

func slows(t *testing.T, c *mysqlv1.MySQLCluster, a app, instance string) {
	t.Helper()
	fast := disk(t, c, instance, "slow", "fast")
	if all := primaries(t, c); len(all) > 1 {
		t.Errorf("the role went from one to the next: %v, for %+v", all, read(t, c).Status.Decisions)
	}
	now := becomes(t, c, time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionTrue, mysqlv1.ReasonDiskSlow})
	if told := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionDegraded)).Message; !strings.Contains(told, instance) {
		t.Errorf("the disk of %s is slow, and the status says %q", instance, told)
	}
	a.isServed(t)
	fast()
	becomes(t, c, 2*time.Minute, state{mysqlv1.ConditionDegraded, metav1.ConditionFalse, ""})
}

// growsByItself: all instances have the same data, so that their disks are full at the same time. With storage.maxSize nobody has to do anything.
func growsByItself(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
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
