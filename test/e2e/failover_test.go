// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// another waits until a different instance is the primary and the cluster has fully recovered.
func another(t *testing.T, before *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		now, err := env.Read(t.Context(), before)
		if err == nil {
			err = framework.Replaced(before, now)
		}
		return err
	})
	return ready(t, before, 3*time.Minute)
}

// primaryKilled verifies a failover. The old primary must rejoin automatically as a replica.
func primaryKilled(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	var now *mysqlv1.MySQLCluster
	a.within(8*time.Second).underLoad(t, func() {
		killMysqld(t, c.Namespace, c.Status.HA.Primary)
		now = another(t, c)
	})
	equalSets(t, now)
}

// Each way to lose or move a primary is applied in turn to one cluster under load.
func TestPrimaryIsReplaced(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, way := range []struct {
		name      string
		threshold time.Duration
		do        func(*testing.T, *mysqlv1.MySQLCluster)
	}{
		{"its mysqld is killed", 3 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { killMysqld(t, c.Namespace, c.Status.HA.Primary) }},
		{"its pod is deleted", time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			planned := expectNoElection(t, c)
			deletePrimary(t, c)
			replaced(t, c)
			planned()
		}},
		{"its pod is deleted without grace", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			deletePrimary(t, c, client.GracePeriodSeconds(0))
		}},
		{"it is killed, and its pod is recreated", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { kill(t, c, c.Status.HA.Primary) }},
		{"a switchover is requested", time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { must(t, env.Promote(t.Context(), c, aReplica(c))) }},
		{"its pod and volume are deleted", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			must(t, env.Wipe(t.Context(), c.Namespace, c.Status.HA.Primary))
		}},
	} {
		if !t.Run(way.name, func(t *testing.T) {
			a.within(way.threshold).underLoad(t, func() {
				begin := time.Now()
				way.do(t, now)
				now = another(t, now)
				took(t, "the cluster had fully recovered", begin, time.Minute)
			})
			equalSets(t, now)
		}) {
			now = recoverAfterFailure(t, now)
		}
	}
	t.Run("the primary's container is killed repeatedly", func(t *testing.T) { containersCrash(t, now, a) })
}

// containersCrash kills the primary's container repeatedly. The kubelet restarts a container immediately the first
// time, and then backs off for 10 s, 20 s and so on. A failover must not wait for that.
func containersCrash(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const times, threshold = 4, 8 * time.Second // with three instances, one is killed at least twice
	ended := map[string]bool{}
	got := a.report(t, func(load *framework.Load) {
		for range times {
			comesBack(t, c, func(primary string) {
				must(t, load.Mark(t.Context()))
				must(t, env.KillContainer(t.Context(), framework.Container{Namespace: c.Namespace, Pod: primary, Name: naming.ContainerMySQL}))
				must(t, load.Flows(t.Context()))
				if ended[primary] && read(t, c).Status.HA.Primary == primary {
					t.Errorf("%s is still the primary, although its container is in restart backoff", primary)
				}
				ended[primary] = true
			})
			c = ready(t, c, 4*time.Minute)
		}
	}, "-pause", thinkTime)
	for n, gap := range got.GapsAfterMarks {
		if gap > threshold.Milliseconds() {
			t.Errorf("the write gap was %d ms after container kill %d of %d, want %s at most", gap, n+1, times, threshold)
		}
	}
	equalSets(t, c)
}

func deletePrimary(t *testing.T, c *mysqlv1.MySQLCluster, options ...client.DeleteOption) {
	t.Helper()
	pod := &corev1.Pod{Namespace: c.Namespace, Name: c.Status.HA.Primary}
	must(t, env.Delete(t.Context(), pod, options...))
}
