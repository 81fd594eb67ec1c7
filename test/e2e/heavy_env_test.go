// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"flag"
	"fmt"
	"strconv"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var heavyWarehouses = flag.Int("heavy.warehouses", 1, "the number of TPC-C warehouses in the heavy workload")

// heavyTimeout is how long an operation may take beside the workload.
const heavyTimeout = 10 * time.Minute

// workload is test/heavy for one database.
type workload struct{ framework.Heavy }

func writeService(c *mysqlv1.MySQLCluster) string {
	return naming.ServiceHost(c.Namespace, naming.ServiceRW(c.Name))
}

// newWorkload installs test/heavy in a client pod with limits. It writes through -rw unless the flags have -host.
func newWorkload(t *testing.T, c *mysqlv1.MySQLCluster, pod *corev1.Pod, flags ...string) workload {
	t.Helper()
	pod.Spec.Containers[0].Resources = corev1.ResourceRequirements{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("512Mi")},
	}
	container, err := env.Run(t.Context(), pod)
	must(t, err)
	h, err := env.Heavy(t.Context(), container, append([]string{"-host", writeService(c), "-warehouses", strconv.Itoa(*heavyWarehouses)}, flags...)...)
	must(t, err)
	return workload{h}
}

func workloadPod(c *mysqlv1.MySQLCluster) *corev1.Pod {
	return env.Application(c.Namespace, c.Name+"-workload", naming.SecretApp(c.Name))
}

func (w workload) prepare(t *testing.T) {
	t.Helper()
	began := time.Now()
	size, err := w.Prepare(guarded(t))
	must(t, err)
	t.Logf("loaded in %s: %s", time.Since(began).Round(time.Second), size)
}

// runDuring runs the workload, each activity of which must succeed before and after during. It then checks the history
// and the consistency conditions.
func (w workload) runDuring(t *testing.T, during func()) {
	t.Helper()
	run, err := w.Start(t.Context())
	must(t, err)
	stop := once(t, func() error {
		timeout := heavyTimeout
		if t.Failed() { // the server may be down
			timeout = 10 * time.Second
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(t.Context()), timeout)
		defer cancel()
		counts, err := run.Stop(ctx)
		t.Logf("the workload ran:\n%s", counts)
		return err
	})
	must(t, run.AwaitRound(guarded(t)))
	during()
	must(t, run.AwaitRound(guarded(t)))
	stop()
	must(t, w.Check(guarded(t)))
}

// loaded is a guarded cluster with the workload's data.
type loaded struct {
	c        *mysqlv1.MySQLCluster
	app      app
	workload workload
	guard    *guard
}

// createLoaded creates a cluster with the workload's data and full buffer pools. The replicas and spec.backup are added
// after the data, because a clone is several times faster than replication and replay.
func createLoaded(t *testing.T, c *mysqlv1.MySQLCluster, flags ...string) loaded {
	t.Helper()
	l, single := loaded{guard: startGuard(t, c.Namespace)}, c.DeepCopy()
	single.Spec.Replicas, single.Spec.Backup = new(int32(1)), nil
	must(t, env.Create(t.Context(), single))
	l.app = application(t, c)
	node, err := env.Node(t.Context(), c.Namespace, l.app.Pod)
	must(t, err)
	pod := workloadPod(c)
	pod.Spec.NodeName = node // partitions spare the application's node
	l.workload = newWorkload(t, c, pod, flags...)
	ready(t, c, heavyTimeout)
	l.workload.prepare(t)
	changeSpec(t, c, func(s *mysqlv1.MySQLClusterSpec) { s.Replicas, s.Backup = c.Spec.Replicas, c.Spec.Backup })
	if c.Spec.Backup != nil {
		becomes(t, c, heavyTimeout, state{mysqlv1.ConditionBackedUp, metav1.ConditionTrue, ""})
		becomes(t, c, heavyTimeout, state{mysqlv1.ConditionBinlogsArchived, metav1.ConditionTrue, ""})
	}
	l.c = converges(t, c) // the checksums read every page
	return l
}

// only returns the cluster with a workload of one activity, whose clients do not pause.
func (l loaded) only(t *testing.T, activity string, clients int) loaded {
	t.Helper()
	l.workload = workload{l.workload.With("-only", activity, "-clients", strconv.Itoa(clients))}
	l.workload.prepare(t)
	return l
}

// throughRouter adds a router, and returns the cluster with a ledger and a workload that connect through it.
func (l loaded) throughRouter(t *testing.T) loaded {
	t.Helper()
	changeSpec(t, l.c, func(s *mysqlv1.MySQLClusterSpec) { s.Router = framework.Router() })
	hasRouters(t, l.c, 2, heavyTimeout)
	l.c = ready(t, l.c, heavyTimeout)
	host := naming.ServiceHost(l.c.Namespace, naming.Router(l.c.Name))
	routed{l.app, host, "VERIFY_IDENTITY"}.reaches(t, naming.PortRouterWrites, l.c.Status.HA.Primary)
	l.app.loadHost, l.workload = host, workload{l.workload.With("-host", host)}
	return l
}

// run runs a subtest on the healthy cluster. An incident fails it, and ends the parent test too.
func (l loaded) run(t *testing.T, name string, subtest func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) {
		ready(t, l.c, heavyTimeout)
		subtest(t)
		l.guard.verify(t.Context())
		must(t, guarded(t).Err())
	})
	must(t, guarded(t).Err())
}

// underLoad runs the ledger and the workload during a function. Afterwards all instances must have the same data.
func (l loaded) underLoad(t *testing.T, during func(*framework.Load)) {
	t.Helper()
	l.app.report(t, func(load *framework.Load) {
		l.workload.runDuring(t, func() { during(load) })
	}, "-pause", "100ms")
	converges(t, l.c)
}

// converges waits until a cluster is healthy and all instances have the same data. It waits for the appliers first,
// because repeated checksums would take the CPU from them.
func converges(t *testing.T, c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	now := ready(t, c, heavyTimeout)
	awaitApplied(t, now, now)
	equalSets(t, now)
	expectNoDifference(t, c)
	return now
}

// awaitApplied waits until every instance of a cluster has applied what the primary of source has committed.
func awaitApplied(t *testing.T, c, source *mysqlv1.MySQLCluster) {
	t.Helper()
	executed := mustLocal(t, source.Namespace, source.Status.HA.Primary, "SELECT @@global.gtid_executed")
	for _, i := range c.Status.Instances {
		eventually(t, heavyTimeout, func() error {
			out, err := env.SQL(t.Context(), c.Namespace, i.Name, "SELECT WAIT_FOR_EXECUTED_GTID_SET('"+executed+"', 5)")
			if err == nil && out != "0" {
				err = fmt.Errorf("%s has not applied %s", i.Name, executed)
			}
			return err
		})
	}
}
