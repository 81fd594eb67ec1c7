// SPDX-License-Identifier: Apache-2.0

package upgradeable

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// versionSkew returns the condition for a cluster whose instance managers the next release might not support, or the
// zero value. An operator supports the managers of its own minor release and of the one before.
func versionSkew(cluster *mysqlv1.MySQLCluster) metav1.Condition {
	old := slices.ContainsFunc(cluster.Status.Instances, func(i mysqlv1.InstanceStatus) bool {
		return version.IsEarlierManager(i.ManagerVersion)
	})
	if !old || cluster.DeletionTimestamp != nil {
		return metav1.Condition{}
	}
	return skewCondition(cluster)
}

func skewCondition(cluster *mysqlv1.MySQLCluster) metav1.Condition {
	if rollout := cluster.Status.Rollout; rollout != nil && rollout.OperatorUpgrade != nil {
		return no(reasonVersionSkew, "The automatic restart of MySQLCluster %s/%s after the last operator upgrade has not finished; "+
			"its UpToDate condition says what it waits for", cluster)
	}
	return no(reasonVersionSkew, "Instances of MySQLCluster %[1]s/%[2]s run the instance manager of an earlier release; "+
		"restart them with kubectl mysql restart -n %[1]s %[2]s", cluster)
}

// firstVersionSkew returns the condition for the version skew of any cluster, or the zero value. It prefers the current
// condition, because the order of the list varies and each change is a write.
func firstVersionSkew(is metav1.Condition, clusters []mysqlv1.MySQLCluster) metav1.Condition {
	var first metav1.Condition
	for i := range clusters {
		if skew := versionSkew(&clusters[i]); skew.Status != "" && (first.Status == "" || same(skew, is)) {
			first = skew
		}
	}
	return first
}
