// SPDX-License-Identifier: Apache-2.0

package settle

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/controller/clusterstate"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func switchover() (*clusterstate.State, planner.Decision) {
	cluster := &mysqlv1.MySQLCluster{}
	cluster.Status.HA = &mysqlv1.HAStatus{Primary: "c-0", Revision: 7, InSync: make([]mysqlv1.MemberStatus, 3)}
	primary := &wire.Snapshot{AppliedRevision: 7, Server: &wire.Server{Open: true}, Marker: &wire.Marker{WaitFor: 2}}
	return &clusterstate.State{
		Cluster: cluster, Now: time.Unix(1, 0), Pods: map[string]*corev1.Pod{"c-0": {}, "c-1": {}},
		Observations: map[string]clusterstate.Observation{"c-0": {Snapshot: primary}},
	}, planner.Decision{Reason: planner.ReasonSwitchingOver, Persist: &planner.HA{}}
}

func TestDelayRestartsWithEachChangeUpToALimit(t *testing.T) {
	s, d := switchover()
	timer := &Timer{}
	for second, step := range []struct {
		address string
		want    time.Duration
	}{{"a", quietTime}, {"a", quietTime - time.Second}, {"b", time.Second}, {"c", 0}} {
		s.Pods["c-1"].Status.PodIP = step.address
		if got := timer.Delay(s, planner.View{}, d); got != step.want {
			t.Errorf("after %d s the delay is %s, want %s", second, got, step.want)
		}
		s.Now = s.Now.Add(time.Second)
	}
	if got := timer.Delay(s, planner.View{}, planner.Decision{Reason: planner.ReasonPromoting, Persist: d.Persist}); got != 0 {
		t.Errorf("a promotion is delayed by %s", got)
	}
	if got := timer.Delay(s, planner.View{}, d); got != 0 {
		t.Errorf("after another decision the same switchover is delayed by %s", got)
	}
	s.Cluster.Status.HA.Epoch++
	fence := planner.View{HA: planner.HA{Primary: "c-0"}, Instances: []planner.Instance{{Name: "c-0", FenceWanted: true}}}
	if got := timer.Delay(s, fence, d); got != 0 {
		t.Errorf("a fence request is delayed by %s", got)
	}
	if got := timer.Delay(s, planner.View{}, d); got != quietTime {
		t.Errorf("the next switchover is delayed by %s, want %s", got, quietTime)
	}
}

func TestPressingSwitchoverIsNotDelayed(t *testing.T) {
	for name, change := range map[string]func(*clusterstate.State){
		"a forced deletion":    func(s *clusterstate.State) { delete(s.Pods, "c-0") },
		"a short grace period": func(s *clusterstate.State) { s.Pods["c-0"].DeletionGracePeriodSeconds = new(int64(1)) },
		"a node shutdown":      func(s *clusterstate.State) { s.Observations["c-0"].Snapshot.StopRequested = true },
		"an unsent command":    func(s *clusterstate.State) { s.Cluster.Status.HA.Revision++ },
		"an unfinished shrink": func(s *clusterstate.State) { s.Observations["c-0"].Snapshot.Marker.WaitFor++ },
		"a blocked commit":     func(s *clusterstate.State) { s.Observations["c-0"].Snapshot.Server.OldestWaitMilliseconds = 1000 },
		"a request":            func(s *clusterstate.State) { s.Cluster.Annotations = map[string]string{naming.AnnotationPromote: "{}"} },
	} {
		s, d := switchover()
		change(s)
		if got := new(Timer).Delay(s, planner.View{}, d); got != 0 {
			t.Errorf("after %s the delay is %s", name, got)
		}
	}
}
