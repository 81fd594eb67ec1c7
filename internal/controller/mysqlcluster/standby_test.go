// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"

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
	if len(e.sim.tracked) != 3 || e.transport.writes != 0 || !e.sim.standby {
		t.Errorf("it tracks %v, as a standby: %t, and has written %d times: %v", e.sim.tracked, e.sim.standby, e.transport.writes, e.transport.log)
	}

	role.Begin()
	e.sim.tracked = map[string]types.UID{}
	if _, err := s.Reconcile(t.Context(), request); err != nil || len(e.sim.tracked) != 0 {
		t.Errorf("it goes on beside the reconciler when it leads: %v, %v", e.sim.tracked, err)
	}
	e.must(e.reconcile())
	if e.sim.standby {
		t.Error("the streams are still marked as standby")
	}

	role.End()
	if _, err := s.Reconcile(t.Context(), request); err != nil || !e.sim.standby {
		t.Errorf("a former leader's streams are not marked as standby: %v", err)
	}
}
