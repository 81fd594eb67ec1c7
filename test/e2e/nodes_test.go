// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// `kubectl drain` empties each node in turn, as in a node upgrade. The primary switches over before its pod is evicted,
// and an instance is evicted only after the previous one is in sync again. The operator is evicted too.
func TestNodesAreDrained(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	before := ready(t, c, 4*time.Minute)
	a := application(t, c)
	a.within(time.Second).underLoad(t, func() {
		fewest, planned := fewestReady(t, before), expectNoElection(t, before)
		for _, i := range before.Status.Instances {
			// The application pod is not evicted.
			uncordon, err := framework.Drain(t.Context(), i.Node, naming.LabelAppName)
			must(t, errors.Join(err, uncordon()))
		}
		ready(t, c, 4*time.Minute)
		planned()
		if n := fewest(); n != 2 {
			t.Errorf("%d of 3 instances were Ready at a time, want 2: each must be evicted, one at a time", n)
		}
	})
	now, err := env.Read(t.Context(), c)
	must(t, err)
	if changes := now.Status.HA.Epoch - before.Status.HA.Epoch; changes < 1 || changes > 3 {
		t.Errorf("the primary was changed %d times for 3 nodes", changes)
	}
	equalSets(t, now)
}

// expectNoElection records a cluster's decisions from now on. The returned function stops recording and verifies that
// there was no election. Polling is needed because the status holds only the last ten decisions.
func expectNoElection(t *testing.T, c *mysqlv1.MySQLCluster) (verify func()) {
	t.Helper()
	seen := journal{revision: read(t, c).Status.HA.Revision}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				_ = seen.look(ctx, c) // retried in a second
			}
		}
	}()
	return func() {
		t.Helper()
		stop()
		<-ended
		must(t, seen.look(t.Context(), c))
		if len(seen.elections) > 0 || seen.missed > 0 {
			t.Errorf("want only switchovers, got the elections %+v and %d missed decisions", seen.elections, seen.missed)
		}
	}
}

// journal records a cluster's decisions up to a revision of status.ha. Each decision increments the revision.
type journal struct {
	revision  int64
	elections []mysqlv1.DecisionStatus
	missed    int64 // decisions that were dropped from the status before it was read
}

func (j *journal) look(ctx context.Context, c *mysqlv1.MySQLCluster) error {
	now, err := env.Read(ctx, c)
	if err != nil {
		return err
	}
	reported := int64(len(now.Status.Decisions))
	news := now.Status.HA.Revision - j.revision
	j.revision, j.missed = now.Status.HA.Revision, j.missed+max(0, news-reported)
	for _, d := range now.Status.Decisions[max(0, reported-news):] {
		if d.Reason == string(planner.ReasonElecting) {
			j.elections = append(j.elections, d)
		}
	}
	return nil
}

// fewestReady watches a cluster's pods. The returned function reports the lowest number that were Ready.
func fewestReady(t *testing.T, c *mysqlv1.MySQLCluster) func() int {
	t.Helper()
	changes, err := env.Core.CoreV1().Pods(c.Namespace).Watch(t.Context(), metav1.ListOptions{LabelSelector: naming.LabelCluster + "=" + c.Name})
	must(t, err)
	fewest := make(chan int, 1)
	go func() {
		ready, least := map[string]bool{}, int(*c.Spec.Replicas)
		for e := range changes.ResultChan() {
			pod, ok := e.Object.(*corev1.Pod)
			if !ok {
				continue
			}
			ready[pod.Name] = e.Type != watch.Deleted && isReady(pod)
			n := 0
			for _, yes := range ready {
				if yes {
					n++
				}
			}
			if len(ready) == int(*c.Spec.Replicas) {
				least = min(least, n)
			}
		}
		fewest <- least
	}()
	return func() int { changes.Stop(); return <-fewest }
}

// A node loses power permanently, and an administrator taints it as out of service. Its instance starts on another node
// with the same volume. The StorageClass (E2E_MOVING_STORAGE_CLASS, or the default one) must make volumes usable on
// every node.
func TestDeadNodeInstanceIsRescheduled(t *testing.T) {
	c := manifest(t, namespace(t), "three_instances")
	if class := os.Getenv("E2E_MOVING_STORAGE_CLASS"); class != "" {
		c.Spec.Storage.StorageClassName = &class
	}
	must(t, env.Create(t.Context(), c))
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)
	now = promoteBystander(t, now)
	dead := now.Status.HA.Primary
	node, err := env.Node(t.Context(), c.Namespace, dead)
	must(t, err)
	a.within(15*time.Second).underLoad(t, func() {
		revive := powerOff(t, now, dead)
		replaced(t, now)
		back := outOfService(t, node)
		eventually(t, 5*time.Minute, func() error {
			at, err := env.Node(t.Context(), c.Namespace, dead)
			if err == nil && (at == "" || at == node) {
				err = fmt.Errorf("%s is on node %q", dead, at)
			}
			return err
		})
		now = ready(t, c, 4*time.Minute)
		revive()
		back()
	})
	equalSets(t, now)
}

// outOfService taints a node as out of service, so that its volumes can be attached elsewhere.
func outOfService(t *testing.T, name string) (back func()) {
	t.Helper()
	taint := corev1.Taint{Key: corev1.TaintNodeOutOfService, Value: "nodeshutdown", Effect: corev1.TaintEffectNoExecute}
	change := func(ctx context.Context, to func([]corev1.Taint) []corev1.Taint) error {
		node := &corev1.Node{}
		if err := env.Get(ctx, client.ObjectKey{Name: name}, node); err != nil {
			return err
		}
		before := node.DeepCopy()
		node.Spec.Taints = to(node.Spec.Taints)
		return env.Patch(ctx, node, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}))
	}
	eventually(t, time.Minute, func() error {
		return change(t.Context(), func(taints []corev1.Taint) []corev1.Taint { return append(taints, taint) })
	})
	return once(t, func() error {
		ctx := context.WithoutCancel(t.Context())
		return framework.Poll(ctx, time.Minute, func() error {
			return change(ctx, func(taints []corev1.Taint) []corev1.Taint {
				return slices.DeleteFunc(taints, func(o corev1.Taint) bool { return o.Key == taint.Key })
			})
		})
	})
}
