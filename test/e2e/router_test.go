// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	autoscalingv2 "k8s.io/api/autoscaling/v2"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
	"github.com/keelson-dev/mysql-operator/test/load/ledger"
)

// disconnectLimit is how long a client may wait on a primary that has failed.
const disconnectLimit = 10 * time.Second

// routerClient runs the mysql client through the router: $0 is the host, $1 the port and $2 the TLS mode.
const routerClient = `MYSQL_PWD=$(cat /app/password) mysql --no-defaults --skip-reconnect --connect-timeout=40 -N -B ` +
	`-h "$0" -P "$1" --ssl-mode="$2" --ssl-ca=/app/ca.crt -u "$(cat /app/username)" "$(cat /app/database)"`

// routed is an application that connects through the router.
type routed struct {
	app
	host, sslMode string
}

// withRouter creates a cluster with a router, and an application that is the only client that its policies admit.
func withRouter(t *testing.T, name string, router *mysqlv1.RouterSpec) (*mysqlv1.MySQLCluster, routed) {
	t.Helper()
	c := manifest(t, namespace(t), name)
	admitted := map[string]string{"client": "admitted"}
	c.Spec.Router = router
	c.Spec.NetworkPolicy.Clients = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: admitted}}}
	must(t, env.Create(t.Context(), c))
	ready(t, c, 4*time.Minute)
	pod := env.Application(c.Namespace, c.Name+"-application", naming.SecretApp(c.Name))
	pod.Labels = admitted
	container, err := env.Run(t.Context(), pod)
	must(t, err)
	r := routed{app{Container: container, cluster: c.Name}, naming.ServiceHost(c.Namespace, naming.Router(c.Name)), "VERIFY_IDENTITY"}
	c = becomes(t, c, time.Minute, state{mysqlv1.ConditionRouterReady, metav1.ConditionTrue, ""})
	r.reaches(t, naming.PortRouterWrites, c.Status.HA.Primary)
	return c, r
}

func (r routed) query(ctx context.Context, port int, statements string) (string, error) {
	return r.execute(ctx, "sh", "-c", routerClient+` -e "$3"`, r.host, strconv.Itoa(port), r.sslMode, statements)
}

// reaches waits until a series of new connections reaches exactly the given instances.
func (r routed) reaches(t *testing.T, port int, want ...string) {
	t.Helper()
	slices.Sort(want)
	eventually(t, time.Minute, func() error {
		out, err := r.execute(t.Context(), "sh", "-ec", `for n in 1 2 3 4 5 6 7 8; do `+routerClient+` -e 'SELECT @@hostname'; done`,
			r.host, strconv.Itoa(port), r.sslMode)
		if got := slices.Compact(slices.Sorted(strings.FieldsSeq(out))); err == nil && !slices.Equal(got, want) {
			err = fmt.Errorf("port %d reaches %v, want %v", port, got, want)
		}
		return err
	})
}

// waitingClient starts a statement that takes half an hour, and returns once an instance runs it. The channel receives
// the client's result.
func (r routed) waitingClient(t *testing.T, c *mysqlv1.MySQLCluster, port int) <-chan error {
	t.Helper()
	statement, result := fmt.Sprintf("SELECT SLEEP(1800), %d", time.Now().UnixNano()), make(chan error, 1)
	go func() {
		_, err := r.query(t.Context(), port, statement)
		result <- err
	}()
	eventually(t, time.Minute, func() error {
		for _, i := range c.Status.Instances {
			if strings.Contains(mustLocal(t, c.Namespace, i.Name, "SHOW PROCESSLIST"), statement) {
				return nil
			}
		}
		return fmt.Errorf("no instance runs %s", statement)
	})
	return result
}

// recoversFrom verifies that a client that waits on the primary is disconnected in time after the fault, and that its
// next connection can write, without a retry.
func (r routed) recoversFrom(t *testing.T, c *mysqlv1.MySQLCluster, fault func()) {
	t.Helper()
	waiting := r.waitingClient(t, c, naming.PortRouterWrites)
	begin := time.Now()
	fault()
	select {
	case err := <-waiting:
		lasted := time.Since(begin)
		t.Logf("disconnected after %s", lasted.Round(100*time.Millisecond))
		if err == nil || !strings.Contains(err.Error(), "ERROR 2013") || lasted > disconnectLimit {
			t.Errorf("got %v after %s, want a lost connection within %s", err, lasted, disconnectLimit)
		}
	case <-time.After(time.Minute):
		t.Fatal("the client still waits after a minute")
	}
	got, err := r.query(t.Context(), naming.PortRouterWrites, "CREATE TABLE afterwards (id INT PRIMARY KEY); SELECT @@hostname")
	must(t, err)
	t.Logf("the next connection had written to %s after %s", got, time.Since(begin).Round(100*time.Millisecond))
	if got == c.Status.HA.Primary {
		t.Errorf("%s is still the primary", got)
	}
}

