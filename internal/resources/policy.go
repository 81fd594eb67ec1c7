// SPDX-License-Identifier: Apache-2.0

package resources

import (
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	metav1ac "k8s.io/client-go/applyconfigurations/meta/v1"
	policyv1ac "k8s.io/client-go/applyconfigurations/policy/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/naming"
)

// PodDisruptionBudget lets one instance at a time be evicted: two at once could be the primary and the only other
// member in sync. One that is not Ready serves nobody, and keeps no node from being drained unless it may hold the only data that last.
func PodDisruptionBudget(in Input) *policyv1ac.PodDisruptionBudgetApplyConfiguration {
	most, unhealthy := evictable(in.Cluster), policyv1.AlwaysAllow
	if in.BlockEviction {
		most, unhealthy = 0, policyv1.IfHealthyBudget
	}
	return policyv1ac.PodDisruptionBudget(naming.PDB(in.Cluster.Name), in.Cluster.Namespace).
		WithLabels(Labels(in.Cluster)).
		WithOwnerReferences(Owner(in.Cluster)).
		WithSpec(policyv1ac.PodDisruptionBudgetSpec().
			WithMaxUnavailable(intstr.FromInt32(most)).
			WithUnhealthyPodEvictionPolicy(unhealthy).
			WithSelector(metav1ac.LabelSelector().WithMatchLabels(Selector(in.Cluster))))
}

// evictable returns how many instances may be evicted. A replica that came back from one drain is Ready before it is in sync
// again; the next drain must not take the last other copy meanwhile, or writes wait for it. Where there are no more instances
// than every write needs, each eviction lets writes wait, and refusing all of them would only keep nodes from being drained.
func evictable(cluster *mysqlv1.MySQLCluster) int32 {
	ha, need := cluster.Status.HA, MinInSync(cluster)
	if cluster.Spec.Replication.DataDurability == mysqlv1.DurabilityPreferred {
		need = 1
	}
	if ha != nil && ha.Bootstrapped && Replicas(cluster) > need && len(ha.InSync) <= int(need) {
		return 0
	}
	return 1
}

// ServiceAccount is what the instances run as. It mounts no token: an instance has no business with the API.
func ServiceAccount(in Input) *corev1ac.ServiceAccountApplyConfiguration {
	return corev1ac.ServiceAccount(naming.ServiceAccount(in.Cluster.Name), in.Cluster.Namespace).
		WithLabels(Labels(in.Cluster)).
		WithOwnerReferences(Owner(in.Cluster)).
		WithAutomountServiceAccountToken(false)
}
