// SPDX-License-Identifier: Apache-2.0

package audittrail

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
)

// stepSwitchover is the value of status.ha.step during a switchover.
const stepSwitchover = "Switchover"

// actions returns the automatic actions between two states of a cluster. Reading them from the status keeps audit off
// the failover path, and records only what was stored. They omit mysqld's messages, which may quote data.
func actions(before, after mysqlv1.MySQLClusterStatus, generation int64) []audit.Action {
	out := rollbacks(ptr.Deref(before.Rollout, mysqlv1.RolloutStatus{}), ptr.Deref(after.Rollout, mysqlv1.RolloutStatus{}), generation)
	was, is := before.HA, after.HA
	if was == nil || is == nil || was.ClusterUID != is.ClusterUID {
		return out
	}
	if was.Primary != "" && is.Primary != "" && was.Primary != is.Primary {
		out = append(out, primaryChange(*was, *is, after.Decisions))
	}
	key := fmt.Sprint(is.ClusterUID, "/", is.Revision)
	if is.Reprovision != nil && !ptr.Equal(was.Reprovision, is.Reprovision) {
		out = append(out, audit.Action{Name: "Reclone", Key: key, Instance: is.Reprovision.Name, Reason: lastReason(after.Decisions)})
	}
	if is.Discarded != "" && was.Discarded != is.Discarded {
		out = append(out, audit.Action{Name: "ErrantTransactionsDiscarded", Key: key, Reason: lastReason(after.Decisions)})
	}
	return out
}

func primaryChange(was, is mysqlv1.HAStatus, decisions []mysqlv1.DecisionStatus) audit.Action {
	action := audit.Action{
		Name: "Failover", Key: fmt.Sprint(is.ClusterUID, "/", is.Epoch, "/", is.Primary), From: was.Primary, To: is.Primary,
	}
	if was.Step == stepSwitchover {
		action.Name = "Switchover"
	}
	// The previous decision began the election or the switchover, and has its cause.
	const shown = 2
	var reasons []string
	for _, d := range decisions[max(0, len(decisions)-shown):] {
		reasons = append(reasons, d.Reason)
	}
	if was.Answered != is.Answered {
		reasons = append(reasons, "request "+is.Answered)
	}
	action.Reason = strings.Join(slices.Compact(reasons), ", ")
	return action
}

func lastReason(decisions []mysqlv1.DecisionStatus) string {
	if len(decisions) == 0 {
		return ""
	}
	return decisions[len(decisions)-1].Reason
}

func rollbacks(was, is mysqlv1.RolloutStatus, generation int64) []audit.Action {
	if is.FailedRevision == "" || is.FailedRevision == was.FailedRevision {
		return nil
	}
	return []audit.Action{{
		Name: "Rollback", Key: fmt.Sprint(generation, "/", is.FailedRevision, "/", is.RestartRequest),
		From: is.FailedRevision, To: is.LastGoodRevision, Reason: string(mysqlv1.ReasonRolledBack),
	}}
}
