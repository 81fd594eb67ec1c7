// SPDX-License-Identifier: Apache-2.0

//go:build bench

package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// subject is what is measured: three servers, of which one accepts writes.
type subject interface {
	fmt.Stringer
	// hosts is where clients write, and secret the Secret that tells them how.
	hosts() string
	secret() string
	// primary returns the server that accepts writes, unless it is the one named.
	primary(ctx context.Context, not framework.Container) (framework.Container, error)
	// promote makes another server the primary.
	promote(ctx context.Context, to framework.Container) error
	// whole returns an error unless all three servers are members, and up to date.
	whole(ctx context.Context) error
}

// keelson is a MySQLCluster.
type keelson struct{ *mysqlv1.MySQLCluster }

func (k keelson) String() string { return "MySQLCluster" }

func (k keelson) secret() string { return naming.SecretApp(k.Name) }

func (k keelson) hosts() string { return naming.ServiceHost(k.Namespace, naming.ServiceRW(k.Name)) }

func (k keelson) primary(ctx context.Context, not framework.Container) (framework.Container, error) {
	now, err := env.Read(ctx, k.MySQLCluster)
	if err == nil && (!now.Status.HA.Opened || now.Status.HA.Primary == not.Pod) {
		err = errors.New("there is no other open primary")
	}
	if err != nil {
		return framework.Container{}, err
	}
	return framework.Container{Namespace: k.Namespace, Pod: now.Status.HA.Primary, Name: naming.ContainerMySQL}, nil
}

func (k keelson) promote(ctx context.Context, to framework.Container) error {
	return env.Promote(ctx, k.MySQLCluster, to.Pod)
}

func (k keelson) whole(ctx context.Context) error { return whole(ctx, k.MySQLCluster) }

// fault is something that happens to a server under load.
type fault struct {
	name string
	// bar is the write gap that a MySQLCluster may have.
	bar string
	// steps are those of which the logs say how long they take.
	steps []step
	// replica tells that it strikes a replica, and only that of a MySQLCluster: there each write waits for the replicas that are in sync.
	replica bool
	// managed tells that it takes an instance manager, which plain servers have not.
	managed bool
	// begin returns how to end it, once the others go on without the victim; nil where there is nothing to end.
	begin func(ctx context.Context, s subject, victim framework.Container) (end func() error, err error)
}

var faults = []fault{
	{name: "mysqld killed", bar: "p50 1 s, max 3 s", begin: killed},
	{name: "mysqld stopped (SIGSTOP)", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return func() error { return env.SignalMysqld(ctx, p, "CONT") }, env.SignalMysqld(ctx, p, "STOP")
	}},
	{name: "pod deleted without grace", bar: "p50 2 s, max 5 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return nil, deleted(ctx, p, client.GracePeriodSeconds(0))
	}},
	// A pod that is only deleted gets two seconds to hand over, also without grace.
	{name: "container killed with its pod", bar: "p50 2 s, max 5 s", managed: true, begin: killedWithPod},
	// As an eviction does it. A drain cordons the node first, and deletes the pod right after that.
	{name: "pod deleted", bar: "p50 0.3 s, max 1 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return nil, deleted(ctx, p)
	}},
	{name: "node drained", bar: "p50 0.3 s, max 1 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		node, err := env.Node(ctx, p.Namespace, p.Pod)
		if err != nil {
			return nil, err
		}
		return framework.Drain(ctx, node, appsv1.StatefulSetPodNameLabel+"="+p.Pod)
	}},
	{name: "another primary asked for", bar: "p50 0.3 s, max 1 s", steps: switchoverSteps, begin: func(ctx context.Context, s subject, p framework.Container) (func() error, error) {
		return nil, s.promote(ctx, another(p))
	}},
	{name: "node cut off the network", bar: "p50 5 s, max 8 s", begin: cutOffNetwork},
	{name: "a replica's mysqld killed", bar: "0.3 s", replica: true, steps: shrinkSteps, begin: killed},
	{name: "a replica's container killed with its pod", bar: "4 s", replica: true, begin: killedWithPod},
	{name: "a replica's node cut off the network", bar: "4 s", replica: true, begin: cutOffNetwork},
	// `kubectl mysql restart` deletes the pod like this, after it has looked whether all others are in sync.
	{name: "a replica restarted as planned", bar: "0", replica: true, begin: func(ctx context.Context, _ subject, r framework.Container) (func() error, error) {
		return nil, deleted(ctx, r)
	}},
}

