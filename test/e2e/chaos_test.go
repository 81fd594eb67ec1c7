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
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// fault is something that goes wrong with a whole cluster of three instances.
type fault struct {
	name string
	// bar is for how long nobody may be able to write; 0: that depends on more than the operator.
	bar time.Duration
	// prepare moves the primary to where it can be struck, before anybody writes; nil: nothing is to be prepared.
	prepare func(*testing.T, *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster
	// strike does it, and returns the cluster as it was just before; end takes away what lasts.
	strike func(*testing.T, *mysqlv1.MySQLCluster) (before *mysqlv1.MySQLCluster, end func())
	// shows waits until the cluster has noticed; nil: until it has another primary.
	shows func(*testing.T, *mysqlv1.MySQLCluster)
	// beside lets a client on the primary's node write as well.
	beside bool
}

func faults() []fault {
	return []fault{
		{name: "the primary's mysqld is frozen", bar: 15 * time.Second, strike: frozen},
		{name: "a replica's mysqld is killed", bar: 300 * time.Millisecond, shows: changes, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			signal(t, c, aReplica(c), "KILL")
			return c, func() {}
		}},
		{name: "a replica is killed, and its pod made anew", bar: 4 * time.Second, shows: changes, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			kill(t, c, aReplica(c))
			return c, func() {}
		}},
		{name: "the primary and a replica are killed at once", shows: changes, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			kill(t, c, c.Status.HA.Primary, aReplica(c))
			return c, func() {}
		}},
		{name: "the operator is killed, and then the primary", shows: func(*testing.T, *mysqlv1.MySQLCluster) {}, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			before, err := env.Leader(t.Context())
			must(t, err)
			killOperator(t)
			signal(t, c, c.Status.HA.Primary, "KILL")
			eventually(t, 2*time.Minute, func() error { return led(t, before) })
			return c, func() {}
		}},
		{name: "the primary's node is cut off the network", bar: 8 * time.Second, prepare: leadAside, beside: true, shows: replacedOnce, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c)
		}},
		{name: "the primary's node hears nobody", bar: 15 * time.Second, prepare: leadAside, beside: true, shows: replacedOnce, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c, "--direction", "in")
		}},
		{name: "nobody hears the primary's node", bar: 15 * time.Second, prepare: leadAside, beside: true, shows: replacedOnce, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			return c, isolated(t, c, "--direction", "out")
		}},
		{name: "a replica's node is cut off, and then the primary is killed", bar: 8 * time.Second, prepare: leadHere, shows: changes, strike: func(t *testing.T, c *mysqlv1.MySQLCluster) (*mysqlv1.MySQLCluster, func()) {
			away := bystander(t, c)
			heal := cutOff(t, c, away)
			changes(t, c)
			signal(t, c, c.Status.HA.Primary, "KILL")
			return c, heal
		}},
	}
}

// TestChaos: after each of these the cluster is whole again by itself, and no acknowledged write is missing.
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
			judge := func(ledger.Report) {}
			if f.beside {
				judge = beside(t, now)
			}
			judge(a.within(f.bar).underLoad(t, func() {
				before, end := f.strike(t, now)
				if f.shows == nil {
					f.shows = replaced
				}
				f.shows(t, before)
				end()
				now = ready(t, now, 4*time.Minute)
			}))
			equalSets(t, now)
		}) {
			now = mended(t, now)
		}
	}
}

// frozen: a server that was taken for dead must not wake up as a primary, so its manager kills it.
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

