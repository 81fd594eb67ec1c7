// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// The API server answers the operator slowly, then too slowly to renew the Lease, and then not at all. One operator
// process outlives all of it, and replaces a killed primary before and afterwards.
func TestChaosSlowAPIServer(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)
	withoutOperator(t)
	o := startRelayedOperator(t)
	leads(t, relayedName+"_")
	// A killed mysqld resumes its role within a second unless an operator is already watching it.
	must(t, env.Promote(t.Context(), now, naming.Instance(c.Name, 1)))
	now = hasInstances(t, c, 3)

	for _, step := range []struct {
		name      string
		threshold time.Duration
		run       func(*testing.T, *mysqlv1.MySQLCluster)
	}{
		{"the primary is killed while requests take 2 s", 30 * time.Second, o.primaryKilledWithLatency},
		{"requests take 8 s", noGap, o.losesLease},
		{"the API server stops for three minutes", noGap, o.outlivesOutage},
		// After an outage, the EndpointSlice controller and kube-proxy need up to a minute each to watch again.
		{"the primary is killed right afterwards", 0, o.primaryKilledAfterOutage},
	} {
		if !t.Run(step.name, func(t *testing.T) {
			a.within(step.threshold).underLoad(t, func() { step.run(t, now) })
		}) {
			return
		}
		now = read(t, now)
	}
	equalSets(t, ready(t, c, 4*time.Minute))
	pod := &corev1.Pod{}
	must(t, env.Get(t.Context(), client.ObjectKey{Namespace: naming.OperatorNamespace, Name: relayedName}, pod))
	restarts := pod.Status.ContainerStatuses[0].RestartCount
	if t.Logf("restarts of the operator: %d", restarts); restarts != 0 || o.metric(t, processStart) != o.started {
		t.Errorf("the operator has restarted: %+v", pod.Status.ContainerStatuses)
	}
}

const (
	relayedName  = "relayed"
	processStart = "process_start_time_seconds"
	leaderStatus = "leader_election_master_status"
)

// relayedOperator is an operator pod that reaches the API server through a relay.
type relayedOperator struct {
	relay   *framework.Relay
	metrics string // URL
	started float64
}

func startRelayedOperator(t *testing.T) relayedOperator {
	t.Helper()
	relay, err := framework.StartRelay(t.Context(), env.APIServer())
	must(t, err)
	// The API server's certificate has this name, but not the relay's address.
	const host, metricsPort = "kubernetes.default.svc", "8443"
	anOperator(t, relayedName, func(s *corev1.PodSpec) {
		s.HostAliases = []corev1.HostAlias{{IP: relay.Address.Addr().String(), Hostnames: []string{host}}}
		manager := &s.Containers[0]
		manager.Env = append(manager.Env, corev1.EnvVar{Name: "KUBERNETES_SERVICE_HOST", Value: host},
			corev1.EnvVar{Name: "KUBERNETES_SERVICE_PORT", Value: strconv.Itoa(int(relay.Address.Port()))})
		// Authenticating a scrape would need the API server.
		manager.Args = append(manager.Args, "--metrics-bind-address=:"+metricsPort, "--metrics-secure=false")
	})
	t.Cleanup(func() { // runs before the pod is deleted
		if t.Failed() {
			dumpLogs(context.WithoutCancel(t.Context()), t, naming.OperatorNamespace)
		}
	})
	o := relayedOperator{relay: relay, metrics: "http://" + net.JoinHostPort(address(t, naming.OperatorNamespace, relayedName), metricsPort) + "/metrics"}
	o.started = o.metric(t, processStart)
	return o
}

// metric returns the value of a metric that has one series.
func (o relayedOperator) metric(t *testing.T, name string) (value float64) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, o.metrics, nil)
		must(t, err)
		response, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 5 * time.Second}).Do(request)
		if err != nil {
			return err
		}
		defer func() { _ = response.Body.Close() }()
		text, err := io.ReadAll(response.Body)
		found := regexp.MustCompile(`(?m)^` + name + `(?:\{.*\})? (\S+)$`).FindSubmatch(text)
		if found == nil {
			return errors.Join(fmt.Errorf("the operator has no metric %s", name), err)
		}
		value, err = strconv.ParseFloat(string(found[1]), 64)
		return err
	})
	return value
}

// awaitLeaderStatus waits until the operator says that it is the leader (1) or a standby (0).
func (o relayedOperator) awaitLeaderStatus(t *testing.T, want float64) {
	t.Helper()
	eventually(t, time.Minute, func() error {
		if got := o.metric(t, leaderStatus); got != want {
			return fmt.Errorf("%s is %v, want %v", leaderStatus, got, want)
		}
		return nil
	})
}

// reconciles returns the number of reconciles of clusters, and their total time in seconds.
func (o relayedOperator) reconciles(t *testing.T) (count, seconds float64) {
	t.Helper()
	return o.metric(t, "mysql_operator_reconcile_duration_seconds_count"), o.metric(t, "mysql_operator_reconcile_duration_seconds_sum")
}