func killed(ctx context.Context, _ subject, victim framework.Container) (func() error, error) {
	return nil, env.SignalMysqld(ctx, victim, "KILL")
}

func killedWithPod(ctx context.Context, _ subject, victim framework.Container) (func() error, error) {
	return nil, env.KillPods(ctx, victim.Namespace, victim.Pod)
}

func deleted(ctx context.Context, victim framework.Container, options ...client.DeleteOption) error {
	return env.Delete(ctx, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: victim.Namespace, Name: victim.Pod}}, options...)
}

func cutOffNetwork(ctx context.Context, _ subject, victim framework.Container) (func() error, error) {
	node, err := env.Node(ctx, victim.Namespace, victim.Pod)
	if err != nil {
		return nil, err
	}
	return framework.Partition(ctx, node)
}

// another returns a server beside the given one.
func another(p framework.Container) framework.Container {
	name := p.Pod[:strings.LastIndex(p.Pod, "-")]
	next := (int(p.Pod[len(p.Pod)-1]-'0') + 1) % 3
	p.Pod = fmt.Sprintf("%s-%d", name, next)
	return p
}

// accident is what came of one fault.
type accident struct {
	ledger.Report
	whole time.Duration // from the fault, or its end, until all three servers are members again
	// calm is the longest time without a write of a client of another cluster, to which nothing happened: that much of a gap is the machine's.
	calm time.Duration
	// steps are the moments at which those of the fault ended.
	steps []time.Time
}

// patience is how long a client of an undisturbed cluster may wait before a run counts as one on a busy machine.
const patience = 200 * time.Millisecond

// think is how long a client waits after each commit. Clients without a pause take every CPU of a machine that runs all nodes, and
// the gap then says how long a process waits for one.
const think = "100ms"

// bystanders is what no fault hits: the clients, a cluster of one instance, and the operator, all on one node.
type bystanders struct {
	node    string
	control framework.Control
	clients map[subject]framework.Container
}

func operatorsNode(t *testing.T) string {
	t.Helper()
	leader, err := env.Leader(t.Context())
	must(t, err)
	operator, _, _ := strings.Cut(leader, "_")
	node, err := env.Node(t.Context(), naming.OperatorNamespace, operator)
	must(t, err)
	return node
}

func bystand(t *testing.T, ns string, subjects ...subject) bystanders {
	t.Helper()
	b := bystanders{node: operatorsNode(t), clients: map[subject]framework.Container{}}
	calm := cluster(t, ns, "calm", 1, func(s *mysqlv1.MySQLClusterSpec) {
		s.Placement.NodeSelector = map[string]string{corev1.LabelHostname: b.node}
	})
	var err error
	b.control, err = env.Control(t.Context(), calm, b.node)
	must(t, err)
	for _, s := range subjects {
		pod := env.Application(ns, "client-of-"+s.secret(), s.secret())
		pod.Spec.NodeName = b.node
		b.clients[s], err = env.Run(t.Context(), pod)
		must(t, err)
	}
	return b
}

// settle waits until all is well, and moves the primary away from the node that nothing happens to.
func (b bystanders) settle(t *testing.T, s subject) framework.Container {
	t.Helper()
	for range 3 {
		var p framework.Container
		eventually(t, func() (err error) {
			if err = s.whole(t.Context()); err == nil {
				p, err = s.primary(t.Context(), framework.Container{})
			}
			return err
		})
		node, err := env.Node(t.Context(), p.Namespace, p.Pod)
		must(t, err)
		if node != b.node {
			return p
		}
		must(t, s.promote(t.Context(), another(p)))
	}
	t.Fatalf("%s: no primary outside of %s", s, b.node)
	return framework.Container{}
}

// replica returns one outside of the node that nothing happens to, and what tells whether its cluster goes on without it.
func (b bystanders) replica(t *testing.T, k keelson) (framework.Container, func() error) {
	t.Helper()
	before, err := env.Read(t.Context(), k.MySQLCluster)
	must(t, err)
	for _, i := range before.Status.Instances {
		if i.Name != before.Status.HA.Primary && i.Node != b.node {
			return framework.Container{Namespace: k.Namespace, Pod: i.Name, Name: naming.ContainerMySQL}, func() error {
				now, err := env.Read(t.Context(), before)
				if err != nil {
					return err
				}
				return framework.Changed(before, now)
			}
		}
	}
	t.Fatalf("%s: no replica outside of %s", k, b.node)
	return framework.Container{}, nil
}

