// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"flag"
	"testing"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/test/framework"
)

var (
	heavyKills      = flag.Int("heavy.kills", 3, "the number of kills under the heavy workload")
	heavyPartitions = flag.Int("heavy.partitions", 1, "the number of partitions under the heavy workload")
)

// Two of three kills and all partitions hit the primary. The loss of a replica must not cause a failover.
func TestHeavyFaultsLoseNoWrite(t *testing.T) {
	l := createLoaded(t, manifest(t, namespace(t), "heavy"))
	l.underLoad(t, func(load *framework.Load) {
		for n := range *heavyKills + *heavyPartitions {
			began, c := time.Now(), ready(t, l.c, heavyTimeout)
			must(t, load.Mark(t.Context()))
			if n < *heavyKills {
				l.killInstance(t, c, n)
			} else {
				l.partitionPrimary(t, c, load)
			}
			ready(t, c, heavyTimeout)
			must(t, load.Flows(guarded(t)))
			l.guard.allow(nil)
			t.Logf("recovered from fault %d after %s", n+1, time.Since(began).Round(time.Second))
		}
	})
}

// killInstance alternates between killing mysqld and killing the whole pod, and waits until the instance runs again.
func (l loaded) killInstance(t *testing.T, c *mysqlv1.MySQLCluster, n int) {
	t.Helper()
	victim := aReplica(c)
	if n%3 < 2 {
		victim = c.Status.HA.Primary
		l.guard.allow(isFailover)
	}
	before, err := processIdentityOf(t.Context(), c, victim)
	must(t, err)
	if n%2 == 0 {
		killMysqld(t, c.Namespace, victim)
	} else {
		kill(t, c, victim)
	}
	eventually(t, heavyTimeout, func() error {
		if err := framework.Healthy(read(t, c)); err != nil {
			return err // polling the instance would take CPU from its recovery
		}
		return restarted(t.Context(), c, victim, before)
	})
}

// partitionPrimary isolates the primary's node until another primary acknowledges writes.
func (l loaded) partitionPrimary(t *testing.T, c *mysqlv1.MySQLCluster, load *framework.Load) {
	t.Helper()
	c = promoteBystander(t, c)
	l.guard.allow(isFailover)
	heal := partition(t, c, c.Status.HA.Primary)
	replaced(t, c)
	must(t, load.Flows(guarded(t)))
	heal()
}
