// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"slices"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Instances returns the number of instances that may be in service. It exceeds Replicas during a scale-in, when the
// primary may be one of the instances that are to be removed, and during some volume replacements.
func Instances(cluster *mysqlv1.MySQLCluster) int32 {
	n := Replicas(cluster)
	if scaling := cluster.Status.Scaling; scaling != nil {
		if scaling.Surge {
			n++
		}
		n = max(n, scaling.Replicas)
	}
	for _, name := range recordedInstances(&cluster.Status) {
		if ordinal, ok := naming.Ordinal(cluster.Name, name); ok && ordinal < naming.MaxInstances {
			n = max(n, int32(ordinal)+1) //nolint:gosec // at most 9
		}
	}
	return min(n, naming.MaxInstances)
}

// recordedInstances includes those that are out of sync only while a restore has scaled the StatefulSet to zero, which
// otherwise counts them.
func recordedInstances(status *mysqlv1.MySQLClusterStatus) (names []string) {
	if ha := status.HA; ha != nil {
		for _, m := range slices.Concat(ha.InSync, ha.Joining) {
			names = append(names, m.Name)
		}
	}
	if status.Restore != nil && status.Restore.Step == mysqlv1.RestoreStopping {
		for _, i := range status.Instances {
			names = append(names, i.Name)
		}
	}
	return names
}
