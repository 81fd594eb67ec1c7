// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// A node, the network, the API server or the operator fails. Each time the cluster recovers automatically, and no
// acknowledged write is missing.
func TestOutages(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, outage := range []struct {
		name      string
		threshold time.Duration // maximum write gap; 0 if it does not depend on the operator alone
		run       func(*testing.T, *mysqlv1.MySQLCluster, app)
	}{
		{"the primary's node loses its power", 15 * time.Second, nodeOff},
		{"the node of the primary and of the operator's leader is partitioned", 15 * time.Second, leadersAreLost},
		{"the operator cannot reach the primary", noGap, operatorCannotReachPrimary},
		{"neither the operator nor one replica can reach the primary", 15 * time.Second, brokenLink},
		{"the most advanced replica is unreachable during an election", 0, lateAnswer},
		{"the control plane cannot reach the primary's node", noGap, nodeLosesControlPlane},
		{"no replica can reach the primary", 15 * time.Second, primaryAlone},
		{"the primary's node loses a third of its packets", 0, lossyNetwork},
		{"the primary's node has a slow network", 0, slowNetwork},
		{"a DNS server is lost, and then the primary is killed", 0, dnsServerLost},
		{"the API server stops for a minute", noGap, apiStops},
		{"the primary dies twice while no operator runs", 0, primaryRestartsWithoutOperator},
		{"two operators lead at once", 0, twoLeaders},
		{"the primary is lost permanently while no operator runs", 0, primaryLostWithoutOperator},
		{"every node loses its power at once", 0, everyNodeOff},
	} {
		if !t.Run(outage.name, func(t *testing.T) {
			outage.run(t, now, a.within(outage.threshold))
			now = ready(t, now, 4*time.Minute)
			equalSets(t, now)
		}) {
			now = recoverAfterFailure(t, now)
		}
	}
}

// recoverAfterFailure waits until the cluster is healthy after a failed subtest, because the next one requires that.
func recoverAfterFailure(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	if end, limited := t.Deadline(); limited && time.Until(end) < 30*time.Minute {
		t.Fatal("not running the remaining subtests: the remaining time is needed for other tests")
	}
	eventually(t, 2*time.Minute, func() error { // the status is stale while the Lease holder is gone
		_, err := env.Node(t.Context(), naming.OperatorNamespace, operatorPod(t))
		return err
	})
	equalSets(t, c)
	return ready(t, c, 4*time.Minute)
}

// nodeOff powers off the primary's node. No connection is closed, and Kubernetes needs almost a minute to notice; the
// failover must not depend on either. Clients drop their sessions after their own two-second timeout.
func nodeOff(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	a.underLoad(t, func() {
		revive := powerOff(t, c, c.Status.HA.Primary)
		replaced(t, c)
		revive()
		ready(t, c, 4*time.Minute)
	})
}

// primaryLostWithoutOperator verifies that writes wait while no operator runs, and that a returning operator fails over
// without the old primary.
func primaryLostWithoutOperator(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	var waited time.Duration
	got := verifyLoad(t, a.load(t), func(*framework.Load) {
		operate := withoutOperator(t)
		lasts(t, func() error { a.isServed(t); return nil }) // a healthy cluster needs no operator
		begin := time.Now()
		revive := powerOff(t, c, c.Status.HA.Primary)
		isOff(t, c, c.Status.HA.Primary)
		if _, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "CREATE TABLE no_primary (id INT PRIMARY KEY)"); err == nil {
			t.Error("a write was acknowledged while there was no primary and no operator")
		}
		operate()
		d, err := operator(t.Context())
		must(t, err)
		leads(t, d.Name)
		waited = time.Since(begin)
		replaced(t, c)
		a.isServed(t) // while the old primary is still down
		revive()
		ready(t, c, 4*time.Minute)
	})
	checkWriteGap(t, 10*time.Second, t.Name()+", since there is an operator again", got, waited)
}