func routerPods(t *testing.T, c *mysqlv1.MySQLCluster) []corev1.Pod {
	t.Helper()
	list := &corev1.PodList{}
	must(t, env.List(t.Context(), list, client.InNamespace(c.Namespace), client.MatchingLabels{naming.LabelRouterOf: c.Name}))
	return list.Items
}

func hasRouters(t *testing.T, c *mysqlv1.MySQLCluster, n int32, atMost time.Duration) {
	t.Helper()
	eventually(t, atMost, func() error { return env.HasRouters(t.Context(), c, n) })
}

func stillWaits(t *testing.T, waiting <-chan error) {
	t.Helper()
	select {
	case err := <-waiting:
		t.Errorf("a session was closed: %v", err)
	default:
	}
}

func TestRouter(t *testing.T) {
	c, r := withRouter(t, "three_instances", framework.Router())
	hasRouters(t, c, 2, time.Minute)
	t.Run("switchover under load", func(t *testing.T) { routedSwitchover(t, c, r) })
	t.Run("sessions move", func(t *testing.T) { sessionsMove(t, c, r) })
	expectNoWarnings(t, c)
	t.Run("the operator and a router are killed during a move", func(t *testing.T) { killedDuringAMove(t, ready(t, c, time.Minute), r) })
	t.Run("frozen primary", func(t *testing.T) {
		now := ready(t, c, time.Minute)
		r.recoversFrom(t, now, func() { signal(t, now, now.Status.HA.Primary, "STOP") })
		signal(t, now, now.Status.HA.Primary, "CONT")
		ready(t, c, 3*time.Minute)
	})
	t.Run("scaling keeps sessions", func(t *testing.T) {
		now := ready(t, c, time.Minute)
		writer, reader := r.waitingClient(t, now, naming.PortRouterWrites), r.waitingClient(t, now, naming.PortRouterReads)
		mergePatch(t, now.DeepCopy(), `{"spec":{"readReplicas":1}}`)
		eventually(t, 3*time.Minute, func() error {
			got, err := r.query(t.Context(), naming.PortRouterReads, "SELECT @@hostname")
			if err == nil && got != naming.ReadReplica(c.Name, 0) {
				err = fmt.Errorf("reads reach %s and not yet the read replica", got)
			}
			return err
		})
		stillWaits(t, writer)
		stillWaits(t, reader)
		if pods := routerPods(t, c); len(pods) != 2 {
			t.Errorf("there are %d router pods, want the 2 from before", len(pods))
		}
	})
	t.Run("terminating pods drain", func(t *testing.T) { routersDrain(t, c, r) })
	t.Run("removal", func(t *testing.T) {
		mergePatch(t, c.DeepCopy(), `{"spec":{"router":null}}`)
		eventually(t, 2*time.Minute, func() error {
			if pods := routerPods(t, c); len(pods) > 0 {
				return fmt.Errorf("%d router pods are left", len(pods))
			}
			return nil
		})
	})
}

// routedSwitchover compares the router with -rw during the same switchover, whose length depends on the machine.
func routedSwitchover(t *testing.T, c *mysqlv1.MySQLCluster, r routed) {
	r.reaches(t, naming.PortRouterReads, replicas(c)...)
	load, err := env.Load(t.Context(), r.Container, "-host", r.host, "-pause", "50ms", "-writers", "2")
	must(t, err)
	var direct ledger.Report
	got := verifyLoad(t, load, func(*framework.Load) {
		direct = verifyLoad(t, r.load(t, "-table", "direct", "-pause", "50ms", "-writers", "2"), func(*framework.Load) { lead(t, c, aReplica(c)) })
	})
	checkWriteGap(t, time.Duration(direct.GapMilliseconds)*time.Millisecond, t.Name(), got, 0)
	if t.Failed() {
		dumpLogs(t.Context(), t, c.Namespace) // later subtests delete the router pods
	}
	r.reaches(t, naming.PortRouterReads, replicas(ready(t, c, time.Minute))...)
}

