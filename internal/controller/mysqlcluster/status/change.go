// SPDX-License-Identifier: Apache-2.0

package status

import (
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// switchoverGrace is how long after the promotion in a switchover the pods may take to become Ready.
const switchoverGrace = 30 * time.Second

// Change describes the requested changes that take instances out of service.
type Change struct {
	// Instances are being added, restarted or removed, and have not failed.
	Instances []string
	// Switchover is true during a switchover and shortly after it.
	Switchover bool
	// Faulty is true if another instance is down or out of sync.
	Faulty bool
}

// Affects reports whether the change explains why an instance briefly does not replicate or accept a command.
func (c Change) Affects(instance string) bool {
	return slices.Contains(c.Instances, instance) || c.Switchover && !c.Faulty
}

// IsSwitchingOver reports whether the latest decisions are those of a switchover that is going well.
func IsSwitchingOver(decisions []mysqlv1.DecisionStatus, now time.Time) bool {
	steps := []planner.Reason{planner.ReasonPromoting, planner.ReasonOpening, planner.ReasonJoiningReplica, planner.ReasonReplicaJoined}
	var promoted time.Time
	for _, d := range slices.Backward(decisions) {
		switch reason := planner.Reason(d.Reason); {
		case reason == planner.ReasonSwitchingOver:
			return promoted.IsZero() || now.Sub(promoted) < switchoverGrace
		case !slices.Contains(steps, reason):
			return false
		}
		promoted = d.Time.Time
	}
	return false
}

// isExplained reports whether a requested change is the only reason why the cluster is not fully healthy.
func isExplained(f Facts) bool {
	faults := []planner.Reason{
		planner.ReasonReplicaErrant, planner.ReasonReplicaSlow, planner.ReasonRepairingReplica, planner.ReasonPromotedWithLoss,
	}
	if f.Change.Faulty || len(f.TerminatingPVCs) > 0 || slices.Contains(faults, f.Decision.Reason) {
		return false
	}
	// A restart blocks commits only if no instance can be spared.
	if r := f.WritesBlocked.Reason; r != "" && (r != mysqlv1.ReasonCommitsBlocked || f.Replicas > f.MinInSync) {
		return false
	}
	return f.Change.Switchover || len(f.Change.Instances) > 0
}

func changeMessage(c Change) string {
	if len(c.Instances) == 0 {
		return "a switchover is in progress"
	}
	return "a requested change of " + strings.Join(c.Instances, ", ") + " is in progress"
}

// readyDuringChange returns Ready for a cluster whose problems are all explained. It then follows Available.
func readyDuringChange(f Facts, available kube.Condition) kube.Condition {
	ready := no
	if isTrue(available) {
		ready = yes
	}
	return ready(mysqlv1.ConditionReady, mysqlv1.ReasonChangeInProgress, changeMessage(f.Change)+"; "+available.Message)
}