// isolated cuts the primary's node off, all of it or in one direction. The function returned heals that, and shows that the old primary had
// closed to clients by itself.
func isolated(t *testing.T, c *mysqlv1.MySQLCluster, how ...string) (heal func()) {
	t.Helper()
	begin, old := metav1.Now(), c.Status.HA.Primary
	undo := cutOff(t, c, old, how...)
	return func() {
		undo()
		eventually(t, time.Minute, func() error {
			log, err := env.Core.CoreV1().Pods(c.Namespace).GetLogs(old, &corev1.PodLogOptions{SinceTime: &begin, Container: naming.ContainerMySQL}).DoRaw(t.Context())
			if err != nil {
				return err
			}
			at, closed := closedByItself(log)
			if !closed || at.Sub(begin.Time) > closesWithin {
				return fmt.Errorf("%s did not close within %s after it was cut off", old, closesWithin)
			}
			t.Logf("%s closed by itself after %s", old, at.Sub(begin.Time).Round(100*time.Millisecond))
			return nil
		})
	}
}

// closesWithin is when a primary that is cut off has closed: it waits for 15 s from when it notices, which takes longer where only one direction is cut.
const closesWithin = 30 * time.Second

// closedByItself returns when a log says that the primary has closed, and not for what others told it once it heard them again.
func closedByItself(log []byte) (at time.Time, closed bool) {
	for line := range bytes.Lines(log) {
		var said struct{ Time time.Time }
		if json.Unmarshal(line, &said) == nil && bytes.Contains(line, []byte("Closing to clients")) && !bytes.Contains(line, []byte("has heard of another")) {
			return said.Time, true
		}
	}
	return time.Time{}, false
}

// beside lets a client on the primary's node write: when that is cut off, the old primary could tell nobody else that something is committed.
// The function returned ends it, and shows that all it was told is there, and that the old primary told it nothing once others heard a new one.
func beside(t *testing.T, c *mysqlv1.MySQLCluster) (judge func(others ledger.Report)) {
	t.Helper()
	node, err := env.Node(t.Context(), c.Namespace, c.Status.HA.Primary)
	must(t, err)
	pod := env.Application(c.Namespace, c.Name+"-beside", naming.SecretApp(c.Name))
	pod.Spec.NodeName = node
	from, err := env.Run(t.Context(), pod)
	t.Cleanup(func() { // the next one has the same name
		must(t, client.IgnoreNotFound(env.DeleteByForce(context.WithoutCancel(t.Context()), pod.Namespace, pod.Name)))
	})
	must(t, err)
	load, err := env.Load(t.Context(), from, "-host", naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name)), "-table", "beside", "-rows-only", "-writers", "1")
	must(t, err)
	must(t, load.Flows(t.Context()))
	return func(others ledger.Report) {
		got := judged(t, load, func(*framework.Load) {})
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

// replacedOnce waits until another instance is the primary, and sees for a minute that it stays so.
func replacedOnce(t *testing.T, before *mysqlv1.MySQLCluster) {
	t.Helper()
	replaced(t, before)
	if all := primaries(t, read(t, before)); len(all) > 1 {
		t.Errorf("the role went from one to the next: %v", all)
	}
}

// changes waits until the operator has decided something.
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

// led tells that another operator than before leads.
func led(t *testing.T, before string) error {
	now, err := env.Leader(t.Context())
	if err == nil && (now == "" || now == before) {
		err = errors.New("no new operator leads")
	}
	return err
}

func signal(t *testing.T, c *mysqlv1.MySQLCluster, instance, name string) {
	t.Helper()
	must(t, env.SignalMysqld(t.Context(), framework.Container{Namespace: c.Namespace, Pod: instance, Name: naming.ContainerMySQL}, name))
}

// kill ends instances at once, with their pods and without a word to them.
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

// leadAside makes the instance the primary that has a node for itself.
func leadAside(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	return lead(t, c, bystander(t, c))
}

// leadHere makes another one the primary.
func leadHere(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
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

// cutOff cuts the node of an instance off the network: off everybody, or as framework.Partition is told.
func cutOff(t *testing.T, c *mysqlv1.MySQLCluster, instance string, how ...string) (heal func()) {
	t.Helper()
	node, err := env.Node(t.Context(), c.Namespace, instance)
	must(t, err)
	undo, err := framework.Partition(context.WithoutCancel(t.Context()), node, how...)
	must(t, err)
	return once(t, undo)
}

// once returns a function that ends a fault. When the test ends before, it is called then.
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
