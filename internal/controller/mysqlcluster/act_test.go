// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/controller/instanceop"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/observability/metrics"
)

// stalledInstance never answers an order to c-0, like an instance that cannot store it. It answers all others
// immediately.
type stalledInstance struct{ Instances }

func (stalledInstance) Send(ctx context.Context, key instances.Key, _ any) error {
	if key.Instance != "c-0" {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	<-ctx.Done()
	return ctx.Err()
}

// A primary with a stalled disk cannot store its orders, so each failover step would wait for the full timeout.
func TestFailoverDoesNotWaitForAStalledDisk(t *testing.T) {
	s := replicaBehind(0, "")
	s.observations["c-0"].Snapshot.Hang = &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK}
	mustNotWait(t, s, instanceop.ShortOrderTimeout)
}

// When a zone loses power, its instances miss their heartbeats at slightly different times.
func TestFailoverDoesNotWaitForInstanceThatFailedWithPrimary(t *testing.T) {
	s := replicaBehind(0, "")
	s.observations["c-0"] = Observation{Snapshot: s.observations["c-0"].Snapshot, Received: s.now.Add(-planner.FailureThreshold + time.Millisecond)}
	mustNotWait(t, s, instanceop.ShortOrderTimeout)
}

// A replica is partitioned just before the primary fails, and the only outstanding order is for that replica.
func TestElectionDoesNotWaitForNewlyUnreachableInstance(t *testing.T) {
	s := replicaBehind(0, "")
	s.cluster.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Opened: true, Step: "Elect", Primary: "c-1"}
	mustNotWait(t, s, instanceop.ShortOrderTimeout)
}

// A second switchover can start just after the previous primary's container has exited.
func TestSwitchoverDoesNotWaitForExitedInstance(t *testing.T) {
	mustNotWait(t, replicaBehind(0, ""), instanceop.ShortOrderTimeout, "c-1")
}

// The primary fails just after a replica, and the only outstanding order tells the primary about that replica.
func TestOrderToFailedPrimaryTimesOut(t *testing.T) {
	mustNotWait(t, replicaBehind(0, ""), clusterstate.HeartbeatTimeout)
}

// mustNotWait fails if c-0, which does not answer, delays a step for more than longest. The step has orders for c-0 and
// for others, which answer immediately.
func mustNotWait(t *testing.T, s *scope, longest time.Duration, others ...string) {
	t.Helper()
	m, err := metrics.New(prometheus.NewRegistry())
	if err != nil {
		t.Fatal(err)
	}
	s.found.decision.Orders = []planner.Order{{Kind: planner.OrderSetRole, Instance: "c-0", Role: planner.RoleFenced}}
	for _, name := range others {
		s.found.decision.Orders = append(s.found.decision.Orders, planner.Order{Kind: planner.OrderSetRole, Instance: name, Role: planner.RoleReplica})
	}
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), longest+time.Millisecond)
		defer cancel()
		(&Reconciler{Instances: stalledInstance{}, Metrics: m}).order(ctx, s)
		if ctx.Err() != nil {
			t.Errorf("the orders took longer than %s", longest)
		}
	})
}

func TestOnlyTheEndOfAFailoverBeginsWrites(t *testing.T) {
	states := []mysqlv1.HAStatus{
		{Epoch: 1, Primary: "c-0", Opened: true},
		{Epoch: 2, Primary: "c-0", Opened: true, Step: "Elect"},
		{Epoch: 3, Primary: "c-1", Step: "Promote"},
		{Epoch: 3, Primary: "c-1", Opened: true},
	}
	for i, want := range []bool{false, false, true} {
		if got := beginsWrites(states[i], states[i+1]); got != want {
			t.Errorf("beginsWrites() = %t for the step %q", got, states[i+1].Step)
		}
	}
}
