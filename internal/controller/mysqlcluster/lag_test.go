// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// replicaBehind is a cluster of an open primary c-0 and a replica c-1 with that label of traffic.
func replicaBehind(lag time.Duration, traffic string) *scope {
	pod := func(name string) *corev1.Pod {
		return &corev1.Pod{Name: name, Labels: map[string]string{}}
	}
	s := &scope{
		cluster: &mysqlv1.MySQLCluster{
			Name:   "c",
			Status: mysqlv1.MySQLClusterStatus{HA: &mysqlv1.HAStatus{Primary: "c-0", Opened: true}},
		},
		pods: map[string]*corev1.Pod{"c-0": pod("c-0"), "c-1": pod("c-1")},
		observations: map[string]Observation{
			"c-0": {Snapshot: &wire.Snapshot{Server: &wire.Server{Open: true, UpMilliseconds: time.Hour.Milliseconds()}}},
			"c-1": {Snapshot: &wire.Snapshot{
				Ready: true, State: wire.State_STATE_RUNNING, Marker: &wire.Marker{Role: wire.Role_ROLE_REPLICA},
				Server: &wire.Server{LagMilliseconds: lag.Milliseconds()},
			}},
		},
	}
	s.pods["c-1"].Labels[naming.LabelTraffic] = traffic
	return s
}

func TestReplicaServesReadsWithinItsLimit(t *testing.T) {
	tests := map[string]struct {
		lag     time.Duration
		traffic string
		change  func(*scope)
		want    bool
	}{
		"at the limit it goes on":                 {10 * time.Second, naming.TrafficRO, func(*scope) {}, true},
		"beyond that it stops":                    {11 * time.Second, naming.TrafficRO, func(*scope) {}, false},
		"just below the limit it does not return": {9 * time.Second, "", func(*scope) {}, false},
		"but at half of that":                     {5 * time.Second, "", func(*scope) {}, true},
		"the spec says another limit": {time.Minute, naming.TrafficRO, func(s *scope) {
			s.cluster.Spec.Replication.MaxLag = &metav1.Duration{Duration: time.Hour}
		}, true},
		"lag is unknown while the applier is stopped": {-time.Millisecond, naming.TrafficRO, func(*scope) {}, false},
		// It has applied everything that it received, and so reports no lag.
		"disconnected time counts as lag": {0, naming.TrafficRO, func(s *scope) {
			s.observations["c-1"].Snapshot.Server.ReceiverDownMilliseconds = 11_000
		}, false},
		"while the primary changes it stays": {time.Minute, naming.TrafficRO, func(s *scope) {
			s.cluster.Status.HA.Bootstrapped, s.cluster.Status.HA.Step = true, "Switchover"
		}, true},
		"not while another one is cloned": {time.Minute, naming.TrafficRO, func(s *scope) {
			s.cluster.Status.HA.Bootstrapped, s.cluster.Status.HA.Step = true, "Reprovision"
		}, false},
		"without a primary there is nothing newer": {0, naming.TrafficRO, func(s *scope) {
			s.observations["c-1"].Snapshot.Server.ReceiverDownMilliseconds = 60_000
			s.observations["c-0"].Snapshot.Server.Open = false
		}, true},
		"nor was there before the primary was up": {0, naming.TrafficRO, func(s *scope) {
			s.observations["c-1"].Snapshot.Server.ReceiverDownMilliseconds = 60_000
			s.observations["c-0"].Snapshot.Server.UpMilliseconds = 1000
		}, true},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			s := replicaBehind(test.lag, test.traffic)
			test.change(s)
			labels := wantedLabels(s, "c-1", s.pods["c-1"])
			if got := labels[naming.LabelTraffic] == naming.TrafficRO; got != test.want {
				t.Errorf("it serves reads: %t, want %t", got, test.want)
			}
			if why := instanceWhy(s, "c-1"); (why == "") != test.want {
				t.Errorf("the status says %q", why)
			}
			s.recordLagEvent("c-1", labels)
			if recorded := len(s.found.events) > 0; recorded != (test.traffic != "" && !test.want) {
				t.Errorf("the events are %v, want one when reads end", s.found.events)
			}
		})
	}
}

func TestDonorLeavesTheReadsWithoutAWarning(t *testing.T) {
	s := replicaBehind(-time.Millisecond, naming.TrafficRO)
	s.observations["c-1"].Snapshot.Lending = true
	labels := wantedLabels(s, "c-1", s.pods["c-1"])
	if s.recordLagEvent("c-1", labels); labels[naming.LabelTraffic] != "" || len(s.found.events) > 0 {
		t.Errorf("the labels are %v, and the events %v", labels, s.found.events)
	}
}

// Nothing triggers a reconcile while a replica applies one long transaction.
func TestGrowingLagIsPolled(t *testing.T) {
	const source = "00000000-0000-0000-0000-000000000001"
	for received, want := range map[string]string{source + ":1-5": "done", source + ":1-6": "wait"} {
		s := replicaBehind(0, naming.TrafficRO)
		s.observations["c-1"].Snapshot.Gtid = &wire.GTIDs{Executed: source + ":1-5", Received: received}
		s.view.Instances = []planner.Instance{viewInstance(s, "c-1")}
		if got := s.watchLag().Name(); got != want {
			t.Errorf("with %s received the pass ends with %s, want %s", received, got, want)
		}
	}
}

func TestLaggingReplicaLeavesTheReadsAndReturns(t *testing.T) {
	t.Parallel()
	e := readyCluster(t, 2)
	serving := func() bool { return e.podLabels()["c-1"][naming.LabelTraffic] == naming.TrafficRO }
	if !serving() {
		t.Fatal("a replica that is not behind serves no reads")
	}
	drainEvents(e)
	e.sim.lag = map[string]time.Duration{"c-1": time.Minute}
	e.mustSettle()
	if serving() {
		t.Error("a replica that is a minute behind serves reads")
	}
	want := "Warning ReplicaLagging c-1 is lagging; it will serve reads through c-ro when it is less than 5s behind"
	if recorded := drainEvents(e); !slices.Equal(recorded, []string{want}) {
		t.Errorf("events are %q, want %q", recorded, want)
	}
	e.sim.lag = nil
	e.mustSettle()
	if !serving() {
		t.Error("it has caught up, and serves no reads")
	}
}
