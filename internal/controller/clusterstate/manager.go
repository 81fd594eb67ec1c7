// SPDX-License-Identifier: Apache-2.0

package clusterstate

import (
	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// FollowsOperator reports whether a cluster is updated automatically after an operator upgrade.
func FollowsOperator(cluster *mysqlv1.MySQLCluster) bool {
	return cluster.Spec.UpdateStrategy.OperatorUpgrade == mysqlv1.UpdateAutomatic
}

// OperatorUpgrade returns the automatic update of a cluster to an operator image, or nil. A paused cluster may still
// store one that is for another image, or that the user has turned off.
func OperatorUpgrade(cluster *mysqlv1.MySQLCluster, image string) *mysqlv1.OperatorUpgradeStatus {
	if r := cluster.Status.Rollout; FollowsOperator(cluster) && r != nil && r.OperatorUpgrade != nil && r.OperatorUpgrade.Image == image {
		return r.OperatorUpgrade
	}
	return nil
}

// DesiredManagerImage returns the image that new pods take the instance manager from: the operator's, unless the update
// to it was rolled back.
func DesiredManagerImage(cluster *mysqlv1.MySQLCluster, operatorImage string) string {
	if upgrade := OperatorUpgrade(cluster, operatorImage); upgrade != nil && upgrade.Failure != "" {
		return upgrade.PreviousImage
	}
	return operatorImage
}

// ManagerImage returns the image that a pod takes the instance manager from.
func ManagerImage(pod *corev1.PodSpec) string {
	for _, c := range pod.InitContainers {
		if c.Name == naming.ContainerInstall {
			return c.Image
		}
	}
	return ""
}
