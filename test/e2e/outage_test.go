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
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// TestOutages: something around the cluster fails: a node, the network, the API server, the operator. Each time the cluster is whole
// again by itself, and no acknowledged write is missing.
func TestOutages(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, outage := range []struct {
		name   string
		bar    time.Duration // for how long nobody may be able to write; 0: that depends on more than the operator
		suffer func(*testing.T, *mysqlv1.MySQLCluster, app)
	}{
		{"the primary's node loses its power", 15 * time.Second, nodeOff},
		{"the node of the primary and of the leading operator is cut off", 15 * time.Second, leadersAreLost},
		{"the operator does not hear the primary", unnoticed, operatorIsDeaf},
		{"neither the operator nor one replica hears the primary", 15 * time.Second, brokenLink},
		{"a replica that has more answers an election too late", 0, lateAnswer},
		{"Kubernetes does not hear the primary's node", unnoticed, nodeNotHeard},
		{"no replica hears the primary", 15 * time.Second, primaryAlone},
		{"the primary's node loses a third of its packets", 0, badCable},
		{"the primary's node has a slow network", 0, slowCable},
		{"a DNS server is lost, and then the primary is killed", 0, halfOfDNS},
		{"the API server stops for a minute", unnoticed, apiStops},
		{"the primary dies twice while no operator runs", 0, nobodyOperates},
		{"two operators lead at once", 0, twoLeaders},
		{"the operator is away for long, and the primary is lost for good", 0, lostMeanwhile},
		{"every node loses its power at once", 0, everyNodeOff},
	} {
		if !t.Run(outage.name, func(t *testing.T) {
			outage.suffer(t, now, a.within(outage.bar))
			now = ready(t, now, 4*time.Minute)
			equalSets(t, now)
		}) {
			now = mended(t, now)
		}
	}
}

// mended waits until a cluster is whole after a subtest that has failed: the next begins like that, or not at all.
func mended(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	if end, limited := t.Deadline(); limited && time.Until(end) < time.Hour {
		t.Fatal("the next ones are left out: what is left of the time is for other tests")
	}
	eventually(t, 2*time.Minute, func() error { // the status is an old one while whoever holds the Lease is gone
		_, err := env.Node(t.Context(), naming.OperatorNamespace, operatorPod(t))
		return err
	})
	equalSets(t, c)
	return ready(t, c, 4*time.Minute)
}

// nodeOff: nobody says goodbye, and Kubernetes notices after most of a minute. The others need neither. Nor do the clients: they have
// sessions with the dead node, which nothing but their own timeout of two seconds ends.
func nodeOff(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	a.underLoad(t, func() {
		revive := powerOff(t, c, c.Status.HA.Primary)
		replaced(t, c)
		revive()
		ready(t, c, 4*time.Minute)
	})
}

// lostMeanwhile: a primary that dies while nobody operates is replaced by nobody, and writes wait. An operator that returns needs nothing of
// the old one, which stays away.
func lostMeanwhile(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	var waited time.Duration
	got := judged(t, a.load(t), func(*framework.Load) {
		operate := withoutOperator(t)
		lasts(t, func() error { a.isServed(t); return nil }) // nobody needs an operator as long as all is well
		begin := time.Now()
		revive := powerOff(t, c, c.Status.HA.Primary)
		isOff(t, c, c.Status.HA.Primary)
		if _, err := a.sql(t.Context(), naming.ServiceRW(c.Name), "CREATE TABLE nobody (id INT PRIMARY KEY)"); err == nil {
			t.Error("a write was acknowledged while there was no primary, and nobody to make another one")
		}
		operate()
		d, err := operator(t.Context())
		must(t, err)
		leads(t, d.Name)
		waited = time.Since(begin)
		replaced(t, c)
		a.isServed(t) // while the old one is still away
		revive()
		ready(t, c, 4*time.Minute)
	})
	keeps(t, 10*time.Second, t.Name()+", since there is an operator again", got, waited)
}

// everyNodeOff: instances, operator and applications are gone in one moment, and nobody is left to say who was the primary. The clients that
// remember what was acknowledged are outside.
func everyNodeOff(t *testing.T, c *mysqlv1.MySQLCluster, _ app) {
	load, err := env.LoadFromHere(t.Context(), c, t.TempDir())
	must(t, err)
	var off time.Duration
	got := judged(t, load, func(*framework.Load) {
		operator, lives := leader(t), map[string]string{}
		for _, i := range c.Status.Instances {
			lives[i.Name], err = lifeOf(t.Context(), c, i.Name)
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
		for name, before := range lives {
			eventually(t, 4*time.Minute, func() error { return restarted(t.Context(), c, name, before) })
		}
		eventually(t, 2*time.Minute, func() error { return led(t, operator) }) // until then the status is an old one
		ready(t, c, 4*time.Minute)
	})
	keeps(t, time.Minute, t.Name()+", since the last node is back", got, off)
}

// allOff takes the power from the nodes of all instances at once, and waits until Kubernetes has noticed. The functions returned give it back, by node.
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

// leadersAreLost: nobody decides anything until a standby has taken over the Lease, and that knows the instances already.
func leadersAreLost(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	operate := withoutOperator(t)
	var end []func()
	for _, o := range []struct{ name, beside string }{{"leader", c.Status.HA.Primary}, {"standby", aReplica(c)}} {
		node, err := env.Node(t.Context(), c.Namespace, o.beside)
		must(t, err)
		end = append(end, anOperator(t, o.name, func(s *corev1.PodSpec) { s.NodeName = node }))
		leads(t, "leader_") // before there is a standby
	}
	a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary)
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
	leads(t, d.Name) // the next outage asks where it runs
}