// sessionsMove checks sessions that never reconnect, beside a pool.
func sessionsMove(t *testing.T, c *mysqlv1.MySQLCluster, r routed) {
	c = ready(t, c, time.Minute)
	r.reaches(t, naming.PortRouterReads, replicas(c)...)
	clients, err := env.Requests(t.Context(), r.Container, "-host", r.host)
	must(t, err)
	defer func() { must(t, clients.Stop(t.Context())) }()
	_, err = clients.Settle(t.Context())
	must(t, err)
	r.keepsSessions(t, c, func() { lead(t, c, aReplica(c)) })
	got, err := clients.Settle(t.Context())
	must(t, err)
	if t.Logf("the write gap is %s", got.Gap); len(got.Errors) > 0 {
		t.Errorf("requests have failed: %v", got.Errors)
	}
}

// keepsSessions checks that sessions of both ports, which are idle while during runs and never reconnect, keep their
// state. There are enough readers to be on both of two replicas.
func (r routed) keepsSessions(t *testing.T, c *mysqlv1.MySQLCluster, during func()) {
	t.Helper()
	proceed := fmt.Sprint("/tmp/proceed-", time.Now().UnixNano())
	var sessions sync.WaitGroup
	defer sessions.Wait()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel() // otherwise a failure would wait for the sessions forever
	ports := []int{naming.PortRouterWrites, naming.PortRouterReads, naming.PortRouterReads, naming.PortRouterReads}
	for _, port := range ports {
		sessions.Go(func() {
			got, err := r.execute(ctx, "sh", "-c", `{ echo "SET @kept = 7, sql_mode = 'ANSI_QUOTES';"; `+
				`until [ -e "$3" ]; do sleep 0.5; done; echo 'SELECT @kept, @@sql_mode, @@read_only;'; } | `+routerClient,
				r.host, strconv.Itoa(port), r.sslMode, proceed)
			if want := fmt.Sprint("7\tANSI_QUOTES\t", port-naming.PortRouterWrites); ctx.Err() == nil && (err != nil || got != want) {
				t.Errorf("a session of port %d answers %q (%v), want %q", port, got, err, want)
			}
		})
	}
	eventually(t, time.Minute, func() error {
		found := ""
		for _, i := range c.Status.Instances {
			found += mustLocal(t, c.Namespace, i.Name, "SELECT VARIABLE_NAME FROM performance_schema.user_variables_by_thread")
		}
		if n := strings.Count(found, "kept"); n != len(ports) {
			return fmt.Errorf("%d of %d sessions have begun", n, len(ports))
		}
		return nil
	})
	during()
	_, err := r.execute(t.Context(), "touch", proceed)
	must(t, err)
	deadline := time.AfterFunc(time.Minute, func() {
		t.Error("a session has not answered within a minute")
		cancel()
	})
	defer deadline.Stop()
	sessions.Wait()
}

func addedRouterMovesSessions(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { s.Router = framework.Router() })
	hasRouters(t, c, mysqlv1.DefaultRouterReplicas, time.Minute)
	sessionsMove(t, c, routed{a, naming.ServiceHost(c.Namespace, naming.Router(c.Name)), "VERIFY_IDENTITY"})
}

// killedDuringAMove keeps a transaction busy, so that the move lasts a second.
func killedDuringAMove(t *testing.T, c *mysqlv1.MySQLCluster, r routed) {
	load, err := env.Load(t.Context(), r.Container, "-host", r.host, "-table", "killed", "-pause", "50ms", "-writers", "4")
	must(t, err)
	verifyLoad(t, load, func(*framework.Load) {
		var busy sync.WaitGroup
		defer busy.Wait()
		busy.Go(func() {
			_, _ = r.query(t.Context(), naming.PortRouterWrites, "BEGIN;"+strings.Repeat("DO SLEEP(0.1);", 100)) // it is closed
		})
		pod := &routerPods(t, c)[0]
		must(t, env.Promote(t.Context(), c, aReplica(c)))
		eventually(t, time.Minute, func() error {
			if ha := read(t, c).Status.HA; ha.Step == "" && ha.Primary == c.Status.HA.Primary {
				return errors.New("the switchover has not begun")
			}
			return nil
		})
		killOperator(t)
		must(t, env.Delete(t.Context(), pod, client.GracePeriodSeconds(0)))
		eventually(t, 3*time.Minute, func() error {
			if ha := read(t, c).Status.HA; ha.Step != "" {
				return fmt.Errorf("the step %s has not ended", ha.Step)
			}
			return nil
		})
		r.reaches(t, naming.PortRouterWrites, ready(t, c, time.Minute).Status.HA.Primary)
	})
	hasRouters(t, c, mysqlv1.DefaultRouterReplicas, time.Minute)
}