// failsOver kills the primary's mysqld, and logs how long the operator takes to replace it.
func (o relayedOperator) failsOver(t *testing.T, c *mysqlv1.MySQLCluster, threshold time.Duration) {
	t.Helper()
	countBefore, secondsBefore := o.reconciles(t)
	killed := killUntilReplaced(t, c)
	took(t, "another primary is open", killed, threshold)
	ready(t, c, 4*time.Minute)
	count, seconds := o.reconciles(t)
	t.Logf("%.0f reconciles took %.2f s on average", count-countBefore, (seconds-secondsBefore)/(count-countBefore))
}

// killUntilReplaced returns the time of the kill that caused a failover. If the operator is in a slow reconcile, mysqld
// restarts before an election begins, and remains the primary.
func killUntilReplaced(t *testing.T, c *mysqlv1.MySQLCluster) (killed time.Time) {
	t.Helper()
	for range 3 {
		signal(t, c, c.Status.HA.Primary, "KILL")
		killed = time.Now()
		var remains error
		eventually(t, 2*time.Minute, func() error {
			now, err := env.Read(t.Context(), c)
			if err != nil {
				return err
			}
			remains = framework.Replaced(c, now)
			available := meta.FindStatusCondition(now.Status.Conditions, string(mysqlv1.ConditionAvailable))
			if framework.Healthy(now) == nil && available.LastTransitionTime.After(killed) {
				return nil
			}
			return remains
		})
		if remains == nil {
			return killed
		}
		t.Logf("%s restarted before it was replaced", c.Status.HA.Primary)
	}
	t.Fatalf("%s is still the primary after three kills", c.Status.HA.Primary)
	return killed
}

func (o relayedOperator) primaryKilledWithLatency(t *testing.T, c *mysqlv1.MySQLCluster) {
	o.relay.Delay(2 * time.Second)
	o.failsOver(t, c, 25*time.Second)
}

func (o relayedOperator) losesLease(t *testing.T, c *mysqlv1.MySQLCluster) {
	o.relay.Delay(8 * time.Second)
	o.awaitLeaderStatus(t, 0)
	must(t, o.relay.Flush(t.Context())) // the writes of its term
	// A leader would recreate this object, even with slow requests.
	budget := &policyv1.PodDisruptionBudget{Namespace: c.Namespace, Name: naming.PDB(c.Name)}
	must(t, env.Delete(t.Context(), budget))
	exists := func() error { return env.Get(t.Context(), client.ObjectKeyFromObject(budget), budget) }
	lasts(t, func() error {
		if err, status := exists(), o.metric(t, leaderStatus); !apierrors.IsNotFound(err) || status != 0 {
			return errors.Join(fmt.Errorf("%s is %v and the PodDisruptionBudget exists: %t; want neither", leaderStatus, status, err == nil), err)
		}
		return nil
	})
	o.relay.Delay(0)
	recovered := time.Now()
	o.awaitLeaderStatus(t, 1)
	took(t, "it leads again", recovered, 15*time.Second) // requests that were already delayed block the connection
	eventually(t, time.Minute, exists)
}

func (o relayedOperator) outlivesOutage(t *testing.T, c *mysqlv1.MySQLCluster) {
	undo, err := framework.StopAPI(context.WithoutCancel(t.Context()))
	must(t, err)
	start := once(t, undo)
	o.awaitLeaderStatus(t, 0)
	for range 3 * time.Minute / lasting {
		lasts(t, func() error {
			if _, err := env.Read(t.Context(), c); err == nil || o.metric(t, leaderStatus) != 0 {
				return errors.New("the API server answers, or the operator leads without it")
			}
			return nil
		})
	}
	start()
	recovered := time.Now()
	o.awaitLeaderStatus(t, 1)
	took(t, "it leads again", recovered, 20*time.Second) // includes the start of the API server
}

func (o relayedOperator) primaryKilledAfterOutage(t *testing.T, c *mysqlv1.MySQLCluster) {
	o.failsOver(t, c, 15*time.Second)
}

// The primary is killed just as the leader's pod is deleted, as can happen during a rollout of the operator.
func TestChaosPrimaryKilledDuringHandover(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	a := application(t, c)
	withoutOperator(t)
	names := []string{"first", "second", "third", "fourth", "fifth"}
	anOperator(t, names[0], func(*corev1.PodSpec) {})
	for i, standby := range names[1:] {
		leads(t, names[i]+"_")
		anOperator(t, standby, func(*corev1.PodSpec) {})
		if !t.Run("the "+names[i]+" leader is deleted", func(t *testing.T) {
			a.within(5*time.Second).underLoad(t, func() {
				must(t, env.Delete(t.Context(), &corev1.Pod{Namespace: naming.OperatorNamespace, Name: names[i]}))
				signal(t, now, now.Status.HA.Primary, "KILL")
				replaced(t, now)
				now = ready(t, now, 4*time.Minute)
			})
			equalSets(t, now)
		}) {
			return
		}
	}
}
