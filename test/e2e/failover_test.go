// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

// another waits until another instance than before is primary, and the cluster is whole again.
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

// primaryKilled: the README's promise of failover. The old primary comes back as a replica by itself.
func primaryKilled(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	var now *mysqlv1.MySQLCluster
	a.within(8*time.Second).underLoad(t, func() {
		killMysqld(t, c.Namespace, c.Status.HA.Primary)
		now = another(t, c)
	})
	equalSets(t, now)
}

// TestPrimaryIsReplaced: each way to lose or move a primary, one after the other on one cluster, under load.
func TestPrimaryIsReplaced(t *testing.T) {
	c := create(t, namespace(t), "three_instances")
	now := ready(t, c, 4*time.Minute)
	must(t, env.LetCreateUsers(t.Context(), c))
	a := application(t, c)
	for _, way := range []struct {
		name string
		bar  time.Duration
		do   func(*testing.T, *mysqlv1.MySQLCluster)
	}{
		{"its mysqld is killed", 3 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { killMysqld(t, c.Namespace, c.Status.HA.Primary) }},
		{"its pod is deleted", time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			planned := nobodyElected(t, c)
			deletePrimary(t, c)
			replaced(t, c)
			planned()
		}},
		{"its pod is deleted without grace", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			deletePrimary(t, c, client.GracePeriodSeconds(0))
		}},
		{"it is killed, and its pod made anew", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { kill(t, c, c.Status.HA.Primary) }},
		{"a person asks for another", time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) { must(t, env.Promote(t.Context(), c, aReplica(c))) }},
		{"its pod and volume are deleted", 5 * time.Second, func(t *testing.T, c *mysqlv1.MySQLCluster) {
			must(t, env.Wipe(t.Context(), c.Namespace, c.Status.HA.Primary))
		}},
	} {
		if !t.Run(way.name, func(t *testing.T) {
			a.within(way.bar).underLoad(t, func() {
				begin := time.Now()
				way.do(t, now)
				now = another(t, now)
				took(t, "the cluster was whole again", begin, time.Minute)
			})
			equalSets(t, now)
		}) {
			now = mended(t, now)
		}
	}
	t.Run("the container of whoever leads ends again and again", func(t *testing.T) { containersEnd(t, now, a) })
}

// containersEnd: the kubelet starts a container at once when it has ended for the first time, and waits for ten seconds the next time, for twenty
// the time after. By then somebody else leads.
func containersEnd(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	const times, bar = 4, 8 * time.Second // there are three containers: one of them ends twice at least
	ended := map[string]bool{}
	got := a.report(t, func(load *framework.Load) {
		for range times {
			comesBack(t, c, func(primary string) {
				must(t, load.Mark(t.Context()))
				must(t, env.KillContainer(t.Context(), framework.Container{Namespace: c.Namespace, Pod: primary, Name: naming.ContainerMySQL}))
				must(t, load.Flows(t.Context()))
				if ended[primary] && read(t, c).Status.HA.Primary == primary {
					t.Errorf("%s leads, and the kubelet was to wait before it starts its container again", primary)
				}
				ended[primary] = true
			})
			c = ready(t, c, 4*time.Minute)
		}
	}, "-pause", think)
	for n, gap := range got.GapsAfterMarks {
		if gap > bar.Milliseconds() {
			t.Errorf("nobody could write for %d ms after container %d of %d had ended, want %s at most", gap, n+1, times, bar)
		}
	}
	equalSets(t, c)
}

func deletePrimary(t *testing.T, c *mysqlv1.MySQLCluster, options ...client.DeleteOption) {
	t.Helper()
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Status.HA.Primary}}
	must(t, env.Delete(t.Context(), pod, options...))
}
