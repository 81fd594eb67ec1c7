// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// fault is injected into a healthy cluster of three instances.
type fault struct {
	name string
	// threshold is the maximum write gap. It is 0 if the gap does not depend on the operator alone.
	threshold time.Duration
	// prepare, if set, moves the primary to a suitable node before the load starts.
	prepare func(*testing.T, *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster
	// inject injects the fault. It returns the cluster's state just before, and a function that removes the fault.
	inject func(*testing.T, *mysqlv1.MySQLCluster) (before *mysqlv1.MySQLCluster, end func())
	// shows waits until the cluster has reacted. If nil, the test waits for a new primary.
	shows func(*testing.T, *mysqlv1.MySQLCluster)
	// beside adds a client on the primary's node.
	beside bool
}

func faults() []fault {
	return []fault{
		{name: "the primary's mysqld is frozen", threshold: 15 * time.Second, inject: frozen},
		{name: "a replica's mysqld is killed", threshold: 300 * time.Millisecond, shows: changes, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			signal(t, c, aReplica(c), "KILL")
			return c, func() {}
		}},
		{name: "a replica is killed, and its pod is recreated", threshold: 4 * time.Second, shows: changes, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			kill(t, c, aReplica(c))
			return c, func() {}
		}},
		{name: "the primary and a replica are killed at once", shows: changes, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			kill(t, c, c.Status.HA.Primary, aReplica(c))
			return c, func() {}
		}},
		{name: "the operator is killed, and then the primary", shows: func(*testing.T, *mysqlv1.MySQLCluster) {}, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			before, err := env.Leader(t.Context())
			must(t, err)
			killOperator(t)
			signal(t, c, c.Status.HA.Primary, "KILL")
			eventually(t, 2*time.Minute, func() error { return led(t, before) })
			return c, func() {}
		}},
		{name: "the primary's node is partitioned", threshold: 8 * time.Second, prepare: promoteBystander, beside: true, shows: replacedOnce, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c)
		}},
		{name: "the primary's node receives no packets", threshold: 15 * time.Second, prepare: promoteBystander, beside: true, shows: replacedOnce, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c, "--direction", "in")
		}},
		{name: "the primary's node sends no packets", threshold: 15 * time.Second, prepare: promoteBystander, beside: true, shows: replacedOnce, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c, "--direction", "out")
		}},
		{name: "a replica's node is partitioned, and then the primary is killed", threshold: 8 * time.Second, prepare: promoteNonBystander, shows: changes, inject: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			away := bystander(t, c)
			heal := partition(t, c, away)
			changes(t, c)
			signal(t, c, c.Status.HA.Primary, "KILL")
			return c, heal
		}},
	}
}

// After each fault the cluster recovers automatically, and no acknowledged write is missing.
func TestChaos(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, f := range faults() {
		if !t.Run(f.name, func(t *testing.T) {
			if f.prepare != nil {
				now = f.prepare(t, now)
			}
			verify := func(ledger.Report) {}
			if f.beside {
				verify = beside(t, now)
			}
			verify(a.within(f.threshold).underLoad(t, func() {
				before, end := f.inject(t, now)
				if f.shows == nil {
					f.shows = replaced
				}
				f.shows(t, before)
				end()
				now = ready(t, now, 4*time.Minute)
			}))
			equalSets(t, now)
		}) {
			now = recoverAfterFailure(t, now)
		}
	}
}

// frozen stops the primary's mysqld. A server that was declared dead must not resume as a primary, so its manager must
// kill it.
func frozen(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
	old := c.Status.HA.Primary
	before, err := processOf(t.Context(), c.Namespace, old)
	must(t, err)
	signal(t, c, old, "STOP")
	return c, func() {
		signal(t, c, old, "CONT")
		eventually(t, 4*time.Minute, func() error {
			now, err := processOf(t.Context(), c.Namespace, old)
			if err == nil && (now == "" || now == before) {
				err = fmt.Errorf("mysqld of %s is process %q, and was %s", old, now, before)
			}
			return err
		})
	}
}

// isolated partitions the primary's node, completely or in one direction. The returned function heals the partition and
// verifies that the old primary had closed to clients without a command.
func isolated(t *testing.T, c *mysqlv1.MySQLCluster, how ...string) (heal func()) {
	t.Helper()
	begin, old := metav1.Now(), c.Status.HA.Primary
	undo := partition(t, c, old, how...)
	return func() {
		undo()
		eventually(t, time.Minute, func() error {
			log, err := env.Core.CoreV1().Pods(c.Namespace).GetLogs(old, &corev1.PodLogOptions{SinceTime: &begin, Container: naming.ContainerMySQL}).DoRaw(t.Context())
			if err != nil {
				return err
			}
			at, closed := selfClosedAt(log)
			if !closed || at.Sub(begin.Time) > closesWithin {
				return fmt.Errorf("%s did not close within %s after it was partitioned", old, closesWithin)
			}
			t.Logf("%s closed automatically after %s", old, at.Sub(begin.Time).Round(100*time.Millisecond))
			return nil
		})
	}
}

// closesWithin is the deadline for a partitioned primary to close. It needs 4 s, and the rest is for starting the
// partition on a busy machine.
const closesWithin = 12 * time.Second

// selfClosedAt returns when, according to its log, a primary closed without having learned of a new primary.
func selfClosedAt(log []byte) (at time.Time, closed bool) {
	for line := range bytes.Lines(log) {
		var logged struct{ Time time.Time }
		fromPeer := bytes.Contains(line, []byte("reports another primary")) || bytes.Contains(line, []byte("reports a later epoch"))
		if json.Unmarshal(line, &logged) == nil && bytes.Contains(line, []byte("Closing to clients")) && !fromPeer {
			return logged.Time, true
		}
	}
	return time.Time{}, false
}

