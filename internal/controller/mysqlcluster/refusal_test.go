// SPDX-License-Identifier: Apache-2.0

package mysqlcluster

import (
	"testing"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
)

func TestRefusedRoleIsExpectedDuringProvisioning(t *testing.T) {
	for _, tc := range []struct {
		kind  planner.OrderKind
		state wire.State
		want  bool
	}{
		{planner.OrderSetRole, wire.State_STATE_INITIALIZING, true},
		{planner.OrderSetRole, wire.State_STATE_CLONING, true},
		{planner.OrderSetRole, wire.State_STATE_RUNNING, false},
		{planner.OrderClone, wire.State_STATE_INITIALIZING, false},
	} {
		s := &scope{cluster: &mysqlv1.MySQLCluster{}, observations: map[string]Observation{"db-0": {Snapshot: &wire.Snapshot{State: tc.state}}}}
		if got := isRefusalExpected(s, planner.Order{Instance: "db-0", Kind: tc.kind}); got != tc.want {
			t.Errorf("%s in %s: expected = %v, want %v", tc.kind, tc.state, got, tc.want)
		}
	}
}
