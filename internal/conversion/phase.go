// SPDX-License-Identifier: Apache-2.0

package conversion

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	mysqlv1alpha1 "github.com/keelson-dev/mysql-operator/api/v1alpha1"
)

// phaseOf sums up a status in the four words of v1alpha1. What counts is whether the cluster accepts writes:
//
//	it does, or nobody can tell               Running
//	it does not, and a person must help       Failed
//	it does not, and its first data is made   Initializing
//	it does not for now                       Pending
//
// Failed is for what does not mend by itself. An image that cannot be pulled, a pod without a node and a primary that is down do:
// a client that gave up on them would give up too early.
func phaseOf(status mysqlv1.MySQLClusterStatus) mysqlv1alpha1.Phase {
	available := condition(status, mysqlv1.ConditionAvailable)
	upToDate := condition(status, mysqlv1.ConditionUpToDate)
	switch {
	case available.Status == metav1.ConditionTrue || available.Status == metav1.ConditionUnknown:
		return mysqlv1alpha1.PhaseRunning
	case slices.Contains(userActionReasons(), available.Reason) || slices.Contains(userActionReasons(), upToDate.Reason):
		return mysqlv1alpha1.PhaseFailed
	case status.Phase == string(mysqlv1alpha1.PhaseInitializing): // v1 has the same word for it
		return mysqlv1alpha1.PhaseInitializing
	}
	return mysqlv1alpha1.PhasePending
}

// userActionReasons are the reasons with which a cluster that is closed stays so until somebody changes something. The first three
// are the planner's.
func userActionReasons() []string {
	return []string{"MixedClusters", "AdoptRefused", "PrimaryLost", string(mysqlv1.ReasonSeriesRefused), string(mysqlv1.ReasonInvalidSpec)}
}

// condition returns the condition of that type; one without a status when there is none.
func condition(status mysqlv1.MySQLClusterStatus, t mysqlv1.ConditionType) metav1.Condition {
	if c := meta.FindStatusCondition(status.Conditions, string(t)); c != nil {
		return *c
	}
	return metav1.Condition{}
}
