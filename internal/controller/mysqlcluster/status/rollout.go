// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"slices"
	"strings"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube"
)

// revisionCondition returns UpToDate as far as it depends on the revisions and templates of the pods.
func revisionCondition(f Facts) kube.Condition {
	const t = mysqlv1.ConditionUpToDate
	switch problem := rolloutProblem(f.Rollout); {
	case f.RolloutStale:
		return unknown(t, mysqlv1.ReasonWaitingForStatefulSet, "the operator has not processed the latest change yet")
	case f.RestartRequired != "" && problem.Reason == "":
		return no(t, mysqlv1.ReasonRestartPending, f.RestartRequired)
	case problem.Reason != "":
		return no(t, problem.Reason, problem.Message)
	case f.StatefulSetStale:
		return unknown(t, mysqlv1.ReasonWaitingForStatefulSet, "the StatefulSet controller has not observed the latest pod template yet")
	case len(f.Outdated) > 0:
		return no(t, mysqlv1.ReasonRestartPending,
			"restart required to apply the new settings or pod template: "+strings.Join(f.Outdated, ", "))
	case len(f.Change.Instances) > 0:
		return no(t, mysqlv1.ReasonChangeInProgress, changeMessage(f.Change))
	case f.Paused:
		// Pods are compared with the objects from before the pause, so a later spec change would appear to be applied.
		return unknown(t, mysqlv1.ReasonPausedByUser, "the cluster is paused; it will be compared with its spec when it is resumed")
	}
	return yes(t, mysqlv1.ReasonAllUpToDate, "all instances match the spec")
}

// rolloutProblem returns why an update keeps the cluster from being up to date, or the zero value.
func rolloutProblem(r mysqlv1.RolloutStatus) Problem {
	switch {
	case r.FailedRevision != "":
		return Problem{mysqlv1.ReasonRolledBack, rollbackMessage(r)}
	case isManagerRolledBack(r):
		return Problem{mysqlv1.ReasonRolledBack, managerRollbackMessage(r)}
	case r.Phase == "" || r.Phase == mysqlv1.RolloutComplete:
		return Problem{}
	case r.Phase == mysqlv1.RolloutPreflightFailed:
		return Problem{mysqlv1.ReasonPreflightFailed, r.Message}
	case r.Stalled:
		return Problem{mysqlv1.ReasonRolloutStalled, r.Message}
	case waitsForUser(r):
		return Problem{mysqlv1.ReasonRestartPending, r.Message}
	}
	return Problem{mysqlv1.ReasonRollingOut, r.Message}
}

func rollbackMessage(r mysqlv1.RolloutStatus) string {
	if r.Phase == mysqlv1.RolloutRollingBack {
		return fmt.Sprintf("%s; rolling back to revision %s: %s", r.Failure, r.LastGoodRevision, r.Message)
	}
	return fmt.Sprintf("%s; the instances run revision %s until the spec is changed", r.Failure, r.LastGoodRevision)
}

// isManagerRolledBack reports whether the update after an operator upgrade has failed, and no other is in progress.
func isManagerRolledBack(r mysqlv1.RolloutStatus) bool {
	return r.OperatorUpgrade != nil && r.OperatorUpgrade.Failure != "" &&
		(r.Phase == mysqlv1.RolloutComplete || r.Phase == mysqlv1.RolloutRollingBack)
}

func managerRollbackMessage(r mysqlv1.RolloutStatus) string {
	upgrade := r.OperatorUpgrade
	if r.Phase == mysqlv1.RolloutRollingBack {
		return fmt.Sprintf("%s; rolling back to the instance manager of %s: %s", upgrade.Failure, upgrade.PreviousImage, r.Message)
	}
	return fmt.Sprintf("the restart after the operator upgrade was rolled back to the instance manager of %s, which stops it "+
		"for all clusters; fix the cause and run kubectl mysql restart, or set updateStrategy.operatorUpgrade to Manual. "+
		"The cause: %s", upgrade.PreviousImage, upgrade.Failure)
}

// waitsForUser reports whether updateStrategy holds the update back.
func waitsForUser(r mysqlv1.RolloutStatus) bool {
	return slices.Contains([]mysqlv1.RolloutWait{
		mysqlv1.WaitingForRestart, mysqlv1.WaitingForWindow, mysqlv1.WaitingForPromotion, mysqlv1.WaitingForFleet,
	}, r.WaitingFor)
}

// isRollingOut reports whether an update or a rollback is advancing without the user.
func isRollingOut(f Facts) bool {
	r := f.Rollout
	ended := []mysqlv1.RolloutPhase{"", mysqlv1.RolloutComplete, mysqlv1.RolloutRolledBack, mysqlv1.RolloutPreflightFailed}
	return !f.Paused && !f.RolloutStale && f.Invalid == nil && !slices.Contains(ended, r.Phase) && !r.Stalled && !waitsForUser(r)
}
