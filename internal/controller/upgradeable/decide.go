// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/planner"
)

const (
	// longest is how long an upgrade waits at most, whatever goes on and in how many clusters: one that is broken for ever, or a
	// thousand of which one is always busy, would else keep the operator as it is for ever.
	maxBlock = time.Hour
	// chance is how long the condition stays True at least. OLM looks every ten seconds, and may miss less.
	minUpgradeable = time.Minute
)

// Reasons of the condition.
const (
	reasonIdle         = "Idle"
	reasonOverdue      = "WaitedLongEnough"
	reasonInitializing = "Initializing"
	reasonClientsWait  = "ClientsWait"
	reasonCloning      = "Cloning"
	reasonGrowing      = string(mysqlv1.ReasonStorageGrowing)
)

// disturbs says which long operation of a cluster an upgrade of the operator would disturb; the zero value: none.
//
//   - The first data is written: half of the instances would be made by one release, and half by the next.
//   - Clients are kept out until the next order of the operator: the primary is being replaced, or is closed for a clone. The
//     hand-over to another operator would be added to their pause.
//   - An instance is being cloned. The copy needs no operator, but until it has ended the cluster has an instance less to lose, and
//     only an operator replaces a lost primary: no time to try a new release.
//   - Volumes grow, and the file systems in them.
//
// ADR 0022 says what is no such operation.
func blockingOperation(cluster *mysqlv1.MySQLCluster) metav1.Condition {
	conditions, progressing := cluster.Status.Conditions, meta.IsStatusConditionTrue(cluster.Status.Conditions, string(mysqlv1.ConditionProgressing))
	upToDate := meta.FindStatusCondition(conditions, string(mysqlv1.ConditionUpToDate))
	switch {
	case cluster.DeletionTimestamp != nil:
	case progressing && (cluster.Status.HA == nil || !cluster.Status.HA.Bootstrapped):
		return no(reasonInitializing, "MySQLCluster %s/%s gets its first data", cluster)
	case progressing && meta.IsStatusConditionFalse(conditions, string(mysqlv1.ConditionAvailable)):
		return no(reasonClientsWait, "Clients of MySQLCluster %s/%s wait until the operator opens a primary", cluster)
	case slices.ContainsFunc(cluster.Status.Instances, isCloned):
		return no(reasonCloning, "An instance of MySQLCluster %s/%s is being cloned", cluster)
	case upToDate != nil && upToDate.Reason == reasonGrowing:
		return no(reasonGrowing, "Volumes of MySQLCluster %s/%s are growing", cluster)
	}
	return metav1.Condition{}
}

// isCloned tells that an instance is being cloned, or is the next one: between two clones nobody may find the time to upgrade.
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

// decide returns what the condition is to be, of which it was is, and when to look again although nothing changes; 0: never.
func decide(now time.Time, is metav1.Condition, clusters []mysqlv1.MySQLCluster) (want metav1.Condition, requeueAfter time.Duration) {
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
	case is.Status != metav1.ConditionFalse:
		return busy[0], maxBlock
	}
	// What it says stays as long as it is so: a lost node keeps many clusters busy, and each would be a write.
	if i := slices.IndexFunc(busy, func(b metav1.Condition) bool { return same(b, is) }); i >= 0 {
		return is, maxBlock - since
	}
	return busy[0], maxBlock - since
}

func same(a, b metav1.Condition) bool {
	return a.Status == b.Status && a.Reason == b.Reason && a.Message == b.Message
}

// isOverdue tells that an upgrade has waited long enough.
func isOverdue(now time.Time, is metav1.Condition) bool {
	return is.Status == metav1.ConditionFalse && now.Sub(is.LastTransitionTime.Time) >= maxBlock
}

func overdue() metav1.Condition {
	return yes(reasonOverdue, fmt.Sprintf("An upgrade has waited for %v, which is long enough: clusters are still busy", maxBlock))
}