// beside starts a client on the primary's node, which is the only client that a partitioned primary could still
// acknowledge writes to. The returned function stops it, and verifies that its writes exist and that none was
// acknowledged after a new primary opened.
func beside(t *testing.T, c *mysqlv1.MySQLCluster) (verify func(others ledger.Report)) {
	t.Helper()
	node, err := env.Node(t.Context(), c.Namespace, c.Status.HA.Primary)
	must(t, err)
	pod := env.Application(c.Namespace, c.Name+"-beside", naming.SecretApp(c.Name))
	pod.Spec.NodeName = node
	from, err := env.Run(t.Context(), pod)
	t.Cleanup(func() { // the next subtest uses the same name
		must(t, client.IgnoreNotFound(env.DeleteByForce(context.WithoutCancel(t.Context()), pod.Namespace, pod.Name)))
	})
	must(t, err)
	load, err := env.Load(t.Context(), from, "-host", naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name)), "-table", "beside", "-rows-only", "-writers", "1")
	must(t, err)
	must(t, load.Flows(t.Context()))
	return func(others ledger.Report) {
		got := verifyLoad(t, load, func(*framework.Load) {})
		if both := ledger.Overlap(others, got); both > 0 {
			t.Errorf("the old primary and the new one acknowledged at once for %s", both)
		}
		must(t, env.Delete(t.Context(), pod))
		eventually(t, time.Minute, func() error {
			err := env.Get(t.Context(), client.ObjectKeyFromObject(pod), pod)
			if err == nil {
				err = errors.New("the client's pod is still there")
			}
			return client.IgnoreNotFound(err)
		})
	}
}

// replaced waits until another instance is the open primary.
func replaced(t *testing.T, before *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		now, err := env.Read(t.Context(), before)
		if err == nil {
			err = framework.Replaced(before, now)
		}
		return err
	})
}

// replacedOnce waits for a new primary, and verifies for a minute that it does not change again.
func replacedOnce(t *testing.T, before *mysqlv1.MySQLCluster) {
	t.Helper()
	replaced(t, before)
	if all := primaries(t, read(t, before)); len(all) > 1 {
		t.Errorf("the primary changed too often: %v", all)
	}
}

// changes waits until the operator has stored a decision.
func changes(t *testing.T, before *mysqlv1.MySQLCluster) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), before)
		if err == nil {
			err = framework.Changed(before, now)
		}
		return err
	})
}

// led returns an error unless a different operator pod holds the Lease.
func led(t *testing.T, before string) error {
	now, err := env.Leader(t.Context())
	if err == nil && (now == "" || now == before) {
		err = errors.New("the operator has no new leader")
	}
	return err
}

func signal(t *testing.T, c *mysqlv1.MySQLCluster, instance, name string) {
	t.Helper()
	must(t, env.SignalMysqld(t.Context(), framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, name))
}

// kill kills instances at the same time and deletes their pods.
func kill(t *testing.T, c *mysqlv1.MySQLCluster, instances ...string) {
	t.Helper()
	must(t, env.KillPods(t.Context(), c.Namespace, instances...))
}

// bystander returns an instance on a node where neither the application nor the operator runs.
func bystander(t *testing.T, c *mysqlv1.MySQLCluster) string {
	t.Helper()
	busy := map[string]bool{}
	leader, err := env.Leader(t.Context())
	must(t, err)
	operator, _, _ := strings.Cut(leader, "_")
	for _, pod := range []client.ObjectKey{{Namespace: c.Namespace, Name: c.Name + "-application"}, {Namespace: naming.OperatorNamespace, Name: operator}} {
		node, err := env.Node(t.Context(), pod.Namespace, pod.Name)
		must(t, err)
		busy[node] = true
	}
	for _, i := range c.Status.Instances {
		if !busy[i.Node] {
			return i.Name
		}
	}
	t.Fatalf("there is no node without the application (%v): three are needed", busy)
	return ""
}

// promoteBystander promotes the instance whose node runs neither the application nor the operator.
func promoteBystander(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	return lead(t, c, bystander(t, c))
}

// promoteNonBystander makes sure that the bystander is not the primary.
func promoteNonBystander(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	if c.Status.HA.Primary != bystander(t, c) {
		return c
	}
	return lead(t, c, aReplica(c))
}

// lead makes an instance the primary.
func lead(t *testing.T, c *mysqlv1.MySQLCluster, instance string) *mysqlv1.MySQLCluster {
	t.Helper()
	if c.Status.HA.Primary == instance {
		return c
	}
	must(t, env.Promote(t.Context(), c, instance))
	return another(t, c)
}

// partition isolates an instance's node, with the arguments of framework.Partition.
func partition(t *testing.T, c *mysqlv1.MySQLCluster, instance string, how ...string) (heal func()) {
	t.Helper()
	node, err := env.Node(t.Context(), c.Namespace, instance)
	must(t, err)
	undo, err := framework.Partition(context.WithoutCancel(t.Context()), node, how...)
	must(t, err)
	return once(t, undo)
}

// once returns a function that removes a fault at most once. It is also called when the test ends.
func once(t *testing.T, undo func() error) (end func()) {
	t.Helper()
	ended := false
	end = func() {
		if !ended {
			ended = true
			must(t, undo())
		}
	}
	t.Cleanup(end)
	return end
}