// everyNodeOff powers off the instances, the operator and the applications at the same time. The clients that keep the
// ledger run outside the cluster.
func everyNodeOff(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	load, err := env.LoadFromHere(t.Context(), c, t.TempDir())
	must(t, err)
	var off time.Duration
	got := verifyLoad(t, load, func(*framework.Load) {
		operator, identities := leader(t), map[string]string{}
		for _, i := range c.Status.Instances {
			identities[i.Name], err = processIdentityOf(t.Context(), c, i.Name)
			must(t, err)
		}
		begin := time.Now()
		revive := allOff(t, c)
		order := slices.Collect(maps.Keys(revive))
		rand.Shuffle(len(order), func(a, b int) { order[a], order[b] = order[b], order[a] })
		t.Logf("the nodes come back in the order %v", order)
		for _, node := range order {
			revive[node]()
		}
		off = time.Since(begin)
		for name, before := range identities {
			eventually(t, 4*time.Minute, func() error { return restarted(t.Context(), c, name, before) })
		}
		eventually(t, 2*time.Minute, func() error { return led(t, operator) }) // the status is stale until then
		ready(t, c, 4*time.Minute)
	})
	checkWriteGap(t, time.Minute, t.Name()+", since the last node is back", got, off)
}

// allOff powers off the nodes of all instances at once, and waits until Kubernetes has noticed. It returns a function
// per node that powers it on.
func allOff(t *testing.T, c *mysqlv1.MySQLCluster) (revive map[string]func()) {
	t.Helper()
	type outcome struct {
		node string
		undo func() error
		err  error
	}
	off := make(chan outcome, len(c.Status.Instances))
	for _, i := range c.Status.Instances {
		go func() {
			undo, err := framework.PowerOff(context.WithoutCancel(t.Context()), i.Node)
			off <- outcome{i.Node, undo, err}
		}()
	}
	var failed error
	revive = map[string]func(){}
	for range c.Status.Instances {
		o := <-off
		revive[o.node], failed = once(t, o.undo), errors.Join(failed, o.err)
	}
	must(t, failed)
	for _, i := range c.Status.Instances {
		isOff(t, c, i.Name)
	}
	return revive
}

func powerOff(t *testing.T, c *mysqlv1.MySQLCluster, instance string) (revive func()) {
	t.Helper()
	node, err := env.Node(t.Context(), c.Namespace, instance)
	must(t, err)
	undo, err := framework.PowerOff(context.WithoutCancel(t.Context()), node)
	must(t, err)
	return once(t, undo)
}

// leadersAreLost partitions the primary together with the operator's leader. The failover waits until the standby has
// acquired the Lease; the standby is already connected to the instances.
func leadersAreLost(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	operate := withoutOperator(t)
	var end []func()
	for _, o := range []struct{ name, beside string }{{"leader", c.Status.HA.Primary}, {"standby", aReplica(c)}} {
		node, err := env.Node(t.Context(), c.Namespace, o.beside)
		must(t, err)
		end = append(end, anOperator(t, o.name, func(s *corev1.PodSpec) { s.NodeName = node }))
		leads(t, "leader_") // before the standby starts
	}
	a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary)
		replaced(t, c)
		heal()
		ready(t, c, 4*time.Minute)
	})
	for _, stop := range end {
		stop()
	}
	operate()
	d, err := operator(t.Context())
	must(t, err)
	leads(t, d.Name) // the next outage needs the leader's node
}

// leads waits until the name of the operator's leader has the given prefix.
func leads(t *testing.T, name string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Leader(t.Context())
		if err == nil && !strings.HasPrefix(now, name) {
			err = fmt.Errorf("the leader is %q, want %s", now, name)
		}
		return err
	})
}

// anOperator runs an additional operator pod until the returned function is called or the test ends.
func anOperator(t *testing.T, name string, change func(*corev1.PodSpec)) (end func()) {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	pod := &corev1.Pod{
		Namespace: d.Namespace, Name: name, Labels: d.Spec.Template.Labels,
		Spec: *d.Spec.Template.Spec.DeepCopy(),
	}
	change(&pod.Spec)
	_, err = env.Run(t.Context(), pod)
	end = once(t, func() error {
		return client.IgnoreNotFound(env.Delete(context.WithoutCancel(t.Context()), pod, client.GracePeriodSeconds(0)))
	})
	must(t, err)
	return end
}

