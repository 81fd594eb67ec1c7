// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"io"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	instances "github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/kube/leader"
)

// Otherwise the failure threshold for a primary that failed with the leader would start only after the takeover.
func TestStandbyConnectsAndWritesNothing(t *testing.T) {
	e := readyCluster(t, 3)
	e.restart(0)
	e.sim.tracked = map[string]types.UID{}
	role := leader.NewRole()
	s := &standby{e.r, role}
	request := ctrl.Request{NamespacedName: e.key}
	if _, err := s.Reconcile(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	if len(e.sim.tracked) != 3 || e.transport.writes != 0 {
		t.Errorf("it tracks %v and has written %d times: %v", e.sim.tracked, e.transport.writes, e.transport.log)
	}

	role.Begin()
	e.sim.tracked = map[string]types.UID{}
	if _, err := s.Reconcile(t.Context(), request); err != nil || len(e.sim.tracked) != 0 {
		t.Errorf("it goes on beside the reconciler when it leads: %v, %v", e.sim.tracked, err)
	}
}

// A standby does not follow the instances' changes, so the new leader must find the failures among all clusters.
func TestTakeoverStartsWithFailingClusters(t *testing.T) {
	e := readyCluster(t, 3)
	cluster := &mysqlv1.MySQLCluster{}
	if err := e.r.Client.Get(t.Context(), e.key, cluster); err != nil {
		t.Fatal(err)
	}
	if got := e.r.takeoverPriority(cluster); got >= 0 {
		t.Errorf("a healthy cluster has the priority %d, want a low one", got)
	}
	e.r.Instances = unreachable{e.r.Instances, cluster.Status.HA.Primary}
	if got := e.r.takeoverPriority(cluster); got != priorityUrgent {
		t.Errorf("a cluster with an unreachable primary has the priority %d, want %d", got, priorityUrgent)
	}
}

// unreachable has no stream to one instance.
type unreachable struct {
	Instances
	name string
}

func (u unreachable) Observe(key instances.Key) Observation {
	o := u.Instances.Observe(key)
	if key.Instance == u.name {
		o.Err = io.EOF
	}
	return o
}