// leads waits until an operator leads whose pod has a name that begins like this.
func leads(t *testing.T, name string) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		now, err := env.Leader(t.Context())
		if err == nil && !strings.HasPrefix(now, name) {
			err = fmt.Errorf("%q leads, not %s", now, name)
		}
		return err
	})
}

// anOperator runs one more pod of the operator, until that is ended or the test is over.
func anOperator(t *testing.T, name string, change func(*corev1.PodSpec)) (end func()) {
	t.Helper()
	d, err := operator(t.Context())
	must(t, err)
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: d.Namespace, Name: name, Labels: d.Spec.Template.Labels},
		Spec:       *d.Spec.Template.Spec.DeepCopy(),
	}
	change(&pod.Spec)
	_, err = env.Run(t.Context(), pod)
	end = once(t, func() error {
		return client.IgnoreNotFound(env.Delete(context.WithoutCancel(t.Context()), pod, client.GracePeriodSeconds(0)))
	})
	must(t, err)
	return end
}

// operatorIsDeaf: what the operator does not hear changes nothing, but it says so.
func operatorIsDeaf(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	sameReign(t, c, a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary, "--from", address(t, naming.OperatorNamespace, operatorPod(t)))
		becomes(t, c, time.Minute, state{mysqlv1.ConditionAvailable, metav1.ConditionUnknown, mysqlv1.ReasonPrimaryUnreachable})
		a.write(t, "CREATE TABLE IF NOT EXISTS unheard (id INT PRIMARY KEY)")
		heal()
		ready(t, c, time.Minute)
	}))
}

// brokenLink: the link is broken between the primary's node and that of the operator, where a replica is too. The other replica hears everybody; but
// each write waits for both, and nobody can tell the primary that it need not.
func brokenLink(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	there := []string{address(t, naming.OperatorNamespace, operatorPod(t)), address(t, c.Namespace, besideOperator(t, c))}
	a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary, "--from", strings.Join(there, ","))
		replaced(t, c)
		a.isServed(t)
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// besideOperator returns the instance on the node of the operator that leads.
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

// lateAnswer: an election goes on without the replica that the operator does not hear. That one has received what the other one has not, which is the
// primary when it is heard again, and cannot open without it: the primary before has lost its power.
func lateAnswer(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	old, early := c.Status.HA.Primary, besideOperator(t, c)
	late := replicas(c)[0]
	if late == early {
		late = replicas(c)[1]
	}
	a.underLoad(t, func() {
		connect := cutOff(t, c, old, "--from", address(t, c.Namespace, early))
		a.waits(t, "CREATE TABLE IF NOT EXISTS late (id INT PRIMARY KEY)") // what waited before may be on both
		hear := cutOff(t, c, late, "--from", address(t, naming.OperatorNamespace, operatorPod(t)))
		signal(t, c, old, "KILL")
		leadsBy(t, c, early, "")
		connect()
		revive := powerOff(t, c, old)
		hear()
		leadsBy(t, c, late, early+" cannot open without "+late+", which has more")
		a.isServed(t) // while the old one is still away
		revive()
		ready(t, c, 4*time.Minute)
	})
}

// leadsBy waits until an instance is the primary of record, and something was decided for that reason.
func leadsBy(t *testing.T, c *mysqlv1.MySQLCluster, instance, why string) {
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

// nodeNotHeard: Kubernetes takes the node for lost after most of a minute. Its primary serves as before, and everybody else hears it.
func nodeNotHeard(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	sameReign(t, c, a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary, "--from", "plane")
		isOff(t, c, c.Status.HA.Primary)
		a.isServed(t)
		heal()
		ready(t, c, 4*time.Minute)
	}))
}

// isOff waits until Kubernetes takes the node of an instance for lost.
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

// sameReign: one server has acknowledged everything, and nobody was elected.
func sameReign(t *testing.T, before *mysqlv1.MySQLCluster, got ledger.Report) {
	t.Helper()
	now, err := env.Read(t.Context(), before)
	must(t, err)
	if got.Servers != 1 || now.Status.HA.Epoch != before.Status.HA.Epoch {
		t.Errorf("%d servers acknowledged writes, and the epoch went from %d to %d; want the same primary in the same epoch",
			got.Servers, before.Status.HA.Epoch, now.Status.HA.Epoch)
	}
}

