// SPDX-License-Identifier: Apache-2.0

package status

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

func TestSwitchoverIncludesRejoinOfLateReplica(t *testing.T) {
	began := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	var decisions []mysqlv1.DecisionStatus
	for _, reason := range []planner.Reason{
		planner.ReasonSwitchingOver, planner.ReasonPromoting, planner.ReasonOpening, planner.ReasonJoiningReplica, planner.ReasonReplicaJoined,
	} {
		decisions = append(decisions, mysqlv1.DecisionStatus{Time: metav1.NewMicroTime(began), Reason: string(reason)})
		if !IsSwitchingOver(decisions, began.Add(time.Second)) {
			t.Errorf("the switchover ended with %s", reason)
		}
	}
	if IsSwitchingOver(decisions, began.Add(switchoverGrace)) {
		t.Error("the switchover outlasted its grace period")
	}
}