// operatorCannotReachPrimary verifies that the operator reports an unreachable primary and does not replace it.
func operatorCannotReachPrimary(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	expectSamePrimary(t, c, a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary, "--from", address(t, naming.OperatorNamespace, operatorPod(t)))
		becomes(t, c, time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionUnknown, mysqlv1.ReasonPrimaryUnreachable})
		a.write(t, "CREATE TABLE IF NOT EXISTS unreachable (id INT PRIMARY KEY)")
		heal()
		ready(t, c, time.Minute)
	}))
}

// brokenLink partitions the primary from the operator and from one replica. The other replica reaches both sides. Each
// write waits for both replicas, and the operator cannot tell the primary to stop waiting, so it must fail over.
func brokenLink(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	there := []string{address(t, naming.OperatorNamespace, operatorPod(t)), address(t, c.Namespace, besideOperator(t, c))}
	a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary, "--from", strings.Join(there, ","))
		replaced(t, c)
		a.isServed(t)
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// besideOperator returns the instance on the node of the operator's leader.
func besideOperator(t *testing.T, c *mysqlv1.MySQLCluster) string {
	t.Helper()
	node, err := env.Node(t.Context(), naming.OperatorNamespace, operatorPod(t))
	must(t, err)
	i := slices.IndexFunc(c.Status.Instances, func(i mysqlv1.InstanceStatus) bool { return i.Node == node })
	if i < 0 {
		t.Fatalf("no instance is on %s, beside the operator: %+v", node, c.Status.Instances)
	}
	return c.Status.Instances[i].Name
}

// lateAnswer runs an election without the replica that has the most transactions, because the operator cannot reach it.
// The elected replica cannot open alone after the old primary has lost power, so the other replica must become the
// primary when it is reachable again.
func lateAnswer(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	old, early := c.Status.HA.Primary, besideOperator(t, c)
	late := replicas(c)[0]
	if late == early {
		late = replicas(c)[1]
	}
	a.underLoad(t, func() {
		connect := partition(t, c, old, "--from", address(t, c.Namespace, early))
		// Earlier writes may have reached both replicas.
		a.waits(t, "CREATE TABLE IF NOT EXISTS late (id INT PRIMARY KEY)")
		hear := partition(t, c, late, "--from", address(t, naming.OperatorNamespace, operatorPod(t)))
		signal(t, c, old, "KILL")
		becomesPrimary(t, c, early, "")
		connect()
		revive := powerOff(t, c, old)
		hear()
		becomesPrimary(t, c, late, early+" cannot open without "+late+", which has more")
		a.isServed(t) // while the old primary is still down
		revive()
		ready(t, c, 4*time.Minute)
	})
}

// becomesPrimary waits until the status names an instance as the primary, and a decision contains the given evidence.
func becomesPrimary(t *testing.T, c *mysqlv1.MySQLCluster, instance, why string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Read(t.Context(), c)
		if err != nil {
			return err
		}
		decided := slices.ContainsFunc(now.Status.Decisions, func(d mysqlv1.DecisionStatus) bool { return strings.Contains(strings.Join(d.Because, "; "), why) })
		if now.Status.HA.Primary != instance || !decided {
			return fmt.Errorf("%s is the primary, want %s because %q: %+v", now.Status.HA.Primary, instance, why, now.Status.Decisions)
		}
		return nil
	})
}

// nodeLosesControlPlane partitions the primary's node from the control plane only. Kubernetes marks the node as not
// ready, but the primary stays reachable and must keep serving.
func nodeLosesControlPlane(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	expectSamePrimary(t, c, a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary, "--from", "plane")
		isOff(t, c, c.Status.HA.Primary)
		a.isServed(t)
		heal()
		ready(t, c, 4*time.Minute)
	}))
}

