// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/operation"
	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

const (
	// maxBlock is the longest time for which an upgrade is blocked. Without a limit, one permanently broken cluster, or
	// many clusters of which one is always busy, would block upgrades forever.
	maxBlock = time.Hour
	// minUpgradeable is the minimum time for which the condition stays True. OLM polls every ten seconds.
	minUpgradeable = time.Minute
)

// Reasons of the condition.
const (
	reasonIdle         = "Idle"
	reasonOverdue      = "WaitedLongEnough"
	reasonInitializing = "Initializing"
	reasonClientsWait  = "ClientsWait"
	reasonCloning      = "Cloning"
	reasonVersionSkew  = "VersionSkew"
	reasonRollingOut   = string(mysqlv1.ReasonRollingOut)
	reasonRestoring    = string(mysqlv1.ReasonRestoring)
	reasonGrowing      = string(mysqlv1.ReasonStorageGrowing)
)

// blockingOperation returns the condition for a cluster operation that blocks an operator upgrade, or the zero value.
// These operations block it:
//
//   - Bootstrap, because the instances would be created by two different releases.
//   - A primary change, or a primary that is closed for a clone, because the operator handover would extend the outage.
//   - A clone. It needs no operator, but the cluster has less redundancy meanwhile and depends on a working operator
//     for failover.
//   - Volume and file system expansion.
//   - Those that the table of operations waits for.
//
// ADR 0022 lists the operations that do not.
func blockingOperation(cluster *mysqlv1.MySQLCluster) metav1.Condition {
	conditions, progressing := cluster.Status.Conditions, meta.IsStatusConditionTrue(cluster.Status.Conditions, string(mysqlv1.ConditionProgressing))
	upToDate := meta.FindStatusCondition(conditions, string(mysqlv1.ConditionUpToDate))
	switch {
	case cluster.DeletionTimestamp != nil:
	case progressing && (cluster.Status.HA == nil || !cluster.Status.HA.Bootstrapped):
		return no(reasonInitializing, "MySQLCluster %s/%s is being initialized", cluster)
	case progressing && meta.IsStatusConditionFalse(conditions, string(mysqlv1.ConditionAvailable)):
		return no(reasonClientsWait, "Clients of MySQLCluster %s/%s are waiting for the operator to open a primary", cluster)
	case slices.ContainsFunc(cluster.Status.Instances, isCloned):
		return no(reasonCloning, "An instance of MySQLCluster %s/%s is being cloned", cluster)
	case upToDate != nil && upToDate.Reason == reasonGrowing:
		return no(reasonGrowing, "Volumes of MySQLCluster %s/%s are being expanded", cluster)
	default:
		return otherOperation(cluster)
	}
	return metav1.Condition{}
}

// otherOperation returns the condition for an operation that the table waits for, or the zero value.
func otherOperation(cluster *mysqlv1.MySQLCluster) metav1.Condition {
	// The time only ends the update of a read replica, which is not waited for.
	answer := operation.Of(cluster, time.Time{}).Ask(operation.OperatorUpgrade)
	switch {
	case answer.By == operation.Cutover:
		return no(reasonRestoring, "MySQLCluster %s/%s is being restored", cluster)
	case answer.By == operation.ImportCutover || answer.By == operation.SiteSwitchover:
		return no(reasonClientsWait, "Clients of MySQLCluster %s/%s are waiting for a cutover or a site switchover", cluster)
	case answer.Blocks() || isBetweenInstances(cluster.Status.Rollout):
		return no(reasonRollingOut, "The instances of MySQLCluster %s/%s are being updated", cluster)
	}
	return metav1.Condition{}
}

// isBetweenInstances reports whether an update waits briefly for the cluster, or for nothing, before its next step.
func isBetweenInstances(r *mysqlv1.RolloutStatus) bool {
	return r != nil && !r.Stalled && r.Phase == mysqlv1.RolloutUpdating &&
		(r.WaitingFor == "" || r.WaitingFor == mysqlv1.WaitingForCluster)
}

// isCloned reports whether an instance is being cloned or is waiting for it, so that no upgrade starts between two
// clones.
func isCloned(i mysqlv1.InstanceStatus) bool {
	return i.State == string(planner.StateCloning) || i.State == string(planner.StateEmpty)
}

func no(reason, format string, cluster *mysqlv1.MySQLCluster) metav1.Condition {
	return metav1.Condition{
		Status: metav1.ConditionFalse, Reason: reason, Message: fmt.Sprintf(format, cluster.Namespace, cluster.Name),
	}
}

func yes(reason, message string) metav1.Condition {
	return metav1.Condition{Status: metav1.ConditionTrue, Reason: reason, Message: message}
}

// decide returns the desired condition, given the current one, and the delay until it must be evaluated again (0:
// never). Version skew blocks an upgrade without a time limit, because waiting does not make that upgrade safe.
func decide(now time.Time, is metav1.Condition, clusters []mysqlv1.MySQLCluster) (want metav1.Condition, requeueAfter time.Duration) {
	if skew := firstVersionSkew(is, clusters); skew.Status != "" {
		return skew, 0
	}
	return decideByOperations(now, is, clusters)
}

func decideByOperations(now time.Time, is metav1.Condition, clusters []mysqlv1.MySQLCluster) (want metav1.Condition, requeueAfter time.Duration) {
	var busy []metav1.Condition
	for i := range clusters {
		if d := blockingOperation(&clusters[i]); d.Status != "" {
			busy = append(busy, d)
		}
	}
	since := now.Sub(is.LastTransitionTime.Time)
	switch {
	case len(busy) == 0:
		return yes(reasonIdle, "The operator may be upgraded"), 0
	case isOverdue(now, is):
		return overdue(), minUpgradeable
	case is.Status == metav1.ConditionTrue && since < minUpgradeable:
		return is, minUpgradeable - since
	case is.Status != metav1.ConditionFalse || is.Reason == reasonVersionSkew:
		return busy[0], maxBlock
	}
	// Keep the message while it is still true. A node failure affects many clusters, and each change would be a write.
	if i := slices.IndexFunc(busy, func(b metav1.Condition) bool { return same(b, is) }); i >= 0 {
		return is, maxBlock - since
	}
	return busy[0], maxBlock - since
}

func same(a, b metav1.Condition) bool {
	return a.Status == b.Status && a.Reason == b.Reason && a.Message == b.Message
}

// isOverdue reports whether operations have blocked an upgrade for maxBlock.
func isOverdue(now time.Time, is metav1.Condition) bool {
	return is.Status == metav1.ConditionFalse && is.Reason != reasonVersionSkew && now.Sub(is.LastTransitionTime.Time) >= maxBlock
}

func overdue() metav1.Condition {
	return yes(reasonOverdue, fmt.Sprintf("Upgrades have been blocked for %v and are now allowed, although clusters are still busy", maxBlock))
}