// routersDrain deletes the router pods during a statement that outlasts their preStop hook.
func routersDrain(t *testing.T, c *mysqlv1.MySQLCluster, r routed) {
	const statement = "SELECT SLEEP(15)"
	primary, result := read(t, c).Status.HA.Primary, make(chan error, 1)
	go func() {
		_, err := r.query(t.Context(), naming.PortRouterWrites, statement)
		result <- err
	}()
	eventually(t, time.Minute, func() error {
		if !strings.Contains(mustLocal(t, c.Namespace, primary, "SHOW PROCESSLIST"), statement) {
			return fmt.Errorf("%s does not run %s", primary, statement)
		}
		return nil
	})
	for _, pod := range routerPods(t, c) {
		must(t, env.Delete(t.Context(), &pod))
	}
	must(t, <-result)
	r.reaches(t, naming.PortRouterWrites, primary)
}

// A client that waits on a primary whose node lost power is disconnected, and its next connection works.
func TestRouterPowerLoss(t *testing.T) {
	c, r := withRouter(t, "three_instances", framework.Router())
	hasRouters(t, c, 2, time.Minute)
	c = promoteBystander(t, c)
	node, err := env.Node(t.Context(), c.Namespace, c.Status.HA.Primary)
	must(t, err)
	// The client uses one router pod, because the Service could choose a pod that is lost together with the node.
	pods := slices.DeleteFunc(routerPods(t, c), func(pod corev1.Pod) bool { return pod.Spec.NodeName == node })
	if len(pods) == 0 {
		t.Fatalf("all router pods run on %s", node)
	}
	r.host, r.sslMode = pods[0].Status.PodIP, "VERIFY_CA"
	r.reaches(t, naming.PortRouterWrites, c.Status.HA.Primary)
	var revive func()
	r.recoversFrom(t, c, func() { revive = powerOff(t, c, c.Status.HA.Primary) })
	revive()
	equalSets(t, ready(t, c, 4*time.Minute))
}

// The target is three times the request of 10m, which is well above what the checks of an idle router use.
func TestRouterAutoscaler(t *testing.T) {
	router := framework.Router()
	router.Replicas, router.MaxReplicas, router.TargetCPU = new(int32(1)), new(int32(2)), new(int32(300))
	c, r := withRouter(t, "one_instance", router)
	// By default, the autoscaler waits five minutes before it scales down.
	mergePatch(t, &autoscalingv2.HorizontalPodAutoscaler{Namespace: c.Namespace, Name: naming.Router(c.Name)},
		`{"spec":{"behavior":{"scaleDown":{"stabilizationWindowSeconds":0}}}}`)
	hasRouters(t, c, 1, time.Minute)

	const stop = "/tmp/stop-statements"
	finished, begin := make(chan error, 1), time.Now()
	go func() {
		_, err := r.execute(t.Context(), "sh", "-c", `until [ -e "$3" ]; do yes 'DO 1;' | head -n 400; sleep 0.1; done | `+routerClient,
			r.host, strconv.Itoa(naming.PortRouterWrites), r.sslMode, stop)
		finished <- err
	}()
	hasRouters(t, c, 2, 3*time.Minute)
	t.Logf("scaled up after %s", time.Since(begin).Round(time.Second))
	_, err := r.execute(t.Context(), "touch", stop)
	must(t, err)
	must(t, <-finished)
	hasRouters(t, c, 1, 3*time.Minute)
	t.Logf("scaled down after %s", time.Since(begin).Round(time.Second))
	if now := read(t, c); now.Generation != c.Generation {
		t.Errorf("the generation changed from %d to %d", c.Generation, now.Generation)
	}
}
