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
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// subject is a system under test: three servers, one of which accepts writes.
type subject interface {
	fmt.Stringer
	// hosts returns where clients write, and secret the name of the Secret with their credentials.
	hosts() string
	secret() string
	// primary returns the server that accepts writes, unless it is the one named.
	primary(ctx context.Context, not framework.Container) (framework.Container, error)
	// promote makes another server the primary.
	promote(ctx context.Context, to framework.Container) error
	// healthy returns an error unless all three servers are members and up to date.
	healthy(ctx context.Context) error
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

func (k keelson) healthy(ctx context.Context) error { return healthy(ctx, k.MySQLCluster) }

// fault is injected into a server under load.
type fault struct {
	name string
	// threshold is the target for the write gap of a MySQLCluster.
	threshold string
	// steps are the phases whose durations are read from the logs.
	steps []step
	// replica is true if the fault affects a replica. Such faults are measured only on a MySQLCluster, where each write
	// waits for the in-sync replicas.
	replica bool
	// managed is true if the fault needs an instance manager, which plain servers do not have.
	managed bool
	// writers is the number of further clients, which write at full speed until the new primary accepts writes.
	writers int
	// begin injects the fault. It returns a function that removes the fault, or nil if there is nothing to remove.
	begin func(ctx context.Context, s subject, victim framework.Container) (end func() error, err error)
}

var faults = []fault{
	{name: "mysqld killed", threshold: "p50 1 s, max 3 s", begin: killed},
	{name: "mysqld killed under 48 writers", threshold: "twice the idle p50", writers: 48, begin: killed},
	{name: "mysqld stopped (SIGSTOP)", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return func() error { return env.SignalMysqld(ctx, p, "CONT") }, env.SignalMysqld(ctx, p, "STOP")
	}},
	{name: "pod deleted without grace", threshold: "p50 2 s, max 5 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return nil, deleted(ctx, p, client.GracePeriodSeconds(0))
	}},
	// Deleting a pod without killing it leaves two seconds for a switchover, even with a grace period of zero.
	{name: "container killed with its pod", threshold: "p50 2 s, max 5 s", managed: true, begin: killedWithPod},
	// This is equivalent to an eviction. A drain cordons the node first and then deletes the pod.
	{name: "pod deleted", threshold: "p50 0.3 s, max 1 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		return nil, deleted(ctx, p)
	}},
	{name: "node drained", threshold: "p50 0.3 s, max 1 s", begin: func(ctx context.Context, _ subject, p framework.Container) (func() error, error) {
		node, err := env.Node(ctx, p.Namespace, p.Pod)
		if err != nil {
			return nil, err
		}
		return framework.Drain(ctx, node, appsv1.StatefulSetPodNameLabel+"="+p.Pod)
	}},
	{name: "switchover requested", threshold: "p50 0.3 s, max 1 s", steps: switchoverSteps, begin: func(ctx context.Context, s subject, p framework.Container) (func() error, error) {
		return nil, s.promote(ctx, another(p))
	}},
	{name: "node partitioned", threshold: "p50 5 s, max 8 s", begin: partitioned},
	{name: "a replica's mysqld killed", threshold: "0.3 s", replica: true, steps: shrinkSteps, begin: killed},
	{name: "a replica's container killed with its pod", threshold: "4 s", replica: true, begin: killedWithPod},
	{name: "a replica's node partitioned", threshold: "4 s", replica: true, begin: partitioned},
	// `kubectl mysql restart` deletes the pod in this way, after checking that all other instances are in sync.
	{name: "a replica restarted as planned", threshold: "0", replica: true, begin: func(ctx context.Context, _ subject, r framework.Container) (func() error, error) {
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
	return env.Delete(ctx, &corev1.Pod{Namespace: victim.Namespace, Name: victim.Pod}, options...)
}

func partitioned(ctx context.Context, _ subject, victim framework.Container) (func() error, error) {
	node, err := env.Node(ctx, victim.Namespace, victim.Pod)
	if err != nil {
		return nil, err
	}
	return framework.Partition(ctx, node)
}

// another returns the server that follows the given one.
func another(p framework.Container) framework.Container {
	name := p.Pod[:strings.LastIndex(p.Pod, "-")]
	next := (int(p.Pod[len(p.Pod)-1]-'0') + 1) % 3
	p.Pod = fmt.Sprintf("%s-%d", name, next)
	return p
}

// outcome is the result of one fault.
type outcome struct {
	ledger.Report
	healthy time.Duration // from the fault, or its removal, until all three servers are members again
	// baseline is the longest write gap of the control client, which is caused by the test machine.
	baseline time.Duration
	// steps holds the end time of each of the fault's steps.
	steps []time.Time
}

// busyThreshold is the write gap of the control client above which a run is counted as run on a busy machine.
const busyThreshold = 200 * time.Millisecond

// thinkTime is the pause after each commit. Without it, the clients would use every CPU of a machine that runs all
// nodes, and the write gap would measure CPU contention.
const thinkTime = "100ms"

// observers run on the one node that no fault affects: the clients, a single-instance control cluster and the operator.
type observers struct {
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

func newObservers(t *testing.T, ns string, subjects ...subject) observers {
	t.Helper()
	b := observers{node: operatorsNode(t), clients: map[subject]framework.Container{}}
	baseline := cluster(t, ns, "calm", 1, func(s *mysqlv1.MySQLClusterSpec) {
		s.Placement.NodeSelector = map[string]string{corev1.LabelHostname: b.node}
	})
	var err error
	b.control, err = env.Control(t.Context(), baseline, b.node)
	must(t, err)
	for _, s := range subjects {
		pod := env.Application(ns, "client-of-"+s.secret(), s.secret())
		pod.Spec.NodeName = b.node
		b.clients[s], err = env.Run(t.Context(), pod)
		must(t, err)
	}
	return b
}

// settle waits until the subject is healthy, and moves its primary away from the observers' node.
func (b observers) settle(t *testing.T, s subject) framework.Container {
	t.Helper()
	for range 3 {
		var p framework.Container
		eventually(t, func() (err error) {
			if err = s.healthy(t.Context()); err == nil {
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

// replica returns a replica outside the observers' node, and a function that checks whether the cluster has removed it
// from the in-sync set.
func (b observers) replica(t *testing.T, k keelson) (framework.Container, func() error) {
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

// inject runs a fault under load.
func (b observers) inject(t *testing.T, s subject, f fault) outcome {
	t.Helper()
	victim := b.settle(t, s)
	replaced := func() error { _, err := s.primary(t.Context(), victim); return err }
	if f.replica {
		victim, replaced = b.replica(t, s.(keelson))
	}
	stopWriters := b.startWriters(t, s, f.writers)
	load, err := env.Load(t.Context(), b.clients[s], "-host", s.hosts(), "-pause", thinkTime)
	must(t, err)
	control, err := b.control.Load(t.Context(), thinkTime)
	must(t, err)
	must(t, errors.Join(load.Flows(t.Context()), control.Flows(t.Context())))
	begin := time.Now()
	end, err := f.begin(t.Context(), s, victim)
	must(t, err)
	eventually(t, replaced)
	must(t, load.Flows(t.Context()))
	stopWriters()
	if end != nil {
		begin = time.Now()
		must(t, end())
	}
	eventually(t, func() error { return s.healthy(t.Context()) })
	a := outcome{healthy: time.Since(begin)}
	if k, ours := s.(keelson); ours && f.steps != nil {
		pods, err := allPods(t.Context(), k)
		must(t, err)
		a.steps, err = stepTimes(t.Context(), f.steps, begin, pods...)
		must(t, err)
	}
	must(t, load.Flows(t.Context())) // otherwise a gap that is still open would not be measured
	baseline, err := control.Report(t.Context())
	must(t, err)
	a.baseline = time.Duration(baseline.GapMilliseconds) * time.Millisecond
	a.Report, err = load.Report(t.Context())
	must(t, err)
	if _, ours := s.(keelson); ours && a.Check() != nil {
		t.Error(a.Check())
	}
	t.Logf("%s, %s: %+v (undisturbed cluster: %d ms since %s)", f.name, s, a, baseline.GapMilliseconds, baseline.GapSince.Format(time.TimeOnly+".000"))
	return a
}

// repeat injects a fault the configured number of times. The runs of the alternative are interleaved, so that machine
// load affects both equally.
func (b observers) repeat(t *testing.T, subjects []subject, f fault) map[subject][]outcome {
	t.Helper()
	seen, ours, peer := map[subject][]outcome{}, subjects[0], subjects[len(subjects)-1]
	for n := range runs {
		seen[ours] = append(seen[ours], b.inject(t, ours, f))
		if !f.replica && !f.managed && n*peerRuns/runs < (n+1)*peerRuns/runs {
			seen[peer] = append(seen[peer], b.inject(t, peer, f))
		}
	}
	return seen
}

// TestFailover prints the write gap when a primary fails or is moved, for a MySQLCluster and for Group Replication, and
// the gap when a MySQLCluster loses a replica. It fails if an acknowledged write is lost, but never because of a
// timing.
func TestFailover(t *testing.T) {
	ns := namespace(t)
	ours := cluster(t, ns, "ours", 3, withOneGiB)
	must(t, env.LetCreateUsers(t.Context(), ours))
	subjects := []subject{keelson{ours}}
	if peerRuns > 0 {
		subjects = append(subjects, groupReplication(t, ns))
	}
	b := newObservers(t, ns, subjects...)
	table := []string{
		"| fault | | runs | write gap p50 | p95 | max | threshold | undisturbed client p50 | max | busy machine | fully recovered after p50 | max | acknowledged | lost | two writers |",
		"|" + strings.Repeat("---|", 15),
	}
	var ratios, breakdowns []string
	for _, f := range faults {
		var seen map[subject][]outcome
		passed := t.Run(f.name, func(t *testing.T) { seen = b.repeat(t, subjects, f) })
		if passed && len(seen) == 0 {
			continue // excluded by -run
		}
		if !passed {
			break // the next fault would start on an unhealthy cluster
		}
		if f.steps != nil {
			breakdowns = append(breakdowns, fmt.Sprintf("\nStep by step, %s:\n\n%s", f.name, breakdown(f.steps, seen[subjects[0]])))
		}
		threshold, medians := f.threshold, []float64(nil)
		for _, s := range subjects {
			if len(seen[s]) == 0 {
				continue
			}
			table, medians = append(table, fmt.Sprintf("| %s | %s | %s |", f.name, s, summary(seen[s], threshold))), append(medians, ledger.Percentile(gaps(seen[s]), 50).Seconds())
			threshold = "" // applies only to the MySQLCluster
		}
		if len(medians) > 1 {
			ratios = append(ratios, fmt.Sprintf("%s: %.1f", f.name, medians[1]/medians[0]))
		}
	}
	fmt.Println(title(t, "Write gap, four clients that commit a row and wait for "+thinkTime+", which is part of each gap") + "\n" + strings.Join(table, "\n"))
	fmt.Print(strings.Join(breakdowns, ""))
	if len(ratios) > 0 {
		fmt.Println("\nGap of " + subjects[1].String() + " divided by that of " + subjects[0].String() + ", medians: " + strings.Join(ratios, "; "))
	}
}

// TestSwitchover prints the write gap of one client during a requested switchover on an idle machine, and the duration
// of each step.
func TestSwitchover(t *testing.T) {
	k := keelson{cluster(t, namespace(t), "alone", 3, nil)}
	pod := env.Application(k.Namespace, "client", k.secret())
	pod.Spec.NodeName = operatorsNode(t)
	application, err := env.Run(t.Context(), pod)
	must(t, err)
	var seen []outcome
	for range runs {
		seen = append(seen, move(t, k, application))
	}
	var baselines []time.Duration
	for _, a := range seen {
		baselines = append(baselines, a.baseline)
	}
	at := func(all []time.Duration) string {
		return fmt.Sprintf("p50 %.2f s, max %.2f s", ledger.Percentile(all, 50).Seconds(), ledger.Percentile(all, 100).Seconds())
	}
	fmt.Printf("%s\nWrite gap: %s (within 3 s before: %s)\n\n%s", title(t, "Requested switchover, one client that commits a row and waits for 10ms"),
		at(gaps(seen)), at(baselines), breakdown(switchoverSteps, seen))
}

// move performs a switchover while one client writes.
func move(t *testing.T, k keelson, application framework.Container) (a outcome) {
	t.Helper()
	var before framework.Container
	eventually(t, func() (err error) { before, err = k.primary(t.Context(), framework.Container{}); return err })
	how := []string{"-host", k.hosts(), "-writers", "1", "-rows-only", "-pause", "10ms"}
	// Measure the baseline first. This also lets kube-proxy finish the previous change; it syncs once a second.
	baseline, err := env.Load(t.Context(), application, append(how, "-at-most", "3s")...)
	must(t, err)
	undisturbed, err := baseline.Wait(t.Context())
	must(t, err)
	a.baseline = time.Duration(undisturbed.GapMilliseconds) * time.Millisecond
	load, err := env.Load(t.Context(), application, how...)
	must(t, err)
	must(t, load.Flows(t.Context()))
	begin := time.Now()
	must(t, k.promote(t.Context(), another(before)))
	eventually(t, func() error { _, err := k.primary(t.Context(), before); return err })
	must(t, load.Flows(t.Context()))
	eventually(t, func() error { return k.healthy(t.Context()) })
	pods, err := allPods(t.Context(), k)
	must(t, err)
	a.steps, err = stepTimes(t.Context(), switchoverSteps, begin, pods...)
	must(t, errors.Join(err, load.Flows(t.Context()))) // otherwise a gap that is still open would not be measured
	a.Report, err = load.Report(t.Context())
	must(t, errors.Join(err, a.Check()))
	return a
}

// summary formats a row of the table.
func summary(all []outcome, threshold string) string {
	var baselines, recoveries []time.Duration
	var acknowledged, missing, busy int
	var both int64
	for _, a := range all {
		baselines, recoveries = append(baselines, a.baseline), append(recoveries, a.healthy)
		acknowledged, missing, both = acknowledged+a.Acknowledged, missing+a.Missing, max(both, a.OverlapMilliseconds)
		if a.baseline > busyThreshold {
			busy++
		}
	}
	at := func(d []time.Duration, p int) string { return fmt.Sprintf("%.2f s", ledger.Percentile(d, p).Seconds()) }
	gaps := gaps(all)
	return fmt.Sprintf("%d | %s | %s | %s | %s | %s | %s | %d of %d | %s | %s | %d | %d | %d ms", len(all), at(gaps, 50), at(gaps, 95), at(gaps, 100), threshold,
		at(baselines, 50), at(baselines, 100), busy, len(all), at(recoveries, 50), at(recoveries, 100), acknowledged, missing, both)
}

func gaps(all []outcome) []time.Duration {
	gaps := make([]time.Duration, 0, len(all))
	for _, a := range all {
		gaps = append(gaps, time.Duration(a.GapMilliseconds)*time.Millisecond)
	}
	return gaps
}