// suffer lets a fault happen under load.
func (b bystanders) suffer(t *testing.T, s subject, f fault) accident {
	t.Helper()
	victim := b.settle(t, s)
	replaced := func() error { _, err := s.primary(t.Context(), victim); return err }
	if f.replica {
		victim, replaced = b.replica(t, s.(keelson))
	}
	load, err := env.Load(t.Context(), b.clients[s], "-host", s.hosts(), "-pause", think)
	must(t, err)
	control, err := b.control.Load(t.Context(), think)
	must(t, err)
	must(t, errors.Join(load.Flows(t.Context()), control.Flows(t.Context())))
	begin := time.Now()
	end, err := f.begin(t.Context(), s, victim)
	must(t, err)
	eventually(t, replaced)
	must(t, load.Flows(t.Context()))
	if end != nil {
		begin = time.Now()
		must(t, end())
	}
	eventually(t, func() error { return s.whole(t.Context()) })
	a := accident{whole: time.Since(begin)}
	if k, ours := s.(keelson); ours && f.steps != nil {
		pods, err := everywhere(t.Context(), k)
		must(t, err)
		a.steps, err = moments(t.Context(), f.steps, begin, pods...)
		must(t, err)
	}
	must(t, load.Flows(t.Context())) // else a pause that has not ended would not count
	calm, err := control.Report(t.Context())
	must(t, err)
	a.calm = time.Duration(calm.GapMilliseconds) * time.Millisecond
	a.Report, err = load.Report(t.Context())
	must(t, err)
	if _, ours := s.(keelson); ours && a.Check() != nil {
		t.Error(a.Check())
	}
	t.Logf("%s, %s: %+v (undisturbed cluster: %d ms since %s)", f.name, s, a, calm.GapMilliseconds, calm.GapSince.Format(time.TimeOnly+".000"))
	return a
}

// repeat lets a fault happen as often as is asked for. Those of the peer are spread over the runs, so that a slow minute of the machine meets
// both.
func (b bystanders) repeat(t *testing.T, subjects []subject, f fault) map[subject][]accident {
	t.Helper()
	seen, ours, peer := map[subject][]accident{}, subjects[0], subjects[len(subjects)-1]
	for n := range runs {
		seen[ours] = append(seen[ours], b.suffer(t, ours, f))
		if !f.replica && !f.managed && n*peerRuns/runs < (n+1)*peerRuns/runs {
			seen[peer] = append(seen[peer], b.suffer(t, peer, f))
		}
	}
	return seen
}

// TestFailover prints for how long nobody can write when a primary fails or is moved, for a MySQLCluster and for Group
// Replication, and what the loss of a replica costs a MySQLCluster. It fails for a write that was acknowledged and is lost, and for
// nothing that a clock says.
func TestFailover(t *testing.T) {
	ns := namespace(t)
	ours := cluster(t, ns, "ours", 3, nil)
	must(t, env.LetCreateUsers(t.Context(), ours))
	subjects := []subject{keelson{ours}}
	if peerRuns > 0 {
		subjects = append(subjects, groupReplication(t, ns))
	}
	b := bystand(t, ns, subjects...)
	table := []string{
		"| fault | | runs | write gap p50 | p95 | max | bar | undisturbed client p50 | max | busy machine | whole again after p50 | max | acknowledged | lost | two writers |",
		"|" + strings.Repeat("---|", 15),
	}
	var ratios, breakdowns []string
	for _, f := range faults {
		var seen map[subject][]accident
		passed := t.Run(f.name, func(t *testing.T) { seen = b.repeat(t, subjects, f) })
		if passed && len(seen) == 0 {
			continue // -run leaves it out
		}
		if !passed {
			break // the next would begin with a cluster that is not whole
		}
		if f.steps != nil {
			breakdowns = append(breakdowns, fmt.Sprintf("\nStep by step, %s:\n\n%s", f.name, breakdown(f.steps, seen[subjects[0]])))
		}
		bar, medians := f.bar, []float64(nil)
		for _, s := range subjects {
			if len(seen[s]) == 0 {
				continue
			}
			table, medians = append(table, fmt.Sprintf("| %s | %s | %s |", f.name, s, summary(seen[s], bar))), append(medians, ledger.Percentile(gaps(seen[s]), 50).Seconds())
			bar = "" // it is not the peer's
		}
		if len(medians) > 1 {
			ratios = append(ratios, fmt.Sprintf("%s: %.1f", f.name, medians[1]/medians[0]))
		}
	}
	fmt.Println(title(t, "Write gap, four clients that commit a row and wait for "+think+", which is part of each gap") + "\n" + strings.Join(table, "\n"))
	fmt.Print(strings.Join(breakdowns, ""))
	if len(ratios) > 0 {
		fmt.Println("\nGap of " + subjects[1].String() + " by that of " + subjects[0].String() + ", medians: " + strings.Join(ratios, "; "))
	}
}

