// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

const (
	catchUpBound = 2 * time.Second
	// applierDelay makes replicas lag also on a busy machine. The primary can exceed it, with up to 250 ms.
	applierDelay = 150 * time.Millisecond
)

// slowReplicas makes each replica wait before every group of commits, until the returned function is called.
func slowReplicas(t *testing.T, c *mysqlv1.MySQLCluster, delay time.Duration) (end func()) {
	t.Helper()
	set := func(delay time.Duration) (failed error) {
		for _, replica := range replicas(c) {
			_, err := env.SQL(context.WithoutCancel(t.Context()), c.Namespace, replica, framework.SlowApplier(delay))
			failed = errors.Join(failed, err)
		}
		return failed
	}
	end = once(t, func() error { return set(0) })
	must(t, set(delay))
	return end
}

// awaitCommitDelay waits until the gauge of an instance and the variable of its mysqld both have the wanted value.
func awaitCommitDelay(t *testing.T, c *mysqlv1.MySQLCluster, instance string, wanted func(time.Duration) bool) {
	t.Helper()
	eventually(t, 2*time.Minute, func() error {
		reported, err := env.CommitDelay(t.Context(), c.Namespace, instance)
		if err != nil || !wanted(reported) {
			return errors.Join(fmt.Errorf("%s reports a commit delay of %s", instance, reported), err)
		}
		microseconds, err := env.SQL(t.Context(), c.Namespace, instance, "SELECT @@global.binlog_group_commit_sync_delay")
		if err != nil {
			return err
		}
		actual, err := time.ParseDuration(microseconds + "us")
		if err == nil && !wanted(actual) {
			err = fmt.Errorf("%s delays commits by %s, and reports %s", instance, actual, reported)
		}
		return err
	})
}

func someDelay(delay time.Duration) bool { return delay > 0 }

func noDelay(delay time.Duration) bool { return delay == 0 }

// awaitCatchUpTime waits until the estimate has stayed within the bound for a period.
func awaitCatchUpTime(t *testing.T, c *mysqlv1.MySQLCluster, period time.Duration) {
	t.Helper()
	since := time.Now()
	eventually(t, 2*time.Minute, func() error {
		estimate, err := env.CatchUpTime(t.Context(), c.Namespace, replicas(c)...)
		if err != nil || estimate > catchUpBound {
			since = time.Now()
			return errors.Join(fmt.Errorf("the catch-up time is %s", estimate), err)
		}
		if steady := time.Since(since); steady < period {
			return fmt.Errorf("the catch-up time has been within the bound for only %s", steady)
		}
		return nil
	})
}

// The four clients offer up to 200 commits a second, and the six applier workers of each replica manage 40.
func slowReplicasDelayCommits(t *testing.T, c *mysqlv1.MySQLCluster, a app) {
	primary, verifyNoElection := c.Status.HA.Primary, expectNoElection(t, c)
	bound := func(to time.Duration) error { return env.BoundCatchUp(context.WithoutCancel(t.Context()), c, to) }
	removeBound := once(t, func() error { return bound(0) })
	a.report(t, func(*framework.Load) {
		speedUp := slowReplicas(t, c, applierDelay)
		awaitCommitDelay(t, c, primary, someDelay) // by default
		must(t, bound(catchUpBound))
		awaitCatchUpTime(t, c, 3*catchUpBound) // without the delay, it would grow by a second each second
		becomes(t, c, time.Minute, state{mysqlv1.ConditionCatchUpBounded, metav1.ConditionTrue, mysqlv1.ReasonWithinBound})

		must(t, bound(framework.LongestCatchUp))
		awaitCommitDelay(t, c, primary, noDelay)

		must(t, bound(catchUpBound))
		awaitCommitDelay(t, c, primary, someDelay)
		speedUp()
		awaitCommitDelay(t, c, primary, noDelay)
	}, "-rows-only", "-pause", "20ms")
	removeBound()
	verifyNoElection()
	if now := ready(t, c, time.Minute); now.Status.HA.Primary != primary {
		t.Errorf("the primary has changed: %+v", now.Status.Decisions)
	}
}

// A replica scans a table without a key for each row event, so the lag grows with the square of the rows.
func TestAutopilotNamesATableWithoutAKey(t *testing.T) {
	const table, thousandsOfRows = "visits", 55
	p := newPiloted(t, 2, func(s *mysqlv1.MySQLClusterSpec) { s.Replication.MaxLag = &metav1.Duration{Duration: 2 * time.Second} })
	a, kubectl := application(t, p.c), install(t, p.c)
	a.write(t, "CREATE TABLE "+table+" (visitor INT, page VARCHAR(200))")
	a.fill(t, table, thousandsOfRows, "i, REPEAT(HEX(RANDOM_BYTES(10)), 10)")
	awaitApplied(t, p.c, p.c)

	p.awaitRecommendation("MissingPrimaryKey", table)
	kubectl.shows(t, []string{table + "` has no primary key"}, "advise")

	began := time.Now()
	a.write(t, "DELETE FROM "+table)
	reportsMessage(t, p.c, aReplica(p.c), table)
	kubectl.shows(t, []string{aReplica(p.c), table + "`, which has no primary key"}, "why")
	awaitApplied(t, p.c, p.c)
	t.Logf("the replica lagged for %s", time.Since(began).Round(time.Second))

	eventually(t, time.Minute, func() error {
		for _, i := range read(t, p.c).Status.Instances {
			if strings.Contains(i.Why, table) {
				return fmt.Errorf("%s has caught up, and still reports %q", i.Name, i.Why)
			}
		}
		return nil
	})
}
