// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/metrics"
	"github.com/keelson-dev/mysql-operator/internal/planner"
	"github.com/keelson-dev/mysql-operator/internal/wire"
)

// stalledInstance answers no order to c-0, as one does that cannot store it. All others it answers at once.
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

// TestFailoverDoesNotWaitForAStalledDisk: the disk of a primary stood still, and each step of its replacement waited for five seconds
// until it had not stored its order.
func TestFailoverDoesNotWaitForAStalledDisk(t *testing.T) {
	s := replicaBehind(0, "")
	s.observations["c-0"].Snapshot.Hang = &wire.Hang{Kind: wire.HangKind_HANG_KIND_DISK}
	mustNotWait(t, s, shortOrderTimeout)
}

// TestFailoverDoesNotWaitForWhoDiedWithThePrimary: a zone lost its power, and the heartbeats of its instances were not of one moment.
// The election began when the first was silent for long enough, and stood still for the order to the other.
func TestFailoverDoesNotWaitForWhoDiedWithThePrimary(t *testing.T) {
	s := replicaBehind(0, "")
	s.observations["c-0"] = Observation{Snapshot: s.observations["c-0"].Snapshot, Received: s.now.Add(-planner.FailureThreshold + time.Millisecond)}
	mustNotWait(t, s, shortOrderTimeout)
}

// TestElectionDoesNotWaitForWhoIsSilentSinceAMoment: a replica was cut off, and the primary killed a moment later. The others had answered, and the only order left was
// that to the replica: nobody looked at the answers for four seconds.
func TestElectionDoesNotWaitForWhoIsSilentSinceAMoment(t *testing.T) {
	s := replicaBehind(0, "")
	s.cluster.Status.HA = &mysqlv1.HAStatus{Bootstrapped: true, Opened: true, Step: "Elect", Primary: "c-1"}
	mustNotWait(t, s, shortOrderTimeout)
}

// TestPlannedChangeDoesNotWaitForWhoHasJustEnded: the next change of the primary came when the container of the last one had ended a moment ago.
func TestPlannedChangeDoesNotWaitForWhoHasJustEnded(t *testing.T) {
	mustNotWait(t, replicaBehind(0, ""), shortOrderTimeout, "c-1")
}

// TestAnOrderToAPrimaryThatHasJustDiedIsGivenUp: a replica had been lost a moment before, and the only order was one to the primary, about that.
func TestAnOrderToAPrimaryThatHasJustDiedIsGivenUp(t *testing.T) {
	mustNotWait(t, replicaBehind(0, ""), heartbeatTimeout)
}

// mustNotWait fails when c-0, which does not answer, holds up a step for more than longest. The step has orders for c-0 and for these others, who
// answer at once. Where there are others, their answers bound the step too.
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