// isOff waits until Kubernetes no longer reports an instance's node as Ready.
func isOff(t *testing.T, c *mysqlv1.MySQLCluster, instance string) {
	t.Helper()
	name, err := env.Node(t.Context(), c.Namespace, instance)
	must(t, err)
	eventually(t, 2*time.Minute, func() error {
		node := &corev1.Node{}
		if err := env.Get(t.Context(), client.ObjectKey{Name: name}, node); err != nil {
			return err
		}
		if slices.ContainsFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool {
			return c.Type == corev1.NodeReady && c.Status == corev1.ConditionTrue
		}) {
			return errors.New(name + " is still Ready")
		}
		return nil
	})
}

// expectSamePrimary verifies that one server acknowledged all writes and that the epoch has not changed.
func expectSamePrimary(t *testing.T, before *mysqlv1.MySQLCluster, got ledger.Report) {
	t.Helper()
	now, err := env.Read(t.Context(), before)
	must(t, err)
	if got.Servers != 1 || now.Status.HA.Epoch != before.Status.HA.Epoch {
		t.Errorf("%d servers acknowledged writes, and the epoch went from %d to %d; want the same primary in the same epoch",
			got.Servers, before.Status.HA.Epoch, now.Status.HA.Epoch)
	}
}

// primaryAlone partitions the primary from both replicas, so that it cannot commit. The operator reaches all instances.
func primaryAlone(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	var others []string
	for _, name := range replicas(c) {
		others = append(others, address(t, c.Namespace, name))
	}
	a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary, "--from", strings.Join(others, ","))
		replaced(t, c)
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// lossyNetwork verifies that packet loss causes at most one failover.
func lossyNetwork(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	a.underLoad(t, func() {
		heal := partition(t, c, c.Status.HA.Primary, "--loss", "30", "--direction", "in")
		if all := primaries(t, c); len(all) > 2 {
			t.Errorf("the primary changed too often: %v", all)
		}
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// slowNetwork verifies that latency slows writes but causes no failover, and that new clients can still connect.
func slowNetwork(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = promoteBystander(t, c)
	got := a.underLoad(t, func() {
		node, err := env.Node(t.Context(), c.Namespace, c.Status.HA.Primary)
		must(t, err)
		undo, err := framework.Latency(context.WithoutCancel(t.Context()), node, 200*time.Millisecond)
		must(t, err)
		heal := once(t, undo)
		lasts(t, func() error {
			_, err := env.Read(t.Context(), c)
			return err
		})
		a.isServed(t)
		heal()
		ready(t, c, 4*time.Minute)
	})
	expectSamePrimary(t, c, got)
	if got.GapMilliseconds >= lasting.Milliseconds() {
		t.Errorf("the write gap was %d ms, as long as the network was slow", got.GapMilliseconds)
	}
}

// primaries watches a cluster for a minute and returns its primaries in order.
func primaries(t *testing.T, c *mysqlv1.MySQLCluster) []string {
	t.Helper()
	all := []string{c.Status.HA.Primary}
	lasts(t, func() error {
		now, err := env.Read(t.Context(), c)
		if err == nil && now.Status.HA.Primary != all[len(all)-1] {
			all = append(all, now.Status.HA.Primary)
		}
		return err
	})
	return all
}

// lasting is how long a state is watched to verify that it does not change.
const lasting = time.Minute

// lasts calls ask every second for that long, and fails the test on the first error.
func lasts(t *testing.T, ask func() error) {
	t.Helper()
	over := time.After(lasting)
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	for {
		must(t, ask())
		select {
		case <-over:
			return
		case <-tick.C:
		}
	}
}

// apiStops stops the API server, which also stops the operator. Nothing may restart, and writes must continue.
func apiStops(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	before, err := restarts(t.Context(), c)
	must(t, err)
	got := a.underLoad(t, func() {
		undo, err := framework.StopAPI(context.WithoutCancel(t.Context()))
		must(t, err)
		start := once(t, undo)
		lasts(t, func() error {
			if _, err := env.Read(t.Context(), c); err == nil {
				return errors.New("the API server answers")
			}
			return nil
		})
		start()
		ready(t, c, 4*time.Minute)
	})
	expectSamePrimary(t, c, got)
	after, err := restarts(t.Context(), c)
	must(t, err)
	if before != after {
		t.Errorf("the absence of the API server changed\n%s\nto\n%s", before, after)
	}
}

// primaryRestartsWithoutOperator verifies that a restarted primary reopens automatically if all peers confirm that it
// is still the primary.
func primaryRestartsWithoutOperator(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.underLoad(t, func() {
		operate := withoutOperator(t)
		killMysqld(t, c.Namespace, c.Status.HA.Primary)
		a.isServed(t)
		comesBack(t, c, func(primary string) { kill(t, c, primary) })
		eventually(t, time.Minute, func() error { // the kubelet may have restarted the container in the old pod
			list, err := pods(t.Context(), c)
			if p := list[c.Status.HA.Primary]; err == nil && !isReady(&p) {
				err = errors.New(c.Status.HA.Primary + " has not opened again")
			}
			return err
		})
		a.isServed(t)
		operate()
		ready(t, c, 4*time.Minute)
	})
	now, err := env.Read(t.Context(), c)
	must(t, err)
	if now.Status.HA.Primary != c.Status.HA.Primary {
		t.Errorf("%s is the primary, want %s, which had restarted", now.Status.HA.Primary, c.Status.HA.Primary)
	}
}

// withoutOperator scales the operator to zero. The returned function scales it back.
func withoutOperator(t *testing.T) (operate func()) {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	scale := func(replicas int32) error {
		patch := fmt.Sprintf(`{"spec":{"replicas":%d}}`, replicas)
		return env.Patch(context.WithoutCancel(t.Context()), d.DeepCopy(), client.RawPatch(types.MergePatchType, []byte(patch)))
	}
	must(t, scale(0))
	operate = once(t, func() error { return scale(*d.Spec.Replicas) })
	// The Kubernetes controllers may still be recovering from an API server outage.
	eventually(t, 4*time.Minute, func() error {
		left := &corev1.PodList{}
		err := env.List(t.Context(), left, client.InNamespace(d.Namespace), client.MatchingLabels(d.Spec.Selector.MatchLabels))
		if err == nil && len(left.Items) > 0 {
			err = fmt.Errorf("%d operator pods are left", len(left.Items))
		}
		return err
	})
	return operate
}

// twoLeaders runs a second operator that acts as the leader, as one may briefly do after a pause or a partition. A
// decision is stored only against the latest state, and instances reject older orders.
func twoLeaders(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	anOperator(t, "second-leader", func(s *corev1.PodSpec) {
		s.Containers[0].Args = slices.DeleteFunc(s.Containers[0].Args, func(arg string) bool { return arg == "--leader-elect" })
	})
	a.underLoad(t, func() {
		for range 2 {
			killMysqld(t, c.Namespace, c.Status.HA.Primary)
			c = another(t, c)
			c = lead(t, c, aReplica(c))
		}
	})
	log, err := env.Core.CoreV1().Pods(naming.OperatorNamespace).GetLogs("second-leader", &corev1.PodLogOptions{}).DoRaw(t.Context())
	must(t, err)
	acted := regexp.MustCompile(`"msg":"(Stored decision|Sent command)".*"name":"` + c.Name + `"`)
	if !acted.Match(log) {
		t.Errorf("the second leader did nothing for %s", c.Name)
	}
}

// OpenShift runs the pods of each namespace with a different user ID, in group 0.
func TestOperatorRunsAsAnyUser(t *testing.T) {
	withoutOperator(t)
	anOperator(t, "any-user", func(s *corev1.PodSpec) {
		s.SecurityContext.RunAsUser, s.SecurityContext.RunAsGroup = new(int64(1000680000)), new(int64(0))
	})
	leads(t, "any-user_")
	ready(t, create(t, namespace(t), "one_instance"), 3*time.Minute)
}

// operatorPod returns the pod of the operator's leader.
func operatorPod(t *testing.T) string {
	t.Helper()
	name, _, _ := strings.Cut(leader(t), "_")
	return name
}

func address(t *testing.T, ns, name string) string {
	t.Helper()
	pod := &corev1.Pod{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: ns, Name: name}, pod))
	return pod.Status.PodIP
}