// TestSwitchover prints for how long one client cannot write while another primary is asked for, on a machine that does nothing else, and which
// step takes how long.
func TestSwitchover(t *testing.T) {
	k := keelson{cluster(t, namespace(t), "alone", 3, nil)}
	pod := env.Application(k.Namespace, "client", k.secret())
	pod.Spec.NodeName = operatorsNode(t)
	application, err := env.Run(t.Context(), pod)
	must(t, err)
	var seen []accident
	for range runs {
		seen = append(seen, move(t, k, application))
	}
	var calms []time.Duration
	for _, a := range seen {
		calms = append(calms, a.calm)
	}
	at := func(all []time.Duration) string {
		return fmt.Sprintf("p50 %.2f s, max %.2f s", ledger.Percentile(all, 50).Seconds(), ledger.Percentile(all, 100).Seconds())
	}
	fmt.Printf("%s\nWrite gap: %s (within 3 s before: %s)\n\n%s", title(t, "Another primary asked for, one client that commits a row and waits for 10ms"),
		at(gaps(seen)), at(calms), breakdown(switchoverSteps, seen))
}

// move makes another instance the primary while one client writes.
func move(t *testing.T, k keelson, application framework.Container) (a accident) {
	t.Helper()
	var before framework.Container
	eventually(t, func() (err error) { before, err = k.primary(t.Context(), framework.Container{}); return err })
	how := []string{"-host", k.hosts(), "-writers", "1", "-rows-only", "-pause", "10ms"}
	// First what the same client waits for when nothing happens. kube-proxy is done with the change before meanwhile: it makes one a second.
	calm, err := env.Load(t.Context(), application, append(how, "-at-most", "3s")...)
	must(t, err)
	undisturbed, err := calm.Wait(t.Context())
	must(t, err)
	a.calm = time.Duration(undisturbed.GapMilliseconds) * time.Millisecond
	load, err := env.Load(t.Context(), application, how...)
	must(t, err)
	must(t, load.Flows(t.Context()))
	begin := time.Now()
	must(t, k.promote(t.Context(), another(before)))
	eventually(t, func() error { _, err := k.primary(t.Context(), before); return err })
	must(t, load.Flows(t.Context()))
	eventually(t, func() error { return k.whole(t.Context()) })
	pods, err := everywhere(t.Context(), k)
	must(t, err)
	a.steps, err = moments(t.Context(), switchoverSteps, begin, pods...)
	must(t, errors.Join(err, load.Flows(t.Context()))) // else a pause that has not ended would not count
	a.Report, err = load.Report(t.Context())
	must(t, errors.Join(err, a.Check()))
	return a
}

// summary is a row of the table.
func summary(all []accident, bar string) string {
	var calms, wholes []time.Duration
	var acknowledged, lost, busy int
	var both int64
	for _, a := range all {
		calms, wholes = append(calms, a.calm), append(wholes, a.whole)
		acknowledged, lost, both = acknowledged+a.Acknowledged, lost+a.Missing, max(both, a.OverlapMilliseconds)
		if a.calm > patience {
			busy++
		}
	}
	at := func(d []time.Duration, p int) string { return fmt.Sprintf("%.2f s", ledger.Percentile(d, p).Seconds()) }
	gaps := gaps(all)
	return fmt.Sprintf("%d | %s | %s | %s | %s | %s | %s | %d of %d | %s | %s | %d | %d | %d ms", len(all), at(gaps, 50), at(gaps, 95), at(gaps, 100), bar,
		at(calms, 50), at(calms, 100), busy, len(all), at(wholes, 50), at(wholes, 100), acknowledged, lost, both)
}

func gaps(all []accident) []time.Duration {
	gaps := make([]time.Duration, 0, len(all))
	for _, a := range all {
		gaps = append(gaps, time.Duration(a.GapMilliseconds)*time.Millisecond)
	}
	return gaps
}