// primaryAlone: the primary lives, and nobody can acknowledge what it is told. The operator hears all of them.
func primaryAlone(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	var others []string
	for _, name := range replicas(c) {
		others = append(others, address(t, c.Namespace, name))
	}
	a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary, "--from", strings.Join(others, ","))
		replaced(t, c)
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// badCable: a bad network may cost the primary its role, and that once.
func badCable(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
	a.underLoad(t, func() {
		heal := cutOff(t, c, c.Status.HA.Primary, "--loss", "30", "--direction", "in")
		if all := primaries(t, c); len(all) > 2 {
			t.Errorf("the role went from one to the next: %v", all)
		}
		heal()
		ready(t, c, 4*time.Minute)
	})
}

// slowCable: a slow network makes writes slow, and is no reason for another primary. Who comes new is served too.
func slowCable(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	c = leadAside(t, c)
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
	sameReign(t, c, got)
	if got.GapMilliseconds >= lasting.Milliseconds() {
		t.Errorf("nobody could write for %d ms, as long as the network was slow", got.GapMilliseconds)
	}
}

// halfOfDNS: Kubernetes leads every other lookup to a server that is not there, as it does for most of a minute when a node with one is lost. Instances
// find each other all the same. Whoever writes would wait for DNS itself, so nobody does.
func halfOfDNS(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.isServed(t)
	port := func(name string, protocol corev1.Protocol) discoveryv1.EndpointPort {
		return discoveryv1.EndpointPort{Name: &name, Port: new(int32(53)), Protocol: &protocol}
	}
	lost := &discoveryv1.EndpointSlice{
		ObjectMeta:  metav1.ObjectMeta{Namespace: metav1.NamespaceSystem, GenerateName: "lost-", Labels: map[string]string{discoveryv1.LabelServiceName: "kube-dns"}},
		AddressType: discoveryv1.AddressTypeIPv4,
		Endpoints:   []discoveryv1.Endpoint{{Addresses: []string{"192.0.2.1"}}}, // for documentation: nobody has it
		Ports:       []discoveryv1.EndpointPort{port("dns", corev1.ProtocolUDP), port("dns-tcp", corev1.ProtocolTCP)},
	}
	must(t, env.Create(t.Context(), lost))
	found := once(t, func() error { return client.IgnoreNotFound(env.Delete(context.WithoutCancel(t.Context()), lost)) })
	begin := time.Now()
	signal(t, c, c.Status.HA.Primary, "KILL")
	replaced(t, c)
	t.Logf("another primary is open after %s", time.Since(begin).Round(100*time.Millisecond))
	ready(t, c, time.Minute)
	found()
}

// primaries watches a cluster for a minute, and returns who led it, one after the other.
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

// lasting is for how long something is watched that must stay as it is.
const lasting = time.Minute

// lasts asks again and again for that long. It fails the test as soon as there is an error.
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

// apiStops: without an API server there is no operator either. Nothing is restarted for that, and everybody can write.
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
	sameReign(t, c, got)
	after, err := restarts(t.Context(), c)
	must(t, err)
	if before != after {
		t.Errorf("the absence of the API server changed\n%s\nto\n%s", before, after)
	}
}

// nobodyOperates: a primary that is started again comes back by itself, when all others say that it still is the primary.
func nobodyOperates(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	a.underLoad(t, func() {
		operate := withoutOperator(t)
		killMysqld(t, c.Namespace, c.Status.HA.Primary)
		a.isServed(t)
		comesBack(t, c, func(primary string) { kill(t, c, primary) })
		eventually(t, time.Minute, func() error { // the kubelet may have started the container once more in the old pod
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
		t.Errorf("%s is the primary, %s was and had come back", now.Status.HA.Primary, c.Status.HA.Primary)
	}
}

// withoutOperator scales the operator to nothing.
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
	// Kubernetes' own controllers may have just come back, after an absence of the API server.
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

// twoLeaders: an operator that takes itself for the leader, as one whose clock or network stood still may for a moment. Each decision
// is stored only by whoever has read the newest state, and instances refuse orders that are older.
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
	acted := regexp.MustCompile(`"msg":"(Stored decision|Sent order)".*"name":"` + c.Name + `"`)
	if !acted.Match(log) {
		t.Errorf("the second leader did nothing for %s", c.Name)
	}
}

// TestOperatorRunsAsAnyUser: OpenShift gives the pods of each namespace a user of their own, in group 0.
func TestOperatorRunsAsAnyUser(t *testing.T) {
	withoutOperator(t)
	anOperator(t, "anybody", func(s *corev1.PodSpec) {
		s.SecurityContext.RunAsUser, s.SecurityContext.RunAsGroup = new(int64(1000680000)), new(int64(0))
	})
	leads(t, "anybody_")
	ready(t, create(t, namespace(t), "one_instance"), 3*time.Minute)
}

// operatorPod is the pod of the operator that leads.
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
